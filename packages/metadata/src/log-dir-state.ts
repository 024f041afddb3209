import type { BrokerId, TopicId } from '@trimaran/common'
import { bool, int, ints, list, type MessageOf, text } from './requests/message-fields.ts'
import type { Image } from './image/image-types.ts'

export const topicPartitions = { topicId: text<TopicId>(1), partitions: ints(2) }

/** What a broker reports about its log directories (docs/internals/log-directories.md). */
export const logDirState = {
  /** Starts at 1 in each broker process, and increases with every change. */
  version: int(1),
  /** A directory is offline while it has failed, is missing or is hung. */
  directories: list(2, { path: text(1), isOnline: bool(2) }),
  /** The replicas in the offline directories. */
  offlineReplicas: list(3, topicPartitions),
  /** `cordoned.log.dirs` in the broker's static configuration. */
  staticCordon: text(4),
}
export type LogDirState = MessageOf<typeof logDirState>
export type TopicPartitions = LogDirState['offlineReplicas']

export const toTopicPartitions = (
  replicas: readonly { topicId: TopicId; partition: number }[],
): TopicPartitions =>
  Array.from(
    Map.groupBy(replicas, ({ topicId }) => topicId),
    ([topicId, each]) => ({ topicId, partitions: each.map(({ partition }) => partition) }),
  )

const indexes = new WeakMap<TopicPartitions, Map<TopicId, Set<number>>>()

export function includesPartition(
  topics: TopicPartitions | undefined,
  topicId: TopicId,
  partition: number,
): boolean {
  if (topics === undefined || topics.length === 0) return false
  let index = indexes.get(topics)
  if (index === undefined) {
    index = new Map(topics.map(topic => [topic.topicId, new Set(topic.partitions)]))
    indexes.set(topics, index)
  }
  return index.get(topicId)?.has(partition) === true
}

/** False until every broker that a release without this feature registered has restarted. */
export const supportsMultipleLogDirs = ({ brokers }: Image): boolean =>
  [...brokers.values()].every(broker => broker.logDirState !== undefined)

/** True if the replica's log directory is offline, whatever the state of its broker. */
export const isInOfflineLogDir = (
  image: Image,
  brokerId: BrokerId,
  topicId: TopicId,
  partition: number,
): boolean =>
  includesPartition(image.brokers.get(brokerId)?.logDirState?.offlineReplicas, topicId, partition)
