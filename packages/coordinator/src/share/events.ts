/**
 * Emits journal events for share group rebalances. A rebalance lasts from the first change until a
 * target assignment includes it, so members that join together cause one rebalance.
 */
import type { RebalanceReason } from '@trimaran/common'
import { memberEventFacts, removedMembersPerEventMax } from '../group/group-events.ts'
import type { ModernGroupContext } from '../modern/group-type.ts'
import type { ShareMember } from './records.ts'
import { type ShareGroup, findShareGroup } from './share-group.ts'
import type { ShareStateCommand } from './state-changes.ts'

interface Change {
  readonly reason: RebalanceReason
  readonly member?: ShareMember & { readonly memberId: string }
}

const type = 'share'

/**
 * Captures the group's state before a decision, and returns a callback that emits the change's
 * events on commit.
 */
export function createChangeEmitter(
  context: ModernGroupContext,
  before: ShareGroup,
  change: Change,
): () => void {
  const { groupId, epoch, size: membersBefore } = before
  const { reason } = change
  const isRemoval = reason === 'left' || reason === 'sessionExpired'
  const members = membersBefore + (reason === 'joined' ? 1 : 0) - (isRemoval ? 1 : 0)
  return () => {
    const transient = findShareGroup(context, groupId)?.transient
    if (transient === undefined) return
    const member = change.member
      ? memberEventFacts({ ...change.member, groupInstanceId: null })
      : null
    if (transient.rebalance === null) {
      const facts = { type, generation: epoch, members, reason, member, clientReason: null }
      const eventId = context.emit({ kind: 'group.rebalancing', about: { group: groupId }, facts })
      transient.rebalance = {
        eventId,
        sinceMs: context.monotonicMs(),
        membersBefore,
        facts,
        removed: [],
      }
    } else if (
      isRemoval &&
      member !== null &&
      transient.rebalance.removed.length < removedMembersPerEventMax
    )
      transient.rebalance.removed.push({ ...member, reason })
    if (members === 0) emitRebalanced(context, groupId, epoch + 1, members)
  }
}

/**
 * Emits `group.rebalanced` without a pause duration (`cost`), because share group members keep
 * consuming during a rebalance.
 */
export function emitRebalanced(
  context: ModernGroupContext,
  groupId: string,
  generation: number,
  members: number,
): void {
  const transient = findShareGroup(context, groupId)?.transient
  if (!transient?.rebalance) return
  const { eventId, membersBefore, facts, removed } = transient.rebalance
  transient.rebalance = null
  context.emit({
    kind: 'group.rebalanced',
    about: { group: groupId },
    cause: eventId,
    facts: { ...facts, generation, members, membersBefore, removed },
  })
}

export function reportLostState(
  context: ModernGroupContext,
  groupId: string,
  lost: readonly ShareStateCommand[],
): void {
  for (const [topicId, commands] of Map.groupBy(lost, command => command.topicId)) {
    const name = context.topics().byId(topicId)?.name ?? topicId
    const partitions = commands.map(({ partition }) => [partition, partition] as const)
    context.emit({
      kind: 'share.reset',
      about: { group: groupId, topics: [{ name, partitions }] },
      facts: { reason: 'stateLost', fromOffset: null, toOffset: null },
      details: { partitions: commands.length },
    })
  }
}

export function emitCoordinatorMoved(
  context: ModernGroupContext,
  { groupId, size: members }: ShareGroup,
): void {
  const facts = { type, members, partition: context.partition }
  if (members > 0) context.emit({ kind: 'group.moved', about: { group: groupId }, facts })
}
