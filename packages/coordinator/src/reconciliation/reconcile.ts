/**
 * Moves a member one step towards its target assignment. A partition changes owner in three
 * heartbeats: the owner is asked to revoke it, the owner acknowledges, and the next owner receives
 * it. Only removing the owner skips these steps.
 */
import { noPartitions, type Partitions } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import {
  forEachOwned,
  type OwnedPartitions,
  OwnedPartitionsBuilder,
  noOwnedPartitions,
  mergePartitions,
  type CurrentAssignment,
  sameOwned,
  type ReportedPartitions,
} from './current-assignment.ts'
import type { ReconcilingGroup } from './reconciling-group.ts'

export interface ReconcilingMember {
  readonly memberId: string
  /** The partitions that the client reports owning; null if the request omits them. */
  readonly reported: ReportedPartitions | null
  /**
   * True if the client may have received assigned partitions that it does not report as owned yet.
   */
  readonly mayOwnUnreported?: boolean
  readonly hasNewSubscription: boolean
}

/**
 * True if the client reports a partition of `owned`, or may have one because it reports nothing.
 */
export const mayOwnAny = (
  reported: ReportedPartitions | null,
  owned: OwnedPartitions<string>,
): boolean =>
  owned.size > 0 &&
  (reported?.some(([key, partitions]) =>
    partitions.some(partition => owned.get(key)?.has(partition)),
  ) ??
    true)

/** Returns the member's next assignment state, or null if it is unchanged. */
export function reconcile<Key extends string>(
  group: ReconcilingGroup<Key>,
  member: ReconcilingMember,
  topics: TopicsView,
): CurrentAssignment<Key> | null {
  const current = group.currentAssignmentOf(member.memberId)
  const isAtTarget = current.state === 'stable' && current.epoch === group.targetEpoch
  if (isAtTarget && !member.hasNewSubscription) return null
  if (mayOwnAny(member.reported, current.revoking)) return null
  const next = nextAssignment(group, member, topics)
  const isSame =
    next.epoch === current.epoch &&
    next.state === current.state &&
    sameOwned(next.assigned, current.assigned) &&
    sameOwned(next.revoking, current.revoking)
  return isSame ? null : next
}

function nextAssignment<Key extends string>(
  group: ReconcilingGroup<Key>,
  member: ReconcilingMember,
  topics: TopicsView,
): CurrentAssignment<Key> {
  const { memberId, reported, mayOwnUnreported = false } = member
  const current = group.currentAssignmentOf(memberId)
  const { targetEpoch } = group
  const kept = new OwnedPartitionsBuilder<Key>()
  const free: [Key, number][] = []
  let isWaiting = false
  for (const [key, partitions] of effectiveTarget(group, memberId, topics)) {
    for (const partition of partitions) {
      const since = current.assigned.get(key)?.get(partition)
      if (since !== undefined) {
        kept.put(key, partition, since)
        continue
      }
      const change = group.roleChangeOf(memberId, key, partition)
      // A partition that the member just revoked is still recorded as its own, so it can take it
      // back (KAFKA-19449).
      if (!group.isFreeFor(memberId, key, partition)) {
        isWaiting = true
        if (change?.keepsRoleWhileWaiting) kept.put(change.from, partition, change.since)
      } else if (change === undefined) free.push([key, partition])
      else kept.put(key, partition, current.epoch)
    }
  }
  const revoking = new OwnedPartitionsBuilder<Key>()
  forEachOwned(current.assigned, (key, partition, since) => {
    if (kept.get(key)?.has(partition) !== true) revoking.put(key, partition, since)
  })
  // Keep the epoch until the member has revoked. Otherwise the partition would have two owners in
  // the target epoch.
  if (mayOwnAny(mayOwnUnreported ? null : reported, revoking))
    return { ...current, state: 'unrevoked', assigned: kept, revoking }
  // A partition that the member revoked and now takes back had no other owner in between. It keeps
  // its assignment epoch, so that in-flight offset commits stay valid.
  for (const [key, partition] of free)
    kept.put(key, partition, current.revoking.get(key)?.get(partition) ?? targetEpoch)
  return {
    epoch: targetEpoch,
    previousEpoch: current.epoch === targetEpoch ? current.previousEpoch : current.epoch,
    state: isWaiting ? 'unreleased' : 'stable',
    assigned: kept,
    revoking: noOwnedPartitions,
  }
}

/** The member's target, minus topics that it has unsubscribed from or that were deleted since. */
function effectiveTarget<Key extends string>(
  group: ReconcilingGroup<Key>,
  memberId: string,
  topics: TopicsView,
): Partitions<Key> {
  // A partly written target would move partitions within the previous target's epoch. Keep the
  // member's current partitions until a complete target is stored.
  const target = group.isTargetPartlyWritten
    ? mergePartitions(group.currentAssignmentOf(memberId).assigned)
    : (group.targets.get(memberId) ?? noPartitions)
  return new Map([...target].filter(([key]) => group.isSubscribed(memberId, key, topics)))
}
