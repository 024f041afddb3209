/** Chooses the bit to flip in a file. Fields without a checksum get a large share. */
import type { Offset, Prng } from '@trimaran/common'
import { type BatchHeader, readBatchHeader } from '@trimaran/protocol'

export interface BitFlip {
  readonly bit: number
  /** The part of the file, for traces and coverage points. */
  readonly part: string
}

/** The first and last byte of each field that a batch's CRC does not cover. */
const uncheckedFields = {
  'base offset': [0, 7],
  'batch length': [8, 11],
  'leader epoch': [12, 15],
} as const
const magicAt = 16

export const batchParts = ['records', 'base offset', 'batch length', 'leader epoch'] as const

export function flipInBatch(position: number, sizeBytes: number, random: Prng): BitFlip {
  const part = random.pick(['records', ...batchParts] as const)
  const [first, last] = part === 'records' ? [magicAt, sizeBytes - 1] : uncheckedFields[part]
  // A flip in a field's lowest byte leaves a plausible value, which is the hardest to detect.
  const byte = part !== 'records' && random.chance(1, 2) ? last : random.between(first, last)
  return { bit: (position + byte) * 8 + random.between(0, 7), part }
}

/** What surrounds a batch in its log. */
export interface Neighbors {
  readonly segmentBaseOffset: Offset
  /** The preceding batch in the same segment. */
  readonly previous: BatchHeader | undefined
  readonly next: BatchHeader | undefined
}

/** No partition reaches this leader epoch in a run. */
const impossibleEpoch = 1024

/**
 * True if the flip changes a batch's offset or epoch to a value that fits between its neighbors.
 * The result is a valid log, so recovery after an unclean shutdown cannot detect it.
 */
export function isPlausible(
  segment: Uint8Array,
  position: number,
  { bit, part }: BitFlip,
  { segmentBaseOffset, previous, next }: Neighbors,
): boolean {
  const bytes = Buffer.from(segment)
  bytes.writeUInt8(bytes.readUInt8(bit >>> 3) ^ (1 << (bit & 7)), bit >>> 3)
  if (part === 'leader epoch') {
    const epoch = bytes.readInt32BE(position + uncheckedFields[part][0])
    const [min, max] = [previous?.partitionLeaderEpoch, next?.partitionLeaderEpoch]
    return epoch >= (min ?? 0) && epoch <= (max ?? impossibleEpoch)
  }
  if (part !== 'base offset') return false
  const baseOffset = Number(bytes.readBigInt64BE(position))
  const lastOffset = baseOffset + readBatchHeader(segment, position).lastOffsetDelta
  const min = previous === undefined ? segmentBaseOffset : previous.lastOffset + 1
  return baseOffset >= min && lastOffset < (next?.baseOffset ?? Number.MAX_SAFE_INTEGER)
}

export function flipAnywhere({ length }: Uint8Array, random: Prng): BitFlip | null {
  return length === 0 ? null : { bit: random.between(0, length * 8 - 1), part: 'any byte' }
}

const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39

/** Usually turns one digit into another, so that the file still parses. */
export function flipInText(content: Uint8Array, random: Prng): BitFlip | null {
  const bits = [...content].flatMap((byte, at) =>
    [0, 1, 2, 3]
      .filter(bit => isDigit(byte) && isDigit(byte ^ (1 << bit)))
      .map(bit => at * 8 + bit),
  )
  if (bits.length === 0 || random.chance(1, 4)) return flipAnywhere(content, random)
  return { bit: random.pick(bits), part: 'digit' }
}
