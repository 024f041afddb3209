/** The rules for disks that are full, filling, slow or hung. */
import type { NodeId } from '@trimaran/common'
import type { Condition, ConditionKind } from '../conditions.ts'
import type { HistoryEvent } from '../event-history.ts'
import { activeConditions, type ClusterState } from '../cluster-state.ts'
import { sortedUnique, nodes, roughDuration } from '../words.ts'
import {
  type HealthRule,
  nodeConditionEvents,
  underReplicatedText,
  failureRiskText,
} from './finding.ts'

/** A healthy device may take a second or two under heavy writeback. */
const diskWaitMsMax = 3000
const fullWarningMs = 6 * 3_600_000

const reportValidMs = 600_000

/** Returns the running nodes whose events show this disk condition. */
function nodesWith(cluster: ClusterState, kind: ConditionKind): NodeId[] {
  // The controller is notified when a disk problem starts, but not when it ends.
  const isCurrent = ({ latest }: Condition): boolean =>
    latest.kind !== 'disk.reported' || cluster.nowMs - latest.time < reportValidMs
  const ids = activeConditions(cluster.history, kind)
    .filter(isCurrent)
    .map(({ node }) => node)
  return sortedUnique(ids).filter(id => !cluster.downNodes.includes(id))
}

/** Prefers the nodes' current state, and falls back to events if there is no snapshot. */
export const fullDiskNodes = (cluster: ClusterState): NodeId[] =>
  cluster.snapshot?.nodes.filter(each => each.hasFullDisk).map(({ id }) => id) ??
  nodesWith(cluster, 'diskFull')

export const slowDiskNodes = (cluster: ClusterState): NodeId[] =>
  sortedUnique([
    ...nodesWith(cluster, 'diskSlow'),
    ...(cluster.snapshot?.nodes ?? [])
      .filter(each => each.diskWaitMs > diskWaitMsMax)
      .map(({ id }) => id),
  ])

const disksSubject = (ids: readonly NodeId[]): string =>
  ids.length === 1 ? `The disk of ${nodes(ids)} is` : `The disks of ${nodes(ids)} are`
export const diskFullText = (ids: readonly NodeId[]): string => `${disksSubject(ids)} full.`

/**
 * Returns a disk condition's events after the ISR shrinks they caused, so that the chain shows the
 * impact.
 */
function withEffects(
  cluster: ClusterState,
  kind: ConditionKind,
  ids: readonly NodeId[],
): HistoryEvent[] {
  const diskEvents = nodeConditionEvents(cluster, kind, ids)
  const isEffect = ({ id }: HistoryEvent): boolean =>
    cluster.history.chainOf(id).some(cause => diskEvents.some(each => each.id === cause.id))
  return [...nodeConditionEvents(cluster, 'outOfSync', ids).filter(isEffect), ...diskEvents]
}

export const diskFull: HealthRule = (cluster, remedies) => {
  const ids = fullDiskNodes(cluster)
  if (ids.length === 0) return null
  return {
    rule: 'diskFull',
    severity: 'bad',
    label: 'Disk full',
    sentence: diskFullText(ids),
    symptoms: withEffects(cluster, 'diskFull', ids),
    note: failureRiskText(cluster) === null ? underReplicatedText(cluster) : null,
    remedies: ids.flatMap(node => remedies.forFullDisk(node)),
  }
}

/** A hung disk can get its node fenced, so the node counts for as long as it responds. */
const hungDiskNodes = ({ history, snapshot }: ClusterState): NodeId[] =>
  sortedUnique(activeConditions(history, 'diskHung').map(({ node }) => node)).filter(
    node =>
      snapshot === null ||
      snapshot.nodes.some(({ id, answers }) => id === node && answers === true),
  )

export const diskHung: HealthRule = (cluster, remedies) => {
  const ids = hungDiskNodes(cluster)
  if (ids.length === 0) return null
  return {
    rule: 'diskHung',
    severity: 'bad',
    label: 'Disk hung',
    sentence: `${disksSubject(ids)} hung.`,
    symptoms: nodeConditionEvents(cluster, 'diskHung', ids),
    note: 'In-sync replicas on other nodes take over. A partition without one stalls.',
    remedies: ids.map(node => ({
      // A clean shutdown would wait for the disk.
      text: `Kill node ${node} and check its volume.`,
      command: remedies.localCommand('cluster', 'kill', node),
    })),
  }
}

export const slowDisk: HealthRule = (cluster, remedies) => {
  const hung = hungDiskNodes(cluster)
  const ids = slowDiskNodes(cluster).filter(id => !hung.includes(id))
  if (ids.length === 0) return null
  return {
    rule: 'slowDisk',
    severity: 'warn',
    label: 'Slow disk',
    sentence: `${disksSubject(ids)} slow.`,
    symptoms: withEffects(cluster, 'diskSlow', ids),
    note: 'It delays writes with acks=all on every partition where it hosts an in-sync replica.',
    remedies: ids.flatMap(node => remedies.forSlowDisk(node)),
  }
}

export const soonFull: HealthRule = (cluster, remedies) => {
  const ids = nodesWith(cluster, 'diskLow').filter(id => !fullDiskNodes(cluster).includes(id))
  const [first] = activeConditions(cluster.history, 'diskLow')
    .filter(({ node }) => ids.includes(node))
    .map(({ node, latest }) => {
      const inMs = latest.kind === 'disk.low' ? latest.facts.fullInMs : null
      return {
        node,
        latest,
        remainingMs: inMs === null ? Infinity : latest.time + inMs - cluster.nowMs,
      }
    })
    // If the estimated time has passed, the disk has stopped filling.
    .filter(({ remainingMs }) => remainingMs > 0 && remainingMs < fullWarningMs)
    .sort((a, b) => a.remainingMs - b.remainingMs)
  if (first === undefined) return null
  return {
    rule: 'soonFull',
    severity: 'warn',
    label: 'Low disk space',
    sentence: `At this rate, the disk of node ${first.node} will be full in about ${roughDuration(first.remainingMs)}.`,
    symptoms: [first.latest],
    note: 'The node will then reject produce requests.',
    remedies: remedies.forFullDisk(first.node),
  }
}
