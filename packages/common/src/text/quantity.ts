/**
 * Parses counts, sizes, rates and durations as people type them, such as `1,000`, `10 MB/s` and
 * `2d`. The web console bundles this module, so it must not import Node.
 */

type Kind = 'identifier' | 'count' | 'frequency' | 'percentage' | 'size' | 'byteRate' | 'duration'

const megabyte = 1_000_000
const [second, minute, hour, day] = [1000, 60_000, 3_600_000, 86_400_000]

/** The kind of each unit, its size in bytes or milliseconds, and its name in messages. */
const units = {
  /** A port or an ID. It has no separators, because `1,200` may be meant as a list. */
  id: ['identifier', 1, ''],
  count: ['count', 1, ''],
  'per second': ['frequency', 1, 'per second'],
  percent: ['percentage', 1, 'percent'],
  bytes: ['size', 1, 'bytes'],
  'bytes/s': ['byteRate', 1, 'bytes per second'],
  'MB/s': ['byteRate', megabyte, 'MB/s'],
  ms: ['duration', 1, 'milliseconds'],
  seconds: ['duration', second, 'seconds'],
  minutes: ['duration', minute, 'minutes'],
  hours: ['duration', hour, 'hours'],
} as const satisfies Record<string, readonly [Kind, number, string]>
export type Unit = keyof typeof units

export interface Quantity {
  /** What the user calls the value: the label of a field, an option or a key. */
  readonly label: string
  /** The unit of the result and of its limits. */
  readonly unit: Unit
  /** The unit of a number that is typed without one, if it differs from `unit`. */
  readonly typedUnit?: Unit
  readonly min?: number | undefined
  readonly max?: number
  readonly allowsFraction?: boolean
}

/** The problem is a complete sentence that names the label. */
export type ParsedQuantity =
  | { readonly value: number; readonly problem?: undefined }
  | { readonly value?: undefined; readonly problem: string }

/** No sensible value is longer, and the limit keeps the arithmetic small. */
const textLengthMax = 100

const durationSuffixes: readonly (readonly [RegExp, number])[] = [
  [/^(?:ms|msecs?|millis|milliseconds?)$/i, 1],
  [/^(?:s|secs?|seconds?)$/i, second],
  [/^(?:m|mins?|minutes?)$/i, minute],
  [/^(?:h|hrs?|hours?)$/i, hour],
  [/^(?:d|days?)$/i, day],
  [/^(?:w|weeks?)$/i, 7 * day],
]

function sizeFactor(suffix: string): number | undefined {
  const match = /^(?:([kmgtp])(i)?b?|b|bytes?)$/i.exec(suffix)
  if (match === null) return undefined
  const exponent = match[1] === undefined ? 0 : 'kmgtp'.indexOf(match[1].toLowerCase()) + 1
  return (match[2] === undefined ? 1000 : 1024) ** exponent
}

const countFactor = (suffix: string): number | undefined =>
  /^[kmg]$/i.test(suffix) ? sizeFactor(suffix) : undefined

const perSecond = /\s*(?:\/\s*(?:s|sec|second)|per second|(?<=b)ps)$/i

/** Returns the size of a typed unit, or undefined if this kind of quantity has no such unit. */
function suffixFactor(kind: Kind, suffix: string): number | undefined {
  if (kind === 'duration') return durationSuffixes.find(([names]) => names.test(suffix))?.[1]
  if (kind === 'size') return sizeFactor(suffix)
  if (kind === 'byteRate') return sizeFactor(suffix.replace(perSecond, ''))
  if (kind === 'count') return countFactor(suffix)
  if (kind === 'percentage') return suffix === '%' ? 1 : undefined
  if (kind === 'identifier') return undefined
  const multiplier = suffix.replace(perSecond, '')
  return multiplier === '' ? 1 : countFactor(multiplier)
}

function expectedText({ unit, typedUnit = unit, allowsFraction }: Quantity): string {
  const [kind, , name] = units[typedUnit]
  if (kind === 'size') return `a number of ${name} or a size such as 10 MB or 1 GiB`
  if (kind === 'byteRate') return `a number of ${name} or a rate such as 500 kB/s`
  if (kind === 'duration') return `a number of ${name} or a duration such as 90s, 15m or 2d`
  return allowsFraction === true ? 'a number' : 'a whole number'
}

/** Returns why the text has no single meaning, or null. */
function findAmbiguity(text: string, kind: Kind): string | null {
  if (/^[+-]?0x[\da-f]+$/i.test(text)) return 'is hexadecimal. Write it as a decimal number'
  if (kind === 'identifier') return null
  const numbers = text.match(/\d[\d.,]*\d/g) ?? []
  if (numbers.some(each => each.includes(',') && !/^[1-9]\d{0,2}(?:,\d{3})+(?:\.\d+)?$/.test(each)))
    return 'has a comma that does not separate thousands. Write decimals with a point, as in 0.5'
  if (kind === 'duration' && /\d\s*M(?![a-zA-Z])/.test(text))
    return 'could mean minutes or months. Write min for minutes, or use days'
  const isBits = /bits?\b/i.test(text) || /[KMGT]i?b\s*(?:\/|p)|[kmgt]bps/.test(text)
  if ((kind === 'size' || kind === 'byteRate') && isBits)
    return 'is in bits. Write it in bytes, of which each has 8 bits, as in 10 MB'
  return null
}

/** A number, with its thousands separated or not, and the unit that follows it. */
const term =
  /([1-9]\d{0,2}(?:[,_\s]\d{3})+(?!\d)|\d+|(?=\.\d))(?:\.(\d+))?(?:e([+-]?\d\d?))?\s*([^\d.]*)/giy

/** Every amount is an integer after it is multiplied by this, so the sum of terms is exact. */
const scaleDigits = 2 * textLengthMax

interface Term {
  readonly scaled: bigint
  readonly factor: number
  readonly hasUnit: boolean
}

/** Returns null unless the text is one term, or several that form a duration such as `1h 30m`. */
function parseTerms(text: string, typedUnit: Unit): Term[] | null {
  const [kind, bareFactor] = units[typedUnit]
  if (kind === 'identifier' && !/^\d+$/.test(text)) return null
  const matches = [...text.matchAll(term)]
  if (matches.length === 0 || matches.map(([all]) => all).join('') !== text) return null
  const terms: Term[] = []
  for (const [, whole = '', fraction = '', exponent = '0', suffix = ''] of matches) {
    const hasUnit = suffix !== ''
    const factor = hasUnit ? suffixFactor(kind, suffix.trim()) : bareFactor
    if (factor === undefined || (matches.length > 1 && (kind !== 'duration' || !hasUnit)))
      return null
    const digits = BigInt(whole.replaceAll(/\D/g, '') + fraction)
    const shift = 10n ** BigInt(scaleDigits + Number(exponent) - fraction.length)
    terms.push({ scaled: digits * shift * BigInt(factor), factor, hasUnit })
  }
  return terms
}

/** Formats a limit in the unit in which the user types. */
function limitText(limit: number, { unit, typedUnit = unit }: Quantity): string {
  const [, factor, name] = units[typedUnit]
  return `${(limit * units[unit][1]) / factor} ${name}`.trim()
}

export function parseQuantity(typed: string, quantity: Quantity): ParsedQuantity {
  const { label, unit, typedUnit = unit, allowsFraction = false } = quantity
  const { min = Number.MIN_SAFE_INTEGER, max = Number.MAX_SAFE_INTEGER } = quantity
  const [kind, resultFactor, unitName] = units[unit]
  const text = typed.trim()
  if (text.length > textLengthMax)
    return { problem: `${label} must not be longer than ${textLengthMax} characters.` }
  const mustBe = (what: string) => ({ problem: `${label} must be ${what}, not "${text}".` })
  const unclear = (reason: string) => ({ problem: `${label}: "${text}" ${reason}.` })
  const ambiguity = findAmbiguity(text, kind)
  if (ambiguity !== null) return unclear(ambiguity)
  const terms = parseTerms(text.replace(/^[+−-]/, ''), typedUnit)
  if (terms === null) return mustBe(expectedText(quantity))
  const isBare = terms.every(each => !each.hasUnit && each.factor === resultFactor)
  if (isBare && !allowsFraction && /^\D?[1-9]\d{0,2}\.\d{3}$/.test(text))
    return unclear('has a point that may separate thousands. Write the number without it')
  const total = terms.reduce((sum, each) => sum + each.scaled, 0n) / BigInt(resultFactor)
  const scale = 10n ** BigInt(scaleDigits)
  // A size such as 0.1 KiB is not a whole number of bytes, but nobody means it to be exact.
  const isRounded = unitName.startsWith('bytes') && terms.some(each => each.factor > 1)
  if (!allowsFraction && total % scale !== 0n && !(isRounded && total >= scale))
    return mustBe(
      unitName.startsWith('per') || unitName === ''
        ? 'a whole number'
        : `a whole number of ${unitName}`,
    )
  const size = Number(allowsFraction ? `${total}e-${scaleDigits}` : (total + scale / 2n) / scale)
  const value = size !== 0 && /^[−-]/.test(text) ? -size : size
  if (value < min) return mustBe(`at least ${limitText(min, quantity)}`)
  return value > max ? mustBe(`at most ${limitText(max, quantity)}`) : { value }
}
