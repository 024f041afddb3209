/** The facts of the events that one node sees and keeps. */
import type { LeaderEpoch, NodeId, Offset, ProducerId } from './ids.ts'
import type { QuorumFacts } from './replicated-events.ts'

export interface DiskFacts {
  /** The three sizes are null if the volume does not tell them. */
  readonly totalBytes: number | null
  readonly usableBytes: number | null
  /** Producers are refused below this many usable bytes. */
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
  /** A member has joined again, as it does when its subscription or the partitions of a topic change. */
  | 'rejoined'
  /** A member of a consumer group or a share group has subscribed to other topics. */
  | 'subscriptionChanged'
  /** A topic that such a group subscribes to was created, grown or deleted. */
  | 'topicsChanged'
  /** Most members of a consumer group now ask for another assignor. */
  | 'assignorChanged'
  /** A member of a consumer group did not give partitions up within its `max.poll.interval.ms`. */
  | 'revocationTimeout'
  /** The group has changed its type while its partitions were on the move. */
  | 'converted'
  /** A static member has come back. */
  | 'replaced'
  /** The member did not join again within its rebalance timeout, which is its `max.poll.interval.ms`. */
  | 'joinTimeout'
  | 'syncTimeout'
  | 'groupFull'
  /** The coordinator could not store the generation or its assignment. */
  | 'notStored'
  /** The coordinator has taken the group over in the middle of a rebalance. */
  | 'coordinatorMoved'

export interface RebalanceFacts {
  /** The group's protocol, as ListGroups names it: `classic`. */
  readonly type: string
  readonly generation: number
  readonly members: number
  readonly reason: RebalanceReason
  /** The member that the reason is about. */
  readonly member: GroupMemberFacts | null
  /** The client's own words (KIP-800). */
  readonly clientReason: string | null
}

export interface ChangedSetting {
  readonly key: string
  /** Null if the setting was not given. */
  readonly from: string | null
  readonly to: string | null
}

/** `about.nodes` is the node whose state the event tells: the teller, or for `peer.*` its peer. */
export interface LocalFacts extends QuorumFacts {
  'node.started': {
    readonly version: string
    /** How the process before has ended: `killed` is without a last word, `unknown` without a journal. */
    readonly previous: 'stopped' | 'died' | 'killed' | 'unknown'
    readonly previousVersion: string | null
    /** The numbers and switches that differ from the start before. It is null for a reader who may not see settings. */
    readonly changedSettings: readonly ChangedSetting[] | null
  }
  'node.stopping': Record<never, never>
  'node.stopped': Record<never, never>
  /** `code` is that of a ClusterError, or the error's class. The message may name any file, so not every reader gets it. */
  'node.died': { readonly code: string; readonly error: string | null }
  /** The process stood still for `cost.pauseMs`. `time` is when it went on. */
  'node.paused': Record<never, never>

  /** The link broke, and a dial failed. `isRefused`: the peer's machine answered that nothing listens there. */
  'peer.gone': { readonly isRefused: boolean }
  /** Dials have failed for five seconds. */
  'peer.unreachable': { readonly reason: string }
  'peer.back': { readonly awayMs: number }
  /** This node has known no leader of the quorum for longer than an election takes. */
  'quorum.lost': { readonly voters: readonly NodeId[] }
  /** Ends `quorum.lost`. */
  'quorum.found': { readonly leader: NodeId }

  /** Told at each halving of the room. `fullInMs` follows from the time since the halving before. */
  'disk.low': DiskFacts & { readonly fullInMs: number | null }
  /** `full` refuses producers, `exhausted` also commits. */
  'disk.full': DiskFacts & { readonly state: 'full' | 'exhausted' }
  /** Ends `disk.full`, or `disk.low`. */
  'disk.freed': DiskFacts & { readonly was: 'low' | 'full' }
  'disk.slow': { readonly doing: string; readonly waitMs: number }
  /** Ends `disk.slow`. */
  'disk.recovered': { readonly slowMs: number }
  /** An I/O operation has been pending for `replica.lag.time.max.ms`. */
  'disk.hung': { readonly doing: string; readonly waitMs: number }
  /** Ends `disk.hung`. */
  'disk.resumed': { readonly hungMs: number }
  /** A read, a request or a deletion has met a storage error. Repeats are rate-limited. */
  'storage.error': {
    readonly reason: 'read' | 'corrupt' | 'offline' | 'missingFile'
    readonly code: string | null
  }

  /** A leader refuses produce requests for partitions of one topic. `cost.refusedRequests` grows while that lasts. */
  'writes.refused': {
    readonly reason: 'tooFewInSync' | 'diskFull'
    readonly inSync: number
    /** Null for a reader who may not see the topic's settings. */
    readonly required: number | null
    /** The node whose disk is full. */
    readonly fullNode: NodeId | null
  }
  /** With `leaderMoved` this node refuses nothing any more, but the next leader may. */
  'writes.resumed': { readonly reason: 'enoughInSync' | 'diskFreed' | 'leaderMoved' }

  /** A follower has cut its log from `from` back to `to`. `cost.lostRecords` of the `records` had been committed. */
  'log.truncated': {
    /** Its log differed from the leader's, ended before the leader's began, or may have missed a compacted deletion. */
    readonly reason: 'diverged' | 'behind' | 'compacted'
    readonly leader: NodeId
    readonly leaderEpoch: LeaderEpoch
    readonly from: Offset
    readonly to: Offset
    readonly records: number
    /** This node had acknowledged up to this many of the uncommitted `records` with acks=1. */
    readonly acknowledgedRecords?: number
  }
  /** `corrupt` is found by a read, and the replica serves what is whole. `offline` serves nothing. */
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
  /** A damaged replica is set aside and copied anew from its leader. */
  'replica.reset': Record<never, never>
  /** The unreadable records of a replica can be read again, or have left the log. */
  'replica.readable': Record<never, never>
  /** A replica leads without records that it had. `cost.lostRecords` counts their offsets, if they are known. */
  'replica.salvaged': { readonly reason: 'corrupt' | 'missing' }
  /** Retention on the leader, summed for each topic and hour. `records` counts offsets. */
  'segments.deleted': {
    readonly reason: 'time' | 'size' | 'deleteRecords'
    readonly segments: number
    /** Null for a reader who may not describe the cluster. */
    readonly bytes: number | null
    readonly records: number
  }

  /** The members stop consuming. `generation` is the one that ends. */
  'group.rebalancing': RebalanceFacts
  /** The group is stable or empty again. Reason and member are those of the `group.rebalancing` that is its cause. */
  'group.rebalanced': RebalanceFacts & {
    readonly membersBefore: number
    /** The first members that were removed while the rebalance was under way. */
    readonly removed: readonly (GroupMemberFacts & { readonly reason: RebalanceReason })[]
  }
  /** This node has taken over a group with members. `partition` is the group's one of `__consumer_offsets`. */
  'group.moved': { readonly type: string; readonly members: number; readonly partition: number }
  /** A group with members has changed its type: from `classic` to `consumer`, or back. */
  'group.converted': { readonly from: string; readonly to: string; readonly members: number }
  /** A group with members has committed no progress for `idleMs`, although `lag` records of the topic wait. */
  'group.stalled': {
    readonly type: string
    readonly members: number
    readonly lag: number
    readonly idleMs: number
  }
  'group.resumed': { readonly type: string; readonly reason: 'committed' | 'empty' | 'moved' }
  /** A share group has given up on records of a partition: each was delivered `deliveryCount` times, and never accepted. */
  'share.archived': {
    readonly partition: number
    /** The offset of one of the records. */
    readonly offset: Offset
    readonly records: number
    readonly deliveryCount: number
  }
  /** A share group was rewound. The offsets are null if it restarts at the log start offset. */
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
  'config.override.ended': { readonly key: string }

  /** The coordinator has aborted a transaction. */
  'transaction.aborted': { readonly reason: 'timeout' | 'fenced'; readonly producerId: ProducerId }
  /** A decided transaction waits for its markers in `about.topics`. */
  'transaction.slow': { readonly producerId: ProducerId; readonly waitMs: number }
  /** An open transaction has held the last stable offset of a partition at `firstOffset` for `openMs`. */
  'transaction.hanging': {
    readonly producerId: ProducerId
    readonly firstOffset: Offset
    readonly openMs: number
  }
  /** Ends `transaction.hanging` on this node. */
  'transaction.released': {
    readonly producerId: ProducerId
    readonly reason: 'ended' | 'leaderMoved'
  }

  /** This node got the metadata between the offsets as a snapshot, so only its peers can tell their events. */
  'journal.gap': { readonly fromOffset: Offset; readonly toOffset: Offset }
}
