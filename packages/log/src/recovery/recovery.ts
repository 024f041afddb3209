/**
 * Loads a log at startup, and recovers it after an unclean shutdown. The inventory is the file in
 * which the previous process listed each log's end offset. A segment summary is a segment's size
 * and index checksums, stored in the producer snapshot at its end offset. Quarantined bytes are
 * moved to a `…-stray` directory.
 */
import { ClusterError, noEpoch, type ServingDisk, type Offset } from '@trimaran/common'
import type { LogConfig } from '../config.ts'
import type { LogContext, PartitionLogView } from '../directory/context.ts'
import {
  cleanedSuffix,
  deletedSuffix,
  headerJournalName,
  isHeaderJournalPath,
  parseSegmentFileName,
  swapSuffix,
  truncatingFileName,
} from '../directory/file-names.ts'
import type { LeaderEpochs } from '../leader-epochs.ts'
import { type LogState, createLogState, type RecoveryReport } from '../log-state.ts'
import type { ProducerStates } from '../producers/producer-state.ts'
import { applyScanned } from '../producers/replay.ts'
import {
  clearSegmentSummary,
  readSnapshotContent,
  readSnapshot,
  removeSnapshots,
} from '../producers/snapshots.ts'
import { positionOfBatchAfter, scanBatches, type ScanResult } from '../segment/batch-scan.ts'
import type { StoredJournal } from '../segment/header-journal.ts'
import { journalMismatch } from '../segment/journal-check.ts'
import { readSync } from '../segment/reading.ts'
import type { Segment } from '../segment/segment.ts'
import { Segments, type QuarantineTarget } from '../segment/segments.ts'
import { sentEndOffset } from '../segment/sent-marker.ts'
import { quarantineRanges } from './quarantine-ranges.ts'
import { LogFiles } from './log-files.ts'
import { loadEpochs, removeDeletedEpochs } from './epoch-recovery.ts'
import {
  checkFirstSegment,
  checkSealedSegments,
  isShortenedByCompaction,
  hasCurrentSummary,
  hasMatchingSummary,
  markIfUpgraded,
} from './sealed-segments.ts'
import { CorruptLogError, scanReadableState } from './readable-log-state.ts'
import { readStoredBounds } from './stored-bounds.ts'
import { syncInterruptedTruncation, withTruncationMarker } from './truncation-marker.ts'

/** What the checkpoints and the inventory record about one log. Missing offsets are 0. */
export interface LogCheckpoints {
  readonly recoveryPoint: Offset
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly firstDirtyOffset: Offset
  /** The log has reached at least this offset. */
  readonly previousEndOffset: Offset
  /**
   * True if no write of the previous process was lost: it shut down cleanly, or the machine stayed
   * up.
   */
  readonly areAllWritesPresent: boolean
  /**
   * True after a clean shutdown, in which case checkpoints and snapshots are tried before a scan.
   */
  readonly isClean: boolean
  /** True if a complete inventory lists the log. */
  readonly isInInventory: boolean
  /** False if a release that does not update header journals may have changed the log. */
  readonly hasCurrentJournals: boolean
}

interface OpenLogOptions extends LogCheckpoints {
  readonly context: LogContext
  readonly directory: string
  readonly config: LogConfig
}

/**
 * Returns the highest offset that the log is known to have reached, from `recorded` and its file
 * names: a segment, index or snapshot is created only once the log reaches its offset. Returns 0
 * after an interrupted truncation, which lowered the end offset intentionally.
 */
export function computePreviousEndOffset(
  disk: ServingDisk,
  directory: string,
  recorded: Offset,
): Offset {
  let endOffset = recorded
  for (const name of disk.list(directory)) {
    if (name === truncatingFileName) return 0
    endOffset = Math.max(endOffset, parseSegmentFileName(name)?.baseOffset ?? 0)
  }
  return endOffset
}

/**
 * Opens one partition's log. After a clean shutdown, the snapshot at the log end offset describes
 * the active segment and nothing is scanned. Otherwise every batch from the segment of the recovery
 * point onward is verified, and a torn tail is truncated.
 * @throws CorruptLogError if segments are missing or durable or replicated data is corrupt, because
 * truncating there would lose acknowledged records
 * @throws ReadError if a segment cannot be read
 * @throws ClusterError DISK_FAILED if a write fails
 */
export function openLogState(
  context: LogContext,
  log: PartitionLogView,
  checkpoints: LogCheckpoints,
): LogState {
  const segments = new Segments(context, log)
  try {
    return loadState(segments, checkpoints)
  } catch (error) {
    try {
      if (!(error instanceof ClusterError) || error.code !== 'CORRUPT') throw error
      throw new CorruptLogError(error.message, scanReadableState(segments, checkpoints))
    } finally {
      // The directory may be quarantined next, so leave no open files and no pending index writes.
      segments.close()
    }
  }
}

function loadState(segments: Segments, checkpoints: LogCheckpoints): LogState {
  const { context, log } = segments
  const options = { ...checkpoints, context, directory: segments.directory, config: log.config }
  loadSegmentFiles(segments, options)
  syncInterruptedTruncation(segments)
  const isRestored = options.isClean && restoreActive(segments, options.recoveryPoint)
  const opened = isRestored
    ? loadAfterCleanShutdown(segments, options)
    : recoverTail(segments, options)
  let { logEndOffset, producers } = opened
  const { epochs, report: recovery } = opened
  const logStartOffset = effectiveStartOffset(segments, options)
  if (isStartOffsetCorrupt(options, logEndOffset)) {
    context.logEvent('warn', 'ignoring a log start offset beyond the end of the log', {
      directory: options.directory,
      logStartOffset,
      logEndOffset,
    })
    segments.close()
    return openLogState(context, log, { ...checkpoints, logStartOffset: 0 })
  }
  if (logStartOffset > logEndOffset) {
    // The records from the log start offset onward are lost, and the remaining ones were already
    // deleted.
    segments.removeFrom(0, 0)
    segments.create(logStartOffset)
    logEndOffset = logStartOffset
    epochs.clear()
    producers = readSync(segments.producersAt(logEndOffset))
  }
  epochs.truncateFromEnd(logEndOffset)
  removeDeletedEpochs(epochs, segments, { logStartOffset, recoveryPoint: options.recoveryPoint })
  // The checkpoint can predate a restart of the log at a later offset, which had another epoch.
  if (segments.sizeBytes === 0) epochs.truncateFromEnd(logEndOffset)
  removeSnapshots(options.context.disk, options.directory, offset => offset > logEndOffset)
  producers.expire(options.context.clock.wallMs(), options.config.producerIdExpirationMs)
  markIfUpgraded(segments)
  segments.updateStartMarker()
  prepareForAppends(segments)
  const firstDirtyOffset = Math.min(options.firstDirtyOffset, logEndOffset)
  return createLogState(
    { segments, epochs, producers, logStartOffset, logEndOffset, firstDirtyOffset, recovery },
    // A killed process may have left directory entries that were never synced.
    { recoveryPoint: Math.min(options.recoveryPoint, logEndOffset), isNew: !options.isClean },
  )
}

/**
 * A checkpoint from Kafka or a release before 0.8.0 has no checksum, and believing it would delete
 * the whole log. A log can end below its start offset only if it has lost writes, or if other
 * evidence shows that it was once longer.
 */
const isStartOffsetCorrupt = (stored: LogCheckpoints, logEndOffset: Offset): boolean =>
  stored.logStartOffset > logEndOffset &&
  stored.areAllWritesPresent &&
  Math.max(stored.recoveryPoint, stored.highWatermark, stored.previousEndOffset) <= logEndOffset

/**
 * Preloads the active segment's first timestamp and indexes, because appends cannot block on the
 * disk.
 */
function prepareForAppends(segments: Segments): void {
  const { active } = segments
  active.firstTimestampMs()
  try {
    if (active.isEmpty) segments.resetIndexes(active)
    else segments.indexesOf(active)
  } catch (error) {
    // The other segments are still readable. The next use of this one hits the corruption again and
    // reports it.
    if (!(error instanceof ClusterError) || error.code !== 'CORRUPT') throw error
  }
  active.file.releaseHandle()
}

interface LoadedLog {
  readonly logEndOffset: Offset
  readonly producers: ProducerStates
  readonly epochs: LeaderEpochs
  readonly report: RecoveryReport | null
}

/**
 * Discovers the segments from their file names. Removes leftovers of deletions, and orphaned index
 * files.
 */
function loadSegmentFiles(segments: Segments, options: OpenLogOptions): void {
  const { disk } = options.context
  const { directory } = options
  for (const name of disk.list(directory)) {
    if (name.endsWith(`.log${swapSuffix}`)) completeSwap(disk, directory, name)
  }
  const names = disk.list(directory)
  const bases = new Set<Offset>()
  for (const name of names) {
    const parsed = parseSegmentFileName(name)
    if (parsed?.kind === 'log') bases.add(parsed.baseOffset)
  }
  removeStaleJournals(options, bases)
  segments.startMarker.find()
  for (const base of [...bases].sort((a, b) => a - b)) segments.addExisting(base)
  // Check before removing orphaned indexes, which may be the only evidence of missing segments.
  if (bases.size > 0) checkFirstSegment(segments, options)
  const leftovers: string[] = []
  for (const name of names) {
    const parsed = parseSegmentFileName(name)
    if (name.endsWith(deletedSuffix) || name.endsWith(cleanedSuffix)) {
      leftovers.push(`${directory}/${name}`)
    } else if (parsed && parsed.kind !== 'snapshot' && !bases.has(parsed.baseOffset)) {
      disk.removeFile(`${directory}/${name}`)
    }
  }
  options.context.removeLater(leftovers, 0)
  if (bases.size === 0) segments.create(options.logStartOffset)
}

function removeStaleJournals(options: OpenLogOptions, bases: ReadonlySet<Offset>): void {
  const { directory, hasCurrentJournals } = options
  const { disk } = options.context
  const current = new Set(hasCurrentJournals ? Array.from(bases, headerJournalName) : [])
  const stale = disk.list(directory).filter(name => isHeaderJournalPath(name) && !current.has(name))
  for (const name of stale) disk.removeFile(`${directory}/${name}`)
  if (stale.length > 0) disk.queueDirectorySync(directory)
}

/**
 * Completes a segment swap that a crash interrupted: the compacted segment is durable but not yet
 * renamed. Source segments within its offset range are removed. Any source after its last batch is
 * kept and compacted again.
 */
function completeSwap(disk: ServingDisk, directory: string, name: string): void {
  const target = name.slice(0, -swapSuffix.length)
  const base = parseSegmentFileName(target)?.baseOffset
  if (base === undefined) return
  const file = disk.open(`${directory}/${name}`)
  let nextOffset = base
  // A corrupt offset must not make the swap remove later segments. The last one is never a source.
  const endOffset =
    new LogFiles(disk, directory).baseOffsets.findLast(each => each > base) ?? Infinity
  const bounds = { baseOffset: base, endOffset, sizeBytes: file.sizeBytes }
  const range = { from: 0, to: file.sizeBytes, minOffset: base, bounds, verify: true }
  const scan = scanBatches(file, range, ({ header }) => {
    nextOffset = header.lastOffset + 1
    return true
  })
  try {
    readSync(scan)
  } finally {
    file.close()
  }
  for (const other of disk.list(directory)) {
    if (other === headerJournalName(base)) disk.removeFile(`${directory}/${other}`)
    const parsed = parseSegmentFileName(other)
    if (parsed === null || parsed.baseOffset < base || parsed.baseOffset >= nextOffset) continue
    // The snapshot at the segment's base offset has the summary of the previous segment.
    if (parsed.kind === 'snapshot' && parsed.baseOffset === base) continue
    if (other !== target) disk.removeFile(`${directory}/${other}`)
  }
  disk.rename(`${directory}/${name}`, `${directory}/${target}`)
  disk.queueDirectorySync(directory)
  const following = disk.list(directory).flatMap(other => {
    const parsed = parseSegmentFileName(other)
    return parsed?.kind === 'log' && parsed.baseOffset > base ? [parsed.baseOffset] : []
  })
  // The snapshot at the next segment's base offset may have the summary of a removed source.
  if (following.length === 0) return
  const snapshot = readSync(readSnapshotContent(disk, directory, Math.min(...following)))
  if (snapshot !== null) clearSegmentSummary(disk, snapshot)
}

/**
 * Restores the active segment from the snapshot at the log end offset. Returns false if the segment
 * has changed since the clean shutdown.
 */
function restoreActive(segments: Segments, logEndOffset: Offset): boolean {
  const { active } = segments
  if (active.isEmpty) return active.baseOffset === logEndOffset
  const { disk } = segments.context
  const summary = readSync(readSnapshot(disk, segments.directory, logEndOffset))?.summary ?? null
  if (summary === null || summary.baseOffset !== active.baseOffset) return false
  if (summary.sizeBytes !== active.sizeBytes) return false
  active.restoreMetadata(summary)
  return true
}

const effectiveStartOffset = (segments: Segments, { logStartOffset }: OpenLogOptions): Offset =>
  Math.max(logStartOffset, segments.first.baseOffset)

function loadAfterCleanShutdown(segments: Segments, options: OpenLogOptions): LoadedLog {
  checkSealedSegments(segments, segments.all.length - 1, options)
  const { journal, sizeBytes } = segments.active
  journal.resume(readSync(journal.read()), sizeBytes)
  const logEndOffset = options.recoveryPoint
  const logStartOffset = effectiveStartOffset(segments, options)
  return {
    logEndOffset,
    producers: readSync(segments.producersAt(logEndOffset)),
    epochs: loadEpochs(segments, {
      from: segments.all.length,
      shutdownSnapshotOffset: logEndOffset,
      logStartOffset,
    }),
    report: null,
  }
}

interface Corruption {
  readonly segmentIndex: number
  readonly position: number
  readonly offset: Offset
  readonly problem: string
}

/** Verifies and reindexes all segments from the one that contains the recovery point. */
function recoverTail(segments: Segments, options: OpenLogOptions): LoadedLog {
  const from = Math.max(0, segments.floorIndex(options.recoveryPoint))
  checkSealedSegments(segments, from, options)
  const start = segments.at(from)
  const logStartOffset = effectiveStartOffset(segments, options)
  const epochs = loadEpochs(segments, { from, shutdownSnapshotOffset: null, logStartOffset })
  epochs.truncateFromEnd(start.baseOffset)
  const producers = readSync(segments.producersAt(start.baseOffset))
  let nextOffset = start.baseOffset
  let scannedBytes = 0
  const journals = new Map<Segment, StoredJournal>()
  let corruption: Corruption | null = null
  for (
    let segmentIndex = from;
    segmentIndex < segments.all.length && corruption === null;
    segmentIndex++
  ) {
    const segment = segments.at(segmentIndex)
    const gapProblem = describeOffsetGap(segments, segmentIndex, nextOffset, options)
    if (gapProblem !== null) {
      corruption = {
        segmentIndex: segmentIndex - 1,
        position: segments.at(segmentIndex - 1).sizeBytes,
        offset: nextOffset,
        problem: gapProblem,
      }
      break
    }
    // A crash during a roll or compaction leaves no summary. Write one, or later data loss would be
    // mistaken for compaction. The scan may also have built other indexes than the summary has.
    if (segmentIndex > from && !hasCurrentSummary(segments, segmentIndex - 1)) {
      const snapshot = readSync(segments.snapshotContentAt(segment.baseOffset, producers))
      segments.writeSummary(segments.at(segmentIndex - 1), snapshot)
    }
    if (segmentIndex > from)
      options.context.onProgress("recovering a log's segments", segmentIndex, segments.all.length)
    const scan = recoverSegment(segments, segment, { producers, epochs }, options)
    journals.set(segment, scan.journal)
    scannedBytes += segment.sizeBytes
    nextOffset = scan.nextOffset
    if (scan.problem !== null) {
      corruption = {
        segmentIndex,
        position: scan.position,
        offset: nextOffset,
        problem: scan.problem,
      }
    }
  }
  const truncatedBytes =
    corruption === null ? 0 : truncateAtCorruption(segments, corruption, options)
  // Only now, because the salvage of a corrupt log needs the original entries.
  for (const [segment, stored] of journals) {
    segment.journal.save(stored)
    if (segment !== segments.active) segment.journal.unload()
  }
  const lostBelowHighWatermark = nextOffset < options.highWatermark
  const report = {
    scannedBytes,
    truncatedBytes,
    problem: corruption?.problem ?? null,
    logEndOffset: nextOffset,
    lostBelowHighWatermark,
  }
  if (truncatedBytes > 0 || lostBelowHighWatermark) {
    options.context.logEvent('warn', 'log recovered', { directory: options.directory, ...report })
  }
  return { logEndOffset: nextOffset, producers, epochs, report }
}

/**
 * Describes the offset gap before a segment, or returns null if there is none. A segment that ends
 * before the next one starts has lost its tail, regardless of the topic's current cleanup policy.
 */
function describeOffsetGap(
  segments: Segments,
  segmentIndex: number,
  nextOffset: Offset,
  options: OpenLogOptions,
): string | null {
  const segment = segments.at(segmentIndex)
  if (segment.baseOffset < nextOffset) {
    throw new ClusterError('CORRUPT', `${segment.file.path} overlaps the previous segment`)
  }
  if (segment.baseOffset === nextOffset) return null
  if (hasMatchingSummary(segments, segmentIndex - 1)) return null
  if (isShortenedByCompaction(segments, segmentIndex - 1, options)) return null
  return `offsets missing before segment ${segment.baseOffset}`
}

function recoverSegment(
  segments: Segments,
  segment: Segment,
  into: {
    readonly producers: ProducerStates
    readonly epochs: LeaderEpochs
  },
  { config, previousEndOffset }: OpenLogOptions,
): ScanResult & { readonly nextOffset: Offset; readonly journal: StoredJournal } {
  const { producers, epochs } = into
  // `describeOffsetGap` reports an overlap with the next segment, which must not be truncated.
  const stored = readSync(readStoredBounds(segments, segment, previousEndOffset))
  const bounds = { ...stored, endOffset: Infinity }
  // The epochs of deleted segments cannot be verified, so they must not invalidate the log.
  const minEpoch = segment === segments.first ? noEpoch : epochs.latestEpoch
  const indexes = segments.resetIndexes(segment)
  let nextOffset = segment.baseOffset
  const range = {
    from: 0,
    to: segment.sizeBytes,
    minOffset: nextOffset,
    minEpoch,
    bounds,
    verify: true,
  }
  const scanning = scanBatches(segment.file, range, batch => {
    const { header } = batch
    const epoch = header.partitionLeaderEpoch
    if (nextOffset === segments.first.baseOffset && epoch < epochs.latestEpoch) epochs.clear()
    epochs.unconfirmedEpoch = epoch > epochs.latestEpoch ? epoch : noEpoch
    // As in rebuildEpochs, a gap belongs to the epoch after it.
    if (epoch >= 0) epochs.assign(epoch, nextOffset)
    segment.indexBatch(header, config.indexIntervalBytes)
    segment.journal.addRecovered(header, batch.position, stored.journal)
    applyScanned(producers, batch, indexes)
    nextOffset = header.lastOffset + 1
    return true
  })
  const scan = readSync(scanning)
  return { ...scan, nextOffset, journal: stored.journal }
}

/**
 * Truncates the log at the corruption and returns the number of bytes removed. They are
 * quarantined, unless they are just a torn write that was never acknowledged. Throws if truncating
 * would remove durable or replicated records.
 */
function truncateAtCorruption(
  segments: Segments,
  corruption: Corruption,
  options: OpenLogOptions,
): number {
  const segment = segments.at(corruption.segmentIndex)
  const later = segments.all.slice(corruption.segmentIndex + 1)
  const { file } = segment
  const fail = (explanation: string): never => {
    throw new ClusterError(
      'CORRUPT',
      `${file.path} at byte ${corruption.position} (offset ${corruption.offset}): ${corruption.problem}; ${explanation}`,
    )
  }
  if (corruption.offset < options.recoveryPoint) fail('the corruption is below the recovery point')
  const hasLaterBatches =
    later.some(other => !other.isEmpty) ||
    positionOfBatchAfter(file, {
      from: corruption.position,
      to: file.sizeBytes,
      minOffset: corruption.offset,
    }) !== null
  // The high watermark checkpoint is seconds old. If no write was lost, the inventory is more
  // recent.
  const { highWatermark, previousEndOffset, areAllWritesPresent } = options
  const writtenEndOffset = Math.max(previousEndOffset, sentEndOffset(segments))
  const mayBeCommitted =
    corruption.offset < Math.max(highWatermark, areAllWritesPresent ? writtenEndOffset : 0)
  if (hasLaterBatches && mayBeCommitted) fail('valid batches follow, which may be committed')
  const truncatedBytes =
    later.reduce((sum, other) => sum + other.sizeBytes, 0) + file.sizeBytes - corruption.position
  options.context.events.beforeTornTailTruncation()
  let quarantine: QuarantineTarget | undefined
  // The batch is intact if only its journal entry was lost.
  const mayBeIntact = corruption.problem === journalMismatch
  if (hasLaterBatches || mayBeIntact || (mayBeCommitted && truncatedBytes > 0)) {
    // The copy is named after its offset, unless the next segment has that name.
    const offset =
      later[0]?.baseOffset === corruption.offset ? segment.baseOffset : corruption.offset
    const tailRange = { file, from: corruption.position, to: file.sizeBytes, offset }
    const reason = mayBeCommitted ? 'damaged' : 'tail'
    const quarantining = quarantineRanges(
      segments,
      tailRange.from < tailRange.to ? [tailRange] : [],
      {
        reason,
        endOffset: null,
        sizeBytes: truncatedBytes,
      },
    )
    quarantine = { directory: readSync(quarantining), fromOffset: corruption.offset }
  }
  withTruncationMarker(segments, () => {
    segments.removeFrom(corruption.segmentIndex + 1, 0, quarantine)
    if (corruption.position < file.sizeBytes) file.truncate(corruption.position)
  })
  return truncatedBytes
}
