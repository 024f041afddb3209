/** Rounds and compares measurements. An array has one value per round, in order. */
export const absent = '–'
const significantDigits = 3

type Values = readonly number[]

const asShown = (value: number): number => Number(value.toPrecision(significantDigits))

/** NaN if there are no values. */
export function medianOf(values: Values): number {
  const sorted = values.toSorted((a, b) => a - b)
  return ((sorted[(sorted.length - 1) >> 1] ?? NaN) + (sorted[sorted.length >> 1] ?? NaN)) / 2
}

export function format(value: number, unit = ''): string {
  if (Number.isNaN(value)) return absent
  const options = { maximumSignificantDigits: significantDigits }
  return `${asShown(value).toLocaleString('en-US', options)} ${unit}`.trim()
}

const formatFactor = (value: number): string =>
  value < 0.1 ? format(value) : value.toFixed(value < 10 ? 2 : 1)

const formatRange = (values: Values, text: (value: number) => string): string =>
  values.length > 1 ? ` (${text(Math.min(...values))}–${text(Math.max(...values))})` : ''

export const formatSpread = (values: Values, unit = ''): string =>
  format(medianOf(values), unit) + formatRange(values, format)

/**
 * Divides the rounded medians, so that a reader gets the same quotient. If one side has fewer
 * rounds, they repeat, so that the ratios cover every round that contributes to a median.
 */
export function compare(dividends: Values, divisors: Values) {
  const at = (values: Values, round: number): number =>
    asShown(values[round % values.length] ?? NaN)
  const length = Math.max(dividends.length, divisors.length)
  return {
    quotient: asShown(medianOf(dividends)) / asShown(medianOf(divisors)),
    ratios: Array.from({ length }, (_, round) => at(dividends, round) / at(divisors, round)),
  }
}

export function formatRatio(dividends: Values, divisors: Values, suffix = ''): string {
  const { quotient, ratios } = compare(dividends, divisors)
  return Number.isNaN(quotient)
    ? absent
    : formatFactor(quotient) + suffix + formatRange(ratios, formatFactor)
}

/** Divides the larger figure by the smaller one. */
export function formatComparison(
  values: Values,
  baseline: Values,
  isHigherBetter: boolean,
): string {
  const { quotient } = compare(values, baseline)
  if (quotient === 1) return formatRatio(values, baseline, ' ×')
  const isHigher = quotient > 1
  const suffix = isHigher === isHigherBetter ? ' × better' : ' × worse'
  return isHigher ? formatRatio(values, baseline, suffix) : formatRatio(baseline, values, suffix)
}
