/** Which keys of security a client may set while brokers run. */

const storeKey = /^ssl\.(?:key\.password|keystore\.[a-z.]+|truststore\.[a-z.]+)$/
const listenerPrefix = /^listener\.name\.(?<listener>[^.]+)\./
const allowances: readonly string[] = ['ssl.allow.dn.changes', 'ssl.allow.san.changes']

/** Returns the listener's name if the key is of its key store or its trust store, and else null. */
export function listenerOfStoreKey(key: string): string | null {
  const listener = listenerPrefix.exec(key)?.groups?.['listener']
  return listener !== undefined && storeKey.test(key.replace(listenerPrefix, ''))
    ? listener.toUpperCase()
    : null
}

export const isDynamicTlsKey = (key: string): boolean =>
  listenerOfStoreKey(key) !== null || allowances.includes(key.replace(listenerPrefix, ''))

const securityKey = /(?:^|\.)(?:(?:ssl|sasl)\.|principal\.builder\.class$|security\.providers$)/
/** A login module, a class or a URL that a client could set would make a node run code or read files for it. */
const codeKey = /(?:jaas\.config|\.class|\.url|security\.providers)$/

/**
 * Returns why the key cannot be set, or null. Only stores change, so any other key would promise protection and give none.
 * Where no listener `isSecured`, such keys are stored without effect, as by every release.
 */
export function dynamicSecurityProblem(
  key: string,
  {
    isForAllBrokers,
    isSecured,
  }: { readonly isForAllBrokers: boolean; readonly isSecured: boolean },
): string | null {
  if (!isSecured && !codeKey.test(key)) return null
  if (isDynamicTlsKey(key)) {
    if (!isForAllBrokers) return null
    return `Cannot update these configs at default cluster level, broker id must be specified: Set(${key})`
  }
  if (storeKey.test(key)) {
    return `These security configs can be dynamically updated only per-listener using the listener prefix: Set(${key})`
  }
  if (!securityKey.test(key.replace(listenerPrefix, ''))) return null
  return `Cannot update these configs dynamically: Set(${key}); set it in the node's configuration and restart the node`
}
