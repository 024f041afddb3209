/**
 * The health rule for internal errors, which are exceptions that indicate a bug in Trimaran. The
 * finding expires, because the rolling upgrade that installs the fix waits for a healthy cluster.
 */
import type { NodeId } from '@trimaran/common'
import type { ClusterState } from '../cluster-state.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import {
  abbreviatedList,
  displayName,
  formatApproximateDuration,
  formatNodeList,
  formatNumber,
  pluralize,
  sortedUnique,
} from '../format.ts'
import { affectedNodeOf } from '../history/node-outages.ts'
import { type HealthRule, nodesWithVerb } from './finding.ts'

/** Long enough for several scrapes, and for an operator who was alerted to see the finding. */
const isolatedWindowMs = 5 * 60_000
/**
 * This many errors suggest that the process is in a broken state. It stays so after its clients
 * have given up, so a few quiet minutes prove nothing.
 */
const repeatedCountMin = 10
const repeatedWindowMs = 60 * 60_000
const nodesListedMax = 3
const errorLengthMax = 200

interface ErrorReport {
  readonly node: NodeId
  readonly place: string
  readonly error: string
  readonly count: number
  readonly lastMs: number
  readonly isFatal: boolean
}

function toReport(event: HistoryEvent): ErrorReport | null {
  const { count = 1, time, lastTime: lastMs = time } = event
  if (event.kind === 'node.internalError') {
    const { place, code, error } = event.facts
    const text = error === null ? code : `${code}: ${error}`
    return { node: event.node, place, error: text, count, lastMs, isFatal: false }
  }
  if (event.kind !== 'node.away' || event.facts.isInternalError !== true) return null
  const error = event.facts.error ?? ''
  const place = 'a crash of the process'
  return { node: affectedNodeOf(event), place, error, count, lastMs, isFatal: true }
}

const totalOf = (reports: readonly ErrorReport[]): number =>
  reports.reduce((sum, { count }) => sum + count, 0)

/** Returns the errors of each affected node, oldest first. */
function currentErrors({ history, nowMs, downNodes }: ClusterState): ErrorReport[][] {
  const startedMs = new Map<NodeId, number>()
  const reports: ErrorReport[] = []
  for (const event of history.events) {
    if (event.kind === 'node.started') startedMs.set(event.node, event.time)
    const report = toReport(event)
    if (report !== null && nowMs - report.lastMs < repeatedWindowMs) reports.push(report)
  }
  // A restart discards the broken state, but must not hide a crash. The other rules explain a node
  // that is still down.
  const isCurrent = ({ node, lastMs, isFatal }: ErrorReport): boolean =>
    !downNodes.includes(node) &&
    (isFatal ? nowMs - lastMs < isolatedWindowMs : lastMs >= (startedMs.get(node) ?? 0))
  const current = reports.filter(isCurrent).toSorted((a, b) => a.lastMs - b.lastMs)
  return [...Map.groupBy(current, ({ node }) => node).values()].filter(
    each =>
      totalOf(each) >= repeatedCountMin ||
      each.some(({ lastMs }) => nowMs - lastMs < isolatedWindowMs),
  )
}

function describeErrors(reports: readonly ErrorReport[], nowMs: number): string {
  const { node, lastMs, error } = reports.at(-1) as ErrorReport
  const places = [...Map.groupBy(reports, ({ place }) => place)]
    .map(([place, each]) => ({ place, count: totalOf(each) }))
    .toSorted((a, b) => b.count - a.count)
    .map(({ place, count }) => `${formatNumber(count)} in ${displayName(place)}`)
  const age = formatApproximateDuration(Math.max(nowMs - lastMs, 0))
  return `Node ${node} had ${abbreviatedList(places)}. The last was ${age} ago: "${displayName(error, errorLengthMax)}".`
}

export const internalErrors: HealthRule = (cluster, remedies) => {
  const byNode = currentErrors(cluster).toSorted((a, b) => totalOf(b) - totalOf(a))
  const [worst] = byNode
  if (worst === undefined) return null
  const all = byNode.flat()
  const nodes = sortedUnique(all.map(({ node }) => node))
  const isRepeated = totalOf(worst) >= repeatedCountMin
  const { node } = worst[0] as ErrorReport
  return {
    rule: 'internalError',
    severity: isRepeated ? 'bad' : 'warn',
    label: 'Internal errors',
    sentence: `${nodesWithVerb(nodes, 'had', 'had')} ${pluralize(totalOf(all), 'internal error')}.`,
    symptoms: [],
    why: byNode
      .slice(0, nodesListedMax)
      .map(each => describeErrors(each, cluster.nowMs))
      .join(' '),
    note: isRepeated
      ? 'The affected requests fail, possibly until the node restarts. This finding ends with a restart, or after an hour without errors.'
      : 'This finding ends after 5 minutes without errors.',
    remedies: remedies.forInternalErrors(node, formatNodeList(nodes)),
  }
}
