/** What a partition's `LeaderState` exchanges with its broker and with the controller. */
import type { BrokerEpoch, BrokerId, LeaderEpoch, Offset, PartitionEpoch } from '@trimaran/common'
import type { IsrShrinkReason } from '@trimaran/metadata'
import type { IsrState } from '../isr.ts'

/**
 * An ISR change request, which the controller accepts only if the partition is still at these
 * epochs.
 */
export interface IsrProposal {
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly newIsr: readonly { readonly brokerId: BrokerId; readonly brokerEpoch: BrokerEpoch }[]
  /** The reason for removing the first member that `newIsr` omits. */
  readonly shrinkReason?: IsrShrinkReason
  /** Replaces the recorded list. */
  readonly incompleteReplicas?: readonly BrokerId[]
}

export interface AlterPartitionResponse {
  readonly errorCode: number
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  readonly isr: readonly BrokerId[]
}

/** The fields of another broker's `BrokerImage` that a leader needs. */
export interface MemberBroker {
  readonly epoch: BrokerEpoch
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

/** Shared by all partitions that a broker leads. */
export interface LeaderContext {
  readonly selfId: BrokerId
  readonly lagTimeMaxMs: number
  /** True if acks=1 does not wait for followers, so that none ever counts as incomplete. */
  readonly acknowledgesLocally?: boolean
  /** Finds a broker in the newest metadata. */
  readonly broker: (brokerId: BrokerId) => MemberBroker | undefined
  /** True if the broker's disk is too full for the records of this partition. */
  readonly isDiskFull?: (brokerId: BrokerId) => boolean
  /**
   * True while this leader's disk reads are stalled. Followers then lag through no fault of their
   * own, and must stay in the ISR so that one can take over.
   */
  readonly areReadsStalled?: (() => boolean) | undefined
  /** Limits the high watermark while the leader has yet to sync records that need it. */
  readonly commitLimit?: (isrState: IsrState) => Offset
  /** The brokers that this leader cannot reach, although they are not fenced. */
  readonly unreachable?: {
    readonly hasSuspects: boolean
    isSuspected(brokerId: BrokerId): boolean
    /** True once it is certain that this leader is not the one that is isolated. */
    isConfirmed(brokerId: BrokerId): boolean
  }
}
