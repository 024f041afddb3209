import { apis, errorCodes, type IncomingResponseOf } from '@trimaran/protocol'
import { partitionName, type ClusterClient } from '@trimaran/client'
import { refusalOf } from '../errors.ts'

/** What a Metadata response does not tell about a partition. */
export interface PartitionDetails {
  /** Null: the brokers are too old to know. */
  readonly eligible: readonly number[] | null
  readonly lastEligible: readonly number[] | null
  /** Null: the partition is not being reassigned. */
  readonly move: {
    readonly adding: readonly number[]
    readonly removing: readonly number[]
  } | null
}

const requestTimeoutMs = 30_000
/** The default limit of partitions in a response of Kafka's brokers. */
const pageSize = 2000

/** Looks up details by `topic-partition`. Partitions of which nothing is known are missing. */
export async function partitionDetails(
  client: ClusterClient,
  names: readonly string[],
): Promise<ReadonlyMap<string, PartitionDetails>> {
  const [replicas, moves] = await Promise.all([eligibleReplicas(client, names), movesNow(client)])
  const places = new Set([...replicas.keys(), ...moves.keys()])
  return new Map(
    [...places].map(place => {
      const none = { eligible: null, lastEligible: null }
      return [place, { ...none, ...replicas.get(place), move: moves.get(place) ?? null }]
    }),
  )
}

type Page = IncomingResponseOf<typeof apis.describeTopicPartitions>

async function eligibleReplicas(
  client: ClusterClient,
  names: readonly string[],
): Promise<ReadonlyMap<string, Omit<PartitionDetails, 'move'>>> {
  const found = new Map<string, Omit<PartitionDetails, 'move'>>()
  const isServed = (await client.anyBroker()).versionOf(apis.describeTopicPartitions) !== null
  if (!isServed || names.length === 0) return found
  let cursor: Page['nextCursor'] = null
  do {
    const from = cursor?.topicName ?? ''
    const answer: Page = await client.request(apis.describeTopicPartitions, {
      // Topics before that of the cursor have been answered already.
      topics: names.filter(name => name >= from).map(name => ({ name })),
      responsePartitionLimit: pageSize,
      cursor,
    })
    for (const { name, partitions } of answer.topics)
      for (const each of partitions)
        found.set(partitionName(name ?? '', each.partitionIndex), {
          eligible: each.eligibleLeaderReplicas,
          lastEligible: each.lastKnownElr,
        })
    cursor = answer.nextCursor
  } while (cursor !== null)
  return found
}

async function movesNow(
  client: ClusterClient,
): Promise<ReadonlyMap<string, PartitionDetails['move']>> {
  const isServed = (await client.anyBroker()).versionOf(apis.listPartitionReassignments) !== null
  if (!isServed) return new Map()
  const answer = await client.request(apis.listPartitionReassignments, {
    timeoutMs: requestTimeoutMs,
    topics: null,
  })
  if (answer.errorCode !== errorCodes.NONE) throw refusalOf(answer)
  return new Map(
    answer.topics.flatMap(({ name, partitions }) =>
      partitions.map(each => [
        partitionName(name, each.partitionIndex),
        { adding: each.addingReplicas, removing: each.removingReplicas },
      ]),
    ),
  )
}
