import type { BrokerEpoch, BrokerId, LeaderEpoch, NodeId, Offset, TopicId } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { Image } from '@trimaran/metadata'

/** A replica as checkers see it: a read-only view of the broker's `Partition`. */
export interface ReplicaView {
  readonly topicId: TopicId
  readonly topicName: string
  readonly partition: number
  readonly highWatermark: Offset
  /** Includes the tier. The local start offset is that of `log`. */
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  readonly lastStableOffset: Offset
  readonly leaderEpoch: LeaderEpoch
  readonly effectiveMinIsr: number
  /** The replicas must sync the records below this offset. */
  readonly syncEndOffset: Offset
  readonly config: { readonly tiering?: unknown }
  readonly failure: unknown
  readonly log: PartitionLog
  /** This is null unless the replica is the leader. */
  readonly leading: {
    readonly leaderEpoch: LeaderEpoch
    /** The latest partition epoch known to the leader, from metadata or a controller response. */
    readonly partitionEpoch: number
    /** The log end offset when the leader was elected. */
    readonly epochStartOffset: Offset
    readonly highWatermark: Offset
    readonly hasEnoughReplicas: boolean
    readonly followerProgress: readonly { brokerId: BrokerId; logEndOffset: Offset }[]
    readonly isrState:
      | { readonly kind: 'committed'; readonly isr: ReadonlySet<BrokerId> }
      | {
          readonly kind: 'pendingIncomplete'
          readonly isr: ReadonlySet<BrokerId>
          readonly incomplete: readonly BrokerId[]
        }
      | {
          readonly kind: 'pendingShrink'
          readonly isr: ReadonlySet<BrokerId>
          readonly removing: ReadonlySet<BrokerId>
        }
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
  /** Incremented each time the node starts. */
  readonly incarnation: number
  readonly image: Image
  /** -1 if the node is not registered or is not a broker. */
  readonly brokerEpoch: BrokerEpoch
  /** The node's own wall clock, which may be wrong. */
  readonly wallMs: number
  /** The highest value that `wallMs` has ever had. */
  readonly wallPeakMs: number
  /** An operator has removed the node's metadata log during the run. */
  readonly hasLostMetadata: boolean
  replicas(): Iterable<ReplicaView>
  replica(topicId: TopicId, partition: number): ReplicaView | undefined
}
