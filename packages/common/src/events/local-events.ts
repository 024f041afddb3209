/**
 * The payloads (`facts`) of local events in the event journal. A local event is stored only on the
 * node that observed it, and is not replicated.
 */
import type { LeaderEpoch, NodeId, Offset, ProducerId } from '../cluster/ids.ts'
import type { QuorumFacts } from './replicated-events.ts'

/** Names the affected log directory. The field is absent on a node with one log directory. */
interface LogDirFacts {
  readonly logDirectory?: string
}

export interface DiskFacts {
  /** The three sizes are null if the file system does not report them. */
  readonly totalBytes: number | null
  readonly usableBytes: number | null
  /** Produce requests are rejected when usable space falls below this. */
  readonly reserveBytes: number | null
}

export interface GroupMemberFacts {
  readonly memberId: string
  readonly clientId: string
  readonly clientHost: string
  readonly groupInstanceId: string | null
}

export type RebalanceReason =
  | 'joined'
  | 'left'
  | 'sessionExpired'
  /** A member rejoined, for example because its subscription or a topic's partitions changed. */
  | 'rejoined'
  /** A member of a consumer group or a share group has subscribed to other topics. */
  | 'subscriptionChanged'
  /**
   * A topic that a consumer group or share group subscribes to was created, expanded or deleted.
   */
  | 'topicsChanged'
  /** Most members of a consumer group request another assignor, or a `streams.*` config changed. */
  | 'assignorChanged'
  /** A member of a consumer group did not revoke partitions within its `max.poll.interval.ms`. */
  | 'revocationTimeout'
  /** The group was converted between `classic` and `consumer` while its assignment was changing. */
  | 'converted'
  /** A static member restarted. */
  | 'replaced'
  /** The member did not rejoin within its rebalance timeout (`max.poll.interval.ms`). */
  | 'joinTimeout'
  | 'syncTimeout'
  | 'groupFull'
  /** The coordinator could not store the generation or its assignment. */
  | 'notStored'
  /** The coordinator took over the group in the middle of a rebalance. */
  | 'coordinatorMoved'

export interface RebalanceFacts {
  /** The group's protocol, as ListGroups names it: `classic`. */
  readonly type: string
  readonly generation: number
  readonly members: number
  readonly reason: RebalanceReason
  /** The member that triggered the rebalance. */
  readonly member: GroupMemberFacts | null
  /** The reason supplied by the client (KIP-800). */
  readonly clientReason: string | null
}

/** The measurements of an event loop stall. */
export interface StallFacts {
  readonly reason: 'job' | 'otherWork' | 'garbageCollection' | 'cpuStarvation' | 'notRunning'
  readonly durationMs: number
  /** The job that was running for most of the stall. A request has the name of its API. */
  readonly job: string | null
  /** The client that requested that job. */
  readonly client?: { readonly id: string; readonly host: string }
  /** The CPU time of the event loop's thread. */
  readonly cpuMs: number
  /** How long that thread was runnable, but had no CPU. Null outside Linux. */
  readonly cpuWaitMs: number | null
  readonly gcMs: number
  readonly majorPageFaults: number
}

export interface ChangedSetting {
  readonly key: string
  /** Null if the config was not set. */
  readonly from: string | null
  readonly to: string | null
}

/**
 * `about.nodes` is the node that the event describes: the reporting node or, for `peer.*`, its
 * peer.
 */
export interface LocalFacts extends QuorumFacts {
  /**
   * The node started. `previous` is how its last process ended: `stopped`, `died`, `killed` or
   * `unknown`. `changedSettings` covers only numeric and boolean configs.
   */
  'node.started': {
    readonly version: string
    /**
     * How the previous process ended. `died` means that it exited on an error, `killed` that it
     * recorded no final event, and `unknown` that there is no earlier journal.
     */
    readonly previous: 'stopped' | 'died' | 'killed' | 'unknown'
    readonly previousVersion: string | null
    /**
     * The numeric and boolean configs that changed since the previous start. Null for readers that
     * may not describe configs.
     */
    readonly changedSettings: readonly ChangedSetting[] | null
    /** The previous process synced every `acks=all` write that it committed as a leader. */
    readonly hadSyncedWrites?: true
  }
  /** A graceful shutdown began. */
  'node.stopping': Record<never, never>
  /** A graceful shutdown completed. */
  'node.stopped': Record<never, never>
  /**
   * The node exited on an error. `code` is a ClusterError code or the error's class. `error` can
   * name any file, so access to it is restricted. `internalError` marks a bug in Trimaran.
   */
  'node.died': {
    readonly code: string
    readonly error: string | null
    readonly internalError?: true
  }
  /**
   * The node caught an unexpected exception in `place`, and continued. `code` is the error's class.
   * `error` can contain user data, so access to it is restricted.
   */
  'node.internalError': {
    readonly place: string
    readonly code: string
    readonly error: string | null
  }
  /** The process was paused for `cost.pauseMs`, more than a second. `time` is when it resumed. */
  'node.paused': Record<never, never>
  /**
   * The event loop stalled for 25 ms or more, until `time`. `reason` is `job`, `otherWork`,
   * `garbageCollection`, `cpuStarvation` or `notRunning`. Stalls under a second are rate-limited.
   */
  'node.stalled': StallFacts

  /** A link broke and reconnecting failed. `isRefused` means ECONNREFUSED. */
  'peer.gone': { readonly isRefused: boolean }
  /**
   * A peer has been unreachable at `address` for five seconds. `isUnfenced` means that the node has
   * a controller, which has not fenced that broker.
   */
  'peer.unreachable': {
    readonly reason: string
    readonly address?: string
    readonly isUnfenced?: boolean
  }
  /**
   * The link to a peer was restored after `awayMs` of downtime. `isSameProcess` compares the peer's
   * incarnation ids, and is absent if there was no earlier link.
   */
  'peer.back': { readonly awayMs: number; readonly isSameProcess?: boolean }
  /** The node has known no quorum leader for 2 to 3 s, or for 10 s after startup. */
  'quorum.lost': { readonly voters: readonly NodeId[] }
  /** The node knows a quorum leader again. Ends `quorum.lost`. */
  'quorum.found': { readonly leader: NodeId }

  /**
   * The disk is filling steadily, or free space fell to four or two times the disk reserve.
   * `fullInMs` is the estimated time until producers are rejected. A later event revises it.
   */
  'disk.low': LogDirFacts & DiskFacts & { readonly fullInMs: number | null }
  /**
   * The disk is full. The state `full` rejects produce requests, and `exhausted` also rejects
   * offset commits.
   */
  'disk.full': LogDirFacts & DiskFacts & { readonly state: 'full' | 'exhausted' }
  /** The disk has space again, or has stopped filling. Ends `disk.full` or `disk.low`. */
  'disk.freed': LogDirFacts & DiskFacts & { readonly was: 'low' | 'full' }
  /** A write operation has been pending for a second. `doing` names the operation. */
  'disk.slow': LogDirFacts & { readonly doing: string; readonly waitMs: number }
  /** No write operation has been slow for 10 s. Ends `disk.slow`. */
  'disk.recovered': LogDirFacts & { readonly slowMs: number }
  /**
   * An I/O operation has been pending for `replica.lag.time.max.ms`. `isSecondary` marks a log
   * directory after the first, which affects only its own replicas.
   */
  'disk.hung': LogDirFacts & {
    readonly doing: string
    readonly waitMs: number
    readonly isSecondary?: true
  }
  /** The pending I/O completed. Ends `disk.hung`. */
  'disk.resumed': LogDirFacts & { readonly hungMs: number }
  /** A log directory failed, or was unusable at startup. It is offline until the node restarts. */
  'disk.failed': {
    readonly logDirectory: string
    readonly directoryId: string
    readonly code: string
  }
  /** Replicas moved to another log directory of the same node. */
  'replica.moved': {
    readonly sourceDirectory: string
    readonly logDirectory: string
    readonly bytes: number
  }
  /** A move to another log directory failed, and is not retried. */
  'replica.moveFailed': {
    readonly sourceDirectory: string
    readonly logDirectory: string
    readonly code: string
  }
  /** A read, request or deletion hit a storage error. Emitted once a minute per topic and cause. */
  'storage.error': {
    readonly reason: 'read' | 'corrupt' | 'offline' | 'missingFile'
    readonly code: string | null
  }

  /**
   * A leader rejects produce requests for a topic because of too few in-sync replicas or a full
   * disk. `cost.refusedRequests` counts them.
   */
  'writes.refused': {
    readonly reason: 'tooFewInSync' | 'diskFull'
    readonly inSync: number
    /** Null for readers that may not describe the topic's configs. */
    readonly required: number | null
    /** The node whose disk is full. */
    readonly fullNode: NodeId | null
  }
  /**
   * The node no longer rejects writes. After `leaderMoved`, the new leader may still reject them.
   */
  'writes.resumed': { readonly reason: 'enoughInSync' | 'diskFreed' | 'leaderMoved' }

  /**
   * Fetch or produce requests have failed or waited for `request.stalled.after.ms`. `error` and
   * `stalledMs` are those of the oldest stall.
   */
  'requests.stalled': {
    readonly operation: 'fetch' | 'produce'
    readonly error: string
    readonly stalledMs: number
  }
  /** The requests succeed again, or clients have stopped sending them. Ends `requests.stalled`. */
  'requests.resumed': { readonly operation: 'fetch' | 'produce' }

  /** An in-sync follower has been too slow for `acks=1` to wait for it, for at least 10 s. */
  'replica.slow': { readonly waitMs: number }
  /** Writes with `acks=1` wait for the follower again. Ends `replica.slow`. */
  'replica.recovered': { readonly slowMs: number }
  /** A follower truncated its log. `cost.lostRecords` of the `records` had been committed. */
  'log.truncated': {
    /**
     * The log diverged from the leader's, ended before the leader's start offset, or may have
     * missed a compacted tombstone.
     */
    readonly reason: 'diverged' | 'behind' | 'compacted'
    readonly leader: NodeId
    readonly leaderEpoch: LeaderEpoch
    readonly from: Offset
    readonly to: Offset
    readonly records: number
    /** This node had acknowledged up to this many of the uncommitted `records` with acks=1. */
    readonly acknowledgedRecords?: number
  }
  /**
   * A log is corrupt, unreadable or missing. A `corrupt` replica still serves its intact records if
   * its log could be opened. An `offline` replica serves nothing.
   */
  'replica.damaged': {
    readonly reason:
      | 'corrupt'
      | 'unreadable'
      | 'offline'
      | 'missingDirectory'
      | 'missingStart'
      | 'missingEnd'
    readonly code: string | null
  }
  /** A corrupt replica was quarantined and is being rebuilt from its leader. */
  'replica.reset': Record<never, never>
  /** The unreadable records of a replica can be read again, or have left the log. */
  'replica.readable': Record<never, never>
  /**
   * A replica is the leader despite lost records. `cost.lostRecords` counts their offsets, if
   * known. With `isTiered`, it has every uploaded record, and there may have been no later ones.
   */
  'replica.salvaged': { readonly reason: 'corrupt' | 'missing'; readonly isTiered?: true }
  /**
   * Retention deleted segments on the leader. Summed per topic and hour; `records` counts offsets.
   */
  'segments.deleted': {
    readonly reason: 'time' | 'size' | 'deleteRecords'
    /** 0 for a tiered topic, whose objects are deleted later. */
    readonly segments: number
    /** Null for a tiered topic, and for a reader who may not describe the cluster. */
    readonly bytes: number | null
    readonly records: number
  }

  /**
   * An operation of tiered storage keeps failing. `ownership` with the reason `notOwner` means that
   * another cluster uses the same key prefix in the bucket.
   */
  'tier.failing': { readonly operation: string; readonly reason: string }
  /** The operation has succeeded, or this node no longer attempts it. Ends `tier.failing`. */
  'tier.recovered': { readonly operation: string; readonly failedMs: number }

  /** A rebalance began. `generation` is the generation that ends. */
  'group.rebalancing': RebalanceFacts
  /**
   * The group is stable or empty again. `reason` and `member` are those of the preceding
   * `group.rebalancing`.
   */
  'group.rebalanced': RebalanceFacts & {
    readonly membersBefore: number
    /** The first few members that were removed during the rebalance. */
    readonly removed: readonly (GroupMemberFacts & { readonly reason: RebalanceReason })[]
  }
  /**
   * This node became the coordinator of a non-empty group. `partition` is the group's partition of
   * `__consumer_offsets`.
   */
  'group.moved': { readonly type: string; readonly members: number; readonly partition: number }
  /** A non-empty group changed its type between `classic` and `consumer`. */
  'group.converted': { readonly from: string; readonly to: string; readonly members: number }
  /**
   * A streams group cannot run. `reason` is `missingSourceTopics`, `incorrectlyPartitionedTopics`,
   * `missingInternalTopics` (their creation failed) or `formatUpgrade`. `detail` is what its
   * members are told, and requires READ on the group.
   */
  'group.notReady': { readonly reason: string; readonly detail: string | null }
  /** A non-empty group has committed no progress for `idleMs`, despite a lag of `lag` records. */
  'group.stalled': {
    readonly type: string
    readonly members: number
    readonly lag: number
    readonly idleMs: number
  }
  /**
   * The group committed progress, has nothing left to read, became empty or changed its
   * coordinator. Ends `group.stalled`.
   */
  'group.resumed': { readonly type: string; readonly reason: 'committed' | 'empty' | 'moved' }
  /** A share group archived records at its delivery limit. `offset` identifies one of them. */
  'share.archived': {
    readonly partition: number
    /** The offset of one of the records. */
    readonly offset: Offset
    readonly records: number
    readonly deliveryCount: number
  }
  /**
   * A share group was rewound after `logTruncated` or `stateLost`. The offsets are null if it
   * restarts at the log start offset.
   */
  'share.reset': {
    readonly reason: 'logTruncated' | 'stateLost'
    readonly fromOffset: Offset | null
    readonly toOffset: Offset | null
  }

  /** A value in the node's configuration has no effect. Secret values are `[hidden]`. */
  'config.overridden': {
    readonly key: string
    readonly configured: string
    readonly effective: string
    /** Where the effective value comes from, as a noun phrase. */
    readonly source: string
    readonly remedy: string
  }
  /** The configured value is in effect again. */
  'config.override.ended': { readonly key: string }

  /** The coordinator has aborted a transaction. */
  'transaction.aborted': { readonly reason: 'timeout' | 'fenced'; readonly producerId: ProducerId }
  /** A decided transaction waits for its markers in `about.topics`. */
  'transaction.slow': { readonly producerId: ProducerId; readonly waitMs: number }
  /**
   * An open transaction has held the last stable offset of a partition at `firstOffset` for
   * `openMs`.
   */
  'transaction.hanging': {
    readonly producerId: ProducerId
    readonly firstOffset: Offset
    readonly openMs: number
  }
  /** The transaction no longer blocks the last stable offset on this node. */
  'transaction.released': {
    readonly producerId: ProducerId
    readonly reason: 'ended' | 'leaderMoved'
  }

  /** The node received this metadata range as a snapshot, so only its peers have the events. */
  'journal.gap': { readonly fromOffset: Offset; readonly toOffset: Offset }
}
