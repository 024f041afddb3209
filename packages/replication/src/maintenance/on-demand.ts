/** Runs compaction and retention immediately, for tests, instead of on their schedules. */
import { type Offset, sleepFor } from '@trimaran/common'
import { errorCodes, forEachBatch } from '@trimaran/protocol'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import type { RecordDeletions } from '../leader/delete-records.ts'
import type { ConsumerReads } from '../consumer/consumer-reads.ts'
import type { DeleteRecordsRequest, DeleteRecordsResult } from '../types.ts'
import type { Tiering } from '../tier/tiering.ts'

type Context = Services<'clock' | 'table'> & {
  readonly tiering: Pick<Tiering, 'lookups' | 'fetches'> | null
}

/** How often `compactNow` polls the high watermark. */
const pollMs = 5
const readBytesMax = 1024 * 1024

/**
 * Rolls the active segment and compacts everything before it, ignoring the topic's dirty ratio and
 * compaction lag. Only replicated records are compacted, so this first waits until the high
 * watermark reaches `upTo`.
 */
export async function compactNow(
  context: Context,
  partition: Partition,
  upTo: Offset,
): Promise<void> {
  const { clock } = context
  const { log } = partition
  while (partition.highWatermark < upTo && !log.isClosed) await sleepFor(clock, pollMs)
  const endOffset = log.logEndOffset
  log.roll()
  while (partition.highWatermark < endOffset && !log.isClosed) await sleepFor(clock, pollMs)
  // The first pass runs even without new records, to remove expired tombstones. A pass ends early
  // if another pass or retention changes the log.
  for (
    let isFirst = true;
    (isFirst || log.firstDirtyOffset < endOffset) && !log.isClosed;
    isFirst = false
  ) {
    await log.prepareCompaction(partition.highWatermark, clock.wallMs())
    const config = { ...log.config, minCleanableDirtyRatio: 0, minCompactionLagMs: 0 }
    const { isr, replicas } = partition.image
    const areAllInSync = isr.length === replicas.length
    const pass = log.startCompaction(
      partition.highWatermark,
      clock.wallMs(),
      areAllInSync,
      config,
      isFirst,
    )
    if (pass === null) return
    while (await pass.stepAsync()) {
      if (partition.log.diskCapacity.availableBytesFor('compaction') <= 0) return pass.abandon()
      await sleepFor(clock, 0)
    }
  }
}

/** Deletes the individual records that exceed the topic's retention, on all replicas. */
export async function expireNow(
  context: Context,
  {
    reads,
    recordDeletions,
  }: { readonly reads: ConsumerReads; readonly recordDeletions: RecordDeletions },
  request: Omit<DeleteRecordsRequest, 'offset'>,
): Promise<DeleteRecordsResult> {
  const partition = context.table.get(request.topicId, request.partition)
  const offset = partition ? await retentionStartOffset(context, reads, partition) : 0
  if (offset === null) return { errorCode: errorCodes.KAFKA_STORAGE_ERROR, lowWatermark: -1 }
  return recordDeletions.delete({ ...request, offset })
}

/**
 * Returns the log start offset that time-based and size-based retention would produce if it removed
 * individual records instead of segments. As with segments, at least `retention.bytes` remain.
 * Returns null if tiered storage is unreadable.
 */
async function retentionStartOffset(
  { clock, tiering }: Context,
  reads: ConsumerReads,
  partition: Partition,
): Promise<Offset | null> {
  const { log, highWatermark } = partition
  const { retentionMs, retentionBytes } = partition.config.tiering ?? log.config
  let offset = partition.logStartOffset
  if (!log.config.cleanupDelete) return offset
  if (retentionMs >= 0) {
    const cutoffWallMs = clock.wallMs() - retentionMs
    const found = await (tiering?.lookups.search(partition, cutoffWallMs) ??
      log.offsetForTimestampAsync(cutoffWallMs))
    if (found !== null && 'errorCode' in found) return null
    const firstRetained = found?.offset ?? highWatermark
    offset = Math.min(highWatermark, Math.max(offset, firstRetained))
  }
  if (retentionBytes < 0) return offset
  const batches: { readonly endOffset: Offset; readonly sizeBytes: number }[] = []
  for (let readOffset = offset; readOffset < highWatermark;) {
    const limits = { maxBytes: readBytesMax, endOffset: highWatermark, minOneBatch: true }
    const records =
      tiering !== null && readOffset < log.logStartOffset
        ? await tiering.fetches.readThrough(reads, partition, readOffset)
        : (await log.fetchAsync(readOffset, { ...limits, reader: 'replica' })).records
    if (records === null) return null
    // The log was truncated, compacted or trimmed during the read.
    if (records.length === 0) return offset
    forEachBatch(records, header => {
      batches.push({ endOffset: header.lastOffset + 1, sizeBytes: header.sizeBytes })
    })
    readOffset = batches.at(-1)?.endOffset ?? highWatermark
  }
  let remainingBytes = batches.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  for (const { endOffset, sizeBytes } of batches) {
    if (remainingBytes - sizeBytes < retentionBytes) break
    remainingBytes -= sizeBytes
    offset = endOffset
  }
  return offset
}
