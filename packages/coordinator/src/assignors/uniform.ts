import { Steps } from '../work.ts'
import { type Assignor, seatsOf, subscribersOf, targetsOf } from './assignor.ts'
import { balanceDifferentTopics } from './different-topics.ts'
import { dealEvenly } from './even-shares.ts'

/**
 * Balances partition counts to within one, as far as subscriptions allow. With homogeneous
 * subscriptions it moves as few partitions as possible. Ties are broken by ID, whereas Kafka
 * follows its hash table order.
 */
export const uniform: Assignor = function* (members, partitionCounts) {
  const steps = new Steps()
  const seats = seatsOf(members)
  const { byTopic, ofAll } = yield* subscribersOf(seats, partitionCounts, steps)
  if (ofAll === null) yield* balanceDifferentTopics(seats, byTopic, partitionCounts, steps)
  else {
    const topics = new Map<string, number[]>()
    for (const topicId of byTopic.keys()) {
      const count = partitionCounts.get(topicId) ?? 0
      topics.set(topicId, [...Array(count).keys()])
      if (steps.endSlice(count)) yield
    }
    yield* dealEvenly(ofAll, topics, 1, steps)
  }
  return yield* targetsOf(seats, steps)
}
