/** Builds the diagnostic report of `cluster.explain()`, as data and as text. */
import { isAbsolute } from 'node:path'
import type { ClusterEvent, NodeId, Offset } from '@trimaran/common'
import { EventHistory } from '@trimaran/diagnostics/event-history'
import { renderIncidents as incidentsText } from '@trimaran/diagnostics/incident-text'
import { printable } from '@trimaran/common/printable'
import { snapshotOfStatuses } from '@trimaran/server/health/status-snapshot'
import {
  explainLeaderlessFromStatus,
  leaderlessLines,
  type LeaderlessReport,
} from '@trimaran/diagnostics/leaderless'
import type { NodeStatus, PartitionStatus } from '@trimaran/server/node/node-status'
import {
  directoryWithLostRecords,
  lostRecordLines,
  otherStrayLines,
} from '@trimaran/server/stray-lines'
import { warningLines } from '@trimaran/server/warning-lines'
import { textTable } from '@trimaran/common/text-table'
import { computeHealth } from '@trimaran/diagnostics/health'
import { quoteArgument } from '@trimaran/runtime/platform/quote-argument'
import type { Cut } from './link-faults.ts'
import type { MemberState } from './node-handle.ts'
import type { NodeHandles } from './node-handles.ts'
import { type SecurityFailure, securityFailureText } from './security-failures.ts'
import { groupColumns, groupRows } from './group-rows.ts'
import type { RequestFaults } from './request-faults.ts'
import { openTransactionsIn, collectTransactions } from './transactions.ts'
import type { OpenTransactionReport, TransactionReport } from './transactions.ts'

/**
 * The state of a cluster, for assertions. `toString` formats it as a readable report. IDs are −1
 * where there is none.
 */
export interface ClusterReport {
  readonly clusterId: string
  /**
   * The health result, as in `trimaran why`. The status is `healthy` only if `unchecked` is empty.
   */
  readonly health: {
    readonly status: 'healthy' | 'unhealthy' | 'unknown'
    /**
     * The ID of the first health rule that applies, or the literal `well` if the cluster is
     * healthy.
     */
    readonly rule: string
    /** A one-sentence summary, and its cause if that is known. */
    readonly sentence: string
    readonly why: string | null
    readonly unchecked: readonly string[]
  }
  readonly controller: NodeId | null
  readonly nodes: readonly NodeReport[]
  /** All partitions, according to the node with the newest metadata. */
  readonly partitions: readonly PartitionReport[]
  /** The open transactions, according to the running coordinators. */
  readonly transactions: readonly TransactionReport[]
  /** The blocked directions of inter-node links (network partitions). */
  readonly cuts: readonly Cut[]
  /** The pending `failNext` rules. */
  readonly failing: readonly FailingReport[]
  /**
   * The most recent ACL denials and authentication failures since the start or the last `reset`.
   */
  readonly refusals: readonly SecurityFailure[]
  /**
   * The last 100 cluster events (such as elections and ISR changes) since the start or the last
   * `reset`.
   */
  readonly events: readonly ClusterEvent[]
  /** How far the cluster's wall clock is ahead of system time. Negative if it is behind. */
  readonly clockAheadMs: number
  toString(): string
}

/** One node in `explain()`: its state, address and self-reported status. */
export interface NodeReport {
  readonly nodeId: NodeId
  readonly state: MemberState
  readonly address: string
  /** The number of open client connections. */
  readonly clients: number
  /** Null while the node is down. A paused node shows its status at the time of the pause. */
  readonly status: NodeStatus | null
}

/** One partition in `explain()`: its leader, leader epoch and replica offsets. */
export interface PartitionReport {
  readonly topic: string
  readonly partition: number
  readonly leader: NodeId
  readonly leaderEpoch: number
  readonly replicas: readonly NodeId[]
  readonly isr: readonly NodeId[]
  /** The leader's high watermark, or null if no leader is running. */
  readonly highWatermark: Offset | null
  /** read_committed consumers see only records below this offset. Null if no leader is running. */
  readonly lastStableOffset: Offset | null
  /** The first of these transactions determines the last stable offset. */
  readonly openTransactions: readonly OpenTransactionReport[]
  /** The log end offset of every running replica. */
  readonly logEndOffsets: readonly { readonly nodeId: NodeId; readonly logEndOffset: Offset }[]
  /** The nodes that act as leader. There may be several during a network partition. */
  readonly leading: readonly NodeId[]
  /** Why the partition has no leader, with suggested fixes. Null if it has a leader. */
  readonly leaderless: LeaderlessReport | null
}

/** A pending `failNext` rule in `explain()`. */
export interface FailingReport {
  readonly api: string
  /** The Kafka error name, and any other effect on the request. */
  readonly error: string
  /** The number of requests that remain to be failed. */
  readonly left: number
  readonly nodeId: NodeId | null
  readonly topic: string | null
}

const eventsMax = 100
/** Limits the incidents (a cause with its effects) in a failing test's message. */
const incidentsMax = 6

export function explain(sources: {
  readonly clusterId: string
  readonly controller: NodeId | null
  readonly nodes: NodeHandles
  readonly cuts: readonly Cut[]
  readonly requests: RequestFaults
  readonly refusals: readonly SecurityFailure[]
  readonly events: readonly ClusterEvent[]
  readonly clockAheadMs: number
}): ClusterReport {
  const { clusterId, controller, nodes, cuts, requests, refusals, clockAheadMs } = sources
  const nodeReports = nodes.all.map(({ nodeId, state, address, connectionCount, node }) => ({
    nodeId,
    state,
    address,
    clients: connectionCount,
    status: node?.status() ?? null,
  }))
  const transactions = collectTransactions(nodes)
  const nowMs = Date.now() + clockAheadMs
  const paused = nodeReports.filter(({ state }) => state === 'paused').map(({ nodeId }) => nodeId)
  const running = nodeReports.filter(({ state }) => state === 'running').map(({ nodeId }) => nodeId)
  const eventHistory = new EventHistory(sources.events, { paused, running, nowMs })
  const observed = nodeReports.map(({ nodeId: id, status }) => ({
    id,
    status: paused.includes(id) ? null : status,
    hasJournal: true,
  }))
  const report = {
    clusterId,
    health: computeHealth(snapshotOfStatuses(observed, nowMs), eventHistory),
    controller,
    nodes: nodeReports,
    partitions: buildPartitionReports(nodeReports, controller !== null, each =>
      openTransactionsIn(nodes, each, transactions),
    ),
    transactions,
    cuts,
    failing: requests.interceptor?.reports ?? [],
    refusals,
    events: sources.events.slice(-eventsMax),
    clockAheadMs,
  }
  const groups = table(groupColumns, groupRows(nodes))
  const groupsText = groups.length === 0 ? '' : `\n\n${groups.join('\n')}`
  const toString = (): string => formatReport(report) + groupsText + recentEventsText(eventHistory)
  return { ...report, toString }
}

function recentEventsText(eventHistory: EventHistory): string {
  const text = incidentsText(eventHistory, { incidentsMax })
  return text === '' ? '' : `\n\nRecent events (UTC):\n${text}`
}

const healthLines = ({ status, sentence, why }: ClusterReport['health']): string[] =>
  status === 'healthy'
    ? []
    : [`${status.toUpperCase()}: ${sentence}${why === null ? '' : ` ${why}`}`]

const formatBootstrapServers = (nodes: readonly NodeReport[]): string =>
  nodes.map(({ address }) => address).join(',')

function buildPartitionReports(
  nodes: readonly NodeReport[],
  hasController: boolean,
  openTransactionsOf: (partition: PartitionStatus) => OpenTransactionReport[],
): PartitionReport[] {
  const reported = nodes.flatMap(({ nodeId, status }) =>
    status === null ? [] : [{ nodeId, status }],
  )
  const [newest] = reported.toSorted((a, b) => b.status.metadataOffset - a.status.metadataOffset)
  if (newest === undefined) return []
  const replicasByPartition = new Map<
    string,
    { nodeId: NodeId; local: NonNullable<PartitionStatus['local']> }[]
  >()
  for (const { nodeId, status } of reported) {
    for (const { topicId, partition, local } of status.partitions) {
      if (local === null) continue
      const key = `${topicId}/${partition}`
      replicasByPartition.set(key, [...(replicasByPartition.get(key) ?? []), { nodeId, local }])
    }
  }
  const { partitions, brokers } = newest.status
  const bootstrapServers = formatBootstrapServers(nodes)
  return partitions.map(each => {
    const { topic, topicId, partition, leader, leaderEpoch, replicas, isr } = each
    const hostedReplicas = replicasByPartition.get(`${topicId}/${partition}`) ?? []
    const leaderReplica = hostedReplicas.find(({ nodeId }) => nodeId === leader)
    const localReplicas = hostedReplicas.map(({ nodeId, local }) => ({ nodeId, ...local }))
    return {
      topic,
      partition,
      leader,
      leaderEpoch,
      replicas,
      isr,
      highWatermark: leaderReplica?.local.highWatermark ?? null,
      lastStableOffset: leaderReplica?.local.lastStableOffset ?? null,
      openTransactions: openTransactionsOf(each),
      logEndOffsets: localReplicas.map(({ nodeId, logEndOffset }) => ({ nodeId, logEndOffset })),
      leading: localReplicas.filter(({ role }) => role === 'leader').map(({ nodeId }) => nodeId),
      leaderless: explainLeaderlessFromStatus({
        partition: each,
        brokers,
        hasController,
        replicaReports: localReplicas,
        bootstrapServers,
      }),
    }
  })
}

// Text formatting

function formatReport(report: Omit<ClusterReport, 'toString'>): string {
  const { clusterId, controller, nodes, partitions, cuts, failing, clockAheadMs } = report
  const quorum = nodes.find(({ nodeId }) => nodeId === controller)?.status?.quorum
  const controllerText =
    quorum === undefined
      ? 'no active controller'
      : `controller ${controller}, epoch ${quorum.epoch}, metadata committed up to ${quorum.highWatermark}`
  const states = new Map(nodes.map(({ nodeId, state }) => [nodeId, state]))
  const leaderless = leaderlessLines(
    partitions.flatMap(partitionReport => partitionReport.leaderless ?? []),
    formatBootstrapServers(nodes),
  )
  return [
    ...report.refusals.map(securityFailureText),
    ...(report.refusals.length === 0 ? [] : ['']),
    `Cluster ${clusterId}: ${controllerText}.`,
    ...healthLines(report.health),
    ...warningLines(
      nodes.map(({ nodeId, status }) => ({ id: nodeId, warnings: status?.warnings ?? [] })),
    ),
    ...strayLines(nodes),
    '',
    ...table(
      ['NODE', 'STATE', 'QUORUM', 'EPOCH', 'BROKER', 'METADATA', 'CLIENTS', 'ADDRESS'],
      nodes.map(nodeRow),
    ),
    ...(partitions.length === 0 ? [] : ['']),
    ...table(
      ['TOPIC', 'PARTITION', 'LEADER', 'EPOCH', 'REPLICAS', 'ISR', 'HW', 'ENDS', ''],
      partitions.map(partitionReport => partitionRow(partitionReport, states)),
    ),
    ...(leaderless.length === 0 ? [] : ['', ...leaderless]),
    ...transactionLines(report.transactions, partitions),
    ...(cuts.length + failing.length === 0 && clockAheadMs === 0 ? [] : ['']),
    ...(cuts.length === 0
      ? []
      : [`Blocked links: ${cuts.map(({ from, to }) => `${from} → ${to}`).join(', ')}.`]),
    ...failing.map(failNextRuleText),
    ...(clockAheadMs === 0
      ? []
      : [`The clock is ${Math.abs(clockAheadMs)} ms ${clockAheadMs > 0 ? 'ahead' : 'behind'}.`]),
  ].join('\n')
}

/**
 * Describes stray logs: replica directories that a node quarantined instead of deleting them,
 * because they may hold the only copy of some records.
 */
function strayLines(reports: readonly NodeReport[]): string[] {
  const nodes = reports.map(({ nodeId, status }) => ({ id: nodeId, strays: status?.strays ?? [] }))
  // The restore command cannot access in-memory disks, whose paths are not absolute.
  const directories = nodes.flatMap(node => directoryWithLostRecords(node) ?? []).filter(isAbsolute)
  const command = `trimaran strays restore ${directories.map(quoteArgument).join(' ')} -b ${formatBootstrapServers(reports)}`
  return [
    ...lostRecordLines(nodes),
    ...(directories.length === 0 ? [] : [`  To restore them: ${command}`]),
    ...otherStrayLines(nodes),
  ]
}

function nodeRow({ nodeId, state, address, clients, status }: NodeReport): string[] {
  if (status === null) return [String(nodeId), state, '-', '-', '-', '-', '-', address]
  const { quorum, broker, metadataOffset } = status
  const isFenced = broker?.fenced === true
  return [
    String(nodeId),
    state,
    quorum.role,
    String(quorum.epoch),
    broker === null ? '-' : `${broker.state}${isFenced ? ', fenced' : ''}`,
    String(metadataOffset),
    String(clients),
    address,
  ]
}

function partitionRow(
  partitionReport: PartitionReport,
  states: ReadonlyMap<NodeId, MemberState>,
): string[] {
  const endOffsets = partitionReport.logEndOffsets.map(
    ({ nodeId, logEndOffset }) => `${nodeId}:${logEndOffset}`,
  )
  return [
    partitionReport.topic,
    String(partitionReport.partition),
    partitionReport.leader < 0 ? 'none' : String(partitionReport.leader),
    String(partitionReport.leaderEpoch),
    partitionReport.replicas.join(','),
    partitionReport.isr.join(','),
    partitionReport.highWatermark === null ? '-' : String(partitionReport.highWatermark),
    endOffsets.join(' '),
    partitionWarnings(partitionReport, states).join('; '),
  ]
}

function partitionWarnings(
  { leader, replicas, isr, leading }: PartitionReport,
  states: ReadonlyMap<NodeId, MemberState>,
): string[] {
  const state = states.get(leader)
  const staleLeaders = leading.filter(nodeId => nodeId !== leader)
  return [
    ...(leader < 0 ? ['no leader'] : []),
    ...(state !== undefined && state !== 'running' ? [`its leader is ${state}`] : []),
    ...(isr.length < replicas.length ? [`${replicas.length - isr.length} not in sync`] : []),
    ...staleLeaders.map(nodeId => `node ${nodeId} is a stale leader`),
  ]
}

function transactionLines(
  transactions: readonly TransactionReport[],
  partitions: readonly PartitionReport[],
): string[] {
  const rows = transactions.map(each => [
    each.transactionalId,
    each.state,
    ...[each.coordinator, each.producerId, each.producerEpoch].map(String),
    `${each.timeoutMs} ms`,
    each.partitions.map(({ topic, partition }) => `${topic}-${partition}`).join(', '),
  ])
  const lines = [
    ...table(
      ['TRANSACTION', 'STATE', 'COORDINATOR', 'PRODUCER', 'EPOCH', 'TIMEOUT', 'PARTITIONS'],
      rows,
    ),
    ...partitions
      .filter(partitionReport => partitionReport.lastStableOffset !== partitionReport.highWatermark)
      .map(blockedConsumersText),
  ]
  return lines.length === 0 ? [] : ['', ...lines]
}

function blockedConsumersText(partitionReport: PartitionReport): string {
  const { topic, partition, lastStableOffset, highWatermark, openTransactions } = partitionReport
  const blocker = openTransactions.find(({ firstOffset }) => firstOffset <= (lastStableOffset ?? 0))
  return `${topic}-${partition} is stable up to offset ${lastStableOffset} of ${highWatermark}: read_committed consumers wait for ${blockerText(blocker)}.`
}

function blockerText(blocker: OpenTransactionReport | undefined): string {
  if (blocker === undefined) return 'a marker that is not replicated yet'
  if (blocker.transactionalId !== null) return `transaction ${printable(blocker.transactionalId)}`
  return `a transaction of producer ${blocker.producerId} that is unknown to the running coordinators`
}

function failNextRuleText({ api, error, left, nodeId, topic }: FailingReport): string {
  const where = `${nodeId === null ? '' : ` to node ${nodeId}`}${topic === null ? '' : ` of topic ${topic}`}`
  if (left === Infinity) return `All ${api} requests${where}: ${error}.`
  return `The next ${left === 1 ? `${api} request` : `${left} ${api} requests`}${where}: ${error}.`
}

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string[] =>
  rows.length === 0 ? [] : textTable(head, rows, { rightAligned: /^(-|none|\d+)$/ })
