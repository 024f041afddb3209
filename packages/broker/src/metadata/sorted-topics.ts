import { scanInSteps, sortInSteps, type Steps } from '@trimaran/common'
import type { Image, TopicImage } from '@trimaran/metadata'

const cache = new WeakMap<Image['topicsByName'], readonly TopicImage[]>()

export const compareTopics = (a: TopicImage, b: TopicImage): number =>
  a.name < b.name ? -1 : a.name > b.name ? 1 : 0

/** Returns all topics by name. Pollers share the result until a topic changes. */
export function* sortedTopics({ topicsByName }: Image): Steps<readonly TopicImage[]> {
  const cached = cache.get(topicsByName)
  if (cached !== undefined) return cached
  const topics: TopicImage[] = []
  yield* scanInSteps(topicsByName.values(), topic => topics.push(topic))
  const sorted = yield* sortInSteps(topics, compareTopics)
  cache.set(topicsByName, sorted)
  return sorted
}
