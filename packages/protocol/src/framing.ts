import { disown, freeBuffer, markOwned } from '@trimaran/common'
import { int32At } from './big-endian.ts'

const sizeBytes = 4
/** Maximum response size. A fetch requests at most 50 MiB, and may get one additional batch. */
export const responseBytesMax = 256 * 1024 * 1024

/**
 * A frame is preallocated only after this much of it has arrived, including its size field. The
 * value is the size of one TLS record.
 */
const preallocateAfterBytes = 16 * 1024
/**
 * A complete frame up to this size can share a buffer with others. Its own buffer would cost a
 * native allocation, and work for the garbage collector.
 */
const pooledFrameBytesMax = 2 * 1024
/**
 * A frame that waits for a disk or a quota retains its whole buffer, which no budget accounts for.
 * Node's own pool is therefore too large: it has 64 KiB in recent versions.
 */
const poolBytes = 2 * pooledFrameBytesMax
let pool: Buffer | null = null
let poolUsedBytes = 0

function allocateFromPool(size: number): Buffer {
  if (pool === null || poolUsedBytes + size > poolBytes) {
    pool = Buffer.allocUnsafeSlow(poolBytes)
    poolUsedBytes = 0
  }
  poolUsedBytes += size
  return pool.subarray(poolUsedBytes - size, poolUsedBytes)
}

/**
 * The first bytes of a secured inter-node link (see handshake.ts in the transport package). As the
 * size prefix of a Kafka request they would mean 1.3 GiB.
 */
export const securedPreface = 'TRMN'

export const tlsOnPlaintextMessage = 'a TLS handshake on a plaintext listener'

/**
 * The input is not a Kafka frame, so the connection must be closed. `message` gives the reason for
 * the server log.
 */
export class FramingError extends Error {
  override readonly name = 'FramingError'
  readonly frameBytes: number

  constructor(message: string, frameBytes: number) {
    super(message)
    this.frameBytes = frameBytes
  }
}

/**
 * Splits a byte stream into frames: a four-byte size, then that many bytes. Chunks are buffered as
 * received, and a frame within one chunk is a view of that chunk. Nothing is allocated based on the
 * declared size unless `reserve` allows it.
 */
export class FrameReader {
  readonly #frameBytesMax: number
  readonly #limitKey: string
  readonly #reserve: ((missingBytes: number) => boolean) | undefined
  /** The preallocated current frame. Its bytes precede those of `#chunks`. */
  #frame: Buffer | null = null
  #chunks: Buffer[] = []
  #bufferedBytes = 0
  /** Size of the frame that is being received; −1 while the size itself is not complete. */
  #frameBytes = -1

  /**
   * `limitKey` is the config key that sets the limit, for use in error messages. `reserve` returns
   * whether memory may be allocated for the part of a frame that has not arrived yet.
   */
  constructor(
    frameBytesMax = responseBytesMax,
    limitKey = 'socket.request.max.bytes',
    reserve?: (missingBytes: number) => boolean,
  ) {
    this.#reserve = reserve
    this.#limitKey = limitKey
    this.#frameBytesMax = frameBytesMax
  }

  get bufferedBytes(): number {
    return this.#bufferedBytes
  }

  /**
   * The chunk must not be modified afterwards. If it is marked as owned, it is freed once it has
   * been copied into a frame.
   */
  add(chunk: Buffer): void {
    const rest = this.#fillFrame(chunk)
    if (rest === null) freeBuffer(chunk)
    else this.#chunks.push(rest)
  }

  /**
   * Adds bytes whose memory the caller reuses. They are copied, unless they were read into
   * `readTarget`. `isShortLived` may be set if no view of the frame outlives its request.
   */
  addBorrowed(bytes: Buffer, isShortLived = false): void {
    if (isShortLived && this.#isOneSmallFrame(bytes)) {
      this.#frameBytes = this.#bufferedBytes = bytes.length - sizeBytes
      this.#frame = allocateFromPool(this.#frameBytes)
      bytes.copy(this.#frame, 0, sizeBytes)
      return
    }
    const rest = this.#fillFrame(bytes)
    if (rest === null) return
    // A slice of Node's buffer pool would retain more memory than the caller accounts for.
    const chunk = Buffer.allocUnsafeSlow(rest.length)
    chunk.set(rest)
    this.#chunks.push(markOwned(chunk))
  }

  #isOneSmallFrame(bytes: Buffer): boolean {
    const size = bytes.length - sizeBytes
    if (this.#frameBytes >= 0 || this.#bufferedBytes > 0) return false
    const isSmall = size > 0 && size <= Math.min(pooledFrameBytesMax, this.#frameBytesMax)
    return isSmall && int32At(bytes, 0) === size
  }

  /** Returns the missing part of a preallocated frame, or null if there is none. */
  readTarget(): Buffer | null {
    if (this.#frame === null || this.#bufferedBytes >= this.#frameBytes) return null
    return this.#frame.subarray(this.#bufferedBytes)
  }

  /** Counts the input as buffered, and returns the part that no preallocated frame has taken. */
  #fillFrame(input: Buffer): Buffer | null {
    const bytes = this.#frame === null ? this.#preallocate(input) : input
    const frame = this.#frame
    const position = this.#bufferedBytes
    this.#bufferedBytes += bytes.length
    if (frame === null || position >= frame.length) return bytes
    if (bytes.buffer === frame.buffer) return null
    const copiedBytes = bytes.copy(frame, position)
    return copiedBytes === bytes.length ? null : bytes.subarray(copiedBytes)
  }

  /**
   * Allocates the current frame if `input` leaves it incomplete and `reserve` allows it. Returns
   * `input`, without the size field if that was consumed.
   */
  #preallocate(input: Buffer): Buffer {
    const startsFrame = this.#frameBytes < 0 && this.#bufferedBytes === 0
    const arrivedBytes = this.#bufferedBytes + input.length - (startsFrame ? sizeBytes : 0)
    if (sizeBytes + arrivedBytes < preallocateAfterBytes) return input
    const size = startsFrame ? input.readInt32BE(0) : this.#frameBytes
    // `next` reports an invalid size.
    if (size <= arrivedBytes || size > this.#frameBytesMax) return input
    if (this.#reserve?.(size - arrivedBytes) !== true) return input
    this.#frameBytes = size
    this.#frame = Buffer.allocUnsafeSlow(size)
    let position = 0
    for (const chunk of this.#chunks.splice(0)) {
      position += chunk.copy(this.#frame, position)
      freeBuffer(chunk)
    }
    return startsFrame ? input.subarray(sizeBytes) : input
  }

  /** Returns the next complete frame without its size, or null. Throws FramingError. */
  next(): Buffer | null {
    if (this.#frameBytes < 0) {
      if (this.#bufferedBytes < sizeBytes) return null
      const head = this.#take(sizeBytes)
      const size = head.readInt32BE(0)
      if (size <= 0 || size > this.#frameBytesMax) {
        throw new FramingError(this.#describe(head, size), size)
      }
      this.#frameBytes = size
    }
    if (this.#bufferedBytes < this.#frameBytes) return null
    const frame = this.#take(this.#frameBytes)
    this.#frameBytes = -1
    return frame
  }

  /** Returns the unconsumed chunks after the last frame. The reader must not be used afterwards. */
  takeRest(): readonly Buffer[] {
    this.#bufferedBytes = 0
    return this.#chunks.splice(0)
  }

  #take(count: number): Buffer {
    this.#bufferedBytes -= count
    const preallocated = this.#frame
    if (preallocated !== null) {
      this.#frame = null
      return markOwned(preallocated)
    }
    const first = this.#chunks[0] as Buffer
    // The result is a view of the chunk, so neither it nor the rest may be freed.
    if (first.length >= count) disown(first)
    if (first.length > count) {
      this.#chunks[0] = first.subarray(count)
      return first.subarray(0, count)
    }
    if (first.length === count) {
      this.#chunks.shift()
      return first
    }
    const parts: Buffer[] = []
    let missing = count
    let used = 0
    while (missing > 0) {
      const chunk = this.#chunks[used] as Buffer
      if (chunk.length > missing) {
        parts.push(chunk.subarray(0, missing))
        this.#chunks[used] = chunk.subarray(missing)
        missing = 0
      } else {
        parts.push(chunk)
        missing -= chunk.length
        used++
      }
    }
    const consumed = this.#chunks.splice(0, used)
    const frame = Buffer.concat(parts, count)
    for (const chunk of consumed) freeBuffer(chunk)
    return markOwned(frame)
  }

  #describe(head: Buffer, size: number): string {
    if (head[0] === 0x16 && head[1] === 3) return tlsOnPlaintextMessage
    if (httpMethods.has(head.toString('latin1'))) return 'an HTTP request on a Kafka listener'
    if (head.toString('latin1') === securedPreface)
      return 'an inter-node handshake that is late, or on a listener for clients'
    if (size <= 0) return `a request of ${size} bytes`
    return `a request of ${size} bytes; ${this.#limitKey} is ${this.#frameBytesMax}`
  }
}

const httpMethods = new Set([
  'GET ',
  'POST',
  'PUT ',
  'HEAD',
  'OPTI',
  'DELE',
  'PATC',
  'CONN',
  'PRI ',
])
