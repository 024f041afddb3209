/** Formats results for the terminal and for the documentation. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { backgroundCoresMax } from './background-load.ts'
import {
  absent,
  compare,
  format,
  formatComparison,
  formatRatio,
  formatSpread,
  medianOf,
} from './figures.ts'
import { sum } from './processes.ts'
import type { Conditions, Results, Sample, SideOrFloor as Side, WorkloadResult } from './results.ts'
import { roundsMin, type Workload } from './runner.ts'
import { targets as allTargets } from './targets.ts'
import { workloads } from './workloads.ts'

type Metric = keyof Sample
type Result = WorkloadResult | undefined
type Table = readonly (readonly string[])[]

const published = workloads.filter(({ isOptional }) => isOptional !== true)
const inSuite = (name?: string): Workload[] => published.filter(({ suite }) => suite === name)
const synced = published.filter(({ unsynced }) => unsynced !== undefined)
const headings = {
  defaults: 'defaults against defaults: only Trimaran syncs',
  synced: 'equal guarantees: both sync',
  unsynced: 'equal guarantees: neither syncs',
  perCore: 'work per core: neither syncs',
}
const labels: Record<Metric, string> = {
  value: 'result',
  p99: 'p99',
  job: 'job duration',
  jobCpu: 'job CPU time',
  stall: 'longest stall',
  stallCpu: 'most CPU time in a stall',
  gc: 'longest GC pause',
  batchRecords: 'batch size',
  cpu: 'broker CPU time',
  eventLoop: 'event-loop time',
  clientCpu: 'client CPU time',
  jitPercent: 'JIT compilation',
}

const isRate = ({ unit }: Workload): boolean => unit.endsWith('/s')

function metricUnit({ unit }: Workload, metric: Metric): string {
  if (metric === 'value' || metric === 'p99') return unit
  if (metric === 'jitPercent') return '%'
  if (['job', 'jobCpu', 'stall', 'stallCpu', 'gc'].includes(metric)) return 'ms'
  if (metric === 'batchRecords') return 'records'
  if (unit === 'MB/s') return 'ms/GB'
  return unit === 'ms' ? 'µs/record' : `µs/${unit.replace(/(?<=ch)es\/s|s\/s/, '')}`
}

const valuesOf = (result: Result, side: Side, metric: Metric): number[] =>
  (result?.samples[side] ?? []).flatMap(sample => sample[metric] ?? [])

const median = (result: Result, side: Side, metric: Metric): number =>
  medianOf(valuesOf(result, side, metric))

/** Results that were saved without this measurement count as busy. */
const wasBusy = ({ backgroundCores = [] }: WorkloadResult): boolean =>
  backgroundCores.length === 0 || sum(backgroundCores) / backgroundCores.length > backgroundCoresMax

const busyWorkloads = ({ workloads: measured }: Results): string[] =>
  Object.entries(measured).flatMap(([name, result]) =>
    result.error === undefined && wasBusy(result) ? name : [],
  )

const formatWithRange = (result: Result, side: Side, metric: Metric, unit = ''): string =>
  formatSpread(valuesOf(result, side, metric), unit)

export const formatConditions = (conditions: Conditions): string =>
  `Measured on ${conditions.date} with Trimaran ${conditions.version} at commit ` +
  `${conditions.commit} and Node ${conditions.node}.\nLinux, ${conditions.machine}, initial load ` +
  `average ${conditions.loadAverage}.`

/** Evaluates the targets for which both sides were measured. A smoke run has none. */
export function checkTargets(results: Results) {
  if (results.isSmoke) return []
  return allTargets.flatMap(([name, metric, side, comparison, required, goal, fallback]) => {
    const result = results.workloads[name]
    const divideBy = (other: string): number => {
      const [otherName = other, otherSide = 'current'] =
        other === 'kafka' || other === 'release' ? [name, other] : other.split(':')
      const baseline = valuesOf(results.workloads[otherName], otherSide as Side, metric)
      return compare(valuesOf(result, 'current', metric), baseline).quotient
    }
    const actual = divideBy(side)
    const alternative = fallback && {
      side: fallback[0],
      required: fallback[1],
      actual: divideBy(fallback[0]),
    }
    const meets = (bound: { actual: number; required: number }): boolean =>
      comparison === '≤' ? bound.actual <= bound.required : bound.actual >= bound.required
    const isMet = meets({ actual, required }) || (alternative !== undefined && meets(alternative))
    return Number.isNaN(actual)
      ? []
      : [{ name, metric, side, comparison, required, goal, actual, alternative, isMet }]
  })
}

function textTable(rows: Table): string {
  const width = (column: number): number => Math.max(...rows.map(row => row[column]?.length ?? 0))
  return rows
    .map(row =>
      row
        .map((cell, column) => cell.padEnd(width(column)))
        .join('  ')
        .trimEnd(),
    )
    .join('\n')
}

export function textReport(results: Results): string {
  const rows = [['', '', 'current', 'release', 'Kafka', 'floor', '÷ release', '÷ Kafka']]
  const failures: string[] = []
  for (const workload of workloads) {
    const result = results.workloads[workload.name]
    if (result?.error !== undefined) failures.push(`${workload.name} FAILED: ${result.error}`)
    for (const metric of Object.keys(labels) as Metric[]) {
      const cells = (['current', 'release', 'kafka', 'floor'] as const).map(side =>
        formatWithRange(result, side, metric),
      )
      if (cells.every(cell => cell === absent)) continue
      const ratios = (['release', 'kafka'] as const).map(side =>
        formatRatio(valuesOf(result, 'current', metric), valuesOf(result, side, metric)),
      )
      const label = metric === 'value' ? workload.name : `  ${labels[metric]}`
      rows.push([label, metricUnit(workload, metric), ...cells, ...ratios])
    }
  }
  const targets = checkTargets(results).map(({ alternative, ...target }) => [
    `${target.name}: ${labels[target.metric]} ÷ ${target.side}`,
    format(target.actual),
    `required ${target.comparison} ${target.required}`,
    `goal ${target.goal ?? absent}`,
    target.isMet ? 'met' : 'MISSED',
    alternative === undefined
      ? ''
      : `or ÷ ${alternative.side}: ${format(alternative.actual)}, required ${target.comparison} ${alternative.required}`,
  ])
  const busy = results.isSmoke ? [] : busyWorkloads(results)
  if (busy.length > 0)
    failures.push(`Unreliable, because the machine was busy: ${busy.join(', ')}.`)
  const versions = `Release: ${results.release ?? 'none'}. Kafka: ${results.kafka ?? 'none'}.`
  const conditions = `${formatConditions(results.conditions)}\n${versions}`
  return [textTable(rows), textTable(targets), ...failures, conditions].filter(Boolean).join('\n\n')
}

export function markdownTable(header: readonly string[], rows: Table): string {
  const alignment = header.map((_, column) => (column === 0 ? '---' : '---:'))
  return [header, alignment, ...rows].map(row => `| ${row.join(' | ')} |`).join('\n')
}

/** Failed workloads and those with too few rounds are not published. */
function publishable(results: Results, { name, rounds }: Workload): Result {
  const result = results.workloads[name]
  if (result === undefined || result.error !== undefined) return undefined
  return result.samples.current.length >= Math.min(rounds, roundsMin) ? result : undefined
}

function compareWithKafka(workload: Workload, result: Result, metric: Metric): string {
  if (result === undefined) return 'not measured'
  const isHigherBetter = metric === 'value' && isRate(workload)
  return formatComparison(
    valuesOf(result, 'current', metric),
    valuesOf(result, 'kafka', metric),
    isHigherBetter,
  )
}

const workloadNamed = (name: string): Workload =>
  must(
    published.find(each => each.name === name),
    `the workload ${name}`,
  )

/** Pairs Trimaran's synced rounds with Kafka's rounds of the same load without syncs. */
function withDefaults(results: Results, workload: Workload): Result {
  const result = publishable(results, workload)
  const baseline = publishable(results, workloadNamed(must(workload.unsynced, 'a workload')))
  if (result === undefined || baseline === undefined) return undefined
  return { ...result, samples: { ...result.samples, kafka: baseline.samples.kafka } }
}

const comparisonColumns = ({ kafka }: Results) => ['Trimaran', `Kafka ${kafka}`, 'comparison']

const comparisonRow = (workload: Workload, result: Result, metric: Metric, suffix = '') => [
  workload.title + suffix,
  formatWithRange(result, 'current', metric, metricUnit(workload, metric)),
  formatWithRange(result, 'kafka', metric, metricUnit(workload, metric)),
  compareWithKafka(workload, result, metric),
]

function throughputMarkdown(
  results: Results,
  heading: string,
  selected: readonly Workload[],
  resultOf = publishable,
): string {
  const rows = selected.map(workload => {
    const result = resultOf(results, workload)
    const cost = (side: Side, metric: Metric): string =>
      format(median(result, side, metric), metricUnit(workload, metric))
    const costs = [cost('current', 'cpu'), cost('current', 'eventLoop'), cost('kafka', 'cpu')]
    return [...comparisonRow(workload, result, 'value'), ...costs]
  })
  const costs = ['CPU time', labels.eventLoop, "Kafka's CPU time"]
  return markdownTable([heading, ...comparisonColumns(results), ...costs], rows)
}

function timesMarkdown(results: Results): string {
  const rows = inSuite().flatMap(workload => {
    const result = publishable(results, workload)
    const has = (metric: Metric): boolean => valuesOf(result, 'current', metric).length > 0
    const row = (metric: Metric, suffix = '') => comparisonRow(workload, result, metric, suffix)
    if (isRate(workload)) return has('stall') ? [row('stall', ', longest stall')] : []
    return has('p99') ? [row('value', ', p50'), row('p99', ', p99')] : [row('value')]
  })
  return markdownTable(['time and memory, neither syncs', ...comparisonColumns(results)], rows)
}

function perCoreMarkdown(results: Results): string {
  const rows = inSuite('per-core').map(workload => {
    const result = publishable(results, workload)
    return [
      workload.title,
      formatWithRange(result, 'current', 'value', workload.unit),
      formatWithRange(result, 'kafka', 'value'),
      formatRatio(valuesOf(result, 'current', 'value'), valuesOf(result, 'kafka', 'value')),
      formatWithRange(result, 'floor', 'value'),
      format(median(result, 'current', 'eventLoop'), metricUnit(workload, 'eventLoop')),
    ]
  })
  const columns = ['Trimaran', `Kafka ${results.kafka}`, '÷ Kafka', 'floor', labels.eventLoop]
  const costAt = (partitions: number): number[] => {
    const workload = workloadNamed(`per-core-partitions-${partitions}`)
    return valuesOf(publishable(results, workload), 'current', 'eventLoop')
  }
  return (
    `${markdownTable([headings.perCore, ...columns], rows)}\n\n` +
    'Event-loop time per batch at 5,000 partitions ÷ at 30: ' +
    `${formatRatio(costAt(5000), costAt(30))}.`
  )
}

function bystanderMarkdown(results: Results): string {
  const rows = inSuite('bystander').map(workload => {
    const result = publishable(results, workload)
    const cell = (side: Side, metric: Metric): string => format(median(result, side, metric))
    return [
      workload.title.replace('one node, producer p99 beside ', ''),
      formatWithRange(result, 'current', 'value'),
      formatWithRange(result, 'kafka', 'value'),
      compareWithKafka(workload, result, 'value'),
      cell('current', 'job'),
      cell('kafka', 'job'),
      ...(['jobCpu', 'stall', 'gc'] as const).map(metric => cell('current', metric)),
      format(Math.round(median(result, 'kafka', 'jitPercent'))),
    ]
  })
  const latency = ['producer p99', "Kafka's", 'comparison']
  const costs = [labels.job, "Kafka's", labels.jobCpu, labels.stall, labels.gc]
  return markdownTable(
    ['bystander on one node (ms)', ...latency, ...costs, "Kafka's JIT share (%)"],
    rows,
  )
}

function warmUpMarkdown(results: Results): string {
  const rows = published.flatMap(workload => {
    const result = publishable(results, workload)
    const seconds = result?.warmUpSeconds.kafka
    const jitPercent = Math.round(median(result, 'kafka', 'jitPercent'))
    const prefix = workload.suite === 'per-core' ? 'per core, ' : ''
    const title = prefix + workload.title + (synced.includes(workload) ? ', synced' : '')
    return seconds === undefined ? [] : [[title, `${seconds} s`, `${jitPercent}%`]]
  })
  return markdownTable(['workload', "Kafka's warm-up", 'JIT share'], rows)
}

export function resultsMarkdown(results: Results): string {
  const unsynced = inSuite().filter(workload => isRate(workload) && !synced.includes(workload))
  return [
    'Cells show the median, with the range of the rounds in parentheses.',
    throughputMarkdown(results, headings.defaults, synced, withDefaults),
    throughputMarkdown(results, headings.synced, synced),
    throughputMarkdown(results, headings.unsynced, unsynced),
    perCoreMarkdown(results),
    timesMarkdown(results),
    bystanderMarkdown(results),
    formatConditions(results.conditions),
    'Where JIT compilation still took a large share of the measured CPU time, Kafka would improve\n' +
      'with a longer warm-up:',
    warmUpMarkdown(results),
  ].join('\n\n')
}

export function readmeMarkdown(results: Results): string {
  const section = (heading: string, selected: readonly Workload[], resultOf = publishable) => [
    [`**${heading}**`, '', '', ''],
    ...selected.map(workload => {
      const result = resultOf(results, workload)
      const metric = valuesOf(result, 'current', 'p99').length > 0 ? 'p99' : 'value'
      const cell = (side: Side): string => format(median(result, side, metric), workload.unit)
      const title = metric === 'value' ? workload.title : `${workload.title}, ${labels[metric]}`
      return [title, cell('current'), cell('kafka'), compareWithKafka(workload, result, metric)]
    }),
  ]
  const unsynced = ['sync', 'produce', 'wide-produce', 'consume', 'wide-consume', 'wide-latency']
  const others = ['bystander-lag', 'replicated-produce', 'start', 'failover', 'memory']
  const perCore = ['per-core-writers', 'per-core-one-writer']
  return markdownTable(
    ['measurement', ...comparisonColumns(results)],
    [
      ...section(headings.defaults, synced, withDefaults),
      ...section(headings.synced, synced),
      ...section(headings.unsynced, [...unsynced, ...others].map(workloadNamed)),
      ...section(headings.perCore, perCore.map(workloadNamed)),
    ],
  )
}

/** Replaces the text between `<!-- MARKER:start -->` and `<!-- MARKER:end -->`. */
export function writeBlock(path: string, marker: string, block: string): void {
  const pattern = new RegExp(`(?<=<!-- ${marker}:start -->).*(?=<!-- ${marker}:end -->)`, 's')
  const text = readFileSync(path, 'utf8')
  if (!pattern.test(text)) throw new Error(`${path} has no <!-- ${marker}:start --> block`)
  writeFileSync(
    path,
    text.replace(pattern, () => `\n\n${block}\n\n`),
  )
}

/** Replaces all published figures, and returns the names of the workloads that have none. */
export function publish(root: string, results: Results): string[] {
  if (results.isSmoke || results.kafka === null)
    throw new Error('only a run with --kafka and without --smoke can be published')
  const busy = busyWorkloads(results).join()
  if (busy !== '')
    throw new Error(`the machine was busy. Stop other work, and add --again ${busy} to the command`)
  writeBlock(join(root, 'docs/reference/benchmarks.md'), 'bench', resultsMarkdown(results))
  writeBlock(join(root, 'README.md'), 'bench', readmeMarkdown(results))
  return published.filter(each => publishable(results, each) === undefined).map(({ name }) => name)
}
