/**
 * The health rules as Prometheus series. A finding is a problem that a rule has detected. A scrape
 * waits for no peer: each node evaluates its copy of the metadata, its own storage and its event
 * journal. To get the state of the cluster, take the maximum of each series over all nodes.
 */
import { formatPerItemGauges } from '@trimaran/common/metrics/item-series'
import { type NodeId, scanInSteps, type Steps } from '@trimaran/common'
import { detectProblems, ruleNames, deriveHealthStatus } from '@trimaran/diagnostics/findings'
import { listUnchecked } from '@trimaran/diagnostics/findings/unchecked'
import {
  knowsQuorumLeader,
  type HealthSnapshot,
  type NodeSnapshot,
  type TopicSnapshot,
} from '@trimaran/diagnostics/health-snapshot'
import { EventHistory } from '@trimaran/diagnostics/event-history'
import { type ClusterState, stateFromSnapshotInSteps } from '@trimaran/diagnostics/cluster-state'
import { sortedUnique } from '@trimaran/diagnostics/format'
import { effectiveTopicConfig, Settings } from '@trimaran/metadata'
import { reportedMinIsr } from '@trimaran/metadata/min-isr'
import type { Journal } from '../journal/journal.ts'
import type { ClusterNode } from '../node.ts'
import type { StatusSources } from '../node/status/node-status.ts'
import { isKnownUnfenced } from '../node/peer-health.ts'
import { isHealthEvent } from './health-events.ts'
import { PeerStrays } from './peer-strays.ts'
import { parseRecoveryTime } from './recovery-time.ts'
import { collectReplicaProblems } from './replica-problems.ts'
import { type ScannedSources, scanStatusSources } from '../node/status/status-scan.ts'

/**
 * `cutOff` and `unanswered` report unreachable nodes. They are not exported, because the `up`
 * metric of Prometheus already covers that.
 */
const exportedRules = ruleNames.filter(rule => rule !== 'cutOff' && rule !== 'unanswered')

export function* healthMetrics(node: ClusterNode): Steps<string> {
  const sources = yield* scanStatusSources(node)
  // The state and the events are read in one step, or the rules could see a combination that never
  // existed. The metadata image is immutable.
  const { hasCaughtUp } = node.raft.status
  const snapshot = healthSnapshot(sources)
  const history = yield* cachedEventHistory(node.journal, sources.nowMs)
  const topics = yield* topicSnapshots(sources)
  const clusterState = yield* stateFromSnapshotInSteps(history, { ...snapshot, topics })
  let findings = yield* detectProblems(clusterState)
  if (findings.some(isLoss) && !(yield* reportsLoss(node, sources, clusterState)))
    findings = findings.filter(each => !isLoss(each))
  const current = deriveHealthStatus(
    findings,
    hasCaughtUp && listUnchecked(clusterState).length === 0,
  )
  const status = {
    name: 'trimaran_health_status',
    help: '1 for the health status that this node observes',
    value: (each: string) => Number(each === current),
  }
  const condition = {
    name: 'trimaran_health_condition',
    help: '1 while this node observes the condition',
    value: (each: string) => Number(findings.some(({ rule }) => rule === each)),
  }
  return (
    formatPerItemGauges([status], ['healthy', 'unhealthy', 'unknown'], each => `status="${each}"`) +
    formatPerItemGauges([condition], exportedRules, each => `rule="${each}"`)
  )
}

const isLoss = ({ rule }: { readonly rule: string }): boolean => rule === 'recordsLost'

const peerStrays = new WeakMap<ClusterNode, PeerStrays>()

/** Evaluates the rules again with the strays of all brokers, as `trimaran why` does. */
function* reportsLoss(
  node: ClusterNode,
  { config }: StatusSources,
  local: ClusterState,
): Steps<boolean> {
  // A dedicated controller may not query the brokers, which report the same losses.
  if (node.broker === null) return [...node.image.brokers.values()].every(({ fenced }) => fenced)
  const peers = peerStrays.get(node) ?? new PeerStrays(node)
  peerStrays.set(node, peers)
  void peers.refresh(config.nodeId)
  const snapshot = local.snapshot && {
    ...local.snapshot,
    nodes: local.snapshot.nodes.map(each =>
      each.id === config.nodeId ? each : { ...each, replicaProblems: peers.of(each.id) },
    ),
  }
  return (yield* detectProblems({ ...local, snapshot })).some(isLoss)
}

const historyCache = new WeakMap<Journal, { history?: EventHistory }>()

/** Parsing the journal is the expensive part, so it is repeated only after a relevant event. */
function* cachedEventHistory(journal: Journal, nowMs: number): Steps<EventHistory> {
  let entry = historyCache.get(journal)
  // The entry is created first, so that an event during the parsing invalidates it too.
  if (entry === undefined) {
    historyCache.set(journal, (entry = {}))
    const unsubscribe = journal.subscribe(event => {
      if (!isHealthEvent(event)) return
      historyCache.delete(journal)
      unsubscribe()
    })
  }
  entry.history ??= yield* EventHistory.inSteps(
    (yield* journal.eventsInSteps()).filter(isHealthEvent),
    { nowMs },
  )
  return entry.history
}

function* topicSnapshots({ image, config, broker }: StatusSources): Steps<TopicSnapshot[]> {
  // A cutover sends no heartbeats to a fenced broker, which would take it for an interrupted one.
  const observer = broker?.isRegisteredAndUnfenced ? broker : null
  const topics: TopicSnapshot[] = []
  yield* scanInSteps(image.topicsById.values(), topic => {
    const { name, partitions } = topic
    const mirror = topic.mirror && { ...topic.mirror, ...observer?.mirrorProgressOf(topic) }
    const { minInsyncReplicas } = effectiveTopicConfig(image, config.properties, name)
    const minInSync = reportedMinIsr(minInsyncReplicas, partitions)
    topics.push({ name, minInSync, mirror, partitions })
  })
  return topics
}

function healthSnapshot(sources: ScannedSources): Omit<HealthSnapshot, 'topics'> {
  const { config, image, raft, nowMs } = sources
  const voters = raft.status.voters.map(({ nodeId }) => nodeId)
  const ids = sortedUnique([config.nodeId, ...voters, ...image.brokers.keys()])
  return {
    nowMs,
    viaNodeId: null,
    nodes: ids.map(id => nodeSnapshot(id, sources)),
    quorum: { voters, hasLeader: knowsQuorumLeader(raft.status.role), missing: [] },
    quorumRecoveredAtMs: parseRecoveryTime(raft.status.history),
  }
}

/** A dead broker can stay unfenced until its session expires. */
function isKnownRunning(id: NodeId, sources: StatusSources): boolean {
  const outage = sources.unreachable.find(({ nodeId }) => nodeId === id)
  if (outage === undefined) return true
  const sessionMs = new Settings(sources.config.properties).number('broker.session.timeout.ms')
  return outage.forMs > sessionMs && isKnownUnfenced(sources, id)
}

function nodeSnapshot(id: NodeId, sources: ScannedSources): NodeSnapshot {
  const local = id === sources.config.nodeId ? sources : null
  const registration = sources.image.brokers.get(id)
  return {
    id,
    host: null,
    rack: registration?.rack ?? null,
    // Whether the node responds; null if that is unknown.
    isResponsive: isKnownRunning(id, sources) ? true : null,
    // An empty list would claim that the peer reaches every node.
    ...(local !== null && { unreachable: local.unreachable }),
    unchecked: null,
    hasController: local === null || knowsQuorumLeader(local.raft.status.role),
    isFenced: registration?.fenced ?? local?.broker != null,
    hasFullDisk: local !== null && local.diskState !== 'hasRoom',
    diskWaitMs: local?.diskWaitMs ?? 0,
    warnings: local?.warnings ?? [],
    replicaProblems: local === null ? [] : collectReplicaProblems(local),
    logDirs: local?.logDirStatuses ?? [],
    // The status of tiered storage.
    tier: local?.tier ?? null,
  }
}
