/** The bytes of a key, value or header, with lazy decoding. */
import { isUtf8 } from 'node:buffer'
import { formatSize } from '@trimaran/diagnostics/format'
import { parseWithRawNumbers } from '@trimaran/common/raw-numbers'

export type Format = 'json' | 'text' | 'binary' | 'avro' | 'protobuf' | 'kafka'

/** The result of decoding with a schema. If `json` is null, `problem` explains why. */
export interface Decoded {
  readonly format: Format
  readonly json: string | null
  /** The schema's display name, such as "schema 7". */
  readonly schema: string | null
  readonly problem: string | null
}

/**
 * The largest key or value that is parsed. Parsed JSON uses up to 30 times the size of its text,
 * and the console worker's heap is small. This is about twice Kafka's default message size limit.
 */
export const parsedBytesMax = 2_000_000
/** Reviving and stringifying a tree are recursive, so its depth is limited. */
const depthMax = 500
const backslash = 0x5c
const jsonStart = /^\s*["[{]/
/**
 * Control characters that indicate binary data even in valid UTF-8. ESC is excluded, since logs
 * contain color codes.
 */
// oxlint-disable-next-line no-control-regex
const binaryCharacters = /[\0-\x08\x0e-\x1a]/

export class Content {
  readonly bytes: Buffer
  readonly #decode: (() => Decoded) | null
  #decoded: Decoded | undefined
  #text: string | undefined
  #unescaped: string | undefined
  #tree: { readonly value: unknown } | undefined
  #treeWithRawNumbers: { readonly value: unknown } | undefined
  /**
   * The reason why a filter could not search the fields. Null if it could, or if no filter tried.
   */
  searchError: string | null = null

  /** `decode` is provided if the bytes have a schema. */
  constructor(bytes: Buffer, decode: (() => Decoded) | null = null) {
    this.bytes = bytes
    this.#decode = decode
  }

  get decoded(): Decoded | null {
    return this.#decode === null ? null : (this.#decoded ??= this.#decode())
  }

  /**
   * The JSON decoded with a schema, or else the bytes as UTF-8, truncated if they are very large.
   */
  get text(): string {
    return (this.#text ??= this.decoded?.json ?? this.bytes.toString('utf8', 0, parsedBytesMax))
  }

  /**
   * The value used when a filter compares the entire content: a JSON string without its quotes, or
   * else the text.
   */
  get comparisonText(): string {
    this.searchError ??= this.decoded?.problem ?? null
    const tree = this.text.startsWith('"') ? this.#parseTree() : undefined
    return typeof tree === 'string' ? tree : this.text
  }

  get format(): Format {
    if (this.decoded !== null) return this.decoded.format
    if (this.#parseTree() !== undefined) return 'json'
    return isUtf8(this.bytes) && !binaryCharacters.test(this.text) ? 'text' : 'binary'
  }

  /** True if the content contains `text`. `bytes` must be `text` encoded as UTF-8. */
  includes(text: string, bytes: Buffer): boolean {
    if (this.#decode !== null && this.decoded?.json != null) return this.text.includes(text)
    if (this.bytes.includes(bytes)) return true
    this.searchError ??= this.decoded?.problem ?? null
    // Many JSON encoders escape non-ASCII characters, and some escape the slash. So if the content
    // has escapes, also search it with the unnecessary ones removed.
    if (!this.bytes.includes(backslash)) return false
    const tree = this.#parseTree()
    this.#unescaped ??= tree === undefined ? '' : JSON.stringify(tree)
    return this.#unescaped.includes(JSON.stringify(text).slice(1, -1))
  }

  /** A cheap check without parsing: returns false if no field can contain these bytes. */
  mayContain(bytes: Buffer): boolean {
    return this.#decode !== null || this.bytes.includes(bytes) || this.bytes.includes(backslash)
  }

  /**
   * Returns the parsed JSON, or undefined if the content has no fields. With `exactNumbers`,
   * numbers keep their original digits, which is slower (see `parseWithRawNumbers`).
   */
  tree(exactNumbers: boolean): unknown {
    const tree = this.#parseTree()
    if (tree === undefined) this.searchError = this.decoded?.problem ?? this.#sizeError
    if (tree === undefined || !exactNumbers) return tree
    return (this.#treeWithRawNumbers ??= { value: parseWithRawNumbers(this.text) }).value
  }

  get #sizeError(): string | null {
    return this.bytes.length > parsedBytesMax
      ? `Fields are parsed only in values of up to ${formatSize(parsedBytesMax)}.`
      : null
  }

  #parseTree(): unknown {
    return (this.#tree ??= { value: this.#sizeError === null ? parsedJson(this.text) : undefined })
      .value
  }
}

function parsedJson(text: string): unknown {
  if (!jsonStart.test(text) || isTooDeep(text)) return undefined
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

function isTooDeep(text: string): boolean {
  if (text.length < 2 * depthMax) return false
  let depth = 0
  let isQuoted = false
  for (let at = 0; at < text.length && depth <= depthMax; at++) {
    const character = text[at]
    if (character === '\\') at++
    else if (character === '"') isQuoted = !isQuoted
    else if (isQuoted) continue
    else if (character === '[' || character === '{') depth++
    else if (character === ']' || character === '}') depth--
  }
  return depth > depthMax
}
