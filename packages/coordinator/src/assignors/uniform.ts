import { Steps } from '../work.ts'
import { type Assignor, seatsOf, subscribersOf, targetsOf } from './assignor.ts'
import { balanceDifferentTopics } from './different-topics.ts'
import { dealEvenly } from './even-shares.ts'

/**
 * Gives all members equally many partitions, give or take one, as far as their subscriptions allow. Where those are
 * equal, no partition moves that need not. Among equal choices Kafka follows the order of its hash tables, and this
 * assignor the order of ids.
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
