/**
 * Formats the verdict of a chaos run for the terminal. The verdict is the result of checking the
 * run's history (its log of client operations) for violated guarantees.
 */
import { formatCount } from '@trimaran/common/tool'
import { printable } from '@trimaran/common/printable'
import { formatDuration } from '@trimaran/common/duration'
import { median, type FaultCost } from '@trimaran/chaos/history/progress'
import {
  losses,
  reorderings,
  type AnomalyName,
  type Evidence,
  type Verdict,
  type VerdictOptions,
} from '@trimaran/chaos/history'
import { formatElapsed } from '@trimaran/chaos/history-file'
import { columnsMax } from '@trimaran/chaos/progress'
import { bold, dim, green, red, wrapWords, yellow } from '@trimaran/terminal/output'
import type { InternalErrorReport } from './chaos-internal-errors.ts'

/** Only a run has the nodes' internal errors. They are not in its history. */
type RunVerdict = Verdict & Partial<InternalErrorReport>

const colours = { good: green, bad: red, warn: yellow }

const anomalyCount = (amount: number): string => (amount === 0 ? '0' : red(String(amount)))

/** Returns the headline first, then the figures and the examples of violations. */
export function verdictLines(
  verdict: RunVerdict,
  file: string,
  { countLeaderAcks }: VerdictOptions,
  report: string | null = null,
): string[] {
  const { records, lost, duplicated, reordered } = verdict
  const unknown = records.unknown === 0 ? '' : dim(` (${records.unknown} more of unknown outcome)`)
  const { headline, severity } = formatHeadline(verdict, countLeaderAcks)
  const summary = [
    bold(colours[severity](headline)),
    '',
    `  acknowledged  ${formatCount(records.acknowledged, 'record')}${unknown}`,
    `  lost          ${anomalyCount(lost)}${uncheckedRecordsText(records.leaderOnly, countLeaderAcks)}`,
    `  duplicated    ${anomalyCount(duplicated)}`,
    `  reordered     ${anomalyCount(reordered)}`,
    ...internalErrorLines(verdict),
    ...transactionLines(verdict),
    ...groupLines(verdict),
    ...otherAnomalyLines(verdict),
    ...compactionLines(verdict),
    ...progressLines(verdict),
    ...stalestReadLines(verdict),
    `  history       ${file}`,
    ...(report === null ? [] : [`  report        ${report}`]),
  ]
  return [
    ...summary.flatMap(line => wrapWords(line, columnsMax)),
    ...verdict.evidence.flatMap(evidenceLines),
  ]
}

/**
 * Notes how many records were not checked for loss. `leaderOnly` counts those acknowledged with
 * acks=1. They are checked only with `--count-acks-1`, because a history may come from Apache
 * Kafka, which can lose them.
 */
const uncheckedRecordsText = (leaderOnly: number, countLeaderAcks: boolean): string =>
  leaderOnly === 0 || countLeaderAcks
    ? ''
    : yellow(
        ` (${formatCount(leaderOnly, 'record')} acknowledged with acks=1 not checked; use --count-acks-1 to include them)`,
      )

/** Returns the first line of the verdict. Scripts match its wording. */
export function formatHeadline(
  {
    kept: hasPassed,
    evidence: violations,
    doubts: inconclusiveReasons,
    records,
    internalErrors = [],
  }: RunVerdict,
  countLeaderAcks: boolean,
): { headline: string; severity: keyof typeof colours } {
  const isComplete = countLeaderAcks || records.leaderOnly === 0
  if (hasPassed)
    return {
      headline: `Every promise was kept.${isComplete ? ' Nothing was lost.' : ''}`,
      severity: 'good',
    }
  if (violations.length > 0) return { headline: 'A promise was broken.', severity: 'bad' }
  if (internalErrors.length > 0)
    return {
      headline: 'A node had an internal error, which is a bug in Trimaran.',
      severity: 'bad',
    }
  return { headline: `Nothing can be said: ${inconclusiveReasons.join('; ')}.`, severity: 'warn' }
}

const internalErrorsListedMax = 5

function internalErrorLines({
  internalErrors = [],
  internalErrorsUnchecked: reason,
}: RunVerdict): string[] {
  const total = internalErrors.reduce((sum, { count }) => sum + count, 0)
  const details = internalErrors
    .slice(0, internalErrorsListedMax)
    .map(({ node, count, place, error }) =>
      printable(`    node ${node}: ${count} in ${place}: ${error}`),
    )
  return [
    ...(total === 0
      ? []
      : [
          `  node errors   ${red(String(total))}; the logs have the stacks, marked "internalError"`,
        ]),
    ...details,
    ...(reason ? [`  ${yellow(printable(`Not checked for internal errors: ${reason}`))}`] : []),
  ]
}

const summarizedAnomalies: ReadonlySet<string> = new Set([...losses, 'duplicate', ...reorderings])

/**
 * These anomalies are always listed for a history with transactions, even if their count is zero.
 */
const transactionLabels = new Map<string, string>([
  ['torn-transaction', 'torn'],
  ['aborted-read', 'aborted reads'],
  ['hanging-transaction', 'left hanging'],
] satisfies [AnomalyName, string][])

const hasTransactions = ({ transactions }: Verdict): boolean =>
  Object.values(transactions).some(amount => amount > 0)

function transactionLines(verdict: Verdict): string[] {
  if (!hasTransactions(verdict)) return []
  const { committed, aborted, unknown } = verdict.transactions
  return [
    `  transactions  ${formatCount(committed, 'commit')}, ${formatCount(aborted, 'abort')}, ${formatCount(unknown, 'unknown outcome')}`,
    ...[...transactionLabels].map(
      ([name, label]) =>
        `  ${label.padEnd(13)} ${anomalyCount(verdict.anomalies[name as AnomalyName] ?? 0)}`,
    ),
  ]
}

/**
 * Returns a line per consumer group. `chaos run` names its groups after the topic, with the group
 * type as a suffix, and only that suffix is shown.
 */
const groupLines = ({ groups }: Verdict): string[] =>
  groups.map(({ group, generations, delivered, confirmed }) => {
    const label = /^chaos-.*-(classic|consumer|share)$/.exec(group)?.[1] ?? printable(group)
    const summaryText =
      generations === 0
        ? formatCount(confirmed, 'acknowledgement')
        : `${formatCount(confirmed, 'commit')} in ${formatCount(generations, 'generation')}`
    return `  ${label.padEnd(13)} ${formatCount(delivered, 'record')} read, ${summaryText}`
  })

function otherAnomalyLines(verdict: RunVerdict): string[] {
  const { anomalies, evidence: violations, doubts: inconclusiveReasons } = verdict
  const isShown = (name: string): boolean =>
    summarizedAnomalies.has(name) || (hasTransactions(verdict) && transactionLabels.has(name))
  const others = Object.entries(anomalies).filter(([name]) => !isShown(name))
  return [
    ...others.map(([name, amount]) => `  ${name.padEnd(12)}  ${red(String(amount))}`),
    ...(violations.length > 0 || verdict.internalErrors?.length
      ? inconclusiveReasons.map(reason => `  ${yellow(reason)}`)
      : []),
  ]
}

/** Warns if the cleaner never ran, because the run then proves nothing about compaction. */
function compactionLines({ compaction }: Verdict): string[] {
  const { topics, keys, cleaned } = compaction
  if (topics === 0) return []
  const summaryText =
    cleaned === 0
      ? yellow('no segment was cleaned, so compaction was not tested')
      : `${formatCount(cleaned, 'old record')} removed`
  return [
    `  compacted     ${formatCount(topics, 'topic')}, ${formatCount(keys, 'key')} checked; ${summaryText}`,
  ]
}

/**
 * Reports unavailability: `silenceMs` is the longest time without an acknowledgement after a fault.
 */
function progressLines({ progress }: Verdict): string[] {
  if (progress.faults === 0) return []
  const { faults, silenceMedianMs, silenceMaxMs, each } = progress
  const worst = each.find(({ silenceMs }) => silenceMs === silenceMaxMs)
  const faultText =
    worst === undefined || worst.partition === ''
      ? ''
      : dim(` (${worst.fault.what} node ${worst.fault.node})`)
  return [
    `  faults        ${faults}`,
    `  no progress   ${formatDuration(silenceMedianMs)} median, ${formatDuration(silenceMaxMs)} at most${faultText}`,
    ...faultLines(each),
  ]
}

/** Returns one line per kind of fault, if there is more than one kind. */
function faultLines(faultResults: readonly FaultCost[]): string[] {
  const kinds = Map.groupBy(faultResults, ({ fault }) => fault.what)
  if (kinds.size < 2) return []
  const width = Math.max(11, ...[...kinds.keys()].map(kind => kind.length))
  return [...kinds].map(([kind, each]) => {
    const gapsMs = each.map(({ silenceMs }) => silenceMs)
    const longestMs = Math.max(...gapsMs)
    return `    ${kind.padEnd(width)} ${formatDuration(median(gapsMs))} median, ${formatDuration(longestMs)} at most, ${formatCount(each.length, 'fault')}`
  })
}

/** Reports the longest time that a consumer lagged behind a record known to exist. */
function stalestReadLines({ stalest }: Verdict): string[] {
  if (stalest === null) return []
  const { lagMs, process, partition } = stalest
  return [
    `  stalest read  ${formatDuration(lagMs)} behind${dim(printable(` (${process}, ${partition})`))}`,
  ]
}

function evidenceLines({ id, what: description, operations }: Evidence): string[] {
  return [
    '',
    `${red(id)} ${printable(description)}`,
    ...operations.map(operation =>
      printable(`${formatElapsed(operation.at)}  ${operation.process}  ${operation.what}`),
    ),
  ]
}
