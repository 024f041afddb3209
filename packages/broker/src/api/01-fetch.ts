/**
 * Fetch v4–18: returns complete batches, as stored, from many partitions.
 *
 * - Waits up to maxWaitMs for minBytes. maxBytes is capped by `fetch.max.bytes` and by 4 MiB, or up
 *   to 8 MiB with zero-copy, because a response is held until the client receives it. The first
 *   batch of the first partition with data is always returned in full (KIP-74). Partitions are
 *   served in request order, which clients rotate for fairness.
 * - When response memory is low, a response has fewer records or none (`fetch-memory.ts`).
 * - Offsets below the local start are served from tiered storage (KIP-405). A partition is empty in
 *   the response until its records are downloaded, so it never delays the others.
 * - Under a `consumer_byte_rate` quota, a response holds 100 ms worth of the quota, or one batch.
 * - v9+ checks leader epochs (KIP-320). v12+ reports divergence (KIP-595) and the current leader,
 *   and v16+ also its endpoint (KIP-951). v13+ identifies topics by id (KIP-516). v11+ consumers
 *   may fetch from followers (KIP-392).
 * - In a fetch session (KIP-227, `consumer-sessions.ts`), a response has only the partitions that
 *   changed. Every fetch rechecks READ on all topics in the session.
 * - With the rack-aware `replica.selector.class`, a consumer that sends its rack is redirected to a
 *   replica in that rack (KIP-392).
 * - Followers replicate over the inter-node channel. Here a replica id ≥ 0 has no effect and gets
 *   TOPIC_AUTHORIZATION_FAILED. Replica id −2 (kafka-replica-verification) may read from any
 *   replica.
 *
 * Limitation: a debugging consumer (replica id −2) can read only up to the high watermark.
 */
import { type BrokerId, emptyBytes, isBytes } from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import type {
  FetchPartition,
  RegionFetchRequest,
  FetchResult,
  HostedPartition,
} from '@trimaran/replication'
import { selectReadReplica } from '../read-replica.ts'
import { topicConfig } from '../topic-configs.ts'
import { LeaderHints, partitionOf } from '../topics.ts'
import type { AdminContext, HandlerContext } from './context.ts'
import { handler } from './handler.ts'
import { confirmMetadata } from './stale-reads.ts'
import { topicMetricsOf } from './topic-metrics.ts'

type Request = RequestOf<typeof apis.fetch>
type TopicRequest = Request['topics'][number]
type Response = ResponseOf<typeof apis.fetch>
type PartitionResponse = Response['responses'][number]['partitions'][number]

/** Caps the wait, because connections are closed after ten idle minutes. */
export const waitMaxMs = 5 * 60_000
/**
 * Maximum record bytes per response, regardless of the request. Reading 55 MiB (`fetch.max.bytes`)
 * in one step would block the event loop for 200 ms.
 */
export const responseMaxBytes = 4 * 1024 * 1024

/**
 * File regions are not read on the event loop, so a consumer that gets them can save round trips.
 * Whether it does is known only after the reads, so its previous response decides.
 */
const responseBytesLimit = ({ lastFetchRegionBytes = 0 }: ConnectionContext): number =>
  responseMaxBytes + Math.min(lastFetchRegionBytes, responseMaxBytes)

interface PlannedPartition {
  readonly partitionIndex: number
  readonly topicName: string | null
  readonly outcome:
    | { readonly kind: 'read'; readonly readIndex: number }
    /** Redirect to a preferred read replica in the consumer's rack, which has the record. */
    | {
        readonly kind: 'redirect'
        readonly replica: BrokerId
        readonly partition: HostedPartition
      }
    | { readonly kind: 'rejected'; readonly errorCode: number }
}
interface FetchPlan {
  readonly reads: FetchPartition[]
  readonly topics: {
    readonly request: TopicRequest
    readonly plannedPartitions: readonly PlannedPartition[]
  }[]
  /** True if the consumer is being redirected, in which case the fetch must not wait. */
  readonly hasRedirect: boolean
  readonly batchBytesMax: number
}

export const fetch = handler({
  api: apis.fetch,
  versions: { min: 4, max: 18 },
  access: (request, context) => {
    if (replicaIdOf(request, context) >= 0) {
      return (
        context.caller.check('clusterAction', 'cluster') && errorCodes.TOPIC_AUTHORIZATION_FAILED
      )
    }
    // `planReads` authorizes each topic, because a session includes topics that the request omits,
    // including denied ones. A consumer that may read none of the requested topics gets no session.
    const readsNothing =
      request.sessionEpoch === 0 &&
      request.topics.every(requested => {
        const name = resolveTopicName(requested, context)
        return name === undefined || !context.caller.isAllowed('read', 'topic', name)
      })
    if (!readsNothing) return errorCodes.NONE
    return () => ({
      allowedRequest: { ...request, sessionEpoch: -1 },
      mergeResponse: response => response,
    })
  },
  handle: async (request, context) => {
    const { consumerSessions, connection, header } = context
    const quotaBytes = context.quota?.fetchBytes() ?? Infinity
    // As in Kafka, a throttled response has no partitions and no session.
    if (quotaBytes === 0) return failedSession(errorCodes.NONE)
    const sessionFetch = consumerSessions.fetch(request, header.apiVersion >= 13, connection)
    if (sessionFetch.kind === 'rejected') {
      return failedSession(sessionFetch.errorCode)
    }
    const topics = sessionFetch.kind === 'full' ? request.topics : sessionFetch.session.topics()
    const plan = planReads({ ...request, topics }, context)
    const maxBytes = Math.min(
      Math.max(request.maxBytes, 0),
      context.config.fetchMaxBytes,
      responseBytesLimit(connection),
      quotaBytes,
    )
    const fetchRequest: RegionFetchRequest = {
      maxWaitMs: plan.hasRedirect ? 0 : Math.min(Math.max(request.maxWaitMs, 0), waitMaxMs),
      minBytes: Math.min(Math.max(request.minBytes, 0), maxBytes, responseMaxBytes),
      maxBytes,
      batchBytesMax: plan.batchBytesMax,
      isolation: request.isolationLevel === 1 ? 'readCommitted' : 'readUncommitted',
      allowFollower: context.header.apiVersion >= 11,
      allowsRegions: connection.acceptsFileRegions === true,
      partitions: plan.reads,
    }
    const tiering = plan.hasRedirect ? null : context.replicas.tiering
    let results = await context.replicas.reads.fetch(
      tiering?.fetches.extendWait(fetchRequest) ?? fetchRequest,
      connection,
    )
    connection.lastFetchRegionBytes = results.reduce(
      (sum, { records }) => sum + (isBytes(records) ? 0 : records.length),
      0,
    )
    // A leader lease is required under fast failure detection, which can replace this leader before
    // it notices.
    if (
      context.leaderLease.isRequired &&
      plan.reads.some((read, index) => isBeyondLog(read, results[index]))
    )
      results = await suppressStaleOutOfRange(plan, results, context)
    const { responses, ...rest } = buildResponse(plan, results, context)
    // A session's first response is complete, but still passes through the session, which caches
    // what was sent.
    const changedTopics = sessionFetch.session?.filterUnchanged(responses) ?? responses
    return {
      ...rest,
      sessionId: sessionFetch.session?.sessionId ?? 0,
      responses: sessionFetch.kind === 'full' ? responses : changedTopics,
    }
  },
  errorResponse: ({ topics }, errorCode) =>
    sessionErrors.has(errorCode)
      ? failedSession(errorCode)
      : {
          responses: topics.map(({ topic, topicId, partitions }) => ({
            topic,
            topicId,
            partitions: partitions.map(({ partition }) => failed(partition, errorCode)),
          })),
        },
})

function isBeyondLog({ fetchOffset }: FetchPartition, result: FetchResult | undefined): boolean {
  if (result === undefined || fetchOffset <= result.highWatermark) return false
  return result.errorCode === errorCodes.OFFSET_OUT_OF_RANGE || result.diverging !== null
}

/**
 * Replaces OFFSET_OUT_OF_RANGE and divergence results with NOT_LEADER_OR_FOLLOWER, unless the
 * metadata quorum confirms that this broker's leader epoch is current. A consumer that is ahead of
 * this log may have read from a newer leader, and a stale leader must not make it reset its
 * position.
 */
async function suppressStaleOutOfRange(
  { reads }: FetchPlan,
  results: readonly FetchResult[],
  context: HandlerContext,
): Promise<readonly FetchResult[]> {
  const epochs = reads.map(
    read => context.replicas.partition(read.topicId, read.partition)?.leaderEpoch,
  )
  const isConfirmed = await confirmMetadata(context)
  return results.map((result, index) => {
    const read = reads[index] as FetchPartition
    const current = context.image().topicsById.get(read.topicId)?.partitions[read.partition]
    const isCurrent = isConfirmed && current?.leaderEpoch === epochs[index]
    if (isCurrent || !isBeyondLog(read, result)) return result
    return { ...result, errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER, diverging: null }
  })
}

const replicaIdOf = (request: Request, { header }: AdminContext): number =>
  header.apiVersion >= 15 ? request.replicaState.replicaId : request.replicaId

/** Returns undefined for an unknown topic id. */
const resolveTopicName = (
  { topic, topicId }: TopicRequest,
  context: AdminContext,
): string | undefined =>
  context.header.apiVersion >= 13 ? context.image().topicsById.get(topicId)?.name : topic

function planReads(request: Request, context: HandlerContext): FetchPlan {
  const image = context.image()
  const { apiVersion } = context.header
  const replicaId = replicaIdOf(request, context)
  const reads: FetchPartition[] = []
  const rack = context.config.usesRackAwareSelector && apiVersion >= 11 ? request.rackId : ''
  let hasRedirect = false
  let batchBytesMax = 0
  const topics = request.topics.map(topicRequest => {
    const byId = apiVersion >= 13
    const topic = byId
      ? image.topicsById.get(topicRequest.topicId)
      : image.topicsByName.get(topicRequest.topic)
    const name = byId ? topic?.name : topicRequest.topic
    const isDenied =
      replicaId >= 0 ||
      (name !== undefined && context.caller.check('read', 'topic', name) !== errorCodes.NONE)
    if (topic !== undefined) {
      const { maxMessageBytes } = topicConfig(image, context.config, context.nodeId, topic.name)
      batchBytesMax = Math.max(batchBytesMax, maxMessageBytes)
    }
    const plannedPartitions = topicRequest.partitions.map((requested): PlannedPartition => {
      const plannedPartition = {
        partitionIndex: requested.partition,
        topicName: topic?.name ?? null,
      }
      const rejected = (errorCode: number): PlannedPartition => ({
        ...plannedPartition,
        outcome: { kind: 'rejected', errorCode },
      })
      if (isDenied) return rejected(errorCodes.TOPIC_AUTHORIZATION_FAILED)
      if (topic === undefined) return rejected(errorCodes.UNKNOWN_TOPIC_ID)
      if (partitionOf(topic, requested.partition) === undefined)
        return rejected(errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      const read: FetchPartition = {
        topicId: topic.id,
        partition: requested.partition,
        fetchOffset: requested.fetchOffset,
        currentLeaderEpoch: requested.currentLeaderEpoch,
        lastFetchedEpoch: requested.lastFetchedEpoch,
        maxBytes: Math.max(requested.partitionMaxBytes, 0),
      }
      const replica = rack === '' ? null : selectReadReplica(context, read, rack)
      const hosted =
        replica === null ? undefined : context.replicas.partition(topic.id, requested.partition)
      if (replica !== null && hosted !== undefined) {
        hasRedirect = true
        return { ...plannedPartition, outcome: { kind: 'redirect', replica, partition: hosted } }
      }
      reads.push(read)
      return { ...plannedPartition, outcome: { kind: 'read', readIndex: reads.length - 1 } }
    })
    return { request: topicRequest, plannedPartitions }
  })
  return { reads, topics, hasRedirect, batchBytesMax }
}

function buildResponse(
  plan: FetchPlan,
  results: readonly FetchResult[],
  context: HandlerContext,
): Response {
  const hints = new LeaderHints(context.image(), context.connection.listenerName)
  let sizeBytes = 0
  for (const result of results) sizeBytes += result.records.length
  context.metrics.consumerFetchBytes.record(sizeBytes)
  const responses = plan.topics.map(({ request, plannedPartitions }) => ({
    topic: request.topic,
    topicId: request.topicId,
    partitions: plannedPartitions.map(plannedPartition => {
      const partition = partitionResponse(plannedPartition, plan, results, hints)
      countFetched(plannedPartition.topicName, partition, context)
      return partition
    }),
  }))
  return {
    errorCode: errorCodes.NONE,
    sessionId: 0,
    responses,
    nodeEndpoints: hints.nodes,
  }
}

function partitionResponse(
  { partitionIndex, outcome }: PlannedPartition,
  { reads }: FetchPlan,
  results: readonly FetchResult[],
  hints: LeaderHints,
): PartitionResponse {
  switch (outcome.kind) {
    case 'rejected':
      return failed(partitionIndex, outcome.errorCode)
    case 'redirect': {
      const { highWatermark, lastStableOffset, logStartOffset } = outcome.partition
      const offsets = { highWatermark, lastStableOffset, logStartOffset }
      const preferredReadReplica = outcome.replica
      return { ...failed(partitionIndex, errorCodes.NONE), ...offsets, preferredReadReplica }
    }
    case 'read':
      return readResponse(
        reads[outcome.readIndex] as FetchPartition,
        results[outcome.readIndex] as FetchResult,
        hints,
      )
  }
}

/** Top-level errors. All other errors are returned per partition. */
const sessionErrors: ReadonlySet<number> = new Set([
  errorCodes.FETCH_SESSION_ID_NOT_FOUND,
  errorCodes.INVALID_FETCH_SESSION_EPOCH,
  errorCodes.FETCH_SESSION_TOPIC_ID_ERROR,
])

const failedSession = (errorCode: number): Response => ({
  errorCode,
  sessionId: 0,
  responses: [],
})

const failed = (partitionIndex: number, errorCode: number): PartitionResponse => ({
  partitionIndex,
  errorCode,
  highWatermark: -1,
  lastStableOffset: -1,
  logStartOffset: -1,
  abortedTransactions: isUnknownOrDenied(errorCode) ? [] : null,
  preferredReadReplica: -1,
  records: emptyBytes,
})

/**
 * Kafka returns an empty list of aborted transactions for an unknown or denied partition, and null
 * for other errors.
 */
const isUnknownOrDenied = (errorCode: number): boolean =>
  errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION ||
  errorCode === errorCodes.UNKNOWN_TOPIC_ID ||
  errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED

function readResponse(
  read: FetchPartition,
  result: FetchResult,
  hints: LeaderHints,
): PartitionResponse {
  const partition: PartitionResponse = {
    partitionIndex: read.partition,
    errorCode: result.errorCode,
    highWatermark: result.highWatermark,
    lastStableOffset: result.lastStableOffset,
    logStartOffset: result.logStartOffset,
    abortedTransactions: isUnknownOrDenied(result.errorCode) ? [] : result.abortedTransactions,
    preferredReadReplica: -1,
    records: result.records,
  }
  if (result.diverging !== null) return { ...partition, divergingEpoch: result.diverging }
  const hasLeaderChanged =
    result.errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER ||
    result.errorCode === errorCodes.FENCED_LEADER_EPOCH
  const leader = hasLeaderChanged
    ? (result.currentLeader ?? hints.leaderOf(read.topicId, read.partition))
    : undefined
  if (leader === undefined) return partition
  hints.add(leader)
  return { ...partition, currentLeader: leader }
}

export function countFetched(
  topicName: string | null,
  partition: Pick<PartitionResponse, 'records' | 'errorCode'>,
  context: HandlerContext,
): void {
  for (const topic of topicMetricsOf(topicName, context)) {
    topic.fetchRequests.add()
    topic.bytesOut.add(partition.records?.length ?? 0)
    if (partition.errorCode !== errorCodes.NONE) topic.failedFetchRequests.add()
  }
}
