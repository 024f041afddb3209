/**
 * Handles ConsumerGroupHeartbeat. A heartbeat that changes nothing writes no records and does not
 * scan the other members.
 */
import { randomUuid } from '@trimaran/common'
import { patternProblem } from '@trimaran/common/patterns'
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import { finishOrDowngrade } from './downgrade.ts'
import { DecisionBuilder } from './decision-builder.ts'
import { ConsumerGroup, findConsumerGroup } from './group.ts'
import {
  staticLeaveEpoch,
  forEachOwned,
  OwnedPartitionsBuilder,
  joinEpoch,
  leaveEpoch,
  toTopicPartitions,
  noOwnedPartitions,
  assignmentEpochOf,
  mergePartitions,
  type MemberMetadata,
  sameOwned,
  sortedNames,
} from './member.ts'
import {
  armRebalanceDeadline,
  armSessionTimer,
  cancelRebalanceDeadline,
  upsertMember,
  hasCapacityFor,
  identityRejection,
  type MemberRejection,
  removeMember,
  unknownMember,
} from './membership.ts'
import { refreshPattern } from './patterns.ts'
import { reconcile } from './reconcile.ts'
import {
  consumerHeartbeatError,
  type ConsumerHeartbeatRequest as Request,
  type ConsumerHeartbeatResponse as Response,
} from './requests.ts'
import { nextTargetInMs, refreshTarget } from './targets.ts'
import { createGroup } from './upgrade.ts'

/**
 * The heartbeat interval during a rebalance is 1 ms per member, and at least 100 ms. A rebalancing
 * group thus sends at most 1,000 heartbeats per second, unless its configured interval is shorter.
 */
const fastIntervalMinMs = 100
const fastIntervalMsPerMember = 1
/**
 * librdkafka disconnects if a heartbeat response takes longer than one interval, so its interval
 * must allow for high network latency.
 */
const librdkafkaSoftware = /rdkafka|confluent-kafka/i
const librdkafkaIntervalMinMs = 1000

const reject = ({ errorCode, message }: MemberRejection): Decision<Response> => ({
  response: consumerHeartbeatError(errorCode, message),
})

/** Handles a request that has passed `requestProblem` validation. */
export function heartbeat(context: ModernGroupContext, received: Request): Decision<Response> {
  const request =
    received.memberId === '' ? { ...received, memberId: randomUuid(context.random) } : received
  const { groupId, memberEpoch, serverAssignor } = request
  const assignors: readonly string[] = context.config.settingsOf(groupId).consumer.assignors
  if (serverAssignor !== null && !assignors.includes(serverAssignor)) {
    const message = `ServerAssignor ${serverAssignor} is not supported. Supported assignors: ${assignors.join(', ')}.`
    return reject({ errorCode: errorCodes.UNSUPPORTED_ASSIGNOR, message })
  }
  const group = findConsumerGroup(context, groupId)
  if (group === undefined && memberEpoch !== joinEpoch)
    return reject(missingGroup(context, request))
  const builder = new DecisionBuilder(context, group ?? new ConsumerGroup(groupId))
  const rejection =
    memberEpoch < joinEpoch
      ? identityRejection(builder.group, request.memberId, request.instanceId)
      : (patternRejection(builder.group, request) ??
        (group === undefined ? createGroup(builder) : null) ??
        memberRejection(builder, request))
  if (rejection === null)
    return memberEpoch < joinEpoch
      ? leave(builder, request)
      : builder.build(joinOrUpdate(builder, request))
  // Only the temporary instance of a new group can have been modified, so there is nothing to roll
  // back.
  return reject(rejection)
}

function missingGroup(
  context: ModernGroupContext,
  { groupId, memberId, memberEpoch }: Request,
): MemberRejection {
  const other = context.summaryOf(groupId)
  // The group may have been downgraded because this member's session expired. Clients rejoin only
  // after UNKNOWN_MEMBER_ID.
  if (memberEpoch > joinEpoch && other?.type === 'classic' && other.protocolType === 'consumer')
    return unknownMember(groupId, memberId)
  const message =
    other === null ? `Group ${groupId} not found.` : `Group ${groupId} is not a consumer group.`
  return { errorCode: errorCodes.GROUP_ID_NOT_FOUND, message }
}

function patternRejection(group: ConsumerGroup, request: Request): MemberRejection | null {
  const pattern = request.subscribedTopicRegex ?? group.members.get(request.memberId)?.pattern ?? ''
  if (pattern === '') return null
  const problem = group.usesPattern(pattern)
    ? (group.transient.patternResolutions.get(pattern)?.problem ?? null)
    : patternProblem(pattern)
  if (problem === null) return null
  return {
    errorCode: errorCodes.INVALID_REGULAR_EXPRESSION,
    message: `SubscribedTopicRegex \`${pattern}\` is not a valid regular expression: ${problem}.`,
  }
}

function memberRejection(
  { group, settings }: DecisionBuilder,
  request: Request,
): MemberRejection | null {
  const { memberId, instanceId } = request
  if (request.memberEpoch !== joinEpoch)
    return identityRejection(group, memberId, instanceId) ?? epochRejection(group, request)
  if (!hasCapacityFor(group, settings.maxSize, memberId, instanceId)) {
    const message = `Group ${group.groupId} has reached its maximum of ${settings.maxSize} members (group.consumer.max.size).`
    return { errorCode: errorCodes.GROUP_MAX_SIZE_REACHED, message }
  }
  const instanceOwner = group.staticMemberId(instanceId) ?? memberId
  // A classic static member cannot release its instance ID, so it can always be replaced.
  if (
    instanceOwner === memberId ||
    group.currentAssignmentOf(instanceOwner).epoch === staticLeaveEpoch ||
    group.members.get(instanceOwner)?.classic !== null
  )
    return null
  const message = `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by member ${instanceOwner}.`
  return { errorCode: errorCodes.UNRELEASED_INSTANCE_ID, message }
}

function epochRejection(
  group: ConsumerGroup,
  { memberId, memberEpoch, topicPartitions }: Request,
): MemberRejection | null {
  if (group.members.get(memberId)?.classic !== null) return unknownMember(group.groupId, memberId)
  const current = group.currentAssignmentOf(memberId)
  const fenced = (reason: string): MemberRejection => ({
    errorCode: errorCodes.FENCED_MEMBER_EPOCH,
    message: `${reason} The member must abandon all its partitions and rejoin.`,
  })
  if (current.state === 'unknown' && topicPartitions?.length !== 0)
    return fenced('The member is in a state that this release does not support.')
  if (memberEpoch === current.epoch) return null
  const hasMissedResponse =
    memberEpoch < current.epoch &&
    memberEpoch === current.previousEpoch &&
    (topicPartitions ?? []).every(({ topicId, partitions }) =>
      partitions.every(partition => assignmentEpochOf(current, topicId, partition) !== undefined),
    )
  if (hasMissedResponse) return null
  const relation = memberEpoch > current.epoch ? 'greater' : 'smaller'
  return fenced(
    `The member has a ${relation} epoch (${memberEpoch}) than the one known by the group coordinator (${current.epoch}).`,
  )
}

function leave(builder: DecisionBuilder, { memberId, memberEpoch }: Request): Decision<Response> {
  const response = { ...consumerHeartbeatError(errorCodes.NONE), memberId, memberEpoch }
  if (memberEpoch === leaveEpoch) {
    removeMember(builder, memberId, 'left')
    return finishOrDowngrade(builder, response)
  }
  const before = builder.group.currentAssignmentOf(memberId)
  if (before.epoch === staticLeaveEpoch) return builder.build(response)
  // A static member is leaving temporarily. Its partitions stay reserved until its session expires.
  // Their assignment epochs are reset to 0, the epoch at which its replacement starts.
  const assigned = new OwnedPartitionsBuilder()
  forEachOwned(before.assigned, (topicId, partition) => assigned.put(topicId, partition, joinEpoch))
  builder.writeCurrentAssignment(memberId, {
    epoch: staticLeaveEpoch,
    previousEpoch: before.epoch,
    state: 'stable',
    assigned,
    revoking: noOwnedPartitions,
  })
  cancelRebalanceDeadline(builder, memberId)
  return builder.build(response)
}

function joinOrUpdate(builder: DecisionBuilder, request: Request): Response {
  const { group, topics } = builder
  const { memberId, memberEpoch, topicPartitions: reported } = request
  const memberMetadata = updatedMetadata(group, request)
  const hasNewSubscription = upsertMember(builder, memberId, memberMetadata)
  const awaitsPattern = refreshPattern(builder, {
    memberId,
    pattern: memberMetadata.pattern,
    mayDescribe: request.mayDescribe,
  })
  refreshTarget(builder)
  const before = group.currentAssignmentOf(memberId)
  // If the client missed a response, resend the current epoch and assignment without reconciling.
  // Otherwise a second lost response would leave the client two epochs behind, and it would be
  // fenced.
  const isBehind = memberEpoch !== joinEpoch && memberEpoch !== before.epoch
  const next = isBehind
    ? null
    : reconcile(
        group,
        {
          memberId,
          memberMetadata,
          reported,
          mayOwnUnreported: memberEpoch !== joinEpoch,
          hasNewSubscription,
        },
        topics,
      )
  if (next !== null) builder.writeCurrentAssignment(memberId, next)
  if (next?.state === 'unrevoked') armRebalanceDeadline(builder, memberId, 'revocation')
  else if (next !== null || memberEpoch === joinEpoch) cancelRebalanceDeadline(builder, memberId)
  if (next?.state === 'unreleased' && before.state !== 'unreleased')
    builder.log('debug', 'member waiting for a partition', { memberId })
  armSessionTimer(builder, memberId)
  const { epoch, state, assigned } = next ?? before
  // Resend the assignment while the member reports partitions but has not revoked. It may have
  // missed the response that asked it to, and librdkafka does not always follow a lost response
  // with a full request.
  const mayHaveMissed = state === 'unrevoked' && reported !== null
  const hasChanged = next !== null && !sameOwned(before.assigned, assigned)
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    memberId,
    memberEpoch: epoch,
    heartbeatIntervalMs: nextHeartbeatIntervalMs(
      builder,
      request,
      state === 'unreleased',
      awaitsPattern || isBehind,
    ),
    assignment:
      hasChanged || isBehind || mayHaveMissed || isFullRequest(request)
        ? { topicPartitions: toTopicPartitions(mergePartitions(assigned)) }
        : null,
  }
}

/** Clients send all fields when they join, and after a request has failed. */
const isFullRequest = (request: Request): boolean =>
  request.rebalanceTimeoutMs !== -1 &&
  request.topicPartitions !== null &&
  (request.subscribedTopicNames ?? request.subscribedTopicRegex) !== null

function updatedMetadata(group: ConsumerGroup, request: Request): MemberMetadata {
  const {
    instanceId,
    rackId,
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    subscribedTopicNames: names,
  } = request
  const stored = group.members.get(request.memberId)
  // A join carries the member's full state, so only the instance ID is kept from before.
  const before = request.memberEpoch === joinEpoch ? undefined : stored
  return {
    instanceId: instanceId ?? stored?.instanceId ?? null,
    rackId: rackId ?? before?.rackId ?? null,
    clientId,
    clientHost,
    topicNames: names === null ? (before?.topicNames ?? []) : sortedNames(names),
    pattern: request.subscribedTopicRegex ?? before?.pattern ?? '',
    rebalanceTimeoutMs:
      rebalanceTimeoutMs === -1 ? (before?.rebalanceTimeoutMs ?? 0) : rebalanceTimeoutMs,
    assignor: request.serverAssignor ?? before?.assignor ?? null,
    classic: null,
  }
}

/**
 * Computes the next heartbeat interval. Members see changes only when they heartbeat, so the
 * configured interval is used for stable groups, and a member that is waiting for a change gets a
 * short one. The others back off as the last target assignment ages, because members tend to join
 * in bursts.
 */
function nextHeartbeatIntervalMs(
  builder: DecisionBuilder,
  { clientSoftware = '' }: Request,
  awaitsOwner: boolean,
  awaitsCoordinator: boolean,
): number {
  const { context, group, settings } = builder
  const configuredMs = settings.heartbeatIntervalMs
  const minMs = librdkafkaSoftware.test(clientSoftware)
    ? librdkafkaIntervalMinMs
    : fastIntervalMinMs
  const fastMs = Math.max(minMs, group.size * fastIntervalMsPerMember)
  const clamp = (ms: number) => Math.min(configuredMs, Math.max(fastMs, Math.ceil(ms)))
  const targetAgeMs = Math.abs(context.wallMs() - group.targetTimestampMs)
  // A member that waits for another member's partition polls fast, but only for two intervals. The
  // owner is asked to revoke within one interval, so after two it is probably stuck.
  if (awaitsCoordinator || (awaitsOwner && targetAgeMs < 2 * configuredMs)) return clamp(0)
  if (group.needsTarget) return clamp(nextTargetInMs(builder))
  return group.size === 1 ? configuredMs : clamp(targetAgeMs / 2)
}
