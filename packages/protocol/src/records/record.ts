/**
 * Records inside a batch. Each is: length (varint), attributes (int8, unused), timestamp delta
 * (varlong), offset delta (varint), key and value (varint length, -1 null, bytes), header count
 * (varint), headers (key as key above, never null; value as value above). Varints are zigzag.
 */
import { ProtocolError } from '../errors.ts'

/**
 * Iterates over records without allocating objects. After `next()`, the fields give the positions
 * of the record's parts in `bytes`.
 */
export class RecordCursor {
  readonly bytes: Uint8Array
  /** The size of the record without its length prefix. */
  bodyBytes = 0
  /** Relative to the batch's base timestamp. Rounded beyond ±2^53. */
  timestampDelta = 0
  offsetDelta = 0
  /** The index of the key's first byte. Its length is -1 if the key is null. */
  keyPosition = 0
  keyLength = 0
  valuePosition = 0
  valueLength = 0
  headerCount = 0
  headersPosition = 0
  #position: number
  readonly #end: number

  constructor(bytes: Uint8Array, start: number = 0, end: number = bytes.length) {
    this.bytes = bytes
    this.#position = start
    this.#end = end
  }

  get remaining(): number {
    return this.#end - this.#position
  }

  /**
   * Advances to the next record and validates its structure.
   * @throws ProtocolError if the record is malformed or extends past the end
   */
  next(): void {
    const length = this.#varint()
    const end = this.#position + length
    if (length < 0 || end > this.#end)
      throw new ProtocolError(`a record of ${length} bytes does not fit into its batch`)
    this.bodyBytes = length
    this.#position++
    this.timestampDelta = this.#varlong()
    this.offsetDelta = this.#varint()
    this.keyLength = this.#varint()
    this.keyPosition = this.#position
    this.#skip(this.keyLength, end)
    this.valueLength = this.#varint()
    this.valuePosition = this.#position
    this.#skip(this.valueLength, end)
    this.headerCount = this.#varint()
    this.headersPosition = this.#position
    // A header takes at least two bytes, its two lengths.
    if (this.headerCount < 0 || this.headerCount * 2 > end - this.#position) {
      throw new ProtocolError(`a record cannot have ${this.headerCount} headers`)
    }
    for (let header = 0; header < this.headerCount; header++) {
      const keyLength = this.#varint()
      if (keyLength < 0) throw new ProtocolError('a record header has no key')
      this.#skip(keyLength, end)
      this.#skip(this.#varint(), end)
    }
    if (this.#position !== end)
      throw new ProtocolError(
        `the fields of a record do not add up to its declared length of ${length}`,
      )
  }

  forEachHeader(
    visit: (
      keyPosition: number,
      keyLength: number,
      valuePosition: number,
      valueLength: number,
    ) => void,
  ): void {
    const after = this.#position
    this.#position = this.headersPosition
    for (let header = 0; header < this.headerCount; header++) {
      const keyLength = this.#varint()
      const keyPosition = this.#position
      this.#position += keyLength
      const valueLength = this.#varint()
      const valuePosition = this.#position
      this.#position += Math.max(valueLength, 0)
      visit(keyPosition, keyLength, valuePosition, valueLength)
    }
    this.#position = after
  }

  /** Skips `length` bytes. A length of -1 stands for null, which has none. */
  #skip(length: number, end: number): void {
    if (length < -1 || length > end - this.#position)
      throw new ProtocolError('a field extends past the end of its record')
    if (length > 0) this.#position += length
  }

  #varint(): number {
    const first = this.#position < this.#end ? this.bytes[this.#position]! : this.#throwTruncated()
    if (first < 0x80) {
      this.#position++
      return (first >>> 1) ^ -(first & 1)
    }
    let raw = 0
    for (let shift = 0; shift <= 28; shift += 7) {
      if (this.#position >= this.#end) this.#throwTruncated()
      const byte = this.bytes[this.#position++]!
      raw |= (byte & 0x7f) << shift
      if (byte < 0x80) return (raw >>> 1) ^ -(raw & 1)
    }
    throw new ProtocolError('varint is longer than five bytes')
  }

  #varlong(): number {
    let raw = 0
    let scale = 1
    for (let byteCount = 1; byteCount <= 10; byteCount++) {
      if (this.#position >= this.#end) this.#throwTruncated()
      const byte = this.bytes[this.#position++]!
      raw += (byte & 0x7f) * scale
      if (byte < 0x80)
        return (this.bytes[this.#position - byteCount]! & 1) === 0 ? raw / 2 : -(raw + 1) / 2
      scale *= 128
    }
    throw new ProtocolError('varlong is longer than ten bytes')
  }

  #throwTruncated(): never {
    throw new ProtocolError('a record is truncated')
  }
}

export const varintBytes = (value: number): number =>
  uvarintBytes(((value << 1) ^ (value >> 31)) >>> 0)

function uvarintBytes(raw: number): number {
  if (raw < 0x80) return 1
  if (raw < 0x4000) return 2
  if (raw < 0x200000) return 3
  return raw < 0x10000000 ? 4 : 5
}

export function varlongBytes(value: number): number {
  let count = 1
  for (let raw = value >= 0 ? value * 2 : -value * 2 - 1; raw >= 0x80; raw = Math.floor(raw / 128))
    count++
  return count
}
