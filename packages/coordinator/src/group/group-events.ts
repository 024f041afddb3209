/**
 * Emits journal events with the cause of a classic group's rebalance and how long consumption
 * paused.
 */
import type { EventId, GroupMemberFacts, LocalFacts, RebalanceReason } from '@trimaran/common'
import type { ClassicGroup } from './group.ts'
import type { ClassicGroupContext } from './context.ts'
import type { Member } from './member.ts'

export interface RebalanceCause {
  readonly reason: RebalanceReason
  readonly member?: GroupMemberFacts | undefined
  /** The reason that the client supplied (KIP-800). */
  readonly clientReason?: string | null | undefined
  readonly eventId?: EventId
}

/** A rebalance lasts until the group is stable or empty, however often it restarts. */
export interface Rebalance {
  readonly eventId: EventId
  readonly sinceMs: number
  readonly membersBefore: number
  readonly facts: LocalFacts['group.rebalancing']
  readonly removed: LocalFacts['group.rebalanced']['removed'][number][]
}

const type = 'classic'
/** A `group.rebalanced` event lists at most this many removed members. */
export const removedMembersPerEventMax = 5
/**
 * Client-supplied strings can be 32 kB each. The Java client truncates its reason to the same
 * length.
 */
const textLengthMax = 255

export const truncate = (text: string): string => text.slice(0, textLengthMax)

export const memberEventFacts = ({
  memberId,
  clientId,
  clientHost,
  groupInstanceId,
}: GroupMemberFacts): GroupMemberFacts => ({
  memberId: truncate(memberId),
  clientId: truncate(clientId),
  clientHost,
  groupInstanceId: groupInstanceId && truncate(groupInstanceId),
})

export function emitRebalancing(
  context: ClassicGroupContext,
  group: ClassicGroup,
  cause: RebalanceCause,
): void {
  const { reason, member, clientReason = null } = cause
  const facts = {
    type,
    generation: group.generation,
    members: group.size,
    reason,
    member: member === undefined ? null : memberEventFacts(member),
    clientReason: clientReason && truncate(clientReason),
  }
  const eventId = context.emit({
    kind: 'group.rebalancing',
    about: { group: group.groupId },
    cause: group.rebalance?.eventId ?? cause.eventId ?? null,
    facts,
    details: { generationId: group.generation },
  })
  const membersBefore = group.stored.metadata?.members.length ?? 0
  group.rebalance ??= { eventId, sinceMs: context.monotonicMs(), membersBefore, facts, removed: [] }
}

export function recordRemoval(group: ClassicGroup, member: Member, reason: RebalanceReason): void {
  const removed = group.rebalance?.removed
  if (removed !== undefined && removed.length < removedMembersPerEventMax)
    removed.push({ ...memberEventFacts(member), reason })
}

export function emitRebalanced(context: ClassicGroupContext, group: ClassicGroup): void {
  const { rebalance, generation, size: members } = group
  if (rebalance === null) return
  group.rebalance = null
  const { eventId, sinceMs, membersBefore, facts, removed } = rebalance
  context.emit({
    kind: 'group.rebalanced',
    about: { group: group.groupId },
    cause: eventId,
    facts: { ...facts, generation, members, membersBefore, removed },
    cost: { pauseMs: Math.round(context.monotonicMs() - sinceMs) },
    details: { generationId: generation },
  })
}

export const emitCoordinatorMoved = (context: ClassicGroupContext, group: ClassicGroup): EventId =>
  context.emit({
    kind: 'group.moved',
    about: { group: group.groupId },
    facts: { type, members: group.size, partition: context.partition },
  })
