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

/** What a broker has of a partition. Two copies compare as logs do: by the epoch of the last record, then by length. */
export type Copy = Omit<ReplicaReport, 'topicId' | 'partition' | 'leaderEpoch'>

interface Reported extends Copy {
  readonly brokerEpoch: BrokerEpoch
  /**
   * The partition's leader epoch when the broker reported. Without a leader nothing is appended, so the report is true
   * for the whole epoch.
   */
  readonly leaderEpoch: LeaderEpoch
}

/**
 * Keeps what brokers report of their copies of partitions without a leader, and what leaders report of damaged logs.
 * The reports are not in the log, because brokers repeat them and a new controller hears them anew.
 */
export class ReportedCopies {
  readonly #copies = new Map<string, Map<BrokerId, Reported>>()
  readonly #damagedLeaders = new Map<string, { topicId: TopicId; partition: number }>()

  report(
    image: Image,
    { brokerId, brokerEpoch, partitions }: ControllerRequests['reportReplicas']['request'],
  ): void {
    for (const { topicId, partition, ...copy } of partitions) {
      const leader = partitionOf(image, topicId, partition)?.leader
      const key = partitionKey(topicId, partition)
      if (leader === brokerId && copy.isDamaged)
        this.#damagedLeaders.set(key, { topicId, partition })
      else if (leader !== noLeader) continue
      let copies = this.#copies.get(key)
      if (copies === undefined) this.#copies.set(key, (copies = new Map()))
      copies.set(brokerId, { ...copy, brokerEpoch })
    }
  }

  /** Returns null if the broker's present incarnation has not reported in this leader epoch. */
  copyOf(
    image: Image,
    topicId: TopicId,
    partition: PartitionImage,
    brokerId: BrokerId,
  ): Copy | null {
    const copy = this.#copies.get(partitionKey(topicId, partition.partition))?.get(brokerId)
    if (copy === undefined || copy.leaderEpoch !== partition.leaderEpoch) return null
    return copy.brokerEpoch === image.brokers.get(brokerId)?.epoch ? copy : null
  }

  /** Returns the partitions whose leader has reported a damaged log. */
  damagedLeaders(): Iterable<{ readonly topicId: TopicId; readonly partition: number }> {
    return this.#damagedLeaders.values()
  }

  /** The partition has a new leader, so its reports are of no use any more. */
  forget(topicId: TopicId, partition: number): void {
    this.#copies.delete(partitionKey(topicId, partition))
    this.#damagedLeaders.delete(partitionKey(topicId, partition))
  }
}
