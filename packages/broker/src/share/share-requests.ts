/** Helpers shared by ShareFetch and ShareAcknowledge. */
import { type Clock, Pace, TopicPartitionMap, keyLengthMax, type Steps } from '@trimaran/common'
import { readOnlyReason } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import type { CurrentLeader, PartitionName } from '@trimaran/replication'
import type { AcknowledgementBatch } from './acknowledgements.ts'
import {
  parseAcknowledgements,
  notLoadedResult,
  errorResult,
  success,
} from '../share-groups.lazy.ts'
import type { SessionRequest } from './share-leader.ts'
import type { ShareSession } from './share-session.ts'
import type { ShareResult } from './window.ts'
import { countPartitions, type LeaderHints, partitionOf } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { failedRequest } from './share-access.ts'

type Request = RequestOf<typeof apis.shareAcknowledge>

/** A member id is a UUID, in base64 or hyphenated form. */
const memberIdLengthMax = 36

export const hasMemberId = <R extends Request>(request: R): request is R & SessionRequest =>
  request.groupId !== null &&
  request.groupId.length <= keyLengthMax &&
  request.memberId !== null &&
  request.memberId !== '' &&
  request.memberId.length <= memberIdLengthMax

export const missingMemberResponse = failedRequest(
  errorCodes.INVALID_REQUEST,
  `The request needs a valid group id, and a member id of 1 to ${memberIdLengthMax} characters.`,
)

export interface RequestedPartition extends PartitionName {
  readonly batches: AcknowledgementBatch[]
}

/** Lists the request's partitions, merging duplicates. */
export function* requestedPartitions(
  { topics }: Request,
  clock: Clock,
): Steps<RequestedPartition[]> {
  const requested = new TopicPartitionMap<RequestedPartition>()
  const pace = new Pace(clock, countPartitions(topics))
  for (const { topicId, partitions } of topics) {
    for (const { partitionIndex: partition, acknowledgementBatches } of partitions) {
      const merged = requested.get(topicId, partition) ?? { topicId, partition, batches: [] }
      requested.set(topicId, partition, merged)
      for (const batch of acknowledgementBatches) merged.batches.push(batch)
      if (pace.endsStep()) yield
    }
  }
  return [...requested.values()]
}

/** Returns NONE if this broker can serve the partition to the caller, or else the error code. */
export function partitionError(
  { topicId, partition }: PartitionName,
  context: HandlerContext,
): number {
  const topic = context.image().topicsById.get(topicId)
  if (topic === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  const denial = context.caller.check('read', 'topic', topic.name)
  if (denial !== errorCodes.NONE) return denial
  if (partitionOf(topic, partition) === undefined) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  if (readOnlyReason(topic) !== null) return errorCodes.POLICY_VIOLATION
  const isLeader = context.replicas.partition(topicId, partition)?.role === 'leader'
  return isLeader ? errorCodes.NONE : errorCodes.NOT_LEADER_OR_FOLLOWER
}

/** A request that has advanced its session. */
export interface SessionStep {
  readonly session: ShareSession
  readonly generation: number
  readonly clock: Clock
}

/** True if the session has closed, or a newer request has superseded this one. */
export const isSuperseded = ({ session, generation }: SessionStep): boolean =>
  session.generation !== generation

/**
 * Calls `change` for consecutive ranges of `count` partitions: once, unless they are many. It stops
 * if the request is superseded, because a closed session must not join or acknowledge anything.
 */
export function* changeInSteps(
  current: SessionStep,
  count: number,
  change: (start: number, end: number) => void,
): Steps {
  const { stepSize } = new Pace(current.clock, count)
  for (let start = 0; start < count; start += stepSize) {
    if (start > 0) yield
    if (isSuperseded(current)) return
    change(start, start + stepSize)
  }
}

export interface Acknowledged extends PartitionName {
  readonly outcome: ShareResult
}

/** Returns a promise for each step's partitions, in their order. */
export function* acknowledgeInSteps(
  current: SessionStep,
  requested: readonly RequestedPartition[],
  isRenewAck: boolean,
  context: HandlerContext,
): Steps<Promise<Acknowledged[]>[]> {
  const pending: Promise<Acknowledged[]>[] = []
  yield* changeInSteps(current, requested.length, (start, end) => {
    pending.push(acknowledge(current.session, requested.slice(start, end), isRenewAck, context))
  })
  return pending
}

/** Applies the acknowledgements synchronously, and resolves once they are persisted. */
function acknowledge(
  { groupId, memberId }: ShareSession,
  requested: readonly RequestedPartition[],
  isRenewAck: boolean,
  context: HandlerContext,
): Promise<Acknowledged[]> {
  const applyAcknowledgements = (each: RequestedPartition): ShareResult | Promise<ShareResult> => {
    const errorCode = partitionError(each, context)
    if (errorCode !== errorCodes.NONE) return errorResult(errorCode)
    const ranges = parseAcknowledgements(each.batches, isRenewAck)
    if (typeof ranges === 'string')
      return { errorCode: errorCodes.INVALID_REQUEST, errorMessage: ranges }
    if (ranges.length === 0) return success
    return context.shares.partition(groupId, each)?.acknowledge(memberId, ranges) ?? notLoadedResult
  }
  return Promise.all(
    requested.map(async each => ({ ...each, outcome: await applyAcknowledgements(each) })),
  )
}

/**
 * Returns a response's `currentLeader`. As in Kafka, it is all zeros unless the error redirects the
 * client.
 */
export function currentLeaderOf(
  { topicId, partition }: PartitionName,
  errorCode: number,
  hints: LeaderHints,
): CurrentLeader {
  if (errorCode !== errorCodes.NOT_LEADER_OR_FOLLOWER) return { leaderId: 0, leaderEpoch: 0 }
  const leader = hints.leaderOf(topicId, partition) ?? { leaderId: -1, leaderEpoch: -1 }
  hints.add(leader)
  return leader
}
