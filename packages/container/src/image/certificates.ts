import { accessSync, constants, existsSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { ConfigNotice } from '@trimaran/config/notices'

type Variables = Record<string, string | undefined>

/** Bitnami's image copies the first of these over the second. */
const bitnamiDirectories = ['/bitnami/kafka/config', '/opt/bitnami/kafka/config']

/** Names the stores that are mounted where Bitnami's image looks for them. As there, they win over KAFKA_CFG_SSL_…. */
export function findBitnamiStores(
  variables: Variables,
  textOf: (name: string, path: string) => string,
  directories: readonly string[] = bitnamiDirectories,
): void {
  // That image leaves a mounted configuration as it is.
  if (directories.some(directory => existsSync(join(directory, 'server.properties')))) return
  const places = [
    variables['KAFKA_CERTS_DIR'] ?? [],
    directories.map(each => join(each, 'certs')),
  ].flat()
  const find = (name: string): string | undefined =>
    places.map(place => join(place, name)).find(existsSync)
  const isPem =
    (variables['KAFKA_TLS_TYPE'] || (find('kafka.keystore.jks') ? 'JKS' : 'PEM')).toUpperCase() ===
    'PEM'
  const ending = isPem ? 'pem' : 'jks'
  const store = find(`kafka.keystore.${ending}`)
  if (store === undefined) return
  variables['KAFKA_TLS_TYPE'] = ending.toUpperCase()
  const key = isPem ? find('kafka.keystore.key') : undefined
  variables['KAFKA_CFG_SSL_KEYSTORE_LOCATION'] = key === undefined ? store : ''
  if (key !== undefined) {
    variables['KAFKA_CFG_SSL_KEYSTORE_KEY'] = textOf('KAFKA_TLS_TYPE', key)
    variables['KAFKA_CFG_SSL_KEYSTORE_CERTIFICATE_CHAIN'] = textOf('KAFKA_TLS_TYPE', store)
  }
  const named = variables['KAFKA_TLS_TRUSTSTORE_FILE'] || undefined
  const trusted =
    named === undefined
      ? find(`kafka.truststore.${ending}`)
      : existsSync(named)
        ? named
        : (find(basename(named)) ?? named)
  if (trusted !== undefined) variables['KAFKA_CFG_SSL_TRUSTSTORE_LOCATION'] = trusted
  // Unlike Kafka, that image demands certificates of clients unless it is told otherwise.
  if (!variables['KAFKA_CFG_SSL_CLIENT_AUTH'] && !variables['KAFKA_SSL_CLIENT_AUTH'])
    variables['KAFKA_TLS_CLIENT_AUTH'] ||= 'required'
}

/**
 * Runs `stopBeingRoot`, and keeps in memory the stores that the node's user cannot read afterwards. The other images
 * run as root or as user 1000, and a key file is mostly for its owner alone.
 */
export async function keepingStores(
  properties: ReadonlyMap<string, string>,
  stopBeingRoot: () => void,
): Promise<readonly ConfigNotice[]> {
  const paths = [...properties].filter(([key]) =>
    /ssl\.(?:(?:key|trust)store\.location|trustStore)$/.test(key),
  )
  const contents = new Map(
    paths.flatMap(([, path]) => attempt(() => [[path, readFileSync(path)] as const]) ?? []),
  )
  stopBeingRoot()
  const hidden = [...contents].filter(
    ([path]) => attempt(() => accessSync(path, constants.R_OK)) === null,
  )
  if (hidden.length === 0) return []
  const { keepStoreFile } = await import('@trimaran/security/store-files')
  for (const [path, bytes] of hidden) keepStoreFile(path, bytes)
  const fields = {
    files: hidden.map(([path]) => path),
    hint: `let user ${process.getuid?.()} read them`,
  }
  return [
    {
      level: 'warn',
      phrase: 'TLS stores were read as root, so a change of them needs a restart',
      fields,
    },
  ]
}

/** Returns null after an error. The node itself reports a store that is missing, with its key. */
function attempt<T>(action: () => T): T | null {
  try {
    return action()
  } catch {
    return null
  }
}
