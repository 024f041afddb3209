/** Rules for the security configs that clients may change dynamically. */

const storeKey = /^ssl\.(?:key\.password|keystore\.[a-z.]+|truststore\.[a-z.]+)$/
const listenerPrefix = /^listener\.name\.(?<listener>[^.]+)\./
const certificateChangeKeys: readonly string[] = ['ssl.allow.dn.changes', 'ssl.allow.san.changes']

/**
 * Returns the listener name if the key configures a listener's keystore or truststore; otherwise
 * null.
 */
export function listenerOfStoreKey(key: string): string | null {
  const listener = listenerPrefix.exec(key)?.groups?.['listener']
  return listener !== undefined && storeKey.test(key.replace(listenerPrefix, ''))
    ? listener.toUpperCase()
    : null
}

export const isDynamicTlsKey = (key: string): boolean =>
  listenerOfStoreKey(key) !== null ||
  certificateChangeKeys.includes(key.replace(listenerPrefix, ''))

const securityKey = /(?:^|\.)(?:(?:ssl|sasl)\.|principal\.builder\.class$|security\.providers$)/
/**
 * A client that could set a login module, class or URL could make a node run code or read files.
 */
const codeLoadingKey = /(?:jaas\.config|\.class|\.url|security\.providers)$/

/**
 * Returns why the key cannot be set dynamically, or null. Only keystores and truststores are
 * reloaded, so any other security key would appear to apply but have no effect. Kafka accepts
 * `ssl.client.auth` and its other `SslConfigs.NON_RECONFIGURABLE_CONFIGS`, but does not apply them
 * to a running listener. Without a secured listener such keys are stored and ignored, as in earlier
 * releases.
 */
export function dynamicSecurityProblem(
  key: string,
  {
    isForAllBrokers,
    isSecured,
  }: { readonly isForAllBrokers: boolean; readonly isSecured: boolean },
): string | null {
  if (!isSecured && !codeLoadingKey.test(key)) return null
  if (isDynamicTlsKey(key)) {
    if (!isForAllBrokers) return null
    return `Cannot update these configs at default cluster level, broker id must be specified: Set(${key})`
  }
  if (storeKey.test(key)) {
    return `These security configs can be dynamically updated only per-listener using the listener prefix: Set(${key})`
  }
  if (!securityKey.test(key.replace(listenerPrefix, ''))) return null
  return `Cannot update these configs dynamically: Set(${key}); a running listener reloads only its keystore and truststore, so the update would not be enforced; set the key in the node's configuration and restart the node`
}
