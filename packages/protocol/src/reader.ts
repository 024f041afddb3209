import { type Uuid, zeroUuid } from '@trimaran/common'
import { ProtocolError } from './errors.ts'
import { decodeName } from './recent-names.ts'

/**
 * Maximum array elements per request, across all nesting levels. Decoding, handling and encoding an
 * element takes a few microseconds of CPU time. Real requests list the partitions that one broker
 * leads or one group reads, typically tens of thousands. See also `request-limits.ts`.
 */
export const requestElementsMax = 128 * 1024
/**
 * Maximum array elements per response. It is higher because clients choose their servers, and 1
 * million partitions with 3 replicas need 7 million.
 */
export const responseElementsMax = 64 * 1024 * 1024

export const shortStringBytesMax = 0x7fff

/** Returns true if the text can be encoded in a message version that is not flexible. */
export const fitsShortString = (text: string): boolean =>
  text.length * 3 <= shortStringBytesMax || Buffer.byteLength(text) <= shortStringBytesMax

/** Only strings that start this early are cached, so a long list cannot evict all the others. */
const cachedNamesEnd = 128

const int64HighMin = -(2 ** 21)
const int64HighMax = 2 ** 21
const safeMax = Number.MAX_SAFE_INTEGER

/**
 * Reads Kafka's primitive types from `[offset, end)` of `bytes`. Every length is checked against
 * the remaining input before any allocation. `bytes` and `records` are views of the input, so copy
 * them to retain them.
 *
 * Invariant: offset <= position <= end <= bytes.length
 * @throws ProtocolError from every method, if the input is truncated or malformed
 */
export class Reader {
  position: number
  #end: number
  #elementsLeft: number
  #tagsLeft: number
  #longestStringBytes = 0
  readonly #buffer: Buffer

  constructor(
    bytes: Uint8Array,
    offset: number = 0,
    end: number = bytes.length,
    elementsMax: number = requestElementsMax,
    tagsMax: number = end,
  ) {
    this.#buffer = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    this.position = offset
    this.#end = Math.min(end, bytes.length)
    this.#elementsLeft = elementsMax
    this.#tagsLeft = tagsMax
  }

  /** The encoded length of the longest string that has been read. */
  get longestStringBytes(): number {
    return this.#longestStringBytes
  }

  get remaining(): number {
    return this.#end - this.position
  }

  boolean(): boolean {
    return this.int8() !== 0
  }

  int8(): number {
    const position = this.#consume(1)
    return (this.#buffer[position]! << 24) >> 24
  }

  int16(): number {
    const position = this.#consume(2)
    const b = this.#buffer
    return (((b[position]! << 8) | b[position + 1]!) << 16) >> 16
  }

  uint16(): number {
    return this.int16() & 0xffff
  }

  int32(): number {
    const position = this.#consume(4)
    const b = this.#buffer
    return (
      (b[position]! << 24) | (b[position + 1]! << 16) | (b[position + 2]! << 8) | b[position + 3]!
    )
  }

  uint32(): number {
    return this.int32() >>> 0
  }

  /**
   * Reads an integer within ±(2^53 - 1), which is enough for offsets, epochs, ids and timestamps.
   */
  int64(): number {
    const position = this.#consume(8)
    const b = this.#buffer
    const high =
      (b[position]! << 24) | (b[position + 1]! << 16) | (b[position + 2]! << 8) | b[position + 3]!
    const low =
      ((b[position + 4]! << 24) |
        (b[position + 5]! << 16) |
        (b[position + 6]! << 8) |
        b[position + 7]!) >>>
      0
    // As in `int64At`, a small value stays an integer for V8.
    if (high === low >> 31) return low | 0
    const value = high * 4294967296 + low
    if (high >= int64HighMax || high < int64HighMin || value < -safeMax) {
      throw new ProtocolError(`int64 ${high}·2^32 + ${low} is out of the range of ±2^53`)
    }
    return value
  }

  /** Clamps values to ±2^53, for fields in which the maximum int64 means "unbounded". */
  saturatedInt64(): number {
    const high = this.int32()
    const value = high * 4294967296 + this.uint32()
    return Math.max(-safeMax, Math.min(safeMax, value))
  }

  float64(): number {
    return this.#buffer.readDoubleBE(this.#consume(8))
  }

  /** Reads up to five bytes. Overlong encodings are accepted, as in Kafka. */
  uvarint(): number {
    const b = this.#buffer
    const first = b[this.#consume(1)]!
    if (first < 0x80) return first
    let value = first & 0x7f
    for (let shift = 7; shift <= 28; shift += 7) {
      const byte = b[this.#consume(1)]!
      value |= (byte & 0x7f) << shift
      if (byte < 0x80) return value >>> 0
    }
    throw new ProtocolError('varint is longer than five bytes')
  }

  /** Reads a zigzag varint, the encoding used in records. */
  varint(): number {
    const raw = this.uvarint()
    return (raw >>> 1) ^ -(raw & 1)
  }

  /**
   * Reads a 64-bit zigzag varint of up to ten bytes. It must be within ±2^52, since twice the value
   * must be exact.
   */
  varlong(): number {
    let raw = 0
    let scale = 1
    for (let byteCount = 1; byteCount <= 10; byteCount++) {
      const byte = this.#buffer[this.#consume(1)]!
      raw += (byte & 0x7f) * scale
      scale *= 128
      if (byte >= 0x80) continue
      if (raw > safeMax) throw new ProtocolError('varlong is out of the range of ±2^52')
      return raw % 2 === 0 ? raw / 2 : -(raw + 1) / 2
    }
    throw new ProtocolError('varlong is longer than ten bytes')
  }

  uuid(): Uuid {
    const position = this.#consume(16)
    const b = this.#buffer
    for (let index = position; index < position + 16; index++) {
      if (b[index] !== 0) return b.toString('base64url', position, position + 16)
    }
    return zeroUuid
  }

  string(): string {
    return this.#shortText(this.#notNull(this.int16()))
  }

  nullableString(): string | null {
    const length = this.int16()
    return length < 0 ? null : this.#shortText(length)
  }

  compactString(): string {
    return this.#text(this.#notNull(this.uvarint() - 1))
  }

  compactNullableString(): string | null {
    const length = this.uvarint() - 1
    return length < 0 ? null : this.#text(length)
  }

  bytes(): Uint8Array {
    return this.view(this.#notNull(this.int32()))
  }

  nullableBytes(): Uint8Array | null {
    const length = this.int32()
    return length < 0 ? null : this.view(length)
  }

  compactBytes(): Uint8Array {
    return this.view(this.#notNull(this.uvarint() - 1))
  }

  compactNullableBytes(): Uint8Array | null {
    const length = this.uvarint() - 1
    return length < 0 ? null : this.view(length)
  }

  /** Returns a view of the next `lengthBytes` of the input, without copying. */
  view(lengthBytes: number): Uint8Array {
    const position = this.#consume(lengthBytes)
    return new Uint8Array(this.#buffer.buffer, this.#buffer.byteOffset + position, lengthBytes)
  }

  /**
   * Reads the length of an array whose elements take at least `elementBytesMin` (≥ 1) each. This
   * bounds memory use by the size of the input.
   */
  arrayLength(elementBytesMin: number): number {
    return this.#elements(this.#notNull(this.int32()), elementBytesMin)
  }

  /** Like `arrayLength`, but returns -1 for null. As in Kafka, any negative length means null. */
  nullableArrayLength(elementBytesMin: number): number {
    const count = this.int32()
    return count < 0 ? -1 : this.#elements(count, elementBytesMin)
  }

  compactArrayLength(elementBytesMin: number): number {
    return this.#elements(this.#notNull(this.uvarint() - 1), elementBytesMin)
  }

  compactNullableArrayLength(elementBytesMin: number): number {
    const count = this.uvarint() - 1
    return count < 0 ? -1 : this.#elements(count, elementBytesMin)
  }

  /** Reads the number of fields in a tagged field section. */
  tagCount(): number {
    const count = this.uvarint()
    if (count > this.remaining) this.#throwTruncated(count)
    this.#tagsLeft -= count
    if (this.#tagsLeft < 0) throw new ProtocolError('the message holds too many tagged fields')
    return count
  }

  /** Skips a tagged field section (KIP-482) that has no known tags. */
  skipTags(): void {
    for (let count = this.tagCount(); count > 0; count--) {
      this.uvarint()
      this.#consume(this.uvarint())
    }
  }

  /** Starts a tagged field, limiting reads to its declared size. Pass the result to `closeTag`. */
  openTag(): number {
    const outerEnd = this.#end
    const size = this.uvarint()
    if (size > this.remaining) this.#throwTruncated(size)
    this.#end = this.position + size
    return outerEnd
  }

  /** Ends the tagged field, skipping any unread bytes that a newer version added. */
  closeTag(outerEnd: number): void {
    this.position = this.#end
    this.#end = outerEnd
  }

  #text(lengthBytes: number): string {
    const position = this.#consume(lengthBytes)
    if (lengthBytes > this.#longestStringBytes) this.#longestStringBytes = lengthBytes
    if (lengthBytes === 0) return ''
    const end = position + lengthBytes
    return position < cachedNamesEnd
      ? decodeName(this.#buffer, position, end)
      : this.#buffer.toString('utf8', position, end)
  }

  /**
   * Each invalid byte becomes a replacement character of three bytes. A string that outgrows its
   * 16-bit length in this way could not be echoed in a response.
   */
  #shortText(lengthBytes: number): string {
    const text = this.#text(lengthBytes)
    if (!fitsShortString(text)) throw new ProtocolError('a long string is not valid UTF-8')
    return text
  }

  #notNull(length: number): number {
    if (length < 0) throw new ProtocolError('a non-nullable field is null')
    return length
  }

  #elements(count: number, elementBytesMin: number): number {
    if (count * elementBytesMin > this.remaining) {
      throw new ProtocolError(
        `an array of ${count} elements, but only ${this.remaining} bytes remain`,
      )
    }
    this.#elementsLeft -= count
    if (this.#elementsLeft < 0) throw new ProtocolError('the message holds too many array elements')
    return count
  }

  /** Moves past the next `count` bytes and returns their position. Throws if there are fewer. */
  #consume(count: number): number {
    const position = this.position
    if (count > this.#end - position) this.#throwTruncated(count)
    this.position = position + count
    return position
  }

  #throwTruncated(count: number): never {
    throw new ProtocolError(`${count} bytes expected, but only ${this.remaining} remain`)
  }
}
