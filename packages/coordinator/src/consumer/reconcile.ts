/**
 * Moves a member one step towards its target assignment. A partition changes owner in three
 * heartbeats: the owner is asked to revoke it, the owner acknowledges, and the next owner receives
 * it. Only removing the owner skips these steps.
 */
import type { TopicId } from '@trimaran/common'
import { noPartitions, type Partitions } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import type { ConsumerGroup } from './group.ts'
import {
  forEachOwned,
  type OwnedPartitions,
  OwnedPartitionsBuilder,
  noOwnedPartitions,
  mergePartitions,
  type MemberMetadata,
  type CurrentAssignment,
  sameOwned,
  type TopicPartitions,
} from './member.ts'

export interface ReconcilingMember {
  readonly memberId: string
  readonly memberMetadata: MemberMetadata
  /** The partitions that the client reports owning; null if the request omits them. */
  readonly reported: TopicPartitions | null
  /**
   * True if the client may have received assigned partitions that it does not report as owned yet.
   */
  readonly mayOwnUnreported?: boolean
  readonly hasNewSubscription: boolean
}

/**
 * True if the client reports a partition of `owned`, or may have one because it reports nothing.
 */
const mayOwnAny = (reported: TopicPartitions | null, owned: OwnedPartitions): boolean =>
  owned.size > 0 &&
  (reported?.some(({ topicId, partitions }) =>
    partitions.some(partition => owned.get(topicId)?.has(partition)),
  ) ??
    true)

/** Returns the member's next assignment state, or null if it is unchanged. */
export function reconcile(
  group: ConsumerGroup,
  member: ReconcilingMember,
  topics: TopicsView,
): CurrentAssignment | null {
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

function nextAssignment(
  group: ConsumerGroup,
  member: ReconcilingMember,
  topics: TopicsView,
): CurrentAssignment {
  const { memberId, reported, mayOwnUnreported = false } = member
  const current = group.currentAssignmentOf(memberId)
  const { targetEpoch } = group
  const kept = new OwnedPartitionsBuilder()
  const free: [TopicId, number][] = []
  let isWaiting = false
  for (const [topicId, partitions] of effectiveTarget(group, member, topics)) {
    for (const partition of partitions) {
      const since = current.assigned.get(topicId)?.get(partition)
      if (since !== undefined) kept.put(topicId, partition, since)
      // A partition that the member just revoked is still recorded as its own, so it can take it
      // back (KAFKA-19449).
      else if ((group.ownerOf(topicId, partition) ?? memberId) === memberId)
        free.push([topicId, partition])
      else isWaiting = true
    }
  }
  const revoking = new OwnedPartitionsBuilder()
  forEachOwned(current.assigned, (topicId, partition, since) => {
    if (kept.get(topicId)?.has(partition) !== true) revoking.put(topicId, partition, since)
  })
  // Keep the epoch until the member has revoked. Otherwise the partition would have two owners in
  // the target epoch.
  if (mayOwnAny(mayOwnUnreported ? null : reported, revoking))
    return { ...current, state: 'unrevoked', assigned: kept, revoking }
  // A partition that the member revoked and now takes back had no other owner in between. It keeps
  // its assignment epoch, so that in-flight offset commits stay valid.
  for (const [topicId, partition] of free)
    kept.put(topicId, partition, current.revoking.get(topicId)?.get(partition) ?? targetEpoch)
  return {
    epoch: targetEpoch,
    previousEpoch: current.epoch === targetEpoch ? current.previousEpoch : current.epoch,
    state: isWaiting ? 'unreleased' : 'stable',
    assigned: kept,
    revoking: noOwnedPartitions,
  }
}

/** The member's target, minus topics that it has unsubscribed from or that were deleted since. */
function effectiveTarget(
  group: ConsumerGroup,
  { memberId, memberMetadata }: Pick<ReconcilingMember, 'memberId' | 'memberMetadata'>,
  topics: TopicsView,
): Partitions {
  // A partly written target would move partitions within the previous target's epoch. Keep the
  // member's current partitions until a complete target is stored.
  const target = group.isTargetPartlyWritten
    ? mergePartitions(group.currentAssignmentOf(memberId).assigned)
    : (group.targets.get(memberId) ?? noPartitions)
  const isSubscribed = (topicId: TopicId) => {
    const topic = topics.byId(topicId)
    return topic !== undefined && group.subscribes(memberMetadata, topic.name)
  }
  return new Map([...target].filter(([topicId]) => isSubscribed(topicId)))
}
