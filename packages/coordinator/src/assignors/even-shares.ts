/** Deals partitions to members that may all have any of them. It takes O(partitions + members) steps. */
import { must, type TopicId } from '@trimaran/common'
import type { Steps, Work } from '../work.ts'
import { give, type Seat, stepsPerList } from './assignor.ts'

interface Partition {
  readonly topicId: TopicId
  readonly index: number
  /** Orders partitions by topic and index. */
  readonly rank: number
  /** How many more members it needs. */
  room: number
}

interface Hand {
  readonly seat: Seat
  partitions: Partition[]
}

/**
 * Gives each partition to `sharing` members, and the members equally many, give or take one. A member keeps what it had
 * as far as that allows. `sharing` is 1, or the least number that leaves no member without a partition.
 */
export function* dealEvenly(
  seats: readonly Seat[],
  topics: ReadonlyMap<TopicId, readonly number[]>,
  sharing: number,
  steps: Steps,
): Work<void> {
  const all: Partition[] = []
  const byTopic = new Map<TopicId, Partition[]>()
  for (const [topicId, indexes] of topics) {
    const byIndex: Partition[] = []
    for (const index of indexes) {
      all.push((byIndex[index] = { topicId, index, rank: all.length, room: sharing }))
      if (steps.endSlice(2)) yield
    }
    byTopic.set(topicId, byIndex)
  }
  const hands: Hand[] = []
  for (const seat of seats) {
    const partitions = heldBy(seat, byTopic)
    hands.push({ seat, partitions })
    if (steps.endSlice(stepsPerList * (1 + partitions.length))) yield
  }
  const places = all.length * sharing
  const quota = Math.floor(places / seats.length)
  yield* keep(hands, quota, places % seats.length, steps)
  yield* fill(hands, quota, all, steps)
  for (const { seat, partitions } of hands) {
    for (const { topicId, index } of partitions) {
      give(seat, topicId, index)
      if (steps.endSlice(stepsPerList)) yield
    }
  }
}

function heldBy({ member }: Seat, byTopic: ReadonlyMap<TopicId, Partition[]>): Partition[] {
  const held: Partition[] = []
  // Share groups with different subscriptions deal topic by topic, and must not walk a whole target each time.
  for (const topicId of (byTopic.size < member.target.size ? byTopic : member.target).keys()) {
    const byIndex = byTopic.get(topicId)
    for (const index of member.target.get(topicId) ?? []) {
      const partition = byIndex?.[index]
      if (partition !== undefined && partition !== held.at(-1)) held.push(partition)
    }
  }
  return held.sort((a, b) => a.rank - b.rank)
}

/**
 * Members with little come first, since the others have more to choose from. Among equals, those that would be the last to
 * hear of a loss keep the extras: a new member of a large group then waits for a fraction of a heartbeat interval.
 */
function byClaim(a: Hand, b: Hand): number {
  const turnOfA = a.seat.member.turn ?? 0
  const turnOfB = b.seat.member.turn ?? 0
  return (
    a.partitions.length - b.partitions.length ||
    Number(turnOfA < turnOfB) - Number(turnOfA > turnOfB)
  )
}

/** Leaves each hand its quota, and `extras` of them one more. */
function* keep(hands: readonly Hand[], quota: number, extras: number, steps: Steps): Work<void> {
  for (const hand of hands.toSorted(byClaim)) {
    const held = hand.partitions.filter(({ room }) => room > 0)
    const count = held.length > quota && extras-- > 0 ? quota + 1 : Math.min(quota, held.length)
    // What is kept is spread over what was held, so that a member does not give up one topic as a whole.
    hand.partitions = held.filter((_, at) => (at * count) % held.length < count)
    for (const partition of hand.partitions) partition.room--
    if (steps.endSlice(stepsPerList + held.length)) yield
  }
}

/** Deals the open places in turns, so that each topic is spread over the members. */
function* fill(
  hands: readonly Hand[],
  quota: number,
  all: readonly Partition[],
  steps: Steps,
): Work<void> {
  const turns = hands.filter(({ partitions }) => partitions.length < quota)
  const withoutExtra = hands.filter(({ partitions }) => partitions.length <= quota).reverse()
  let turn = 0
  for (const partition of all) {
    for (; partition.room > 0; partition.room--) {
      const hand = turns[turn]
      if (hand === undefined) {
        // Members that share partitions have a quota of one, and not all that are left can have this partition.
        const at = withoutExtra.findLastIndex(({ partitions }) => partitions[0] !== partition)
        must(withoutExtra[at], 'a member takes each open place').partitions.push(partition)
        withoutExtra.splice(at, 1)
      } else {
        turn++
        if (hand.partitions.push(partition) < quota) turns.push(hand)
      }
      if (steps.endSlice(2)) yield
    }
  }
}
