/**
 * Validates UTF-8 JSON and returns values as bytes. `JSON.parse` would round large numbers, and any
 * parser that builds the values can need fifty times the memory of the text.
 */

/** Bounds the recursion. Jackson, which Confluent's proxy uses, has the same limit. */
const depthMax = 1000

const [quote, backslash, comma, colon] = [0x22, 0x5c, 0x2c, 0x3a]
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d]
const end = -1
const literals = ['true', 'false', 'null']

const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39
const isSpace = (byte: number): boolean =>
  byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09

/** The message is a lowercase clause. */
export class JsonSyntaxError extends Error {
  override readonly name = 'JsonSyntaxError'
}

export class JsonScanner {
  readonly #bytes: Buffer
  readonly #frequentNames: readonly string[]
  #at = 0
  /** How many bytes compaction has removed from the current value. */
  #removedBytes = 0
  /** The start of the bytes that have yet to be moved over the removed ones. */
  #unmovedAt = 0

  /**
   * `bytes` must be valid UTF-8, and may start with a BOM. The scanner overwrites them. It matches
   * the ASCII `frequentNames` without decoding, which costs more than scanning a small record.
   */
  constructor(bytes: Buffer, frequentNames: readonly string[] = []) {
    this.#frequentNames = frequentNames
    this.#bytes = bytes
    if (bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf) this.#at = 3
  }

  /** Returns false if the next value is not an object. `onField` must read the field's value. */
  object(onField: (name: string) => void): boolean {
    if (!this.#accept(openBrace)) return false
    if (this.#accept(closeBrace)) return true
    do {
      if (this.#peek() !== quote) throw this.#expected('a name in double quotes')
      const name = this.#name()
      if (!this.#accept(colon)) throw this.#expected("':'")
      onField(name)
    } while (this.#accept(comma))
    if (!this.#accept(closeBrace)) throw this.#expected("',' or '}'")
    return true
  }

  /** Returns false if the next value is not an array. `onItem` must read the item. */
  array(onItem: () => void): boolean {
    if (!this.#accept(openBracket)) return false
    if (this.#accept(closeBracket)) return true
    do onItem()
    while (this.#accept(comma))
    if (!this.#accept(closeBracket)) throw this.#expected("',' or ']'")
    return true
  }

  /**
   * Returns the next value without whitespace or needless escapes, so that a key has the same bytes
   * and partition whichever library wrote it. Numbers stay as written. JSON's null gives null.
   */
  value(): Buffer | null {
    const first = this.#peek()
    const start = this.#at
    this.#value(0)
    this.#remove(this.#at, this.#at)
    const valueEnd = this.#at - this.#removedBytes
    this.#removedBytes = 0
    return first === 0x6e ? null : this.#bytes.subarray(start, valueEnd)
  }

  finish(): void {
    if (this.#peek() !== end) throw this.#expected('the end of the body')
  }

  #name(): string {
    const start = this.#at
    this.#string()
    for (const name of this.#frequentNames)
      if (name.length === this.#at - start - 2 && this.#hasText(start + 1, name)) return name
    const text = this.#bytes.toString('utf8', start + 1, this.#at - 1)
    return text.includes('\\') ? (JSON.parse(`"${text}"`) as string) : text
  }

  #hasText(start: number, ascii: string): boolean {
    for (let index = 0; index < ascii.length; index++)
      if (this.#bytes[start + index] !== ascii.charCodeAt(index)) return false
    return true
  }

  #value(depth: number): void {
    const first = this.#peekInValue()
    if (first === quote) this.#compactString()
    else if (first === openBrace) this.#container(closeBrace, depth + 1)
    else if (first === openBracket) this.#container(closeBracket, depth + 1)
    else if (first === 0x2d || isDigit(first)) this.#number()
    else this.#literal()
  }

  #container(close: number, depth: number): void {
    if (depth > depthMax) throw this.#error(`it is nested more than ${depthMax} levels deep`)
    this.#at++
    if (this.#peekInValue() !== close)
      for (;;) {
        if (close === closeBrace) {
          if (this.#peekInValue() !== quote) throw this.#expected('a name in double quotes')
          this.#compactString()
          if (this.#peekInValue() !== colon) throw this.#expected("':'")
          this.#at++
        }
        this.#value(depth)
        const next = this.#peekInValue()
        if (next === close) break
        if (next !== comma) throw this.#expected(`',' or '${String.fromCharCode(close)}'`)
        this.#at++
      }
    this.#at++
  }

  #compactString(): void {
    const start = this.#at
    if (!this.#string()) return
    // The shortest form is never longer than the original.
    const text = JSON.stringify(JSON.parse(this.#bytes.toString('utf8', start, this.#at)))
    this.#remove(start + this.#bytes.write(text, start), this.#at)
  }

  /** Returns whether the string has an escape that may have a shorter form. */
  #string(): boolean {
    const bytes = this.#bytes
    let mayShrink = false
    for (let at = this.#at + 1; ;) {
      const byte = bytes[at++] ?? end
      if (byte > quote ? byte !== backslash : byte >= 0x20 && byte !== quote) continue
      this.#at = at
      if (byte === quote) return mayShrink
      this.#at--
      if (byte === end) throw this.#expected('a closing quote')
      if (byte !== backslash) throw this.#error('a control character in a string must be escaped')
      const kind = String.fromCharCode(bytes[at++] ?? 0)
      if (
        kind === '/' ||
        (kind === 'u' && /^[\da-f]{4}$/i.test(bytes.toString('latin1', at, at + 4)))
      )
        mayShrink = true
      else if (!'"\\bfnrt'.includes(kind)) throw this.#error('unknown escape sequence')
    }
  }

  #number(): void {
    if (this.#current() === 0x2d) this.#at++
    if (this.#current() === 0x30) this.#at++
    else this.#digits()
    if (this.#current() === 0x2e) {
      this.#at++
      this.#digits()
    }
    if (this.#current() !== 0x65 && this.#current() !== 0x45) return
    const sign = this.#bytes[++this.#at]
    if (sign === 0x2b || sign === 0x2d) this.#at++
    this.#digits()
  }

  #digits(): void {
    let at = this.#at
    while (isDigit(this.#bytes[at] ?? end)) at++
    if (at === this.#at) throw this.#expected('a digit')
    this.#at = at
  }

  #literal(): void {
    const literal = literals.find(each => this.#hasText(this.#at, each))
    if (literal === undefined) throw this.#expected('a value')
    this.#at += literal.length
  }

  #current(): number {
    return this.#bytes[this.#at] ?? end
  }

  /** Skips whitespace, and returns the next byte. */
  #peek(): number {
    for (; ; this.#at++) {
      const byte = this.#current()
      if (byte > 0x20 || !isSpace(byte)) return byte
    }
  }

  /** Like `#peek`, but removes the whitespace from the current value. */
  #peekInValue(): number {
    const start = this.#at
    const next = this.#peek()
    if (this.#at > start) this.#remove(start, this.#at)
    return next
  }

  #remove(from: number, to: number): void {
    if (this.#removedBytes > 0)
      this.#bytes.copyWithin(this.#unmovedAt - this.#removedBytes, this.#unmovedAt, from)
    this.#removedBytes += to - from
    this.#unmovedAt = to
  }

  #accept(byte: number): boolean {
    if (this.#peek() !== byte) return false
    this.#at++
    return true
  }

  #expected(expectation: string): JsonSyntaxError {
    const [next] = this.#bytes.toString('utf8', this.#at, this.#at + 4)
    const found = next === undefined ? 'the end of the body' : JSON.stringify(next)
    return this.#error(`expected ${expectation} but found ${found}`)
  }

  #error(problem: string): JsonSyntaxError {
    return new JsonSyntaxError(`invalid JSON at byte ${this.#at}: ${problem}`)
  }
}
