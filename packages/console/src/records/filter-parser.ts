/**
 * The grammar of a filter. It has no scripts and no regular expressions, so its cost is known from
 * its length.
 *
 *   filter  = all { "or" all }
 *   all     = one { "and" one }
 *   one     = "not" one | "(" filter ")" | path operator literal | path "exists" | string
 *   path    = root { "." name | "[" (number | string | "*") "]" }
 */
import { parseTimestamp } from '@trimaran/admin/parse-timestamp'
import { parseQuantity } from '@trimaran/common/quantity'
import { isNumeral } from '@trimaran/common/raw-numbers'

/** A field name, an array index, or null for every element. */
export type Step = string | number | null

const roots = ['key', 'value', 'headers', 'partition', 'offset', 'time', 'size'] as const
const operators = ['=', '!=', '<', '<=', '>', '>=', 'contains'] as const

export interface Path {
  readonly root: (typeof roots)[number]
  readonly steps: readonly Step[]
}

export type Literal =
  /**
   * Bytes are written as `0x00ff`. They are compared as bytes only with an entire key or value, and
   * as text with a field.
   */
  | { readonly type: 'string' | 'number' | 'bytes'; readonly text: string }
  | { readonly type: 'constant'; readonly text: 'true' | 'false' | 'null' }

export interface Comparison {
  readonly kind: 'compare'
  readonly path: Path
  readonly operator: (typeof operators)[number]
  readonly literal: Literal
}

export type Condition =
  | { readonly kind: 'and' | 'or'; readonly parts: readonly Condition[] }
  | { readonly kind: 'not'; readonly part: Condition }
  | { readonly kind: 'exists'; readonly path: Path }
  /** Matches text anywhere in the key, the value, or the name or value of a header. */
  | { readonly kind: 'anywhere'; readonly text: string }
  | Comparison

export class FilterError extends Error {
  override readonly name = 'FilterError'
}

/** Bounds the cost per record: this length allows a few hundred conditions at most. */
export const filterLengthMax = 2000
const depthMax = 20

const namePattern = /[\p{L}\p{N}_$@-]+/uy
const wordPattern = /[^\s()"'=!<>]+/uy
/** Phones and word processors replace straight quotes with typographic ones. */
const stringPattern = /"(?:[^"\\]|\\.)*"|'[^']*'|[“„][^“”]*[“”]|[‘‚][^‘’]*[‘’]/suy
const openingQuotePattern = /["'“„‘‚]/
/** Such a word may be a number or a list, and as text it would silently match no number. */
const commaNumberPattern = /^[+-]?\d[\d.]*,[\d,.]*$/
const operatorPattern = /==|!=|<=|>=|[=<>]|contains(?![\p{L}\p{N}_])/iuy
/**
 * Input without any of this syntax is searched for literally, so that a pasted ID needs no quotes.
 */
const filterSyntax = /^\s*["'“„‘‚]|[=<>]|\s(?:contains|exists)\b|^[\s(]*(?:key|value|headers)[.[]/i

/** A date and time separated by a space, as the record list shows them. */
const spacedTimePattern = /\d{4}-\d\d-\d\d \d\d:[^\s()]+/y
/** An error message repeats the filter in quotes only up to this length. */
const quotedLengthMax = 80

/**
 * Returns null for an empty filter, which every record matches. Times without an offset are read in
 * `timeZone`, so that a filter means the same on every node, whatever the node's own zone is.
 * Times without a date are on the day of `todayMs`.
 * @throws FilterError
 */
export function parseFilter(
  text: string,
  timeZone = 'UTC',
  todayMs = Date.now(),
): Condition | null {
  if (text.length > filterLengthMax)
    throw new FilterError(`A filter must not exceed ${filterLengthMax} characters.`)
  if (text.trim() === '') return null
  if (!filterSyntax.test(text)) return { kind: 'anywhere', text: text.trim() }
  return new Parser(text, timeZone, todayMs).parseAll()
}

/** Parses a date, a date and time, or a time of day. Returns null for other text. */
function parseTime(text: string, timeZone: string, todayMs: number): number | null {
  const isTimeOfDay = /^\d\d:/.test(text)
  const dateTime = isTimeOfDay ? `${dateAt(todayMs, timeZone).toString()}T${text}` : text
  const utcMs = parseTimestamp(dateTime, 'utc')
  const hasOffset = /[Z+-]/.test(dateTime.slice('2026-12-01'.length))
  if (utcMs === null || hasOffset) return utcMs
  return Temporal.Instant.fromEpochMilliseconds(utcMs)
    .toZonedDateTimeISO('UTC')
    .toPlainDateTime()
    .toZonedDateTime(requireTimeZone(timeZone)).epochMilliseconds
}

const dateAt = (timeMs: number, timeZone: string): Temporal.PlainDate =>
  Temporal.Instant.fromEpochMilliseconds(timeMs)
    .toZonedDateTimeISO(requireTimeZone(timeZone))
    .toPlainDate()

function requireTimeZone(timeZone: string): string {
  try {
    return Temporal.Now.zonedDateTimeISO(timeZone).timeZoneId
  } catch {
    throw new FilterError(
      `The time zone “${timeZone}” is unknown. Add an offset to the time, as in 2026-12-01T10:00+01:00.`,
    )
  }
}

/** Explains how to search for text that was taken for a condition. */
function quotingAdvice(text: string): string {
  const quoted = text.includes('"') && !text.includes("'") ? `'${text}'` : JSON.stringify(text)
  return `To search for this text itself, put it in quotes${text.length > quotedLengthMax ? '.' : `: ${quoted}`}`
}

/** Formats a path in the syntax that `parseFilter` accepts. */
export function pathText({ root, steps }: Path): string {
  const stepText = (step: Step): string =>
    typeof step !== 'string'
      ? `[${step ?? '*'}]`
      : /^[\p{L}\p{N}_$@-]+$/u.test(step)
        ? `.${step}`
        : `[${JSON.stringify(step)}]`
  return root + steps.map(stepText).join('')
}

class Parser {
  readonly #text: string
  readonly #timeZone: string
  readonly #todayMs: number
  #position = 0

  constructor(text: string, timeZone: string, todayMs: number) {
    this.#text = text
    this.#timeZone = timeZone
    this.#todayMs = todayMs
  }

  parseAll(): Condition {
    const condition = this.#parseJunction('or', 0)
    this.#skipSpace()
    if (this.#position < this.#text.length) this.#fail('"and", "or" or the end')
    return condition
  }

  #parseJunction(kind: 'and' | 'or', depth: number): Condition {
    const next = (): Condition =>
      kind === 'or' ? this.#parseJunction('and', depth) : this.#parseTerm(depth)
    const first = next()
    const parts = [first]
    while (this.#acceptKeyword(kind)) parts.push(next())
    return parts.length === 1 ? first : { kind, parts }
  }

  #parseTerm(depth: number): Condition {
    if (depth > depthMax)
      throw new FilterError(`A filter must not be nested more than ${depthMax} levels deep.`)
    if (this.#acceptKeyword('not')) return { kind: 'not', part: this.#parseTerm(depth + 1) }
    if (this.#acceptCharacter('(')) {
      const inner = this.#parseJunction('or', depth + 1)
      this.#skipSpace()
      return this.#acceptCharacter(')') ? inner : this.#fail('")"')
    }
    const text = this.#string()
    if (text !== null) return { kind: 'anywhere', text }
    const path = this.#path()
    if (this.#acceptKeyword('exists')) return { kind: 'exists', path }
    const symbol = this.#take(operatorPattern)?.toLowerCase().replace('==', '=')
    const operator =
      operators.find(each => each === symbol) ?? this.#fail(`one of ${operators.join(' ')} exists`)
    return { kind: 'compare', path, operator, literal: this.#literalFor(path, operator) }
  }

  #path(): Path {
    const start = this.#position
    // Column titles in the web console omit `value`, so a path may omit it too.
    const name = this.#text[start] === '.' ? 'value' : this.#take(namePattern)
    const root = roots.find(each => each === name)
    if (root === undefined) {
      this.#position = start
      const guess = name === null ? '' : `, such as value.${name}`
      return this.#fail(`a path that starts with ${roots.join(', ')}${guess}`)
    }
    if (root === 'headers') return { root, steps: [this.#headerName()] }
    const steps: Step[] = []
    if (root === 'key' || root === 'value')
      for (let step; (step = this.#step()) !== undefined;) steps.push(step)
    return { root, steps }
  }

  /** Header names often contain dots, and headers have no fields, so dots are part of the name. */
  #headerName(): string {
    const name = this.#acceptCharacter('.') ? this.#take(wordPattern) : this.#step()
    return typeof name === 'string' ? name : this.#fail('a header name, as in headers.trace')
  }

  #step(): Step | undefined {
    if (this.#acceptCharacter('.')) return this.#take(namePattern) ?? this.#fail('a field name')
    if (!this.#acceptCharacter('[')) return undefined
    const step = this.#acceptCharacter('*')
      ? null
      : (this.#string() ??
        Number(this.#take(/\d{1,9}/y) ?? this.#fail('an index, * or a quoted name')))
    return this.#acceptCharacter(']') ? step : this.#fail('"]"')
  }

  #literalFor({ root }: Path, operator: Comparison['operator']): Literal {
    this.#skipSpace()
    const start = this.#position
    const spacedTime = root === 'time' ? this.#take(spacedTimePattern) : null
    const literal: Literal =
      spacedTime === null ? this.#literal() : { type: 'string', text: spacedTime }
    if (literal.type === 'number') return literal
    if (root === 'key' || root === 'value' || root === 'headers') {
      const typed = this.#text.slice(start, this.#position)
      if (operator === 'contains' || !commaNumberPattern.test(typed)) return literal
      this.#position = start
      return this.#fail('a number without commas, such as 1000 or 0.5, or a quoted string')
    }
    const unit = root === 'size' ? 'bytes' : 'count'
    const number =
      root === 'time'
        ? parseTime(literal.text, this.#timeZone, this.#todayMs)
        : (parseQuantity(literal.text, { label: root, unit }).value ?? null)
    if (number !== null) return { type: 'number', text: String(number) }
    this.#position = start
    return this.#fail(root === 'time' ? 'a time such as 2026-12-01T10:00' : 'a number')
  }

  #literal(): Literal {
    const quoted = this.#string()
    if (quoted !== null) return { type: 'string', text: quoted }
    const text = this.#take(wordPattern) ?? this.#fail('a number or a quoted string')
    if (text === 'true' || text === 'false' || text === 'null') return { type: 'constant', text }
    if (/^0x(?:[\da-f]{2})+$/i.test(text)) return { type: 'bytes', text }
    return { type: isNumeral(text) ? 'number' : 'string', text }
  }

  #string(): string | null {
    const start = this.#position
    if (!openingQuotePattern.test(this.#text.charAt(start))) return null
    const quoted = this.#take(stringPattern) ?? this.#fail('a string with a closing quote')
    if (!quoted.startsWith('"')) return quoted.slice(1, -1)
    try {
      return JSON.parse(quoted) as string
    } catch {
      this.#position = start
      return this.#fail("a string with valid JSON escapes, or one in 'single quotes'")
    }
  }

  #acceptKeyword(word: string): boolean {
    this.#skipSpace()
    const start = this.#position
    if (this.#take(namePattern)?.toLowerCase() === word) return true
    this.#position = start
    return false
  }

  #acceptCharacter(symbol: string): boolean {
    if (this.#text[this.#position] !== symbol) return false
    this.#position++
    return true
  }

  #take(pattern: RegExp): string | null {
    pattern.lastIndex = this.#position
    const found = pattern.exec(this.#text)?.[0] ?? null
    this.#position += found?.length ?? 0
    return found
  }

  #skipSpace(): void {
    this.#take(/\s+/y)
  }

  #fail(expected: string): never {
    const rest = this.#text.slice(this.#position)
    const location =
      rest === ''
        ? 'at the end'
        : `at character ${this.#position + 1}, before “${rest.slice(0, 20)}”`
    throw new FilterError(
      `Invalid filter ${location}: expected ${expected}. ${quotingAdvice(this.#text.trim())}`,
    )
  }
}
