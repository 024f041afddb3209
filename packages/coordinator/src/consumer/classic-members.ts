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
import { Draft } from './draft.ts'
import type { ConsumerGroup } from './group.ts'
import { mergePartitions } from './member.ts'
import {
  armRebalanceDeadline,
  armSession,
  cancelRebalanceDeadline,
  upsertMember,
  hasRebalanceDeadline,
  hasCapacityFor,
  identityRejection,
  removeMember,
} from './membership.ts'
import { reconcile } from './reconcile.ts'
import { refreshTarget } from './targets.ts'

export const classicMembers: ClassicMembers<ConsumerGroup> = { join, sync, heartbeat, leave }

function joinErrorCode({ group, settings }: Draft, request: JoinGroupRequest): number {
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
  const draft = new Draft(context, group)
  const errorCode = joinErrorCode(draft, request)
  if (errorCode !== errorCodes.NONE) return { response: joinError(errorCode, request.memberId) }
  const memberId = request.memberId || newMemberId(context, request)
  const groupInstanceId = request.groupInstanceId ?? group.members.get(memberId)?.instanceId ?? null
  if (request.memberId === '' && groupInstanceId === null && request.requireKnownMemberId)
    return { response: joinError(errorCodes.MEMBER_ID_REQUIRED, memberId) }
  const protocols = copyProtocols(request)
  const read = readClassicMember(
    { ...request, groupInstanceId, protocols, rebalanceTimeoutMs: rebalanceTimeoutOf(request) },
    draft.topics,
  )
  if (read === null)
    return { response: joinError(errorCodes.INCONSISTENT_GROUP_PROTOCOL, request.memberId) }
  const isReplacing = (group.staticMemberId(groupInstanceId) ?? memberId) !== memberId
  const hasNewSubscription = upsertMember(draft, memberId, read.memberMetadata, request.reason)
  refreshTarget(draft)
  const next = reconcile(group, { memberId, ...read, hasNewSubscription }, draft.topics)
  if (next !== null) draft.writeCurrentAssignment(memberId, next)
  armSession(draft, memberId)
  armRebalanceDeadline(draft, memberId, 'sync')
  const response: JoinGroupResponse = {
    ...joinError(errorCodes.NONE, memberId),
    generationId: group.currentAssignmentOf(memberId).epoch,
    protocolType: group.protocolType,
    protocolName: must(protocols[0], 'the joining member has no protocols').name,
  }
  if (!isReplacing) return draft.end(response)
  return finishOrDowngrade(draft, response, ({ generation, protocolName }) => ({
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
  const draft = new Draft(context, group)
  armSession(draft, memberId)
  const isOutdated = epoch < group.targetEpoch && state !== 'unrevoked'
  if (isOutdated || state === 'unrevoked') armRebalanceDeadline(draft, memberId, 'join')
  else cancelRebalanceDeadline(draft, memberId)
  if (isOutdated) return draft.end(syncError(errorCodes.REBALANCE_IN_PROGRESS))
  const assignment = encodeAssignment(memberMetadata, mergePartitions(assigned), draft.topics)
  return draft.end({ errorCode, protocolType, protocolName, assignment })
}

function heartbeat(
  context: ModernGroupContext,
  group: ConsumerGroup,
  request: HeartbeatRequest,
): Decision<{ readonly errorCode: number }> {
  const { memberId } = request
  const errorCode = generationErrorCode(group, request)
  if (errorCode !== errorCodes.NONE) return { response: { errorCode } }
  const draft = new Draft(context, group)
  refreshTarget(draft)
  armSession(draft, memberId)
  if (!mustRejoin(draft, memberId)) return draft.end({ errorCode })
  if (!hasRebalanceDeadline(draft, memberId)) armRebalanceDeadline(draft, memberId, 'join')
  return draft.end({ errorCode: errorCodes.REBALANCE_IN_PROGRESS })
}

/**
 * A member waiting for partitions rejoins only if that changes its assignment, because a rejoin may
 * pause consumption (KAFKA-20272).
 */
function mustRejoin({ group, topics }: Draft, memberId: string): boolean {
  const { epoch, state } = group.currentAssignmentOf(memberId)
  if (epoch < group.targetEpoch || state === 'unrevoked') return true
  const memberMetadata = must(group.members.get(memberId), 'the member is not in the group')
  return (
    reconcile(
      group,
      { memberId, memberMetadata, reported: null, hasNewSubscription: false },
      topics,
    ) !== null
  )
}

/** Admin clients also use LeaveGroup to remove members of either protocol. */
function leave(
  context: ModernGroupContext,
  group: ConsumerGroup,
  request: LeaveGroupRequest,
): Decision<LeaveGroupResponse> {
  const draft = new Draft(context, group)
  const members = request.members.map(({ memberId, groupInstanceId, reason }) => {
    const leaving = memberId || (group.staticMemberId(groupInstanceId) ?? '')
    const errorCode =
      identityRejection(group, leaving, groupInstanceId)?.errorCode ?? errorCodes.NONE
    if (errorCode === errorCodes.NONE) removeMember(draft, leaving, 'left', reason)
    return { memberId, groupInstanceId, errorCode }
  })
  const response = { errorCode: errorCodes.NONE, members }
  return draft.isEpochBumped ? finishOrDowngrade(draft, response) : draft.end(response)
}
