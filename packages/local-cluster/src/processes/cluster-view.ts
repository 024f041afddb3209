/**
 * The cluster state that `trimaran cluster status` shows, built from the nodes' /status responses.
 * The field names are those of its `--json` output.
 */
import { mostCurrentReport } from '@trimaran/diagnostics/health-snapshot'
import { isOffline, isUnderMinIsr, isUnderReplicated } from '@trimaran/diagnostics/partition-health'
import { EventHistory } from '@trimaran/diagnostics/event-history'
import type { NodeStatus } from '@trimaran/server'
import { snapshotOfStatuses } from '@trimaran/server/health/status-snapshot'
import {
  explainLeaderlessFromStatus,
  type LeaderlessReport,
} from '@trimaran/diagnostics/leaderless'
import { computeHealth, type Health } from '@trimaran/diagnostics/health'
import type { ManagedCluster, NodeObservation } from './managed-cluster.ts'
import { quorumView, type QuorumView } from './quorum-view.ts'
import type { ProcessState } from './state.ts'

export interface NodeView {
  readonly id: number
  readonly pid: number | null
  readonly state: ProcessState | 'starting' | 'fenced' | 'unresponsive' | 'stopping'
  readonly roles: readonly string[]
  /**
   * `host` and `isCordoned` are set only in views built over the Kafka protocol. `host` is null if
   * the node is not a broker.
   */
  readonly host?: string | null
  readonly isCordoned?: boolean
  readonly port: number
  /** The number of partitions that the node leads. */
  readonly leaderOf: number
  /** The number of replicas that the node hosts. */
  readonly replicaOf: number
  /** The age of the node's oldest pending disk write. */
  readonly diskWaitMs: number
  /** The fatal error that terminated the node. Null if it is running, or was stopped or killed. */
  readonly lastWords: string | null
  /** Conditions reported by the node that need an operator's attention. */
  readonly warnings: readonly string[]
  /** The peers that this node cannot reach. */
  readonly unreachable: NodeStatus['unreachable']
  /** Null if the node is unresponsive. */
  readonly isReady: boolean | null
  /** The conditions that have kept the node from becoming ready since it started. */
  readonly waitsFor: readonly string[]
  /** The partitions that would go offline if the node stopped cleanly. Null if unknown. */
  readonly lastCopyCount: number | null
  /** The names of the first ten, if the node reports them. */
  readonly lastCopyPartitions: readonly string[]
  /** Stray logs: replica directories that the node quarantined instead of deleting them. */
  readonly strays: NodeStatus['strays']
}
export interface PartitionView {
  readonly topic: string
  readonly partition: number
  readonly leader: number
  readonly leaderEpoch: number
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  /** Null if the leader did not respond. */
  readonly highWatermark: number | null
  readonly logStartOffset: number | null
  readonly logEndOffset: number | null
  /** The log end offset of each replica that responded. */
  readonly logEndOffsets: Readonly<Record<number, number>>
  /** The effective min.insync.replicas, or 0 if no replica responded. */
  readonly minInSyncReplicas: number
  /**
   * True if the partition is under min ISR: it has a leader, and the ISR is smaller than
   * `minInSyncReplicas`.
   */
  readonly refusesWrites: boolean
  /** Why the partition has no leader, with suggested fixes. Null if it has a leader. */
  readonly leaderless: LeaderlessReport | null
}
export interface ClusterView {
  readonly clusterId: string
  /** −1 if no active controller responded. */
  readonly controller: number
  readonly epoch: number
  readonly quorum: QuorumView
  readonly nodes: readonly NodeView[]
  readonly topics: readonly {
    readonly name: string
    readonly topicId: string
    readonly partitions: readonly PartitionView[]
  }[]
  readonly offlinePartitions: number
  /** The number of partitions under min ISR, which reject writes with acks=all. */
  readonly partitionsThatRefuseWrites: number
  readonly underReplicatedPartitions: number
}

/** Queries every node, and builds the view from the one with the newest metadata. */
export async function fetchView(
  cluster: ManagedCluster,
  includesTopic: (topic: string) => boolean = () => true,
): Promise<ClusterView> {
  return buildView(cluster, await cluster.observe(), includesTopic)
}

export interface ViewWithHealth extends ClusterView {
  readonly health: Health
}

/** Like `fetchView`, but also fetches recent events and evaluates the health rules. */
export async function fetchViewWithHealth(
  cluster: ManagedCluster,
  includesTopic: (topic: string) => boolean,
): Promise<ViewWithHealth> {
  const observations = await cluster.observe('/status?events')
  const nowMs = Date.now()
  const observed = observations.map(node => ({
    ...node,
    hasJournal: node.status?.events !== undefined,
  }))
  const events = observations.flatMap(({ status }) => status?.events ?? [])
  const paused = observations.filter(({ state }) => state === 'paused').map(({ id }) => id)
  const running = observed.filter(({ hasJournal }) => hasJournal).map(({ id }) => id)
  const eventHistory = new EventHistory(events, { paused, running, nowMs })
  const health = computeHealth(snapshotOfStatuses(observed, nowMs), eventHistory, includesTopic)
  return { ...buildView(cluster, observations, includesTopic), health }
}

function buildView(
  cluster: ManagedCluster,
  observations: readonly NodeObservation[],
  includesTopic: (topic: string) => boolean,
): ClusterView {
  const statuses = observations.flatMap(({ status }) => (status === null ? [] : [status]))
  const newest = mostCurrentReport(statuses) ?? null
  const allTopics = newest === null ? [] : topicViews(newest, statuses, cluster.connectionArgs)
  const topics = allTopics.filter(({ name }) => includesTopic(name))
  const nodes = observations.map(node => nodeView(node, newest))
  const quorum = quorumView(nodes, statuses)
  return withTotals({
    clusterId: cluster.clusterId,
    controller: quorum.leader,
    epoch: newest?.quorum.epoch ?? -1,
    quorum,
    nodes,
    topics,
  })
}

type Totals = 'offlinePartitions' | 'partitionsThatRefuseWrites' | 'underReplicatedPartitions'

export function withTotals(view: Omit<ClusterView, Totals>): ClusterView {
  const { nodes, topics } = view
  const partitions = topics.flatMap(topic => topic.partitions)
  return {
    ...view,
    offlinePartitions: partitions.filter(partition => !hasLiveLeader(partition, nodes)).length,
    partitionsThatRefuseWrites: partitions.filter(partition => partition.refusesWrites).length,
    underReplicatedPartitions: partitions.filter(isUnderReplicated).length,
  }
}

/**
 * Returns false if the leader is down or paused. Without a quorum, the metadata still lists it as
 * the leader.
 */
export function hasLiveLeader(partition: PartitionView, nodes: readonly NodeView[]): boolean {
  const down = nodes
    .filter(({ state }) => state === 'down' || state === 'paused')
    .map(({ id }) => id)
  return !isOffline(partition, down)
}

function nodeView(node: NodeObservation, newest: NodeStatus | null): NodeView {
  const { state: process, status: nodeStatus } = node
  const registered = newest?.brokers.find(broker => broker.id === node.id)
  const hostedPartitions =
    newest?.partitions.filter(partition => partition.replicas.includes(node.id)) ?? []
  return {
    id: node.id,
    pid: node.pid,
    state: process !== 'running' ? process : liveState(nodeStatus, registered?.fenced ?? true),
    roles: nodeStatus?.roles ?? [],
    port: node.port,
    leaderOf: hostedPartitions.filter(partition => partition.leader === node.id).length,
    replicaOf: hostedPartitions.length,
    diskWaitMs: nodeStatus?.diskWaitMs ?? 0,
    lastWords: node.fatalError,
    warnings: nodeStatus?.warnings ?? [],
    unreachable: nodeStatus?.unreachable ?? [],
    isReady: nodeStatus?.readiness.isReady ?? null,
    waitsFor: nodeStatus?.readiness.waitsFor ?? [],
    lastCopyCount: nodeStatus?.broker?.lastCopyCount ?? null,
    lastCopyPartitions: nodeStatus?.broker?.lastCopyPartitions ?? [],
    strays: nodeStatus?.strays ?? [],
  }
}

function liveState(nodeStatus: NodeStatus | null, fenced: boolean): NodeView['state'] {
  if (nodeStatus === null) return 'unresponsive'
  if (nodeStatus.broker === null) return 'running'
  if (
    nodeStatus.broker.state === 'STARTING' ||
    nodeStatus.broker.state === 'RECOVERY' ||
    nodeStatus.broker.state === 'NOT_RUNNING'
  )
    return 'starting'
  if (nodeStatus.broker.state !== 'RUNNING') return 'stopping'
  return fenced ? 'fenced' : 'running'
}

function topicViews(
  newest: NodeStatus,
  statuses: readonly NodeStatus[],
  connectionArgs: readonly string[],
): ClusterView['topics'] {
  const replicasByPartition = new Map<
    string,
    Map<number, NonNullable<NodeStatus['partitions'][number]['local']>>
  >()
  for (const status of statuses) {
    for (const { topicId, partition, local } of status.partitions) {
      if (local === null) continue
      const key = `${topicId}/${partition}`
      replicasByPartition.set(
        key,
        (replicasByPartition.get(key) ?? new Map()).set(status.nodeId, local),
      )
    }
  }
  const views = newest.partitions.map(each => {
    const { topic, topicId, partition, leader, leaderEpoch, replicas, isr } = each
    const hosted = [...(replicasByPartition.get(`${topicId}/${partition}`) ?? [])]
    const localReplicas = hosted.map(([nodeId, local]) => ({ nodeId, ...local }))
    const minInSyncReplicas = localReplicas[0]?.minInSyncReplicas ?? 0
    const leaderReplica = localReplicas.find(({ nodeId }) => nodeId === leader)
    return {
      topic,
      topicId,
      partition,
      leader,
      leaderEpoch,
      replicas,
      isr,
      highWatermark: leaderReplica?.highWatermark ?? null,
      logStartOffset: leaderReplica?.logStartOffset ?? null,
      logEndOffset: leaderReplica?.logEndOffset ?? null,
      logEndOffsets: Object.fromEntries(
        localReplicas.map(({ nodeId, logEndOffset }) => [nodeId, logEndOffset]),
      ),
      minInSyncReplicas,
      refusesWrites: isUnderMinIsr(each, minInSyncReplicas),
      leaderless: explainLeaderlessFromStatus({
        partition: each,
        brokers: newest.brokers,
        hasController: newest.controllerId >= 0,
        replicaReports: localReplicas,
        bootstrapServers: connectionArgs,
      }),
    }
  })
  return [...Map.groupBy(views, view => view.topicId)].map(([topicId, partitions]) => ({
    name: partitions[0]?.topic ?? '',
    topicId,
    partitions: partitions.map(({ topicId: _, ...partition }) => partition),
  }))
}
