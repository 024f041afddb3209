/**
 * Evaluates the cluster's health. The result, called the verdict, states the impact on clients, its
 * cause, whether data is safe, and suggested fixes. It is built from findings: the problems that
 * the individual health rules detect.
 */
import { type ClusterEvent, type EventId, type NodeId, runToCompletion } from '@trimaran/common'
import { affectedNodeOf, type NodeOutage } from './history/node-outages.ts'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import { brokenLinksText, findBrokenLinksOf } from './broken-links.ts'
import { collectFindings, deriveHealthStatus, type HealthStatus } from './findings.ts'
import {
  quorumRackRiskText,
  rackRiskText,
  singleCopyRiskText,
  unreplicatedRiskText,
  failureRiskText,
  type Finding,
  type HealthRuleName,
} from './findings/finding.ts'
import { offlineLogDirsText } from './findings/offline-log-dirs.ts'
import { diskOf, includesDisk } from './disk-names.ts'
import { listPossibleLosses, listUnchecked } from './findings/unchecked.ts'
import type { HealthSnapshot } from './health-snapshot.ts'
import { buildStep, mergeEvents, type IncidentStep } from './incidents.ts'
import { Remedies, type Remedy, type RemedyContext, withComposeHint } from './remedies.ts'
import { describeEvent, type Severity } from './describe-event.ts'
import { EventHistory, toEventHistory, type HistoryEvent } from './history/event-history.ts'
import {
  activeConditions,
  stateFromEvents,
  stateFromSnapshotInSteps,
  type ClusterState,
  findLinkRejection,
  isGainingReplicas,
  partitionsWhere,
} from './cluster-state.ts'
import { toClause, pluralize, partitionCount, partitionsWithVerb, displayName } from './format.ts'

export type { Remedy, RemedyContext } from './remedies.ts'

export interface HealthVerdict {
  readonly status: HealthStatus
  /** What could not be checked, and why. */
  readonly unchecked: readonly string[]
  /** Every rule that applies, including those that follow from the first. */
  readonly conditions: readonly Pick<Finding, 'rule' | 'severity' | 'sentence' | 'topics'>[]
  /**
   * The first rule that applies. `well` means that none does, and `status` is healthy or unknown.
   */
  readonly rule: HealthRuleName | 'well'
  readonly severity: Severity
  /** Two or three words for the console's status bar. */
  readonly label: string
  readonly sentence: string
  /** The cause, in a sentence or two. Null if it is unknown or `sentence` already states it. */
  readonly why: string | null
  /** A statement that no data was lost, if the journal proves it. */
  readonly safe: string | null
  /** Further impact on clients, and the impact of one more failure. */
  readonly risk: string | null
  /** The time the verdict applies to. `sinceMs` is when the problem started. */
  readonly atMs: number
  readonly sinceMs: number | null
  /** The causal chain from the root cause to the symptom. */
  readonly chain: readonly IncidentStep[]
  /** The incident that contains the chain. */
  readonly incidentId: EventId | null
  readonly remedies: readonly Remedy[]
  /** Other problems with unrelated causes. */
  readonly others: readonly Pick<Finding, 'rule' | 'severity' | 'sentence'>[]
}

/** Evaluates a running cluster. Without a journal, the verdict has no causal chain. */
export const evaluateRunningCluster = (
  snapshot: HealthSnapshot,
  events: EventHistory | Iterable<ClusterEvent>,
  context: RemedyContext = {},
): HealthVerdict =>
  evaluate(runToCompletion(stateFromSnapshotInSteps(toEventHistory(events), snapshot)), context)

/** When a whole cluster is stopped, all its nodes begin to stop within this time. */
const stopSpanMs = 2000

/**
 * Evaluates a stopped cluster from its events alone, as it was just before the last nodes stopped.
 */
export function evaluateStoppedCluster(
  events: readonly ClusterEvent[],
  context: RemedyContext = {},
  paused: readonly NodeId[] = [],
): HealthVerdict {
  const lastMs = events.reduce((last, { time, lastTime }) => Math.max(last, lastTime ?? time), 0)
  const fullHistory = new EventHistory(events, { paused })
  const untilMs = finalShutdownTime(events, fullHistory, lastMs)
  const history = untilMs === null ? fullHistory : new EventHistory(events, { paused, untilMs })
  return evaluate(stateFromEvents(history, untilMs ?? lastMs), context)
}

/**
 * Returns when the last nodes began to stop together, or null if the events do not end that way.
 */
function finalShutdownTime(
  events: readonly ClusterEvent[],
  history: EventHistory,
  lastMs: number,
): number | null {
  const outages = activeConditions(history, 'nodeDown').flatMap(({ event }) =>
    event.kind === 'node.away' ? [event] : [],
  )
  const fenced = new Set(
    history.events.filter(({ kind }) => kind === 'broker.fenced').map(({ cause }) => cause),
  )
  const downIds = new Set(outages.map(({ about }) => about.nodes?.[0]))
  const areAllDown = events.every(
    ({ id, node }) => metadataOffsetOf(id) !== null || downIds.has(node),
  )
  // A node with a full disk may exit with an error during its shutdown.
  const stopping = new Set(
    events.filter(({ kind }) => kind === 'node.stopping').map(({ id }) => history.find(id)?.id),
  )
  const isStop = ({ id, facts }: NodeOutage): boolean =>
    facts.how === 'shutDown' || (facts.how === 'died' && stopping.has(id))
  const stops = outages.filter(isStop).map(({ time }) => time)
  const endMs = areAllDown && stops.length > 0 ? Math.max(...stops) : lastMs
  // Nodes that are killed together report each other as down, but no quorum remains to fence them.
  const finalStops = outages.filter(
    each =>
      each.time > endMs - stopSpanMs &&
      (isStop(each)
        ? areAllDown
        : ['killed', 'disconnected'].includes(each.facts.how) &&
          !fenced.has(each.id) &&
          !wasQuorumLossReported(history, each.time)),
  )
  return finalStops.length === 0 ? null : Math.min(...finalStops.map(({ time }) => time))
}

/** Returns true if a node survived long enough after this time to report the loss of the quorum. */
const wasQuorumLossReported = (history: EventHistory, timeMs: number): boolean =>
  activeConditions(history, 'noQuorum').some(({ event }) => event.time >= timeMs)

/** These rules follow from a node being down, and add nothing to a more severe finding. */
const impliedRules: ReadonlySet<HealthRuleName> = new Set(['fragile', 'unanswered'])
const urgentRules: ReadonlySet<HealthRuleName> = new Set([
  'noQuorum',
  'diskHung',
  'offline',
  'writesRefused',
  'logDirOffline',
  'corrupt',
  'linkDown',
  'fetchStalled',
  'produceStalled',
])

/** Returns true if `other` adds nothing to the first finding and its causal chain. */
function isImplied(
  other: Finding,
  first: Finding,
  chain: readonly IncidentStep[],
  { downNodes }: ClusterState,
): boolean {
  // An offline directory, a link, an internal error, a cutover, a dead-letter queue or the object
  // store explains no down node.
  if (['logDirOffline', 'linkDown'].includes(first.rule) && other.rule === 'fragile')
    return downNodes.length === 0
  if (first.rule === 'internalError' || other.rule === 'linkDown') return false
  if (first.rule === 'cutoverInterrupted' || first.rule === 'deadLettersDropped') return false
  if (first.rule.startsWith('tier') && other.rule === 'fragile') return false
  return (
    impliedRules.has(other.rule) ||
    other.symptoms.some(({ id }) => chain.some(({ event }) => event.id === id))
  )
}

function evaluate(cluster: ClusterState, context: RemedyContext): HealthVerdict {
  const { history, nowMs } = cluster
  const findings = collectFindings(cluster, new Remedies(cluster, context))
  const unchecked = listUnchecked(cluster)
  const status = deriveHealthStatus(findings, unchecked.length === 0)
  const [finding, ...others] = findings
  if (finding === undefined) return withoutFindings(cluster, status, unchecked)
  const symptoms = finding.symptoms.flatMap(({ id }) => history.find(id) ?? [])
  const chain = causalChainTo(symptoms, history)
  const nodeOutage = chain.find(({ event }) => event.kind === 'node.away')?.event
  const firstEvent = finding.rule === 'writesRefused' ? symptoms[0] : (nodeOutage ?? symptoms[0])
  const isViewCurrent = finding.rule !== 'cutOff'
  // A recent data loss is reported before an outage or a storage fault, but their remedies come
  // first, because the operator has to end them first.
  const urgent =
    finding.rule === 'recordsLost' ? others.find(({ rule }) => urgentRules.has(rule)) : null
  const seen = new Set<string>()
  return {
    status,
    unchecked,
    conditions: findings.map(({ rule, severity, sentence, topics = [] }) => ({
      rule,
      severity,
      sentence,
      topics,
    })),
    rule: finding.rule,
    severity: finding.severity,
    label: finding.label,
    sentence: finding.sentence,
    why: withBrokenLinks(explainWithLogDirs(finding, symptoms, cluster), finding, cluster),
    safe:
      isViewCurrent && !others.some(({ rule }) => lossRules.has(rule))
        ? dataSafetyText(cluster, finding, chain)
        : null,
    risk:
      [
        finding.note ?? [],
        (cluster.downNodes.length + cluster.outOfSyncNodes.length > 0 &&
          failureRiskText(cluster)) ||
          [],
      ]
        .flat()
        .join(' ') || null,
    atMs: nowMs,
    sinceMs: untimedRules.has(finding.rule) ? null : (firstEvent?.time ?? null),
    chain,
    incidentId: chain[0]?.event.id ?? null,
    remedies: [...(urgent?.remedies ?? []), ...finding.remedies]
      .filter(({ text }) => !seen.has(text) && seen.add(text))
      .slice(0, remediesMax)
      .map(each => withComposeHint(each, context)),
    others: others
      .filter(each => isViewCurrent && !isImplied(each, finding, chain, cluster))
      .map(({ rule, severity, sentence, why }) => ({
        rule,
        severity,
        sentence: rule === 'warning' ? `${sentence} ${why}` : sentence,
      })),
  }
}

const remediesMax = 4
/** These rules have no start time: their sentence includes it, or describes a single event. */
const untimedRules: ReadonlySet<HealthRuleName> = new Set([
  'recordsLost',
  'hanging',
  'stuck',
  'soonFull',
  'retention',
])

function withoutFindings(
  cluster: ClusterState,
  status: HealthStatus,
  unchecked: readonly string[],
): HealthVerdict {
  const { snapshot, nowMs } = cluster
  const risk = failureRiskText(cluster)
  const count = snapshot?.nodes.length ?? 0
  const isAllKnown =
    snapshot?.quorum != null && snapshot.topics.every(({ minInSync }) => minInSync !== null)
  const toleranceText =
    count > 1 && risk === null && isAllKnown ? ' It can tolerate the failure of any one node.' : ''
  const isHealthy = status === 'healthy'
  const summary = isHealthy
    ? `The cluster is healthy.${toleranceText}`
    : snapshot?.nodes.some(each => each.unchecked === 'unauthorized')
      ? 'Health is unknown. No problem was found in the resources you are authorized to describe.'
      : 'Health is unknown. The checks that could run found no problem.'
  const risks = [
    count === 1 ? 'The cluster has only one node, so it cannot tolerate a failure.' : risk,
    quorumRackRiskText(cluster),
    rackRiskText(cluster),
    unreplicatedRiskText(cluster),
    singleCopyRiskText(cluster),
  ]
  const total = (snapshot?.topics ?? []).reduce((sum, { partitions }) => sum + partitions.length, 0)
  return {
    status,
    unchecked,
    conditions: [],
    rule: 'well',
    severity: isHealthy ? 'good' : 'plain',
    label: isHealthy ? 'Healthy' : 'Health unknown',
    sentence: snapshot === null ? 'The journal shows no problems.' : summary,
    why:
      total === 0
        ? null
        : `${pluralize(total, 'partition')} ${total === 1 ? 'has a leader' : 'have leaders'}, and no replica has fallen behind.${reassignmentText(cluster)}`,
    safe: null,
    risk: snapshot === null ? null : risks.filter(each => each !== null).join(' ') || null,
    atMs: nowMs,
    sinceMs: null,
    chain: [],
    incidentId: null,
    remedies: [],
    others: [],
  }
}

function reassignmentText({ snapshot }: ClusterState): string {
  const moving = snapshot ? partitionsWhere(snapshot, isGainingReplicas) : []
  if (moving.length === 0) return ''
  return ` ${partitionsWithVerb(moving, 'is', 'are')} being reassigned, and the new replicas catch up at the rate that any replication throttle allows.`
}

/** The last step summarizes all symptoms with the same kind and cause. */
function causalChainTo(symptoms: readonly HistoryEvent[], history: EventHistory): IncidentStep[] {
  const [first] = symptoms
  if (first === undefined) return []
  const ongoing = new Set(history.conditions.active.map(({ event }) => event.id))
  const sameCause = symptoms.filter(
    each =>
      each.kind === first.kind && each.cause === first.cause && each.kind === 'writes.refused',
  )
  return history
    .chainOf(first.id)
    .map((event, depth) =>
      buildStep(
        event.id === first.id && sameCause.length > 1 ? mergeEvents(sameCause) : event,
        depth,
        ongoing.has(event.id),
      ),
    )
}

const causesMax = 3
const reasonLengthMax = 500
const causedByNodeOutage: ReadonlySet<HealthRuleName> = new Set([
  'noQuorum',
  'offline',
  'writesRefused',
  'fragile',
])

/** Adds the broken links that keep a running node fenced. */
function withBrokenLinks(
  why: string | null,
  { rule }: Finding,
  cluster: ClusterState,
): string | null {
  if (!causedByNodeOutage.has(rule)) return why
  const links = cluster.downNodes
    .filter(node => findLinkRejection(cluster, node) === null)
    .flatMap(node =>
      findBrokenLinksOf(cluster, node).filter(
        ({ to }) => to === node || !cluster.downNodes.includes(to),
      ),
    )
  return links.length === 0 ? why : [why ?? [], brokenLinksText(links)].flat().join(' ')
}

/**
 * Explains the finding, starting with its offline log directories. They are taken from the current
 * state, because a directory can stay offline for longer than the journal keeps its events.
 */
function explainWithLogDirs(
  finding: Finding,
  symptoms: readonly HistoryEvent[],
  cluster: ClusterState,
): string | null {
  const { logDirs = [] } = finding
  if (logDirs.length === 0) return explainFinding(finding, symptoms, cluster)
  const others = symptoms.filter(
    ({ id }) => !cluster.history.chainOf(id).some(event => includesDisk(logDirs, diskOf(event))),
  )
  return [offlineLogDirsText(logDirs), explainFinding(finding, others, cluster) ?? []]
    .flat()
    .join(' ')
}

/**
 * Explains the finding by its root causes. If a down node is running but its connections are
 * rejected, that is reported instead of the reason it first left, because it is why the node stays
 * out.
 */
function explainFinding(
  finding: Finding,
  symptoms: readonly HistoryEvent[],
  cluster: ClusterState,
): string | null {
  const { history, downNodes } = cluster
  const rejections = (causedByNodeOutage.has(finding.rule) ? downNodes : []).flatMap(node => {
    const rejection = findLinkRejection(cluster, node)
    return rejection === null ? [] : [{ node, ...rejection }]
  })
  if (rejections.length === 0) return rootCauseText(finding, symptoms, cluster)
  const isExplained = (event: HistoryEvent): boolean =>
    event.kind === 'node.away' && rejections.some(({ node }) => node === affectedNodeOf(event))
  const others = symptoms.filter(({ id }) => !history.chainOf(id).some(isExplained))
  const texts = rejections
    .slice(0, causesMax)
    .map(
      ({ node, reportedBy, reason }) =>
        `Node ${node} is running, but its links to the cluster are rejected. ` +
        `Node ${reportedBy} reports: "${displayName(reason, reasonLengthMax)}".`,
    )
  const why = rejections.length === downNodes.length ? null : (finding.why ?? null)
  return [...texts, rootCauseText({ ...finding, why }, others, cluster) ?? []].flat().join(' ')
}

/**
 * States the root cause of each symptom. A node that is down is always mentioned, because operators
 * notice that first.
 */
function rootCauseText(
  finding: Finding,
  symptoms: readonly HistoryEvent[],
  { history, downNodes }: ClusterState,
): string | null {
  const causes = new Map<EventId, string>()
  for (const symptom of symptoms) {
    if (causes.size >= causesMax) break
    const chain = history.chainOf(symptom.id)
    // The latest storage fault is the cause, not an earlier warning or the restart that revealed
    // it.
    const rootIndex = Math.max(
      0,
      chain.findLastIndex(({ kind }) => kind.startsWith('disk.') || kind === 'replica.damaged'),
    )
    const root = chain[rootIndex] as HistoryEvent
    const outageIndex = chain.findIndex(
      ({ kind }, index) => index >= rootIndex && kind === 'node.away',
    )
    const isInferred = (from: number, to?: number): boolean =>
      chain.slice(from + 1, to).some(each => each.certainty === 'probable')
    const { sentence: original, detail } = describeEvent(root)
    // A loss is still reported after the repair. The rule `corrupt` reports current corruption.
    const sentence =
      finding.rule === 'recordsLost' ? original.replace(/ is corrupt$/, ' was corrupt') : original
    const text = root.by === null || detail === null ? sentence : `${sentence} ${detail}`
    const nodeOutage = chain[outageIndex]
    const recoveryText =
      nodeOutage?.kind === 'node.away' &&
      nodeOutage.facts.backTime !== null &&
      !downNodes.includes(affectedNodeOf(nodeOutage))
        ? ` Node ${affectedNodeOf(nodeOutage)} has since returned.`
        : ''
    if (nodeOutage !== undefined && outageIndex > rootIndex) {
      causes.set(
        root.id,
        `${describeEvent(nodeOutage).sentence}, ${isInferred(rootIndex, outageIndex + 1) ? 'probably ' : ''}because ${toClause(text)}.${recoveryText}`,
      )
    } else if (
      !(causes.has(root.id) && isInferred(rootIndex)) &&
      !repeatsFinding(finding, root, symptom)
    ) {
      causes.set(
        root.id,
        `${isInferred(rootIndex) ? `Probably because ${toClause(text)}` : text}.${recoveryText}`,
      )
    }
  }
  return [...new Set(causes.values())].join(' ') || (finding.why ?? null)
}

/** Returns true if stating the root cause would only repeat the finding. */
const repeatsFinding = ({ rule }: Finding, root: HistoryEvent, symptom: HistoryEvent): boolean =>
  root.kind.startsWith('disk.')
    ? ['diskFull', 'diskHung', 'slowDisk', 'logDirOffline'].includes(rule)
    : root === symptom &&
      !['node.away', 'config.changed', 'transaction.hanging', 'replica.damaged'].includes(root.kind)

/** These findings show a loss or its possibility, even if it predates the incident. */
const lossRules: ReadonlySet<HealthRuleName> = new Set(['recordsLost', 'quarantined', 'corrupt'])

/** The rules for which an operator may suspect data loss. */
const rulesWithSafetyNote: ReadonlySet<HealthRuleName> = new Set([
  'writesRefused',
  'logDirOffline',
  'diskFull',
  'slowDisk',
  'fragile',
])

/**
 * Returns a statement that no committed record is lost, or null if the journal cannot prove it.
 * That requires that every new leader was elected from the ISR or ELR, and that the journal covers
 * the whole incident.
 */
function dataSafetyText(
  cluster: ClusterState,
  finding: Finding,
  chain: readonly IncidentStep[],
): string | null {
  const { history, snapshot, downNodes, offline, lacksQuorum } = cluster
  const [root] = chain
  if (
    root === undefined ||
    !rulesWithSafetyNote.has(finding.rule) ||
    lacksQuorum ||
    partitionCount(offline) > 0 ||
    listPossibleLosses(cluster).length > 0
  )
    return null
  // Only a fencing shows what happened to a node's partitions.
  const isFenced = (node: NodeId): boolean =>
    history.events.findLast(
      ({ kind, about }) => /^broker\.(un)?fenced$/.test(kind) && about.nodes?.[0] === node,
    )?.kind === 'broker.fenced'
  if (snapshot === null && !downNodes.every(isFenced)) return null
  const suggestsLoss = (event: HistoryEvent): boolean =>
    event.time >= root.event.time &&
    (['records.lost', 'replica.damaged', 'replica.salvaged'].includes(event.kind) ||
      (event.kind === 'log.truncated' && (event.cost.lostRecords ?? 0) > 0) ||
      (event.kind === 'partition.leader' &&
        event.facts.rule !== 'isr' &&
        event.facts.rule !== 'elr'))
  return history.events.some(suggestsLoss) ? null : 'No committed record is lost.'
}
