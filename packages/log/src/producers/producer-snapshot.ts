import type { Offset } from '@trimaran/common'
import {
  crc32c,
  int16At,
  int32At,
  int64At,
  setInt16,
  setInt32,
  setInt64,
  uint32At,
} from '@trimaran/protocol'
import type { SegmentSummary } from '../segment/segment-indexes.ts'
import {
  retainedBatchesMax,
  type ProducedBatch,
  type ProducerEntry,
  type ProducerStates,
} from './producer-state.ts'

/**
 * A `.snapshot` file holds the producer state as of the offset in its name. It starts with Kafka's
 * format (version 1), which keeps one batch per producer:
 *
 * - version int16, CRC-32C of the rest uint32, count int32
 * - entries of 46 bytes: producer id, epoch int16, last sequence, last offset int64, offset delta,
 *   timestamp int64, coordinator epoch int32, first offset of the open transaction int64
 *
 * An extension follows, which Kafka ignores but the checksum covers:
 *
 * - magic int32
 * - per entry: older batch count int8 × (last sequence, last offset int64, offset delta, timestamp
 *   int64)
 * - completed transaction count int32 × (first offset int64, marker offset int64)
 * - flags int8: 1 if the summary (size, largest timestamp and index checksums) of the segment that
 *   ends here follows, 2 if the CRC-32C of the leader epoch checkpoint follows
 *
 * The extension lets a restarted broker deduplicate all five batches and verify the indexes and the
 * leader epoch checkpoint.
 */
const snapshotVersion = 1
const entriesAt = 6
const headBytes = 10
const entryBytes = 46
const extensionMagic = 0x54_52_49_31
const olderBatchBytes = 24
const completedTransactionBytes = 16
const summaryBytes = 56
const summaryFlag = 1
const epochsFlag = 2

export interface ProducerSnapshot {
  readonly entries: readonly ProducerEntry[]
  readonly unreplicated: readonly { readonly firstOffset: Offset; readonly lastOffset: Offset }[]
  /** Null if no segment ends here, or if Kafka wrote the file. */
  readonly summary: SegmentSummary | null
  /** CRC-32C of `leader-epoch-checkpoint`. Set by a roll or a clean shutdown. */
  readonly epochsCrc: number | null
}

export interface SnapshotExtras {
  readonly summary: SegmentSummary | null
  readonly epochsCrc: number | null
}

export function encodeProducerSnapshot(
  states: ProducerStates,
  { summary, epochsCrc }: SnapshotExtras,
): Uint8Array {
  const entries = [...states.entries()]
  let olderCount = 0
  for (const entry of entries) olderCount += Math.max(0, entry.batches.length - 1)
  const bytes = new Uint8Array(
    headBytes +
      entries.length * entryBytes +
      4 +
      entries.length +
      olderCount * olderBatchBytes +
      4 +
      states.unreplicated.length * completedTransactionBytes +
      1 +
      (summary === null ? 0 : summaryBytes) +
      (epochsCrc === null ? 0 : 4),
  )
  setInt16(bytes, 0, snapshotVersion)
  setInt32(bytes, entriesAt, entries.length)
  let position = headBytes
  for (const entry of entries) position = writeEntry(bytes, position, entry)
  setInt32(bytes, position, extensionMagic)
  position += 4
  for (const entry of entries) position = writeOlderBatches(bytes, position, entry)
  setInt32(bytes, position, states.unreplicated.length)
  position += 4
  for (const completed of states.unreplicated) {
    setInt64(bytes, position, completed.firstOffset)
    setInt64(bytes, position + 8, completed.lastOffset)
    position += completedTransactionBytes
  }
  bytes[position++] = (summary === null ? 0 : summaryFlag) | (epochsCrc === null ? 0 : epochsFlag)
  if (summary !== null) {
    writeSummary(bytes, position, summary)
    position += summaryBytes
  }
  if (epochsCrc !== null) setInt32(bytes, position, epochsCrc)
  setInt32(bytes, 2, crc32c(bytes, entriesAt, bytes.length))
  return bytes
}

function writeEntry(bytes: Uint8Array, position: number, entry: ProducerEntry): number {
  const last = entry.batches.at(-1)
  setInt64(bytes, position, entry.producerId)
  setInt16(bytes, position + 8, entry.producerEpoch)
  setInt32(bytes, position + 10, last?.lastSequence ?? -1)
  setInt64(bytes, position + 14, last?.lastOffset ?? -1)
  setInt32(bytes, position + 22, last?.offsetDelta ?? 0)
  setInt64(bytes, position + 26, entry.lastTimestampMs)
  setInt32(bytes, position + 34, entry.coordinatorEpoch)
  setInt64(bytes, position + 38, entry.currentTransactionFirstOffset)
  return position + entryBytes
}

function writeOlderBatches(bytes: Uint8Array, position: number, entry: ProducerEntry): number {
  const olderCount = Math.max(0, entry.batches.length - 1)
  bytes[position++] = olderCount
  for (const batch of entry.batches.slice(0, olderCount)) {
    setInt32(bytes, position, batch.lastSequence)
    setInt64(bytes, position + 4, batch.lastOffset)
    setInt32(bytes, position + 12, batch.offsetDelta)
    setInt64(bytes, position + 16, batch.timestampMs)
    position += olderBatchBytes
  }
  return position
}

function writeSummary(bytes: Uint8Array, position: number, summary: SegmentSummary): void {
  setInt64(bytes, position, summary.baseOffset)
  setInt64(bytes, position + 8, summary.sizeBytes)
  setInt64(bytes, position + 16, summary.maxTimestampMs)
  setInt64(bytes, position + 24, summary.offsetOfMaxTimestamp)
  setInt64(bytes, position + 32, summary.bytesSinceIndexEntry)
  setInt32(bytes, position + 40, summary.indexIntervalBytes)
  setInt32(bytes, position + 44, summary.offsetsCrc)
  setInt32(bytes, position + 48, summary.timesCrc)
  setInt32(bytes, position + 52, summary.abortedCrc)
}

/** Returns null if the snapshot is corrupt. The checksum is verified before any length is used. */
export function decodeProducerSnapshot(bytes: Uint8Array): ProducerSnapshot | null {
  if (bytes.length < headBytes) return null
  if (int16At(bytes, 0) !== snapshotVersion) return null
  if (uint32At(bytes, 2) !== crc32c(bytes, entriesAt, bytes.length)) return null
  const count = int32At(bytes, entriesAt)
  if (count < 0) return null
  let position = headBytes
  if (position + count * entryBytes > bytes.length) return null
  const entries: ProducerEntry[] = []
  for (let index = 0; index < count; index++) {
    entries.push(readEntry(bytes, position))
    position += entryBytes
  }
  const hasExtension = position + 4 <= bytes.length && int32At(bytes, position) === extensionMagic
  return hasExtension
    ? readExtension(bytes, position + 4, entries)
    : { entries, unreplicated: [], summary: null, epochsCrc: null }
}

function readEntry(bytes: Uint8Array, position: number): ProducerEntry {
  const lastSequence = int32At(bytes, position + 10)
  const timestampMs = int64At(bytes, position + 26)
  const last: ProducedBatch = {
    lastSequence,
    lastOffset: int64At(bytes, position + 14),
    offsetDelta: int32At(bytes, position + 22),
    timestampMs,
  }
  return {
    producerId: int64At(bytes, position),
    producerEpoch: int16At(bytes, position + 8),
    coordinatorEpoch: int32At(bytes, position + 34),
    currentTransactionFirstOffset: int64At(bytes, position + 38),
    lastTimestampMs: timestampMs,
    silentSinceWallMs: null,
    batches: lastSequence < 0 ? [] : [last],
  }
}

/**
 * Lengths are checked even though the checksum matched, because an out-of-range read would throw.
 */
function readExtension(
  bytes: Uint8Array,
  start: number,
  entries: ProducerEntry[],
): ProducerSnapshot | null {
  let position = start
  const hasBytes = (neededBytes: number): boolean => position + neededBytes <= bytes.length
  for (const entry of entries) {
    if (!hasBytes(1)) return null
    const olderCount = bytes[position++]!
    if (olderCount >= retainedBatchesMax || !hasBytes(olderCount * olderBatchBytes)) {
      return null
    }
    const older: ProducedBatch[] = []
    for (let index = 0; index < olderCount; index++, position += olderBatchBytes) {
      older.push({
        lastSequence: int32At(bytes, position),
        lastOffset: int64At(bytes, position + 4),
        offsetDelta: int32At(bytes, position + 12),
        timestampMs: int64At(bytes, position + 16),
      })
    }
    entry.batches.unshift(...older)
  }
  if (!hasBytes(4)) return null
  const completedCount = int32At(bytes, position)
  position += 4
  if (completedCount < 0 || !hasBytes(completedCount * completedTransactionBytes + 1)) return null
  const unreplicated: { firstOffset: Offset; lastOffset: Offset }[] = []
  for (let index = 0; index < completedCount; index++, position += completedTransactionBytes) {
    unreplicated.push({
      firstOffset: int64At(bytes, position),
      lastOffset: int64At(bytes, position + 8),
    })
  }
  const flags = bytes[position++]!
  const hasSummary = (flags & summaryFlag) !== 0
  const hasEpochs = (flags & epochsFlag) !== 0
  if (!hasBytes((hasSummary ? summaryBytes : 0) + (hasEpochs ? 4 : 0))) return null
  const summary = hasSummary ? readSummary(bytes, position) : null
  const epochsCrc = hasEpochs ? uint32At(bytes, position + (hasSummary ? summaryBytes : 0)) : null
  return { entries, unreplicated, summary, epochsCrc }
}

function readSummary(bytes: Uint8Array, position: number): SegmentSummary {
  return {
    baseOffset: int64At(bytes, position),
    sizeBytes: int64At(bytes, position + 8),
    maxTimestampMs: int64At(bytes, position + 16),
    offsetOfMaxTimestamp: int64At(bytes, position + 24),
    bytesSinceIndexEntry: int64At(bytes, position + 32),
    indexIntervalBytes: uint32At(bytes, position + 40),
    offsetsCrc: uint32At(bytes, position + 44),
    timesCrc: uint32At(bytes, position + 48),
    abortedCrc: uint32At(bytes, position + 52),
  }
}
