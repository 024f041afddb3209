/** JSON whose numbers keep all their digits. */
import { compareNumerals, parseWithNumerals, rawNumber } from '@trimaran/common/raw-numbers'

/**
 * A JSON number that a double would change. Unlike a bigint, it can have a fraction, and code that
 * expects a number can still serialize it and calculate with it.
 */
export class ExactNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  valueOf(): number {
    return Number(this.text)
  }

  toString(): string {
    return this.text
  }

  toJSON(): unknown {
    return rawNumber(this.text)
  }

  [Symbol.for('nodejs.util.inspect.custom')](): string {
    return this.text
  }
}

/** Also preserves the notation, because `1.0` and `1` have different types in other languages. */
export const numberAsWritten = (numeral: string): number | ExactNumber =>
  String(Number(numeral)) === numeral ? Number(numeral) : new ExactNumber(numeral)

/** Parses JSON so that every number is serialized again as it was written. */
export const parseExactJson = (text: string): unknown => parseWithNumerals(text, numberAsWritten)

/** Returns null if the conversion would change any significant digit. */
export function toDouble(numeral: string): number | null {
  const number = Number(numeral)
  return Number.isFinite(number) && compareNumerals(String(number), numeral) === 0 ? number : null
}

/** A double preserves any number that has at most 15 digits and no exponent. */
export const longNumber = /[:,[]\s*-?(?:[\d.]{16}|[\d.]+[eE])/

/** Parses an object or array like `JSON.parse`, except for the numbers that it would round. */
export function parseWithoutRounding(text: string): unknown {
  if (!longNumber.test(text)) return JSON.parse(text)
  return parseWithNumerals(text, numeral => toDouble(numeral) ?? new ExactNumber(numeral))
}

/** A rounded integer is a different ID, but a rounded fraction is what JavaScript code expects. */
export function parseWithExactIntegers(text: string): unknown {
  if (!longNumber.test(text)) return JSON.parse(text)
  return parseWithNumerals(text, numeral =>
    /[.eE]/.test(numeral) ? Number(numeral) : (toDouble(numeral) ?? new ExactNumber(numeral)),
  )
}

/** Like `JSON.stringify`, but writes a bigint as a number. */
export const stringifyExactJson = (value: unknown): string =>
  JSON.stringify(value, (_key, member: unknown) =>
    typeof member === 'bigint' ? rawNumber(String(member)) : member,
  )
