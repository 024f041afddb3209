/**
 * The input of the health rules. Collectors fill it from the Kafka protocol, from `/status` or from
 * a node's memory, without interpreting it.
 */
import type { NodeId } from '@trimaran/common'
import type { TierStatus } from '@trimaran/tiering/tier-status'

export interface HealthSnapshot {
  readonly nowMs: number
  /**
   * The node through which the cluster is observed, for example the one that serves the console.
   */
  readonly viaNodeId: NodeId | null
  readonly nodes: readonly NodeSnapshot[]
  /** Null if the cluster does not describe its quorum to the caller. */
  readonly quorum: QuorumSnapshot | null
  /** The time of the last `quorum recover`; −1 if none is known. */
  readonly quorumRecoveredAtMs: number
  readonly topics: readonly TopicSnapshot[]
}

export interface QuorumSnapshot {
  readonly voters: readonly NodeId[]
  readonly hasLeader: boolean
  /** The voters that are known not to be participating in the quorum. */
  readonly missing: readonly NodeId[]
}

/** Why the report of a node that responds is incomplete. */
export type UncheckedReason =
  | 'unauthorized'
  | 'hiddenStalls'
  | 'unsupported'
  | 'journalUnavailable'
  | 'journalTruncated'

export interface NodeSnapshot {
  readonly id: NodeId
  /** The host name that other nodes use to reach it. */
  readonly host: string | null
  readonly rack: string | null
  /**
   * Whether the node responded. Null for a node that was not queried, such as a controller without
   * a client listener.
   */
  readonly isResponsive: boolean | null
  readonly unchecked: UncheckedReason | null
  /** False if the node reports that it has no contact with a quorum leader. */
  readonly hasController: boolean
  readonly isFenced: boolean
  /** True if all of its log directories are full. */
  readonly hasFullDisk: boolean
  /** Empty or absent if the node has one log directory, or has not described them. */
  readonly logDirs?: readonly LogDirSnapshot[]
  /** Null or absent if tiered storage is disabled, or the node has not described it. */
  readonly tier?: TierStatus | null
  /** Null or absent if the node has not described its scrubber. The age is −1 before a pass. */
  readonly scrub?: {
    readonly isEnabled: boolean
    readonly isRunning: boolean
    readonly lastPassAgeMs: number
  } | null
  /** The age of the oldest write that its disk has not finished. */
  readonly diskWaitMs: number
  /** The node's own messages, as in `/status`, or the TLS or SASL error that prevented a query. */
  readonly warnings: readonly string[]
  readonly replicaProblems: readonly ReplicaProblem[]
  /** The peers that this node has failed to connect to for several seconds, and the last error. */
  readonly unreachable?: readonly {
    readonly nodeId: NodeId | null
    readonly address?: string
    readonly reason: string
  }[]
}

interface LogDirSnapshot {
  readonly path: string
  readonly id: string
  /** `online`, `full`, `exhausted`, `hung` or `offline` */
  readonly state: string
  readonly waitMs: number
}

export const isLogDirFull = ({ state }: LogDirSnapshot): boolean =>
  state === 'full' || state === 'exhausted'

export interface ReplicaProblem {
  readonly topic: string
  readonly partition: number
  /**
   * `corrupt`: the log is corrupt, unreadable or incomplete. `quarantined`: a stray directory has
   * committed records that the partition lacks. `restored`: an operator has restored such a
   * directory. `logDirFull`: the replica is in a full directory of a node that has several.
   * `fetchStalled` and `produceStalled`: such requests keep failing, for any reason.
   * `deadLettersStalled`: a share group's records cannot be written to its dead-letter queue.
   * `deadLettersDropped`: some were recently archived without that write.
   * The rules ignore kinds that a later release adds.
   */
  readonly kind: string
  /** When the directory was quarantined or the stall began; otherwise −1. */
  readonly timeMs: number
  /** The fetch offset and last error of a stall, as in the broker's `StalledPartition`. */
  readonly offset?: number
  readonly error?: string
  /** The share group of a dead-letter stall. Empty if the caller may not describe it. */
  readonly group?: string
}

export interface MirrorSnapshot {
  readonly state: string
  readonly sourceClusterId: string
  /** An unfinished promotion or return, with the arguments of its `trimaran mirror` command. */
  readonly cutover?: { readonly command: string; readonly isRunning: boolean } | null | undefined
  /** The kinds of items that need attention, if a copier stores its inventory with this topic. */
  readonly inventory?:
    | readonly {
        readonly kind: string
        readonly differenceCount: number
        readonly isOutdated: boolean
      }[]
    | undefined
}

/**
 * A cutover is running if any broker receives its heartbeats, as one may just have started. Only
 * one broker has the inventory.
 */
export function mergeMirrorReports(
  newest: MirrorSnapshot,
  reports: readonly (MirrorSnapshot | null)[],
): MirrorSnapshot {
  const { cutover } = newest
  const inventory = reports.find(each => each?.inventory?.length)?.inventory
  if (!cutover) return inventory ? { ...newest, inventory } : newest
  const isRunning = reports.some(each => each?.cutover?.isRunning)
  return { ...newest, cutover: { ...cutover, isRunning } }
}

export interface TopicSnapshot {
  readonly name: string
  readonly mirror?: MirrorSnapshot | undefined
  /** Null if the caller may not describe the topic's configuration. */
  readonly minInSync: number | null
  readonly partitions: readonly PartitionSnapshot[]
}

export interface PartitionSnapshot {
  readonly partition: number
  /** −1 without a leader. */
  readonly leader: NodeId
  readonly replicas: readonly NodeId[]
  readonly isr: readonly NodeId[]
  /** The replicas that a reassignment is adding. */
  readonly addingReplicas?: readonly NodeId[]
  /** The replicas in an offline log directory. It may include those of fenced nodes. */
  readonly offlineReplicas?: readonly NodeId[]
  /** The leader's own report, for callers that are not authorized to read `minInSync`. */
  readonly isReportedUnderMinIsr?: boolean
  /** Why the controller elects no leader, as last reported to each replica (`ElectionBlocker`). */
  readonly electionBlockers?: readonly {
    readonly reason: string
    readonly nodes: readonly NodeId[]
  }[]
}

/**
 * Returns true if a node with this Raft role is in contact with a leader. The leader id is not
 * enough, because a candidate still reports its last leader.
 */
export const knowsQuorumLeader = (role: string): boolean => role === 'leader' || role === 'follower'

interface NodeReport {
  readonly quorum: { readonly role: string }
  readonly metadataOffset: number
}

/** Picks the node whose metadata to trust. An isolated node responds too, with stale metadata. */
export const mostCurrentReport = <Report extends NodeReport>(
  reports: readonly Report[],
): Report | undefined =>
  reports.toSorted(
    (a, b) =>
      Number(knowsQuorumLeader(b.quorum.role)) - Number(knowsQuorumLeader(a.quorum.role)) ||
      b.metadataOffset - a.metadataOffset,
  )[0]
