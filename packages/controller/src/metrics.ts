import type { Image } from '@trimaran/metadata'
import type { ClusterIndex } from './cluster-index.ts'

/** The fields are named after Kafka's `kafka.controller:type=KafkaController` metrics. */
export interface ControllerMetrics {
  /** This is 1 on the active controller. On other nodes all these metrics are 0. */
  readonly activeControllerCount: number
  /** Unfenced brokers, those in controlled shutdown included. */
  readonly activeBrokerCount: number
  readonly fencedBrokerCount: number
  readonly globalTopicCount: number
  readonly globalPartitionCount: number
  readonly offlinePartitionsCount: number
  /** Partitions that are not led by their preferred leader. */
  readonly preferredReplicaImbalanceCount: number
  readonly topicsToDeleteCount: number
  readonly replicasToDeleteCount: number
  readonly replicasIneligibleToDeleteCount: number
  readonly pendingResponseCount: number
}

export const metricsWhenInactive: ControllerMetrics = Object.freeze({
  activeControllerCount: 0,
  activeBrokerCount: 0,
  fencedBrokerCount: 0,
  globalTopicCount: 0,
  globalPartitionCount: 0,
  offlinePartitionsCount: 0,
  preferredReplicaImbalanceCount: 0,
  topicsToDeleteCount: 0,
  replicasToDeleteCount: 0,
  replicasIneligibleToDeleteCount: 0,
  pendingResponseCount: 0,
})

/**
 * The cost is proportional to the number of brokers and pending deletions, not to the partition
 * count.
 */
export function computeControllerMetrics(
  image: Image,
  index: ClusterIndex,
  pendingResponseCount: number,
): ControllerMetrics {
  let fencedBrokerCount = 0
  for (const broker of image.brokers.values()) if (broker.fenced) fencedBrokerCount++
  let replicasToDeleteCount = 0
  let replicasIneligibleToDeleteCount = 0
  for (const { partitions, state } of image.deletions.values()) {
    if (state !== 'successful') replicasToDeleteCount += partitions.length
    if (state === 'ineligible') replicasIneligibleToDeleteCount += partitions.length
  }
  return {
    activeControllerCount: 1,
    activeBrokerCount: image.brokers.size - fencedBrokerCount,
    fencedBrokerCount,
    globalTopicCount: image.topicsById.size,
    globalPartitionCount: index.partitionCount,
    offlinePartitionsCount: index.leaderless.size,
    preferredReplicaImbalanceCount: index.imbalanced.size,
    topicsToDeleteCount: index.deletingTopicCount,
    replicasToDeleteCount,
    replicasIneligibleToDeleteCount,
    pendingResponseCount,
  }
}
