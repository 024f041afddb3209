import type { BrokerEpoch, NodeId, TopicId } from '@trimaran/common'
import { emptyImage, type Image } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { NodeView, ReplicaView } from '../checkers/cluster-view.ts'
import type { StateName, StateRecord } from '../checkers/transactions/records.ts'
import type { SimNode } from './node-host.ts'

export class SimNodeView implements NodeView {
  readonly #node: SimNode

  constructor(node: SimNode) {
    this.#node = node
  }

  get id(): NodeId {
    return this.#node.id
  }

  get incarnation(): number {
    return this.#node.owner.incarnation
  }

  get image(): Image {
    return this.#node.node?.image ?? emptyImage
  }

  get brokerEpoch(): BrokerEpoch {
    return this.#node.node?.broker?.brokerEpoch ?? -1
  }

  get wallMs(): number {
    return this.#node.wallMs
  }

  get hasLostMetadata(): boolean {
    return this.#node.hasLostMetadata
  }

  get wallPeakMs(): number {
    return this.#node.wallPeakMs
  }

  /** Returns the coordinator's state for the transactional ID, or null if it is unknown. */
  transaction(transactionalId: string): StateRecord | null {
    const result = this.#node.node?.broker?.transactions.coordinator.describe(transactionalId)
    if (result?.errorCode !== errorCodes.NONE) return null
    return {
      producerId: result.producerId,
      producerEpoch: result.producerEpoch,
      state: result.transactionState as StateName,
      timeoutMs: result.transactionTimeoutMs,
      partitions: result.topics.flatMap(({ topic, partitions }) =>
        partitions.map(one => `${topic}-${one}`),
      ),
    }
  }

  replicas(): Iterable<ReplicaView> {
    return (this.#node.node?.broker?.partitions() ?? []) as Iterable<ReplicaView>
  }

  replica(topicId: TopicId, partition: number): ReplicaView | undefined {
    for (const replica of this.replicas()) {
      if (replica.topicId === topicId && replica.partition === partition) return replica
    }
    return undefined
  }
}
