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
  forEachHeld,
  type Held,
  Holding,
  nothingHeld,
  partitionsOf,
  type Profile,
  type Progress,
  sameHeld,
  type TopicPartitions,
} from './member.ts'

export interface Reconciling {
  readonly memberId: string
  readonly profile: Profile
  /** The partitions that the client reports owning; null if the request omits them. */
  readonly reported: TopicPartitions | null
  /**
   * True if the client may have received assigned partitions that it does not report as owned yet.
   */
  readonly mayBeTaking?: boolean
  readonly hasNewSubscription: boolean
}

const mayHoldAny = (reported: TopicPartitions | null, held: Held): boolean =>
  held.size > 0 &&
  (reported?.some(({ topicId, partitions }) =>
    partitions.some(partition => held.get(topicId)?.has(partition)),
  ) ??
    true)

/** Returns the member's next assignment state, or null if it is unchanged. */
export function reconcile(
  group: ConsumerGroup,
  member: Reconciling,
  topics: TopicsView,
): Progress | null {
  const now = group.progressOf(member.memberId)
  const isAtTarget = now.state === 'stable' && now.epoch === group.targetEpoch
  if (isAtTarget && !member.hasNewSubscription) return null
  if (mayHoldAny(member.reported, now.revoking)) return null
  const next = stepOf(group, member, topics)
  const isSame =
    next.epoch === now.epoch &&
    next.state === now.state &&
    sameHeld(next.assigned, now.assigned) &&
    sameHeld(next.revoking, now.revoking)
  return isSame ? null : next
}

function stepOf(group: ConsumerGroup, member: Reconciling, topics: TopicsView): Progress {
  const { memberId, reported, mayBeTaking = false } = member
  const now = group.progressOf(memberId)
  const { targetEpoch } = group
  const kept = new Holding()
  const free: [TopicId, number][] = []
  let isWaiting = false
  for (const [topicId, partitions] of wantedBy(group, member, topics)) {
    for (const partition of partitions) {
      const since = now.assigned.get(topicId)?.get(partition)
      if (since !== undefined) kept.put(topicId, partition, since)
      // A partition that the member just revoked is still recorded as its own, so it can take it
      // back (KAFKA-19449).
      else if ((group.ownerOf(topicId, partition) ?? memberId) === memberId)
        free.push([topicId, partition])
      else isWaiting = true
    }
  }
  const revoking = new Holding()
  forEachHeld(now.assigned, (topicId, partition, since) => {
    if (kept.get(topicId)?.has(partition) !== true) revoking.put(topicId, partition, since)
  })
  // Keep the epoch until the member has revoked. Otherwise the partition would have two owners in
  // the target epoch.
  if (mayHoldAny(mayBeTaking ? null : reported, revoking))
    return { ...now, state: 'unrevoked', assigned: kept, revoking }
  // A partition that is taken back had no other owner, so keep its epoch and in-flight commits stay
  // valid.
  for (const [topicId, partition] of free)
    kept.put(topicId, partition, now.revoking.get(topicId)?.get(partition) ?? targetEpoch)
  return {
    epoch: targetEpoch,
    previousEpoch: now.epoch === targetEpoch ? now.previousEpoch : now.epoch,
    state: isWaiting ? 'unreleased' : 'stable',
    assigned: kept,
    revoking: nothingHeld,
  }
}

/** The member's target, minus topics that it has unsubscribed from or that were deleted since. */
function wantedBy(
  group: ConsumerGroup,
  { memberId, profile }: Pick<Reconciling, 'memberId' | 'profile'>,
  topics: TopicsView,
): Partitions {
  // A partly written target would move partitions within the previous target's epoch, so wait for
  // the next one.
  const target = group.mayBeTorn
    ? partitionsOf(group.progressOf(memberId).assigned)
    : (group.targets.get(memberId) ?? noPartitions)
  const isSubscribed = (topicId: TopicId) => {
    const topic = topics.byId(topicId)
    return topic !== undefined && group.subscribes(profile, topic.name)
  }
  return new Map([...target].filter(([topicId]) => isSubscribed(topicId)))
}
