import type { Offset } from '@trimaran/common'
import { type BatchHeader, crc32c, decodeBatch, type DecodedRecord } from '@trimaran/protocol'
import type { KeyedRecord, StoredBatch } from './stored-batch.ts'
import type { Span } from './transactions/spans.ts'
import { violated } from './violation.ts'

/** The part of a batch that survived compaction. */
export interface Remains {
  readonly offsets: ReadonlySet<Offset>
  /**
   * The delete horizon, after which tombstones may be removed, by the wall clock of the node that
   * compacted the batch. Null if the batch has none.
   */
  readonly horizonMs: number | null
}

/** Upper bound on the wall clock skew between two nodes, even after several clock jumps. */
const clocksApartMaxMs = 3_600_000

/**
 * Tracks which records of a partition compaction may remove: records without a key, superseded
 * records, aborted records, and expired tombstones and markers. A record that becomes removable
 * stays removable.
 */
export class Compaction {
  readonly #name: string
  readonly #records = new Map<Offset, KeyedRecord>()
  readonly #lastOfKey = new Map<string, Offset>()
  readonly #dispensable = new Set<Offset>()
  readonly #remains = new Map<StoredBatch, Map<number, Remains>>()
  /**
   * True if a replica has corrupt records. The checkers do not reread its log after compaction, so
   * they cannot observe its tombstones being removed.
   */
  hasUnseen = false
  /** The number of expired tombstones that replicas have removed. */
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

  /**
   * Records that a replica removed this expired tombstone or marker, so any replica may now do so.
   */
  expired(offset: Offset, isMarker: boolean): void {
    this.#dispensable.add(offset)
    if (isMarker) this.expiredMarkerCount++
    else this.expiredCount++
  }

  /**
   * C1: a compacted batch keeps its offsets, producer and sequence numbers, and the records left
   * are unchanged.
   */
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
    if (!isClosing(header) && !matchesHeader(batch, header))
      violated('C1', `compaction changed the offsets, producer or sequence numbers of ${where}`)
    const originals = new Map(batch.keyed.map(record => [record.offset, record]))
    for (const record of records) {
      if (originals.get(record.offset)?.print === fingerprintRecord(record)) continue
      violated('C1', `${where} has a record at ${record.offset} that was never written there`)
    }
    const horizonMs = header.hasDeleteHorizon ? header.baseTimestampMs : null
    const earliestMs = by.wallMs + by.deleteRetentionMs - clocksApartMaxMs
    if (horizonMs !== null && horizonMs < earliestMs) {
      violated(
        'C2',
        `${where}: the delete horizon ${horizonMs} is earlier than delete.retention.ms allows`,
      )
    }
    const remains = { offsets: new Set(records.map(({ offset }) => offset)), horizonMs }
    known.set(header.crc, remains)
    return remains
  }
}

/**
 * True for the empty placeholder batch that compaction leaves when it removes the last records of a
 * segment or leader epoch. It represents the batch that ended at that offset.
 */
export const isClosing = (header: BatchHeader): boolean =>
  header.recordCount === 0 && header.producerId < 0 && header.baseOffset === header.lastOffset

const matchesHeader = (batch: StoredBatch, header: BatchHeader): boolean =>
  batch.lastOffset === header.lastOffset &&
  batch.producerId === header.producerId &&
  batch.producerEpoch === header.producerEpoch &&
  batch.isTransactional === header.isTransactional &&
  batch.baseSequence === header.baseSequence &&
  batch.lastSequence === header.lastSequence

/**
 * A marker counts as a tombstone, because it too has to stay for `delete.retention.ms` (KIP-534).
 */
export const keyedRecords = (
  records: readonly DecodedRecord[],
  isControl: boolean,
): readonly KeyedRecord[] =>
  records.map(record => ({
    offset: record.offset,
    key: record.key === null ? null : Buffer.from(record.key).toString('latin1'),
    isTombstone: record.value === null || isControl,
    print: fingerprintRecord(record),
  }))

function fingerprintRecord({ key, value, headers, timestampMs }: DecodedRecord): number {
  let print = timestampMs | 0
  const parts = [key, value, ...headers.map(header => header.value)]
  for (const part of parts) print = Math.imul(print ^ (part === null ? 1 : crc32c(part)), 16777619)
  return print
}
