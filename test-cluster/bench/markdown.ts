/**
 * Renders a run for docs/reference/benchmarks.md and README.md, which compare only with Kafka.
 * Targets, earlier releases and the baseline appear only in the terminal report.
 */
import type { Conditions } from './conditions.ts'
import { advantage, ratio, summarize, type Figure, type Unit } from './figures.ts'
import { conditionsText, ratioText, withUnit, type Outcome, type Results } from './report.ts'
import { headlineRows, headlines, subjects, type HeadlineKey } from './subjects.ts'

interface Column {
  readonly title: string
  readonly isText?: boolean
}

/** A smaller advantage is within the noise, so neither side is marked as better. */
const advantageMin = 1.1

/** Returns a table without the columns that are empty in every row. */
function table(columns: readonly Column[], rows: readonly (readonly string[])[]): string {
  const isUsed = columns.map((_, at) => rows.some(row => (row[at] ?? '') !== ''))
  const line = (cells: readonly string[]): string =>
    `| ${columns.flatMap((_, at) => (isUsed[at] === true ? [cells[at] ?? ''] : [])).join(' | ')} |`
  return [
    line(columns.map(({ title }) => title)),
    line(columns.map(({ isText = false }) => (isText ? '---' : '---:'))),
    ...rows.map(line),
  ].join('\n')
}

function winnerOf(figure: Figure): 'ours' | 'beside' | null {
  const factor = advantage(figure) ?? 1
  if (factor >= advantageMin) return 'ours'
  return 1 / factor >= advantageMin ? 'beside' : null
}

const medianText = (samples: readonly number[], unit: Unit): string =>
  withUnit(summarize(samples).median, unit)

/** Returns the medians of both clusters, the better one in bold. */
function medianCells(figure: Figure): [ours: string, beside: string] {
  const winner = winnerOf(figure)
  const cell = (samples: readonly number[] | undefined, isBetter: boolean): string => {
    if (samples === undefined) return ''
    const text = medianText(samples, figure.unit)
    return isBetter ? `**${text}**` : text
  }
  return [cell(figure.samples, winner === 'ours'), cell(figure.beside, winner === 'beside')]
}

/** Describes a win or loss in the same form, whether higher or lower is better. */
function comparison(figure: Figure): string {
  const factor = advantage(figure)
  const winner = winnerOf(figure)
  if (factor === null) return ''
  if (winner === null) return 'about equal'
  const times = winner === 'ours' ? factor : 1 / factor
  return `${times.toFixed(times < 10 ? 1 : 0)} × ${winner === 'ours' ? 'better' : 'worse'}`
}

/** Returns `lowest–highest`, or nothing for a single sample. */
function rangeText(samples: readonly number[], unit: Unit): string {
  const { min, max, count } = summarize(samples)
  if (count < 2) return ''
  const [low, high] = [withUnit(min, unit), withUnit(max, unit)]
  const suffixOf = (text: string): string => text.replace(/^-?[\d.,]+/, '')
  const isSameUnit = suffixOf(low) === suffixOf(high)
  return `${isSameUnit ? low.replace(suffixOf(low), '') : low}–${high}`
}

/** Wraps a paragraph at 100 columns. */
const wrap = (text: string): string => text.replaceAll(/(.{1,100})(?: |$)/g, '$1\n').trimEnd()

const productName = ({ version }: Conditions): string =>
  version === undefined ? 'Trimaran' : `Trimaran ${version}`

export function conditionsMarkdown({ release: _release, ...conditions }: Conditions): string {
  const text = conditionsText({ conditions, outcomes: [], failures: [] })
  return wrap(`Measured on ${productName(conditions)}: ${text}.`)
}

const anchorOf = (title: string): string => `#${title.toLowerCase().replaceAll(' ', '-')}`

function headlineOf(results: Results, key: HeadlineKey): { figure: Figure; anchor: string } | null {
  for (const { name, figures } of results.outcomes) {
    const figure = figures.find(({ headline }) => headline === key)
    const subject = subjects.find(({ measurements }) => measurements.includes(name))
    if (figure !== undefined && subject !== undefined)
      return { figure, anchor: anchorOf(subject.title) }
  }
  return null
}

const headlineColumns: readonly Column[] = [
  { title: 'measurement', isText: true },
  { title: 'Trimaran' },
  { title: 'Kafka' },
  { title: 'ratio' },
]

/** Returns the first table of docs/reference/benchmarks.md, with the conditions of the run. */
export function headlineMarkdown(results: Results): string {
  const rows = headlineRows.map(([key, { words }]) => {
    const found = headlineOf(results, key)
    if (found === null) return [words, 'not measured']
    const { figure, anchor } = found
    return [`[${words}](${anchor})`, ...medianCells(figure), comparison(figure)]
  })
  return `${table(headlineColumns, rows)}\n\n${conditionsMarkdown(results.conditions)}`
}

/** Returns the rows of the first table that the README repeats. */
export function readmeMarkdown(results: Results): string {
  const rows = headlineRows
    .filter(([, { isInReadme = false }]) => isInReadme)
    .map(([key, { words }]) => {
      const figure = headlineOf(results, key)?.figure
      if (figure === undefined) return [words, 'not measured']
      return [words, ...medianCells(figure), comparison(figure)]
    })
  const columns = headlineColumns.with(1, { title: productName(results.conditions) })
  return table(columns, rows)
}

const roundsText = ({ samples, beside }: Figure): string =>
  beside === undefined || beside.length === samples.length
    ? String(samples.length)
    : `${samples.length}, ${beside.length}`

const withRange = (median: string, samples: readonly number[], unit: Unit): string =>
  samples.length < 2 ? median : `${median} (${rangeText(samples, unit)})`

function detailTable(title: string, figures: readonly Figure[]): string {
  const columns = [
    { title, isText: true },
    { title: 'Trimaran' },
    { title: 'Kafka' },
    { title: 'ratio' },
    { title: 'rounds' },
  ]
  const rows = figures.map(figure => {
    const { name, samples, beside = [], unit } = figure
    const [ours, theirs] = medianCells(figure)
    const value = ratio(figure)
    return [
      name,
      withRange(ours, samples, unit),
      withRange(theirs, beside, unit),
      value === null ? '' : ratioText(value),
      roundsText(figure),
    ]
  })
  return table(columns, rows)
}

/** Returns the range of a summary row. Its median appears only in the summary. */
function headlineNote({ samples, beside, unit }: Figure, key: HeadlineKey): string {
  const spread = (some: readonly number[]): string =>
    some.length < 2 ? 'one round' : `${some.length} rounds of ${rangeText(some, unit)}`
  const theirs = beside === undefined ? '' : `, Kafka ${spread(beside)}`
  return `- [Summary](#summary) row *${headlines[key].words}*:\n  Trimaran ${spread(samples)}${theirs}.`
}

function outcomeParts({ name, figures, settings }: Outcome): string[] {
  const others = figures.filter(({ headline }) => headline === undefined)
  const notes = figures.flatMap(figure =>
    figure.headline === undefined ? [] : [headlineNote(figure, figure.headline)],
  )
  const groups = Map.groupBy(others, ({ group = 'measurement' }) => group)
  return [
    ...(notes.length > 0 ? [notes.join('\n')] : []),
    ...[...groups].map(([title, some]) => detailTable(title, some)),
    wrap(`Method of \`${name}\`: ${settings}`),
  ]
}

/** Returns the published measurements whose results are missing or incomplete. */
export const missingOf = ({ outcomes, failures }: Results): string[] =>
  subjects
    .flatMap(({ measurements }) => measurements)
    .filter(
      name =>
        failures.some(failure => failure.name === name) ||
        !outcomes.some(outcome => outcome.name === name),
    )

/**
 * Returns a section for each subject, with the figures that the first table does not have, and
 * every method.
 */
export function detailsMarkdown(results: Results): string {
  const missing = missingOf(results)
  const partsOf = (name: string): string[] => {
    const outcome = results.outcomes.find(each => each.name === name)
    if (outcome === undefined) return [`\`${name}\` was not measured in this run.`]
    const gap = missing.includes(name) ? [`An attempt at \`${name}\` failed in this run.`] : []
    return [...outcomeParts(outcome), ...gap]
  }
  const bySubject = subjects.flatMap(({ title, measurements }) => [
    `### ${title}`,
    ...measurements.flatMap(partsOf),
  ])
  return bySubject.join('\n\n')
}
