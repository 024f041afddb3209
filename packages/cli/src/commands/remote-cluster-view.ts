/**
 * Builds the `cluster status` view using only the Kafka protocol. Other Kafka implementations
 * report less detail about nodes and replicas.
 */
import { partitionName, type ClusterClient, type Metadata } from '@trimaran/client'
import { isCordoned } from '@trimaran/admin/balance/layout'
import { queryAllNodes } from '@trimaran/admin/query-all-nodes'
import { describeLogDirs, logDirsTimeoutMs } from '@trimaran/admin/log-dirs'
import { diagnoseAndConfirm, type DiagnosisResponses } from '@trimaran/admin/diagnosis'
import { computeHealth, type Health } from '@trimaran/diagnostics/health'
import {
  withTotals,
  type ClusterView,
  type NodeView,
  type PartitionView,
  type ViewWithHealth,
} from '@trimaran/local-cluster/processes/cluster-view'
import type { QuorumView } from '@trimaran/local-cluster/processes/quorum-view'
import type { HealthSnapshot } from '@trimaran/diagnostics/health-snapshot'
import { isUnderMinIsr } from '@trimaran/diagnostics/partition-health'
import { effectiveMinIsr } from '@trimaran/metadata/min-isr'
import { findLeaderless } from './leaderless.ts'

export async function describeRemoteCluster(
  client: ClusterClient,
  connectionArgs: readonly string[],
  includesTopic: (topic: string) => boolean,
): Promise<ViewWithHealth> {
  const { responses, snapshot, history } = await diagnoseAndConfirm(client, {
    includeReplicas: true,
  })
  const { brokers, descriptions, metadata } = responses
  const health = computeHealth(snapshot, history, includesTopic)
  const quorum = quorumView(responses, health)
  const mayDescribeCluster = responses.quorum !== null
  const [cordons, topics] = await Promise.all([
    queryAllNodes(client, async node => isCordoned(await describeLogDirs(node, [])), {
      nodes: brokers.filter(({ nodeId }) => descriptions.has(nodeId) && mayDescribeCluster),
      timeoutMs: logDirsTimeoutMs,
    }),
    topicViews(client, responses, snapshot, connectionArgs),
  ])
  const partitions = topics.flatMap(topic => topic.partitions)
  const nodes = snapshot.nodes.map(({ id, warnings }) => ({
    ...nodeView(id, responses, quorum),
    warnings,
    leaderOf: partitions.filter(({ leader }) => leader === id).length,
    replicaOf: partitions.filter(({ replicas }) => replicas.includes(id)).length,
    isCordoned: cordons.responses.get(id) === true,
  }))
  const view = withTotals({
    clusterId: metadata.clusterId ?? '',
    controller: quorum.leader,
    epoch: responses.quorum?.epoch ?? -1,
    quorum,
    nodes,
    topics: topics.filter(({ name }) => includesTopic(name)),
  })
  return { ...view, health }
}

/**
 * In the result, `answering` lists the voters that respond, and `canDecide` is true if the quorum
 * is available.
 */
function quorumView(
  { quorum, brokers, descriptions }: DiagnosisResponses,
  health: Health,
): QuorumView {
  if (quorum === null) return { leader: -1, voters: [], answering: [], canDecide: false }
  const { leaderId, voters, missing } = quorum
  const responds = (id: number): boolean =>
    brokers.some(({ nodeId }) => nodeId === id) ? descriptions.has(id) : !missing.includes(id)
  const canDecide = !health.conditions.some(({ rule }) => rule === 'noQuorum')
  return {
    leader: canDecide ? leaderId : -1,
    voters,
    answering: voters.filter(responds),
    canDecide,
  }
}

function nodeView(
  id: number,
  { brokers, descriptions }: DiagnosisResponses,
  quorum: QuorumView,
): Omit<NodeView, 'leaderOf' | 'replicaOf' | 'warnings'> {
  const broker = brokers.find(({ nodeId }) => nodeId === id)
  const nodeState = descriptions.get(id)?.node ?? null
  const isVoter = quorum.voters.includes(id)
  const deriveNodeState = (): NodeView['state'] => {
    if (broker === undefined) return quorum.answering.includes(id) ? 'running' : 'down'
    if (!descriptions.has(id)) return broker.isFenced ? 'down' : 'unresponsive'
    if (nodeState?.brokerState?.includes('SHUT') === true) return 'stopping'
    return broker.isFenced ? 'fenced' : 'running'
  }
  return {
    id,
    pid: null,
    state: deriveNodeState(),
    roles: [
      ...(broker === undefined ? [] : ['broker']),
      ...((nodeState?.isController ?? isVoter) ? ['controller'] : []),
    ],
    host: broker?.host ?? null,
    port: broker?.port ?? -1,
    diskWaitMs: nodeState?.disk.waitMs ?? 0,
    // The fatal error that terminated a node is not available over the Kafka protocol.
    lastWords: null,
    unreachable: nodeState?.unreachable ?? [],
    isReady: nodeState === null ? null : nodeState.waitsFor.length === 0,
    waitsFor: nodeState?.waitsFor ?? [],
    lastCopyCount: null,
    lastCopyPartitions: [],
    strays: [],
  }
}

async function topicViews(
  client: ClusterClient,
  { descriptions, metadata: { topics } }: DiagnosisResponses,
  snapshot: HealthSnapshot,
  connectionArgs: readonly string[],
): Promise<ClusterView['topics']> {
  const replicasByPartition = Map.groupBy(
    [...descriptions].flatMap(([nodeId, node]) =>
      (node?.topics ?? []).flatMap(({ name, replicas }) =>
        replicas.map(replica => ({ ...replica, nodeId, name })),
      ),
    ),
    ({ name, partition }) => partitionName(name, partition),
  )
  const reports = Map.groupBy(await findLeaderless(client, topics, connectionArgs), each =>
    partitionName(each.topic, each.partition),
  )
  const minIsrs = new Map(
    snapshot.topics.flatMap(({ name, minInSync, partitions }) =>
      partitions.map(
        each =>
          [partitionName(name, each.partition), effectiveMinIsr(minInSync ?? 0, each)] as const,
      ),
    ),
  )
  const toPartitionView = (
    topic: string,
    each: Metadata['topics'][number]['partitions'][number],
  ): PartitionView => {
    const { partitionIndex: partition, leaderId: leader, replicaNodes, isrNodes } = each
    const hosted = replicasByPartition.get(partitionName(topic, partition)) ?? []
    const leaderReplica = hosted.find(({ nodeId }) => nodeId === leader)
    const minInSyncReplicas = minIsrs.get(partitionName(topic, partition)) ?? 0
    return {
      topic,
      partition,
      leader,
      leaderEpoch: each.leaderEpoch,
      replicas: replicaNodes,
      isr: isrNodes,
      highWatermark: leaderReplica?.highWatermark ?? null,
      logStartOffset: leaderReplica?.logStartOffset ?? null,
      logEndOffset: leaderReplica?.logEndOffset ?? null,
      logEndOffsets: Object.fromEntries(hosted.map(each => [each.nodeId, each.logEndOffset])),
      minInSyncReplicas,
      refusesWrites: isUnderMinIsr(
        { leader, isr: isrNodes, replicas: replicaNodes },
        minInSyncReplicas,
      ),
      leaderless: reports.get(partitionName(topic, partition))?.[0] ?? null,
    }
  }
  return topics
    .map(({ name, topicId, partitions }) => ({
      name: name ?? '',
      topicId,
      partitions: partitions
        .map(each => toPartitionView(name ?? '', each))
        .toSorted((a, b) => a.partition - b.partition),
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
}
