/**
 * Fetch v4–18: returns complete batches, as stored, from many partitions.
 *
 * - Waits up to maxWaitMs for minBytes. maxBytes is capped by `fetch.max.bytes`, and at most 4 MiB
 *   of a response are in memory; the rest are file regions. The first batch of the first partition
 *   with data is always returned in full (KIP-74). Partitions are served in request order, except
 *   that those left out of a full response come first in the next (`fetch-rotation.ts`).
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
 *   replica in that rack (KIP-392), and back to the leader if that replica cannot serve it.
 * - A wide fetch, of 512 partitions or more, is read in time slices (`fetch-job.ts`). Each
 *   partition is checked and read in one step, so their results are from different moments.
 * - Followers replicate over the inter-node channel. Here a replica id ≥ 0 has no effect and gets
 *   TOPIC_AUTHORIZATION_FAILED. Replica id −2 (kafka-replica-verification) may read from any
 *   replica.
 *
 * Limitation: a debugging consumer (replica id −2) can read only up to the high watermark.
 */
import {
  emptyBytes,
  configLimits,
  JobCancelled,
  Pace,
  sleepFor,
  type Steps,
  type TopicId,
} from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import {
  type FetchPartition,
  type FetchResult,
  type RegionFetchRequest,
  runFetchPass,
} from '@trimaran/replication'
import type { Verdict } from '../access/rules.ts'
import { type ConsumerSession, type FetchedTopic, isUnchanged } from '../fetch/consumer-sessions.ts'
import { FetchJob } from '../fetch/fetch-job.ts'
import { recordSkipped, rotate, rotationStart } from '../fetch/fetch-rotation.ts'
import { selectLeaderAfterError, selectReadReplica } from '../fetch/read-replica.ts'
import { topicConfig } from '../config/topic-configs.ts'
import { countPartitions, LeaderHints, partitionOf } from '../metadata/topics.ts'
import { usesVerificationWindow, verifiesChecksums } from '../fetch/verifying-clients.ts'
import type { AdminContext, HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { confirmMetadata } from '../metadata/stale-reads.ts'
import { topicMetricsOf } from '../metrics/topic-metrics.ts'

type Request = RequestOf<typeof apis.fetch>
type TopicRequest = Request['topics'][number]
type PartitionRequest = TopicRequest['partitions'][number]
type Response = ResponseOf<typeof apis.fetch>
type PartitionResponse = Response['responses'][number]['partitions'][number]

/** Caps the wait, because connections are closed after ten idle minutes. */
export const waitMaxMs = 5 * 60_000

/**
 * A client with a lower limit than this gets its partitions strictly in request order (KIP-74). It
 * fills its own limit, so it has to rotate them itself.
 */
const rotatedBytesMin = 1024 * 1024

/**
 * Delays a response that only redirects to the leader. The leader may redirect back until it learns
 * of this replica's fault, and clients follow redirects without a backoff.
 */
const leaderRedirectDelayMs = 100
/** The replica id of kafka-replica-verification. */
const debuggingReplicaId = -2

interface FetchPlan {
  readonly reads: FetchPartition[]
  readonly topics: {
    readonly request: FetchedTopic
    readonly name: string | null
    /** Null if the topic is unknown or denied. */
    readonly readableId: TopicId | null
    /** For each partition, its index in `reads`, or its response if it is not read. */
    readonly outcomes: readonly (number | PartitionResponse)[]
  }[]
  /** True if the consumer is being redirected, in which case the fetch must not wait. */
  readonly hasRedirect: boolean
  /** True if the consumer has sent its rack and the rack-aware selector is configured. */
  readonly isRackAware: boolean
  readonly batchBytesMax: number
  readonly pace: Pace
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
    // including denied ones.
    return request.sessionEpoch === 0 ? authorizeSession(request, context) : errorCodes.NONE
  },
  *handle(request, context) {
    const { consumerSessions, connection, header } = context
    const quotaBytes = context.quota?.fetchBytes() ?? Infinity
    // As in Kafka, a throttled response has no partitions and no session.
    if (quotaBytes === 0) return failedSession(errorCodes.NONE)
    const usesTopicIds = header.apiVersion >= 13
    const sessionFetch = yield* consumerSessions.fetch(request, usesTopicIds, connection)
    if (sessionFetch.kind === 'rejected') {
      return failedSession(sessionFetch.errorCode)
    }
    const topics =
      sessionFetch.kind === 'full'
        ? request.topics
        : yield* sessionFetch.session.topics(context.clock)
    const plan = yield* planReads(request, topics, context)
    return readRecords(request, { plan, sessionFetch, quotaBytes }, context)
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

/** A consumer that may read none of the requested topics gets no session. */
function* authorizeSession(
  request: Request,
  context: AdminContext,
): Steps<Verdict<Request, Response>> {
  for (const requested of request.topics) {
    const name = resolveTopicName(requested, context)
    if (name !== undefined && context.caller.isAllowed('read', 'topic', name))
      return errorCodes.NONE
    yield
  }
  return () => ({
    allowedRequest: { ...request, sessionEpoch: -1 },
    mergeResponse: response => response,
  })
}

interface PlannedFetch {
  readonly plan: FetchPlan
  readonly sessionFetch: { readonly kind: string; readonly session: ConsumerSession | null }
  readonly quotaBytes: number
}

async function readRecords(
  request: Request,
  { plan, sessionFetch, quotaBytes }: PlannedFetch,
  context: HandlerContext,
): Promise<Steps<Response>> {
  const { connection } = context
  const totalBytesMax = Math.min(
    Math.max(request.maxBytes, 0),
    context.config.fetchMaxBytes,
    quotaBytes,
  )
  const maxBytes = Math.min(totalBytesMax, configLimits.copiedFetchBytesMax)
  const allowsRegions = connection.acceptsFileRegions === true
  const rotates = sessionFetch.kind === 'full' && request.maxBytes >= rotatedBytesMin
  const start = rotates ? rotationStart(connection, plan.reads) : 0
  const pace = new Pace(context.clock, plan.reads.length)
  const job = pace.isWide ? new FetchJob(pace, connection, context.quota) : undefined
  const fetchRequest: RegionFetchRequest = {
    maxWaitMs: plan.hasRedirect ? 0 : Math.min(Math.max(request.maxWaitMs, 0), waitMaxMs),
    minBytes: Math.min(Math.max(request.minBytes, 0), maxBytes),
    maxBytes,
    totalBytesMax: allowsRegions ? totalBytesMax : undefined,
    batchBytesMax: plan.batchBytesMax,
    isolation: request.isolationLevel === 1 ? 'readCommitted' : 'readUncommitted',
    allowFollower: context.header.apiVersion >= 11,
    allowOutdated: replicaIdOf(request, context) === debuggingReplicaId,
    allowsRegions,
    usesVerificationWindow: allowsRegions && usesVerificationWindow(context),
    clientVerifiesChecksums: allowsRegions && verifiesChecksums(context),
    partitions: rotate(plan.reads, start),
    job,
  }
  const tiering = plan.hasRedirect ? null : context.replicas.tiering
  let results: readonly FetchResult[]
  try {
    const extending = tiering
      ? runFetchPass(
          context.clock,
          fetchRequest,
          tiering.fetches.extendWait(fetchRequest),
          fetchRequest,
        )
      : fetchRequest
    const extended = extending instanceof Promise ? await extending : extending
    results = await context.replicas.reads.fetch(extended, connection)
  } finally {
    job?.releaseMemory()
  }
  if (results.length < plan.reads.length) throw new JobCancelled('the reads were cancelled')
  if (rotates) recordSkipped(connection, fetchRequest, results)
  results = rotate(results, -start)
  // A leader lease is required under fast failure detection, which can replace this leader before
  // it notices.
  if (
    context.leaderLease.isRequired &&
    plan.reads.some((read, index) => isBeyondLog(read, results[index]))
  )
    results = await suppressStaleOutOfRange(plan, results, context)
  if (fetchRequest.maxWaitMs > 0 && onlyRedirectsToLeader(plan, results, context))
    await sleepFor(context.clock, Math.min(fetchRequest.maxWaitMs, leaderRedirectDelayMs))
  return buildResponse(plan, results, sessionFetch.session, context)
}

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
  const isConfirmed = await confirmMetadata(context)
  return results.map((result, index) => {
    const read = reads[index] as FetchPartition
    if (!isBeyondLog(read, result)) return result
    const current = context.image().topicsById.get(read.topicId)?.partitions[read.partition]
    if (isConfirmed && current?.leaderEpoch === result.leaderEpoch) return result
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

function resolveTopic(request: Request, requested: TopicRequest, context: HandlerContext) {
  const image = context.image()
  const name = resolveTopicName(requested, context)
  const topic = name === undefined ? undefined : image.topicsByName.get(name)
  const isDenied =
    replicaIdOf(request, context) >= 0 ||
    (name !== undefined && context.caller.check('read', 'topic', name) !== errorCodes.NONE)
  const config = topic && topicConfig(image, context.config, context.nodeId, topic.name)
  return { topic, isDenied, maxMessageBytes: config?.maxMessageBytes ?? 0 }
}

function* planReads(
  request: Request,
  fetchedTopics: readonly FetchedTopic[],
  context: HandlerContext,
): Steps<FetchPlan> {
  const { apiVersion } = context.header
  const reads: FetchPartition[] = []
  const rack = context.config.usesRackAwareSelector && apiVersion >= 11 ? request.rackId : ''
  let hasRedirect = false
  let batchBytesMax = 0
  const topics: FetchPlan['topics'] = []
  const pace = new Pace(context.clock, countPartitions(fetchedTopics))
  for (const topicRequest of fetchedTopics) {
    const { topic, isDenied, maxMessageBytes } = resolveTopic(request, topicRequest, context)
    batchBytesMax = Math.max(batchBytesMax, maxMessageBytes)
    const outcomeOf = (requested: PartitionRequest): number | PartitionResponse => {
      const { partition } = requested
      if (isDenied) return failed(partition, errorCodes.TOPIC_AUTHORIZATION_FAILED)
      if (topic === undefined) return failed(partition, errorCodes.UNKNOWN_TOPIC_ID)
      if (partitionOf(topic, partition) === undefined)
        return failed(partition, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
      const read: FetchPartition = {
        topicId: topic.id,
        partition,
        fetchOffset: requested.fetchOffset,
        currentLeaderEpoch: requested.currentLeaderEpoch,
        lastFetchedEpoch: requested.lastFetchedEpoch,
        maxBytes: Math.max(requested.partitionMaxBytes, 0),
      }
      const redirect = rack === '' ? null : redirectToRack(read, rack, context)
      hasRedirect ||= redirect !== null
      return redirect ?? reads.push(read) - 1
    }
    const outcomes: (number | PartitionResponse)[] = []
    for (const requested of topicRequest.partitions) {
      outcomes.push(outcomeOf(requested))
      if (pace.endsStep()) yield
    }
    const readableId = isDenied ? null : (topic?.id ?? null)
    topics.push({ request: topicRequest, name: topic?.name ?? null, readableId, outcomes })
    yield
  }
  return { reads, topics, hasRedirect, isRackAware: rack !== '', batchBytesMax, pace }
}

/** Redirects to a preferred read replica in the consumer's rack, if one has the record. */
function redirectToRack(
  read: FetchPartition,
  rack: string,
  context: HandlerContext,
): PartitionResponse | null {
  const preferredReadReplica = selectReadReplica(context, read, rack)
  const hosted = context.replicas.partition(read.topicId, read.partition)
  if (preferredReadReplica === null || hosted === undefined) return null
  const { highWatermark, lastStableOffset, logStartOffset } = hosted
  const offsets = { highWatermark, lastStableOffset, logStartOffset }
  return { ...failed(read.partition, errorCodes.NONE), ...offsets, preferredReadReplica }
}

function redirectToLeader(
  read: FetchPartition,
  { errorCode }: FetchResult,
  context: HandlerContext,
): PartitionResponse | null {
  const preferredReadReplica = selectLeaderAfterError(context, read, errorCode)
  if (preferredReadReplica === null) return null
  return { ...failed(read.partition, errorCodes.NONE), preferredReadReplica }
}

const onlyRedirectsToLeader = (
  { reads, isRackAware }: FetchPlan,
  results: readonly FetchResult[],
  context: HandlerContext,
): boolean =>
  isRackAware &&
  results.every(({ records }) => records.length === 0) &&
  results.some((result, at) => redirectToLeader(reads[at] as FetchPartition, result, context))

function* buildResponse(
  plan: FetchPlan,
  results: readonly FetchResult[],
  session: ConsumerSession | null,
  context: HandlerContext,
): Steps<Response> {
  const hints = new LeaderHints(context.image(), context.connection.listenerName)
  const responses: Response['responses'][number][] = []
  let sizeBytes = 0
  for (const { request, name, readableId, outcomes } of plan.topics) {
    const partitions: PartitionResponse[] = []
    for (let index = 0; index < outcomes.length; index++) {
      if (plan.pace.endsStep()) yield
      let outcome = outcomes[index] as number | PartitionResponse
      let cached = request.cached?.[index]
      if (typeof outcome === 'number') {
        const result = results[outcome] as FetchResult
        const read = plan.reads[outcome] as FetchPartition
        context.clientRates.recordFetch(
          context,
          read.topicId,
          read.partition,
          result.records.length,
        )
        if (cached !== undefined && result.diverging === null && isUnchanged(cached, result))
          continue
        sizeBytes += result.records.length
        const redirect = plan.isRackAware ? redirectToLeader(read, result, context) : null
        outcome = redirect ?? readResponse(read, result, hints)
      } else if (readableId !== null) {
        context.clientRates.recordFetch(context, readableId, outcome.partitionIndex, 0)
      }
      partitions.push(outcome)
      // A session's first response is complete, but the session still caches what was sent.
      cached ??= session?.find(request, outcome.partitionIndex)
      if (cached !== undefined) session?.onSent(cached, outcome)
    }
    if (outcomes.length > 0) countFetched(name, partitions, context, outcomes.length)
    if (partitions.length > 0 || request.cached === undefined)
      responses.push({ topic: request.topic, topicId: request.topicId, partitions })
    yield
  }
  context.metrics.consumerFetchBytes.record(sizeBytes)
  const sessionId = session?.sessionId ?? 0
  return { errorCode: errorCodes.NONE, sessionId, responses, nodeEndpoints: hints.nodes }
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

/** `fetchedCount` includes the unchanged partitions that an incremental response omits. */
export function countFetched(
  topicName: string | null,
  partitions: readonly Pick<PartitionResponse, 'records' | 'errorCode'>[],
  context: HandlerContext,
  fetchedCount = partitions.length,
): void {
  for (const topic of topicMetricsOf(topicName, context)) {
    topic.fetchRequests.add(fetchedCount)
    for (const { records, errorCode } of partitions) {
      topic.bytesOut.add(records?.length ?? 0)
      if (errorCode !== errorCodes.NONE) topic.failedFetchRequests.add()
    }
  }
}
