import { apis } from '@trimaran/protocol'
import { parseBootstrap, KafkaConnection, softwareOf, type Metadata } from '@trimaran/client'
import { isSecurityError } from '@trimaran/client/errors'
import { CliError } from '@trimaran/common/tool'
import { printLine } from '@trimaran/terminal/output'
import {
  resolveScriptCluster,
  clusterOptions,
  withCluster,
  type ScriptCluster,
} from '../cluster.ts'
import type { Script } from '../script.ts'
import { kafkaApis } from './kafka-apis.ts'

/**
 * kafka-broker-api-versions.sh lists the API versions that each broker supports. It is commonly
 * used as a health check, so it does not wait for a broker to start.
 */
export const brokerApiVersions: Script = {
  purpose: 'Lists the API versions that the brokers support.',
  options: clusterOptions,
  run: async (options, context) => {
    const cluster = await resolveScriptCluster(options, context)
    try {
      await withCluster(
        options,
        context,
        async client => {
          const { brokers } = await client.metadata([])
          await printApiVersions(brokers, cluster)
        },
        { waitMs: 0, cluster },
      )
      return 0
    } catch (error) {
      if (!(error instanceof CliError) || isSecurityError(error)) throw error
      // Kafka's client numbers its bootstrap servers -1, -2 and so on.
      const addresses = parseBootstrap(cluster.bootstrapServers).map(
        ({ host, port }, index) => `${host}:${port} (id: ${-1 - index} rack: null isFenced: false)`,
      )
      process.stderr.write(`Request METADATA failed on brokers [${addresses.join(', ')}]\n`)
      throw error
    }
  },
}

type Broker = Metadata['brokers'][number]

const timeoutMs = 5000

export async function printApiVersions(
  brokers: readonly Broker[],
  cluster: ScriptCluster,
): Promise<void> {
  const blocks = await Promise.all(
    brokers.toSorted((a, b) => a.nodeId - b.nodeId).map(broker => describeBroker(broker, cluster)),
  )
  printLine(blocks.join('\n'))
}

async function describeBroker(
  { host, port, nodeId, rack }: Broker,
  { security }: ScriptCluster,
): Promise<string> {
  const title = `${host}:${port} (id: ${nodeId} rack: ${rack ?? 'null'} isFenced: false) -> `
  try {
    const clientId = 'kafka-broker-api-versions'
    const connection = await KafkaConnection.connect({
      host,
      port,
      clientId,
      security,
      connectTimeoutMs: timeoutMs,
    })
    try {
      const { apiKeys } = await connection.request(
        apis.apiVersions,
        softwareOf(clientId),
        timeoutMs,
      )
      return `${title}(\n${formatApiVersions(apiKeys).join(',\n')}\n)`
    } finally {
      connection.close()
    }
  } catch (error) {
    return `${title}ERROR: ${(error as Error).message}`
  }
}

interface ApiVersionRange {
  readonly apiKey: number
  readonly minVersion: number
  readonly maxVersion: number
}

/** Returns one line per API known to Kafka's client or to the broker, sorted by API key. */
function formatApiVersions(supported: readonly ApiVersionRange[]): string[] {
  const byKey = new Map(supported.map(each => [each.apiKey, each]))
  const keys = new Set([...kafkaApis.keys(), ...byKey.keys()])
  return [...keys]
    .toSorted((a, b) => a - b)
    .map(key => `\t${formatApiVersion(key, byKey.get(key))}`)
}

function formatApiVersion(key: number, supported: ApiVersionRange | undefined): string {
  const clientApi = kafkaApis.get(key)
  const name = `${clientApi?.name ?? 'UNKNOWN'}(${key}): `
  if (supported === undefined) return `${name}UNSUPPORTED`
  const { minVersion, maxVersion } = supported
  const range = minVersion === maxVersion ? `${minVersion}` : `${minVersion} to ${maxVersion}`
  if (clientApi === undefined) return `${name}${range}`
  const usable = Math.min(maxVersion, clientApi.maxVersion)
  if (usable < clientApi.minVersion) return `${name}${range} [unusable: node too old]`
  if (usable < minVersion) return `${name}${range} [unusable: node too new]`
  return `${name}${range} [usable: ${usable}]`
}
