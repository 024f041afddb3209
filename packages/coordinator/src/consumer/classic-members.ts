/**
 * Serves classic protocol members of a consumer group. The coordinator computes assignments, so
 * there is no group leader and no request waits for other members. Each JoinGroup is one
 * reconciliation step, and its generation is the member epoch.
 */
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { storedStringLengthMax } from '../config.ts'
import { newMemberId } from '../group/join.ts'
import { copyProtocols, rebalanceTimeoutOf } from '../group/member.ts'
import { joinError, syncError } from '../group/rebalance.ts'
import type { ClassicMembers, Decision, ModernGroupContext } from '../modern/group-type.ts'
import { mergePartitions } from '../reconciliation/current-assignment.ts'
import {
  armRebalanceDeadline,
  armSessionTimer,
  cancelRebalanceDeadline,
  hasRebalanceDeadline,
  hasCapacityFor,
  identityRejection,
  removeMember,
} from '../reconciliation/membership.ts'
import { reconcile } from '../reconciliation/reconcile.ts'
import { refreshTarget } from '../reconciliation/targets.ts'
import type {
  HeartbeatRequest,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from '../requests.ts'
import { encodeAssignment, readClassicMember } from './classic-format.ts'
import { finishOrDowngrade } from './downgrade.ts'
import { DecisionBuilder } from './decision-builder.ts'
import type { ConsumerGroup } from './group.ts'
import { toReported } from './member.ts'
import { upsertMember } from './subscription.ts'

export const classicMembers: ClassicMembers<ConsumerGroup> = { join, sync, heartbeat, leave }

function joinErrorCode({ group, settings }: DecisionBuilder, request: JoinGroupRequest): number {
  const { memberId, groupInstanceId, protocolType, protocols } = request
  const isSupported =
    protocolType === 'consumer' &&
    protocols.some(({ name }) => group.allClassicMembersSupport(name))
  if (!isSupported || settings.migrationPolicy === 'disabled')
    return errorCodes.INCONSISTENT_GROUP_PROTOCOL
  if (!hasCapacityFor(group, settings.maxSize, memberId, groupInstanceId))
    return errorCodes.GROUP_MAX_SIZE_REACHED
  // Issued member IDs are not stored, so a dynamic member may join with any unused ID.
  const isNew = memberId === '' || (groupInstanceId === null && !group.members.has(memberId))
  if (isNew)
    return memberId.length > storedStringLengthMax + uuidSuffixLength
      ? errorCodes.UNKNOWN_MEMBER_ID
      : errorCodes.NONE
  return memberErrorCode(group, request)
}

/** A generated member ID is the client ID plus a suffix of this length. */
const uuidSuffixLength = 37

function memberErrorCode(
  group: ConsumerGroup,
  { memberId, groupInstanceId }: Pick<HeartbeatRequest, 'memberId' | 'groupInstanceId'>,
): number {
  const rejection = identityRejection(group, memberId, groupInstanceId)
  if (rejection !== null) return rejection.errorCode
  return group.members.get(memberId)?.classic === null
    ? errorCodes.UNKNOWN_MEMBER_ID
    : errorCodes.NONE
}

function generationErrorCode(group: ConsumerGroup, request: HeartbeatRequest): number {
  const isCurrent = request.generationId === group.currentAssignmentOf(request.memberId).epoch
  return (
    memberErrorCode(group, request) || (isCurrent ? errorCodes.NONE : errorCodes.ILLEGAL_GENERATION)
  )
}

function join(
  context: ModernGroupContext,
  group: ConsumerGroup,
  request: JoinGroupRequest,
): Decision<JoinGroupResponse> {
  const builder = new DecisionBuilder(context, group)
  const errorCode = joinErrorCode(builder, request)
  if (errorCode !== errorCodes.NONE) return { response: joinError(errorCode, request.memberId) }
  const memberId = request.memberId || newMemberId(context, request)
  const groupInstanceId = request.groupInstanceId ?? group.members.get(memberId)?.instanceId ?? null
  if (request.memberId === '' && groupInstanceId === null && request.requireKnownMemberId)
    return { response: joinError(errorCodes.MEMBER_ID_REQUIRED, memberId) }
  const protocols = copyProtocols(request)
  const read = readClassicMember(
    { ...request, groupInstanceId, protocols, rebalanceTimeoutMs: rebalanceTimeoutOf(request) },
    builder.topics,
  )
  if (read === null)
    return { response: joinError(errorCodes.INCONSISTENT_GROUP_PROTOCOL, request.memberId) }
  const isReplacing = (group.staticMemberId(groupInstanceId) ?? memberId) !== memberId
  const hasNewSubscription = upsertMember(builder, memberId, read.memberMetadata, request.reason)
  refreshTarget(builder)
  const next = reconcile(
    group,
    { memberId, reported: toReported(read.reported), hasNewSubscription },
    builder.topics,
  )
  if (next !== null) builder.writeCurrentAssignment(memberId, next)
  armSessionTimer(builder, memberId)
  armRebalanceDeadline(builder, memberId, 'sync')
  const response: JoinGroupResponse = {
    ...joinError(errorCodes.NONE, memberId),
    generationId: group.currentAssignmentOf(memberId).epoch,
    protocolType: group.protocolType,
    protocolName: must(protocols[0], 'the joining member has no protocols').name,
  }
  if (!isReplacing) return builder.build(response)
  return finishOrDowngrade(builder, response, ({ generation, protocolName }) => ({
    ...response,
    generationId: generation,
    protocolName,
  }))
}

function sync(
  context: ModernGroupContext,
  group: ConsumerGroup,
  request: SyncGroupRequest,
): Decision<SyncGroupResponse> {
  const { memberId } = request
  const errorCode = generationErrorCode(group, request)
  if (errorCode !== errorCodes.NONE) return { response: syncError(errorCode) }
  const memberMetadata = must(group.members.get(memberId), 'the member is not in the group')
  const { protocolType } = group
  const protocols = memberMetadata.classic?.protocols ?? []
  // A member that joined before the group was converted names the protocol that the classic group
  // had selected.
  const protocolName = request.protocolName ?? protocols[0]?.name ?? null
  if (
    (request.protocolType ?? protocolType) !== protocolType ||
    !protocols.some(({ name }) => name === protocolName)
  )
    return { response: syncError(errorCodes.INCONSISTENT_GROUP_PROTOCOL) }
  const { epoch, state, assigned } = group.currentAssignmentOf(memberId)
  const builder = new DecisionBuilder(context, group)
  armSessionTimer(builder, memberId)
  const isOutdated = epoch < group.targetEpoch && state !== 'unrevoked'
  if (isOutdated || state === 'unrevoked') armRebalanceDeadline(builder, memberId, 'join')
  else cancelRebalanceDeadline(builder, memberId)
  if (isOutdated) return builder.build(syncError(errorCodes.REBALANCE_IN_PROGRESS))
  const assignment = encodeAssignment(memberMetadata, mergePartitions(assigned), builder.topics)
  return builder.build({ errorCode, protocolType, protocolName, assignment })
}

function heartbeat(
  context: ModernGroupContext,
  group: ConsumerGroup,
  request: HeartbeatRequest,
): Decision<{ readonly errorCode: number }> {
  const { memberId } = request
  const errorCode = generationErrorCode(group, request)
  if (errorCode !== errorCodes.NONE) return { response: { errorCode } }
  const builder = new DecisionBuilder(context, group)
  refreshTarget(builder)
  armSessionTimer(builder, memberId)
  if (!mustRejoin(builder, memberId)) return builder.build({ errorCode })
  if (!hasRebalanceDeadline(builder, memberId)) armRebalanceDeadline(builder, memberId, 'join')
  return builder.build({ errorCode: errorCodes.REBALANCE_IN_PROGRESS })
}

/**
 * A member waiting for partitions rejoins only if that changes its assignment, because a rejoin may
 * pause consumption (KAFKA-20272).
 */
function mustRejoin({ group, topics }: DecisionBuilder, memberId: string): boolean {
  const { epoch, state } = group.currentAssignmentOf(memberId)
  if (epoch < group.targetEpoch || state === 'unrevoked') return true
  return reconcile(group, { memberId, reported: null, hasNewSubscription: false }, topics) !== null
}

/** Admin clients also use LeaveGroup to remove members of either protocol. */
function leave(
  context: ModernGroupContext,
  group: ConsumerGroup,
  request: LeaveGroupRequest,
): Decision<LeaveGroupResponse> {
  const builder = new DecisionBuilder(context, group)
  const members = request.members.map(({ memberId, groupInstanceId, reason }) => {
    const leaving = memberId || (group.staticMemberId(groupInstanceId) ?? '')
    const errorCode =
      identityRejection(group, leaving, groupInstanceId)?.errorCode ?? errorCodes.NONE
    if (errorCode === errorCodes.NONE) removeMember(builder, leaving, 'left', reason)
    return { memberId, groupInstanceId, errorCode }
  })
  const response = { errorCode: errorCodes.NONE, members }
  return builder.isEpochBumped ? finishOrDowngrade(builder, response) : builder.build(response)
}
