import type { NodeId, QuorumEpoch } from '../cluster/ids.ts'

/** Details of an election that this node has won. Times are monotonic. */
export interface WonElection {
  /** The previous leader as far as this node knows, possibly the node itself. */
  readonly former: NodeId | null
  /**
   * Why the election was held. `silent` means that the previous leader was unresponsive.
   * `QuorumLeaderReason` in replicated-events.ts describes all values.
   */
  readonly reason: 'started' | 'linkBroken' | 'silent' | 'resigned' | 'noMajority' | 'challenged'
  readonly votes: readonly NodeId[]
  /**
   * When the quorum was last known to have a leader; null if it had none since the node's start.
   */
  readonly lostAtMs: number | null
  readonly wonAtMs: number
}

/**
 * A leader election or voter change, which Raft records as a control entry in the metadata log. The
 * controller copies it into the audit header (the record of who made a change, and why) of the next
 * entry that it appends. Every node derives an entry of its event journal from that header.
 */
export type QuorumChange =
  | {
      readonly kind: 'leader'
      readonly epoch: QuorumEpoch
      readonly leader: NodeId
      /** True for the quorum's first leader, which bootstrapped it. */
      readonly isFirst: boolean
      /** How the election was won. Null unless `epoch` is the current epoch. */
      readonly election: WonElection | null
    }
  | {
      readonly kind: 'voters'
      readonly voters: readonly NodeId[]
      readonly added: readonly NodeId[]
      readonly removed: readonly NodeId[]
      /**
       * `asked`: an operator requested the change. `diskLost`: a voter that lost its disk was
       * removed. `diskReplaced`: such a voter was added again with its new disk.
       */
      readonly reason: 'asked' | 'diskLost' | 'diskReplaced'
    }
