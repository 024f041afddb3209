/**
 * The interfaces between Raft and the rest of the node: storage, network, state machine and
 * configuration.
 */
import type { NodeId, Offset, QuorumEpoch, QuorumFacts, Steps, Uuid, Voter } from '@trimaran/common'
import type { HistoryName } from './history-id.ts'
import type { Entry, Message, SnapshotId } from './messages.ts'

/**
 * The election state that a voter must persist. It is durable before any response that depends on
 * it is sent.
 */
export interface DurableVote {
  readonly epoch: QuorumEpoch
  readonly votedFor: NodeId | null
  /** True once this node led `epoch`: a restarted leader never leads again in the same epoch. */
  readonly led: boolean
  /**
   * The ID of the node's quorum history, which is one bootstrap of the quorum and everything
   * committed since. Set once the node knows that the bootstrap is committed.
   */
  readonly history?: HistoryName
  /** The voter's directory ID, if it has replaced the configured one. */
  readonly directoryId?: Uuid
  /** Otherwise the configured ID at the time of this write. Earlier releases omit it. */
  readonly configuredDirectoryId?: Uuid
}

/**
 * The store's position, recorded outside the store. A store that is behind its checkpoint has lost
 * data.
 */
export interface QuorumCheckpoint {
  /** Null if the node is known to have been in a quorum, but not which one. */
  readonly history: HistoryName | null
  readonly epoch: QuorumEpoch
  readonly committedOffset: Offset
}

export interface Snapshot {
  readonly id: SnapshotId
  /** Encoded voter set as of the snapshot. */
  readonly voters: Uint8Array
  /** The state machine's own bytes. */
  readonly state: Uint8Array
}

export interface DurableState {
  readonly vote: DurableVote
  readonly snapshot: Snapshot | null
  /** Offset of the first entry: the end of the snapshot, or 0 without one. */
  readonly logStartOffset: Offset
  readonly entries: readonly Entry[]
}

/** One atomic, durable write. Every field is optional. */
export interface QuorumWrite {
  readonly vote?: DurableVote
  /** The entries at and above this offset are removed before `append` is applied. */
  readonly truncateTo?: Offset
  readonly append?: { readonly baseOffset: Offset; readonly entries: readonly Entry[] }
  /**
   * Replaces the snapshot and removes the entries below its end offset. If `truncateTo` equals that
   * offset, the snapshot replaces the entire log.
   */
  readonly snapshot?: Snapshot
}

/**
 * The store is LevelDB in production and a simulated disk in simulations. Both pass
 * `quorumStoreSuite`.
 */
export interface QuorumStore {
  /**
   * Calls `done` once the write would survive a power loss. Writes complete in order, and a failed
   * write is fatal.
   */
  write(write: QuorumWrite, done: () => void): void
}

/** The network may drop, delay, duplicate and reorder messages. */
export interface RaftNetwork {
  send(to: NodeId, message: Message): void
}

/** The replicated state machine. It receives only committed entries, each once and in order. */
export interface RaftListener {
  /**
   * `entries` are of kind `data`; `endOffset` is the offset after the last committed entry of any
   * kind. If this returns steps, the driver runs them in time slices, and calls `committed`,
   * `snapshotLoaded`, `leading`, `resigned` and `leaderChanged` only after the last one.
   */
  committed(entries: readonly CommittedEntry[], endOffset: Offset): Steps | void
  /** The snapshot replaces all state; the next entries begin at `id.endOffset`. */
  snapshotLoaded(snapshot: Snapshot): void
  /** This node leads `epoch` and has committed and applied everything before its first entry. */
  leading(epoch: QuorumEpoch): void
  /**
   * This node has stopped leading `epoch`. Its proposals that are not committed yet may be
   * committed later or be lost.
   */
  resigned(epoch: QuorumEpoch): void
  leaderChanged(epoch: QuorumEpoch, leaderId: NodeId | null): void
  /** The voter set has changed, committed or not. It includes the addresses of any new voters. */
  votersChanged?(voters: readonly Voter[]): void
  /** `RaftDriver.checkpoint` has changed. */
  checkpointChanged?(): void
  /**
   * The node has encountered another history, stopped taking part in the quorum, or changed its
   * directory id. See `RaftStatus`.
   */
  historyStatusChanged?(): void
  /**
   * `resigning` and `truncated` report journal events in the middle of a step, so they must not
   * call the driver.
   */
  resigning?(facts: QuorumFacts['controller.resigned']): void
  truncated?(facts: QuorumFacts['quorum.truncated']): void
}

export interface CommittedEntry {
  readonly offset: Offset
  readonly epoch: QuorumEpoch
  readonly payload: Uint8Array
}

export interface RaftConfig {
  readonly nodeId: NodeId
  readonly directoryId: Uuid
  /** Generated on every process start. */
  readonly incarnationId: Uuid
  /** The history ID to use if this node bootstraps the quorum. */
  readonly bootstrapHistoryId: HistoryName
  /**
   * Delay before bootstrapping, which gives an existing quorum that this node belonged to time to
   * contact it.
   */
  readonly bootstrapDelayMs: number
  /**
   * Delay before the first election if the store is a copy. It may predate the addition of voters,
   * whose leader then has time to contact this node.
   */
  readonly restoreDelayMs?: number
  /** The checkpoint found outside the store at startup, or null if there is none. */
  readonly externalCheckpoint: QuorumCheckpoint | null
  /**
   * The newest entry format that the listener can read. The leader collects it from replicas, but
   * Raft itself does not use it.
   */
  readonly formatVersion: number
  readonly electionTimeoutMs: number
  readonly fetchTimeoutMs: number
  /**
   * Added to a follower's fetch timeout if a failure detector reports unresponsive leaders, so that
   * this timeout does not preempt it.
   */
  readonly suspicionTimeoutMs?: number
  readonly electionBackoffMaxMs: number
  /**
   * Voters to write as entry 0 of an empty log; the same on every voter. Empty on a node that only
   * observes.
   */
  readonly bootstrapVoters: readonly {
    readonly nodeId: NodeId
    readonly host: string
    readonly port: number
    /** If omitted, the first directory id that the voter reports is accepted. */
    readonly directoryId?: Uuid
  }[]
  /** Nodes that an observer with an empty log queries to find the leader. */
  readonly bootstrapNodeIds: readonly NodeId[]
}
