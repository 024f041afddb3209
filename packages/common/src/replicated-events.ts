/**
 * The facts of the events that every node derives from the metadata log. `node` is the controller that decided.
 * `about.nodes` is the subject of `node.*`, `broker.*`, `replica.*` and `disk.*`, and else the nodes that the facts name.
 */
import type { NodeId, QuorumEpoch } from './ids.ts'

export type PartitionStateName = 'nonExistent' | 'new' | 'online' | 'offline'
export type ReplicaStateName =
  | PartitionStateName
  | 'deletionStarted'
  | 'deletionSuccessful'
  | 'deletionIneligible'

/** The states that the partitions or replicas of an event went through, from the one before to the one after. */
interface PartitionStates {
  readonly partitionStates: readonly PartitionStateName[]
}
interface ReplicaStates {
  readonly replicaStates: readonly ReplicaStateName[]
}

/** The connection on which `by` has asked. It is missing if the cluster acted by itself. */
export interface Asked {
  readonly client?: { readonly id: string; readonly host: string }
}

export type QuorumLeaderReason =
  /** The quorum had no leader before. */
  | 'founded'
  /** The new leader had heard of no leader since its own start. */
  | 'started'
  | 'linkBroken'
  | 'silent'
  /** The former leader was shutting down. */
  | 'handedOver'
  /** The former leader is no voter any more. */
  | 'removed'
  /** The former leader gave up, or was started again, and did not say why. */
  | 'resigned'
  /** The same node led before, and gave up because no majority fetched from it. */
  | 'noMajority'
  /** Another voter began an election while this one still heard its leader. */
  | 'challenged'
  /** The leader was gone before it could tell, and a successor has found its epoch in the log. */
  | 'unknown'

export type FenceReason =
  | 'linkBroken'
  | 'sessionTimeout'
  /** Nothing came from it for much longer than usual, and it did not answer a probe. */
  | 'silent'
  | 'controlledShutdown'
  /** A new process of the broker has registered before the old one was missed. */
  | 'restarted'
  | 'asked'

/** Why a replica cannot stay in an ISR, as its leader or the replica itself tells. */
export type ReplicaTrouble = 'lagging' | 'lostLog' | 'diskFull' | 'damaged'

/** What made the controller change the leader or the ISR of partitions. */
export type PartitionReason =
  | ReplicaTrouble
  | 'fenced'
  | 'controlledShutdown'
  | 'restarted'
  | 'unregistered'
  | 'unfenced'
  | 'caughtUp'
  /** Brokers have told what their copies hold. */
  | 'copiesReported'
  /** A new controller has elected what its predecessor left without a leader. */
  | 'newController'
  | 'rebalance'
  | 'preferredElection'
  | 'uncleanElection'
  | 'reassignment'
  | 'configChanged'
  /** A leader of an earlier release does not say why it changes an ISR. */
  | 'unknown'

export interface ConfigChangeFacts {
  readonly key: string
  /** Null stands for the default. Both are null for a secret, and long values are cut. */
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
  /** A part is null for the default, and missing if the entity does not have it. */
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
   * The controller, or the node that was elected in its place, has lost touch with a node. `time` is when the link
   * broke, or when the node was last heard.
   */
  'node.lost': { readonly reason: 'linkBroken' | 'silent' }

  /** `cost.pauseMs` is the time without a leader. `votes` is empty if the reason is `unknown`. */
  'quorum.leader': {
    readonly leader: NodeId
    readonly epoch: QuorumEpoch
    readonly former: NodeId | null
    readonly reason: QuorumLeaderReason
    readonly votes: readonly NodeId[]
  }
  /** A voter that lost its disk is removed, and added again when it has caught up. */
  'quorum.voters': Asked & {
    readonly voters: readonly NodeId[]
    readonly added: readonly NodeId[]
    readonly removed: readonly NodeId[]
    readonly reason: 'asked' | 'diskLost' | 'diskReplaced'
  }
  'controller.active': { readonly epoch: QuorumEpoch }

  /** `previous` is how the broker's process before has ended; `none` if the cluster did not know the broker. */
  'broker.registered': { readonly previous: 'none' | 'clean' | 'unclean' | 'newDisk' }
  /** `awayMs` is null for a broker that was not fenced before, as far as the controller knows. */
  'broker.unfenced': ReplicaStates & { readonly awayMs: number | null }
  /** The broker has asked for a controlled shutdown. */
  'broker.stopping': ReplicaStates
  /** `silentMs` is the age of its last heartbeat, or null if this controller has had none. */
  'broker.fenced': ReplicaStates & {
    readonly reason: FenceReason
    readonly silentMs: number | null
    /** The silence that it was allowed, if the reason is `silent`. `silentMs` then counts from its last message. */
    readonly patienceMs?: number
  }
  'broker.unregistered': Asked

  /** A broker has told the controller of its disk, so that the cause outlives it. `low` comes at each halving. */
  'disk.reported': {
    readonly state: 'low' | 'full' | 'slow'
    /** The disk has stopped completing I/O, and the broker loses leaderships for it. */
    readonly isHung?: true
    readonly usableBytes: number | null
    readonly totalBytes: number | null
    /** How long a change of a slow disk has waited. */
    readonly waitMs: number | null
  }

  /** The replicas of one node cannot stay in sync. The lags are the largest among them, or null if none is known. */
  'replica.failing': {
    readonly reason: ReplicaTrouble | 'unknown'
    readonly lagMs: number | null
    readonly lagRecords: number | null
  }
  /** The replicas of one node have caught up, and neither its return nor a reassignment explains it. */
  'replica.caughtUp': Record<never, never>
  /** Replicas of deleted topics are being deleted, are deleted, or wait for their node. */
  'replica.deletion': ReplicaStates

  /** The controller gives partitions back to their first replicas. The `partition.leader` that follows names them. */
  'leaders.rebalanced': Record<never, never>
  'election.requested': Asked & { readonly type: 'preferred' | 'unclean' }

  /** `from` is empty for partitions that had no leader. `cost.pauseMs` counts from the loss of the former leader. */
  'partition.leader': PartitionStates & {
    readonly from: readonly NodeId[]
    readonly to: readonly NodeId[]
    readonly reason: PartitionReason
    /**
     * Where the leaders come from. `compared`: no copy was sure to be whole, and the longest leads. `outOfSync`: the
     * election was unclean, and a `records.lost` follows.
     */
    readonly rule: 'isr' | 'elr' | 'compared' | 'outOfSync'
  }
  'partition.offline': PartitionStates & {
    readonly from: readonly NodeId[]
    /** The nodes that have, or may have, every committed record. */
    readonly waitsFor: readonly NodeId[]
    readonly reason: PartitionReason
    readonly rule: 'eligibleReplicasDown' | 'allReplicasDown' | 'copiesInDoubt'
  }
  /** `inSync` is the size of the smallest ISR afterwards. */
  'isr.shrunk': {
    readonly removed: readonly NodeId[]
    readonly reason: PartitionReason
    readonly inSync: number
  }
  'isr.expanded': {
    readonly added: readonly NodeId[]
    readonly reason: PartitionReason
    readonly inSync: number
  }
  /**
   * The partitions may lack committed records from now on. The controller cannot count them: the `log.truncated` of a
   * replica that returns does.
   */
  'records.lost': { readonly reason: 'uncleanElection' | 'diskLost' }

  /** `isAutomatic`: a client has named the topics before they existed, or the cluster needs them itself. */
  'topic.created': Asked &
    PartitionStates &
    ReplicaStates & {
      readonly partitions: number
      readonly replicationFactor: number
      readonly isAutomatic: boolean
    }
  /** `about` has the new partitions. */
  'topic.grown': Asked & { readonly from: number; readonly to: number }
  'topic.deleted': Asked & PartitionStates
  /** `cluster` is the default of all brokers. `changes` is null for a reader who may not see settings. */
  'config.changed': Asked & {
    readonly resource: 'topic' | 'group' | 'broker' | 'cluster'
    readonly changes: readonly ConfigChangeFacts[] | null
  }

  /** A move that needs no copying is started and completed at once. */
  'reassign.started': Asked & {
    readonly adding: readonly NodeId[]
    readonly removing: readonly NodeId[]
  }
  'reassign.cancelled': Asked & { readonly removed: readonly NodeId[] }
  'reassign.completed': { readonly removed: readonly NodeId[] }

  /**
   * These are about the cluster, and hold what DescribeAcls, DescribeUserScramCredentials and DescribeClientQuotas show.
   * A list has the first 20 of `count`.
   */
  'acl.created': Asked & { readonly count: number; readonly acls: readonly AclFacts[] }
  'acl.deleted': Asked & { readonly count: number; readonly acls: readonly AclFacts[] }
  'user.changed': Asked & {
    readonly count: number
    readonly users: readonly {
      readonly name: string
      readonly mechanism: string
      readonly change: 'created' | 'replaced' | 'deleted'
    }[]
  }
  'quota.changed': Asked & { readonly count: number; readonly quotas: readonly QuotaChangeFacts[] }
  /** Delegation tokens are only counted, since few may know of them. */
  'token.changed': Asked & {
    readonly change: 'created' | 'renewed' | 'removed'
    readonly count: number
  }
  /** An operator has turned a feature on (level 1) or off (0). */
  'feature.changed': Asked & { readonly name: string; readonly level: number }
  /** All nodes read this format of the metadata. */
  'format.raised': { readonly version: number }
}

/** What the quorum cannot replicate, because it happens to a node that does not lead. These are local events. */
export interface QuorumFacts {
  /** `silent` has the voters that had not fetched lately. */
  'controller.resigned': {
    readonly epoch: QuorumEpoch
    readonly reason: 'stopping' | 'removed' | 'noMajority' | 'deposed'
    readonly silent: readonly NodeId[]
  }
  /** This node has dropped entries of the metadata log that were never committed. */
  'quorum.truncated': { readonly leader: NodeId; readonly from: number; readonly to: number }
}
