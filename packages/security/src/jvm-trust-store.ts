import { nonBlank, type Setting, type Settings } from './settings.ts'

const property = 'javax.net.ssl.trustStore'

/** The JVM's default trust store, indexed by the equivalent `ssl.truststore.*` keys. */
export type JvmTrustStore = ReadonlyMap<string, Setting>

/** Returns undefined unless `-Djavax.net.ssl.trustStore` is set. */
export function readJvmTrustStore(
  systemProperties: ReadonlyMap<string, string>,
): JvmTrustStore | undefined {
  if (!systemProperties.get(property)) return undefined
  const readSystemProperty = (key: string): Setting => ({
    key,
    value: systemProperties.get(key) ?? '',
  })
  return new Map([
    ['ssl.truststore.location', readSystemProperty(property)],
    ['ssl.truststore.password', readSystemProperty(`${property}Password`)],
    ['ssl.truststore.type', readSystemProperty(`${property}Type`)],
  ])
}

/** A blank value does not count. */
export const hasTrustStore = (settings: Settings): boolean =>
  ['ssl.truststore.location', 'ssl.truststore.certificates'].some(
    key => nonBlank(settings(key)) !== undefined,
  )

/** As in Java, the JVM's trust store applies only if the settings have none of their own. */
export function withJvmTrustStore(settings: Settings, store: JvmTrustStore | undefined): Settings {
  if (store === undefined || hasTrustStore(settings)) return settings
  return key => store.get(key) ?? settings(key)
}
