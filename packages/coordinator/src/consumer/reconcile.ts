/**
 * One step of a member towards its target. A partition moves in three heartbeats: its owner is told to give it up, the
 * owner reports that it has, and the next owner gets it. Only the removal of the owner cuts that short.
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
  /** What the client says that it holds; null if it has not said. */
  readonly reported: TopicPartitions | null
  /** True if the client may be about to take partitions that it was given, and does not report yet. */
  readonly mayBeTaking?: boolean
  readonly hasNewSubscription: boolean
}

const mayHoldAny = (reported: TopicPartitions | null, held: Held): boolean =>
  held.size > 0 &&
  (reported?.some(({ topicId, partitions }) =>
    partitions.some(partition => held.get(topicId)?.has(partition)),
  ) ??
    true)

/** Returns the member's next progress, or null if it stays as it is. */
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
      // What the member has just given up is still in its name, and is free for it (KAFKA-19449).
      else if ((group.ownerOf(topicId, partition) ?? memberId) === memberId)
        free.push([topicId, partition])
      else isWaiting = true
    }
  }
  const revoking = new Holding()
  forEachHeld(now.assigned, (topicId, partition, since) => {
    if (kept.get(topicId)?.has(partition) !== true) revoking.put(topicId, partition, since)
  })
  // The epoch stays while the member holds what the target gives to another, or that epoch would have two owners.
  if (mayHoldAny(mayBeTaking ? null : reported, revoking))
    return { ...now, state: 'unrevoked', assigned: kept, revoking }
  // A partition that comes back has had no other owner, so a commit that is under way still counts.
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

/** The member's target, less the topics that it has dropped or that were deleted since the target was computed. */
function wantedBy(
  group: ConsumerGroup,
  { memberId, profile }: Pick<Reconciling, 'memberId' | 'profile'>,
  topics: TopicsView,
): Partitions {
  // Half of a target would move partitions within the epoch of the one before it, so nothing moves until the next.
  const target = group.mayBeTorn
    ? partitionsOf(group.progressOf(memberId).assigned)
    : (group.targets.get(memberId) ?? noPartitions)
  const isSubscribed = (topicId: TopicId) => {
    const topic = topics.byId(topicId)
    return topic !== undefined && group.subscribes(profile, topic.name)
  }
  return new Map([...target].filter(([topicId]) => isSubscribed(topicId)))
}
