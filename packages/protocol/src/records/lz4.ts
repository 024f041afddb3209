/**
 * An LZ4 frame decoder. The native binding is not used, because it cannot limit the output size
 * before allocating. Checksums are not verified here: lz4-header.ts does that at produce time, and
 * the batch's CRC-32C covers stored data.
 */
import { OutputTooLargeError, ProtocolError } from '../errors.ts'
import {
  blockBytesMaxOf,
  flagBlockChecksum,
  flagContentSize,
  flagDictionary,
  flagIndependentBlocks,
  frameMagic,
  uint32Le,
} from './lz4-header.ts'

/** Initial output size as a multiple of the input size. The buffer doubles as needed. */
const initialSizeRatio = 4
/** Copies up to this long are cheaper byte by byte. */
const shortCopyBytes = 32
const matchBytesMin = 4

/** Largest buffer retained for reuse after a transient decode: four times a typical batch. */
const scratchBytesMax = 1024 * 1024
let scratch: Uint8Array = new Uint8Array(0)

/** Output so far: `bytes[0, size)`; grows by doubling, never beyond `maxBytes`. */
class Output {
  bytes: Uint8Array
  size = 0
  readonly #maxBytes: number
  readonly #isTransient: boolean

  constructor(initialBytes: number, maxBytes: number, isTransient: boolean) {
    this.#maxBytes = maxBytes
    this.#isTransient = isTransient
    this.bytes =
      isTransient && scratch.length > 0
        ? scratch.subarray(0, maxBytes)
        : new Uint8Array(Math.min(initialBytes, maxBytes))
  }

  /** Ensures capacity for `count` more bytes, preserving the first `size`. */
  reserve(size: number, count: number): Uint8Array {
    const needed = size + count
    if (needed <= this.bytes.length) return this.bytes
    if (needed > this.#maxBytes) throw new OutputTooLargeError(this.#maxBytes)
    const grown = new Uint8Array(Math.min(this.#maxBytes, Math.max(needed, this.bytes.length * 2)))
    grown.set(this.bytes.subarray(0, size))
    this.bytes = grown
    return grown
  }

  content(): Uint8Array {
    const { length } = this.bytes
    if (this.#isTransient && length > scratch.length && length <= scratchBytesMax)
      scratch = this.bytes
    return this.bytes.subarray(0, this.size)
  }
}

/**
 * Decompresses one frame. With `isTransient`, the result is in a reused buffer, and is valid only
 * until the next call.
 * @throws OutputTooLargeError if the content exceeds `maxBytes`
 * @throws ProtocolError if the input is not a frame
 */
export function decompressLz4Frame(
  frame: Uint8Array,
  maxBytes: number,
  isTransient = false,
): Uint8Array {
  if (frame.length < 7 || uint32Le(frame, 0) !== frameMagic)
    throw new ProtocolError('lz4: the data does not start with an LZ4 frame header')
  const flags = frame[4]!
  if (flags >>> 6 !== 1) throw new ProtocolError('lz4: unknown version of the frame')
  if (flags & flagDictionary) throw new ProtocolError('lz4: dictionaries are not supported')
  const blockTrailerBytes = flags & flagBlockChecksum ? 4 : 0
  let position = flags & flagContentSize ? 15 : 7
  const output = new Output(frame.length * initialSizeRatio, maxBytes, isTransient)
  for (;;) {
    if (position + 4 > frame.length) throw new ProtocolError('lz4: the frame is truncated')
    const sizeField = uint32Le(frame, position)
    position += 4
    if (sizeField === 0) return output.content()
    const isUncompressed = sizeField >= 0x80000000
    const size = isUncompressed ? sizeField - 0x80000000 : sizeField
    if (position + size > frame.length) throw new ProtocolError('lz4: the block is truncated')
    const blockStart = output.size
    const windowStart = flags & flagIndependentBlocks ? blockStart : 0
    if (isUncompressed) copyUncompressedBlock(frame, position, size, output)
    else decompressBlock(frame, position, position + size, output, windowStart)
    if (output.size - blockStart > blockBytesMaxOf(frame))
      throw new ProtocolError('lz4: a decompressed block is larger than its frame allows')
    position += size + blockTrailerBytes
  }
}

function copyUncompressedBlock(
  frame: Uint8Array,
  position: number,
  size: number,
  output: Output,
): void {
  output.reserve(output.size, size).set(frame.subarray(position, position + size), output.size)
  output.size += size
}

/**
 * Decodes the LZ4 block format: sequences of literals and matches, the last with literals only.
 * This is the hot path, so it is a single loop over local variables.
 */
function decompressBlock(
  bytes: Uint8Array,
  start: number,
  end: number,
  output: Output,
  windowStart: number,
): void {
  let target = output.bytes
  let to = output.size
  let position = start
  while (position < end) {
    const token = bytes[position++]!
    let literalCount = token >>> 4
    if (literalCount === 15) {
      for (let more = 255; more === 255;) {
        if (position >= end) throw new ProtocolError('lz4: the length is truncated')
        more = bytes[position++]!
        literalCount += more
      }
    }
    if (position + literalCount > end) throw new ProtocolError('lz4: the literals are truncated')
    if (to + literalCount > target.length) target = output.reserve(to, literalCount)
    if (literalCount <= shortCopyBytes) {
      for (const stop = position + literalCount; position < stop;) target[to++] = bytes[position++]!
    } else {
      target.set(bytes.subarray(position, position + literalCount), to)
      to += literalCount
      position += literalCount
    }
    if (position === end) break
    if (position + 2 > end) throw new ProtocolError('lz4: the match is truncated')
    const distance = bytes[position]! | (bytes[position + 1]! << 8)
    position += 2
    let matchCount = (token & 15) + matchBytesMin
    if (matchCount === 15 + matchBytesMin) {
      for (let more = 255; more === 255;) {
        if (position >= end) throw new ProtocolError('lz4: the length is truncated')
        more = bytes[position++]!
        matchCount += more
      }
    }
    if (distance === 0 || distance > to - windowStart)
      throw new ProtocolError('lz4: match before the start')
    if (to + matchCount > target.length) target = output.reserve(to, matchCount)
    let from = to - distance
    if (distance >= matchCount && matchCount > shortCopyBytes) {
      target.copyWithin(to, from, from + matchCount)
      to += matchCount
    } else {
      // Copy byte by byte, because the source and destination may overlap.
      for (const stop = to + matchCount; to < stop;) target[to++] = target[from++]!
    }
  }
  output.size = to
}
