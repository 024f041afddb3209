/**
 * Types and helpers shared by the health rules. A finding is a problem that a rule has detected.
 * Rule names appear in JSON output and metric labels, so they are stable: `cutOff` is an isolated
 * node, `unanswered` an unresponsive one, `stuck` a stalled group, `hanging` a hanging transaction,
 * and `fragile` reduced redundancy.
 */
import type { NodeId, TopicPartitions } from '@trimaran/common'
import { sharesPartition } from '../history/causes.ts'
import type { Condition, ConditionKind } from '../history/conditions.ts'
import { diskOf, includesDisk, type NodeDisk, type OfflineLogDir } from '../disk-names.ts'
import { isAtMinIsr } from '../partition-health.ts'
import type { Remedies, Remedy } from '../remedies.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import { activeConditions, partitionsWhere, type ClusterState } from '../cluster-state.ts'
import { capitalizeFirst, formatNodeList, isInternalTopic, partitionsWithVerb } from '../format.ts'

export type HealthRuleName =
  | 'cutOff'
  | 'recordsLost'
  | 'noQuorum'
  | 'diskHung'
  | 'offline'
  | 'writesRefused'
  | 'logDirOffline'
  | 'corrupt'
  | 'quarantined'
  | 'linkDown'
  | 'unanswered'
  | 'diskFull'
  | 'tierUnavailable'
  | 'tierConflict'
  | 'internalError'
  | 'fetchStalled'
  | 'produceStalled'
  | 'deadLettersStalled'
  | 'deadLettersDropped'
  | 'cutoverInterrupted'
  | 'hanging'
  | 'stuck'
  | 'tierFailing'
  | 'soonFull'
  | 'slowDisk'
  | 'retention'
  | 'fragile'
  | 'tierLag'
  | 'mirrorIncomplete'
  | 'warning'

export interface Finding {
  readonly rule: HealthRuleName
  readonly severity: 'warn' | 'bad'
  /** Two or three words for the console's status bar. */
  readonly label: string
  /** A one-sentence summary of the problem. */
  readonly sentence: string
  /** The affected partitions, for the rules about availability and replication. */
  readonly topics?: readonly TopicPartitions[]
  /** The events that show the problem. Their causes explain it. */
  readonly symptoms: readonly HistoryEvent[]
  /** The fallback explanation, used if no event gives a cause. */
  readonly why?: string | null
  /** Offline log directories that cause the problem. They are stated before any other cause. */
  readonly logDirs?: readonly OfflineLogDir[]
  /** Further impact on clients, or what is at risk. */
  readonly note?: string | null
  readonly remedies: readonly Remedy[]
}

/** Whether a rule fires must not depend on the partitions of the snapshot: see `detectProblems`. */
export type HealthRule = (cluster: ClusterState, remedies: Remedies) => Finding | null

export const startEventsOf = (conditions: readonly Condition[]): HistoryEvent[] =>
  conditions.map(({ event }) => event)

export const nodeConditionEvents = (
  { history }: ClusterState,
  kind: ConditionKind,
  ids: readonly NodeId[],
): HistoryEvent[] =>
  startEventsOf(activeConditions(history, kind).filter(({ node }) => ids.includes(node)))

export const diskConditionEvents = (
  { history }: ClusterState,
  kind: ConditionKind,
  disks: readonly NodeDisk[],
): HistoryEvent[] =>
  startEventsOf(activeConditions(history, kind)).filter(event => includesDisk(disks, diskOf(event)))

/**
 * Returns the ISR shrinks that a disk condition caused, followed by the condition's own events. The
 * causal chain is built from the first symptom, so this order makes it show the impact.
 */
export function diskSymptomEvents(
  cluster: ClusterState,
  kind: ConditionKind,
  disks: readonly NodeDisk[],
): HistoryEvent[] {
  const diskEvents = diskConditionEvents(cluster, kind, disks)
  const isEffect = ({ id }: HistoryEvent): boolean =>
    cluster.history.chainOf(id).some(cause => diskEvents.some(each => each.id === cause.id))
  const ids = disks.map(({ node }) => node)
  return [...nodeConditionEvents(cluster, 'outOfSync', ids).filter(isEffect), ...diskEvents]
}

export const partitionConditionEvents = (
  { history }: ClusterState,
  kind: ConditionKind,
  topics: readonly TopicPartitions[],
): HistoryEvent[] => {
  // `sharesPartition` indexes this object once for all events.
  const affected = { topics }
  return startEventsOf(activeConditions(history, kind)).filter(({ about }) =>
    sharesPartition(about, affected),
  )
}

export const nodesWithVerb = (ids: readonly NodeId[], singular: string, plural: string): string =>
  `${capitalizeFirst(formatNodeList(ids))} ${ids.length === 1 ? singular : plural}`

export function downNodesText(cluster: ClusterState, ids = cluster.downNodes): string | null {
  const byState = Map.groupBy(ids, id =>
    cluster.history.paused.includes(id) ? 'paused' : 'down or unreachable',
  )
  const texts = [...byState].map(([state, same]) => `${nodesWithVerb(same, 'is', 'are')} ${state}.`)
  return texts.join(' ') || null
}

export const underReplicatedText = ({ underReplicated }: ClusterState): string | null =>
  underReplicated.length === 0
    ? null
    : `${partitionsWithVerb(underReplicated, 'is', 'are')} under-replicated.`

/** Describes the impact of one more node failure. Null if there is none, or it is unknown. */
export function failureRiskText({
  snapshot,
  voters,
  downNodes,
  lacksQuorum,
}: ClusterState): string | null {
  if (lacksQuorum) return null
  const liveVoterCount = voters.filter(id => !downNodes.includes(id)).length
  if (voters.length > 0 && (liveVoterCount - 1) * 2 <= voters.length)
    return `If ${downNodes.length === 0 ? 'a' : 'one more'} voter fails, the quorum is lost.`
  const atMinIsr =
    snapshot && partitionsWhere(snapshot, (each, { minInSync }) => isAtMinIsr(each, minInSync))
  return atMinIsr === null || atMinIsr.length === 0
    ? null
    : `${partitionsWithVerb(atMinIsr, 'is', 'are')} at the minimum ISR size and cannot lose another replica.`
}

/** True if there are several replicas and several racks, but one rack has all the replicas. */
export function isInOneRack(replicas: readonly NodeId[], racks: ReadonlyMap<NodeId, string>) {
  const used = new Set(replicas.map(id => racks.get(id)))
  if (replicas.length < 2 || used.size > 1 || used.has(undefined)) return false
  return racks.values().some(rack => !used.has(rack))
}

/** Names the replicated partitions that the failure of a single rack would take offline. */
export function rackRiskText({ snapshot }: ClusterState): string | null {
  const racks = new Map(
    snapshot?.nodes.flatMap(({ id, rack }) => (rack === null ? [] : [[id, rack]])),
  )
  if (snapshot === null || new Set(racks.values()).size < 2) return null
  const singleRack = partitionsWhere(snapshot, ({ replicas }) => isInOneRack(replicas, racks))
  return singleRack.length === 0
    ? null
    : `${partitionsWithVerb(singleRack, 'has', 'have')} all replicas in one rack.`
}

/** Names a rack without which the remaining voters are not a majority. */
export function quorumRackRiskText({ snapshot, voters }: ClusterState): string | null {
  const nodes = snapshot?.nodes.filter(({ rack }) => rack !== null) ?? []
  const racks = Map.groupBy(nodes, ({ rack }) => rack)
  // With fewer than three voters, `failureRiskText` already reports that none may fail.
  if (racks.size < 2 || voters.length < 3) return null
  for (const [rack, members] of racks) {
    if (members.filter(({ id }) => voters.includes(id)).length * 2 >= voters.length)
      return `If rack ${rack} fails, the quorum is lost.`
  }
  return null
}

/**
 * Names the partitions that have one replica although there are other brokers. It is advice and not
 * a finding, because nothing records whether an earlier release's topic is meant to be so.
 */
export function unreplicatedRiskText({ snapshot }: ClusterState): string | null {
  // Dedicated controllers are not queried.
  const brokers = snapshot?.nodes.filter(({ isResponsive }) => isResponsive !== null) ?? []
  if (snapshot === null || brokers.length < 2) return null
  const exposed = partitionsWhere(snapshot, ({ replicas }) => replicas.length === 1)
  return exposed.length === 0
    ? null
    : `${partitionsWithVerb(exposed, 'has', 'have')} only one replica, so one lost disk loses records. Add replicas with trimaran reassign.`
}

/**
 * Names the partitions that have enough replicas for min.insync.replicas=2, but use 1. Their ISR
 * can shrink to one replica with no other eligible to lead, even in a clean shutdown of all nodes.
 */
export function singleCopyRiskText({ snapshot }: ClusterState): string | null {
  if (snapshot === null) return null
  const exposed = partitionsWhere(
    snapshot,
    ({ isr }, { name, minInSync }) => minInSync === 1 && isr.length >= 3 && !isInternalTopic(name),
  )
  return exposed.length === 0
    ? null
    : `${partitionsWithVerb(exposed, 'has', 'have')} min.insync.replicas=1, so after a restart or outage, one lost disk can lose records or block the leader election. Raise it to 2.`
}
