import { Steps } from '../work.ts'
import { type Assignor, emptyTargetsOf, subscribersOf, targetsOf } from './assignor.ts'
import { balanceDifferentTopics } from './different-topics.ts'
import { assignEvenly } from './even-shares.ts'

/**
 * Balances partition counts to within one, as far as subscriptions allow. With homogeneous
 * subscriptions it moves as few partitions as possible. Ties are broken by ID, whereas Kafka
 * follows its hash table order.
 */
export const uniform: Assignor = function* (members, partitionCounts) {
  const steps = new Steps()
  const assignees = emptyTargetsOf(members)
  const { byTopic, ofAll } = yield* subscribersOf(assignees, partitionCounts, steps)
  if (ofAll === null) yield* balanceDifferentTopics(assignees, byTopic, partitionCounts, steps)
  else {
    const topics = new Map<string, number[]>()
    for (const topicId of byTopic.keys()) {
      const count = partitionCounts.get(topicId) ?? 0
      topics.set(topicId, [...Array(count).keys()])
      if (steps.endSlice(count)) yield
    }
    yield* assignEvenly(ofAll, topics, 1, steps)
  }
  return yield* targetsOf(assignees, steps)
}
