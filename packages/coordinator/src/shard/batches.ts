import { encodeBatch } from '@trimaran/protocol'
import type { EncodedRecord, RecordCodec } from './stored-state.ts'

/**
 * Records are cut into batches of at most this many records, and of this many bytes, which is a quarter of the default
 * max.message.bytes. What must not be cut has a larger batch to itself.
 */
const recordsPerBatchMax = 1000
const bytesPerBatchMax = 256 << 10

/** Bounds what a batch adds to a key and a value: their lengths and its own, the deltas, attributes and headers. */
const recordOverheadBytes = 20
const batchOverheadBytes = 61

export interface Batch<Rec> {
  readonly records: Rec[]
  readonly encoded: EncodedRecord[]
  bytes: number
}

export interface Cutting<Rec> {
  readonly codec: RecordCodec<Rec>
  /** The log refuses a larger batch. */
  readonly batchBytesMax: number
  /** True if the log may end between these two neighbours. */
  readonly mayCut: (before: Rec, after: Rec) => boolean
}

export const emptyBatch = <Rec>(): Batch<Rec> => ({ records: [], encoded: [], bytes: 0 })

export const mayExceed = <Rec>(batch: Batch<Rec>, batchBytesMax: number): boolean =>
  batch.bytes + batchOverheadBytes > batchBytesMax

/** Tells whether `more` may join `batch`. */
export const fitsInto = <Rec>(
  batch: Batch<Rec>,
  more: Batch<Rec>,
  batchBytesMax: number,
): boolean =>
  batch.records.length + more.records.length <= recordsPerBatchMax &&
  batch.bytes + more.bytes <= Math.min(bytesPerBatchMax, batchBytesMax - batchOverheadBytes)

export function addTo<Rec>(batch: Batch<Rec>, more: Batch<Rec>): void {
  for (const record of more.records) batch.records.push(record)
  for (const encoded of more.encoded) batch.encoded.push(encoded)
  batch.bytes += more.bytes
}

/** Encodes the records, and cuts them into as few batches as the bounds allow. */
export function cutIntoBatches<Rec>(records: readonly Rec[], cutting: Cutting<Rec>): Batch<Rec>[] {
  const batches: Batch<Rec>[] = []
  let whole = emptyBatch<Rec>()
  for (const [at, record] of records.entries()) {
    const encoded = cutting.codec.encode(record)
    whole.records.push(record)
    whole.encoded.push(encoded)
    whole.bytes += encoded.key.length + (encoded.value?.length ?? 0) + recordOverheadBytes
    const next = records[at + 1]
    if (next !== undefined && !cutting.mayCut(record, next)) continue
    const last = batches.at(-1)
    if (last !== undefined && fitsInto(last, whole, cutting.batchBytesMax)) addTo(last, whole)
    else batches.push(whole)
    whole = emptyBatch()
  }
  return batches
}

/** The batch is not compressed: the records are small, and clients wait for many of them. */
export const bytesOf = <Rec>({ encoded }: Batch<Rec>, timestampMs: number): Uint8Array =>
  encodeBatch({ records: encoded.map(({ key, value }) => ({ key, value, timestampMs })) })
