/** A figure has the samples of a measurement, their unit, and the bounds that they must keep. */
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

/** A promise about one statistic of the samples. */
export type Must =
  | { readonly of: Statistic; readonly below: number }
  | { readonly of: Statistic; readonly atLeast: number }

/** Bounds our median divided by that of another side. */
export type RatioMust = { readonly below: number } | { readonly atLeast: number }

/** A rate, or a cost, is at most a tenth worse than that of the earlier release. */
export const rateIsKept: RatioMust = { atLeast: 0.9 }
export const costIsKept: RatioMust = { below: 1.1 }

export type Statistic = 'median' | 'max' | 'min'

export interface Figure {
  readonly name: string
  /** Figures of one group share a table, whose title this is. */
  readonly group?: string
  /** The row of the first table of docs/reference/benchmarks.md that shows this figure. */
  readonly headline?: HeadlineKey
  readonly unit: Unit
  /** There is one sample per round, in order, and at least one. */
  readonly samples: readonly number[]
  /** The samples of the cluster beside ours; absent means that it was not measured. */
  readonly beside?: readonly number[]
  /** The same of an earlier release. */
  readonly release?: readonly number[]
  /** The same of the floor: bare processes that only pass the messages and write the files. */
  readonly floor?: readonly number[]
  /** The list is empty if nothing is promised about the figure. */
  readonly must: readonly Must[]
  /** This bound applies only if a second cluster was measured. */
  readonly ratioMust?: RatioMust
  /** This bound applies only if an earlier release was measured. */
  readonly releaseMust?: RatioMust
}

/** Returns the name that tells a figure from all others of its measurement. */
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

export function holds(must: Must, summary: Summary): boolean {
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

/** Returns how many times better our median is than that of the cluster beside: below 1 if it is worse. */
export function advantage(figure: Figure): number | null {
  const value = ratio(figure)
  if (value === null) return null
  return isMoreBetter[figure.unit] ? value : 1 / value
}

/** Returns the bound of the ratio to a side. Nothing is promised about the floor. */
export const boundOf = (figure: Figure, side: OtherSide): RatioMust | undefined =>
  ({ beside: figure.ratioMust, release: figure.releaseMust, floor: undefined })[side]

/** Returns whether the ratio to a side keeps its bound, or null if there is no bound or no such side. */
export function ratioVerdict(figure: Figure, side: OtherSide = 'beside'): boolean | null {
  const value = ratio(figure, side)
  const must = boundOf(figure, side)
  if (value === null || must === undefined) return null
  return 'below' in must ? value < must.below : value >= must.atLeast
}

/** Returns whether our own samples keep their bounds, or null if there are none. */
export function verdict(figure: Figure): boolean | null {
  if (figure.must.length === 0) return null
  const summary = summarize(figure.samples)
  return figure.must.every(must => holds(must, summary))
}
