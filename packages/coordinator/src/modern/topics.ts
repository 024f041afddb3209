import type { TopicId } from '@trimaran/common'
import type { Delta, Image, TopicImage } from '@trimaran/metadata'

export interface TopicInfo {
  readonly id: TopicId
  readonly name: string
  readonly partitionCount: number
}

/** An immutable snapshot of the cluster's topics, which background work may retain. */
export interface TopicsView {
  /**
   * The metadata offset at which a topic was last created, expanded or deleted. State derived from
   * a view stays valid while this is unchanged, so a heartbeat compares only one number.
   */
  readonly version: number
  byName(name: string): TopicInfo | undefined
  byId(id: TopicId): TopicInfo | undefined
  names(): Iterable<string>
}

const toTopicInfo = (topic: TopicImage | undefined): TopicInfo | undefined =>
  topic && { id: topic.id, name: topic.name, partitionCount: topic.partitions.length }

export function buildTopicsView({ endOffset, topicsByName, topicsById }: Image): TopicsView {
  return {
    version: endOffset,
    byName: name => toTopicInfo(topicsByName.get(name)),
    byId: id => toTopicInfo(topicsById.get(id)),
    names: () => topicsByName.keys(),
  }
}

/**
 * Returns true if the delta creates, expands or deletes a topic. Most deltas change only leaders
 * and replicas.
 */
export function invalidatesView(view: TopicsView, delta: Delta, image: Image): boolean {
  if (delta.removedTopics.size > 0) return true
  for (const id of delta.changedTopics) {
    if (view.byId(id)?.partitionCount !== image.topicsById.get(id)?.partitions.length) return true
  }
  return false
}

/**
 * Returns an order-independent hash that changes when one of these topics is created, deleted,
 * recreated or expanded. It is a safe integer, and 0 if none exists. Racks are excluded because no
 * assignor uses them.
 */
export function metadataHash(names: Iterable<string>, topics: TopicsView): number {
  let high = 0
  let low = 0
  for (const name of names) {
    const topic = topics.byName(name)
    if (topic === undefined) continue
    const text = `${topic.id} ${name} ${topic.partitionCount}`
    high = (high + hash32(text, 0x9e3779b1)) | 0
    low = (low + hash32(text, 0x85ebca77)) | 0
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0)
}

/** Mixes after each character, so that sums of hashes do not cancel out. */
export function hash32(text: string, oddFactor: number): number {
  let hash = oddFactor
  for (let index = 0; index < text.length; index++) {
    hash = Math.imul(hash ^ text.charCodeAt(index), oddFactor)
    hash ^= hash >>> 15
  }
  return Math.imul(hash, oddFactor)
}
