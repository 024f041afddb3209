/** Chooses the bit to flip in a file. Fields without a checksum get a large share. */
import type { Prng } from '@trimaran/common'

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
