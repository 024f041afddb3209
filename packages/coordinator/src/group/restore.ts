import { errorCodes } from '@trimaran/protocol'
import type { ClassicGroup } from './group.ts'
import { emitCoordinatorMoved, emitRebalancing } from './group-events.ts'
import type { ClassicGroupContext } from './context.ts'
import { memberFromRecord } from './member.ts'
import {
  failAwaitingRequests,
  armSessionTimer,
  onSessionDeadline,
  prepareRebalance,
} from './rebalance.ts'
import type { GroupMetadata } from './records.ts'

/**
 * Restores a non-empty group after a load. A group with assignments is stable, and its members
 * continue to heartbeat. Without assignments, the previous coordinator failed mid-rebalance and the
 * members must rejoin. The same applies to a group without a leader, which a downgrade can produce.
 */
export function restoreGroup(
  context: ClassicGroupContext,
  group: ClassicGroup,
  metadata: GroupMetadata,
): void {
  restoreMembers(context, group, metadata)
  const eventId = emitCoordinatorMoved(context, group)
  if (metadata.leader !== null && metadata.members.some(member => member.assignment.length > 0)) {
    group.restore('Stable')
    if (group.size > context.config.maxSize)
      prepareRebalance(context, group, { reason: 'groupFull', eventId })
  } else {
    group.restore('PreparingRebalance')
    emitRebalancing(context, group, { reason: 'coordinatorMoved', eventId })
    context.timers.arm(group.joinTimer, group.rebalanceTimeoutMs)
  }
}

/**
 * Restores a classic group that was downgraded from a consumer group. Its members keep their
 * assignments.
 */
export function restoreConverted(
  context: ClassicGroupContext,
  group: ClassicGroup,
  metadata: GroupMetadata,
): void {
  restoreMembers(context, group, metadata)
  group.restore(group.size === 0 ? 'Empty' : 'Stable')
}

/**
 * Clears a classic group that was converted to a consumer or share group. Members with a waiting
 * JoinGroup or SyncGroup request get REBALANCE_IN_PROGRESS, so that they rejoin.
 */
export function clearConvertedGroup(context: ClassicGroupContext, group: ClassicGroup): void {
  failAwaitingRequests(group, errorCodes.REBALANCE_IN_PROGRESS)
  for (const { memberId, session } of group.members()) {
    context.timers.cancel(session)
    group.remove(memberId)
  }
  for (const timer of [...group.pendingMembers.values(), group.joinTimer, group.syncTimer])
    context.timers.cancel(timer)
  group.pendingMembers.clear()
  group.protocolType = null
  group.initialDelayLeftMs = null
  group.rebalance = null
  group.restore('Empty')
}

function restoreMembers(
  context: ClassicGroupContext,
  group: ClassicGroup,
  metadata: GroupMetadata,
): void {
  group.protocolType = metadata.protocolType || null
  for (const record of metadata.members) {
    const { memberId } = record
    const session = context.timer(group, () => onSessionDeadline(context, group, memberId))
    const member = memberFromRecord(record, metadata.protocolName, session)
    group.add(member)
    armSessionTimer(context, member)
  }
  const leader = metadata.leader === null ? undefined : group.member(metadata.leader)
  if (leader !== undefined) group.leaderId = leader.memberId
}
