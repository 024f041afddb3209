/**
 * Decompresses gzip and zstd with one reusable decoder and buffer. The node:zlib functions allocate
 * a stream per call and a buffer per 16 KiB, which takes three times as long as the decoding. The
 * only synchronous alternative is their internal handle. It is undocumented, so it is used only on
 * known Node versions.
 */
import zlib from 'node:zlib'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import { OutputTooLargeError } from '../errors.ts'
import { checkContentSize, zstdFrames } from './zstd-frames.ts'

/**
 * True if the internal handle may be used on this Node version. A call that does not match its
 * signature would abort the process.
 */
export const canUseZlibHandle = canUsePrivateApi('zlib-handle')

interface Engine {
  readonly errored: Error | null
  /** After a write: the remaining output and input bytes. */
  readonly _writeState: Uint32Array
  readonly _handle: {
    writeSync(
      flush: number,
      input: Uint8Array,
      inputOffset: number,
      inputBytes: number,
      output: Uint8Array,
      outputOffset: number,
      outputBytes: number,
    ): void
  }
  reset(): void
  close(): void
}

/** The size of the reusable output buffer. Most clients limit a batch to 1 MB. */
const scratchBytes = 1024 * 1024
const growthFactor = 4
const zstdSingleSegmentBit = 0x20
let scratch: Uint8Array | undefined
/**
 * A larger buffer is reused until it is garbage collected, so that each large batch need not
 * allocate its own.
 */
let largeBuffer: WeakRef<Uint8Array> | undefined

const allocate = (sizeBytes: number): Uint8Array =>
  new Uint8Array(Buffer.allocUnsafeSlow(sizeBytes).buffer)

/** Returns a buffer of `sizeBytes` or more that begins with the bytes of `full`. */
function grow(full: Uint8Array, sizeBytes: number): Uint8Array {
  let grown = largeBuffer?.deref()
  if (grown === undefined || grown.length < sizeBytes) {
    grown = allocate(sizeBytes)
    largeBuffer = new WeakRef(grown)
  }
  grown.set(full)
  return grown
}

export class ZlibDecoder {
  readonly #isZstd: boolean
  readonly #create: () => NodeJS.EventEmitter
  #engine: Engine | null = null

  constructor(codec: 'gzip' | 'zstd', create: () => NodeJS.EventEmitter) {
    this.#isZstd = codec === 'zstd'
    this.#create = create
  }

  /**
   * The result is valid until the next call of any decoder.
   * @throws OutputTooLargeError, or the error of node:zlib
   */
  decode(compressed: Uint8Array, maxBytes: number): Uint8Array {
    // Errors are read from `errored`. Without a listener, the error event would crash the process.
    const engine = (this.#engine ??= this.#create().on('error', () => {}) as unknown as Engine)
    try {
      return this.#decode(engine, compressed, maxBytes)
    } catch (error) {
      this.#engine = null
      engine.close()
      throw error
    }
  }

  #decode(engine: Engine, compressed: Uint8Array, maxBytes: number): Uint8Array {
    const finish = this.#isZstd ? zlib.constants.ZSTD_e_end : zlib.constants.Z_FINISH
    let output = (scratch ??= allocate(scratchBytes))
    let size = 0
    let position = 0
    /** Returns true if the output is full. */
    const write = (flush: number, inputBytes: number): boolean => {
      const freeBytes = Math.min(output.length, maxBytes + 1) - size
      engine._handle.writeSync(flush, compressed, position, inputBytes, output, size, freeBytes)
      if (engine.errored !== null) throw engine.errored
      size += freeBytes - engine._writeState[0]!
      position += inputBytes - engine._writeState[1]!
      if (size > maxBytes) throw new OutputTooLargeError(maxBytes)
      return size === output.length
    }
    const decodeUpTo = (end: number): void => {
      // A zstd frame is complete once its input is consumed, and another write would start the next
      // frame.
      while (write(finish, end - position)) {
        output = grow(output, Math.min(size * growthFactor, maxBytes + 1))
        if (this.#isZstd && position === end) break
      }
      engine.reset()
    }
    if (!this.#isZstd) decodeUpTo(compressed.length)
    else
      for (const frame of zstdFrames(compressed)) {
        const sizeBefore = size
        position = frame.start
        // Given an entire frame in one write, zstd allows matches beyond the window, which
        // streaming consumers cannot decode. Writing the first byte separately forces streaming
        // mode.
        if (!(compressed[position + 4]! & zstdSingleSegmentBit))
          write(zlib.constants.ZSTD_e_continue, 1)
        decodeUpTo(frame.end)
        checkContentSize(frame, size - sizeBefore)
      }
    return output.subarray(0, size)
  }
}
