/** Sets the figures of a run as the tables of docs/reference/benchmarks.md and README.md. */
import {
  advantage,
  labelOf,
  ratio,
  ratioVerdict,
  summarize,
  verdict,
  type Figure,
  type Unit,
} from './figures.ts'
import {
  conditionsText,
  mark,
  mustText,
  ratioMustText,
  ratioText,
  withUnit,
  type Outcome,
  type Results,
} from './report.ts'
import type { OtherSide } from './sides.ts'
import { headlineRows, headlines, subjects, type HeadlineKey } from './subjects.ts'

interface Column {
  readonly title: string
  readonly isText?: boolean
}

/** A smaller advantage than this is within the noise of any row, and marks no side as the better one. */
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

/** Says in the same words by how much we win or lose, whether more is better or less. */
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

/** Returns each target with its verdict. That of a ratio is left out where no ratio was measured. */
function targetText(figure: Figure): string {
  const { must, ratioMust, unit } = figure
  const own = `${must.map(each => mustText(each, unit)).join(', ')} ${mark(verdict(figure))}`
  const ratioHolds = ratioVerdict(figure)
  return [
    ...(must.length > 0 ? [own] : []),
    ...(ratioMust !== undefined && ratioHolds !== null
      ? [`ratio ${ratioMustText(ratioMust)} ${mark(ratioHolds)}`]
      : []),
  ].join('; ')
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
  { title: 'what', isText: true },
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
    const isMissed = verdict(figure) === false || ratioVerdict(figure) === false
    const what = `[${words}](${anchor})${isMissed ? ` ${mark(false)}` : ''}`
    return [what, ...medianCells(figure), comparison(figure)]
  })
  return `${table(headlineColumns, rows)}\n\nOne run of \`npm run bench\`: ${conditionsText(results)}.`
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
  return table(headlineColumns, rows)
}

const roundsText = ({ samples, beside }: Figure): string =>
  beside === undefined || beside.length === samples.length
    ? String(samples.length)
    : `${samples.length}, ${beside.length}`

const withRange = (median: string, samples: readonly number[], unit: Unit): string =>
  samples.length < 2 ? median : `${median} (${rangeText(samples, unit)})`

function ratioCell(figure: Figure, side: OtherSide): string {
  const value = ratio(figure, side)
  return value === null ? '' : ratioText(value)
}

function detailTable(title: string, figures: readonly Figure[], release: string): string {
  const columns = [
    { title, isText: true },
    { title: 'Trimaran' },
    { title: 'Kafka' },
    { title: 'ratio' },
    { title: `${release} (ratio)` },
    { title: 'floor (ratio)' },
    { title: 'rounds' },
    { title: 'target', isText: true },
  ]
  const rows = figures.map(figure => {
    const { name, samples, beside = [], unit } = figure
    const [ours, theirs] = medianCells(figure)
    const brief = (side: OtherSide): string => {
      const some = figure[side]
      return some === undefined ? '' : `${medianText(some, unit)} (${ratioCell(figure, side)})`
    }
    return [
      name,
      withRange(ours, samples, unit),
      withRange(theirs, beside, unit),
      ratioCell(figure, 'beside'),
      brief('release'),
      brief('floor'),
      roundsText(figure),
      targetText(figure),
    ]
  })
  return table(columns, rows)
}

/** Returns the section with the rows that have a target beside the earlier release, or are in the first table. */
function releaseParts({ conditions, outcomes }: Results): string[] {
  if (conditions.release === undefined) return []
  const columns = [
    { title: 'what', isText: true },
    { title: 'Trimaran' },
    { title: conditions.release },
    { title: 'ratio' },
    { title: 'target', isText: true },
  ]
  const rows = outcomes
    .flatMap(({ figures }) => figures)
    .flatMap(figure => {
      const { samples, release, releaseMust, headline, unit } = figure
      if (release === undefined || (releaseMust ?? headline) === undefined) return []
      const cells = [samples, release].map(some => withRange(medianText(some, unit), some, unit))
      const target =
        releaseMust === undefined
          ? ''
          : `ratio ${ratioMustText(releaseMust)} ${mark(ratioVerdict(figure, 'release'))}`
      return [[labelOf(figure), ...cells, ratioCell(figure, 'release'), target]]
    })
  return ['### Beside an earlier release', table(columns, rows)]
}

/** Returns what the first table leaves out of one of its rows: the spread and the target. */
function headlineNote(figure: Figure, key: HeadlineKey): string {
  const { samples, beside, unit } = figure
  const spread = (some: readonly number[]): string =>
    some.length < 2 ? 'one round' : `${some.length} rounds of ${rangeText(some, unit)}`
  const theirs = beside === undefined ? '' : `, Kafka ${spread(beside)}`
  const target = targetText(figure)
  return `- [Above](#at-a-glance), *${headlines[key].words}*: Trimaran ${spread(samples)}${theirs}.${target === '' ? '' : ` Target: ${target}`}`
}

/** A row of the first table is repeated only if it has a floor, for which that table has no column. */
function outcomeParts({ name, figures, settings }: Outcome, release = 'release'): string[] {
  const others = figures.filter(
    ({ headline, floor }) => headline === undefined || floor !== undefined,
  )
  const notes = figures.flatMap(figure =>
    figure.headline === undefined || others.includes(figure)
      ? []
      : [headlineNote(figure, figure.headline)],
  )
  const groups = Map.groupBy(others, ({ group = 'what' }) => group)
  return [
    ...(notes.length > 0 ? [notes.join('\n')] : []),
    ...[...groups].map(([title, some]) => detailTable(title, some, release)),
    `Method of \`${name}\`: ${settings}`,
  ]
}

/** Returns the measurements that the pages show, and of which the run has no figures or not all. */
export const missingOf = ({ outcomes, failures }: Results): string[] =>
  subjects
    .flatMap(({ measurements }) => measurements)
    .filter(
      name =>
        failures.some(failure => failure.name === name) ||
        !outcomes.some(outcome => outcome.name === name),
    )

/** Returns a section for each subject, with the figures that the first table does not have, and every method. */
export function detailsMarkdown(results: Results): string {
  const missing = missingOf(results)
  const partsOf = (name: string): string[] => {
    const outcome = results.outcomes.find(each => each.name === name)
    if (outcome === undefined) return [`\`${name}\` was not measured in this run.`]
    const gap = missing.includes(name) ? [`An attempt at \`${name}\` failed in this run.`] : []
    return [...outcomeParts(outcome, results.conditions.release), ...gap]
  }
  const bySubject = subjects.flatMap(({ title, measurements }) => [
    `### ${title}`,
    ...measurements.flatMap(partsOf),
  ])
  return [...bySubject, ...releaseParts(results)].join('\n\n')
}
