import { freeBuffer } from '@trimaran/common'

/** Most messages between nodes fit into a buffer of this size, which comes from Node's own pool. */
const firstBufferBytes = 256
/** From this size, passing the bytes as a separate piece is cheaper than copying them. */
const separatePieceBytesMin = 1024
/** Up to this length, a loop is faster than Buffer's native calls to measure and write text. */
const shortTextLengthMax = 48
const continuationBit = 0x80
/** The low part of a 64-bit zigzag varint: four bytes of seven bits, one of which is the sign. */
const lowRange = 2 ** 27

/**
 * Writes protobuf into a list of pieces. Large `bytes` fields become pieces of their own without
 * being copied, so the caller must not modify them until they are sent. Everything else goes into
 * one buffer. A message's length prefix is inserted once it is known, by shifting the bytes after
 * it.
 */
export class ProtoWriter {
  #buffer: Buffer = Buffer.allocUnsafe(firstBufferBytes)
  #position = 0
  /** The callers' large `bytes` values, and the position of each in `#buffer`. */
  readonly #inserted: Uint8Array[] = []
  readonly #insertedAt: number[] = []
  #insertedBytes = 0
  /**
   * For each open message, its start position and the total size of the inserted pieces before it.
   */
  readonly #starts: number[] = []
  readonly #insertedBytesBefore: number[] = []

  uint32(value: number): this {
    this.#ensureCapacity(5)
    this.#varint(value >>> 0)
    return this
  }

  /** Writes a safe integer as a zigzag varint. */
  sint64(value: number): this {
    this.#ensureCapacity(10)
    const sign = value < 0 ? 1 : 0
    const magnitude = value < 0 ? -value - 1 : value
    const low = (magnitude % lowRange) * 2 + sign
    const high = Math.floor(magnitude / lowRange)
    if (high === 0) {
      this.#varint(low)
      return this
    }
    for (let shift = 0; shift < 28; shift += 7)
      this.#buffer[this.#position++] = (low >>> shift) | continuationBit
    this.#varint(high)
    return this
  }

  bool(value: boolean): this {
    return this.uint32(value ? 1 : 0)
  }

  string(value: string): this {
    if (this.#shortAscii(value)) return this
    const sizeBytes = Buffer.byteLength(value, 'utf8')
    this.uint32(sizeBytes)
    this.#ensureCapacity(sizeBytes)
    this.#buffer.write(value, this.#position, sizeBytes === value.length ? 'latin1' : 'utf8')
    this.#position += sizeBytes
    return this
  }

  bytes(value: Uint8Array): this {
    this.uint32(value.length)
    return this.raw(value)
  }

  /** Writes the bytes without a length prefix. */
  raw(value: Uint8Array): this {
    if (value.length >= separatePieceBytesMin) {
      this.#inserted.push(value)
      this.#insertedAt.push(this.#position)
      this.#insertedBytes += value.length
      return this
    }
    this.#ensureCapacity(value.length)
    this.#buffer.set(value, this.#position)
    this.#position += value.length
    return this
  }

  /** Like `raw`, for a lent view. One that is copied is freed here, as it would be once sent. */
  consume(view: Uint8Array): void {
    this.raw(view)
    if (view.length < separatePieceBytesMin) freeBuffer(view)
  }

  /** Opens a nested message. `ldelim` inserts its length here. */
  fork(): this {
    this.#starts.push(this.#position)
    this.#insertedBytesBefore.push(this.#insertedBytes)
    return this
  }

  /** Closes the message opened last. */
  ldelim(): this {
    const start = this.#starts.pop() as number
    const insertedBytes = this.#insertedBytes - (this.#insertedBytesBefore.pop() as number)
    const length = this.#position - start + insertedBytes
    const prefixBytes = varintBytes(length)
    this.#ensureCapacity(prefixBytes)
    const end = this.#position
    this.#buffer.copyWithin(start + prefixBytes, start, end)
    this.#position = start
    this.#varint(length)
    this.#position = end + prefixBytes
    if (insertedBytes === 0) return this
    for (let last = this.#insertedAt.length - 1; last >= 0; last--) {
      // A piece exactly at the start precedes the message, because inside a message every piece
      // follows a length.
      if ((this.#insertedAt[last] as number) <= start) break
      this.#insertedAt[last] = (this.#insertedAt[last] as number) + prefixBytes
    }
    return this
  }

  /** Returns everything that was written, in order. The writer must not be used afterwards. */
  pieces(): readonly Uint8Array[] {
    if (this.#inserted.length === 0) return [this.#buffer.subarray(0, this.#position)]
    const pieces: Uint8Array[] = []
    let from = 0
    this.#inserted.forEach((piece, index) => {
      const to = this.#insertedAt[index] as number
      if (to > from) pieces.push(this.#buffer.subarray(from, to))
      pieces.push(piece)
      from = to
    })
    if (this.#position > from) pieces.push(this.#buffer.subarray(from, this.#position))
    return pieces
  }

  /** Returns false, having written nothing, unless the text is short and ASCII. */
  #shortAscii(value: string): boolean {
    const { length } = value
    if (!(length <= shortTextLengthMax)) return false
    this.#ensureCapacity(1 + length)
    const buffer = this.#buffer
    const start = this.#position + 1
    for (let index = 0; index < length; index++) {
      const code = value.charCodeAt(index)
      if (code >= 0x80) return false
      buffer[start + index] = code
    }
    buffer[this.#position] = length
    this.#position = start + length
    return true
  }

  #varint(value: number): void {
    let rest = value
    while (rest >= continuationBit) {
      this.#buffer[this.#position++] = (rest & 0x7f) | continuationBit
      rest >>>= 7
    }
    this.#buffer[this.#position++] = rest
  }

  #ensureCapacity(count: number): void {
    const needed = this.#position + count
    if (needed <= this.#buffer.length) return
    const larger = Buffer.allocUnsafe(Math.max(needed, this.#buffer.length * 2))
    this.#buffer.copy(larger, 0, 0, this.#position)
    this.#buffer = larger
  }
}

function varintBytes(value: number): number {
  let count = 1
  for (let rest = value; rest >= continuationBit; rest >>>= 7) count++
  return count
}
