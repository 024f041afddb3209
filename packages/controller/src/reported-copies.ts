import {
  type BrokerEpoch,
  type BrokerId,
  type LeaderEpoch,
  noLeader,
  type Offset,
  partitionKey,
  type TopicId,
} from '@trimaran/common'
import {
  type ControllerRequests,
  type Image,
  type PartitionImage,
  partitionOf,
} from '@trimaran/metadata'

/** What a broker has of a partition. Two copies compare as logs do: by the epoch of the last record, then by length. */
export interface Copy {
  readonly latestEpoch: LeaderEpoch
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly isDamaged: boolean
}

interface Reported extends Copy {
  readonly brokerEpoch: BrokerEpoch
  /**
   * The partition's leader epoch when the broker reported. Without a leader nothing is appended, so the report is true
   * for the whole epoch.
   */
  readonly leaderEpoch: LeaderEpoch
}

/**
 * Keeps what brokers report of their copies of partitions without a leader. The reports are not in the log, because
 * brokers repeat them and a new controller hears them anew.
 */
export class ReportedCopies {
  readonly #copies = new Map<string, Map<BrokerId, Reported>>()

  report(
    image: Image,
    { brokerId, brokerEpoch, partitions }: ControllerRequests['reportReplicas']['request'],
  ): void {
    for (const { topicId, partition, ...copy } of partitions) {
      if (partitionOf(image, topicId, partition)?.leader !== noLeader) continue
      const key = partitionKey(topicId, partition)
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

  /** The partition has a leader, so its reports are of no use any more. */
  forget(topicId: TopicId, partition: number): void {
    this.#copies.delete(partitionKey(topicId, partition))
  }
}
