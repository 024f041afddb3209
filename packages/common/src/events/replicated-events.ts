/**
 * The payloads (`facts`) of the replicated events in the event journal, which every node derives
 * from the metadata log. `node` is the controller that made the decision. `about.nodes` is the
 * subject for `node.*`, `broker.*`, `replica.*` and `disk.*`, and otherwise the nodes named in the
 * facts.
 */
import type { NodeId, QuorumEpoch } from '../cluster/ids.ts'

export type PartitionStateName = 'nonExistent' | 'new' | 'online' | 'offline'
export type ReplicaStateName =
  | PartitionStateName
  | 'deletionStarted'
  | 'deletionSuccessful'
  | 'deletionIneligible'

/** The states that an event's partitions or replicas went through, including the first and last. */
interface PartitionStates {
  readonly partitionStates: readonly PartitionStateName[]
}
interface ReplicaStates {
  readonly replicaStates: readonly ReplicaStateName[]
}

/**
 * The client from which the principal in the event's `by` field sent the request. Absent for
 * automatic changes.
 */
export interface ClientOrigin {
  readonly client?: { readonly id: string; readonly host: string }
}

export type QuorumLeaderReason =
  /** The quorum was bootstrapped, so it had no leader before. */
  | 'founded'
  /** The new leader had found no leader since it started. */
  | 'started'
  | 'linkBroken'
  /** The previous leader was unresponsive. */
  | 'silent'
  /** The previous leader was shutting down. */
  | 'handedOver'
  /** The previous leader is no longer a voter. */
  | 'removed'
  /** The previous leader resigned or restarted without giving a reason. */
  | 'resigned'
  /**
   * The same node was the leader before, and resigned because a majority stopped fetching from it.
   */
  | 'noMajority'
  /** Another voter started an election while this one was still in contact with the leader. */
  | 'challenged'
  /**
   * The leader failed before reporting its election, and a successor found its epoch in the log.
   */
  | 'unknown'

export type FenceReason =
  | 'linkBroken'
  | 'sessionTimeout'
  /** The broker was unresponsive for much longer than usual, and failed a probe. */
  | 'silent'
  | 'controlledShutdown'
  /** A new process registered before the old one's failure was detected. */
  | 'restarted'
  /** The broker requested its own fencing. */
  | 'asked'

/**
 * Why a replica cannot stay in the ISR, as reported by its leader or by the replica itself.
 * `damaged` means that its log is corrupt.
 */
export type ReplicaFailureReason = 'lagging' | 'lostLog' | 'diskFull' | 'damaged'

/** What made the controller change the leader or the ISR of partitions. */
export type PartitionReason =
  | ReplicaFailureReason
  | 'fenced'
  | 'controlledShutdown'
  | 'restarted'
  | 'unregistered'
  | 'unfenced'
  | 'caughtUp'
  | 'logDirOffline'
  | 'logDirOnline'
  /** Brokers reported how much of the log their replicas have, for a recovery election. */
  | 'copiesReported'
  /** A new controller elected leaders for partitions that its predecessor left offline. */
  | 'newController'
  | 'rebalance'
  | 'preferredElection'
  | 'uncleanElection'
  | 'reassignment'
  | 'configChanged'
  /** Leaders on older releases do not report why they change an ISR. */
  | 'unknown'

export interface ConfigChangeFacts {
  readonly key: string
  /**
   * The old and the new value. Null means the default. Both are null for a secret, and long values
   * are truncated.
   */
  readonly from: string | null
  readonly to: string | null
  readonly isSecret: boolean
}

/** An ACL with Kafka's codes, as DescribeAcls gives it. */
export interface AclFacts {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

export interface QuotaChangeFacts {
  /**
   * The quota entity. A component is null for the default user, client id or IP, and absent if the
   * entity does not have that component.
   */
  readonly entity: {
    readonly user?: string | null
    readonly clientId?: string | null
    readonly ip?: string | null
  }
  readonly key: string
  readonly from: number | null
  readonly to: number | null
}

export interface ReplicatedFacts {
  /**
   * The controller, or its elected successor, lost contact with a node. `time` is when the link
   * broke or the last message arrived.
   */
  'node.lost': { readonly reason: 'linkBroken' | 'silent' }

  /**
   * The quorum elected a leader, and `former` is the previous one. `cost.pauseMs` is the time
   * without a leader. `votes` is empty if the reason is `unknown`.
   */
  'quorum.leader': {
    readonly leader: NodeId
    readonly epoch: QuorumEpoch
    readonly former: NodeId | null
    readonly reason: QuorumLeaderReason
    readonly votes: readonly NodeId[]
  }
  /**
   * The voter set changed, on an operator's request (`asked`) or automatically. A voter that lost
   * its disk is removed, and added again when it has caught up.
   */
  'quorum.voters': ClientOrigin & {
    readonly voters: readonly NodeId[]
    readonly added: readonly NodeId[]
    readonly removed: readonly NodeId[]
    readonly reason: 'asked' | 'diskLost' | 'diskReplaced'
  }
  /** The quorum leader became the active controller. */
  'controller.active': { readonly epoch: QuorumEpoch }

  /** A broker registered. `previous` is how its last process ended, or `none` for a new broker. */
  'broker.registered': { readonly previous: 'none' | 'clean' | 'unclean' | 'newDisk' }
  /**
   * A broker was unfenced `awayMs` after its fencing, which is null if the controller knows of no
   * earlier fencing.
   */
  'broker.unfenced': ReplicaStates & { readonly awayMs: number | null }
  /** A broker requested a controlled shutdown. */
  'broker.stopping': ReplicaStates
  /**
   * A broker was fenced. `silentMs` is the age of its last heartbeat, or null if this controller
   * received none.
   */
  'broker.fenced': ReplicaStates & {
    readonly reason: FenceReason
    readonly silentMs: number | null
    /**
     * The failure detection timeout, if the broker was fenced as unresponsive (`silent`).
     * `silentMs` then counts from the broker's last message.
     */
    readonly patienceMs?: number
  }
  /** A broker was removed from the cluster. */
  'broker.unregistered': ClientOrigin

  /**
   * A broker reported a low, full or slow disk, so that the cause is known even if the broker
   * fails. `low` is reported each time the free space halves.
   */
  'disk.reported': {
    readonly state: 'low' | 'full' | 'slow'
    /** The disk has stopped completing I/O, and the broker loses leaderships for it. */
    readonly isHung?: true
    readonly usableBytes: number | null
    readonly totalBytes: number | null
    /** How long a write to a slow disk has been pending. */
    readonly waitMs: number | null
    /** Absent for a broker with one log directory. */
    readonly logDirectory?: string
  }
  /** A broker reported a failed, missing or hung log directory. Its replicas count as down. */
  'disk.offline': { readonly logDirectory: string }
  /** A log directory is usable again. Ends `disk.offline`. */
  'disk.online': { readonly logDirectory: string }

  /**
   * The replicas of one node cannot stay in sync. The lags are maximums, or null if unknown.
   * `unreachableFrom` is the leader that removed them, if it cannot reach the node.
   */
  'replica.failing': {
    readonly reason: ReplicaFailureReason | 'unknown'
    readonly lagMs: number | null
    readonly lagRecords: number | null
    readonly unreachableFrom?: NodeId
  }
  /**
   * The replicas of one node have caught up, and the cause is neither the node's return nor a
   * reassignment.
   */
  'replica.caughtUp': Record<never, never>
  /** Replicas of deleted topics are being deleted, are deleted, or wait for their node. */
  'replica.deletion': ReplicaStates

  /**
   * The controller ran a preferred leader election. The following `partition.leader` event lists
   * the partitions.
   */
  'leaders.rebalanced': Record<never, never>
  /**
   * A client requested a leader election. With `isAutomatic`, a broker that has started reclaims
   * its leaderships.
   */
  'election.requested': ClientOrigin & {
    readonly type: 'preferred' | 'unclean'
    readonly isAutomatic?: boolean
  }

  /**
   * Partitions have a new leader. `from` is empty if they had none. `cost.pauseMs` counts from the
   * loss of the previous leader.
   */
  'partition.leader': PartitionStates & {
    readonly from: readonly NodeId[]
    readonly to: readonly NodeId[]
    readonly reason: PartitionReason
    /**
     * How the leaders were chosen. `compared`: no replica was known to be complete, so the longest
     * log won. `outOfSync`: the election was unclean, and a `records.lost` event follows.
     */
    readonly rule: 'isr' | 'elr' | 'compared' | 'outOfSync'
    /**
     * What became of the records acknowledged with acks=1. `kept`: the new leaders have them all.
     * `incomplete`: they were recorded as lacking some. `unprotected`: the previous leader may have
     * acknowledged without its followers, and without recording that. Absent if it is unknown.
     */
    readonly acksOne?: 'kept' | 'incomplete' | 'unprotected'
  }
  /** Partitions have no leader. */
  'partition.offline': PartitionStates & {
    readonly from: readonly NodeId[]
    /** The nodes that have, or may have, every committed record. */
    readonly waitsFor: readonly NodeId[]
    readonly reason: PartitionReason
    /** `copiesInDoubt` means that every replica may have lost its latest records. */
    readonly rule: 'eligibleReplicasDown' | 'allReplicasDown' | 'copiesInDoubt'
    /** The replicas that may lack records acknowledged with acks=1. */
    readonly incomplete?: readonly NodeId[]
    /** Set if every replica that was not recorded as incomplete had all of those records. */
    readonly acksOne?: 'kept'
  }
  /** Nodes left the ISR of these partitions. `inSync` is the size of the smallest resulting ISR. */
  'isr.shrunk': {
    readonly removed: readonly NodeId[]
    readonly reason: PartitionReason
    readonly inSync: number
  }
  /** Nodes joined the ISR of these partitions. */
  'isr.expanded': {
    readonly added: readonly NodeId[]
    readonly reason: PartitionReason
    readonly inSync: number
  }
  /**
   * The partitions may have lost committed records. The controller cannot count them, but the
   * `log.truncated` event of a returning replica does.
   */
  'records.lost': { readonly reason: 'uncleanElection' | 'diskLost' }

  /** Topics were created. `isAutomatic` marks auto-created and internal topics. */
  'topic.created': ClientOrigin &
    PartitionStates &
    ReplicaStates & {
      readonly partitions: number
      readonly replicationFactor: number
      readonly isAutomatic: boolean
    }
  /** Partitions were added to a topic. `about` lists the new partitions. */
  'topic.grown': ClientOrigin & { readonly from: number; readonly to: number }
  /** Topics were deleted. */
  'topic.deleted': ClientOrigin & PartitionStates
  /**
   * Dynamic configs changed. The resource `cluster` is the default for all brokers. Secret values
   * are omitted, and `changes` is null for unauthorized readers.
   */
  'config.changed': ClientOrigin & {
    readonly resource: 'topic' | 'group' | 'broker' | 'cluster'
    readonly changes: readonly ConfigChangeFacts[] | null
  }

  /** The mirror state of topics changed, for example from `mirroring` to `promoted`. */
  'mirror.changed': ClientOrigin & {
    readonly from: string
    readonly to: string
    readonly sourceClusterId: string
  }

  /** A reassignment started. It completes immediately if no data has to be copied. */
  'reassign.started': ClientOrigin & {
    readonly adding: readonly NodeId[]
    readonly removing: readonly NodeId[]
  }
  /** A reassignment was cancelled. */
  'reassign.cancelled': ClientOrigin & { readonly removed: readonly NodeId[] }
  /** A reassignment completed. */
  'reassign.completed': { readonly removed: readonly NodeId[] }

  /** ACLs were created. `acls` lists the first 20, as DescribeAcls returns them. */
  'acl.created': ClientOrigin & { readonly count: number; readonly acls: readonly AclFacts[] }
  /** ACLs were deleted. `acls` lists the first 20. */
  'acl.deleted': ClientOrigin & { readonly count: number; readonly acls: readonly AclFacts[] }
  /** SCRAM credentials changed. `users` lists the first 20. */
  'user.changed': ClientOrigin & {
    readonly count: number
    readonly users: readonly {
      readonly name: string
      readonly mechanism: string
      readonly change: 'created' | 'replaced' | 'deleted'
    }[]
  }
  /** Client quotas changed. `quotas` lists the first 20. */
  'quota.changed': ClientOrigin & {
    readonly count: number
    readonly quotas: readonly QuotaChangeFacts[]
  }
  /** Delegation tokens changed. They are only counted, because few principals may describe them. */
  'token.changed': ClientOrigin & {
    readonly change: 'created' | 'renewed' | 'removed'
    readonly count: number
  }
  /** An operator has turned a feature on (level 1) or off (0). */
  'feature.changed': ClientOrigin & { readonly name: string; readonly level: number }
  /** The metadata format was upgraded to a version that all nodes support. */
  'format.raised': { readonly version: number }
}

/**
 * Quorum events that cannot be replicated, because they occur on a node that is not the leader.
 * They are stored as local events.
 */
export interface QuorumFacts {
  /**
   * This node resigned as quorum leader. `silent` lists the voters that had not fetched recently.
   * The metadata log entries from `committedOffset` on were not committed yet.
   */
  'controller.resigned': {
    readonly epoch: QuorumEpoch
    readonly reason: 'stopping' | 'removed' | 'noMajority' | 'deposed'
    readonly silent: readonly NodeId[]
    readonly committedOffset?: number
  }
  /** This node truncated uncommitted entries from its metadata log. */
  'quorum.truncated': { readonly leader: NodeId; readonly from: number; readonly to: number }
}
