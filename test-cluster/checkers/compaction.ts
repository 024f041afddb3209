import type { Offset } from '@trimaran/common'
import { type BatchHeader, crc32c, decodeBatch, type DecodedRecord } from '@trimaran/protocol'
import type { KeyedRecord, StoredBatch } from './stored-batch.ts'
import type { Span } from './transactions/spans.ts'
import { violated } from './violation.ts'

/** What compaction has left of a batch. */
export interface Remains {
  readonly offsets: ReadonlySet<Offset>
  /**
   * The delete horizon: the time from which on tombstones may go, by the wall clock of the node that compacted the
   * batch. Null if the batch has none.
   */
  readonly horizonMs: number | null
}

/** The wall clocks of two nodes differ by less, even after several clock jumps. */
const clocksApartMaxMs = 3_600_000

/**
 * Knows which records of a partition compaction may remove: those without a key, those whose key a later committed
 * record has, aborted ones, and tombstones and markers after their time. A record that may be missing once may be
 * missing for ever.
 */
export class Compaction {
  readonly #name: string
  readonly #records = new Map<Offset, KeyedRecord>()
  readonly #lastOfKey = new Map<string, Offset>()
  readonly #dispensable = new Set<Offset>()
  readonly #remains = new Map<StoredBatch, Map<number, Remains>>()
  /**
   * True if a replica has damaged records. Checkers do not read its log again after a compaction, so they do not see
   * when its tombstones go.
   */
  hasUnseen = false
  /** Tombstones that replicas have removed after their time. */
  expiredCount = 0
  expiredMarkerCount = 0

  constructor(name: string) {
    this.#name = name
  }

  /** The offset of the newest committed record of each key. */
  get lastOfKey(): ReadonlyMap<string, Offset> {
    return this.#lastOfKey
  }

  /** Returns the key of a committed record, or null if it has none. */
  keyAt(offset: Offset): string | null {
    return this.#records.get(offset)?.key ?? null
  }

  /** The records of a transaction supersede nothing until its marker commits them. */
  commit(batch: StoredBatch, span: Span | null): void {
    for (const record of batch.keyed) this.#records.set(record.offset, record)
    if (span === null) this.#settle(batch, true)
    else if (batch.marker !== null)
      for (const data of span.data) this.#settle(data, batch.marker.isCommit)
  }

  #settle({ keyed }: StoredBatch, isCommit: boolean): void {
    for (const { key, offset } of keyed) {
      if (key === null || !isCommit) {
        this.#dispensable.add(offset)
        continue
      }
      const other = this.#lastOfKey.get(key)
      if (other !== undefined) this.#dispensable.add(Math.min(other, offset))
      this.#lastOfKey.set(key, Math.max(other ?? offset, offset))
    }
  }

  mayLack(offset: Offset): boolean {
    if (this.#dispensable.has(offset)) return true
    return this.hasUnseen && this.#records.get(offset)?.isTombstone === true
  }

  /** A replica has removed this tombstone or marker after its time, so from now on any replica may lack it. */
  expired(offset: Offset, isMarker: boolean): void {
    this.#dispensable.add(offset)
    if (isMarker) this.expiredMarkerCount++
    else this.expiredCount++
  }

  /** C1: a compacted batch keeps its offsets, producer and sequence numbers, and the records left are unchanged. */
  remains(
    batch: StoredBatch,
    now: { readonly header: BatchHeader; readonly bytes: Uint8Array },
    by: { readonly wallMs: number; readonly deleteRetentionMs: number },
  ): Remains {
    const { header } = now
    const known = this.#remains.get(batch) ?? new Map<number, Remains>()
    this.#remains.set(batch, known)
    const seen = known.get(header.crc)
    if (seen !== undefined) return seen
    const { records } = decodeBatch(now.bytes, 0)
    const where = `${this.#name}@${batch.baseOffset}`
    if (!isClosing(header) && !isOf(batch, header))
      violated('C1', `${where} is another batch since it was compacted`)
    const originals = new Map(batch.keyed.map(record => [record.offset, record]))
    for (const record of records) {
      if (originals.get(record.offset)?.print === printOf(record)) continue
      violated('C1', `${where} has a record at ${record.offset} that was never written there`)
    }
    const horizonMs = header.hasDeleteHorizon ? header.baseTimestampMs : null
    const earliestMs = by.wallMs + by.deleteRetentionMs - clocksApartMaxMs
    if (horizonMs !== null && horizonMs < earliestMs) {
      violated('C2', `${where}: tombstones may go at ${horizonMs}, before delete.retention.ms`)
    }
    const remains = { offsets: new Set(records.map(({ offset }) => offset)), horizonMs }
    known.set(header.crc, remains)
    return remains
  }
}

/**
 * If the last records of a segment or of a leader epoch are gone, compaction leaves an empty batch at their last
 * offset. It stands for the batch that ended there.
 */
export const isClosing = (header: BatchHeader): boolean =>
  header.recordCount === 0 && header.producerId < 0 && header.baseOffset === header.lastOffset

const isOf = (batch: StoredBatch, header: BatchHeader): boolean =>
  batch.lastOffset === header.lastOffset &&
  batch.producerId === header.producerId &&
  batch.producerEpoch === header.producerEpoch &&
  batch.isTransactional === header.isTransactional &&
  batch.baseSequence === header.baseSequence &&
  batch.lastSequence === header.lastSequence

/** A marker counts as a tombstone, because it too has to stay for `delete.retention.ms` (KIP-534). */
export const keyedRecords = (
  records: readonly DecodedRecord[],
  isControl: boolean,
): readonly KeyedRecord[] =>
  records.map(record => ({
    offset: record.offset,
    key: record.key === null ? null : Buffer.from(record.key).toString('latin1'),
    isTombstone: record.value === null || isControl,
    print: printOf(record),
  }))

function printOf({ key, value, headers, timestampMs }: DecodedRecord): number {
  let print = timestampMs | 0
  const parts = [key, value, ...headers.map(header => header.value)]
  for (const part of parts) print = Math.imul(print ^ (part === null ? 1 : crc32c(part)), 16777619)
  return print
}
