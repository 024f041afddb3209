/**
 * Hides empty batches from consumers. Compaction, salvage and the repair of a lost log leave such
 * batches for replicas, but clients mishandle them: kafka-go panics at two in a row, and kafkajs
 * refetches a response without records forever.
 */
import { concatBytes, emptyBytes, type Offset } from '@trimaran/common'
import { batchSizeBytes, isEmptyBatch, readBatchHeader } from '@trimaran/protocol'

/**
 * Removes the empty batches, except one that reaches `endOffset`, which a consumer needs in order
 * to advance to the end of the log. Copies only if an empty batch separates two remaining ones.
 */
export function withoutEmptyBatches(batches: Uint8Array, endOffset: Offset): Uint8Array {
  const runs: Uint8Array[] = []
  let runStart = 0
  for (let position = 0; position < batches.length; position += batchSizeBytes(batches, position)) {
    if (!isEmptyBatch(batches, position)) continue
    const { lastOffset, sizeBytes } = readBatchHeader(batches, position)
    if (lastOffset + 1 >= endOffset) break
    if (position > runStart) runs.push(batches.subarray(runStart, position))
    runStart = position + sizeBytes
  }
  if (runStart === 0) return batches
  if (runStart < batches.length) runs.push(batches.subarray(runStart))
  return runs.length === 0 ? emptyBytes : concatBytes(runs)
}
