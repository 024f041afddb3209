/**
 * Lossless JSON. `JSON.parse` rounds 64-bit integers and moves numeric keys first, and either would
 * change a schema's stored text and therefore its GUID.
 */
import { schemaDepthMax, SchemaError } from './format.ts'
import { LimitCounter } from './limit-counter.ts'

/**
 * Limits the number of objects and arrays, each of which takes up to 1 KB once loaded. A realistic
 * schema of 1 MB has fewer than 60,000.
 */
const containersMax = 100_000

/** Returns the counter that a schema shares with its references. */
export const createContainerCounter = (): LimitCounter =>
  new LimitCounter(
    containersMax,
    `the schema and its references have more than ${containersMax} JSON objects and arrays`,
  )

/** A number as it was written. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }
}

export type JsonValue = null | boolean | string | JsonNumber | JsonValue[] | JsonObject
export type JsonObject = Map<string, JsonValue>

interface ParseOptions {
  /** Accept line and block comments, as Avro does. */
  readonly allowsComments?: boolean
  /** The maximum nesting of arrays and objects. Defaults to `schemaDepthMax`. */
  readonly depthMax?: number
  /** Limits the number of objects and arrays, which is unlimited by default. */
  readonly containers?: LimitCounter
}

interface PrintOptions {
  /** Sort keys by UTF-16 code unit. */
  readonly sortsKeys?: boolean
  /** Spaces per level. By default the text is compact. */
  readonly indent?: number
}

const numberToken = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const escapeToken = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y
const lineComment = /\/\/[^\r\n]*/y

/** False for a quote, a backslash, a control character, and the NaN after the end of a text. */
const isLiteralInString = (code: number): boolean => code >= 0x20 && code !== 0x22 && code !== 0x5c

class JsonParser {
  readonly #text: string
  readonly #allowsComments: boolean
  readonly #depthMax: number
  readonly #containers: LimitCounter | undefined
  #position = 0

  constructor(text: string, options: ParseOptions) {
    this.#text = text.startsWith('\uFEFF') ? text.slice(1) : text
    this.#allowsComments = options.allowsComments ?? false
    this.#depthMax = options.depthMax ?? schemaDepthMax
    this.#containers = options.containers
  }

  parse(): JsonValue {
    const value = this.#value(0)
    if (this.#peek() !== undefined) throw this.#expected('the end of the text')
    return value
  }

  #value(depth: number): JsonValue {
    const first = this.#peek()
    if (first === '"') return this.#string()
    if (first === '{' || first === '[') {
      if (depth >= this.#depthMax) {
        throw this.#error(`it is nested more than ${this.#depthMax} levels deep`)
      }
      this.#containers?.spend()
      this.#position++
      return first === '{' ? this.#object(depth + 1) : this.#array(depth + 1)
    }
    const digits = this.#match(numberToken)
    if (digits !== null) return new JsonNumber(digits)
    if (this.#accept('true')) return true
    if (this.#accept('false')) return false
    if (this.#accept('null')) return null
    throw this.#expected('a value')
  }

  #object(depth: number): JsonObject {
    const object: JsonObject = new Map()
    if (this.#accept('}')) return object
    do {
      if (this.#peek() !== '"') throw this.#expected('a key in double quotes')
      const key = this.#string()
      if (!this.#accept(':')) throw this.#expected("':'")
      object.set(key, this.#value(depth))
    } while (this.#accept(','))
    if (!this.#accept('}')) throw this.#expected("',' or '}'")
    return object
  }

  #array(depth: number): JsonValue[] {
    const array: JsonValue[] = []
    if (this.#accept(']')) return array
    do array.push(this.#value(depth))
    while (this.#accept(','))
    if (!this.#accept(']')) throw this.#expected("',' or ']'")
    return array
  }

  #string(): string {
    const text = this.#text
    const start = this.#position
    let hasEscapes = false
    for (let at = start + 1; ; at = this.#position) {
      while (isLiteralInString(text.charCodeAt(at))) at++
      this.#position = at
      const character = text[at]
      if (character === '"') break
      if (character === undefined) throw this.#expected('a closing quote')
      if (character < ' ') throw this.#error('a control character in a string must be escaped')
      if (this.#match(escapeToken) === null) throw this.#error('unknown escape sequence')
      hasEscapes = true
    }
    const end = ++this.#position
    return hasEscapes ? String(JSON.parse(text.slice(start, end))) : text.slice(start + 1, end - 1)
  }

  /** Skips whitespace and comments, and returns the next character. */
  #peek(): string | undefined {
    for (;;) {
      const next = this.#text[this.#position]
      if (next === ' ' || next === '\n' || next === '\r' || next === '\t') this.#position++
      else if (next !== '/' || !this.#allowsComments || !this.#skipComment()) return next
    }
  }

  #skipComment(): boolean {
    if (!this.#text.startsWith('/*', this.#position)) return this.#match(lineComment) !== null
    const end = this.#text.indexOf('*/', this.#position + 2)
    if (end < 0) throw this.#error('unterminated comment')
    this.#position = end + 2
    return true
  }

  #accept(token: string): boolean {
    if (this.#peek() !== token[0]) return false
    if (token.length > 1 && !this.#text.startsWith(token, this.#position)) return false
    this.#position += token.length
    return true
  }

  #match(token: RegExp): string | null {
    token.lastIndex = this.#position
    if (!token.test(this.#text)) return null
    return this.#text.slice(this.#position, (this.#position = token.lastIndex))
  }

  #expected(expectation: string): SchemaError {
    const next = this.#text[this.#position]
    const found = next === undefined ? 'the end of the text' : JSON.stringify(next)
    return this.#error(`expected ${expectation} but found ${found}`)
  }

  #error(problem: string): SchemaError {
    const lines = this.#text.slice(0, this.#position).split(/\r\n?|\n/)
    const column = (lines.at(-1)?.length ?? 0) + 1
    return new SchemaError(`invalid JSON at line ${lines.length}, column ${column}: ${problem}`)
  }
}

/** Accepts a BOM. A duplicate key keeps its first position and its last value, as in Jackson. */
export function parseJson(text: string, options: ParseOptions = {}): JsonValue {
  return new JsonParser(text, options).parse()
}

/** Prints in the layout of `JSON.stringify`. */
export function printJson(value: JsonValue, options: PrintOptions = {}): string {
  const indent = ' '.repeat(options.indent ?? 0)
  const colon = indent === '' ? ':' : ': '
  const print = (item: JsonValue, newline: string): string => {
    if (item instanceof JsonNumber) return item.text
    if (item === null || typeof item !== 'object') return JSON.stringify(item)
    const inner = newline + indent
    const join = (parts: string[]): string =>
      parts.length === 0 ? '' : inner + parts.join(`,${inner}`) + newline
    if (Array.isArray(item)) return `[${join(item.map(element => print(element, inner)))}]`
    const entries = [...item]
    if (options.sortsKeys === true) entries.sort(([a], [b]) => (a < b ? -1 : 1))
    const members = entries.map(
      ([key, member]) => JSON.stringify(key) + colon + print(member, inner),
    )
    return `{${join(members)}}`
  }
  return print(value, indent === '' ? '' : '\n')
}
