/**
 * Lossless JSON numbers. A double holds only 15 digits, but IDs have up to 19, and the zeros of a
 * price like 1249.00 matter.
 */

/**
 * A number with its original digits: the result of `JSON.rawJSON`, which `JSON.stringify` writes
 * back unchanged.
 */
export interface RawNumber {
  readonly rawJSON: string
}

/** The console's code is compiled with library types that lack these. */
const sourceJson = JSON as unknown as {
  rawJSON(text: string): RawNumber
  isRawJSON(value: unknown): value is RawNumber
  parse(
    text: string,
    revive: (key: string, value: unknown, at: { source: string }) => unknown,
  ): unknown
}

export const isRawNumber = (value: unknown): value is RawNumber => sourceJson.isRawJSON(value)

export const rawNumber = (text: string): RawNumber => sourceJson.rawJSON(text)

/** Converts each number from its source text. This is several times slower than `JSON.parse`. */
export const parseWithNumerals = (text: string, convert: (numeral: string) => unknown): unknown =>
  sourceJson.parse(text, (_key, value, at) =>
    typeof value === 'number' ? convert(at.source) : value,
  )

/** Parses JSON with each number as `RawNumber`. */
export const parseWithRawNumbers = (text: string): unknown => parseWithNumerals(text, rawNumber)

const numeral = /^(-?)(\d+)(?:\.(\d+))?(?:[eE]([+-]?\d+))?$/

export const isNumeral = (text: string): boolean => numeral.test(text)

/**
 * The value is `sign` × 0.`digits` × 10^`exponent`, and `digits` neither begins nor ends with 0.
 */
function normalizeNumeral(text: string): { sign: number; digits: string; exponent: number } {
  const [, minus, integerPart = '', fraction = '', exponent = '0'] = numeral.exec(text) ?? []
  const all = integerPart + fraction
  const first = all.search(/[1-9]/)
  if (first < 0) return { sign: 0, digits: '', exponent: 0 }
  let end = all.length
  while (all[end - 1] === '0') end--
  return {
    sign: minus === '-' ? -1 : 1,
    digits: all.slice(first, end),
    exponent: integerPart.length - first + Number(exponent),
  }
}

/** Returns the same text for all numerals of one value, such as 10, 10.0 and 1e1. */
export function canonicalNumeral(text: string): string {
  const { sign, digits, exponent } = normalizeNumeral(text)
  return sign === 0 ? '0' : `${sign < 0 ? '-' : ''}0.${digits}e${exponent}`
}

export const compare = <T>(a: T, b: T): number => (a < b ? -1 : a > b ? 1 : 0)

/** Compares two numerals exactly, however many digits they have. */
export function compareNumerals(left: string, right: string): number {
  const a = normalizeNumeral(left)
  const b = normalizeNumeral(right)
  if (a.sign !== b.sign) return compare(a.sign, b.sign)
  const [lesser, greater] = a.sign < 0 ? [b, a] : [a, b]
  return compare(lesser.exponent, greater.exponent) || compare(lesser.digits, greater.digits)
}
