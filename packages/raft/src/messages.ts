import type { HostPort, NodeId, Offset, QuorumEpoch, Uuid, Voter } from '@trimaran/common'
import type { HistoryName } from './history-id.ts'

/**
 * An entry in the quorum's log. `voters` and `leaderChange` are control entries, and `data` is
 * opaque to the quorum.
 */
export interface Entry {
  readonly epoch: QuorumEpoch
  readonly kind: 'data' | 'leaderChange' | 'voters'
  readonly payload: Uint8Array
}

export interface VoterSet {
  readonly voters: readonly Voter[]
  /**
   * Voters removed because they lost their disk. They rejoin automatically, unlike voters removed
   * by an operator.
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
  /**
   * The ID of the sender's quorum history, which is one bootstrap of the quorum and everything
   * committed since. Empty if it has none yet. A node with metadata format 1 sends null.
   */
  readonly history: HistoryName | null
  /**
   * The sender's log lists the receiver as a voter with a directory id, so the receiver once
   * belonged to that history.
   */
  readonly isReceiverKnownVoter: boolean
  /** Set by a voter when it announces itself. */
  readonly committed?: CommittedPosition | null
}

/** The end of a node's committed entries, with the epoch and the leader process of the last one. */
export interface CommittedPosition extends SnapshotId {
  readonly incarnationId: Uuid | null
}

/**
 * The messages of the KRaft variant of Raft, in which followers and observers fetch from the leader
 * (KIP-595, KIP-630, KIP-853, KIP-996, KIP-1166).
 */
export type MessageBody =
  /**
   * The response to a request from a node with a different history, or none. A leader also
   * sends it to a non-voter that connects.
   */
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
      /** Needed because the candidate's log may predate that leader becoming a voter. */
      readonly leaderAddress: HostPort | null
      /** The vote does not count if the log has a different directory id for this voter. */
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
      /**
       * Unique to each request, so that the follower can ignore responses to older ones. A negative
       * id requests committed entries from another follower (`peer-fetch.ts`).
       */
      readonly fetchId: number
      readonly epoch: QuorumEpoch
      readonly replicaDirectoryId: Uuid | null
      /** The follower's durable end offset: everything below is acknowledged. */
      readonly fetchOffset: Offset
      readonly lastFetchedEpoch: QuorumEpoch
      /** The incarnation id of that epoch's leader, if the follower's log records it. */
      readonly lastFetchedIncarnationId: Uuid | null
      /** See `RaftConfig`. A node of format 1 sends 0. */
      readonly formatVersion: number
      /**
       * The follower's high watermark. The leader responds immediately if its own is higher
       * (KIP-1166).
       */
      readonly highWatermark: Offset
    }
  | {
      readonly kind: 'fetchResponse'
      readonly fetchId: number
      readonly epoch: QuorumEpoch
      /**
       * The leader of `epoch` as far as the sender knows: the sender itself, unless `outcome` is
       * `notLeader` or this is a peer fetch.
       */
      readonly leaderId: NodeId | null
      /**
       * The leader's address, set with `notLeader`. The requester may know the addresses of only a
       * few nodes.
       */
      readonly leaderAddress: HostPort | null
      readonly outcome: 'entries' | 'diverging' | 'snapshot' | 'notLeader'
      readonly highWatermark: Offset
      readonly logStartOffset: Offset
      /** Offset of the first entry, which is the request's `fetchOffset`. */
      readonly baseOffset: Offset
      readonly entries: readonly Entry[]
      /**
       * For `diverging`: the leader's latest epoch up to the follower's last one, with its end
       * offset. For `snapshot`: the snapshot to fetch instead of entries.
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
      /** False if the node has replaced this snapshot with a newer one, or is not the leader. */
      readonly found: boolean
      readonly snapshotId: SnapshotId
      readonly position: number
      readonly sizeBytes: number
      readonly chunk: Uint8Array
    }
