/**
 * Copying a data directory over an earlier copy without deleting, as plain rsync does, keeps
 * segments that retention, compaction or truncation had removed in between. They are moved into a
 * stray directory (`…-stray`) that is never removed automatically, because nothing proves that they
 * are redundant.
 */
import type { Offset } from '@trimaran/common'
import type { LogContext, LogIdentity } from '../directory/context.ts'
import { parseSegmentFileName, segmentFilePath } from '../directory/file-names.ts'
import { readSync } from '../segment/reading.ts'
import { startMarkerOffsets } from '../segment/start-marker.ts'
import { quarantineRanges } from './quarantine-ranges.ts'
import { LogFiles } from './log-files.ts'
import type { LogCheckpoints } from './recovery.ts'

interface ClosedLog {
  readonly context: LogContext
  readonly log: LogIdentity
  readonly directory: string
}

/**
 * Handles segments below the start marker (the file that records the log's first base offset), and
 * returns the log start offset to open with.
 */
export function resolveSegmentsBelowStart(
  closedLog: ClosedLog,
  { logStartOffset, isClean }: LogCheckpoints,
): Offset {
  const { context, directory } = closedLog
  const markers = startMarkerOffsets(context.disk, directory)
  const markedOffset = markers.at(-1) ?? 0
  if (markedOffset === 0) return logStartOffset
  const files = new LogFiles(context.disk, directory)
  const below = files.baseOffsets.slice(0, Math.max(0, files.baseOffsets.indexOf(markedOffset)))
  const isContiguous = below.every((base, index) => {
    const nextBase = below[index + 1] ?? markedOffset
    return files.segmentEndOffset(base, nextBase) === nextBase
  })
  if (!isContiguous) quarantine(closedLog, files, below)
  // If an operator has put older segments back, lower the log start offset to include them.
  // Otherwise retention would delete them again.
  const isRestored =
    isContiguous && isClean && markers.length === 1 && logStartOffset === markedOffset
  return isRestored ? (below[0] ?? markedOffset) : logStartOffset
}

/** Quarantines segments that later ones have replaced. Returns false if there are none. */
export function quarantineSuperseded(closedLog: ClosedLog): boolean {
  const files = new LogFiles(closedLog.context.disk, closedLog.directory)
  const superseded: Offset[] = []
  for (let index = 0; index < files.baseOffsets.length - 1; index++) {
    const following = supersededAfter(files, index)
    superseded.push(...following)
    index += following.length
  }
  if (superseded.length > 0) quarantine(closedLog, files, superseded)
  return superseded.length > 0
}

function supersededAfter(files: LogFiles, index: number): readonly Offset[] {
  const [base, nextBase] = files.baseOffsets.slice(index, index + 2) as [Offset, Offset]
  const endOffset = files.segmentEndOffset(base, nextBase)
  if (endOffset === nextBase) return []
  const later = files.baseOffsets.slice(index + 1)
  const firstBatch = (each: Offset) => files.findBatch(each, each)
  if (later.includes(endOffset)) {
    const covered = later.filter(each => each < endOffset)
    return covered.every(each => (firstBatch(each)?.baseOffset ?? each) < endOffset) ? covered : []
  }
  // Leader epochs never decrease, so segments of older epochs at the end had been truncated.
  const epoch = files.findBatch(base)?.partitionLeaderEpoch ?? -1
  const nonEmpty = later.filter(each => files.sizeOf(each) > 0)
  const isOlder = (each: Offset): boolean =>
    (files.findBatch(each)?.partitionLeaderEpoch ?? Infinity) < epoch
  return nonEmpty.length > 0 && nonEmpty.every(isOlder) ? later : []
}

function quarantine(closedLog: ClosedLog, files: LogFiles, bases: readonly Offset[]): void {
  const { context, directory } = closedLog
  const { disk } = context
  const sizeBytes = bases.reduce((sum, base) => sum + files.sizeOf(base), 0)
  const keptIn = readSync(
    quarantineRanges(closedLog, [], { reason: 'leftover', endOffset: null, sizeBytes }),
  )
  const remaining = new Set(files.baseOffsets)
  for (const base of bases) remaining.delete(base)
  // Other snapshots may describe a truncated history, and their names would suggest a longer log.
  for (const name of disk.list(directory)) {
    const parsed = parseSegmentFileName(name)
    if (parsed !== null && parsed.kind !== 'log' && !remaining.has(parsed.baseOffset))
      disk.removeFile(`${directory}/${name}`)
  }
  for (const base of bases)
    disk.rename(segmentFilePath(directory, base, 'log'), segmentFilePath(keptIn, base, 'log'))
  disk.queueDirectorySync(keptIn)
  disk.inOrder(directory)
  disk.queueDirectorySync(directory)
  context.logEvent('warn', 'leftover segments quarantined', {
    directory,
    segmentCount: bases.length,
    keptIn,
    hint:
      'the log had already removed these segments. If you do not need them, delete the ' +
      'directory named by keptIn. Copy data directories with rsync --delete to avoid this',
  })
}
