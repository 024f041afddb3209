import type { Steps } from '@trimaran/common'
import { Delta } from './delta.ts'
import { configKey } from './image.ts'
import type { Image, ImageMap, TopicImage } from './image-types.ts'

function* changedKeys<K, V>(
  from: ImageMap<K, V>,
  to: ImageMap<K, V>,
  isSame: (a: V, b: V) => boolean,
): Steps<Set<K>> {
  const changed = new Set<K>()
  for (const [key, value] of to) {
    const before = from.get(key)
    if (before === undefined || (before !== value && !isSame(before, value))) changed.add(key)
    yield
  }
  for (const key of from.keys()) {
    if (!to.has(key)) changed.add(key)
    yield
  }
  return changed
}

function isSameText(a: ReadonlyMap<string, string>, b: ReadonlyMap<string, string>): boolean {
  if (a.size !== b.size) return false
  for (const [key, value] of a) if (b.get(key) !== value) return false
  return true
}

/** The partition epoch increases with every change, so equal epochs mean equal partitions. */
function* changedPartitions(before: TopicImage | undefined, after: TopicImage): Steps<Set<number>> {
  const changed = new Set<number>()
  if (before === after) return changed
  for (const { partition, partitionEpoch } of after.partitions) {
    if (before?.partitions[partition]?.partitionEpoch !== partitionEpoch) changed.add(partition)
    yield
  }
  return changed
}

/**
 * Computes the delta between two unrelated images, for example after loading a snapshot. Anything
 * missing from the second counts as removed. It takes one step per partition or map entry.
 */
export function* deltaBetweenInSteps(from: Image, to: Image): Steps<Delta> {
  const topics = new Set<string>()
  const partitions = new Map<string, Set<number>>()
  const removedTopics = new Map<string, TopicImage>()
  const configs = yield* changedKeys(from.configs, to.configs, isSameText)
  for (const [id, topic] of to.topicsById) {
    const before = from.topicsById.get(id)
    const changed = yield* changedPartitions(before, topic)
    yield
    if (topic.mirror?.state !== before?.mirror?.state) configs.add(configKey('topic', topic.name))
    const hasSameMirror = topic.mirror?.revision === before?.mirror?.revision
    if (before !== undefined && changed.size === 0 && hasSameMirror) continue
    topics.add(id)
    partitions.set(id, changed)
  }
  for (const [id, topic] of from.topicsById) {
    if (!to.topicsById.has(id)) removedTopics.set(id, topic)
    yield
  }
  return Delta.fromComparison(from, to, {
    topics,
    partitions,
    removedTopics,
    brokers: yield* changedKeys(
      from.brokers,
      to.brokers,
      (a, b) =>
        a.epoch === b.epoch &&
        a.logDirState?.version === b.logDirState?.version &&
        a.fenced === b.fenced &&
        a.inControlledShutdown === b.inControlledShutdown,
    ),
    configs,
    deletions: yield* changedKeys(from.deletions, to.deletions, (a, b) => a.state === b.state),
    remoteLogs: yield* changedKeys(
      from.remoteLogs,
      to.remoteLogs,
      (a, b) =>
        a.sequence === b.sequence &&
        a.manifestKey === b.manifestKey &&
        a.startOffset === b.startOffset,
    ),
  })
}
