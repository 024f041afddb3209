/**
 * Emits journal events for the rebalances of consumer and streams groups. A rebalance lasts from a
 * group epoch bump until all members have reconciled. It produces two events, however many members
 * join or leave meanwhile.
 */
import type { EventId, RebalanceReason } from '@trimaran/common'
import { truncate, memberEventFacts, removedMembersPerEventMax } from '../group/group-events.ts'
import type { ModernGroupContext } from '../modern/group-type.ts'
import { type BaseMember, type ReconcilingGroup, storedInstanceOf } from './reconciling-group.ts'

export interface EpochBumpCause {
  readonly reason: RebalanceReason
  readonly member?: { readonly memberId: string; readonly memberMetadata: BaseMember }
  /** The change removes the member from the group. */
  readonly isRemoval?: boolean
  /** The reason that the client supplied (KIP-800). */
  readonly clientReason?: string | null
  readonly eventId?: EventId
}

export const memberFactsOf = ({
  memberId,
  memberMetadata,
}: NonNullable<EpochBumpCause['member']>) =>
  memberEventFacts({ ...memberMetadata, memberId, groupInstanceId: memberMetadata.instanceId })

/**
 * Captures the group's state after a decision, and returns a callback that emits its events on
 * commit.
 */
export function createRebalanceEmitter(
  context: ModernGroupContext,
  group: ReconcilingGroup,
  causes: readonly EpochBumpCause[],
  membersBefore: number,
): () => void {
  const { groupId, type, epoch, state, size: members } = group
  const about = { group: groupId }
  return () => {
    const { transient } = storedInstanceOf(context, group) ?? group
    for (const { reason, member, isRemoval, clientReason, eventId: cause = null } of causes) {
      const memberFacts = member === undefined ? null : memberFactsOf(member)
      if (transient.rebalance === null) {
        const facts = {
          type,
          generation: epoch - 1,
          members,
          reason,
          member: memberFacts,
          clientReason: clientReason ? truncate(clientReason) : null,
        }
        const eventId = context.emit({ kind: 'group.rebalancing', about, cause, facts })
        transient.rebalance = {
          eventId,
          sinceMs: context.monotonicMs(),
          membersBefore,
          facts,
          removed: [],
        }
      } else if (
        isRemoval === true &&
        memberFacts !== null &&
        transient.rebalance.removed.length < removedMembersPerEventMax
      )
        transient.rebalance.removed.push({ ...memberFacts, reason })
    }
    const { rebalance } = transient
    if (rebalance === null || (state !== 'Stable' && state !== 'Empty')) return
    transient.rebalance = null
    context.emit({
      kind: 'group.rebalanced',
      about,
      cause: rebalance.eventId,
      facts: {
        ...rebalance.facts,
        generation: epoch,
        members,
        membersBefore: rebalance.membersBefore,
        removed: rebalance.removed,
      },
      cost: { pauseMs: Math.round(context.monotonicMs() - rebalance.sinceMs) },
    })
  }
}

export const emitCoordinatorMoved = (
  context: ModernGroupContext,
  { groupId, type, size }: ReconcilingGroup,
): EventId =>
  context.emit({
    kind: 'group.moved',
    about: { group: groupId },
    facts: { type, members: size, partition: context.partition },
  })

export function emitConverted(
  context: ModernGroupContext,
  { groupId, type }: ReconcilingGroup,
  direction: 'up' | 'down' | 'empty',
  members: number,
): void {
  const [from, to] = direction === 'down' ? [type, 'classic'] : ['classic', type]
  context.logEvent('info', 'group converted', { groupId, direction, type: to })
  if (direction !== 'empty')
    context.emit({
      kind: 'group.converted',
      about: { group: groupId },
      facts: { from, to, members },
    })
}
