import { textTable } from '@trimaran/common/text-table'
import type { Conditions } from './conditions.ts'
import {
  boundOf,
  labelOf,
  ratio,
  ratioVerdict,
  summarize,
  verdict,
  type Figure,
  type Must,
  type RatioMust,
  type Unit,
} from './figures.ts'
import { otherSides, type OtherSide } from './sides.ts'

export interface Outcome {
  /** The measurement, as --only names it. */
  readonly name: string
  readonly figures: readonly Figure[]
  /** One or two sentences that say what is set and what the numbers mean. */
  readonly settings: string
}

export interface Failure {
  readonly name: string
  readonly error: string
}

export interface Results {
  readonly conditions: Conditions
  readonly outcomes: readonly Outcome[]
  readonly failures: readonly Failure[]
}

const whole = (value: number): string => Math.round(value).toLocaleString('en-US')

/** Returns a value with its unit, and with the digits that the noise leaves meaningful. */
export function withUnit(value: number, unit: Unit): string {
  switch (unit) {
    case 'µs':
      return `${whole(Number(value.toPrecision(3)))} µs`
    case 'ms':
      if (value >= 2_000) return `${(value / 1000).toFixed(1)} s`
      return value >= 10 ? `${whole(value)} ms` : `${value.toFixed(value < 1 ? 2 : 1)} ms`
    case 'KB':
      return `${value.toFixed(1)} KB`
    case 'MB':
    case 'MB/s':
      return `${whole(value)} ${unit}`
    case 'records/s':
      return `${whole(Number(value.toPrecision(3)))} records/s`
    case 'per s':
      return `${whole(Number(value.toPrecision(3)))}/s`
    case 'cores':
      return value.toFixed(value < 0.1 ? 3 : 2)
    case 'count':
      return whole(value)
    case 'times':
      return `${value.toFixed(1)} ×`
    case 'share':
      return `${whole(value * 100)} %`
    case 'simulated s per s':
      return `${value.toFixed(1)} s/s`
  }
}

function mustText(must: Must, unit: Unit): string {
  const bound =
    'below' in must ? `< ${withUnit(must.below, unit)}` : `≥ ${withUnit(must.atLeast, unit)}`
  return must.of === 'median' ? bound : `${must.of} ${bound}`
}

/** Small ratios have one more digit, in which they differ. */
export const ratioText = (value: number): string => value.toFixed(value < 0.1 ? 3 : 2)

const ratioMustText = (must: RatioMust): string =>
  'below' in must ? `< ${must.below}` : `≥ ${must.atLeast}`

const mark = (passed: boolean | null): string => (passed === null ? '' : passed ? '✓' : '✗')

const head = ['figure', 'median', 'range', 'rounds', 'must', ''] as const
const headOfSide = (side: OtherSide): readonly string[] => [side, 'range', 'ratio', 'must', '']

const measuredSides = ({ outcomes }: Results): readonly OtherSide[] =>
  otherSides.filter(side =>
    outcomes.some(({ figures }) => figures.some(figure => figure[side] !== undefined)),
  )

const headOf = (results: Results): readonly string[] => [
  ...head,
  ...measuredSides(results).flatMap(headOfSide),
]

/** Returns the cells of another side. They are empty if it was not measured. */
function sideCells(figure: Figure, side: OtherSide): readonly string[] {
  const { unit, [side]: samples } = figure
  if (samples === undefined) return headOfSide(side).map(() => '')
  const { median, min, max, count } = summarize(samples)
  const bound = boundOf(figure, side)
  return [
    withUnit(median, unit),
    count === 1 ? '' : `${withUnit(min, unit)} – ${withUnit(max, unit)}`,
    ratioText(ratio(figure, side) ?? Number.NaN),
    bound === undefined ? '' : ratioMustText(bound),
    mark(ratioVerdict(figure, side)),
  ]
}

const rowsOf = (results: Results): readonly (readonly string[])[] => {
  const sides = measuredSides(results)
  return results.outcomes.flatMap(({ figures }) =>
    figures.map(figure => [...rowOf(figure), ...sides.flatMap(side => sideCells(figure, side))]),
  )
}

function rowOf(figure: Figure): readonly string[] {
  const { unit, must } = figure
  const { median, min, max, count } = summarize(figure.samples)
  return [
    labelOf(figure),
    withUnit(median, unit),
    count === 1 ? '' : `${withUnit(min, unit)} – ${withUnit(max, unit)}`,
    String(count),
    must.map(each => mustText(each, unit)).join(', '),
    mark(verdict(figure)),
  ]
}

export const conditionsText = ({ conditions }: Results): string => {
  const { date, commit, cpu, cores, memoryGib, system, node, loadBefore, beside, release } =
    conditions
  const earlier = release === undefined ? '' : `; earlier release: ${release}`
  const taken = `${date}, commit ${commit}, Node ${node.replace(/^v/, '')}, ${cores} cores (${cpu}), ${memoryGib} GiB, ${system}, load before ${loadBefore}${earlier}`
  if (beside === undefined) return taken
  const { clusterId, brokerCount, metadataVersion } = beside
  const level = metadataVersion === null ? '' : `, metadata.version ${metadataVersion}`
  const name = conditions.besideName ?? `cluster ${clusterId}`
  return `${taken}; beside: ${name}, ${brokerCount} brokers${level}`
}

export function textReport(results: Results): string {
  return [
    conditionsText(results),
    '',
    ...textTable(headOf(results), rowsOf(results)),
    '',
    ...results.outcomes.map(({ name, settings }) => `${name}: ${settings}`),
    ...results.failures.map(({ name, error }) => `${name}: not measured: ${error}`),
    '',
  ].join('\n')
}

export function jsonReport(results: Results): unknown {
  return {
    conditions: results.conditions,
    measurements: results.outcomes.map(({ name, settings, figures }) => ({
      name,
      settings,
      figures: figures.map(figure => ({
        ...figure,
        ...summarize(figure.samples),
        ratio: ratio(figure),
        holds: verdict(figure),
        ratioHolds: ratioVerdict(figure),
        releaseRatio: ratio(figure, 'release'),
        releaseHolds: ratioVerdict(figure, 'release'),
      })),
    })),
    failures: results.failures,
  }
}

/** True if every measured target is met and nothing failed. */
export function allHold({ outcomes, failures }: Results): boolean {
  return (
    failures.length === 0 &&
    outcomes.every(({ figures }) =>
      figures.every(
        figure =>
          verdict(figure) !== false &&
          otherSides.every(side => ratioVerdict(figure, side) !== false),
      ),
    )
  )
}
