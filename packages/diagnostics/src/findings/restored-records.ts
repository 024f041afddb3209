/** Determines whether the records that replicas have truncated are back in their partitions. */
import type { About } from '@trimaran/common'
import { isAboutPartition } from '@trimaran/journal/partition-ranges'
import { sharesPartition } from '../history/causes.ts'
import type { ClusterState } from '../cluster-state.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import { partitionCount } from '../format.ts'
import { collectReplicaProblems, groupProblemsByTopic } from './replicas.ts'

/**
 * The tolerance when matching a quarantined directory with its loss event. The directory is created
 * just before the event, and the clocks of nodes differ.
 */
export const clockSlackMs = 2000

export const lastTimeOf = ({ time, lastTime }: HistoryEvent): number => lastTime ?? time

const hasQuarantinedRecords = (about: About, cluster: ClusterState): boolean =>
  sharesPartition(about, {
    topics: groupProblemsByTopic(collectReplicaProblems(cluster, 'quarantined')),
  })

/** True if each partition of the event has a restored directory from that time or later. */
export function isRestored(event: HistoryEvent, cluster: ClusterState): boolean {
  // Corrupt and missing records are not quarantined, so they cannot have been restored.
  if (event.kind === 'replica.salvaged') return false
  const folders = collectReplicaProblems(cluster, 'restored').filter(
    ({ topic, partition, timeMs }) =>
      timeMs >= event.time - clockSlackMs && isAboutPartition(event.about, topic, partition),
  )
  return (
    folders.some(({ timeMs }) => timeMs >= lastTimeOf(event) - clockSlackMs) &&
    partitionCount(groupProblemsByTopic(folders)) >= partitionCount(event.about.topics) &&
    !hasQuarantinedRecords(event.about, cluster)
  )
}

/** Like `isRestored`, but counts only the directories of the node that truncated. */
export function isTruncationRestored(truncation: HistoryEvent, cluster: ClusterState): boolean {
  const { snapshot } = cluster
  const nodes = snapshot?.nodes.filter(({ id }) => id === truncation.node) ?? []
  return isRestored(truncation, { ...cluster, snapshot: snapshot && { ...snapshot, nodes } })
}

/**
 * True if another restore would find nothing: every replica is back in sync, and whatever they
 * truncated since the loss has been restored. An election usually covers partitions that nobody
 * truncates, so `isRestored` stays false. The loss is still reported, because a replica that lost
 * its disk or its page cache has nothing to truncate.
 */
export function isFullyRestored(loss: HistoryEvent, cluster: ClusterState): boolean {
  const { snapshot, history } = cluster
  const later = history.events.filter(
    each => lastTimeOf(each) >= loss.time - clockSlackMs && sharesPartition(each.about, loss.about),
  )
  const truncations = later.filter(
    ({ kind, facts }) =>
      kind === 'log.truncated' && facts.reason === 'diverged' && facts.records > 0,
  )
  // A former replica may have the records, and never truncates them.
  const wasReassigned = later.some(({ kind }) => kind.startsWith('reassign.'))
  return (
    snapshot !== null &&
    snapshot.nodes.every(each => each.isResponsive !== false && each.unchecked === null) &&
    snapshot.topics.every(({ name, partitions }) =>
      partitions.every(
        ({ partition, isr, replicas }) =>
          isr.length === replicas.length || !isAboutPartition(loss.about, name, partition),
      ),
    ) &&
    !wasReassigned &&
    truncations.every(each => isTruncationRestored(each, cluster)) &&
    !hasQuarantinedRecords(loss.about, cluster)
  )
}
