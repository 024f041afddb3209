/** A figure holds a measurement's samples, unit and targets. */
import type { OtherSide } from './sides.ts'
import type { HeadlineKey } from './subjects.ts'

export type Unit =
  | 'µs'
  | 'ms'
  | 'KB'
  | 'MB'
  | 'MB/s'
  | 'records/s'
  | 'per s'
  | 'cores'
  | 'count'
  | 'times'
  | 'share'
  | 'simulated s per s'

/** A target for one statistic of the samples. */
export type Must =
  | { readonly of: Statistic; readonly below: number }
  | { readonly of: Statistic; readonly atLeast: number }

/** A target for Trimaran's median divided by another side's. */
export type RatioMust = { readonly below: number } | { readonly atLeast: number }

/** A rate, or a cost, is at most a tenth worse than that of the earlier release. */
export const rateIsKept: RatioMust = { atLeast: 0.9 }
export const costIsKept: RatioMust = { below: 1.1 }

export type Statistic = 'median' | 'max' | 'min'

export interface Figure {
  readonly name: string
  /** The title of the table that the figure belongs to. */
  readonly group?: string
  /** The row of the first table of docs/reference/benchmarks.md that shows this figure. */
  readonly headline?: HeadlineKey
  readonly unit: Unit
  /** There is one sample per round, in order, and at least one. */
  readonly samples: readonly number[]
  /** The comparison cluster's samples, if it was measured. */
  readonly beside?: readonly number[]
  /** The earlier release's samples. */
  readonly release?: readonly number[]
  /** The samples of the baseline: minimal processes that only forward messages and write files. */
  readonly floor?: readonly number[]
  /** Empty if the figure has no targets. */
  readonly must: readonly Must[]
  /** This bound applies only if a second cluster was measured. */
  readonly ratioMust?: RatioMust
  /** This bound applies only if an earlier release was measured. */
  readonly releaseMust?: RatioMust
}

/** Returns a label that is unique within the figure's measurement. */
export const labelOf = ({ group, name }: Figure): string =>
  group === undefined ? name : `${group}: ${name}`

export interface Summary {
  readonly median: number
  readonly min: number
  readonly max: number
  readonly count: number
}

/** Returns the mean of the two middle samples if their number is even. */
export function median(samples: readonly number[]): number {
  const sorted = samples.toSorted((a, b) => a - b)
  const middle = Math.floor(sorted.length / 2)
  const upper = sorted[middle] ?? Number.NaN
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? Number.NaN) + upper) / 2
}

/** Returns the smallest sample that at least this share (0 to 1) of all samples does not exceed. */
export function quantile(samples: readonly number[], share: number): number {
  const sorted = samples.toSorted((a, b) => a - b)
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN
}

export function summarize(samples: readonly number[]): Summary {
  return {
    median: median(samples),
    min: Math.min(...samples),
    max: Math.max(...samples),
    count: samples.length,
  }
}

function holds(must: Must, summary: Summary): boolean {
  const value = summary[must.of]
  return 'below' in must ? value < must.below : value >= must.atLeast
}

/** Returns our median divided by that of another side, or null if that was not measured. */
export function ratio(figure: Figure, side: OtherSide = 'beside'): number | null {
  const theirs = figure[side]
  return theirs === undefined ? null : median(figure.samples) / median(theirs)
}

const isMoreBetter: Readonly<Record<Unit, boolean>> = {
  µs: false,
  ms: false,
  KB: false,
  MB: false,
  'MB/s': true,
  'records/s': true,
  'per s': true,
  cores: false,
  count: false,
  times: false,
  share: true,
  'simulated s per s': true,
}

/**
 * Returns how many times better Trimaran's median is than the comparison cluster's. Below 1 is
 * worse.
 */
export function advantage(figure: Figure): number | null {
  const value = ratio(figure)
  if (value === null) return null
  return isMoreBetter[figure.unit] ? value : 1 / value
}

/** Returns the target for the ratio to a side. The baseline has none. */
export const boundOf = (figure: Figure, side: OtherSide): RatioMust | undefined =>
  ({ beside: figure.ratioMust, release: figure.releaseMust, floor: undefined })[side]

/** Returns whether the ratio to a side meets its target, or null without a target or samples. */
export function ratioVerdict(figure: Figure, side: OtherSide = 'beside'): boolean | null {
  const value = ratio(figure, side)
  const must = boundOf(figure, side)
  if (value === null || must === undefined) return null
  return 'below' in must ? value < must.below : value >= must.atLeast
}

/** Returns whether Trimaran's samples meet their targets, or null if there are no targets. */
export function verdict(figure: Figure): boolean | null {
  if (figure.must.length === 0) return null
  const summary = summarize(figure.samples)
  return figure.must.every(must => holds(must, summary))
}
