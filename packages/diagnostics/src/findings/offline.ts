/** The health rule for partitions without a leader. */
import type { NodeId } from '@trimaran/common'
import { isMigrating, uncleanElectionAlternatives } from '@trimaran/metadata/mirror'
import { affectedNodeOf } from '../history/node-outages.ts'
import type { PartitionSnapshot } from '../health-snapshot.ts'
import { isOffline } from '../partition-health.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import type { ClusterState } from '../cluster-state.ts'
import {
  sortedUnique,
  isInternalTopic,
  formatNodeList,
  partitionCount,
  partitionsWithVerb,
} from '../format.ts'
import {
  downNodesText,
  type HealthRule,
  nodeConditionEvents,
  partitionConditionEvents,
} from './finding.ts'
import { attributeToLogDirs, offlineLogDirsOf } from './offline-log-dirs.ts'
import { corruptionIn } from './replicas.ts'

const offlinePartitions = ({ snapshot, downNodes }: ClusterState): PartitionSnapshot[] =>
  (snapshot?.topics ?? []).flatMap(({ partitions }) =>
    partitions.filter(each => isOffline(each, downNodes)),
  )

/** Explanations for why the controller elects no leader although the relevant nodes are running. */
const blockerTexts = new Map<string, (names: string) => string>([
  ['diskLost', names => `The last complete replica was on ${names}, whose disk was lost.`],
  ['diverged', names => `The logs of ${names} diverge, and either may hold committed records.`],
  ['corrupt', names => `The log is corrupt on ${names}, and no intact replica can replace it.`],
  [
    'unreported',
    names => `The controller is waiting for ${names} to report the state of the replicas.`,
  ],
])

function blockerText(cluster: ClusterState): string | null {
  const blockers = offlinePartitions(cluster).flatMap(each => each.electionBlockers ?? [])
  for (const [reason, formatText] of blockerTexts) {
    const blocker = blockers.find(each => each.reason === reason)
    if (blocker !== undefined) return formatText(formatNodeList(blocker.nodes))
  }
  return null
}

/** Returns the nodes that are down and whose return would end the outage. */
function awaitedNodes(cluster: ClusterState, events: readonly HistoryEvent[]): NodeId[] {
  const { snapshot, downNodes } = cluster
  const eligible = events
    .flatMap(each => (each.kind === 'partition.offline' ? each.facts.waitsFor : []))
    .filter(id => downNodes.includes(id))
  if (snapshot === null) return sortedUnique(eligible)
  const awaited = offlinePartitions(cluster).flatMap(({ replicas, electionBlockers = [] }) => {
    if (electionBlockers.length > 0) return electionBlockers.flatMap(each => each.nodes)
    const preferred = replicas.filter(id => eligible.includes(id))
    return preferred.length > 0 ? preferred : replicas
  })
  return sortedUnique(awaited).filter(id => downNodes.includes(id))
}

/** Explains why replicas that are running, and were in sync, are not elected. */
function incompleteReplicasText(
  { downNodes }: ClusterState,
  events: readonly HistoryEvent[],
): string | null {
  const running = events
    .flatMap(({ kind, facts }) => (kind === 'partition.offline' ? (facts.incomplete ?? []) : []))
    .filter(id => !downNodes.includes(id))
  if (running.length === 0) return null
  return `The running replicas on ${formatNodeList(sortedUnique(running))} may lack records that were acknowledged with acks=1.`
}

function recoveryOptionsText({ snapshot, offline: topics }: ClusterState): string {
  const migrating = new Set(snapshot?.topics.filter(isMigrating).map(({ name }) => name))
  return topics.every(({ name }) => migrating.has(name))
    ? `which replicas remain. ${uncleanElectionAlternatives}`
    : 'which replicas remain and what an unclean election would lose.'
}

export const offline: HealthRule = (cluster, remedies) => {
  const { offline: topics, history } = cluster
  if (topics.length === 0) return null
  const events = partitionConditionEvents(cluster, 'offline', topics)
  const awaited = awaitedNodes(cluster, events)
  const logDirs = offlineLogDirsOf(cluster, topics)
  const blocker = blockerText(cluster)
  const corruption = corruptionIn(cluster, topics)
  // A node that has returned may have started the outage, but is not why it continues.
  const current = events.filter(({ id }) =>
    history
      .chainOf(id)
      .every(
        each =>
          each.kind !== 'node.away' ||
          (each.facts.backTime === null && awaited.includes(affectedNodeOf(each))),
      ),
  )
  const waitingText = partitionCount(topics) === 1 ? 'It is waiting' : 'They are waiting'
  const [topic] = topics.filter(({ name }) => !isInternalTopic(name))
  const name = topics.length === 1 ? (topic?.name ?? null) : null
  return {
    rule: 'offline',
    severity: 'bad',
    label: 'Partitions offline',
    sentence: `${partitionsWithVerb(topics, 'has', 'have')} no leader.${awaited.length === 0 ? '' : ` ${waitingText} for ${formatNodeList(awaited)}.`}`,
    topics,
    logDirs,
    symptoms: attributeToLogDirs(cluster, logDirs, [
      ...(corruption?.symptoms ?? []),
      ...current,
      ...nodeConditionEvents(cluster, 'nodeDown', awaited),
    ]),
    why:
      corruption?.sentence ??
      (awaited.length > 0
        ? downNodesText(cluster, awaited)
        : (blocker ??
          (logDirs.length > 0
            ? null
            : 'No running replica is known to have every committed record.'))),
    note: awaited.length > 0 ? (blocker ?? incompleteReplicasText(cluster, events)) : null,
    remedies: [
      ...awaited.flatMap(node => remedies.forDownNode(node)),
      ...logDirs.flatMap(dir => remedies.forOfflineLogDir(dir)),
      {
        text: `${awaited.length + logDirs.length === 0 ? 'Check' : 'If that is not possible, check'} ${recoveryOptionsText(cluster)}`,
        command: remedies.clientCommand('topics describe', name, '--unavailable-partitions'),
      },
    ],
  }
}
