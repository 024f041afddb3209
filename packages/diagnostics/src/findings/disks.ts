/**
 * The health rules for disks that are full, filling, slow or hung. Each returns a description of
 * the problem with suggested fixes (`remedies`), or null.
 */
import type { Condition, ConditionKind } from '../history/conditions.ts'
import { diskName, diskOf, diskStateText, includesDisk, type NodeDisk } from '../disk-names.ts'
import { isLogDirFull } from '../health-snapshot.ts'
import { activeConditions, type ClusterState } from '../cluster-state.ts'
import { formatApproximateDuration } from '../format.ts'
import {
  type HealthRule,
  diskConditionEvents,
  diskSymptomEvents,
  underReplicatedText,
  failureRiskText,
} from './finding.ts'
import { offlineLogDirs } from './offline-log-dirs.ts'

/**
 * A disk counts as slow once a write has waited this long. A healthy device may take a second or
 * two under heavy writeback.
 */
const diskWaitMsMax = 3000
/** Warn if a disk is expected to be full within this time. */
const fullWarningMs = 6 * 3_600_000

/** How long a disk report to the controller counts as current. */
const reportValidMs = 600_000

const uniqueDisks = (disks: readonly NodeDisk[]): NodeDisk[] =>
  disks
    .filter((disk, at) => !includesDisk(disks.slice(0, at), disk))
    .sort((a, b) => a.node - b.node)

/** Returns the disks of running nodes whose events show this condition. */
function disksWith(cluster: ClusterState, kind: ConditionKind): NodeDisk[] {
  // The controller is notified when a disk problem starts, but not when it ends.
  const isCurrent = ({ latest }: Condition): boolean =>
    latest.kind !== 'disk.reported' || cluster.nowMs - latest.time < reportValidMs
  const disks = activeConditions(cluster.history, kind)
    .filter(isCurrent)
    .map(({ event }) => diskOf(event))
  return uniqueDisks(disks).filter(({ node }) => !cluster.downNodes.includes(node))
}

const currentDisks = ({ snapshot }: ClusterState) =>
  snapshot?.nodes.flatMap<NodeDisk & { isFull: boolean; waitMs: number }>(
    ({ id: node, logDirs = [], hasFullDisk, diskWaitMs }) =>
      logDirs.length === 0
        ? { node, path: null, isFull: hasFullDisk, waitMs: diskWaitMs }
        : logDirs.map(dir => ({ ...dir, node, isFull: isLogDirFull(dir) })),
  )

/** Prefers the nodes' current state, and falls back to events if there is no snapshot. */
export const fullDisks = (cluster: ClusterState): NodeDisk[] =>
  currentDisks(cluster)?.filter(each => each.isFull) ?? disksWith(cluster, 'diskFull')

export function slowDisks(cluster: ClusterState): NodeDisk[] {
  const offline = offlineLogDirs(cluster)
  return uniqueDisks([
    ...disksWith(cluster, 'diskSlow'),
    ...(currentDisks(cluster) ?? []).filter(each => each.waitMs > diskWaitMsMax),
  ]).filter(disk => !includesDisk(offline, disk))
}

export const diskFull: HealthRule = (cluster, remedies) => {
  const disks = fullDisks(cluster)
  if (disks.length === 0) return null
  return {
    rule: 'diskFull',
    severity: 'bad',
    label: 'Disk full',
    sentence: diskStateText(disks, 'full'),
    symptoms: diskSymptomEvents(cluster, 'diskFull', disks),
    note: failureRiskText(cluster) === null ? underReplicatedText(cluster) : null,
    remedies: disks.flatMap(disk => remedies.forFullDisk(disk)),
  }
}

/**
 * Returns the hung disks of nodes that still respond, even if the hang got them fenced. Only a
 * node's first log directory counts: any other is reported as offline when it hangs.
 */
const hungDisks = ({ history, snapshot }: ClusterState): NodeDisk[] =>
  uniqueDisks([
    ...activeConditions(history, 'diskHung')
      .filter(({ event }) => !('isSecondary' in event.facts))
      .map(({ event }) => diskOf(event)),
    ...(snapshot?.nodes ?? []).flatMap(({ id, logDirs: [primary] = [] }) =>
      primary?.state === 'hung' ? { node: id, path: primary.path } : [],
    ),
  ]).filter(
    ({ node }) =>
      snapshot === null ||
      snapshot.nodes.some(({ id, isResponsive }) => id === node && isResponsive === true),
  )

export const diskHung: HealthRule = (cluster, remedies) => {
  const disks = hungDisks(cluster)
  if (disks.length === 0) return null
  return {
    rule: 'diskHung',
    severity: 'bad',
    label: 'Disk hung',
    sentence: diskStateText(disks, 'hung'),
    symptoms: diskConditionEvents(cluster, 'diskHung', disks),
    note: 'In-sync replicas on other nodes take over. A partition without one stalls.',
    remedies: disks.map(({ node }) => ({
      // A clean shutdown would wait for the disk.
      text: `Kill node ${node} and check its volume.`,
      command: remedies.localCommand('cluster', 'kill', node),
    })),
  }
}

export const slowDisk: HealthRule = (cluster, remedies) => {
  const hung = hungDisks(cluster)
  const disks = slowDisks(cluster).filter(disk => !includesDisk(hung, disk))
  if (disks.length === 0) return null
  return {
    rule: 'slowDisk',
    severity: 'warn',
    label: 'Slow disk',
    sentence: diskStateText(disks, 'slow'),
    symptoms: diskSymptomEvents(cluster, 'diskSlow', disks),
    note: 'A slow disk delays writes with acks=all while its replicas are in the ISR, and can keep them from rejoining it.',
    remedies: disks.flatMap(disk => remedies.forSlowDisk(disk)),
  }
}

export const diskAlmostFull: HealthRule = (cluster, remedies) => {
  const disks = disksWith(cluster, 'diskLow').filter(
    disk => !includesDisk(fullDisks(cluster), disk),
  )
  const [first] = activeConditions(cluster.history, 'diskLow')
    .filter(({ event }) => includesDisk(disks, diskOf(event)))
    .map(({ latest }) => {
      const inMs = latest.kind === 'disk.low' ? latest.facts.fullInMs : null
      return {
        disk: diskOf(latest),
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
    sentence: `At this rate, ${diskName(first.disk)} will be full in about ${formatApproximateDuration(first.remainingMs)}.`,
    symptoms: [first.latest],
    note: `${first.disk.path === null ? 'The node' : 'Its replicas'} will then reject produce requests.`,
    remedies: remedies.forFullDisk(first.disk),
  }
}
