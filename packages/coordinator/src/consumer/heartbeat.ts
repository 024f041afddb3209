/**
 * Handles ConsumerGroupHeartbeat. A heartbeat that changes nothing writes no records and does not
 * scan the other members.
 */
import { randomUuid } from '@trimaran/common'
import { patternProblem } from '@trimaran/common/patterns'
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import { joinEpoch, mergePartitions } from '../reconciliation/current-assignment.ts'
import {
  advanceMember,
  leave,
  memberRejection,
  nextHeartbeatIntervalMs,
} from '../reconciliation/heartbeat-steps.ts'
import {
  identityRejection,
  type MemberRejection,
  unknownMember,
} from '../reconciliation/membership.ts'
import { refreshTarget } from '../reconciliation/targets.ts'
import { DecisionBuilder } from './decision-builder.ts'
import { ConsumerGroup, findConsumerGroup } from './group.ts'
import { type MemberMetadata, sortedNames, toReported, toTopicPartitions } from './member.ts'
import { refreshPattern } from './patterns.ts'
import {
  consumerHeartbeatError,
  type ConsumerHeartbeatRequest as Request,
  type ConsumerHeartbeatResponse as Response,
} from './requests.ts'
import { upsertMember } from './subscription.ts'
import { createGroup } from './upgrade.ts'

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
        memberRejection(builder, request, toReported(request.topicPartitions)))
  // Only the temporary instance of a new group can have been modified, so there is nothing to roll
  // back.
  if (rejection !== null) return reject(rejection)
  if (memberEpoch >= joinEpoch) return builder.build(joinOrUpdate(builder, request))
  const { memberId } = request
  return leave(builder, request, {
    ...consumerHeartbeatError(errorCodes.NONE),
    memberId,
    memberEpoch,
  })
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

function joinOrUpdate(builder: DecisionBuilder, request: Request): Response {
  const { memberId, clientSoftware = '' } = request
  const memberMetadata = updatedMetadata(builder.group, request)
  const hasNewSubscription = upsertMember(builder, memberId, memberMetadata)
  const awaitsPattern = refreshPattern(builder, {
    memberId,
    pattern: memberMetadata.pattern,
    mayDescribe: request.mayDescribe,
  })
  refreshTarget(builder)
  const reported = toReported(request.topicPartitions)
  const step = advanceMember(builder, request, reported, hasNewSubscription)
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    memberId,
    memberEpoch: step.current.epoch,
    heartbeatIntervalMs: nextHeartbeatIntervalMs(builder, step, {
      minMs: librdkafkaSoftware.test(clientSoftware) ? librdkafkaIntervalMinMs : 0,
      awaitsCoordinator: awaitsPattern,
    }),
    assignment:
      step.needsAssignment || isFullRequest(request)
        ? { topicPartitions: toTopicPartitions(mergePartitions(step.current.assigned)) }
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
