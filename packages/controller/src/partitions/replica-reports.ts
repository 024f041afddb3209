import {
  type BrokerEpoch,
  type BrokerId,
  type LeaderEpoch,
  noLeader,
  partitionKey,
  type TopicId,
} from '@trimaran/common'
import {
  type ControllerRequests,
  type Image,
  type PartitionImage,
  partitionOf,
  type ReplicaReport,
} from '@trimaran/metadata'

/** The reported state of a replica's log. Logs are compared by last epoch, then by end offset. */
export type ReplicaLog = Omit<ReplicaReport, 'topicId' | 'partition' | 'leaderEpoch'> & {
  /** A mirror resumes at its log end, so a hole that a salvage leaves would never be filled. */
  readonly isMirror?: boolean
}

interface StoredReport extends ReplicaLog {
  readonly brokerEpoch: BrokerEpoch
  /**
   * The partition's leader epoch at the time of the report. Nothing is appended without a leader,
   * so the report stays valid for that epoch.
   */
  readonly leaderEpoch: LeaderEpoch
}

/**
 * Stores brokers' reports on their replicas of offline partitions, and leaders' reports of corrupt
 * logs. The reports are not replicated, because brokers resend them to a new controller.
 */
export class ReplicaReports {
  readonly #reports = new Map<string, Map<BrokerId, StoredReport>>()
  readonly #corruptLeaders = new Map<string, { topicId: TopicId; partition: number }>()

  report(
    image: Image,
    { brokerId, brokerEpoch, partitions }: ControllerRequests['reportReplicas']['request'],
  ): void {
    for (const { topicId, partition, ...replicaLog } of partitions) {
      const leader = partitionOf(image, topicId, partition)?.leader
      const key = partitionKey(topicId, partition)
      if (leader === brokerId && replicaLog.isCorrupt)
        this.#corruptLeaders.set(key, { topicId, partition })
      else if (leader !== noLeader) continue
      let byBroker = this.#reports.get(key)
      if (byBroker === undefined) this.#reports.set(key, (byBroker = new Map()))
      byBroker.set(brokerId, { ...replicaLog, brokerEpoch })
    }
  }

  /** Returns null if the broker's current incarnation has not reported in this leader epoch. */
  reportedLog(
    image: Image,
    topicId: TopicId,
    partition: PartitionImage,
    brokerId: BrokerId,
  ): ReplicaLog | null {
    const log = this.#reports.get(partitionKey(topicId, partition.partition))?.get(brokerId)
    if (log === undefined || log.leaderEpoch !== partition.leaderEpoch) return null
    return log.brokerEpoch === image.brokers.get(brokerId)?.epoch ? log : null
  }

  /** Returns the partitions whose leader has reported a corrupt log. */
  corruptLeaders(): Iterable<{ readonly topicId: TopicId; readonly partition: number }> {
    return this.#corruptLeaders.values()
  }

  /** `image` must precede the topic's deletion. */
  discardTopic(image: Image, topicId: TopicId): void {
    if (this.#reports.size === 0) return
    for (const { partition } of image.topicsById.get(topicId)?.partitions ?? [])
      this.discard(topicId, partition)
  }

  /** Discards a partition's reports once it has a new leader. */
  discard(topicId: TopicId, partition: number): void {
    this.#reports.delete(partitionKey(topicId, partition))
    this.#corruptLeaders.delete(partitionKey(topicId, partition))
  }
}
