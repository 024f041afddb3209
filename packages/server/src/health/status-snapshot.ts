/**
 * Builds the input of the health rules from the `NodeStatus` of each node. It is used for local
 * clusters, by `explain()` and by the simulator.
 */
import { partitionKey, type NodeId } from '@trimaran/common'
import {
  isLogDirFull,
  knowsQuorumLeader,
  mergeMirrorReports,
  mostCurrentReport,
  type HealthSnapshot,
  type NodeSnapshot,
  type TopicSnapshot,
} from '@trimaran/diagnostics/health-snapshot'
import { sortedUnique } from '@trimaran/diagnostics/format'
import type { NodeStatus } from '../node/status/node-status.ts'
import { parseRecoveryTime } from './recovery-time.ts'
import { replicaProblems } from './replica-problems.ts'

interface ObservedNode {
  readonly id: NodeId
  /** Null if the node does not respond. */
  readonly status: NodeStatus | null
  /** True if the caller has this node's events. */
  readonly hasJournal: boolean
}

export function snapshotOfStatuses(
  observed: readonly ObservedNode[],
  nowMs: number,
): HealthSnapshot {
  const statuses = observed.flatMap(({ status }) => status ?? [])
  const newest = mostCurrentReport(statuses)
  const voters = newest?.quorum.voters ?? observed.map(({ id }) => id)
  // A node that was removed from the cluster and stopped is not missing.
  const ids = sortedUnique([
    ...voters,
    ...statuses.map(({ nodeId }) => nodeId),
    ...(newest?.brokers ?? []).map(({ id }) => id),
  ])
  const byId = new Map(observed.map(each => [each.id, each]))
  return {
    nowMs,
    viaNodeId: null,
    nodes: ids.map(id => nodeSnapshot(id, byId.get(id), newest)),
    quorum: {
      voters,
      hasLeader: newest !== undefined && knowsQuorumLeader(newest.quorum.role),
      missing: voters.filter(id => byId.get(id)?.status === null),
    },
    quorumRecoveredAtMs: parseRecoveryTime(newest?.quorum.history),
    topics: newest === undefined ? [] : topicSnapshots(newest, statuses),
  }
}

function nodeSnapshot(
  id: NodeId,
  observed: ObservedNode | undefined,
  newest: NodeStatus | undefined,
): NodeSnapshot {
  const status = observed?.status ?? null
  const registration = newest?.brokers.find(each => each.id === id)
  const corrupt = status?.partitions.filter(({ local }) => local?.missingCount !== undefined)
  const fullPaths = new Set(status?.logDirs?.filter(isLogDirFull).map(({ path }) => path))
  const inFullDirs = status?.partitions.filter(({ logDir = '' }) => fullPaths.has(logDir))
  return {
    id,
    host: null,
    rack: registration?.rack ?? null,
    // Whether the node responds; null if that is unknown.
    isResponsive: observed === undefined ? null : status !== null,
    unchecked: observed?.hasJournal ? null : 'journalUnavailable',
    hasController: status === null || knowsQuorumLeader(status.quorum.role),
    isFenced: registration?.fenced ?? status?.broker != null,
    hasFullDisk: (status?.diskState ?? 'hasRoom') !== 'hasRoom',
    diskWaitMs: status?.diskWaitMs ?? 0,
    warnings: status?.warnings ?? [],
    unreachable: status?.unreachable ?? [],
    replicaProblems: replicaProblems(corrupt ?? [], status?.strays ?? [], inFullDirs ?? []).concat(
      status?.stalledPartitions ?? [],
      status?.deadLetterStalls ?? [],
      status?.deadLetterDrops ?? [],
    ),
    logDirs: status?.logDirs ?? [],
    // The status of tiered storage.
    tier: status?.tier ?? null,
  }
}

function topicSnapshots(newest: NodeStatus, statuses: readonly NodeStatus[]): TopicSnapshot[] {
  // Each replica reports min.insync.replicas capped at its replication factor, and a node with
  // stale metadata reports an outdated value. So take the highest value per topic, from the node
  // with the newest metadata.
  const minimums = new Map<string, number>()
  for (const { partitions } of statuses.toSorted((a, b) => a.metadataOffset - b.metadataOffset)) {
    const nodeMinimums = new Map<string, number>()
    for (const { topic, local } of partitions) {
      if (local !== null && local.role !== 'offline')
        nodeMinimums.set(topic, Math.max(nodeMinimums.get(topic) ?? 0, local.minInSyncReplicas))
    }
    for (const [topic, minimum] of nodeMinimums) minimums.set(topic, minimum)
  }
  const blocked = Map.groupBy(
    statuses.flatMap(({ partitions }) => partitions.filter(({ local }) => local?.electionBlocker)),
    ({ topicId, partition }) => partitionKey(topicId, partition),
  )
  const withBlockers = newest.partitions.map(each => {
    if (each.leader >= 0) return each
    const reports = blocked.get(partitionKey(each.topicId, each.partition)) ?? []
    const electionBlockers = reports.flatMap(({ local }) => local?.electionBlocker ?? [])
    return { ...each, electionBlockers }
  })
  // A dedicated controller receives no heartbeats of a cutover, and reports none.
  const brokers = statuses.filter(({ broker }) => broker !== null)
  const reports = Map.groupBy(
    brokers.flatMap(({ cutovers = [] }) => cutovers),
    ({ topic }) => topic,
  )
  const mirrors = new Map(
    mostCurrentReport(brokers)?.cutovers?.map(({ topic, ...mirror }) => [
      topic,
      mergeMirrorReports(mirror, reports.get(topic) ?? []),
    ]),
  )
  for (const { topic, ...mirror } of brokers.flatMap(({ inventories = [] }) => inventories))
    if (!mirrors.has(topic)) mirrors.set(topic, mirror)
  return Array.from(
    Map.groupBy(withBlockers, ({ topic }) => topic),
    ([name, partitions]) => ({
      name,
      minInSync: minimums.get(name) ?? null,
      mirror: mirrors.get(name),
      partitions,
    }),
  )
}
