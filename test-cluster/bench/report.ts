/** Formats results for the terminal and for the documentation. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Conditions, Results, Sample, Side, WorkloadResult } from './results.ts'
import { roundsMin, type Workload } from './runner.ts'
import { selectTargets } from './targets.ts'
import { workloads } from './workloads.ts'

type Metric = keyof Sample
type Result = WorkloadResult | undefined
type Table = readonly (readonly string[])[]

const published = workloads.filter(({ isOptional }) => isOptional !== true)
const headlines = [
  'start',
  'failover',
  'memory',
  'produce',
  'sync',
  'consume',
  'replicated-produce',
]
const labels: Record<Metric, string> = {
  value: 'result',
  p99: 'p99',
  cpu: 'broker CPU time',
  eventLoop: 'event-loop time',
  clientCpu: 'client CPU time',
  jitPercent: 'JIT compilation',
}
const absent = '–'

const isRate = ({ unit }: Workload): boolean => unit.endsWith('/s')

function metricUnit({ unit }: Workload, metric: Metric): string {
  if (metric === 'value' || metric === 'p99') return unit
  if (metric === 'jitPercent') return '%'
  return unit === 'MB/s' ? 'ms/GB' : 'µs/record'
}

const sorted = (result: Result, side: Side, metric: Metric): number[] =>
  (result?.samples[side] ?? []).flatMap(sample => sample[metric] ?? []).toSorted((a, b) => a - b)

/** NaN if there are no samples. */
function median(result: Result, side: Side, metric: Metric): number {
  const values = sorted(result, side, metric)
  return ((values[(values.length - 1) >> 1] ?? NaN) + (values[values.length >> 1] ?? NaN)) / 2
}

const ratio = (result: Result, side: Side, metric: Metric): number =>
  median(result, 'current', metric) / median(result, side, metric)

const format = (value: number, unit = ''): string =>
  Number.isNaN(value)
    ? absent
    : `${value.toLocaleString('en-US', { maximumSignificantDigits: 3 })} ${unit}`.trim()

function formatWithRange(result: Result, side: Side, metric: Metric, unit = ''): string {
  const values = sorted(result, side, metric).map(value => format(value))
  const range = values.length > 1 ? ` (${values[0]}–${values.at(-1)})` : ''
  return format(median(result, side, metric), unit) + range
}

export const formatConditions = (conditions: Conditions): string =>
  `Measured on ${conditions.date} with Trimaran ${conditions.version} at commit ` +
  `${conditions.commit} and Node ${conditions.node}.\nLinux, ${conditions.machine}, initial load ` +
  `average ${conditions.loadAverage}.`

/** Evaluates the targets for which both sides were measured. A smoke run has none. */
export function checkTargets(results: Results) {
  if (results.isSmoke) return []
  return selectTargets(results.release).flatMap(
    ([name, metric, side, comparison, required, goal]) => {
      const actual = ratio(results.workloads[name], side, metric)
      const isMet = comparison === '≤' ? actual <= required : actual >= required
      return Number.isNaN(actual)
        ? []
        : [{ name, metric, side, comparison, required, goal, actual, isMet }]
    },
  )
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
  const rows = [['', '', 'current', 'release', 'Kafka', '÷ release', '÷ Kafka']]
  const failures: string[] = []
  for (const workload of workloads) {
    const result = results.workloads[workload.name]
    if (result?.error !== undefined) failures.push(`${workload.name} FAILED: ${result.error}`)
    for (const metric of Object.keys(labels) as Metric[]) {
      const cells = (['current', 'release', 'kafka'] as const).map(side =>
        formatWithRange(result, side, metric),
      )
      if (cells.every(cell => cell === absent)) continue
      const ratios = [ratio(result, 'release', metric), ratio(result, 'kafka', metric)]
      const label = metric === 'value' ? workload.name : `  ${labels[metric]}`
      rows.push([
        label,
        metricUnit(workload, metric),
        ...cells,
        ...ratios.map(each => format(each)),
      ])
    }
  }
  const targets = checkTargets(results).map(target => [
    `${target.name}: ${labels[target.metric]} ÷ ${target.side}`,
    format(target.actual),
    `required ${target.comparison} ${target.required}`,
    `goal ${target.goal ?? absent}`,
    target.isMet ? 'met' : 'MISSED',
  ])
  const versions = `Release: ${results.release ?? 'none'}. Kafka: ${results.kafka ?? 'none'}.`
  const conditions = `${formatConditions(results.conditions)}\n${versions}`
  return [textTable(rows), textTable(targets), ...failures, conditions].filter(Boolean).join('\n\n')
}

function markdownTable(header: readonly string[], rows: Table): string {
  const alignment = header.map((_, column) => (column === 0 ? '---' : '---:'))
  return [header, alignment, ...rows].map(row => `| ${row.join(' | ')} |`).join('\n')
}

/** Failed workloads and those with too few rounds are not published. */
function publishable(results: Results, { name }: Workload): Result {
  const result = results.workloads[name]
  if (result === undefined || result.error !== undefined) return undefined
  return result.samples.current.length >= roundsMin ? result : undefined
}

function formatComparison(workload: Workload, result: Result, metric: Metric): string {
  if (result === undefined) return 'not measured'
  const advantage = ratio(result, 'kafka', metric) ** (isRate(workload) ? 1 : -1)
  const factor = Math.max(advantage, 1 / advantage)
  if (Number.isNaN(factor)) return absent
  if (factor < 1.1) return 'about equal'
  return `${factor.toFixed(factor < 10 ? 1 : 0)} × ${advantage > 1 ? 'better' : 'worse'}`
}

function resultsMarkdown(results: Results): string {
  const times: string[][] = []
  const rates: string[][] = []
  const warmUps: string[][] = []
  for (const workload of published) {
    const result = publishable(results, workload)
    const row = (metric: Metric, suffix = ''): string[] => [
      workload.title + suffix,
      formatWithRange(result, 'current', metric, workload.unit),
      formatWithRange(result, 'kafka', metric, workload.unit),
      formatComparison(workload, result, metric),
    ]
    const cost = (side: Side, metric: Metric): string =>
      format(median(result, side, metric), metricUnit(workload, metric))
    if (isRate(workload))
      rates.push([
        ...row('value'),
        cost('current', 'cpu'),
        cost('current', 'eventLoop'),
        cost('kafka', 'cpu'),
      ])
    else if (sorted(result, 'current', 'p99').length === 0) times.push(row('value'))
    else times.push(row('value', ', p50'), row('p99', ', p99'))
    const seconds = result?.warmUpSeconds.kafka
    const jitPercent = Math.round(median(result, 'kafka', 'jitPercent'))
    if (seconds !== undefined) warmUps.push([workload.title, `${seconds} s`, `${jitPercent}%`])
  }
  const columns = ['Trimaran', `Kafka ${results.kafka}`, 'comparison']
  return [
    'Cells show the median, with the range of the rounds in parentheses.',
    markdownTable(['three nodes', ...columns], times),
    markdownTable(
      ['throughput', ...columns, 'CPU time', 'event-loop time', "Kafka's CPU time"],
      rates,
    ),
    formatConditions(results.conditions),
    'Where JIT compilation still took a large share of the measured CPU time, Kafka would improve\n' +
      'with a longer warm-up:',
    markdownTable(['workload', "Kafka's warm-up", 'JIT share'], warmUps),
  ].join('\n\n')
}

function readmeMarkdown(results: Results): string {
  const rows = headlines
    .flatMap(name => published.filter(workload => workload.name === name))
    .map(workload => {
      const result = publishable(results, workload)
      const cell = (side: Side): string => format(median(result, side, 'value'), workload.unit)
      return [
        workload.title,
        cell('current'),
        cell('kafka'),
        formatComparison(workload, result, 'value'),
      ]
    })
  return markdownTable(['measurement', 'Trimaran', `Kafka ${results.kafka}`, 'comparison'], rows)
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
  writeBlock(join(root, 'docs/reference/benchmarks.md'), 'bench', resultsMarkdown(results))
  writeBlock(join(root, 'README.md'), 'bench', readmeMarkdown(results))
  return published.filter(each => publishable(results, each) === undefined).map(({ name }) => name)
}
