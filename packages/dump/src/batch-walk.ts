import { readPlausibleHeader, positionOfBatchAfter } from '@trimaran/log/formats'
import { BATCH_OVERHEAD, verifyBatchCrc, type BatchHeader } from '@trimaran/protocol'
import type { ReadOnlyFile } from './read-only-file.ts'

export type WalkStep =
  | {
      readonly kind: 'batch'
      readonly position: number
      readonly header: BatchHeader
      /** The complete batch, with a valid checksum. The buffer is reused by the next step. */
      readonly bytes: Buffer
    }
  | { readonly kind: 'corrupt'; readonly position: number; readonly problem: string }

/** Yields the valid batches and corrupt ranges of a segment, resuming after each corrupt range. */
export function* walkBatches(file: ReadOnlyFile, baseOffset: number): Generator<WalkStep> {
  const end = file.sizeBytes
  let position = 0
  let nextOffset = baseOffset
  while (position < end) {
    const header = headerAt(file, position)
    if (typeof header !== 'string') {
      const bytes = file.view(position, header.sizeBytes)
      if (verifyBatchCrc(bytes, 0, header.sizeBytes)) {
        if (header.baseOffset < nextOffset) yield outOfOrder(position, header, nextOffset)
        yield { kind: 'batch', position, header, bytes }
        position += header.sizeBytes
        nextOffset = header.lastOffset + 1
        continue
      }
    }
    const isTorn = typeof header === 'string' && header.startsWith('incomplete batch')
    if (isTorn && file.hasGrown()) return
    const next = positionOfBatchAfter(file, { from: position, to: end, minOffset: 0 }) ?? end
    const problem = typeof header === 'string' ? header : mismatch(header)
    const invalidText = `${next - position} bytes are not a valid batch`
    yield { kind: 'corrupt', position, problem: `${problem}; ${invalidText}` }
    position = next
  }
}

/**
 * Does not validate offsets: the checksum does not cover them, and one corrupt offset must not
 * invalidate all later batches.
 */
function headerAt(file: ReadOnlyFile, position: number): BatchHeader | string {
  const remainingBytes = file.sizeBytes - position
  return readPlausibleHeader(file.view(position, BATCH_OVERHEAD), 0, {
    nextOffset: 0,
    remainingBytes,
  })
}

const outOfOrder = (position: number, header: BatchHeader, nextOffset: number): WalkStep => ({
  kind: 'corrupt',
  position,
  problem: `the batch starts at offset ${header.baseOffset}, expected ${nextOffset} or higher`,
})

const mismatch = ({ baseOffset, lastOffset }: BatchHeader): string =>
  `checksum mismatch in the batch of offsets ${baseOffset} to ${lastOffset}`
