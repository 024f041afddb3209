/** Decides which batches, records and transaction markers a compaction pass retains. */
import type { LeaderEpoch, Offset, ProducerId } from '@trimaran/common'
import { type BatchHeader, encodeBatch } from '@trimaran/protocol'
import type { LeaderEpochs } from '../leader-epochs.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import type { AbortedTransaction } from '../segment/transaction-index.ts'
import {
  type BatchKeys,
  keyWords,
  kindWord,
  offsetDeltaWord,
  recordKinds,
  decodeRecords,
  type Rewrite,
  reencodeBatch,
} from './batch-jobs.ts'
import type { OffsetMap } from './offset-map.ts'

/**
 * The aborted transactions of a log. A producer's transactions do not overlap and must be added in
 * offset order.
 */
export class AbortedTransactions {
  readonly #byProducer = new Map<ProducerId, AbortedTransaction[]>()

  add(aborted: AbortedTransaction): void {
    const list = this.#byProducer.get(aborted.producerId)
    if (list === undefined) this.#byProducer.set(aborted.producerId, [aborted])
    else list.push(aborted)
  }

  has(header: BatchHeader): boolean {
    return header.isTransactional && !header.isControl && this.find(header) !== null
  }

  /**
   * Returns the aborted transaction that a transactional batch or a marker belongs to, if there is
   * one.
   */
  find(header: BatchHeader): AbortedTransaction | null {
    const list = this.#byProducer.get(header.producerId)
    if (list === undefined) return null
    // Binary search for the first transaction whose marker is at or after the batch.
    let low = 0
    let high = list.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((list[middle] as AbortedTransaction).lastOffset < header.baseOffset) low = middle + 1
      else high = middle
    }
    const found = list[low]
    return found !== undefined && found.firstOffset <= header.baseOffset ? found : null
  }
}

/** The result of scanning the keys of the dirty records (Kafka's offset map). */
export interface ScannedKeys {
  readonly newest: OffsetMap
  /**
   * The table covers the records from `fromOffset` up to `endOffset`. Either offset may be inside a
   * batch.
   */
  readonly fromOffset: Offset
  readonly endOffset: Offset
  /**
   * Every covered record below this offset has a key and a value, and is the newest for its key.
   */
  readonly liveEndOffset: Offset
}

export interface FilterRules {
  readonly scanned: ScannedKeys
  readonly aborted: AbortedTransactions
  readonly producers: ProducerStates
  readonly epochs: LeaderEpochs
  readonly nowWallMs: number
  readonly canRemoveTombstones: boolean
  readonly deleteRetentionMs: number
  /** Producers whose current transaction has a batch retained by this pass, even an empty one. */
  readonly producersWithData: Set<ProducerId>
}

/** The rules for the batches that go into one compacted segment. */
export interface SegmentRules extends FilterRules {
  /**
   * Producers with a transaction that was open at the start of the segment and whose marker has not
   * been reached yet.
   */
  readonly openAtStart: Set<ProducerId>
}

/**
 * Returns whether the batch's delete horizon has passed, so that its tombstones or marker can be
 * removed.
 */
const isPastDeleteHorizon = (header: BatchHeader, rules: FilterRules): boolean =>
  rules.canRemoveTombstones && header.hasDeleteHorizon && rules.nowWallMs >= header.baseTimestampMs

/**
 * A `delete.retention.ms` of Long.MAX_VALUE means forever. The horizon becomes the batch's base
 * timestamp, so it must leave the records' timestamp deltas exact. The limit is in the year 37,648.
 */
const deleteHorizonMs = (rules: FilterRules): number =>
  Math.min(rules.nowWallMs + rules.deleteRetentionMs, 2 ** 50)

/** Returns false if the batch can be filtered from its header alone. */
export function needsKeys(header: BatchHeader, { aborted, scanned }: FilterRules): boolean {
  if (header.isControl || aborted.has(header)) return false
  if (header.recordCount === 0) return true
  if (header.baseOffset >= scanned.endOffset) return false
  return header.baseOffset < scanned.fromOffset || header.lastOffset >= scanned.liveEndOffset
}

/**
 * Filters one batch. Returns the batch itself, a smaller batch with the same offsets, a `Rewrite`
 * to apply, or null to drop it. `keys` is null unless `needsKeys` is true for the batch.
 */
export function filterBatch(
  bytes: Uint8Array,
  header: BatchHeader,
  keys: BatchKeys | null,
  rules: SegmentRules,
): Uint8Array | Rewrite | null {
  if (header.isControl) return filterMarker(bytes, header, rules)
  if (rules.aborted.has(header)) return replaceEmptiedBatch(header, rules)
  const rewrite = keys === null ? 'none' : planRewrite(header, keys, rules)
  if (rewrite === 'emptied') return replaceEmptiedBatch(header, rules)
  if (header.isTransactional) rules.producersWithData.add(header.producerId)
  return rewrite === 'none' ? bytes : rewrite
}

function planRewrite(
  header: BatchHeader,
  keys: BatchKeys,
  rules: FilterRules,
): Rewrite | 'none' | 'emptied' {
  const { newest, endOffset } = rules.scanned
  const isPastHorizon = isPastDeleteHorizon(header, rules)
  // A tombstone beyond the scanned range has not removed its key's older records yet, so it must
  // not expire. The delete horizon applies to the entire batch, so all of it must be scanned.
  const isScanned = header.lastOffset < endOffset
  const retained = new Uint8Array(keys.length / keyWords)
  let retainedCount = 0
  let needsHorizon = false
  for (
    let recordIndex = 0, wordIndex = 0;
    wordIndex < keys.length;
    recordIndex++, wordIndex += keyWords
  ) {
    const kind = keys[wordIndex + kindWord]
    const offset = header.baseOffset + (keys[wordIndex + offsetDeltaWord] as number)
    if (kind === recordKinds.keyless || newest.isSuperseded(keys, wordIndex, offset)) continue
    if (kind === recordKinds.tombstone && isScanned) {
      if (isPastHorizon) continue
      needsHorizon ||= !header.hasDeleteHorizon
    }
    retained[recordIndex] = 1
    retainedCount++
  }
  if (retainedCount === 0) return 'emptied'
  if (retainedCount === retained.length && !needsHorizon) return 'none'
  return { retained, horizonMs: needsHorizon ? deleteHorizonMs(rules) : null }
}

/**
 * A transaction marker is removed once all batches of its transaction are gone and its delete
 * horizon has passed (KIP-534).
 */
function filterMarker(
  bytes: Uint8Array,
  header: BatchHeader,
  rules: SegmentRules,
): Uint8Array | null {
  if (header.producerId < 0) return bytes
  // Without the marker, a replay from the snapshot at the start of the segment would leave this
  // transaction open forever.
  const isOpenInSnapshot = rules.openAtStart.delete(header.producerId)
  if (rules.producersWithData.delete(header.producerId)) return bytes
  if (!header.hasDeleteHorizon) {
    return reencodeBatch(header, decodeRecords(bytes), deleteHorizonMs(rules))
  }
  const isNeeded =
    !isPastDeleteHorizon(header, rules) || isOpenInSnapshot || isLastOfProducer(header, rules)
  return isNeeded ? bytes : epochEndPlaceholder(header, rules)
}

/**
 * A marker that is a producer's last batch is retained until the producer expires, because a
 * replica rebuilt from the log needs it to fence old producer and coordinator epochs. Snapshots
 * store the marker's timestamp but not its offset.
 */
function isLastOfProducer(header: BatchHeader, rules: FilterRules): boolean {
  const producer = rules.producers.get(header.producerId)
  return (
    producer?.producerEpoch === header.producerEpoch &&
    producer.lastTimestampMs === header.maxTimestampMs
  )
}

/**
 * Returns the replacement for a batch whose records were all removed. A producer's last five
 * batches are retained as empty batches, because any of them may be retried and because producer
 * expiration is based on their timestamps.
 */
function replaceEmptiedBatch(header: BatchHeader, rules: FilterRules): Uint8Array | null {
  const producer = header.producerId < 0 ? undefined : rules.producers.get(header.producerId)
  const mayBeRetried = producer?.batches.some(({ lastOffset }) => lastOffset === header.lastOffset)
  if (mayBeRetried !== true) return epochEndPlaceholder(header, rules)
  // A replay opens the transaction at this batch, so its marker must be retained.
  if (header.isTransactional) rules.producersWithData.add(header.producerId)
  return reencodeBatch(header, [], null)
}

/**
 * Replaces the last batch of a leader epoch with an empty batch. If the leader epoch checkpoint is
 * lost, the batches are the only record of where the epoch ended.
 */
function epochEndPlaceholder(
  { lastOffset, partitionLeaderEpoch, maxTimestampMs }: BatchHeader,
  rules: FilterRules,
): Uint8Array | null {
  const isLast = rules.epochs.epochAt(lastOffset + 1) !== partitionLeaderEpoch
  return isLast ? emptyPaddingBatch(lastOffset, partitionLeaderEpoch, maxTimestampMs) : null
}

/**
 * Returns an empty batch at the last offset of a leader epoch or compacted segment whose last batch
 * was removed. This way a segment always ends where the next one starts, so a gap always indicates
 * data loss, and a follower can reach the end of the segment. The batch keeps the timestamp of the
 * removed one, because retention depends on it.
 */
export const emptyPaddingBatch = (
  lastOffset: Offset,
  leaderEpoch: LeaderEpoch,
  maxTimestampMs: number,
): Uint8Array =>
  encodeBatch({
    records: [],
    baseOffset: lastOffset,
    partitionLeaderEpoch: leaderEpoch,
    lastOffsetDelta: 0,
    maxTimestampMs,
  })
