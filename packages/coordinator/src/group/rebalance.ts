import { emptyBytes, type RebalanceReason } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { JoinGroupResponse, SyncGroupResponse } from '../requests.ts'
import { coordinatorError } from '../shard/coordinator-log.ts'
import type { ClassicGroup } from './group.ts'
import {
  recordRemoval,
  type RebalanceCause,
  emitRebalanced,
  emitRebalancing,
} from './group-events.ts'
import type { ClassicGroupContext } from './context.ts'
import { type Member, metadataFor, toMemberRecord } from './member.ts'
import type { GroupRecord } from './records.ts'

/**
 * The classic rebalance: PreparingRebalance → CompletingRebalance → Stable, or → Empty.
 *
 * A generation starts with a record that has its number and members but no assignments, and members
 * see it only once that record is committed. A new coordinator therefore never reuses a generation
 * number, and can detect that the members must rejoin. (Kafka writes only the record with the
 * assignments.)
 */

/** The backoff before rewriting an empty group's record after the log rejected it. */
const emptyGroupRetryMs = 1000

export function maybePrepareRebalance(
  context: ClassicGroupContext,
  group: ClassicGroup,
  cause: RebalanceCause,
): void {
  if (group.state === 'PreparingRebalance') maybeCompleteJoin(context, group)
  else prepareRebalance(context, group, cause)
}

export function prepareRebalance(
  context: ClassicGroupContext,
  group: ClassicGroup,
  cause: RebalanceCause,
): void {
  if (group.state === 'CompletingRebalance')
    failSyncs(context, group, errorCodes.REBALANCE_IN_PROGRESS)
  context.timers.cancel(group.syncTimer)
  group.pendingSync.clear()
  const isInitial = group.state === 'Empty'
  group.transitionTo('PreparingRebalance')
  emitRebalancing(context, group, cause)
  if (isInitial && context.config.initialRebalanceDelayMs > 0) {
    const delayMs = context.config.initialRebalanceDelayMs
    group.initialDelayLeftMs = Math.max(group.rebalanceTimeoutMs - delayMs, 0)
    group.joinedDuringDelay = false
    context.timers.arm(group.joinTimer, delayMs)
  } else {
    context.timers.arm(group.joinTimer, group.rebalanceTimeoutMs)
    maybeCompleteJoin(context, group)
  }
}

export function maybeCompleteJoin(context: ClassicGroupContext, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance' || group.initialDelayLeftMs !== null) return
  if (group.hasAllMembersJoined) completeJoin(context, group)
}

/**
 * Handles the PreparingRebalance timeout. The initial rebalance delay is extended while members
 * keep joining.
 */
export function onJoinDeadline(context: ClassicGroupContext, group: ClassicGroup): void {
  if (group.state !== 'PreparingRebalance') return
  const leftMs = group.initialDelayLeftMs
  if (leftMs !== null && leftMs > 0 && group.joinedDuringDelay) {
    const delayMs = Math.min(context.config.initialRebalanceDelayMs, leftMs)
    group.joinedDuringDelay = false
    group.initialDelayLeftMs = leftMs - delayMs
    context.timers.arm(group.joinTimer, delayMs)
  } else {
    completeJoin(context, group)
  }
}

function completeJoin(context: ClassicGroupContext, group: ClassicGroup): void {
  context.timers.cancel(group.joinTimer)
  group.initialDelayLeftMs = null
  for (const member of group.members()) {
    if (member.awaitingJoin === null && member.groupInstanceId === null) {
      dropMember(context, group, member, 'joinTimeout')
    }
  }
  if (group.size === 0) {
    becomeEmpty(context, group)
  } else if (electJoinedLeader(group)) {
    startGeneration(context, group)
  } else {
    // Only static members that have not rejoined are left. They stay until their sessions expire.
    context.timers.arm(group.joinTimer, group.rebalanceTimeoutMs)
  }
}

/**
 * Makes sure that the leader has joined and can compute an assignment. Returns false if no member
 * has joined.
 */
function electJoinedLeader(group: ClassicGroup): boolean {
  const leader = group.leaderId === null ? undefined : group.member(group.leaderId)
  if (leader !== undefined && leader.awaitingJoin !== null) return true
  for (const member of group.members()) {
    if (member.awaitingJoin === null) continue
    group.leaderId = member.memberId
    return true
  }
  return false
}

function becomeEmpty(context: ClassicGroupContext, group: ClassicGroup): void {
  const record = generationRecord(context, group, {
    generation: group.generation + 1,
    protocolName: null,
  })
  context.write(group.groupId, [record], {
    onComplete: errorCode => {
      if (errorCode !== errorCodes.NONE) {
        context.timers.arm(group.joinTimer, emptyGroupRetryMs)
        return
      }
      group.transitionTo('Empty')
      group.leaderId = null
      emitRebalanced(context, group)
    },
  })
}

function startGeneration(context: ClassicGroupContext, group: ClassicGroup): void {
  const generation = group.generation + 1
  const record = generationRecord(context, group, {
    generation,
    protocolName: group.selectProtocol(),
  })
  context.write(group.groupId, [record], {
    onComplete: errorCode => {
      if (errorCode !== errorCodes.NONE) {
        failJoins(context, group, coordinatorError(errorCode))
        context.timers.arm(group.joinTimer, Math.max(group.rebalanceTimeoutMs, emptyGroupRetryMs))
        return
      }
      group.transitionTo('CompletingRebalance')
      for (const member of group.members()) {
        group.pendingSync.add(member.memberId)
        const join = group.takeAwaitingJoin(member)
        // A static member that has not rejoined keeps its current session deadline.
        if (join !== null || member.isNew) armSessionTimer(context, member)
        member.isNew = false
        join?.reply(joinResponse(group, member))
      }
      context.timers.arm(group.syncTimer, group.rebalanceTimeoutMs)
      context.logEvent('info', 'group generation started', {
        groupId: group.groupId,
        generationId: group.generation,
        members: group.size,
        protocol: group.protocolName,
      })
    },
  })
}

export function generationRecord(
  context: ClassicGroupContext,
  group: ClassicGroup,
  next: {
    readonly generation: number
    readonly protocolName: string | null
    readonly assignments?: ReadonlyMap<string, Uint8Array>
    readonly members?: readonly Member[]
    readonly leader?: string | null
  },
): GroupRecord {
  const { generation, protocolName, assignments } = next
  const members = next.members ?? [...group.members()]
  return {
    kind: 'group',
    groupId: group.groupId,
    value: {
      protocolType: group.protocolType ?? '',
      generation,
      protocolName,
      leader: members.length === 0 ? null : (next.leader ?? group.leaderId),
      currentStateTimestampMs: context.wallMs(),
      members: members.map(member =>
        toMemberRecord(member, protocolName, assignments?.get(member.memberId) ?? emptyBytes),
      ),
    },
  }
}

/** The response to a member of the current generation. Only the leader gets the list of members. */
export function joinResponse(group: ClassicGroup, member: Member): JoinGroupResponse {
  const isLeader = group.leaderId === member.memberId
  return {
    errorCode: errorCodes.NONE,
    generationId: group.generation,
    protocolType: group.protocolType,
    protocolName: group.protocolName,
    leader: group.leaderId ?? '',
    skipAssignment: false,
    memberId: member.memberId,
    members: isLeader ? membersForLeader(group) : [],
  }
}

export const membersForLeader = (group: ClassicGroup): JoinGroupResponse['members'] =>
  [...group.members()].map(member => ({
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    metadata: metadataFor(member, group.protocolName),
  }))

export const joinError = (errorCode: number, memberId: string): JoinGroupResponse => ({
  errorCode,
  generationId: -1,
  protocolType: null,
  protocolName: null,
  leader: '',
  skipAssignment: false,
  memberId,
  members: [],
})

export const syncError = (errorCode: number): SyncGroupResponse => ({
  errorCode,
  protocolType: null,
  protocolName: null,
  assignment: emptyBytes,
})

export function armSessionTimer(context: ClassicGroupContext, member: Member): void {
  context.timers.arm(member.session, member.sessionTimeoutMs)
}

/**
 * Fails all waiting JoinGroup requests. Members that never received their ID are removed, because
 * they cannot rejoin with it.
 */
function failJoins(context: ClassicGroupContext, group: ClassicGroup, errorCode: number): void {
  for (const member of group.members()) {
    const join = group.takeAwaitingJoin(member)
    if (join === null) continue
    if (join.carriesNewMemberId && member.isNew) dropMember(context, group, member, 'notStored')
    else armSessionTimer(context, member)
    join.reply(joinError(errorCode, member.memberId))
  }
}

/** Fails all waiting JoinGroup and SyncGroup requests, without changing the membership. */
export function failAwaitingRequests(group: ClassicGroup, errorCode: number): void {
  for (const member of group.members()) {
    group.takeAwaitingJoin(member)?.reply(joinError(errorCode, member.memberId))
    member.awaitingSync?.(syncError(errorCode))
    member.awaitingSync = null
  }
}

export function failSyncs(
  context: ClassicGroupContext,
  group: ClassicGroup,
  errorCode: number,
): void {
  for (const member of group.members()) {
    const reply = member.awaitingSync
    member.awaitingSync = null
    if (reply === null) continue
    armSessionTimer(context, member)
    reply(syncError(errorCode))
  }
}

/** Removes a member and fails its waiting requests. The caller decides whether to rebalance. */
export function dropMember(
  context: ClassicGroupContext,
  group: ClassicGroup,
  member: Member,
  reason: RebalanceReason,
  clientReason: string | null = null,
): void {
  context.timers.cancel(member.session)
  // The member may only be slow, so ask it to rejoin with a new ID.
  group.takeAwaitingJoin(member)?.reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, ''))
  member.awaitingSync?.(syncError(errorCodes.UNKNOWN_MEMBER_ID))
  member.awaitingSync = null
  group.remove(member.memberId)
  recordRemoval(group, member, reason)
  context.logEvent('info', 'group member removed', {
    groupId: group.groupId,
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    reason,
    ...(clientReason !== null && { clientReason }),
  })
}

/** Removes a member and rebalances the rest of the group. */
export function removeMember(
  context: ClassicGroupContext,
  group: ClassicGroup,
  member: Member,
  reason: RebalanceReason,
): void {
  dropMember(context, group, member, reason)
  afterRemoval(context, group, { reason, member })
}

export function afterRemoval(
  context: ClassicGroupContext,
  group: ClassicGroup,
  cause: RebalanceCause,
): void {
  switch (group.state) {
    case 'Stable':
    case 'CompletingRebalance':
      prepareRebalance(context, group, cause)
      break
    case 'PreparingRebalance':
      maybeCompleteJoin(context, group)
      break
    case 'Empty':
    case 'Dead':
      break
    default:
      group.state satisfies never
  }
}

export function onSessionDeadline(
  context: ClassicGroupContext,
  group: ClassicGroup,
  memberId: string,
): void {
  const member = group.member(memberId)
  if (member === undefined) return
  // A member cannot heartbeat while it waits for a JoinGroup or SyncGroup response, so it counts as
  // alive. The exception is a new member, whose timer was set to `newMemberJoinTimeoutMs`.
  const isAwaitingResponse = member.awaitingJoin !== null || member.awaitingSync !== null
  if (isAwaitingResponse && !member.isNew) return
  removeMember(context, group, member, 'sessionExpired')
}

/** Expires a member ID that was issued with MEMBER_ID_REQUIRED but never used. */
export function onPendingDeadline(
  context: ClassicGroupContext,
  group: ClassicGroup,
  memberId: string,
): void {
  if (!group.pendingMembers.delete(memberId)) return
  maybeCompleteJoin(context, group)
}

/** Removes members that joined the generation but never sent SyncGroup. */
export function onSyncDeadline(context: ClassicGroupContext, group: ClassicGroup): void {
  if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return
  if (group.pendingSync.size === 0) return
  const late = [...group.pendingSync].map(memberId => group.mustMember(memberId))
  for (const member of late) dropMember(context, group, member, 'syncTimeout')
  prepareRebalance(context, group, { reason: 'syncTimeout', member: late[0] })
}
