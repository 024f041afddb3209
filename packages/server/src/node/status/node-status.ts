import { partitionKey, zeroUuid, scanInSteps, type Steps } from '@trimaran/common'
import type {
  BrokerId,
  Clock,
  ClusterEvent,
  DiskState,
  HostPort,
  NodeId,
  Offset,
  TopicId,
  Voter,
} from '@trimaran/common'
import type { TierStatus } from '@trimaran/tiering/tier-status'
import type {
  Broker,
  CutoverStatus,
  InventoryFinding,
  HostedPartition,
  IncompleteReplica,
  LifecycleState,
  ReplicationStatus,
  StrayStatus,
  DeadLetterDrop,
  DeadLetterStall,
  StalledPartition,
} from '@trimaran/broker'
import { sortedTopics } from '@trimaran/broker'
import type { ControllerRequests, ElectionBlocker, Image, QuorumReplica } from '@trimaran/metadata'
import {
  isInOfflineLogDir,
  isMigrating,
  type PartitionImage,
  type TopicImage,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { RaftDriver, RaftStatus } from '@trimaran/raft'
import { explainCorruptLeader, leaderlessLines } from '../../diagnostics.lazy.ts'
import { type Wait, unmetConditionText } from '../../readiness/unmet-conditions.ts'
import type { LinkStatus, UnreachablePeer } from '@trimaran/transport/rpc/peer-links'
import type { LogDirMonitor, LogDirStatus, StartupFailure } from '../disks/log-dir-monitor.ts'
import type { NodeConfig } from '../node-options.ts'
import type { ClusterNode } from '../../node.ts'
import { type ScannedSources, scanStatusSources } from './status-scan.ts'

/** What a node reports on /status, for the CLI and for tests. An absent ID is −1. */
export interface NodeStatus {
  readonly nodeId: NodeId
  readonly clusterId: string
  readonly roles: readonly ('broker' | 'controller')[]
  /** The active controller, as far as this node knows. */
  readonly controllerId: NodeId
  /** End offset of the metadata that this node has applied. */
  readonly metadataOffset: Offset
  /** Age of the oldest pending operation in the first log directory; 0 if there is none. */
  readonly diskWaitMs: number
  /** The best state of any log directory. */
  readonly diskState: DiskState
  /** Absent on a node with one log directory. */
  readonly logDirs?: readonly LogDirStatus[]
  /** The status of tiered storage. Absent while that is disabled. */
  readonly tier?: TierStatus
  /** The recent events that the health rules need. Only `/status?events` has them. */
  readonly events?: readonly ClusterEvent[]
  /** The metadata format version that all nodes support. */
  readonly formatVersion: number
  /** Problems that need an operator, with suggested fixes. */
  readonly warnings: readonly string[]
  /** The peers that have been unreachable for several seconds, and why. */
  readonly unreachable: readonly UnreachablePeer[]
  /** The result of `/readyz`. */
  readonly readiness: { readonly isReady: boolean; readonly waitsFor: readonly string[] }
  readonly quorum: {
    /**
     * Identifies the bootstrap or recovery that this quorum descends from; null until the node has
     * joined one.
     */
    readonly history: string | null
    readonly epoch: number
    readonly leaderId: NodeId
    readonly role: string
    readonly highWatermark: Offset
    readonly logStartOffset: Offset
    readonly logEndOffset: Offset
    readonly voters: readonly NodeId[]
  }
  readonly broker: {
    readonly state: BrokerStateName
    readonly epoch: number
    readonly fenced: boolean
    readonly replication: ReplicationStatus
    /** The partitions that would go offline in a clean stop. */
    readonly lastCopyCount: number
    /** The names of the first ten. */
    readonly lastCopyPartitions: readonly string[]
  } | null
  readonly brokers: readonly {
    readonly id: BrokerId
    readonly epoch: number
    readonly fenced: boolean
    readonly inControlledShutdown: boolean
    readonly rack: string | null
    readonly endpoints: readonly string[]
  }[]
  readonly partitions: readonly PartitionStatus[]
  /** The quarantined logs (`…-stray` directories) in this node's data directory. */
  readonly strays: readonly StrayStatus[]
  /** The partitions on which fetch or produce requests keep failing. */
  readonly stalledPartitions: readonly StalledPartition[]
  readonly deadLetterStalls: readonly DeadLetterStall[]
  /** Only nodes of release 0.7.0 drop dead letters, and report that here. */
  readonly deadLetterDrops?: readonly DeadLetterDrop[]
  /** The mirrors with an unfinished promotion or return. Absent if there are none. */
  readonly cutovers?: readonly (TopicMirror & { readonly cutover: CutoverStatus })[]
  /** The mirrors that store an inventory with findings. Absent if there are none. */
  readonly inventories?: readonly (TopicMirror & {
    readonly inventory: readonly InventoryFinding[]
  })[]
}

interface TopicMirror {
  readonly topic: string
  readonly state: string
  readonly sourceClusterId: string
}

export type { StrayStatus }

/** The state of a partition on one node. */
export interface PartitionStatus {
  readonly topic: string
  readonly topicId: TopicId
  readonly partition: number
  readonly leader: BrokerId
  readonly leaderEpoch: number
  readonly partitionEpoch: number
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  /** Eligible leader replicas: they are not in sync, but have every committed record (KIP-966). */
  readonly elr: readonly BrokerId[]
  /** Replicas that had every committed record, but may have lost their last writes. */
  readonly lastKnownElr: readonly BrokerId[]
  /**
   * The leader may be missing records. If there is no leader, the last complete replica came back
   * with an empty disk.
   */
  readonly recovering: boolean
  /** Present while `trimaran mirror` moves the topic. */
  readonly isMigrating?: boolean
  /** The replicas that a reassignment is adding. Absent if there are none. */
  readonly addingReplicas?: readonly BrokerId[]
  /** The replicas in an offline log directory. Absent if there are none. */
  readonly offlineReplicas?: readonly BrokerId[]
  /** The directory of this node's replica, if the node has several. */
  readonly logDir?: string
  /** The replica on this node; null where there is none. */
  readonly local: {
    readonly role: HostedPartition['role']
    readonly isrState: HostedPartition['isrState']
    /** With fewer in-sync replicas, the leader rejects `acks=all` writes. */
    readonly minInSyncReplicas: number
    readonly highWatermark: Offset
    readonly lastStableOffset: Offset
    readonly logStartOffset: Offset
    readonly logEndOffset: Offset
    readonly sizeBytes: number
    /** The offset after the last record in tiered storage. Absent if none was uploaded. */
    readonly tieredEndOffset?: Offset
    /** Set if the log is corrupt or truncated: the minimum number of missing offsets. */
    readonly missingCount?: number
    /**
     * Why the controller elects no leader. Absent if there is a leader, or if the controller has
     * not responded yet.
     */
    readonly electionBlocker?: ElectionBlocker
  } | null
}

/** Kafka's broker state names. */
export type BrokerStateName =
  | 'NOT_RUNNING'
  | 'STARTING'
  | 'RECOVERY'
  | 'RUNNING'
  | 'PENDING_CONTROLLED_SHUTDOWN'
  | 'SHUTTING_DOWN'

export const stateNames: Readonly<Record<LifecycleState, BrokerStateName>> = {
  notRunning: 'NOT_RUNNING',
  starting: 'STARTING',
  recovery: 'RECOVERY',
  running: 'RUNNING',
  pendingControlledShutdown: 'PENDING_CONTROLLED_SHUTDOWN',
  shuttingDown: 'SHUTTING_DOWN',
}

const corruptionWarningsMax = 10

export interface StatusSources {
  readonly nowMs: number
  readonly diskState: DiskState
  readonly logDirs:
    | (Pick<LogDirMonitor, 'pathOf' | 'replicasInFullDirs' | 'warnings'> & {
        readonly startupFailures: readonly StartupFailure[]
      })
    | null
  readonly unreachable: readonly UnreachablePeer[]
  readonly links: readonly LinkStatus[]
  /** The unmet readiness conditions. */
  readonly waits: readonly Wait[]
  readonly config: NodeConfig
  readonly raft: RaftDriver
  readonly image: Image
  readonly broker: Broker | null
  readonly diskWaitMs: number
  readonly warnings: readonly string[]
}

export function* nodeStatus(node: ClusterNode): Steps<NodeStatus> {
  const { summary, partitions } = yield* scanNodeStatus(node)
  const all: PartitionStatus[] = []
  yield* scanInSteps(partitions, each => all.push(each))
  return { ...summary, partitions: all }
}

/**
 * `summary` has no partitions. `partitions` lists those of the summary's metadata image, and reads
 * each local replica on demand, so that a response need not hold them all.
 */
export function* scanNodeStatus(
  node: ClusterNode,
): Steps<{ summary: NodeStatus; partitions: Iterable<PartitionStatus> }> {
  const replication = node.broker && (yield* node.broker.replicas.statusInSteps())
  const sources = yield* scanStatusSources(node)
  const incomplete = incompleteReplicasOf(sources)
  const summary = summarize(sources, replication, incomplete)
  const topics = yield* sortedTopics(sources.image)
  const cutovers: NonNullable<NodeStatus['cutovers']>[number][] = []
  const inventories: NonNullable<NodeStatus['inventories']>[number][] = []
  yield* scanInSteps(topics, topic => {
    const progress = sources.broker?.mirrorProgressOf(topic)
    if (!progress) return
    const { cutover, inventory } = progress
    const { state, sourceClusterId } = topic.mirror!
    const mirror = { topic: topic.name, state, sourceClusterId }
    if (cutover) cutovers.push({ ...mirror, cutover })
    if (inventory.length > 0) inventories.push({ ...mirror, inventory })
  })
  function* partitions(): Generator<PartitionStatus> {
    for (const topic of topics)
      for (const state of topic.partitions) yield partitionStatus(sources, incomplete, topic, state)
  }
  return {
    summary: {
      ...summary,
      ...(cutovers.length > 0 && { cutovers }),
      ...(inventories.length > 0 && { inventories }),
    },
    partitions: partitions(),
  }
}

/** Returns the `warnings` of the node's status, without listing its partitions. */
export function* nodeWarnings(node: ClusterNode): Steps<readonly string[]> {
  const sources = yield* scanStatusSources(node)
  return warningsOf(sources, incompleteReplicasOf(sources))
}

/** By partition key. */
type IncompleteReplicas = ReadonlyMap<string, IncompleteReplica>

function incompleteReplicasOf({ broker }: StatusSources): IncompleteReplicas {
  const incomplete = new Map<string, IncompleteReplica>()
  for (const each of broker?.replicas.incompleteReplicas() ?? [])
    incomplete.set(partitionKey(each.topicId, each.partition), each)
  return incomplete
}

const warningsOf = (sources: StatusSources, incomplete: IncompleteReplicas): string[] => [
  ...sources.warnings,
  ...corruptionWarnings(sources, incomplete),
]

function summarize(
  sources: ScannedSources,
  replication: ReplicationStatus | null,
  incomplete: IncompleteReplicas,
): NodeStatus {
  const { config, raft, image, broker, waits } = sources
  const { epoch, leaderId, role, highWatermark, logStartOffset, logEndOffset, voters } = raft.status
  return {
    nodeId: config.nodeId,
    clusterId: config.clusterId,
    roles: (['broker', 'controller'] as const).filter(name => config.roles[name]),
    controllerId: leaderId ?? -1,
    metadataOffset: image.endOffset,
    diskWaitMs: Math.round(sources.diskWaitMs),
    diskState: sources.diskState,
    ...(sources.logDirStatuses && { logDirs: sources.logDirStatuses }),
    ...(sources.tier && { tier: sources.tier }),
    formatVersion: image.formatVersion,
    warnings: warningsOf(sources, incomplete),
    unreachable: sources.unreachable,
    readiness: {
      isReady: waits.length === 0,
      waitsFor: waits.map(wait => unmetConditionText(wait)),
    },
    quorum: {
      history: raft.status.history,
      epoch,
      leaderId: leaderId ?? -1,
      role,
      highWatermark,
      logStartOffset,
      logEndOffset,
      voters: voters.map(({ nodeId }) => nodeId),
    },
    broker: broker &&
      replication && {
        state: stateNames[broker.state],
        epoch: broker.brokerEpoch,
        fenced: broker.isFenced,
        replication,
        lastCopyCount: sources.lastCopyCount,
        lastCopyPartitions: sources.lastCopyPartitions,
      },
    brokers: [...image.brokers.values()]
      .toSorted((a, b) => a.id - b.id)
      .map(({ id, epoch: brokerEpoch, fenced, inControlledShutdown, rack, endpoints }) => ({
        id,
        epoch: brokerEpoch,
        fenced,
        inControlledShutdown,
        rack,
        endpoints: endpoints.map(({ listener, host, port }) => `${listener}://${host}:${port}`),
      })),
    partitions: [],
    strays: broker?.replicas.strays() ?? [],
    stalledPartitions: broker?.requestStalls.list() ?? [],
    deadLetterStalls: broker?.shares.deadLetterStalls() ?? [],
  }
}

/**
 * Warns about corrupt partitions that this node leads as their only in-sync replica. Such a
 * partition otherwise looks healthy, even though its consumers stop at the corrupt records.
 */
function corruptionWarnings(sources: StatusSources, incomplete: IncompleteReplicas): string[] {
  const corrupt: PartitionStatus[] = []
  for (const { topicId, partition, isUnreadable } of incomplete.values()) {
    const topic = sources.image.topicsById.get(topicId)
    const state = topic?.partitions[partition]
    // An election does not help against read errors, which have a warning of their own.
    if (topic && !isUnreadable && state?.leader === sources.config.nodeId && state.isr.length === 1)
      corrupt.push(partitionStatus(sources, incomplete, topic, state))
  }
  corrupt.sort((a, b) => compare(a.topic, b.topic) || a.partition - b.partition)
  return corrupt.slice(0, corruptionWarningsMax).map(each =>
    leaderlessLines([explainCorruptLeader(each, null)], null)
      .map(line => line.trim())
      .join(' '),
  )
}

function partitionStatus(
  { image, broker, logDirs }: StatusSources,
  incomplete: IncompleteReplicas,
  topic: TopicImage,
  state: PartitionImage,
): PartitionStatus {
  // Both maps are usually empty, and a key is expensive to build and hash.
  const key =
    incomplete.size + image.remoteLogs.size > 0 ? partitionKey(topic.id, state.partition) : ''
  const hosted = broker?.replicas.partition(topic.id, state.partition)
  const replica = withMissingRecords(localReplicaStatus(hosted), incomplete.get(key))
  const tieredEndOffset = image.remoteLogs.get(key)?.endOffset
  const local = replica && tieredEndOffset ? { ...replica, tieredEndOffset } : replica
  const electionBlocker = broker?.replicas.electionBlocker(topic.id, state.partition)
  const logDir = logDirs?.pathOf(topic.id, state.partition)
  const offlineReplicas = state.replicas.filter(id =>
    isInOfflineLogDir(image, id, topic.id, state.partition),
  )
  return {
    topic: topic.name,
    topicId: topic.id,
    partition: state.partition,
    leader: state.leader,
    leaderEpoch: state.leaderEpoch,
    partitionEpoch: state.partitionEpoch,
    replicas: state.replicas,
    isr: state.isr,
    elr: state.elr ?? [],
    lastKnownElr: state.lastKnownElr ?? [],
    recovering: state.recovering,
    ...(isMigrating(topic) && { isMigrating: true }),
    ...(state.addingReplicas.length > 0 && { addingReplicas: state.addingReplicas }),
    ...(offlineReplicas.length > 0 && { offlineReplicas }),
    ...(logDir !== undefined && { logDir }),
    local: local && electionBlocker ? { ...local, electionBlocker } : local,
  }
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

function withMissingRecords(
  local: PartitionStatus['local'],
  incompleteReplica: IncompleteReplica | undefined,
): PartitionStatus['local'] {
  if (incompleteReplica === undefined) return local
  const { logStartOffset, logEndOffset, sizeBytes, missingCount } = incompleteReplica
  // A log that could not be opened is not hosted.
  const unopened = {
    role: 'offline',
    isrState: 'committed',
    minInSyncReplicas: 1,
    highWatermark: logStartOffset,
    lastStableOffset: logStartOffset,
  } as const
  return { ...(local ?? unopened), logStartOffset, logEndOffset, sizeBytes, missingCount }
}

function localReplicaStatus(hosted: HostedPartition | undefined): PartitionStatus['local'] {
  if (hosted === undefined) return null
  return {
    role: hosted.role,
    isrState: hosted.isrState,
    minInSyncReplicas: hosted.effectiveMinIsr,
    highWatermark: hosted.highWatermark,
    lastStableOffset: hosted.lastStableOffset,
    logStartOffset: hosted.logStartOffset,
    logEndOffset: hosted.logEndOffset,
    sizeBytes: hosted.sizeBytes,
  }
}

/** Builds the quorum leader's DescribeQuorum response, with wall-clock times. */
export function describeQuorum(
  status: RaftStatus,
  clock: Clock,
  addressOf: (nodeId: NodeId) => HostPort | null,
): ControllerRequests['describeQuorum']['response'] {
  const toWallMs = (monotonicMs: number): number =>
    Number.isFinite(monotonicMs)
      ? Math.round(clock.wallMs() - (clock.monotonicMs() - monotonicMs))
      : -1
  const replicas = status.replicas.map(replica => {
    const toFetchWallMs = (monotonicMs: number): number =>
      replica.hasFetched ? toWallMs(monotonicMs) : -1
    const address = replica.isVoter
      ? status.voters.find(voter => voter.nodeId === replica.nodeId)
      : addressOf(replica.nodeId)
    return {
      isVoter: replica.isVoter,
      nodeId: replica.nodeId,
      directoryId: replica.directoryId ?? zeroUuid,
      host: address?.host ?? '',
      port: address?.port ?? 0,
      logEndOffset: replica.hasFetched ? replica.endOffset : -1,
      lastFetchTimestampMs: toFetchWallMs(replica.lastFetchMs),
      lastCaughtUpTimestampMs: toFetchWallMs(replica.lastCaughtUpMs),
      formatVersion: replica.formatVersion,
    }
  })
  const voters = replicas.filter(({ isVoter }) => isVoter)
  // A voter that lost its disk remains a voter until it is removed. Its replacement is an observer.
  const votersWithoutFetch = status.voters.filter(
    ({ nodeId }) => !voters.some(each => each.nodeId === nodeId),
  )
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    leaderId: status.leaderId ?? -1,
    leaderEpoch: status.epoch,
    highWatermark: status.highWatermark,
    voters: [...voters, ...votersWithoutFetch.map(toUnknownReplica)],
    observers: replicas.filter(({ isVoter }) => !isVoter),
  }
}

const toUnknownReplica = ({ nodeId, directoryId, host, port }: Voter): QuorumReplica => ({
  nodeId,
  directoryId: directoryId ?? zeroUuid,
  host,
  port,
  logEndOffset: -1,
  lastFetchTimestampMs: -1,
  lastCaughtUpTimestampMs: -1,
  formatVersion: 0,
})
