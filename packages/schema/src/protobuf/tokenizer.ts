import { isUtf8 } from 'node:buffer'
import { schemaDepthMax, SchemaError } from '../format.ts'
import { checkTextLength, type ElementBudget, nameLengthMax } from './limits.ts'
import { unescapeBytes } from './strings.ts'

type TokenKind = 'identifier' | 'number' | 'string' | 'symbol' | 'end'

const ignoredPattern = /[ \t\r\n\f\v]+|\/\/[^\n]*/y
const identifierPattern = /[A-Za-z_]\w*/y
/** Includes trailing letters, so that `1a` is one invalid number. */
const numberLikePattern = /\.?\d[\w.]*(?:(?<=[eE])[+-]\w*)?/y
const integerPattern = /^(?:0x[\da-f]+|0[0-7]*|[1-9]\d*)$/i
const floatPattern = /^(?:(?:0|[1-9]\d*)(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?f?$/i

/** Returns null if the text is not an unsigned decimal, octal or hexadecimal integer. */
export const integerValue = (text: string): bigint | null =>
  integerPattern.test(text) ? BigInt(/^0\d/.test(text) ? `0o${text}` : text) : null

/** Reads the tokens of `.proto` files and of the text format, skipping comments. */
export class Tokenizer {
  readonly budget: ElementBudget
  readonly #text: string
  #kind: TokenKind = 'end'
  #token = ''
  #offset = 0
  #depth = 0

  constructor(text: string, budget: ElementBudget) {
    checkTextLength(text.length)
    this.budget = budget
    this.#text = text.replace(/^\uFEFF/, '')
    this.next()
  }

  is(kind: TokenKind): boolean {
    return this.#kind === kind
  }

  isAt(token: string): boolean {
    return this.#token === token
  }

  /** Returns the current token, and advances. */
  next(): string {
    const token = this.#token
    this.#offset += token.length
    this.#skipIgnored()
    const [kind, text] = this.#scan()
    if (kind !== 'string' && text.length > nameLengthMax)
      throw this.error(`the ${kind} is longer than ${nameLengthMax} characters`)
    if (kind === 'number' && !integerPattern.test(text) && !floatPattern.test(text))
      throw this.error(`${text} is not a valid number`)
    this.#kind = kind
    this.#token = text
    return token
  }

  accept(token: string): boolean {
    if (!this.isAt(token)) return false
    this.next()
    return true
  }

  expect(token: string): void {
    if (!this.accept(token)) throw this.expected(`"${token}"`)
  }

  identifier(description: string): string {
    if (!this.is('identifier')) throw this.expected(description)
    return this.next()
  }

  dottedName(description: string): string {
    let name = this.identifier(description)
    while (this.accept('.')) {
      name += `.${this.identifier(description)}`
      if (name.length > nameLengthMax)
        throw this.error(`the name is longer than ${nameLengthMax} characters`)
    }
    return name
  }

  /** Reads a name that is absolute if it starts with a dot. */
  reference(description: string): string {
    return (this.accept('.') ? '.' : '') + this.dottedName(description)
  }

  integer(description: string, min: number | bigint, max: number | bigint): bigint {
    const sign = min < 0 && this.accept('-') ? -1n : 1n
    const magnitude = integerValue(this.#token)
    if (magnitude === null || sign * magnitude < min || sign * magnitude > max)
      throw this.expected(`${description} from ${min} to ${max}`)
    this.next()
    return sign * magnitude
  }

  /** Adjacent string literals are concatenated. */
  bytes(): Buffer {
    if (!this.is('string')) throw this.expected('a string')
    const parts: Buffer[] = []
    while (this.is('string')) {
      const part = unescapeBytes(this.#token.slice(1, -1))
      if (part === null) throw this.error('the string has an invalid escape sequence')
      if (parts.push(part) > 1) this.budget.spend()
      this.next()
    }
    return Buffer.concat(parts)
  }

  string(): string {
    const bytes = this.bytes()
    if (!isUtf8(bytes)) throw this.error('the string is not valid UTF-8')
    return bytes.toString()
  }

  /** Reads one or more items, separated by commas. */
  list<T>(readItem: () => T): T[] {
    const items = [readItem()]
    while (this.accept(',')) items.push(readItem())
    return items
  }

  nested<T>(read: () => T): T {
    if (++this.#depth > schemaDepthMax)
      throw this.error(`the schema is nested more than ${schemaDepthMax} deep`)
    const result = read()
    this.#depth--
    return result
  }

  expected(description: string): SchemaError {
    const token = this.#token.slice(0, 40)
    const quoted = this.is('string') ? token : JSON.stringify(token)
    return this.error(
      `expected ${description} but found ${this.is('end') ? 'the end of the file' : quoted}`,
    )
  }

  error(problem: string): SchemaError {
    const before = this.#text.slice(0, this.#offset)
    const line = before.replace(/[^\n]+/g, '').length + 1
    const column = before.length - before.lastIndexOf('\n')
    return new SchemaError(`line ${line}, column ${column}: ${problem}`)
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#offset
    return pattern.exec(this.#text)?.[0]
  }

  #skipIgnored(): void {
    for (;;) {
      const ignored = this.#match(ignoredPattern)
      if (ignored !== undefined) this.#offset += ignored.length
      else if (this.#text.startsWith('/*', this.#offset)) {
        const end = this.#text.indexOf('*/', this.#offset + 2)
        if (end < 0) throw this.error('the comment is not terminated')
        this.#offset = end + 2
      } else return
    }
  }

  #scan(): [TokenKind, string] {
    const first = this.#text[this.#offset]
    if (first === undefined) return ['end', '']
    if (first === '"' || first === "'") return ['string', this.#scanString(first)]
    const identifier = this.#match(identifierPattern)
    if (identifier !== undefined) return ['identifier', identifier]
    const number = this.#match(numberLikePattern)
    return number === undefined ? ['symbol', first] : ['number', number]
  }

  #scanString(quote: string): string {
    const text = this.#text
    for (let end = this.#offset + 1; end < text.length && text[end] !== '\n'; end++) {
      if (text[end] === quote) return text.slice(this.#offset, end + 1)
      if (text[end] === '\\') end++
    }
    throw this.error('the string is not terminated')
  }
}
