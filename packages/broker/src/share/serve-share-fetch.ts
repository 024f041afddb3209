/** The steps of a ShareFetch request. `78-share-fetch.ts` describes its behavior. */
import { configLimits, Pace, type Steps, TopicPartitionMap, type TopicId } from '@trimaran/common'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import type { PartitionName } from '@trimaran/replication'
import type { Delivery, ShareFetchLimits } from './share-fetch.ts'
import {
  deliveryWithoutRecords,
  uninitializedResult,
  errorResult,
  success,
} from '../share-groups.lazy.ts'
import { closingEpoch, openingEpoch } from './share-leader.ts'
import type { SessionPartition, ShareSession } from './share-session.ts'
import type { ShareResult } from './window.ts'
import { topicConfig } from '../config/topic-configs.ts'
import { LeaderHints } from '../metadata/topics.ts'
import { countFetched, waitMaxMs } from '../api/01-fetch.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import type { Sliced } from '../dispatch/handler.ts'
import { failedRequest } from './share-access.ts'
import {
  type Acknowledged,
  acknowledgeInSteps,
  changeInSteps,
  isSuperseded,
  type SessionStep,
  currentLeaderOf,
  type RequestedPartition,
  requestedPartitions,
  hasMemberId,
  missingMemberResponse,
  partitionError,
} from './share-requests.ts'
import { tryRenewLeaderLease } from '../metadata/stale-reads.ts'

type Request = RequestOf<typeof apis.shareFetch>
type Response = ResponseOf<typeof apis.shareFetch>
type PartitionResponse = Response['responses'][number]['partitions'][number]

const acquireModes = { batchOptimized: 0, recordLimit: 1 } as const

interface PartitionResult extends PartitionName {
  readonly delivery: Delivery
  readonly acknowledged: ShareResult
}

interface ShareFetchPlan {
  readonly fetchable: readonly SessionPartition[]
  readonly rejected: readonly PartitionResult[]
  readonly deadlineMs: number
  /** The largest `max.message.bytes` of the fetchable topics. */
  readonly batchBytesMax: number
  /** Each resolves when some of the partitions may be fetched. */
  readonly joining: readonly Promise<void>[]
}

interface SessionFetch extends SessionStep {
  readonly request: Request
}

export function* serveShareFetch(request: Request, context: HandlerContext): Sliced<Response> {
  const { shares, connection, clock } = context
  if (!hasMemberId(request)) return missingMemberResponse
  const requested = yield* requestedPartitions(request, clock)
  const withAcknowledgements = requested.filter(({ batches }) => batches.length > 0)
  const problem = validateRequest(request, withAcknowledgements)
  if (problem !== null) return failedRequest(errorCodes.INVALID_REQUEST, problem)
  const deadlineMs = clock.monotonicMs() + Math.min(request.maxWaitMs, waitMaxMs)
  const session = shares.openOrContinueSession(request, connection)
  if (session === errorCodes.SHARE_SESSION_LIMIT_REACHED)
    return sessionLimitReached(deadlineMs, context)
  if (typeof session === 'number') return failedRequest(session)
  const current = { request, session, generation: session.generation, clock }
  const isClosing = request.shareSessionEpoch === closingEpoch
  if (!isClosing && !(yield* updateSession(current, requested, context)))
    return sessionLimitReached(deadlineMs, context)
  const pendingAcks = yield* acknowledgeInSteps(
    current,
    withAcknowledgements,
    request.isRenewAck,
    context,
  )
  // Only a part of the request may have been applied, so the member has to open a new session.
  if (isSuperseded(current)) return failedRequest(errorCodes.INVALID_SHARE_SESSION_EPOCH)
  if (isClosing) shares.close(session)
  const plan = yield* planFetch(current, deadlineMs, context)
  yield* session.leaveForgottenPartitions()
  return fetchWhenReady(current, plan, pendingAcks, context)
}

/** Returns false if the session was closed because it exceeded the limit on partitions. */
function* updateSession(
  current: SessionFetch,
  added: readonly PartitionName[],
  { shares }: HandlerContext,
): Steps<boolean> {
  const forgotten = forgottenPartitions(current.request)
  const forgottenIndex = (index: number): number => Math.max(index - added.length, 0)
  let isWithinLimit = true
  yield* changeInSteps(current, added.length + forgotten.length, (start, end) => {
    const removed = forgotten.slice(forgottenIndex(start), forgottenIndex(end))
    isWithinLimit = shares.update(current.session, added.slice(start, end), removed)
  })
  return isWithinLimit
}

function validateRequest(
  request: Request,
  withAcknowledgements: readonly RequestedPartition[],
): string | null {
  const { shareSessionEpoch, shareAcquireMode, isRenewAck } = request
  if (shareSessionEpoch === openingEpoch && withAcknowledgements.length > 0)
    return 'The request that opens a session cannot acknowledge records.'
  if (
    shareAcquireMode !== acquireModes.batchOptimized &&
    shareAcquireMode !== acquireModes.recordLimit
  )
    return `shareAcquireMode is ${shareAcquireMode}, and must be 0 (whole batches) or 1 (record limit).`
  if (!isRenewAck) return null
  const limits = ['maxBytes', 'minBytes', 'maxRecords', 'maxWaitMs'] as const
  const nonZeroLimits = limits.filter(name => request[name] !== 0)
  return nonZeroLimits.length === 0
    ? null
    : `With isRenewAck, ${nonZeroLimits.join(', ')} must be 0.`
}

const forgottenPartitions = ({ forgottenTopicsData }: Request): PartitionName[] =>
  forgottenTopicsData.flatMap(({ topicId, partitions }) =>
    partitions.map(partition => ({ topicId, partition })),
  )

/** Delays the error by `maxWaitMs`, because clients retry without backoff. */
function sessionLimitReached(
  deadlineMs: number,
  { shares, connection }: HandlerContext,
): Promise<Response> {
  const message =
    'The broker has reached group.share.max.share.sessions, or its limit on partitions in share sessions.'
  return shares
    .wait(deadlineMs, connection)
    .then(() => failedRequest(errorCodes.SHARE_SESSION_LIMIT_REACHED, message))
}

const partitionResult = (
  { topicId, partition }: PartitionName,
  delivery: Delivery,
): PartitionResult => ({
  topicId,
  partition,
  delivery,
  acknowledged: success,
})

/** Checks the session's partitions, and joins those that can be fetched. */
function* planFetch(
  current: SessionFetch,
  deadlineMs: number,
  context: HandlerContext,
): Steps<ShareFetchPlan> {
  const { session } = current
  const partitions = current.request.isRenewAck ? [] : session.partitions
  const fetchable: SessionPartition[] = []
  const rejected: PartitionResult[] = []
  const joining: Promise<void>[] = []
  let hasLeaderChanged = false
  let batchBytesMax = 0
  yield* changeInSteps(current, partitions.length, (start, end) => {
    const firstNewIndex = fetchable.length
    for (const each of partitions.slice(start, end)) {
      const errorCode = partitionError(each, context)
      if (errorCode !== errorCodes.NONE)
        rejected.push(partitionResult(each, deliveryWithoutRecords(errorResult(errorCode))))
      else if (session.groupId === '')
        rejected.push(partitionResult(each, deliveryWithoutRecords(uninitializedResult)))
      else {
        if (fetchable.at(-1)?.topicId !== each.topicId)
          batchBytesMax = Math.max(batchBytesMax, maxMessageBytesOf(each.topicId, context))
        fetchable.push(each)
      }
      hasLeaderChanged ||= errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER
    }
    joining.push(session.join(fetchable.slice(firstNewIndex)))
  })
  // A leader change is reported immediately. Other errors persist until a heartbeat or an
  // administrator resolves them, so they do not end the wait early.
  return {
    fetchable,
    rejected,
    deadlineMs: hasLeaderChanged ? -Infinity : deadlineMs,
    batchBytesMax,
    joining,
  }
}

function maxMessageBytesOf(topicId: TopicId, { image, config, nodeId }: HandlerContext): number {
  const name = image().topicsById.get(topicId)?.name ?? ''
  return topicConfig(image(), config, nodeId, name).maxMessageBytes
}

async function fetchWhenReady(
  current: SessionFetch,
  plan: ShareFetchPlan,
  pendingAcks: readonly Promise<Acknowledged[]>[],
  context: HandlerContext,
): Promise<Sliced<Response>> {
  const outcomes = await Promise.all([...pendingAcks, ...plan.joining])
  // Without a valid lease, this broker may have been replaced as leader without noticing.
  if (!context.leaderLease.isValid()) await tryRenewLeaderLease(context)
  const acknowledged = outcomes.flatMap(each => each ?? [])
  return fetch(current, plan, acknowledged, context)
}

function* fetch(
  current: SessionFetch,
  plan: ShareFetchPlan,
  acknowledged: readonly Acknowledged[],
  context: HandlerContext,
): Sliced<Response> {
  const { request, session } = current
  if (isSuperseded(current))
    return yield* buildResponse(current, plan.rejected, acknowledged, context)
  function* respond(finishing?: Steps<(Delivery | undefined)[]>): Steps<Response> {
    const deliveries = finishing && (yield* finishing)
    const emptyDelivery =
      request.shareSessionEpoch === openingEpoch ? deliveryWithoutRecords(success) : null
    const fetched = [...plan.rejected]
    const pace = new Pace(context.clock, plan.fetchable.length)
    for (const [index, each] of plan.fetchable.entries()) {
      const delivery = deliveries?.[index] ?? emptyDelivery
      if (delivery !== null) fetched.push(partitionResult(each, delivery))
      const sizeBytes = delivery?.records?.length ?? 0
      context.clientRates.recordFetch(context, each.topicId, each.partition, sizeBytes)
      if (pace.endsStep()) yield
    }
    return yield* buildResponse(current, fetched, acknowledged, context)
  }
  const limits = fetchLimits(request, session, plan, context)
  if (limits === null) return yield* respond()
  const completed = yield* session.fetch(plan.fetchable, limits, context.connection)
  return completed.then(respond)
}

/** Returns null if the response can have no records. */
function fetchLimits(
  request: Request,
  { groupId }: ShareSession,
  { fetchable: partitions, deadlineMs, batchBytesMax }: ShareFetchPlan,
  { config, quota, shares }: HandlerContext,
): ShareFetchLimits | null {
  const { maxRecords, batchSize } = request
  const quotaBytes = quota?.fetchBytes() ?? Infinity
  if (partitions.length === 0 || maxRecords <= 0 || quotaBytes === 0) return null
  const maxBytes = Math.min(
    Math.max(request.maxBytes, 0),
    config.fetchMaxBytes,
    configLimits.copiedFetchBytesMax,
    quotaBytes,
  )
  const isCommitted = shares.settingsOf(groupId).isolationLevel === 'read_committed'
  return {
    deadlineMs,
    minBytes: Math.min(request.minBytes, maxBytes),
    maxBytes,
    batchBytesMax,
    maxRecords,
    isStrict: request.shareAcquireMode === acquireModes.recordLimit,
    batchSize,
    isolation: isCommitted ? 'readCommitted' : 'readUncommitted',
  }
}

function* buildResponse(
  { session: { groupId } }: SessionFetch,
  fetched: readonly PartitionResult[],
  acknowledged: readonly Acknowledged[],
  context: HandlerContext,
): Steps<Response> {
  const image = context.image()
  const results = new TopicPartitionMap<PartitionResult>()
  const pace = new Pace(context.clock, Math.max(fetched.length, acknowledged.length))
  for (const each of fetched) {
    results.set(each.topicId, each.partition, each)
    countFetched(image.topicsById.get(each.topicId)?.name ?? null, [each.delivery], context)
    if (pace.endsStep()) yield
  }
  for (const { topicId, partition, outcome } of acknowledged) {
    const delivery = results.get(topicId, partition)?.delivery ?? deliveryWithoutRecords(success)
    results.set(topicId, partition, { topicId, partition, delivery, acknowledged: outcome })
    if (pace.endsStep()) yield
  }
  const hints = new LeaderHints(image, context.connection.listenerName)
  const responses: { topicId: TopicId; partitions: PartitionResponse[] }[] = []
  for (const each of results.values()) {
    let topic = responses.at(-1)
    if (topic?.topicId !== each.topicId)
      responses.push((topic = { topicId: each.topicId, partitions: [] }))
    topic.partitions.push({
      partitionIndex: each.partition,
      ...each.delivery,
      acknowledgeErrorCode: each.acknowledged.errorCode,
      acknowledgeErrorMessage: each.acknowledged.errorMessage,
      currentLeader: currentLeaderOf(
        each,
        each.delivery.errorCode || each.acknowledged.errorCode,
        hints,
      ),
    })
    if (pace.endsStep()) yield
  }
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    acquisitionLockTimeoutMs: context.shares.settingsOf(groupId).recordLockDurationMs,
    responses,
    nodeEndpoints: hints.nodes,
  }
}
