import type { NodeId, QuorumEpoch } from './ids.ts'

/** What a node knows of the election that it has won. Times are monotonic. */
export interface WonElection {
  /** The last leader that the node has heard, or was itself. */
  readonly former: NodeId | null
  readonly reason: 'started' | 'linkBroken' | 'silent' | 'resigned' | 'noMajority' | 'challenged'
  readonly votes: readonly NodeId[]
  /** When the quorum was last known to have a leader; null if it had none since the node's start. */
  readonly lostAtMs: number | null
  readonly wonAtMs: number
}

/** An entry that the quorum has written for itself. The controller tells it in its next stamp. */
export type QuorumChange =
  | {
      readonly kind: 'leader'
      readonly epoch: QuorumEpoch
      readonly leader: NodeId
      readonly isFirst: boolean
      /** Null unless it is the present epoch. */
      readonly election: WonElection | null
    }
  | {
      readonly kind: 'voters'
      readonly voters: readonly NodeId[]
      readonly added: readonly NodeId[]
      readonly removed: readonly NodeId[]
      readonly reason: 'asked' | 'diskLost' | 'diskReplaced'
    }
