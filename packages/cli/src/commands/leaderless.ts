import { apis, errorCodes, type IncomingResponseOf } from '@trimaran/protocol'
import {
  explainLeaderless,
  type KnownCopy,
  type LeaderlessAccount,
} from '@trimaran/server/leaderless'
import {
  ConnectionError,
  type ClusterClient,
  type TopicMetadata,
  type KafkaConnection,
} from '@trimaran/client'
import { CliError } from '@trimaran/common/tool'

/** The explanation is an extra: it must not hold up the table for long. */
const timeoutMs = 3000
const partitionsPerPage = 2000

type Page = IncomingResponseOf<typeof apis.describeTopicPartitions>

interface Eligible {
  readonly elr: readonly number[]
  readonly lastKnownElr: readonly number[]
}

const keyOf = (topic: string | null, partition: number): string => `${topic}/${partition}`

/** Explains why partitions have no leader. The sentences are shorter if a cluster answers only Metadata requests. */
export async function leaderlessOf(
  client: ClusterClient,
  topics: readonly TopicMetadata[],
  bootstrapServers: string | null,
): Promise<LeaderlessAccount[]> {
  const leaderless = topics.flatMap(({ name, partitions }) =>
    partitions
      // This error means that there is a leader, which lacks the listener that this client uses.
      .filter(each => each.leaderId < 0 && each.errorCode !== errorCodes.LISTENER_NOT_FOUND)
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(each => ({
        topic: name ?? '',
        partition: each.partitionIndex,
        replicas: each.replicaNodes,
        isr: each.isrNodes,
        up: each.replicaNodes.filter(id => !each.offlineReplicas.includes(id)),
      })),
  )
  if (leaderless.length === 0) return []
  const names = [...new Set(leaderless.map(({ topic }) => topic))]
  const brokerIds = [...new Set(leaderless.flatMap(({ up }) => up))]
  const [eligible, ...copies] = await Promise.all([
    orNothing(async () => eligibleOf(await client.anyBroker(), names)),
    ...brokerIds.map(id =>
      orNothing(async () => copiesOn(await client.broker(id), id, leaderless)),
    ),
  ])
  return leaderless.map(each => {
    const key = keyOf(each.topic, each.partition)
    const known = copies.flatMap(onBroker => onBroker?.get(key) ?? [])
    return explainLeaderless({ ...each, ...eligible?.get(key), copies: known }, bootstrapServers)
  })
}

/** Null if the broker cannot be reached, or does not serve the request. */
async function orNothing<T>(ask: () => Promise<T>): Promise<T | null> {
  try {
    return await ask()
  } catch (error) {
    if (error instanceof ConnectionError || error instanceof CliError) return null
    throw error
  }
}

/** Asks which replicas may lead (KIP-966), page by page. */
async function eligibleOf(
  broker: KafkaConnection,
  names: readonly string[],
): Promise<Map<string, Eligible>> {
  const found = new Map<string, Eligible>()
  let cursor: Page['nextCursor'] = null
  do {
    const topics = names.map(name => ({ name }))
    const request = { topics, responsePartitionLimit: partitionsPerPage, cursor }
    const page: Page = await broker.request(apis.describeTopicPartitions, request, timeoutMs)
    for (const { name, partitions } of page.topics) {
      for (const { partitionIndex, eligibleLeaderReplicas, lastKnownElr } of partitions) {
        found.set(keyOf(name, partitionIndex), {
          elr: eligibleLeaderReplicas ?? [],
          lastKnownElr: lastKnownElr ?? [],
        })
      }
    }
    cursor = page.nextCursor
  } while (cursor !== null)
  return found
}

async function copiesOn(
  broker: KafkaConnection,
  nodeId: number,
  leaderless: readonly { readonly topic: string; readonly partition: number }[],
): Promise<Map<string, KnownCopy>> {
  const topics = [...Map.groupBy(leaderless, ({ topic }) => topic)].map(([topic, each]) => ({
    topic,
    partitions: each.map(({ partition }) => partition),
  }))
  const { results } = await broker.request(apis.describeLogDirs, { topics }, timeoutMs)
  const partitions = results.flatMap(directory =>
    directory.topics.flatMap(({ name, partitions: told }) =>
      told
        .filter(({ isFutureKey }) => !isFutureKey)
        .map(each => ({ key: keyOf(name, each.partitionIndex), sizeBytes: each.partitionSize })),
    ),
  )
  return new Map(partitions.map(({ key, sizeBytes }) => [key, { nodeId, sizeBytes }]))
}
