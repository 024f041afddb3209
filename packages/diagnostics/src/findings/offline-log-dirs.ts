/**
 * The health rule for offline log directories, and helpers with which the rules about partitions
 * attribute a problem to such a directory.
 */
import type { TopicPartitions } from '@trimaran/common'
import { sharesPartition } from '../history/causes.ts'
import { activeConditions, type ClusterState, partitionsWhere } from '../cluster-state.ts'
import { diskOf, diskStateText, includesDisk, type OfflineLogDir } from '../disk-names.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import { affectedNodeOf } from '../history/node-outages.ts'
import { partitionsWithVerb } from '../format.ts'
import {
  diskConditionEvents,
  startEventsOf,
  type HealthRule,
  diskSymptomEvents,
} from './finding.ts'

/**
 * Returns the offline log directories of running nodes. For a node that has not described its
 * directories, they are taken from journal events.
 */
export function offlineLogDirs({ snapshot, history, downNodes }: ClusterState): OfflineLogDir[] {
  const described = snapshot?.nodes.filter(({ logDirs = [] }) => logDirs.length > 0) ?? []
  const current = described.flatMap(({ id: node, logDirs = [] }) =>
    logDirs
      .slice(1)
      .filter(({ state }) => state === 'offline' || state === 'hung')
      .map(({ path, id, state }) => ({ node, path, id, isHung: state === 'hung' })),
  )
  const hung = startEventsOf(activeConditions(history, 'diskHung')).map(diskOf)
  const recorded = activeConditions(history, 'diskOffline')
    .filter(({ node }) => !described.some(({ id }) => id === node))
    .map(({ event, latest }) => ({
      ...diskOf(event),
      id: [event, latest].find(each => each.kind === 'disk.failed')?.facts.directoryId ?? null,
      isHung: includesDisk(hung, diskOf(event)),
    }))
  return [...current, ...recorded].filter(({ node }) => !downNodes.includes(node))
}

/**
 * Returns the partitions with an offline replica on the nodes of these directories. The metadata
 * does not say which directory holds a replica.
 */
function affectedPartitions(
  { snapshot, history }: ClusterState,
  dirs: readonly OfflineLogDir[],
): TopicPartitions[] {
  const ids = new Set(dirs.map(({ node }) => node))
  if (snapshot !== null)
    return partitionsWhere(snapshot, ({ offlineReplicas = [] }) =>
      offlineReplicas.some(id => ids.has(id)),
    )
  const outOfSync = activeConditions(history, 'outOfSync').filter(({ node }) => ids.has(node))
  const leaderless = activeConditions(history, 'offline').filter(
    ({ event }) =>
      event.kind === 'partition.offline' && event.facts.waitsFor.some(id => ids.has(id)),
  )
  return history.conditions.partitionsIn([...outOfSync, ...leaderless])
}

/** Returns the offline directories of the nodes with an offline replica of these partitions. */
export const offlineLogDirsOf = (
  cluster: ClusterState,
  topics: readonly TopicPartitions[],
): OfflineLogDir[] =>
  offlineLogDirs(cluster).filter(dir =>
    sharesPartition({ topics }, { topics: affectedPartitions(cluster, [dir]) }),
  )

/**
 * Adds the offline directories' events to the symptoms, and drops symptoms that blame an outage or
 * lag of the same nodes. A replica may have left the ISR for that reason, but it is still missing
 * because its directory is offline.
 */
export function attributeToLogDirs(
  cluster: ClusterState,
  dirs: readonly OfflineLogDir[],
  symptoms: readonly HistoryEvent[],
): readonly HistoryEvent[] {
  if (dirs.length === 0) return symptoms
  const isSuperseded = (event: HistoryEvent): boolean =>
    ['node.away', 'replica.failing'].includes(event.kind) &&
    dirs.some(({ node }) => node === affectedNodeOf(event))
  return [
    ...symptoms.filter(({ id }) => !cluster.history.chainOf(id).some(isSuperseded)),
    ...diskConditionEvents(cluster, 'diskOffline', dirs),
  ]
}

export const offlineLogDirsText = (dirs: readonly OfflineLogDir[]): string =>
  diskStateText(dirs, dirs.every(({ isHung }) => isHung) ? 'hung' : 'offline')

export const logDirOffline: HealthRule = (cluster, remedies) => {
  const dirs = offlineLogDirs(cluster)
  if (dirs.length === 0) return null
  const topics = affectedPartitions(cluster, dirs)
  const impact =
    topics.length === 0 ? '' : `${partitionsWithVerb(topics, 'has', 'have')} an offline replica. `
  return {
    rule: 'logDirOffline',
    severity: 'bad',
    label: 'Directory offline',
    sentence: offlineLogDirsText(dirs),
    topics,
    symptoms: diskSymptomEvents(cluster, 'diskOffline', dirs),
    note: `${impact}Replicas in other directories are not affected.`,
    remedies: dirs.flatMap(dir => remedies.forOfflineLogDir(dir)),
  }
}
