import type { HostedPartition } from '@trimaran/replication'
import type { WriteText } from '@trimaran/common/metrics'
import { type TopicId, scanInSteps, type Steps } from '@trimaran/common'
import { isMigrating, type TopicImage } from '@trimaran/metadata'
import type { Broker } from './broker.ts'
import { writeGroupMetrics } from './group-series.ts'
import { writeMirrorMetrics } from './mirror.lazy.ts'
import { writePartitionMetrics } from './partition-series.ts'
import { writeQuotaMetrics } from './quotas/quota-series.ts'

interface TopicReplicas {
  name: string
  readonly id: TopicId | undefined
  /** The replicas that were looked up, by partition; null if this broker has none. */
  readonly hosted: (HostedPartition | null)[]
}

/**
 * Returns a function that reads a partition's current high watermark. Many groups consume the same
 * partitions, so it looks up each replica once.
 */
function endOffsetReader({ image, replicas }: Broker) {
  const topics = new Map<string, TopicReplicas>()
  let topic: TopicReplicas | undefined
  return (name: string, partition: number, committedTopicId?: TopicId): number | undefined => {
    if (topic?.name !== name) topic = topics.get(name)
    if (topic === undefined)
      topics.set(name, (topic = { name, id: image.topicsByName.get(name)?.id, hosted: [] }))
    // Comparing a string with itself is faster than comparing it with an equal one.
    topic.name = name
    // An offset committed for a deleted topic does not apply to a new topic with the same name.
    if (topic.id === undefined || (committedTopicId ?? topic.id) !== topic.id) return undefined
    if (topic.hosted[partition] === undefined)
      topic.hosted[partition] = replicas.partition(topic.id, partition) ?? null
    const hosted = topic.hosted[partition]
    return hosted === null || hosted.role === 'offline' ? undefined : hosted.highWatermark
  }
}

/** A node without mirrors does not load their code. */
function* writeMirrors(write: WriteText, { image, groups }: Broker, nowMs: number): Steps {
  const mirrors: TopicImage[] = []
  yield* scanInSteps(image.topicsById.values(), each => isMigrating(each) && mirrors.push(each))
  if (mirrors.length > 0) yield* writeMirrorMetrics(write, { image, groups }, mirrors, nowMs)
}

/**
 * Writes the Prometheus text of the per-partition, per-group, per-mirror and per-client quota
 * metrics. `nowMs` is the wall-clock time.
 */
export function* writeItemMetrics(write: WriteText, broker: Broker, nowMs: number): Steps {
  const { replicas } = broker
  yield* writePartitionMetrics(write, broker.partitions())
  yield* writeGroupMetrics(write, broker.groups.committed(), endOffsetReader(broker))
  yield* writeMirrors(write, broker, nowMs)
  if (replicas.tiering) yield* replicas.tiering.reporter.writeMetrics(write)
  yield* writeQuotaMetrics(write, broker.quotas)
}
