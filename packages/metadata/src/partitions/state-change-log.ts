import { assert, type BrokerId, type LeaderEpoch, type TopicId } from '@trimaran/common'
import type { BrokerImage, Image, PartitionImage, TopicImage } from '../image/image-types.ts'
import { isLegalPartitionTransition, partitionPath, partitionStateOf } from './partition-states.ts'
import type { PartitionState } from './partition-states.ts'
import { deletionPath, derivedReplicaState, isBrokerActive, replicaPath } from './replica-states.ts'
import type { ReplicaState } from './replica-states.ts'

/** One state machine transition, like a line in Kafka's state-change.log. */
export type Transition =
  | {
      readonly kind: 'partition'
      readonly topicId: TopicId
      readonly topicName: string
      readonly partition: number
      readonly from: PartitionState
      readonly to: PartitionState
      readonly leader: BrokerId
      readonly leaderEpoch: LeaderEpoch
      readonly isr: readonly BrokerId[]
    }
  | {
      readonly kind: 'replica'
      readonly topicId: TopicId
      readonly topicName: string
      readonly partition: number
      readonly brokerId: BrokerId
      readonly from: ReplicaState
      readonly to: ReplicaState
    }
  /** One transition for all of a broker's replicas when it goes online or offline. */
  | {
      readonly kind: 'replicasOfBroker'
      readonly brokerId: BrokerId
      readonly from: 'online' | 'offline'
      readonly to: 'online' | 'offline'
    }

export type TransitionListener = (transition: Transition) => void

type ReplicaName = {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
  readonly brokerId: BrokerId
}

/**
 * Expands a record's changes into valid transitions and reports each. Throws AssertionError if
 * there is no valid path.
 */
export class StateChangeLog {
  /** Null to validate transitions without reporting them. */
  readonly #notify: TransitionListener | null

  constructor(listener: TransitionListener | null = null) {
    this.#notify = listener
  }

  broker(
    brokerId: BrokerId,
    before: BrokerImage | undefined,
    after: BrokerImage | undefined,
  ): void {
    const from = isBrokerActive(before) ? 'online' : 'offline'
    const to = isBrokerActive(after) ? 'online' : 'offline'
    if (from !== to) this.#notify?.({ kind: 'replicasOfBroker', brokerId, from, to })
  }

  partition(
    topic: TopicImage,
    before: PartitionImage | undefined,
    after: PartitionImage,
    view: Image,
  ): void {
    // Every state of a new partition or replica is reachable, so there is nothing to validate.
    if (before === undefined && this.#notify === null) return
    this.#reportPartitionPath(topic, before, after)
    const removed = before?.replicas.filter(id => !after.replicas.includes(id)) ?? []
    for (const brokerId of [...after.replicas, ...removed]) {
      const broker = view.brokers.get(brokerId)
      const from = derivedReplicaState(before, brokerId, broker)
      const to = derivedReplicaState(after, brokerId, broker)
      const path = replicaPath(from, to)
      if (path.length === 0 || this.#notify === null) continue
      const { partition } = after
      const name = { topicId: topic.id, topicName: topic.name, partition, brokerId }
      this.#reportReplicaPath(name, from, path)
    }
  }

  /**
   * Removes the topic's partitions. Their replicas are offline until their first deletion record.
   */
  topicRemoved(topic: TopicImage, view: Image): void {
    for (const partition of topic.partitions) {
      for (const brokerId of partition.replicas) {
        const from = derivedReplicaState(partition, brokerId, view.brokers.get(brokerId))
        const name = {
          topicId: topic.id,
          topicName: topic.name,
          partition: partition.partition,
          brokerId,
        }
        this.#reportReplicaPath(name, from, replicaPath(from, 'offline'))
      }
      let from = partitionStateOf(partition)
      for (const to of partitionPath(from, 'nonExistent')) {
        this.#notifyPartition(topic, partition, from, to)
        from = to
      }
    }
  }

  deletion(
    deletion: Omit<ReplicaName, 'partition'> & { readonly partitions: readonly number[] },
    from: ReplicaState,
    to: ReplicaState,
  ): void {
    const path = deletionPath(from, to)
    const { topicId, topicName, brokerId } = deletion
    for (const partition of deletion.partitions) {
      this.#reportReplicaPath({ topicId, topicName, partition, brokerId }, from, path)
    }
  }

  #reportPartitionPath(
    topic: TopicImage,
    before: PartitionImage | undefined,
    after: PartitionImage,
  ): void {
    let from = partitionStateOf(before)
    const target = partitionStateOf(after)
    if (from === target && before?.leaderEpoch !== after.leaderEpoch) {
      assert(isLegalPartitionTransition(from, target), `cannot elect a leader in state ${from}`)
      this.#notifyPartition(topic, after, from, target)
    }
    for (const to of partitionPath(from, target)) {
      this.#notifyPartition(topic, after, from, to)
      from = to
    }
  }

  #notifyPartition(
    topic: TopicImage,
    { partition, leader, leaderEpoch, isr }: PartitionImage,
    from: PartitionState,
    to: PartitionState,
  ): void {
    if (this.#notify === null) return
    const { id: topicId, name: topicName } = topic
    this.#notify({
      kind: 'partition',
      topicId,
      topicName,
      partition,
      from,
      to,
      leader,
      leaderEpoch,
      isr,
    })
  }

  #reportReplicaPath(name: ReplicaName, start: ReplicaState, path: readonly ReplicaState[]): void {
    let from = start
    for (const to of path) {
      this.#notify?.({ kind: 'replica', ...name, from, to })
      from = to
    }
  }
}
