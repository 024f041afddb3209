import type { BrokerEpoch, BrokerId, LeaderEpoch, NodeId, Offset, TopicId } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { Image } from '@trimaran/metadata'

/** A replica as checkers see it: a read-only view of the broker's `Partition`. */
export interface ReplicaView {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
  readonly highWatermark: Offset
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly lastStableOffset: Offset
  readonly leaderEpoch: LeaderEpoch
  readonly effectiveMinIsr: number
  readonly fsyncsBeforeAck: boolean
  readonly failure: unknown
  readonly log: PartitionLog
  /** This is null unless the replica is the leader. */
  readonly leading: {
    readonly leaderEpoch: LeaderEpoch
    /** The newest partition epoch that the leader knows, from the metadata or from a response of the controller. */
    readonly partitionEpoch: number
    /** The log’s end at the election. */
    readonly epochStartOffset: Offset
    readonly highWatermark: Offset
    readonly hasEnoughReplicas: boolean
    readonly isrState:
      | { readonly kind: 'committed'; readonly isr: ReadonlySet<BrokerId> }
      | { readonly kind: 'pendingShrink'; readonly isr: ReadonlySet<BrokerId> }
      | {
          readonly kind: 'pendingExpand'
          readonly isr: ReadonlySet<BrokerId>
          readonly adding: BrokerId
        }
  } | null
}

/** A running node, as checkers see it. */
export interface NodeView {
  readonly id: NodeId
  /** The incarnation grows with every start. */
  readonly incarnation: number
  readonly image: Image
  /** The epoch is -1 if the node is not registered or is no broker. */
  readonly brokerEpoch: BrokerEpoch
  /** The node's own wall clock, which may be wrong. */
  readonly wallMs: number
  /** The latest time that this clock has ever shown. */
  readonly wallPeakMs: number
  replicas(): Iterable<ReplicaView>
  replica(topicId: TopicId, partition: number): ReplicaView | undefined
}
