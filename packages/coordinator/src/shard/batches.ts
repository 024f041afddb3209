/** Packs a coordinator's records into record batches that fit within max.message.bytes. */
import { encodeBatch } from '@trimaran/protocol'
import type { EncodedRecord, RecordCodec } from './stored-state.ts'

/**
 * Limits on the records and bytes per batch. The byte limit is a quarter of the default
 * max.message.bytes. Records that must stay together may exceed these limits, and then get a batch
 * of their own.
 */
const recordsPerBatchMax = 1000
const bytesPerBatchMax = 256 << 10

/** An upper bound on the per-record overhead: lengths, deltas, attributes and headers. */
export const recordOverheadBytes = 20
const batchOverheadBytes = 61

export interface Batch<Rec> {
  readonly records: Rec[]
  readonly encoded: EncodedRecord[]
  bytes: number
}

export interface SplitOptions<Rec> {
  readonly codec: RecordCodec<Rec>
  /** The log rejects larger batches. */
  readonly batchBytesMax: number
  /**
   * True if a batch boundary is allowed between these two records. After a failover the log may end
   * at that boundary.
   */
  readonly maySplit: (before: Rec, after: Rec) => boolean
}

export const emptyBatch = <Rec>(): Batch<Rec> => ({ records: [], encoded: [], bytes: 0 })

export const mayExceedMaxBatchSize = <Rec>(batch: Batch<Rec>, batchBytesMax: number): boolean =>
  batch.bytes + batchOverheadBytes > batchBytesMax

/** The default of max.message.bytes, rounded down. */
export const defaultBatchBytesMax = 1 << 20

interface Sized {
  readonly encoded: readonly unknown[]
  readonly bytes: number
}

/** Returns true if `addition` can be added to `batch` within the limits. */
export const fitsInto = (batch: Sized, addition: Sized, batchBytesMax: number): boolean =>
  batch.encoded.length + addition.encoded.length <= recordsPerBatchMax &&
  batch.bytes + addition.bytes <= Math.min(bytesPerBatchMax, batchBytesMax - batchOverheadBytes)

export function addTo<Rec>(batch: Batch<Rec>, addition: Batch<Rec>): void {
  for (const record of addition.records) batch.records.push(record)
  for (const encoded of addition.encoded) batch.encoded.push(encoded)
  batch.bytes += addition.bytes
}

/** Encodes the records and splits them into as few batches as the limits allow. */
export function splitIntoBatches<Rec>(
  records: readonly Rec[],
  splitting: SplitOptions<Rec>,
): Batch<Rec>[] {
  const batches: Batch<Rec>[] = []
  let unsplittable = emptyBatch<Rec>()
  for (const [index, record] of records.entries()) {
    const encoded = splitting.codec.encode(record)
    unsplittable.records.push(record)
    unsplittable.encoded.push(encoded)
    unsplittable.bytes += encoded.key.length + (encoded.value?.length ?? 0) + recordOverheadBytes
    const next = records[index + 1]
    if (next !== undefined && !splitting.maySplit(record, next)) continue
    const last = batches.at(-1)
    if (last !== undefined && fitsInto(last, unsplittable, splitting.batchBytesMax))
      addTo(last, unsplittable)
    else batches.push(unsplittable)
    unsplittable = emptyBatch()
  }
  return batches
}

/** Encodes a batch without compression, because the records are small and latency matters. */
export const serializeBatch = <Rec>({ encoded }: Batch<Rec>, timestampMs: number): Uint8Array =>
  encodeBatch({ records: encoded.map(({ key, value }) => ({ key, value, timestampMs })) })
