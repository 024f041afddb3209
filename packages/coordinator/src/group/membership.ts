/** Handles SyncGroup, Heartbeat and LeaveGroup for a classic group. */
import { emptyBytes } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type {
  HeartbeatRequest,
  LeaveGroupRequest,
  LeaveGroupResponse,
  SyncGroupRequest,
  SyncGroupResponse,
} from '../requests.ts'
import { coordinatorError } from '../shard/coordinator-log.ts'
import type { ClassicGroup } from './group.ts'
import { type RebalanceCause, emitRebalanced } from './group-events.ts'
import type { ClassicGroupContext } from './context.ts'
import { removePendingMember } from './join.ts'
import type { Member, Reply } from './member.ts'
import {
  afterRemoval,
  armSessionTimer,
  dropMember,
  failSyncs,
  generationRecord,
  maybeCompleteJoin,
  prepareRebalance,
  syncError,
} from './rebalance.ts'

export function sync(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: SyncGroupRequest,
  reply: Reply<SyncGroupResponse>,
): void {
  const errorCode = syncRequestError(group, request)
  if (errorCode !== errorCodes.NONE) {
    reply(syncError(errorCode))
    return
  }
  const member = group.mustMember(request.memberId)
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      reply(syncError(errorCodes.UNKNOWN_MEMBER_ID))
      break
    case 'PreparingRebalance':
      reply(syncError(errorCodes.REBALANCE_IN_PROGRESS))
      break
    case 'CompletingRebalance':
      // If an earlier SyncGroup is still waiting, fail it: the member has abandoned that
      // connection.
      member.awaitingSync?.(syncError(errorCodes.REBALANCE_IN_PROGRESS))
      member.awaitingSync = reply
      group.pendingSync.delete(member.memberId)
      if (group.leaderId === member.memberId) storeAssignments(context, group, request)
      break
    case 'Stable':
      group.pendingSync.delete(member.memberId)
      armSessionTimer(context, member)
      reply(syncResponse(group, member))
      break
    default:
      group.state satisfies never
  }
}

function syncRequestError(group: ClassicGroup, request: SyncGroupRequest): number {
  const errorCode = group.checkGeneration(request)
  if (errorCode !== errorCodes.NONE) return errorCode
  // KIP-559: a protocol type or name in the request must match the group's.
  const otherType = request.protocolType !== null && request.protocolType !== group.protocolType
  const otherName = request.protocolName !== null && request.protocolName !== group.protocolName
  return otherType || otherName ? errorCodes.INCONSISTENT_GROUP_PROTOCOL : errorCodes.NONE
}

/**
 * Assignments are sent only after they are committed, so that a coordinator failover cannot undo
 * them.
 */
function storeAssignments(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: SyncGroupRequest,
): void {
  const assignments = new Map<string, Uint8Array>()
  for (const { memberId, assignment } of request.assignments) {
    // Assignments for members that are not in the group are ignored.
    if (group.member(memberId) !== undefined) assignments.set(memberId, assignment.slice())
  }
  const { generation, protocolName } = group
  const record = generationRecord(context, group, { generation, protocolName, assignments })
  context.write(group.groupId, [record], {
    onComplete: writeError => {
      if (writeError !== errorCodes.NONE) {
        failSyncs(context, group, coordinatorError(writeError))
        prepareRebalance(context, group, { reason: 'notStored' })
        return
      }
      group.transitionTo('Stable')
      for (const member of group.members()) {
        member.assignment = assignments.get(member.memberId) ?? emptyBytes
        const reply = member.awaitingSync
        member.awaitingSync = null
        if (reply === null) continue
        armSessionTimer(context, member)
        reply(syncResponse(group, member))
      }
      emitRebalanced(context, group)
    },
  })
}

const syncResponse = (group: ClassicGroup, member: Member): SyncGroupResponse => ({
  errorCode: errorCodes.NONE,
  protocolType: group.protocolType,
  protocolName: group.protocolName,
  assignment: member.assignment,
})

export function heartbeat(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: HeartbeatRequest,
): number {
  const errorCode = group.checkGeneration(request)
  if (errorCode !== errorCodes.NONE) return errorCode
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return errorCodes.UNKNOWN_MEMBER_ID
    case 'PreparingRebalance':
      armSessionTimer(context, group.mustMember(request.memberId))
      return errorCodes.REBALANCE_IN_PROGRESS
    case 'CompletingRebalance':
    case 'Stable':
      armSessionTimer(context, group.mustMember(request.memberId))
      return errorCodes.NONE
    default:
      return group.state satisfies never
  }
}

/** Since v3 a request can list several members. They leave together and cause one rebalance. */
export function leave(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: LeaveGroupRequest,
  reply: Reply<LeaveGroupResponse>,
): void {
  const left: RebalanceCause[] = []
  const members = request.members.map(({ memberId, groupInstanceId, reason }) => {
    const leaving = findLeaving(group, memberId, groupInstanceId)
    if (typeof leaving !== 'number') {
      dropMember(context, group, leaving, 'left', reason)
      left.push({ reason: 'left', member: leaving, clientReason: reason })
      return { memberId, groupInstanceId, errorCode: errorCodes.NONE as number }
    }
    const errorCode = removePendingMember(context, group, memberId) ? errorCodes.NONE : leaving
    return { memberId, groupInstanceId, errorCode }
  })
  if (left[0] !== undefined) afterRemoval(context, group, left[0])
  else maybeCompleteJoin(context, group)
  context.afterWrite(group.groupId, errorCode =>
    reply({ errorCode, members: errorCode === errorCodes.NONE ? members : [] }),
  )
}

/** Returns the leaving member, or an error code. */
function findLeaving(
  group: ClassicGroup,
  memberId: string,
  groupInstanceId: string | null,
): Member | number {
  if (memberId === '') {
    const current = groupInstanceId === null ? undefined : group.staticMemberId(groupInstanceId)
    return current === undefined ? errorCodes.UNKNOWN_MEMBER_ID : group.mustMember(current)
  }
  const errorCode = group.checkMember(memberId, groupInstanceId)
  return errorCode === errorCodes.NONE ? group.mustMember(memberId) : errorCode
}
