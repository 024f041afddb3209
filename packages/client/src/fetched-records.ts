import {
  decodeBatch,
  forEachBatch,
  type BatchHeader,
  type DecodedRecord,
  type TimestampType,
} from '@trimaran/protocol'

/** A record, with the type of its timestamp. */
export interface FetchedRecord extends DecodedRecord {
  readonly timestampType: TimestampType
  /** The epoch of the leader that took the record; −1 if its batch names none. */
  readonly leaderEpoch: number
}

/** A producer's transaction that was rolled back, and where its records begin. */
export interface AbortedTransaction {
  readonly producerId: number
  readonly firstOffset: number
}

/** The key of a control record is its version and its type, two bytes each; the type begins here. */
const markerTypeAt = 2
const abortMarker = 0

/**
 * Returns the records of one partition in a Fetch answer from `nextOffset` on, and the offset after them. Brokers send
 * whole batches, so records before that offset are skipped, and so are control batches. Brokers also send aborted
 * records, which are skipped if the list of aborted transactions is given.
 */
export function fetchedRecords(
  records: Uint8Array,
  nextOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
): { readonly records: FetchedRecord[]; readonly nextOffset: number } {
  const taken: FetchedRecord[] = []
  let next = nextOffset
  const aborted = new AbortedProducers(abortedTransactions ?? [])
  forEachBatch(records, (header, at) => {
    if (!aborted.wrote(header, records, at) && !header.isControl) {
      const { timestampType, partitionLeaderEpoch: leaderEpoch } = header
      for (const record of decodeBatch(records, at).records) {
        if (record.offset >= nextOffset) taken.push({ ...record, timestampType, leaderEpoch })
      }
    }
    next = Math.max(next, header.lastOffset + 1)
  })
  return { records: taken, nextOffset: next }
}

/** Counts the offsets of the markers and aborted records that `fetchedRecords` would skip, without decoding data. */
export function skippedOffsets(
  records: Uint8Array,
  nextOffset: number,
  abortedTransactions: readonly AbortedTransaction[] | null,
): { readonly count: number; readonly nextOffset: number } {
  const skipped = { count: 0, nextOffset }
  const aborted = new AbortedProducers(abortedTransactions ?? [])
  forEachBatch(records, (header, at) => {
    skipped.nextOffset = header.lastOffset + 1
    if (aborted.wrote(header, records, at) || header.isControl)
      skipped.count += skipped.nextOffset - Math.max(header.baseOffset, nextOffset)
  })
  return skipped
}

/** Tells which batches belong to aborted transactions. It is asked for each batch of an answer in turn. */
export class AbortedProducers {
  readonly #ahead: AbortedTransaction[]
  readonly #open = new Set<number>()

  constructor(transactions: readonly AbortedTransaction[]) {
    // Brokers may list them in the order of their markers.
    this.#ahead = [...transactions].sort((a, b) => b.firstOffset - a.firstOffset)
  }

  wrote(header: BatchHeader, records: Uint8Array, at: number): boolean {
    for (let next = this.#ahead.at(-1); next !== undefined; next = this.#ahead.at(-1)) {
      if (next.firstOffset > header.lastOffset) break
      this.#open.add(next.producerId)
      this.#ahead.pop()
    }
    if (!header.isTransactional || !this.#open.has(header.producerId)) return false
    if (header.isControl && isAbort(records, at)) this.#open.delete(header.producerId)
    return true
  }
}

function isAbort(records: Uint8Array, at: number): boolean {
  const key = decodeBatch(records, at).records[0]?.key ?? null
  return key !== null && key.length >= 4 && key[markerTypeAt + 1] === abortMarker
}
