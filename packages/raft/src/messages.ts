import type { HostPort, NodeId, Offset, QuorumEpoch, Uuid, Voter } from '@trimaran/common'
import type { HistoryName } from './history-name.ts'

/**
 * An entry of the quorum's log. The quorum writes `voters` and `leaderChange` for itself, and never looks into `data`.
 */
export interface Entry {
  readonly epoch: QuorumEpoch
  readonly kind: 'data' | 'leaderChange' | 'voters'
  readonly payload: Uint8Array
}

export interface VoterSet {
  readonly voters: readonly Voter[]
  /**
   * Voters that were taken out because their disk is lost; each may come back by itself. A voter that an operator has
   * removed is not among them.
   */
  readonly lost: readonly Voter[]
}

export interface SnapshotId {
  /** The snapshot holds the state after all entries below this offset. */
  readonly endOffset: Offset
  /** Epoch of the last entry that the snapshot covers. */
  readonly epoch: QuorumEpoch
}

export type Message = MessageBody & {
  /** The sender's history; empty while it has none. A node of format 1 sends null. */
  readonly history: HistoryName | null
  /** The sender's log names the receiver as a voter, with a directory. So the receiver has once been in that history. */
  readonly knowsReceiver: boolean
}

/**
 * These messages are KRaft's dialect of Raft: followers and observers fetch from the leader (KIP-595, KIP-630, KIP-853,
 * KIP-996, KIP-1166).
 */
export type MessageBody =
  /** Answers a request from a node of another history, or of none. */
  | { readonly kind: 'history'; readonly epoch: QuorumEpoch; readonly leaderId: NodeId | null }
  | {
      readonly kind: 'voteRequest'
      readonly epoch: QuorumEpoch
      readonly preVote: boolean
      readonly candidateDirectoryId: Uuid | null
      readonly lastEpoch: QuorumEpoch
      readonly endOffset: Offset
    }
  | {
      readonly kind: 'voteResponse'
      readonly epoch: QuorumEpoch
      readonly preVote: boolean
      readonly granted: boolean
      readonly leaderId: NodeId | null
      /** The candidate's log may be from before that leader became a voter. */
      readonly leaderAddress: HostPort | null
      /** The voter's disk. The vote does not count if the log names another disk for this voter. */
      readonly voterDirectoryId: Uuid | null
    }
  | { readonly kind: 'beginQuorumEpoch'; readonly epoch: QuorumEpoch }
  | {
      readonly kind: 'endQuorumEpoch'
      readonly epoch: QuorumEpoch
      readonly preferredSuccessors: readonly NodeId[]
    }
  | {
      readonly kind: 'fetchRequest'
      /** The id grows with each request of a follower; an answer to an older one is ignored. */
      readonly fetchId: number
      readonly epoch: QuorumEpoch
      readonly replicaDirectoryId: Uuid | null
      /** The follower's durable end offset: everything below is acknowledged. */
      readonly fetchOffset: Offset
      readonly lastFetchedEpoch: QuorumEpoch
      /** The process that led that epoch, if the follower's log says so. */
      readonly lastFetchedIncarnationId: Uuid | null
      /** See `RaftConfig`. A node of format 1 sends 0. */
      readonly formatVersion: number
      /** The follower's own high watermark. The leader answers at once if it knows a higher one (KIP-1166). */
      readonly highWatermark: Offset
    }
  | {
      readonly kind: 'fetchResponse'
      readonly fetchId: number
      readonly epoch: QuorumEpoch
      /** The leader of `epoch` as far as the sender knows: the sender itself, unless `outcome` is `notLeader`. */
      readonly leaderId: NodeId | null
      /** With `notLeader` this is the leader's address, for a node that knows only a few addresses of the cluster. */
      readonly leaderAddress: HostPort | null
      readonly outcome: 'entries' | 'diverging' | 'snapshot' | 'notLeader'
      readonly highWatermark: Offset
      readonly logStartOffset: Offset
      /** Offset of the first entry, which is the request's `fetchOffset`. */
      readonly baseOffset: Offset
      readonly entries: readonly Entry[]
      /**
       * With `diverging` this is the leader's latest epoch up to the follower's last one, and where it ends. With
       * `snapshot` it is the snapshot to fetch instead of entries.
       */
      readonly hint: SnapshotId | null
    }
  | {
      readonly kind: 'fetchSnapshotRequest'
      readonly fetchId: number
      readonly epoch: QuorumEpoch
      readonly snapshotId: SnapshotId
      readonly position: number
    }
  | {
      readonly kind: 'fetchSnapshotResponse'
      readonly fetchId: number
      readonly epoch: QuorumEpoch
      readonly leaderId: NodeId | null
      /** False if the node has replaced this snapshot by a newer one, or does not lead. */
      readonly found: boolean
      readonly snapshotId: SnapshotId
      readonly position: number
      readonly sizeBytes: number
      readonly chunk: Uint8Array
    }
