/** The bytes of a key, a value or a header, and what they mean. Each step of decoding is taken when first needed. */
import { isUtf8 } from 'node:buffer'
import { sizeText } from '@trimaran/diagnostics/words'
import { parseWithDigits } from './digits.ts'

export type Format = 'json' | 'text' | 'binary' | 'avro' | 'protobuf' | 'kafka'

/** What a schema has made of some bytes. Without `json`, `problem` says why there is none. */
export interface Decoded {
  readonly format: Format
  readonly json: string | null
  /** The schema's name for people, such as "schema 7". */
  readonly schema: string | null
  readonly problem: string | null
}

/** A schema, or bytes under a schema, cannot be read. The message continues a sentence. */
export class DecodeError extends Error {
  override readonly name = 'DecodeError'
}

/** A tree takes up to 30 times the bytes of its text, and the worker's heap is small. Kafka's default allows 1 MiB. */
export const parsedBytesMax = 2_000_000
/** Reviving and printing a tree recurse. */
const depthMax = 500
const backslash = 0x5c
const beginsLikeJson = /^\s*["[{]/
/** Valid UTF-8 with these is a number or a framing. ESC is left out, since logs have colours. */
// oxlint-disable-next-line no-control-regex
const binarySigns = /[\0-\x08\x0e-\x1a]/

export class Content {
  readonly bytes: Buffer
  readonly #decode: (() => Decoded) | null
  #decoded: Decoded | undefined
  #text: string | undefined
  #unescaped: string | undefined
  #tree: { readonly value: unknown } | undefined
  #treeWithDigits: { readonly value: unknown } | undefined
  /** Why a filter could not look into the fields, if one has tried. */
  unsearched: string | null = null

  /** `decode` is given for bytes that have a schema. */
  constructor(bytes: Buffer, decode: (() => Decoded) | null = null) {
    this.bytes = bytes
    this.#decode = decode
  }

  get decoded(): Decoded | null {
    return this.#decode === null ? null : (this.#decoded ??= this.#decode())
  }

  /** The JSON that a schema gives, or else the bytes as UTF-8, of which a huge value gives only the beginning. */
  get text(): string {
    return (this.#text ??= this.decoded?.json ?? this.bytes.toString('utf8', 0, parsedBytesMax))
  }

  /** What a comparison with the whole sees: a JSON string without its quotes, and anything else as its text. */
  get whole(): string {
    const tree = this.text.startsWith('"') ? this.#parsed() : undefined
    return typeof tree === 'string' ? tree : this.text
  }

  get format(): Format {
    if (this.decoded !== null) return this.decoded.format
    if (this.#parsed() !== undefined) return 'json'
    return isUtf8(this.bytes) && !binarySigns.test(this.text) ? 'text' : 'binary'
  }

  /** `bytes` are those of `text`. */
  includes(text: string, bytes: Buffer): boolean {
    if (this.#decode !== null && this.decoded?.json != null) return this.text.includes(text)
    if (this.bytes.includes(bytes)) return true
    // Many writers of JSON escape all that is not ASCII, and some escape the slash.
    if (!this.bytes.includes(backslash)) return false
    const tree = this.#parsed()
    this.#unescaped ??= tree === undefined ? '' : JSON.stringify(tree)
    return this.#unescaped.includes(JSON.stringify(text).slice(1, -1))
  }

  /** Returns false if no field can have these bytes, which is known without parsing. */
  mayHave(bytes: Buffer): boolean {
    return this.#decode !== null || this.bytes.includes(bytes) || this.bytes.includes(backslash)
  }

  /** Returns undefined for what has no fields. */
  tree(withDigits: boolean): unknown {
    const tree = this.#parsed()
    if (tree === undefined) this.unsearched = this.decoded?.problem ?? this.#tooLarge
    if (tree === undefined || !withDigits) return tree
    return (this.#treeWithDigits ??= { value: parseWithDigits(this.text) }).value
  }

  get #tooLarge(): string | null {
    return this.bytes.length > parsedBytesMax
      ? `Fields are read in values of up to ${sizeText(parsedBytesMax)}.`
      : null
  }

  #parsed(): unknown {
    return (this.#tree ??= { value: this.#tooLarge === null ? parsedJson(this.text) : undefined })
      .value
  }
}

function parsedJson(text: string): unknown {
  if (!beginsLikeJson.test(text) || isTooDeep(text)) return undefined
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
    const sign = text[at]
    if (sign === '\\') at++
    else if (sign === '"') isQuoted = !isQuoted
    else if (isQuoted) continue
    else if (sign === '[' || sign === '{') depth++
    else if (sign === ']' || sign === '}') depth--
  }
  return depth > depthMax
}
