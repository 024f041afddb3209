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
  recordsOf,
  type Rewrite,
  rewritten,
} from './batch-jobs.ts'
import type { NewestByKey } from './newest-by-key.ts'

/** The aborted transactions of a log. Those of one producer do not overlap, and are added in their order. */
export class AbortedData {
  readonly #byProducer = new Map<ProducerId, AbortedTransaction[]>()

  add(aborted: AbortedTransaction): void {
    const list = this.#byProducer.get(aborted.producerId)
    if (list === undefined) this.#byProducer.set(aborted.producerId, [aborted])
    else list.push(aborted)
  }

  has(header: BatchHeader): boolean {
    return header.isTransactional && !header.isControl && this.of(header) !== null
  }

  /** Returns the aborted transaction that a transactional batch or a marker belongs to, if there is one. */
  of(header: BatchHeader): AbortedTransaction | null {
    const list = this.#byProducer.get(header.producerId)
    if (list === undefined) return null
    // The search finds the first transaction whose marker lies behind the batch.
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

/** What a pass has learnt of the dirty records. */
export interface NotedKeys {
  readonly newest: NewestByKey
  /** The keys of the records from `fromOffset` up to `endOffset` are noted. Either may lie inside a batch. */
  readonly fromOffset: Offset
  readonly endOffset: Offset
  /** The noted records below this offset have a key and a value, and are the newest of their keys. */
  readonly liveEndOffset: Offset
}

export interface FilterRules {
  readonly noted: NotedKeys
  readonly aborted: AbortedData
  readonly producers: ProducerStates
  readonly epochs: LeaderEpochs
  readonly nowWallMs: number
  readonly deletionsMayGo: boolean
  readonly deleteRetentionMs: number
  /** Producers with a transaction of which this pass has kept a batch, if only an emptied one. */
  readonly withData: Set<ProducerId>
}

/** The rules for the batches that go into one compacted segment. */
export interface SegmentRules extends FilterRules {
  /** The producers with a transaction that was open at the segment's start, and whose marker is still to come. */
  readonly openAtStart: Set<ProducerId>
}

/** Returns whether readers have had the time to see the tombstones or the marker in the batch. */
const isPast = (header: BatchHeader, rules: FilterRules): boolean =>
  rules.deletionsMayGo && header.hasDeleteHorizon && rules.nowWallMs >= header.baseTimestampMs

/** Returns false if the header alone tells what is left of a batch. */
export function needsKeys(header: BatchHeader, { aborted, noted }: FilterRules): boolean {
  if (header.isControl || aborted.has(header)) return false
  if (header.recordCount === 0) return true
  if (header.baseOffset >= noted.endOffset) return false
  return header.baseOffset < noted.fromOffset || header.lastOffset >= noted.liveEndOffset
}

/**
 * Returns what is left of a batch: itself, a smaller one with the same offsets, the way to make that, or nothing.
 * `keys` is null unless the batch `needsKeys`.
 */
export function filterBatch(
  bytes: Uint8Array,
  header: BatchHeader,
  keys: BatchKeys | null,
  rules: SegmentRules,
): Uint8Array | Rewrite | null {
  if (header.isControl) return filterMarker(bytes, header, rules)
  if (rules.aborted.has(header)) return emptied(header, rules)
  const change = keys === null ? 'none' : changeOf(header, keys, rules)
  if (change === 'emptied') return emptied(header, rules)
  if (header.isTransactional) rules.withData.add(header.producerId)
  return change === 'none' ? bytes : change
}

function changeOf(
  header: BatchHeader,
  keys: BatchKeys,
  rules: FilterRules,
): Rewrite | 'none' | 'emptied' {
  const { newest, endOffset } = rules.noted
  const isPastHorizon = isPast(header, rules)
  // A tombstone that is not noted has deleted nothing yet, and the horizon is one for the whole batch.
  const isNoted = header.lastOffset < endOffset
  const stays = new Uint8Array(keys.length / keyWords)
  let keptCount = 0
  let needsHorizon = false
  for (let number = 0, at = 0; at < keys.length; number++, at += keyWords) {
    const kind = keys[at + kindWord]
    const offset = header.baseOffset + (keys[at + offsetDeltaWord] as number)
    if (kind === recordKinds.keyless || newest.isSuperseded(keys, at, offset)) continue
    if (kind === recordKinds.tombstone && isNoted) {
      if (isPastHorizon) continue
      needsHorizon ||= !header.hasDeleteHorizon
    }
    stays[number] = 1
    keptCount++
  }
  if (keptCount === 0) return 'emptied'
  if (keptCount === stays.length && !needsHorizon) return 'none'
  return { stays, horizonMs: needsHorizon ? rules.nowWallMs + rules.deleteRetentionMs : null }
}

/** A marker goes when all batches of its transaction are gone, and readers have had the time to pass it (KIP-534). */
function filterMarker(
  bytes: Uint8Array,
  header: BatchHeader,
  rules: SegmentRules,
): Uint8Array | null {
  if (header.producerId < 0) return bytes
  // A replay from the snapshot at the segment's start would leave this transaction open for ever without its marker.
  const isOpenInSnapshot = rules.openAtStart.delete(header.producerId)
  if (rules.withData.delete(header.producerId)) return bytes
  if (!header.hasDeleteHorizon) {
    return rewritten(header, recordsOf(bytes), rules.nowWallMs + rules.deleteRetentionMs)
  }
  const isNeeded = !isPast(header, rules) || isOpenInSnapshot || isLastOfProducer(header, rules)
  return isNeeded ? bytes : endOfEpoch(header, rules)
}

/**
 * The marker that is a producer's last batch stays until the producer expires: a replica that is built from the log
 * learns from it which epochs of the producer and of its coordinator are fenced. Snapshots do not have the offset of
 * that marker, but they have its timestamp.
 */
function isLastOfProducer(header: BatchHeader, rules: FilterRules): boolean {
  const producer = rules.producers.get(header.producerId)
  return (
    producer?.producerEpoch === header.producerEpoch &&
    producer.lastTimestampMs === header.maxTimestampMs
  )
}

/**
 * Returns what is left of a batch without records. The last five batches of a producer stay as empty ones, because any
 * of them may be sent again, and because the producer's expiration counts from their time.
 */
function emptied(header: BatchHeader, rules: FilterRules): Uint8Array | null {
  const producer = header.producerId < 0 ? undefined : rules.producers.get(header.producerId)
  const mayReturn = producer?.batches.some(({ lastOffset }) => lastOffset === header.lastOffset)
  if (mayReturn !== true) return endOfEpoch(header, rules)
  // A replay opens the transaction at this batch, so its marker has to stay.
  if (header.isTransactional) rules.withData.add(header.producerId)
  return rewritten(header, [], null)
}

/**
 * The last batch of a leader epoch leaves an empty one. A log whose file of epochs is lost has nothing but its batches
 * to tell replicas and consumers where the epoch ended.
 */
function endOfEpoch(
  { lastOffset, partitionLeaderEpoch, maxTimestampMs }: BatchHeader,
  rules: FilterRules,
): Uint8Array | null {
  const isLast = rules.epochs.epochAt(lastOffset + 1) !== partitionLeaderEpoch
  return isLast ? closingBatch(lastOffset, partitionLeaderEpoch, maxTimestampMs) : null
}

/**
 * Returns an empty batch at the last offset of a leader epoch, or of a compacted segment, whose own last batch is gone.
 * With it a segment always ends where the next one begins, so that a log tells by itself whether a part of it is
 * missing, and a follower that copies it reaches its end. It has the time of the batch that is gone, since retention
 * counts from it.
 */
export const closingBatch = (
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
