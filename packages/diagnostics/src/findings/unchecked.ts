/**
 * Lists what the health check could not verify. The cluster's status is never `healthy` while this
 * list has entries.
 */
import { dataLossReportWindowMs, type NodeId } from '@trimaran/common'
import { affectedNodeOf } from '../history/node-outages.ts'
import { sharesPartition } from '../history/causes.ts'
import type { NodeSnapshot } from '../health-snapshot.ts'
import { mergeEvents } from '../incidents.ts'
import type { EventHistory, HistoryEvent } from '../history/event-history.ts'
import type { ClusterState } from '../cluster-state.ts'
import { formatNodeList, formatPartitions } from '../format.ts'
import {
  isUnacknowledgedTail,
  mayDropAcknowledgedRecords,
} from '../history/acknowledged-records.ts'
import { isAboutDeletedTopics, isLossEvent } from './data-loss.ts'
import { isTruncationRestored } from './restored-records.ts'
import { hadSyncedWrites } from './synced-writes.ts'

const uncheckedReason = ({ isResponsive, hasController, unchecked }: NodeSnapshot) =>
  isResponsive === false ? 'unreachable' : hasController ? unchecked : 'stale'

const texts: Record<NonNullable<ReturnType<typeof uncheckedReason>>, (names: string) => string> = {
  unreachable: names => `${names} (no response)`,
  stale: names => `whether the metadata on ${names} is current (no contact with the controller)`,
  unauthorized: () =>
    'resources you are not authorized to describe (needs DESCRIBE on the cluster and on all topics)',
  hiddenStalls: names =>
    `stalled groups and hanging transactions on ${names} (needs DESCRIBE on the group, or READ on the topic)`,
  unsupported: names =>
    `corruption and data loss on ${names} (not reported by Apache Kafka or an older Trimaran)`,
  journalUnavailable: names => `recent events on ${names} (the journal could not be read)`,
  journalTruncated: names => `data loss on ${names} (not all events of the last hour were read)`,
}

export function listUnchecked(cluster: ClusterState): string[] {
  const { snapshot } = cluster
  if (snapshot === null) return ['the current state (only journal files were read)']
  return [
    ...[...Map.groupBy(snapshot.nodes, uncheckedReason)].flatMap(([reason, same]) =>
      reason === null ? [] : [texts[reason](formatNodeList(same.map(({ id }) => id)))],
    ),
    ...(snapshot.quorum === null ? ['the controller quorum (needs DESCRIBE on the cluster)'] : []),
    ...listPossibleLosses(cluster),
  ]
}

/** Lists the recent events after which a loss can be neither confirmed nor ruled out. */
export function listPossibleLosses(cluster: ClusterState): string[] {
  const recoveredAtMs = cluster.snapshot?.quorumRecoveredAtMs ?? -1
  const isJustRecovered =
    recoveredAtMs >= 0 && cluster.nowMs - recoveredAtMs < dataLossReportWindowMs
  return [
    ...unverifiedRecoveries(cluster),
    ...unverifiedTruncations(cluster),
    ...(isJustRecovered
      ? [
          'what the quorum recovery lost (records and metadata that were missing on the node it was run on)',
        ]
      : []),
  ]
}

/** True for an election in which no replica was known to be complete, so the longest log won. */
const isRecoveryElection = (event: HistoryEvent): boolean =>
  event.kind === 'partition.leader' && event.facts.rule === 'compared'

/**
 * If leadership moves to a replica that is already down, that broker is fenced within two default
 * session timeouts. Failovers in this window before an outage are therefore treated as part of it.
 * That includes a new leader that did serve briefly, which errs on the side of a warning.
 */
const deadSuccessorWindowMs = 20_000

const isFailover = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && (facts.reason === 'fenced' || facts.reason === 'restarted')

/** The events that `unverifiedTruncations` relates to each other. */
const isTruncationEvidence = (event: HistoryEvent): boolean =>
  event.kind === 'partition.offline' ||
  isFailover(event) ||
  (event.kind === 'partition.leader' && event.facts.from.length === 0) ||
  (event.kind === 'log.truncated' && event.facts.records !== 0)

/** The events that `keptUnflushedRecords` and `wasSynced` need, apart from the outage itself. */
const isShutdownEvidence = ({ kind }: HistoryEvent): boolean =>
  kind === 'node.started' ||
  kind === 'broker.registered' ||
  kind === 'broker.unfenced' ||
  kind === 'replica.damaged'

/**
 * Selects the journal events that a health check must read, because past data loss is not visible
 * in the cluster's current state.
 */
export const dataLossEventFilter = (nowMs: number) => ({
  sinceMs: nowMs - dataLossReportWindowMs,
  streams: ['metadata', 'node'] as const,
  matches: (event: HistoryEvent): boolean =>
    isLossEvent(event) ||
    event.kind === 'topic.deleted' ||
    isRecoveryElection(event) ||
    isTruncationEvidence(event) ||
    mayDropAcknowledgedRecords(event) ||
    isShutdownEvidence(event),
})

/**
 * True if a recovery election cannot have lost unflushed records. Deleting the oldest segments of
 * every replica also forces such an election. No recent record is at risk if only the start of a
 * log is missing and the previous leaders shut down cleanly, which flushes their logs. The rule
 * `recordsLost` reports the deleted records.
 */
function keptUnflushedRecords(election: HistoryEvent, history: EventHistory): boolean {
  const { time, about } = election
  const corruptions = history.events
    .filter(each => each.kind === 'replica.damaged')
    .filter(each => (each.lastTime ?? each.time) > time - dataLossReportWindowMs)
    .filter(each => sharesPartition(each.about, about))
  if (corruptions.length === 0 || corruptions.some(({ facts }) => facts.reason !== 'missingStart'))
    return false
  const outages = outagesEndedBy(election, history)
  return (
    outages.length > 0 &&
    outages.every(outage =>
      outage.facts.from.every(node => restartedCleanly(history, node, outage.time, time)),
    )
  )
}

const outagesEndedBy = ({ time, about }: HistoryEvent, history: EventHistory) =>
  history.conditions.all
    .filter(({ event, endMs }) => event.time <= time && (endMs ?? Infinity) >= time)
    .map(({ event }) => event)
    .filter(each => each.kind === 'partition.offline')
    .filter(each => sharesPartition(each.about, about))

/**
 * True if the acks=all writes of the election's partitions were synced before their outage. That
 * proves nothing about a replica whose files were damaged.
 */
function wasSynced(election: HistoryEvent, history: EventHistory): boolean {
  if (election.kind !== 'partition.leader') return false
  const outages = outagesEndedBy(election, history)
  const failovers = history.events.filter(isFailover)
  return (
    outages.length > 0 &&
    outages.every(outage => {
      const sinceMs = outage.time - deadSuccessorWindowMs
      const nodes = new Set([...lastLeaders(outage, election, failovers), ...election.facts.to])
      const isDamage = ({ kind, time, lastTime, about }: HistoryEvent): boolean =>
        kind === 'replica.damaged' &&
        (lastTime ?? time) > sinceMs &&
        sharesPartition(about, election.about)
      return (
        !history.events.some(isDamage) &&
        [...nodes].every(node => hadSyncedWrites(history, node, sinceMs))
      )
    })
  )
}

/**
 * True if the node restarted between its last unfencing before the outage and `untilMs`, and each
 * time after a clean shutdown. This uses `node.started` and not the broker registration, because a
 * broker that lost files always registers as unclean.
 */
function restartedCleanly(
  history: EventHistory,
  node: NodeId,
  outageMs: number,
  untilMs: number,
): boolean {
  const nodeEvents = history.events.filter(
    each => affectedNodeOf(each) === node && each.time <= untilMs,
  )
  const lastUnfencing = nodeEvents.findLast(
    each => each.kind === 'broker.unfenced' && each.time < outageMs,
  )
  const starts = nodeEvents
    .filter(each => each.kind === 'node.started')
    .filter(each => each.time > (lastUnfencing?.time ?? -Infinity))
  return starts.length > 0 && starts.every(({ facts }) => facts.previous === 'stopped')
}

/**
 * Lists recent recovery elections that may have lost records. If all in-sync replicas lose their
 * page cache, no disk shows what had been acknowledged, so a loss can be neither confirmed nor
 * ruled out.
 */
function unverifiedRecoveries(cluster: ClusterState): string[] {
  const { history, nowMs } = cluster
  const elections = history.events.filter(
    each =>
      isRecoveryElection(each) &&
      nowMs - each.time < dataLossReportWindowMs &&
      !keptUnflushedRecords(each, history) &&
      !wasSynced(each, history) &&
      !isAboutDeletedTopics(each, cluster),
  )
  if (elections.length === 0) return []
  return [
    `whether ${formatPartitions(mergeEvents(elections).about.topics)} lost unflushed records (no replica was known to be complete, so the longest log was elected)`,
  ]
}

/**
 * Returns the nodes that may have led a partition last before its outage. If its replicas fail
 * together, the controller first moves the leadership to one that is down too.
 */
const lastLeaders = (
  outage: HistoryEvent,
  { about }: HistoryEvent,
  failovers: readonly HistoryEvent[],
): NodeId[] =>
  [...failovers, outage]
    .filter(({ time }) => time <= outage.time && time > outage.time - deadSuccessorWindowMs)
    .filter(each => sharesPartition(each.about, about))
    .flatMap(({ kind, facts }) =>
      kind === 'partition.leader' || kind === 'partition.offline' ? facts.from : [],
    )

/**
 * A follower that has just restarted may not know which election caused its truncation. Clocks
 * differ between nodes, so that election can appear to be later.
 */
const nearestElection = (
  elections: readonly HistoryEvent[],
  { about, time }: HistoryEvent,
  leader: NodeId,
): HistoryEvent | undefined =>
  elections
    .filter(({ kind, facts }) => kind === 'partition.leader' && facts.to.includes(leader))
    .filter(each => sharesPartition(each.about, about))
    .toSorted((a, b) => Math.abs(a.time - time) - Math.abs(b.time - time))[0]

/**
 * Lists recent truncations that may have removed acknowledged records. A leader that returns from
 * an outage with a shorter log than its followers has lost writes. If the followers restarted too,
 * their high watermarks are stale, so they cannot tell whether those writes had been acknowledged.
 * Neither can a restarted leader that did not wait for its followers.
 */
function unverifiedTruncations(cluster: ClusterState): string[] {
  const { history, nowMs } = cluster
  const outages = history.events.filter(each => each.kind === 'partition.offline')
  const failovers = history.events.filter(isFailover)
  const elections = history.events.filter(each => each.kind === 'partition.leader')
  const unsafeChanges = history.events.filter(
    each => mayDropAcknowledgedRecords(each) && nowMs - each.time < dataLossReportWindowMs,
  )
  const truncations = history.events.filter(each => {
    if (each.kind !== 'log.truncated' || nowMs - each.time >= dataLossReportWindowMs) return false
    const { leader, records } = each.facts
    // A known loss is reported by the rule `recordsLost`.
    if (records === 0 || isLossEvent(each)) return false
    if (isAboutDeletedTopics(each, cluster) || isTruncationRestored(each, cluster)) return false
    const election = history.find(each.cause) ?? nearestElection(elections, each, leader)
    if (election?.kind !== 'partition.leader') return false
    if (election.facts.acksOne === 'unprotected' && each.facts.reason === 'diverged') return true
    if (election.facts.from.length > 0 || wasSynced(election, history)) return false
    if (
      isUnacknowledgedTail(each, election, [
        ...unsafeChanges,
        ...outagesEndedBy(election, history).filter(mayDropAcknowledgedRecords),
      ])
    )
      return false
    return outages.some(
      outage =>
        sharesPartition(outage.about, each.about) &&
        lastLeaders(outage, each, failovers).includes(leader),
    )
  })
  if (truncations.length === 0) return []
  return [
    `whether the records truncated from ${formatPartitions(mergeEvents(truncations).about.topics)} had been acknowledged (the leader does not have them; see trimaran strays restore --all --dry-run)`,
  ]
}
