/**
 * Decides whether two copies of a log have the same batch. Replicas compact independently, so
 * copies with one history can still differ.
 */
import type { BatchHeader } from '@trimaran/protocol'

/**
 * - `same`: the batches are identical.
 * - `rewritten`: they may be the same batch, which compaction has rewritten in either copy.
 * - `absent`: one copy has no records of the other's batch, after compaction or a salvage.
 * - `different`: the copies have different histories.
 */
export type BatchComparison = 'same' | 'rewritten' | 'absent' | 'different'

const preservedByCompaction = [
  'baseOffset',
  'lastOffset',
  'producerId',
  'producerEpoch',
  'baseSequence',
  'isControl',
] as const

const isRewritten = ({ recordCount, lastOffsetDelta, hasDeleteHorizon }: BatchHeader): boolean =>
  recordCount <= lastOffsetDelta || hasDeleteHorizon

/** Compares the batches that two copies of a log return for one offset, in either order. */
export function compareBatches(a: BatchHeader, b: BatchHeader): BatchComparison {
  if (a.baseOffset === b.baseOffset && a.crc === b.crc) return 'same'
  if (a.lastOffset < b.baseOffset || b.lastOffset < a.baseOffset) return 'absent'
  if (a.partitionLeaderEpoch !== b.partitionLeaderEpoch) return 'different'
  // Padding keeps nothing of the batch that it replaces, except the leader epoch.
  if (a.recordCount === 0 || b.recordCount === 0) return 'absent'
  const mayBeSame =
    (isRewritten(a) || isRewritten(b)) && preservedByCompaction.every(key => a[key] === b[key])
  return mayBeSame ? 'rewritten' : 'different'
}
