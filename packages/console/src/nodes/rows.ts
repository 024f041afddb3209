/** Builds the rows of the console's node list: each node's health, replica counts and traffic. */
import type { NodeInfo } from '@trimaran/admin/nodes'
import type { NodeId } from '@trimaran/common'
import { isLogDirFull } from '@trimaran/diagnostics/health-snapshot'
import type { Points } from '../time-series.ts'
import { unknownRates, type Rates } from '../rates.ts'
import type { RequestContext } from '../route.ts'
import { loadAuthorizedView, type AuthorizedView } from '../authorized-view.ts'
import { sparklinePointCount, sparklineSpanMs } from '../topics/rows.ts'
import type { HealthLabel } from '../topics/states.ts'
import { getAuthorizedQuorum, type QuorumSummary } from './quorum.ts'

/**
 * Replica counts for the topics visible to the user. Each replica is in exactly one category;
 * `follows` counts the in-sync followers.
 */
export interface ReplicaCounts {
  /** Leaders that accept writes. */
  readonly leads: number
  /** Leaders that reject writes. */
  readonly refuses: number
  readonly follows: number
  readonly outOfSync: number
}

/**
 * `cutOff` is isolated from the other nodes, `silent` is unresponsive but not fenced, and `down` is
 * both unresponsive and fenced. Without a quorum, a node is never fenced.
 */
export type NodeHealth =
  | 'up'
  | 'starting'
  | 'notReady'
  | 'stopping'
  | 'diskFull'
  | 'logDirOffline'
  | 'logDirHung'
  | 'logDirFull'
  | 'cutOff'
  | 'fenced'
  | 'silent'
  | 'down'

/**
 * One row of the node list. Some fields are null or empty if the user lacks DESCRIBE on the
 * cluster, or if the broker is not a Trimaran node.
 */
export interface NodeRow {
  readonly nodeId: NodeId
  /** `host:port` for clients; null for a node that is only a controller. */
  readonly address: string | null
  readonly rack: string | null
  readonly isBroker: boolean
  readonly isVoter: boolean
  readonly isActiveController: boolean
  readonly state: HealthLabel & { readonly health: NodeHealth }
  readonly uptimeMs: number | null
  readonly version: string | null
  /** For an unresponsive node, its last contact with the console or the quorum leader. */
  readonly lastHeardMs: number | null
  readonly replicas: ReplicaCounts
  readonly rates: Rates
  /** Bytes per second from producers in the last 15 minutes. */
  readonly curve: Points
  /** For an unresponsive node, the last reported values. */
  readonly disk: { readonly totalBytes: number; readonly usableBytes: number } | null
  readonly connectionCount: number | null
  readonly unreachable: NodeInfo['unreachable']
  readonly links: NodeInfo['links']
  readonly warnings: readonly string[]
}

const states: Readonly<Record<NodeHealth, HealthLabel>> = {
  up: { tone: 'good', text: 'Up' },
  starting: { tone: 'warn', text: 'Starting' },
  notReady: { tone: 'warn', text: 'Not ready' },
  stopping: { tone: 'warn', text: 'Stopping' },
  diskFull: { tone: 'bad', text: 'Disk full' },
  logDirOffline: { tone: 'bad', text: 'Directory offline' },
  logDirHung: { tone: 'bad', text: 'Directory hung' },
  logDirFull: { tone: 'bad', text: 'Directory full' },
  cutOff: { tone: 'bad', text: 'Isolated' },
  fenced: { tone: 'warn', text: 'Fenced' },
  silent: { tone: 'bad', text: 'Not responding' },
  down: { tone: 'bad', text: 'Down' },
}

export const downState: NodeRow['state'] = { health: 'down', ...states.down }

const unreachableState: HealthLabel = {
  tone: 'plain',
  text: 'Up, but unreachable from the console',
}

/** Returns all nodes by ID: brokers, voters, and nodes that appear only in replica assignments. */
export async function nodeRows(context: RequestContext): Promise<NodeRow[]> {
  return buildNodeRows(await loadAuthorizedView(context))
}

export function buildNodeRows(view: AuthorizedView): NodeRow[] {
  const quorum = getAuthorizedQuorum(view)
  const counts = countReplicasByNode(view)
  const ids = new Set([
    ...counts.keys(),
    ...[...view.brokers, ...(quorum?.voters ?? [])].map(each => each.nodeId),
  ])
  return [...ids]
    .sort((a, b) => a - b)
    .map(nodeId => buildNodeRow(view, quorum, nodeId, counts.get(nodeId)))
}

function buildNodeRow(
  view: AuthorizedView,
  quorum: QuorumSummary | null,
  nodeId: NodeId,
  replicas: ReplicaCounts | undefined,
): NodeRow {
  const broker = view.brokers.find(each => each.nodeId === nodeId)
  const voter = quorum?.voters.find(each => each.nodeId === nodeId)
  const node = view.node(nodeId)
  const facts = node?.isUnresponsive === false ? node.facts : null
  const isBroker = broker !== undefined || replicas !== undefined
  const isUnresponsive = view.unresponsiveNodes.includes(nodeId)
  const waitsFor = facts?.waitsFor ?? []
  const runningHealth = waitsFor.length > 0 ? 'notReady' : 'up'
  const deriveNodeHealth = (): NodeHealth => {
    if (!isBroker) return voter?.isWithLeader ? runningHealth : 'silent'
    if (broker === undefined) return 'down'
    if (broker.isFenced && isUnresponsive) return 'down'
    if (view.downNodes.includes(nodeId)) return 'silent'
    if (broker.isFenced && facts?.brokerState === 'RUNNING' && view.staleNodes.includes(nodeId))
      return 'cutOff'
    return (
      (facts &&
        findProblem(
          facts,
          view.brokers.filter(
            each => each.nodeId !== nodeId && !view.unresponsiveNodes.includes(each.nodeId),
          ),
        )) ??
      (broker.isFenced ? 'fenced' : runningHealth)
    )
  }
  const health = deriveNodeHealth()
  const fetchedMs = voter?.fetchedAgoMs == null ? null : view.sampledMs - voter.fetchedAgoMs
  return {
    nodeId,
    address: broker === undefined ? null : `${broker.host}:${broker.port}`,
    rack: broker?.rack ?? null,
    isBroker,
    isVoter: voter !== undefined,
    isActiveController: quorum?.leaderId === nodeId,
    state: { health, ...(health === 'up' && isUnresponsive ? unreachableState : states[health]) },
    uptimeMs: facts?.uptimeMs ?? null,
    version: node?.facts?.version ?? null,
    lastHeardMs: health === 'down' || health === 'silent' ? (node?.timeMs ?? fetchedMs) : null,
    replicas: replicas ?? noReplicas(),
    rates: node?.isUnresponsive === false ? node.rates : unknownRates,
    curve: view.nodeRateSeries(nodeId, sparklineSpanMs, sparklinePointCount).bytesIn,
    disk: node?.disk
      ? { totalBytes: node.disk.totalBytes, usableBytes: node.disk.usableBytes }
      : null,
    connectionCount: facts?.connectionCount ?? null,
    unreachable: facts?.unreachable ?? [],
    links: facts?.links ?? [],
    warnings: [
      ...(facts?.warnings ?? []),
      ...(health === 'notReady' ? waitsFor.map(dependency => `Waiting for ${dependency}.`) : []),
    ],
  }
}

/**
 * Returns the most serious problem that a node reports about itself, or null. `others` are the
 * other brokers that respond to the console. If there are none, this node is the only survivor
 * rather than isolated.
 */
function findProblem(
  { brokerState, disk, logDirs, unreachable }: NodeInfo,
  others: readonly { readonly nodeId: NodeId }[],
): NodeHealth | null {
  const isUnreachable = ({ nodeId }: { readonly nodeId: NodeId }): boolean =>
    unreachable.some(each => each.nodeId === nodeId)
  if (others.length > 0 && others.every(isUnreachable)) return 'cutOff'
  if (disk.state !== 'hasRoom') return 'diskFull'
  if (brokerState === 'STARTING' || brokerState === 'RECOVERY') return 'starting'
  if (brokerState !== 'RUNNING') return 'stopping'
  if (logDirs.some(({ state }) => state === 'offline')) return 'logDirOffline'
  if (logDirs.some(({ state }) => state === 'hung')) return 'logDirHung'
  return logDirs.some(isLogDirFull) ? 'logDirFull' : null
}

const noReplicas = () => ({ leads: 0, refuses: 0, follows: 0, outOfSync: 0 })

function countReplicasByNode(view: AuthorizedView): ReadonlyMap<NodeId, ReplicaCounts> {
  const counts = new Map<NodeId, ReturnType<typeof noReplicas>>()
  for (const topic of view.topics) {
    const { underMinIsr } = view.statsOf(topic)
    for (const { partitionIndex, leaderId, replicaNodes, isrNodes } of topic.partitions) {
      for (const nodeId of replicaNodes) {
        const nodeCounts = counts.get(nodeId) ?? noReplicas()
        counts.set(nodeId, nodeCounts)
        if (nodeId === leaderId) nodeCounts[underMinIsr.has(partitionIndex) ? 'refuses' : 'leads']++
        else nodeCounts[leaderId >= 0 && isrNodes.includes(nodeId) ? 'follows' : 'outOfSync']++
      }
    }
  }
  return counts
}
