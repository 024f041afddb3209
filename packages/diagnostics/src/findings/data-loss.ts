/**
 * The health rule for acknowledged records that were lost recently. A replica that has to truncate
 * such records first quarantines them: it copies them to a stray directory, from which `trimaran
 * strays restore` can produce them again.
 */
import { dataLossReportWindowMs } from '@trimaran/common'
import { sharesPartition } from '../history/causes.ts'
import { mergeEvents } from '../incidents.ts'
import { isAboutPartition } from '@trimaran/journal/partition-ranges'
import type { HistoryEvent } from '../history/event-history.ts'
import { partitionsWhere, type ClusterState } from '../cluster-state.ts'
import { pluralize, partitionCount, formatPartitions, userTopicsFirst } from '../format.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { HealthRule } from './finding.ts'
import { clockSlackMs, isFullyRestored, isRestored, lastTimeOf } from './restored-records.ts'

/** A longer command is not readable. */
const restoredTopicsMax = 5

/** Records that a deposed leader had acknowledged with `acks=1`, and has truncated. */
const uncommittedCountOf = (event: HistoryEvent): number =>
  event.kind === 'log.truncated' ? (event.facts.acknowledgedRecords ?? 0) : 0

const isCommittedLoss = ({ kind, cost }: HistoryEvent): boolean =>
  kind === 'records.lost' ||
  kind === 'replica.salvaged' ||
  (kind !== 'segments.deleted' && (cost.lostRecords ?? 0) > 0)

const isUncleanElection = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'records.lost' && facts.reason === 'uncleanElection'

/** An unclean election is left out, because it has its own `records.lost` event. */
const electsIncompleteReplica = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && facts.acksOne === 'incomplete' && facts.rule !== 'outOfSync'

export const isLossEvent = (event: HistoryEvent): boolean =>
  isCommittedLoss(event) || uncommittedCountOf(event) > 0 || electsIncompleteReplica(event)

/**
 * If the loss was caused by deleted segment files, returns the events in which the other replicas
 * reported the same deletion. Only the leader reports the loss, but it requires that every replica
 * lost the segments.
 */
function relatedDeletions(
  loss: HistoryEvent | undefined,
  { history }: ClusterState,
): HistoryEvent[] {
  if (loss?.kind !== 'replica.salvaged' || loss.facts.reason !== 'missing') return []
  const deletions = history.events.filter(
    each =>
      each.kind === 'replica.damaged' &&
      each.facts.reason === 'missingStart' &&
      each.node !== loss.node &&
      each.time <= lastTimeOf(loss) + clockSlackMs &&
      each.time > loss.time - dataLossReportWindowMs &&
      sharesPartition(each.about, { topics: loss.about.topics ?? [] }),
  )
  return [...new Map(deletions.map(each => [each.node, each])).values()]
}

/**
 * True if all topics of the event were deleted on purpose, so that nobody misses their records. A
 * recreated topic does not count, because the clocks of nodes cannot show which one had the loss.
 */
export function isAboutDeletedTopics(
  { about: { topics = [] } }: HistoryEvent,
  { snapshot, history }: ClusterState,
): boolean {
  const isDeleted = ({ name }: { readonly name: string }): boolean =>
    snapshot?.topics.every(topic => topic.name !== name) === true &&
    history.events.some(
      ({ kind, about }) =>
        kind === 'topic.deleted' && about.topics?.some(each => each.name === name),
    )
  return topics.length > 0 && topics.every(isDeleted)
}

/** Returns the recent losses, except those of deleted topics and those that were restored. */
function recentLosses(cluster: ClusterState): HistoryEvent[] {
  return cluster.history.events.filter(
    each =>
      isLossEvent(each) &&
      cluster.nowMs - lastTimeOf(each) < dataLossReportWindowMs &&
      !isRestored(each, cluster) &&
      !isAboutDeletedTopics(each, cluster),
  )
}

/**
 * A killed leader does not know which of its last records were committed, so it quarantines them as
 * a tail, which only `--all` selects. `--topic` keeps the tails of other topics out of the restore.
 */
function restoreRemedy(remedies: Remedies, losses: readonly HistoryEvent[]): Remedy {
  const text = 'A replica that had them quarantines them when it returns. Restore them from there'
  if (!losses.some(isUncleanElection))
    return { text: `${text}.`, command: remedies.restoreStrays() }
  const topics = userTopicsFirst(mergeEvents(losses).about.topics ?? [])
  const rest = topics.length - restoredTopicsMax
  return {
    text: `${text}${rest > 0 ? `, also for ${pluralize(rest, 'more topic')}` : ''}.`,
    command: topics
      .slice(0, restoredTopicsMax)
      .map(({ name }) => remedies.restoreStrays('--all', '--topic', name))
      .join(' && '),
  }
}

function restoreRemedies(
  { snapshot }: ClusterState,
  remedies: Remedies,
  losses: readonly HistoryEvent[],
): Remedy[] {
  const restore = restoreRemedy(remedies, losses)
  const salvages = losses.filter(
    each => each.kind === 'replica.salvaged' && each.facts.reason === 'corrupt',
  )
  if (salvages.length === 0) return [restore]
  const { about } = mergeEvents(salvages)
  const hasOtherLoss =
    losses.some(({ kind }) => kind === 'log.truncated') ||
    partitionCount(mergeEvents(losses).about.topics) > partitionCount(about.topics)
  const hasOtherReplicas =
    snapshot === null ||
    partitionsWhere(
      snapshot,
      ({ partition, replicas }, { name }) =>
        replicas.length > 1 && isAboutPartition(about, name, partition),
    ).length > 0
  // A corrupt log is not marked as a loss when it is quarantined, so only --all selects it.
  const preview = {
    text: 'The logs that the other replicas quarantine may have some of the dropped records. Preview a restore, then name the directories to restore.',
    command: remedies.restoreStrays('--all', '--dry-run'),
  }
  return [...(hasOtherLoss ? [restore] : []), ...(hasOtherReplicas ? [preview] : [])]
}

export const recordsLost: HealthRule = (cluster, remedies) => {
  const all = recentLosses(cluster)
  if (all.length === 0) return null
  const heading = { rule: 'recordsLost', severity: 'bad', label: 'Records lost' } as const
  const losses = all.filter(isCommittedLoss)
  if (losses.length === 0) {
    const count = all.reduce((sum, each) => sum + uncommittedCountOf(each), 0)
    // Only a previous leader that has kept running can count the records.
    const lossText =
      count > 0 ? `lost up to ${pluralize(count, 'record')}` : 'may have lost records'
    return {
      ...heading,
      sentence: `${formatPartitions(mergeEvents(all).about.topics)} ${lossText} acknowledged with acks=1.`,
      symptoms: all.toReversed(),
      note: 'The new leader had not replicated them. acks=all prevents this.',
      remedies: [
        {
          text: 'If the previous leader still has them, it keeps them in a stray directory for up to a week. Preview a restore.',
          command: remedies.restoreStrays('--all', '--dry-run'),
        },
      ],
    }
  }
  // Each replica of a partition truncates the same records, so take the maximum.
  const counts = Map.groupBy(losses, ({ about }) => JSON.stringify(about.topics))
  const count = [...counts.values()].reduce(
    (sum, same) => sum + Math.max(...same.map(({ cost }) => cost.lostRecords ?? 0)),
    0,
  )
  const reasons = new Set(
    losses.map(each => (each.kind === 'records.lost' ? each.facts.reason : each.kind)),
  )
  const isUnclean = reasons.has('uncleanElection')
  const causeText = isUnclean
    ? ' in an unclean election'
    : reasons.has('diskLost')
      ? ' in a disk failure'
      : ''
  const partitionsText = formatPartitions(mergeEvents(losses).about.topics)
  const restorable = losses.filter(
    each => !(isUncleanElection(each) && isFullyRestored(each, cluster)),
  )
  if (restorable.length === 0) {
    return {
      ...heading,
      sentence: `${partitionsText} may have lost committed records${causeText}.`,
      symptoms: losses.toReversed(),
      note: 'All replicas are back in sync, and none has records left to restore.',
      remedies: [],
    }
  }
  return {
    ...heading,
    sentence:
      count > 0
        ? `${partitionsText} lost ${pluralize(count, 'committed record')}${causeText}.`
        : `${partitionsText} may have lost committed records${causeText}.`,
    symptoms: losses.toReversed().toSpliced(1, 0, ...relatedDeletions(losses.at(-1), cluster)),
    remedies: [
      ...(isUnclean && count === 0
        ? cluster.downNodes.flatMap(node => remedies.forDownNode(node))
        : []),
      ...(isUnclean || reasons.has('log.truncated')
        ? restoreRemedies(cluster, remedies, restorable)
        : []),
    ],
  }
}
