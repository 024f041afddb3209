import type { NodeId, QuorumEpoch } from './ids.ts'

/** Details of an election that this node has won. Times are monotonic. */
export interface WonElection {
  /** The last leader known to the node, possibly the node itself. */
  readonly former: NodeId | null
  /** `silent` means that the previous leader was unresponsive. */
  readonly reason: 'started' | 'linkBroken' | 'silent' | 'resigned' | 'noMajority' | 'challenged'
  readonly votes: readonly NodeId[]
  /**
   * When the quorum was last known to have a leader; null if it had none since the node's start.
   */
  readonly lostAtMs: number | null
  readonly wonAtMs: number
}

/**
 * A control entry written by the quorum itself. The controller copies it into the event metadata of
 * its next batch, from which the journal derives an event.
 */
export type QuorumChange =
  | {
      readonly kind: 'leader'
      readonly epoch: QuorumEpoch
      readonly leader: NodeId
      readonly isFirst: boolean
      /** Null unless this is the current epoch. */
      readonly election: WonElection | null
    }
  | {
      readonly kind: 'voters'
      readonly voters: readonly NodeId[]
      readonly added: readonly NodeId[]
      readonly removed: readonly NodeId[]
      /** `asked` means that an operator requested the change. */
      readonly reason: 'asked' | 'diskLost' | 'diskReplaced'
    }
