/**
 * Finds the TLS keystores mounted into the container, and keeps them readable after root privileges
 * are dropped.
 */
import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { ConfigNotice } from '@trimaran/config/notices'

type EnvironmentVariables = Record<string, string | undefined>

/**
 * The config directories of Bitnami's image, in order of precedence: that image copies the first
 * over the second.
 */
const bitnamiDirectories = ['/bitnami/kafka/config', '/opt/bitnami/kafka/config']

/**
 * Configures the keystores mounted at Bitnami's paths. As in that image, they override
 * KAFKA_CFG_SSL_….
 */
export function findBitnamiStores(
  variables: EnvironmentVariables,
  readVariableFile: (name: string, path: string) => string,
  directories: readonly string[] = bitnamiDirectories,
): void {
  // Bitnami's image does not modify a mounted configuration.
  if (directories.some(directory => existsSync(join(directory, 'server.properties')))) return
  const searchPaths = [
    variables['KAFKA_CERTS_DIR'] ?? [],
    directories.map(each => join(each, 'certs')),
  ].flat()
  const find = (name: string): string | undefined =>
    searchPaths.map(searchPath => join(searchPath, name)).find(existsSync)
  const isPem =
    (variables['KAFKA_TLS_TYPE'] || (find('kafka.keystore.jks') ? 'JKS' : 'PEM')).toUpperCase() ===
    'PEM'
  const extension = isPem ? 'pem' : 'jks'
  const store = find(`kafka.keystore.${extension}`)
  if (store === undefined) return
  variables['KAFKA_TLS_TYPE'] = extension.toUpperCase()
  const key = isPem ? find('kafka.keystore.key') : undefined
  variables['KAFKA_CFG_SSL_KEYSTORE_LOCATION'] = key === undefined ? store : ''
  if (key !== undefined) {
    variables['KAFKA_CFG_SSL_KEYSTORE_KEY'] = readVariableFile('KAFKA_TLS_TYPE', key)
    variables['KAFKA_CFG_SSL_KEYSTORE_CERTIFICATE_CHAIN'] = readVariableFile(
      'KAFKA_TLS_TYPE',
      store,
    )
  }
  const configuredTrustStore = variables['KAFKA_TLS_TRUSTSTORE_FILE'] || undefined
  const trustStore =
    configuredTrustStore === undefined
      ? find(`kafka.truststore.${extension}`)
      : existsSync(configuredTrustStore)
        ? configuredTrustStore
        : (find(basename(configuredTrustStore)) ?? configuredTrustStore)
  if (trustStore !== undefined) variables['KAFKA_CFG_SSL_TRUSTSTORE_LOCATION'] = trustStore
  // Unlike Kafka, Bitnami's image requires client certificates by default.
  if (!variables['KAFKA_CFG_SSL_CLIENT_AUTH'] && !variables['KAFKA_SSL_CLIENT_AUTH'])
    variables['KAFKA_TLS_CLIENT_AUTH'] ||= 'required'
}

/**
 * Runs `dropPrivileges`, and caches the keystores that the node's user cannot read afterwards.
 * Other Kafka images run as root or as user 1000, and key files are usually readable only by their
 * owner.
 */
export async function withCachedStores(
  properties: ReadonlyMap<string, string>,
  dropPrivileges: () => void,
): Promise<readonly ConfigNotice[]> {
  const paths = [...properties].filter(([key]) =>
    /ssl\.(?:(?:key|trust)store\.location|trustStore)$/.test(key),
  )
  const contents = new Map(
    paths.flatMap(([, path]) => nullOnError(() => [[path, readFileSync(path)] as const]) ?? []),
  )
  dropPrivileges()
  const unreadable = [...contents].filter(
    ([path]) => nullOnError(() => accessSync(path, constants.R_OK)) === null,
  )
  if (unreadable.length === 0) return []
  const { cacheStoreFile } = await import('@trimaran/security/store-files')
  for (const [path, bytes] of unreadable) cacheStoreFile(path, bytes)
  const fields = {
    files: unreadable.map(([path]) => path),
    hint: `make them readable by user ${process.getuid?.()}`,
  }
  return [
    {
      level: 'warn',
      message: 'TLS stores were read as root, so changing them requires a restart',
      fields,
    },
  ]
}

/** Returns null on error. The node reports a missing keystore itself, with the config key. */
function nullOnError<T>(action: () => T): T | null {
  try {
    return action()
  } catch {
    return null
  }
}
