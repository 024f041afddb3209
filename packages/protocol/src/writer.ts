import { assert, AssertionError, isBytes, requireBytes, type ResponsePart } from '@trimaran/common'
import { setInt16, setInt32, setInt64 } from './big-endian.ts'

/**
 * Most requests and responses without records fit in this size, which is allocated from Node's
 * buffer pool.
 */
const firstChunkBytesDefault = 512
/**
 * The chunk size doubles up to this limit. Smaller chunks would mean more buffers per write, and
 * larger ones would waste memory.
 */
const chunkBytesMax = 64 * 1024
/**
 * Byte arrays of at least this size are passed by reference as separate chunks, which is cheaper
 * than copying.
 */
export const passThroughBytesMin = 1024

/**
 * Maximum length of a string with an int16 prefix, as used in headers and non-flexible versions.
 */
const int16Max = 0x7fff
/** Up to this length, a loop is faster than Buffer's native calls to measure and write text. */
const shortTextLengthMax = 48
/** Zigzag encoding doubles the value, which must remain a safe integer. */
const varlongMax = 2 ** 52 - 1

/**
 * Writes Kafka's primitive types into a list of chunks. Nothing is copied when it grows, and large
 * `bytes` and `records` become chunks themselves: the caller must leave them unchanged until the
 * chunks are sent.
 */
export class Writer {
  #chunks: ResponsePart[] = []
  #chunksBytes = 0
  #buffer: Buffer
  /** `#buffer[#start, #position)` is written and not yet in `#chunks`. */
  #start = 0
  #position = 0

  constructor(firstChunkBytes: number = firstChunkBytesDefault) {
    this.#buffer = Buffer.allocUnsafe(firstChunkBytes)
  }

  get sizeBytes(): number {
    return this.#chunksBytes + this.#position - this.#start
  }

  boolean(value: boolean): void {
    this.int8(value ? 1 : 0)
  }

  int8(value: number): void {
    const position = this.#reserve(1)
    this.#buffer[position] = value
  }

  int16(value: number): void {
    const position = this.#reserve(2)
    setInt16(this.#buffer, position, value)
  }

  uint16(value: number): void {
    this.int16(value)
  }

  int32(value: number): void {
    const position = this.#reserve(4)
    setInt32(this.#buffer, position, value)
  }

  uint32(value: number): void {
    this.int32(value)
  }

  /** Writes an integer within ±2^53. */
  int64(value: number): void {
    const position = this.#reserve(8)
    setInt64(this.#buffer, position, value)
  }

  /** Writes ±2^53 as the maximum or minimum int64. */
  saturatedInt64(value: number): void {
    if (Math.abs(value) < Number.MAX_SAFE_INTEGER) return this.int64(value)
    this.int32(value > 0 ? 0x7fffffff : -0x80000000)
    this.int32(value > 0 ? -1 : 0)
  }

  float64(value: number): void {
    const position = this.#reserve(8)
    this.#buffer.writeDoubleBE(value, position)
  }

  uvarint(value: number): void {
    let position = this.#reserve(5)
    const b = this.#buffer
    let rest = value >>> 0
    while (rest >= 0x80) {
      b[position++] = (rest & 0x7f) | 0x80
      rest >>>= 7
    }
    b[position++] = rest
    this.#position = position
  }

  varint(value: number): void {
    this.uvarint((value << 1) ^ (value >> 31))
  }

  /**
   * Writes a 64-bit zigzag varint. `value` is within ±2^52, since twice the value must be exact.
   */
  varlong(value: number): void {
    if (!(Math.abs(value) <= varlongMax))
      throw new AssertionError(`varlong ${value} is out of range`)
    let rest = value >= 0 ? value * 2 : -value * 2 - 1
    while (rest >= 0x80) {
      this.int8((rest % 128) | 0x80)
      rest = Math.floor(rest / 128)
    }
    this.int8(rest)
  }

  uuid(value: string): void {
    const position = this.#reserve(16)
    if (!setUuid(this.#buffer, position, value))
      throw new AssertionError(`a uuid must be 22 characters of base64url, not "${value}"`)
  }

  string(value: string): void {
    if (this.#shortAscii(value, 2, value.length)) return
    const size = textBytes(value)
    if (size > int16Max)
      throw new AssertionError(
        `a string of ${size} bytes is too long for this version of the message`,
      )
    this.int16(size)
    this.#text(value, size)
  }

  nullableString(value: string | null): void {
    if (value === null) this.int16(-1)
    else this.string(value)
  }

  compactString(value: string): void {
    if (this.#shortAscii(value, 1, value.length + 1)) return
    const size = textBytes(value)
    this.uvarint(size + 1)
    this.#text(value, size)
  }

  compactNullableString(value: string | null): void {
    if (value === null) this.uvarint(0)
    else this.compactString(value)
  }

  bytes(value: ResponsePart): void {
    this.int32(value.length)
    this.raw(value)
  }

  nullableBytes(value: ResponsePart | null): void {
    if (value === null) this.int32(-1)
    else this.bytes(value)
  }

  compactBytes(value: ResponsePart): void {
    this.uvarint(value.length + 1)
    this.raw(value)
  }

  compactNullableBytes(value: ResponsePart | null): void {
    if (value === null) this.uvarint(0)
    else this.compactBytes(value)
  }

  /** Writes the length prefix of an array; -1 is null. */
  arrayLength(count: number): void {
    this.int32(count)
  }

  compactArrayLength(count: number): void {
    this.uvarint(count + 1)
  }

  /** Writes the bytes without a length prefix. */
  raw(value: ResponsePart): void {
    if (value.length >= passThroughBytesMin || !isBytes(value)) {
      this.#flush()
      this.#chunks.push(value)
      this.#chunksBytes += value.length
    } else {
      const position = this.#reserve(value.length)
      this.#buffer.set(value, position)
    }
  }

  /**
   * Writes one tagged field (KIP-482). The caller must first write the field count, then the fields
   * in ascending tag order.
   */
  taggedField(tag: number, content: Writer): void {
    this.uvarint(tag)
    this.uvarint(content.sizeBytes)
    for (const chunk of content.finish()) this.raw(chunk)
  }

  /** Returns the written chunks in order. The writer must not be used afterwards. */
  finish(): readonly Uint8Array[] {
    this.#flush()
    return requireBytes(this.#chunks)
  }

  /**
   * Like `finish`, but fills in the frame size. The caller must have written an int32 placeholder
   * first. Only a frame may contain file regions. The writer can then write another frame.
   */
  finishFrame(): readonly ResponsePart[] {
    const { sizeBytes } = this
    const parts = this.#takeParts()
    const first = parts[0]
    assert(first !== undefined && isBytes(first), 'a frame must start with its size')
    setInt32(first, 0, sizeBytes - 4)
    return parts
  }

  /** Drops the output since the last frame. */
  discard(): void {
    if (this.#chunks.length > 0) this.#chunks = []
    this.#chunksBytes = 0
    this.#position = this.#start
  }

  #takeParts(): readonly ResponsePart[] {
    if (this.#chunks.length === 0) return [this.takeBytes()]
    this.#flush()
    const parts = this.#chunks
    this.discard()
    return parts
  }

  /**
   * Returns the output as a single array of exactly its size, so that no larger buffer is retained.
   */
  finishAsBytes(): Uint8Array {
    const result = new Uint8Array(this.sizeBytes)
    let position = 0
    for (const chunk of this.finish()) {
      result.set(chunk, position)
      position += chunk.length
    }
    return result
  }

  /**
   * Removes and returns the output so far, and the writer stays usable. This saves an allocation
   * per message, but the result may be a view, which retains a whole chunk.
   */
  takeBytes(): Uint8Array {
    const start = this.#start
    if (this.#chunks.length === 0) {
      this.#start = this.#position
      return this.#buffer.subarray(start, this.#position)
    }
    const bytes = this.finishAsBytes()
    this.#chunks = []
    this.#chunksBytes = 0
    return bytes
  }

  /** Returns false, having written nothing, unless the text is short and ASCII. */
  #shortAscii(value: string, prefixBytes: 1 | 2, prefix: number): boolean {
    const { length } = value
    const buffer = this.#buffer
    const start = this.#position + prefixBytes
    if (!(length <= shortTextLengthMax) || start + length > buffer.length) return false
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index)
      if (code >= 0x80) return false
      buffer[start + index] = code
    }
    buffer[this.#position] = 0
    buffer[start - 1] = prefix
    this.#position = start + length
    return true
  }

  #text(value: string, sizeBytes: number): void {
    if (sizeBytes === 0) return
    const position = this.#reserve(sizeBytes)
    if (sizeBytes === value.length) this.#buffer.write(value, position, sizeBytes, 'latin1')
    else this.#buffer.write(value, position, sizeBytes, 'utf8')
  }

  #flush(): void {
    if (this.#position === this.#start) return
    this.#chunks.push(this.#buffer.subarray(this.#start, this.#position))
    this.#chunksBytes += this.#position - this.#start
    this.#start = this.#position
  }

  /** Returns the position of `count` free bytes in `#buffer`. */
  #reserve(count: number): number {
    let position = this.#position
    if (position + count > this.#buffer.length) {
      this.#flush()
      const size = Math.max(count, Math.min(this.#buffer.length * 2, chunkBytesMax))
      this.#buffer = Buffer.allocUnsafe(size)
      this.#start = 0
      position = 0
    }
    this.#position = position + count
    return position
  }
}

const sharedDigits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789'
/** The value of each digit of either base64 alphabet by its character code, or else −1. */
const digitValues = new Int8Array(128).fill(-1)
for (const digits of [`${sharedDigits}-_`, `${sharedDigits}+/`])
  for (let value = 0; value < 64; value++) digitValues[digits.charCodeAt(value)] = value

/** Returns false if the text is not a UUID. The loop is faster than Buffer's native decoder. */
function setUuid(bytes: Uint8Array, start: number, text: string): boolean {
  if (text.length !== 22) return false
  let position = start
  let bits = 0
  let bitCount = 0
  for (let index = 0; index < 22; index++) {
    const digit = digitValues[text.charCodeAt(index)] ?? -1
    if (digit < 0) return false
    bits = (bits << 6) | digit
    bitCount += 6
    if (bitCount >= 8) bytes[position++] = bits >> (bitCount -= 8)
  }
  return true
}

function textBytes(value: string): number {
  return Buffer.byteLength(value, 'utf8')
}
