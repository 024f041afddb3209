/** The requests and the error handling that all of the mirror's commands share. */
import type { ResponseStatus } from '@trimaran/admin/client'
import { groupByTopic } from '@trimaran/admin/partitions'
import {
  type AssignedPartition,
  ClientError,
  type ClusterClient,
  ConnectionError,
  earliest,
  formatKafkaError,
  type KafkaConnection,
  latest,
  RetriableError,
} from '@trimaran/client'
import { requestOffsets } from '@trimaran/client/list-offsets'
import { partitionName, toPartitionName } from '@trimaran/client/partition-name'
import { zeroUuid } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import { aclOperations, apis, errorCodes, errorInfo, privateApis } from '@trimaran/protocol'
import type { MirrorContext } from './context.ts'

export type Side = 'source' | 'target'

/** Allows for the TLS and SASL handshakes with a distant cluster. */
export const brokerTimeoutMs = 10_000

/** Returns the message of an operational failure, and rethrows any other error. */
export function failureMessage(error: unknown): string {
  if (
    error instanceof CliError ||
    error instanceof ConnectionError ||
    error instanceof RetriableError
  )
    return error.message
  throw error
}

/** Describes the error in one partition's response, or returns null if there is none. */
export function responseProblem(side: Side, response?: ResponseStatus): string | null {
  if (response === undefined) return `The ${side}'s response omits the partition.`
  if (response.errorCode === errorCodes.NONE) return null
  return `The ${side} returned ${formatKafkaError(response.errorCode, response.errorMessage)}`
}

/** Throws an error that `client.retry` repeats if the error code is retriable. */
export function checkResponse(subject: string, { errorCode, errorMessage }: ResponseStatus): void {
  if (errorCode === errorCodes.NONE) return
  const message = `${subject}: ${formatKafkaError(errorCode, errorMessage)}`
  if (errorInfo(errorCode).retriable) throw new RetriableError(message, true)
  throw new ClientError(message)
}

/** Makes one attempt. Requests with records use `fetch`, so that they do not delay the others. */
export async function withLeader<T>(
  context: MirrorContext,
  [side, nodeId, purpose]: readonly [Side, number, 'fetch'?],
  send: (leader: KafkaConnection) => Promise<T>,
): Promise<T> {
  const client = context[side]
  let leader: KafkaConnection | undefined
  try {
    leader = await client.broker(nodeId, purpose)
    return await send(leader)
  } catch (error) {
    // After a timeout, later requests would queue behind the one without a response.
    leader?.close()
    client.doubt(nodeId)
    throw new ConnectionError(
      `Broker ${nodeId} of the ${side} is unavailable: ${failureMessage(error)}`,
    )
  }
}

export const byPartition = <T extends AssignedPartition>(items: readonly T[]): Map<string, T> =>
  new Map(items.map(each => [toPartitionName(each), each]))

/** A leader with another epoch rejects requests for this partition. */
export interface PartitionAtEpoch extends AssignedPartition {
  readonly currentLeaderEpoch: number
}

export interface LogBounds extends AssignedPartition {
  readonly start: number
  /** The last stable offset. It is below `end` while a transaction is open. */
  readonly stable: number
  /** The high watermark. */
  readonly end: number
}

/** The results are in the order of `partitions`. */
export async function requestBounds(
  leader: KafkaConnection,
  partitions: readonly AssignedPartition[],
): Promise<(LogBounds & ResponseStatus)[]> {
  // In this order, a write between the requests does not look like an open transaction.
  const lists = await Promise.all([
    requestOffsets(leader, partitions, earliest).then(byPartition),
    requestOffsets(leader, partitions, latest).then(byPartition),
    requestOffsets(leader, partitions, latest, { readCommitted: true }).then(byPartition),
  ])
  const omitted = { errorCode: errorCodes.OFFSET_NOT_AVAILABLE, offset: -1 }
  return partitions.map(({ topic, partition }) => {
    const results = lists.map(each => each.get(partitionName(topic, partition)) ?? omitted)
    const [start = -1, end = -1, stable = -1] = results.map(each => each.offset)
    const errorCode = results.find(each => each.errorCode)?.errorCode ?? errorCodes.NONE
    return { topic, partition, errorCode, start, stable: Math.min(stable, end), end }
  })
}

/** Returns nothing if the source has no epochs, which the plan accepts only with consent. */
export async function requestEpochEnds(
  leader: KafkaConnection,
  partitions: readonly (PartitionAtEpoch & { readonly leaderEpoch: number })[],
) {
  const known = partitions.filter(each => each.leaderEpoch >= 0 && each.currentLeaderEpoch >= 0)
  if (known.length === 0 || leader.versionOf(apis.offsetForLeaderEpoch) === null) return []
  const topics = groupByTopic(known, each => each).map(each => ({ ...each, topic: each.name }))
  const response = await leader.request(apis.offsetForLeaderEpoch, { replicaId: -1, topics })
  return response.topics.flatMap(each => each.partitions.map(at => ({ ...at, topic: each.topic })))
}

/** Reads the offsets and revisions on a leader of the target, in the order of `requested`. */
export async function requestMirrorEnds(
  leader: KafkaConnection,
  requested: readonly (AssignedPartition & { readonly topicId: string })[],
) {
  const query = { expectedEndOffset: -1, records: null, padToOffset: -1, logStartOffset: -1 }
  const partitions = requested.map(each => ({ ...each, ...query }))
  const response = await leader.request(privateApis.appendAt, { timeoutMs: 0, partitions })
  return response.partitions.map((result, index) => ({ ...requested[index]!, ...result }))
}

export type FetchLimits = Record<'maxWaitMs' | 'maxBytes' | 'partitionMaxBytes', number>
type PartitionFetch = PartitionAtEpoch & { readonly topicId: string; readonly fetchOffset: number }

/** The last versions that identify topics by name. */
export const byNameVersions = { fetch: 12, produce: 12, offsets: 9 }

/** Fetches with `read_committed`. A broker omits all partitions when a quota is exceeded. */
export async function requestRecords(
  leader: KafkaConnection,
  fetches: readonly PartitionFetch[],
  limits: FetchLimits,
) {
  const topics: (PartitionFetch & { partitions: (PartitionFetch & FetchLimits)[] })[] = []
  // The broker fills its response in request order, so only adjacent partitions are grouped.
  for (const each of fetches) {
    if (topics.at(-1)?.topic !== each.topic) topics.push({ ...each, partitions: [] })
    topics.at(-1)?.partitions.push({ ...each, ...limits })
  }
  const names = new Map(topics.map(each => [each.topicId, each.topic]))
  const versionMax = names.has(zeroUuid) ? byNameVersions.fetch : Infinity
  const request = { ...limits, minBytes: 1, isolationLevel: 1, topics }
  const response = await leader.requestUpTo(apis.fetch, versionMax, request)
  checkResponse('Fetch', response)
  return response.responses.flatMap(({ topic: name, topicId, partitions }) => {
    const topic = name || (names.get(topicId) ?? '')
    return partitions.map(each => ({ ...each, topic, partition: each.partitionIndex }))
  })
}

/** Null requests all offsets. Waits for pending transactional commits to the required topics. */
export function fetchGroupOffsets(
  { client, side }: { readonly client: ClusterClient; readonly side: Side },
  groupId: string,
  partitions: readonly AssignedPartition[] | null,
  isRequired: (partition: AssignedPartition) => boolean = () => true,
) {
  const grouped = partitions && groupByTopic(partitions, each => each.partition)
  const topics = grouped?.map(each => ({ ...each, partitionIndexes: each.partitions })) ?? null
  const request = { groupId, topics, groups: [{ groupId, topics }], requireStable: true }
  const subject = `The offsets of the group "${groupId}" on the ${side}`
  return client.retry(async () => {
    const broker = await client.coordinator(groupId)
    const response = await broker.requestUpTo(apis.offsetFetch, byNameVersions.offsets, request)
    const group = response.groups[0] ?? response
    checkResponse(subject, group)
    return group.topics.flatMap(({ name: topic, partitions: results }) =>
      results.flatMap(({ partitionIndex: partition, committedOffset: offset, ...result }) => {
        if (isRequired({ topic, partition })) checkResponse(`${subject}, for "${topic}"`, result)
        return offset < 0 ? [] : [{ topic, partition, offset, metadata: result.metadata ?? '' }]
      }),
    )
  })
}

/** A negative bit field means that the broker does not report authorized operations. */
export const isDenied = (operations: number, operation: keyof typeof aclOperations): boolean =>
  operations >= 0 && (operations & (1 << aclOperations[operation])) === 0

export async function mayDescribeCluster(client: ClusterClient): Promise<boolean> {
  const request = { topics: [], includeClusterAuthorizedOperations: true }
  // Later versions of Metadata lack the field, and not every service has DescribeCluster.
  const response = await client.retry(async () =>
    (await client.anyBroker()).requestUpTo(apis.metadata, 10, request),
  )
  return !isDenied(response.clusterAuthorizedOperations, 'describe')
}

/** Lists all topics, because naming one could create it on a source with auto-creation. */
export async function listTopics(client: ClusterClient, { withPermissions = false } = {}) {
  // This waits for a broker that has loaded the metadata.
  await client.metadata([])
  const { clusterId, topics } = await client.request(apis.metadata, {
    topics: null,
    includeTopicAuthorizedOperations: withPermissions,
  })
  return {
    clusterId: clusterId ?? '',
    topics: new Map(topics.map(each => [each.name ?? '', { ...each, name: each.name ?? '' }])),
  }
}
