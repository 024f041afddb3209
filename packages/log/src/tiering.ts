/** The operations on a local log that only tiered storage needs. */
import { ClusterError, type LeaderEpoch, must, type Offset } from '@trimaran/common'
import { tieredMarkerName } from './directory/file-names.ts'
import { readFetch } from './fetching.ts'
import type { EpochStart } from './leader-epochs.ts'
import { failDirectoryOnError, type LogState } from './log-state.ts'
import type { PartitionLog } from './partition-log.ts'
import { decodeProducerSnapshot, encodeProducerSnapshot } from './producers/producer-snapshot.ts'
import { ProducerStates } from './producers/producer-state.ts'
import { readSnapshot, writeDurableSnapshot } from './producers/snapshots.ts'
import { type FileRange, quarantineRanges } from './recovery/quarantine-ranges.ts'
import { countDeletableSegments, removeOldest, type RetentionLimits } from './retention.ts'
import { abortedInMarkerOrder } from './segment/aborted-lookup.ts'
import { readSync, type ReadTask } from './segment/reading.ts'
import type { AbortedTransaction } from './segment/transaction-index.ts'

const stateOf = (log: PartitionLog): LogState => must(log.fileState, 'the log has no segments')

export const epochStartsOf = (log: PartitionLog): readonly EpochStart[] =>
  log.fileState?.epochs.starts ?? []

/** Returns the first end offset of a sealed segment that is above `offset`, or null. */
export function nextSealedEndOffset(log: PartitionLog, offset: Offset): Offset | null {
  const segments = log.fileState?.segments
  return segments?.all[Math.max(0, segments.floorIndex(offset)) + 1]?.baseOffset ?? null
}

interface TailSize {
  /** The bytes of the segments that start at or above the offset. */
  readonly bytesMin: number
  /** Includes an estimate for the segment that contains the offset. */
  readonly bytes: number
  /** Like `bytes`, without the active segment. */
  readonly sealedBytes: number
  readonly sealedSegments: number
}

/** Measures the log from `offset` on, without reading it. */
export function measureTail(log: PartitionLog, offset: Offset): TailSize {
  const size = { bytesMin: 0, bytes: 0, sealedBytes: 0, sealedSegments: 0 }
  const segments = log.fileState?.segments
  if (segments === undefined) return size
  for (
    let segmentIndex = Math.max(0, segments.floorIndex(offset));
    segmentIndex < segments.all.length;
    segmentIndex++
  ) {
    const { baseOffset, sizeBytes } = segments.at(segmentIndex)
    const endOffset = segments.endOffset(segmentIndex, log.logEndOffset)
    if (endOffset <= offset) continue
    const fraction = baseOffset >= offset ? 1 : (endOffset - offset) / (endOffset - baseOffset)
    if (baseOffset >= offset) size.bytesMin += sizeBytes
    size.bytes += Math.ceil(sizeBytes * fraction)
    if (segmentIndex === segments.all.length - 1) break
    size.sealedBytes = size.bytes
    size.sealedSegments++
  }
  return size
}

function* fileRanges(state: LogState, from: Offset, to: Offset): ReadTask<FileRange[]> {
  const { segments } = state
  const first = Math.max(0, segments.floorIndex(from))
  const covering = segments.all.slice(first, segments.floorIndex(to - 1) + 1)
  const ranges: FileRange[] = []
  for (const segment of covering)
    ranges.push({
      file: segment.file,
      offset: Math.max(from, segment.baseOffset),
      from: from > segment.baseOffset ? yield* segment.positionOf(from) : 0,
      to: segment === covering.at(-1) ? yield* segment.positionOf(to) : segment.sizeBytes,
    })
  return ranges
}

const totalBytes = (ranges: readonly FileRange[]): number =>
  ranges.reduce((sum, { from, to }) => sum + to - from, 0)

/** Returns the exact size of the batches in [from, to), at the cost of two index lookups. */
export async function sizeBetween(log: PartitionLog, from: Offset, to: Offset): Promise<number> {
  const state = log.fileState
  if (state === null || from >= to) return 0
  return totalBytes(await state.segments.readAsync(() => fileRanges(state, from, to)))
}

/**
 * True if every transaction that starts below `offset` has a replicated marker. Unlike the last
 * stable offset, this also covers transactions that start below the log start offset.
 */
export const isStableBelow = (log: PartitionLog, offset: Offset, highWatermark: Offset): boolean =>
  (stateOf(log).producers.firstUnstableOffset(highWatermark) ?? offset) >= offset

/**
 * Reads the first batches of [from, to). Resolves with null if they have been removed.
 * @throws ClusterError CORRUPT, after reporting it so that another replica takes over
 */
export async function readForUpload(
  log: PartitionLog,
  from: Offset,
  to: Offset,
  maxBytes: number,
): Promise<Uint8Array | null> {
  const state = stateOf(log)
  const { version } = log
  const limits = { endOffset: to, maxBytes, minOneBatch: true, reader: 'replica' } as const
  return state.segments.readAsync(function* () {
    if (log.version !== version || from < log.logStartOffset || to > log.logEndOffset) return null
    const { records } = yield* readFetch(state, from, limits)
    return from < log.logStartOffset ? null : records
  })
}

/** Returns the aborted transactions that overlap [from, to), ascending by first offset. */
export async function readAbortedTransactions(
  log: PartitionLog,
  from: Offset,
  to: Offset,
): Promise<AbortedTransaction[]> {
  const { segments } = stateOf(log)
  const aborted = await segments.readAsync(() => abortedInMarkerOrder(segments, from, to))
  return aborted.sort((a, b) => a.firstOffset - b.firstOffset)
}

/** The producers that `addEarlierProducers` has restored. The snapshots on disk lack them. */
const earlierProducers = new WeakMap<PartitionLog, ProducerStates>()

const encodeProducers = (states: ProducerStates): Uint8Array =>
  encodeProducerSnapshot(states, { summary: null, epochsCrc: null })

/** Returns the producer state at the log end offset. */
export const currentProducerSnapshot = (log: PartitionLog): Uint8Array =>
  encodeProducers(stateOf(log).producers)

/** Returns the producer state at `offset`. Unless a segment starts there, this needs a scan. */
export async function producerSnapshotAt(log: PartitionLog, offset: Offset): Promise<Uint8Array> {
  const { segments } = stateOf(log)
  const producers = await segments.readAsync(() => segments.producersAt(offset))
  mergeEarlierProducers(log, producers)
  return encodeProducers(producers)
}

/** False if the producer state from before the first segment, which no batch has, is lost. */
export async function hasStartSnapshot(log: PartitionLog): Promise<boolean> {
  const { segments, context } = stateOf(log)
  return segments.readAsync(function* () {
    const { baseOffset } = segments.first
    return (
      baseOffset === 0 || (yield* readSnapshot(context.disk, log.directory, baseOffset)) !== null
    )
  })
}

/**
 * Adds the producers that the log does not know, and whose batches all precede it. One with an open
 * transaction is left out, because the log may have seen its marker and then expired it.
 */
export function addEarlierProducers(log: PartitionLog, earlier: ProducerStates): void {
  earlierProducers.set(log, earlier)
  mergeEarlierProducers(log, stateOf(log).producers)
}

function mergeEarlierProducers(log: PartitionLog, producers: ProducerStates): void {
  const earlier = earlierProducers.get(log)
  earlier?.expire(stateOf(log).context.clock.wallMs(), log.config.producerIdExpirationMs)
  for (const entry of earlier?.entries() ?? []) {
    const isEarlier = (entry.batches.at(-1)?.lastOffset ?? Infinity) < log.logStartOffset
    if (isEarlier && entry.currentTransactionFirstOffset < 0) producers.addIfUnknown(entry)
  }
}

/** Decodes a snapshot for `truncateFullyAndStartAt`. */
export function restoreProducers(bytes: Uint8Array, offset: Offset): ProducerStates {
  const snapshot = decodeProducerSnapshot(bytes)
  if (snapshot === null)
    throw new ClusterError('CORRUPT', `The producer snapshot at offset ${offset} is invalid.`)
  const states = new ProducerStates()
  states.restore(snapshot.entries, snapshot.unreplicated, offset)
  return states
}

/**
 * Returns the end offset of the oldest segments that exceed the limits and end at or below
 * `endOffset`. Returns null if that would not advance the log start offset.
 */
export async function expiredEndOffset(
  log: PartitionLog,
  endOffset: Offset,
  limits: RetentionLimits,
): Promise<Offset | null> {
  const state = log.fileState
  if (state === null) return null
  const { segments, context } = state
  return segments.readAsync(function* () {
    const { first } = segments
    const count = yield* countDeletableSegments(state, endOffset, context.clock.wallMs(), limits)
    // The count is meaningless if segments were removed during a read.
    if (count === 0 || segments.first !== first) return null
    const offset = segments.endOffset(count - 1, state.logEndOffset)
    return offset > state.logStartOffset && offset <= endOffset ? offset : null
  })
}

/**
 * Deletes the segments that end at or below `offset`. The producer state at the new start is made
 * durable first, because it can no longer be rebuilt from the batches. Segments that overlap `kept`
 * are moved to a stray directory instead, which needs no free space.
 */
export async function deleteSegmentsBelow(
  log: PartitionLog,
  offset: Offset,
  isStillSafe: () => boolean,
  kept: { readonly baseOffset: Offset; readonly endOffset: Offset } | null = null,
): Promise<void> {
  const state = stateOf(log)
  const { segments } = state
  const isUnchanged = (): boolean => !log.isClosed && state.context.failed === null && isStillSafe()
  if (!isUnchanged()) return
  if (offset === log.logEndOffset) log.roll()
  if (segments.floorIndex(offset) <= 0) return
  const { baseOffset } = segments.at(segments.floorIndex(offset))
  // The log does not flush a segment that it no longer has.
  if (kept !== null) await state.flusher.flush()
  if (!isUnchanged()) return
  const snapshot = await segments.readAsync(() => segments.snapshotContentAt(baseOffset))
  if (!isUnchanged() || segments.floorIndex(baseOffset) <= 0) return
  failDirectoryOnError(state, () => {
    writeDurableSnapshot(state.context.disk, snapshot)
    if (kept !== null)
      quarantineOldest(state, kept.baseOffset, Math.min(kept.endOffset, baseOffset))
    removeOldest(state, segments.floorIndex(baseOffset))
  })
  log.incrementLogStartOffset(baseOffset)
}

/** Moves the sealed segments that overlap [from, to) to a stray, and deletes the earlier ones. */
function quarantineOldest(state: LogState, from: Offset, to: Offset): void {
  const { segments, context, log } = state
  const count = segments.floorIndex(to - 1) + 1
  const moved = segments.all.slice(Math.max(0, segments.floorIndex(from)), count)
  if (from >= to || moved[0] === undefined) return
  const fromOffset = moved[0].baseOffset
  const details = {
    reason: 'unverified',
    firstOffset: Math.max(fromOffset, state.logStartOffset),
    endOffset: segments.at(count).baseOffset,
    sizeBytes: moved.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
  } as const
  const keptIn = readSync(quarantineRanges(segments, [], details))
  segments.removeOldest(count, log.config.fileDeleteDelayMs, { directory: keptIn, fromOffset })
  context.disk.queueDirectorySync(keptIn)
  context.disk.inOrder(segments.directory)
  context.disk.queueDirectorySync(segments.directory)
  context.logEvent('warn', 'records that tiered storage lacks are quarantined', {
    topic: log.topicName,
    partition: log.partition,
    firstOffset: from,
    endOffset: to,
    keptIn,
    hint: 'if the partition has reported data loss, pass this path to trimaran strays restore, and otherwise to trimaran strays delete',
  })
}

/**
 * An empty file whose name has the leader epoch in which the log was found to match the uploads.
 * It needs no sync, because its loss only repeats the comparison.
 */
const comparedMarkerPrefix = '.trimaran_tier_compared_'

/** Returns −1 if the log has never been compared. */
export function readComparedEpoch(log: PartitionLog): LeaderEpoch {
  const { context, segments } = stateOf(log)
  const names = context.disk
    .list(segments.directory)
    .filter(name => name.startsWith(comparedMarkerPrefix))
  return Math.max(-1, ...names.map(name => Number(name.slice(comparedMarkerPrefix.length)) || -1))
}

/** An empty file that shows that a comparison was impossible. Only an operator deletes it. */
export const failedComparisonMarkerName = `${comparedMarkerPrefix}failed`

export const hasFailedComparison = (log: PartitionLog): boolean =>
  log.fileState?.context.disk.exists(`${log.directory}/${failedComparisonMarkerName}`) === true

export function writeComparedEpoch(log: PartitionLog, epoch: LeaderEpoch | 'failed'): void {
  const { context, segments } = stateOf(log)
  try {
    context.disk
      .open(`${segments.directory}/${comparedMarkerPrefix}${epoch}`, { create: true })
      .close()
  } catch (error) {
    // Retention waits for the comparison, so a full disk must not hold it up.
    if (!(error instanceof ClusterError) || error.code !== 'DISK_FULL') throw error
  }
}

/** True if the records before the local log were in tiered storage when the log was last in use. */
export const hasTieredPrefix = (log: PartitionLog): boolean =>
  log.fileState?.context.disk.exists(`${log.directory}/${tieredMarkerName}`) === true

/** A disk error fails the data directory. */
export function setTieredPrefix(log: PartitionLog, isTiered: boolean): void {
  if (hasTieredPrefix(log) === isTiered) return
  const { context } = stateOf(log)
  const path = `${log.directory}/${tieredMarkerName}`
  try {
    if (isTiered) context.disk.open(path, { create: true }).close()
    else context.disk.removeFile(path)
    context.disk.queueDirectorySync(log.directory)
  } catch (error) {
    context.fail(error, log.directory)
  }
}
