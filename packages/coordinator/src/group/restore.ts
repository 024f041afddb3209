import { errorCodes } from '@trimaran/protocol'
import type { ClassicGroup } from './group.ts'
import { tellMoved, tellRebalancing } from './group-events.ts'
import type { GroupHost } from './host.ts'
import { memberFromRecord } from './member.ts'
import { answerParked, armSession, onSessionDeadline, prepareRebalance } from './rebalance.ts'
import type { GroupMetadata } from './records.ts'

/**
 * Restores a group with members after a load. If it has assignments it is stable, and its members go on with their
 * heartbeats. If it has none, the last coordinator died between the beginning of the generation and its assignment, and
 * the members are asked to join again. So are those of a group without a leader, which a downgrade leaves.
 */
export function restoreGroup(host: GroupHost, group: ClassicGroup, metadata: GroupMetadata): void {
  restoreMembers(host, group, metadata)
  const eventId = tellMoved(host, group)
  if (metadata.leader !== null && metadata.members.some(member => member.assignment.length > 0)) {
    group.restore('Stable')
    if (group.size > host.config.maxSize)
      prepareRebalance(host, group, { reason: 'groupFull', eventId })
  } else {
    group.restore('PreparingRebalance')
    tellRebalancing(host, group, { reason: 'coordinatorMoved', eventId })
    host.timers.arm(group.joinTimer, group.rebalanceTimeoutMs)
  }
}

/** A modern group has become this classic one. Its members go on with the assignments that they have. */
export function restoreConverted(
  host: GroupHost,
  group: ClassicGroup,
  metadata: GroupMetadata,
): void {
  restoreMembers(host, group, metadata)
  group.restore(group.size === 0 ? 'Empty' : 'Stable')
}

/** A modern group has taken the id, and the members with it. Those that wait for an answer join again. */
export function dissolveGroup(host: GroupHost, group: ClassicGroup): void {
  answerParked(group, errorCodes.REBALANCE_IN_PROGRESS)
  for (const { memberId, session } of group.members()) {
    host.timers.cancel(session)
    group.remove(memberId)
  }
  for (const timer of [...group.pendingMembers.values(), group.joinTimer, group.syncTimer])
    host.timers.cancel(timer)
  group.pendingMembers.clear()
  group.protocolType = null
  group.initialDelayLeftMs = null
  group.rebalance = null
  group.restore('Empty')
}

function restoreMembers(host: GroupHost, group: ClassicGroup, metadata: GroupMetadata): void {
  group.protocolType = metadata.protocolType || null
  for (const record of metadata.members) {
    const { memberId } = record
    const session = host.timer(group, () => onSessionDeadline(host, group, memberId))
    const member = memberFromRecord(record, metadata.protocolName, session)
    group.add(member)
    armSession(host, member)
  }
  const leader = metadata.leader === null ? undefined : group.member(metadata.leader)
  if (leader !== undefined) group.leaderId = leader.memberId
}
