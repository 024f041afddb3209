/**
 * Checks the framing of zstd data (RFC 8878, section 3.1), so that validation does not depend on
 * the runtime. Not all of them report a truncated frame, and libzstd checks different limits
 * depending on whether the content fits its output buffer.
 */
import { ProtocolError } from '../errors.ts'

/**
 * Kafka's clients use a window of 2^27 bytes at level 22. The decoder touches only as much of the
 * window as it outputs, which the caller limits; the rest is only address space.
 */
export const zstdWindowLogMax = 27

const frameMagic = 0xfd2fb528
/** The low four bits may have any value. */
const skippableMagic = 0x184d2a50
const flagSingleSegment = 0x20
const flagChecksum = 0x04
const dictionaryIdWidths = [0, 1, 2, 4]
const blockBytesMax = 128 * 1024
const runLengthBlock = 1

export interface ZstdFrame {
  readonly start: number
  readonly end: number
  /** The decompressed size, if the header declares it. */
  readonly contentBytes: number | null
}

/**
 * Yields the frames that have content. It reads only the headers of frames and blocks.
 * @throws ProtocolError unless the data is a sequence of complete frames
 */
export function* zstdFrames(data: Uint8Array): Generator<ZstdFrame> {
  let position = 0
  do {
    const magic = littleEndian(data, position, 4)
    if (magic === frameMagic) {
      const frame = readFrame(data, position)
      yield frame
      position = frame.end
    } else if (magic >>> 4 === skippableMagic >>> 4) {
      position += 8 + littleEndian(data, position + 4, 4)
      requireLength(data, position)
    } else throw new ProtocolError(`zstd: no frame starts at byte ${position}`)
  } while (position < data.length)
}

export function checkContentSize({ contentBytes }: ZstdFrame, actualBytes: number): void {
  if (contentBytes !== null && contentBytes !== actualBytes)
    throw new ProtocolError(`zstd: a frame declares ${contentBytes} bytes but has ${actualBytes}`)
}

function readFrame(data: Uint8Array, start: number): ZstdFrame {
  const flags = littleEndian(data, start + 4, 1)
  const isSingleSegment = (flags & flagSingleSegment) !== 0
  let position = start + (isSingleSegment ? 5 : 6) + dictionaryIdWidths[flags & 3]!
  const sizeWidth = flags >>> 6 === 0 && !isSingleSegment ? 0 : 1 << (flags >>> 6)
  const contentBytes = littleEndian(data, position, sizeWidth) + (sizeWidth === 2 ? 256 : 0)
  position += sizeWidth
  const windowBytes = isSingleSegment ? contentBytes : windowSize(data[start + 5]!)
  if (windowBytes > 2 ** zstdWindowLogMax)
    throw new ProtocolError(`zstd: the window of ${windowBytes} bytes is too large for consumers`)
  for (let isLast = false; !isLast;) {
    const header = littleEndian(data, position, 3)
    const blockBytes = header >>> 3
    if (blockBytes > Math.min(windowBytes, blockBytesMax))
      throw new ProtocolError('zstd: a block is larger than its frame allows')
    position += 3 + (((header >>> 1) & 3) === runLengthBlock ? 1 : blockBytes)
    isLast = (header & 1) === 1
  }
  const end = position + (flags & flagChecksum ? 4 : 0)
  requireLength(data, end)
  return { start, end, contentBytes: sizeWidth === 0 ? null : contentBytes }
}

const windowSize = (descriptor: number): number =>
  2 ** (10 + (descriptor >>> 3)) * (1 + (descriptor & 7) / 8)

function littleEndian(data: Uint8Array, position: number, width: number): number {
  requireLength(data, position + width)
  let value = 0
  for (let index = width - 1; index >= 0; index--) value = value * 256 + data[position + index]!
  return value
}

function requireLength(data: Uint8Array, length: number): void {
  if (length > data.length) throw new ProtocolError('zstd: the frame is truncated')
}
