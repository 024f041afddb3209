/**
 * Writes the HTML report of a chaos run: the verdict (the result of checking the clients'
 * operations for violated guarantees), the injected faults, and the events from the nodes' event
 * journals.
 */
import { writeFile } from 'node:fs/promises'
import { describeEvents } from '@trimaran/admin/events'
import type { Verdict } from '@trimaran/chaos/history'
import { formatElapsed } from '@trimaran/chaos/history-file'
import type { Scenario } from '@trimaran/chaos/scenarios/scenario'
import { withClient } from '@trimaran/client'
import type { ClusterEvent } from '@trimaran/common'
import { renderReport, type Report, type ReportTable } from '@trimaran/diagnostics/report'
import {
  capitalizeFirst,
  formatDuration,
  formatNumber,
  formatNodeList,
} from '@trimaran/diagnostics/format'
import { formatHeadline } from './chaos-verdict.ts'
import type { ChaosCluster } from './chaos-cluster.ts'

export interface CompletedRun {
  readonly scenario: Scenario
  readonly seed: number
  readonly chaosCluster: ChaosCluster
  readonly verdict: Verdict
  readonly countLeaderAcks: boolean
  readonly faults: readonly ClusterEvent[]
  readonly sinceMs: number
}

/**
 * Writes the report to `path`. The cluster must still be running, because the event journals are
 * fetched from its nodes.
 */
export async function writeReport(path: string, run: CompletedRun): Promise<void> {
  const { scenario, seed, chaosCluster, verdict, sinceMs } = run
  const { events, notes } = await fetchJournal(run)
  const report = renderReport({
    title: `Chaos run ${scenario.name}, seed ${seed}`,
    ...formatHeadline(verdict, run.countLeaderAcks),
    paragraphs: [`${capitalizeFirst(scenario.words)}.`, ...notes],
    figures: summaryMetrics(verdict),
    tables: reportTables(verdict),
    events: [...run.faults, ...events],
    nodes: chaosCluster.target.nodes,
    sinceMs,
    untilMs: Date.now(),
  })
  await writeFile(path, report)
}

async function fetchJournal({
  chaosCluster,
  sinceMs,
}: CompletedRun): Promise<{ events: readonly ClusterEvent[]; notes: string[] }> {
  const { bootstrapServers: bootstrapServer, security } = chaosCluster
  try {
    const { events, unresponsive, unsupported, isTruncated } = await withClient(
      { bootstrapServer, security, retryTimeoutMs: 5000 },
      client => describeEvents(client, { sinceMs, timeoutMs: 5000 }),
    )
    const missing = [...unresponsive, ...unsupported]
    const notes = [
      ...(missing.length === 0
        ? []
        : [`No event journal was received from ${formatNodeList(missing)}.`]),
      ...(isTruncated ? ['The oldest events are omitted.'] : []),
    ]
    return { events, notes }
  } catch (error) {
    return {
      events: [],
      notes: [`The nodes' event journals could not be read: ${(error as Error).message}`],
    }
  }
}

/**
 * Returns the figures at the top of the report: a label, a value, and optionally whether the value
 * is a failure. `silence…Ms` is how long no record was acknowledged after a fault.
 */
function summaryMetrics({
  records,
  lost,
  duplicated,
  reordered,
  transactions,
  progress,
}: Verdict): NonNullable<Report['figures']> {
  return [
    ['Acknowledged', formatNumber(records.acknowledged)],
    ['Lost', formatNumber(lost), lost > 0],
    ['Duplicated', formatNumber(duplicated), duplicated > 0],
    ['Reordered', formatNumber(reordered), reordered > 0],
    ...(transactions.committed === 0
      ? []
      : [['Commits', formatNumber(transactions.committed)] as const]),
    ['Faults', formatNumber(progress.faults)],
    ['No progress, median', formatDuration(progress.silenceMedianMs)],
    ['No progress, max', formatDuration(progress.silenceMaxMs)],
  ]
}

const reportTables = ({ evidence, progress }: Verdict): ReportTable[] => [
  ...evidence.map(({ id, what: description, operations }) => ({
    title: `${id}: ${description}`,
    head: ['Elapsed', 'Client', 'Operation'],
    rows: operations.map(each => [formatElapsed(each.at).trim(), each.process, each.what]),
  })),
  {
    title: 'Faults',
    head: ['Elapsed', 'Fault', 'Node', 'Longest time without an acknowledgement'],
    rows: progress.each.map(({ fault, silenceMs }) => [
      formatElapsed(fault.at).trim(),
      fault.what,
      String(fault.node),
      formatDuration(silenceMs),
    ]),
  },
]
