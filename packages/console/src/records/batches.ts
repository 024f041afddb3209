/**
 * Reads the records of a fetch response. Batches are decompressed, and records materialized, only
 * when needed.
 */
import { toBuffer } from '@trimaran/client/encodings'
import { AbortedBatchFilter, type AbortedTransaction } from '@trimaran/client/fetched-records'
import { formatNumber, formatSize } from '@trimaran/diagnostics/format'
import {
  BATCH_OVERHEAD,
  forEachBatch,
  OutputTooLargeError,
  ProtocolError,
  RecordCursor,
  recordCursor,
  verifyBatchCrc,
  type BatchHeader,
} from '@trimaran/protocol'

/**
 * The outcome of a batch's transaction. `open` applies to every transactional batch at or after the
 * last stable offset, even a completed one, since brokers report no outcomes beyond that offset.
 */
export type TransactionOutcome = 'committed' | 'aborted' | 'open'

export interface Batch {
  readonly header: BatchHeader
  readonly bytes: Uint8Array
  readonly transaction: TransactionOutcome | null
}

export interface StoredRecord {
  readonly offset: number
  readonly timestampMs: number
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

/**
 * A worker's heap limit does not cover buffers, so this is the only bound on a batch's decompressed
 * size.
 */
export const decompressedBytesMax = 16_000_000
/**
 * Limits the headers of one record. A header can take two bytes on disk, but about 300 in memory.
 */
const headersMax = 10_000

/**
 * Splits fetched bytes into batches, or returns an error message if even the first is unreadable.
 * `aborted` is null if transaction outcomes are unknown.
 */
export function splitIntoBatches(
  records: Uint8Array,
  aborted: readonly AbortedTransaction[] | null,
): Batch[] | string {
  const batches: Batch[] = []
  const producers = new AbortedBatchFilter(aborted ?? [])
  try {
    forEachBatch(records, (header, at) => {
      const isAborted = producers.isAborted(header, records, at)
      const outcome = aborted === null ? 'open' : isAborted ? 'aborted' : 'committed'
      const bytes = records.subarray(at, at + header.sizeBytes)
      batches.push({ header, bytes, transaction: header.isTransactional ? outcome : null })
    })
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    if (batches.length === 0) return `unreadable data (${error.message})`
  }
  return batches
}

/** A decompressed batch with random access to its records. */
export class DecompressedBatch {
  readonly #header: BatchHeader
  readonly #bytes: Buffer
  /**
   * The position of each record. A batch may have millions, too many to hold as objects on the
   * heap.
   */
  readonly #starts: Uint32Array

  /** Returns an error message if the batch cannot be read. */
  static decompress({ header, bytes }: Batch, partition: number): DecompressedBatch | string {
    try {
      if (!verifyBatchCrc(bytes, 0, bytes.length)) throw new ProtocolError('checksum mismatch')
      return new DecompressedBatch(header, recordCursor(bytes, 0, header, decompressedBytesMax))
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      const [first, last] = [header.baseOffset, header.lastOffset].map(formatNumber)
      const offsets = first === last ? `offset ${first}` : `offsets ${first} to ${last}`
      const reason =
        error instanceof OutputTooLargeError
          ? `its ${formatSize(bytes.length - BATCH_OVERHEAD)} of ${header.compression} data decompress to more than ${formatSize(decompressedBytesMax)}`
          : error.message
      return `Skipped the batch at ${offsets} of partition ${partition}: ${reason}.`
    }
  }

  private constructor(header: BatchHeader, cursor: RecordCursor) {
    if (header.recordCount < 0 || header.recordCount > cursor.remaining)
      throw new ProtocolError(`invalid record count ${header.recordCount}`)
    this.#header = header
    this.#bytes = toBuffer(cursor.bytes)
    this.#starts = new Uint32Array(header.recordCount)
    for (let index = 0; index < header.recordCount; index++) {
      this.#starts[index] = cursor.bytes.length - cursor.remaining
      cursor.next()
      if (cursor.headerCount > headersMax)
        throw new ProtocolError(`a record has more than ${formatNumber(headersMax)} headers`)
    }
  }

  get count(): number {
    return this.#starts.length
  }

  get size(): number {
    return this.#bytes.length
  }

  #cursorAt(index: number): RecordCursor {
    const cursor = new RecordCursor(this.#bytes, this.#starts[index])
    cursor.next()
    return cursor
  }

  /** Returns the index of the first record at or after an offset, or `count`. */
  indexOf(offset: number): number {
    let [low, high] = [0, this.count]
    while (low < high) {
      const middle = (low + high) >>> 1
      if (this.#header.baseOffset + this.#cursorAt(middle).offsetDelta < offset) low = middle + 1
      else high = middle
    }
    return low
  }

  recordAt(index: number): StoredRecord {
    const cursor = this.#cursorAt(index)
    const { baseOffset, baseTimestampMs, maxTimestampMs, timestampType } = this.#header
    const headers: StoredRecord['headers'][number][] = []
    if (cursor.headerCount > 0)
      cursor.forEachHeader((keyAt, keyLength, valueAt, valueLength) => {
        const key = this.#bytes.toString('utf8', keyAt, keyAt + keyLength)
        headers.push({ key, value: this.#sliceOrNull(valueAt, valueLength) })
      })
    return {
      offset: baseOffset + cursor.offsetDelta,
      timestampMs:
        timestampType === 'logAppendTime'
          ? maxTimestampMs
          : baseTimestampMs + cursor.timestampDelta,
      key: this.#sliceOrNull(cursor.keyPosition, cursor.keyLength),
      value: this.#sliceOrNull(cursor.valuePosition, cursor.valueLength),
      headers,
    }
  }

  #sliceOrNull(at: number, length: number): Buffer | null {
    return length < 0 ? null : this.#bytes.subarray(at, at + length)
  }
}
