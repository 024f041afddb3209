import { noEpoch, type Offset } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'
import { epochsChecksum, parseEpochs } from '../directory/checkpoints.ts'
import { epochsFileName } from '../directory/file-names.ts'
import { hasMissingPrefix } from '../directory/missing-prefixes.ts'
import { LeaderEpochs } from '../leader-epochs.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { floorPosition } from '../segment/offset-index.ts'
import { readSync, readWholeFile } from '../segment/reading.ts'
import type { Segments } from '../segment/segments.ts'

interface EpochRange {
  /**
   * Index of the first segment that recovery scans anyway. Only the epochs of earlier segments are
   * needed.
   */
  readonly from: number
  /**
   * Offset of the clean shutdown snapshot, which has the checksum of the leader epoch checkpoint.
   * Null after an unclean shutdown.
   */
  readonly shutdownSnapshotOffset: Offset | null
  readonly logStartOffset: Offset
}

/**
 * Loads the leader epoch checkpoint if it matches the checksum saved at a roll or clean shutdown,
 * or agrees with the batches. Otherwise rebuilds the epochs from the batches.
 */
export function loadEpochs(segments: Segments, range: EpochRange): LeaderEpochs {
  const { disk } = segments.context
  const path = `${segments.directory}/${epochsFileName}`
  const bytes = readSync(readWholeFile(disk, path))
  const starts = bytes && parseEpochs(bytes)
  if (starts === null) return rebuildEpochs(segments, range.from)
  const epochs = new LeaderEpochs(starts, false)
  // The file was written after a deletion whose log start offset checkpoint was lost, so it lacks
  // the epochs of the records that reappeared.
  if (lacksEarlyEpochs(epochs, segments, range.logStartOffset))
    return rebuildEpochs(segments, range.from)
  const { shutdownSnapshotOffset } = range
  const endOffset = shutdownSnapshotOffset ?? segments.at(range.from).baseOffset
  const expectedCrc = readSync(readSnapshot(disk, segments.directory, endOffset))?.epochsCrc ?? null
  const covered =
    shutdownSnapshotOffset === null ? starts.filter(each => each.startOffset < endOffset) : starts
  if (expectedCrc === epochsChecksum(covered)) return epochs
  // Retention outdates the checksum of a roll, but not that of a shutdown. The file may then be
  // corrupt, so keep only the entries that the batches can confirm.
  if (expectedCrc !== null && endOffset > segments.active.baseOffset)
    epochs.truncateFromStart(segments.first.baseOffset)
  return agreeWithBatches(epochs, segments, endOffset)
    ? epochs
    : rebuildEpochs(segments, range.from)
}

/**
 * Removes the epochs below the log start offset. If the oldest segments were deleted manually, the
 * epoch of the last deleted record is kept, so that a leader can verify a follower whose log ends
 * there and may be the last copy. Only the epoch checkpoint still has that epoch, so it must be
 * known to be complete: below the recovery point, or by the checksum saved at the roll.
 */
export function removeDeletedEpochs(
  epochs: LeaderEpochs,
  { context: { disk }, directory }: Segments,
  { logStartOffset, recoveryPoint }: { logStartOffset: Offset; recoveryPoint: Offset },
): void {
  if (!hasMissingPrefix(disk, directory, logStartOffset))
    return epochs.truncateFromStart(logStartOffset)
  if (logStartOffset <= recoveryPoint) return epochs.truncateFromStart(logStartOffset - 1)
  const expectedCrc = readSync(readSnapshot(disk, directory, logStartOffset))?.epochsCrc
  const deleted = epochs.starts.filter(each => each.startOffset < logStartOffset)
  // On a match all entries stay, so that the checksum also matches after another crash.
  if (expectedCrc !== epochsChecksum(deleted)) epochs.truncateFromStart(logStartOffset)
}

/**
 * Returns whether there are records before the first epoch in the file. Compaction may have removed
 * them.
 */
function lacksEarlyEpochs(
  epochs: LeaderEpochs,
  segments: Segments,
  logStartOffset: Offset,
): boolean {
  const first = epochs.starts[0]?.startOffset ?? 0
  if (first <= logStartOffset) return false
  return headersAround(segments, logStartOffset).some(
    header => header.lastOffset >= logStartOffset && header.baseOffset < first,
  )
}

/**
 * Compares the file with the batches on both sides of each epoch boundary, and with the last batch
 * below `endOffset`. Epochs never decrease, so the batches between these agree too. Reads depend on
 * that, because they report a batch that contradicts the epoch cache as corrupt.
 */
function agreeWithBatches(epochs: LeaderEpochs, segments: Segments, endOffset: Offset): boolean {
  const firstOffset = epochs.starts[0]?.startOffset ?? 0
  const agrees = ({ baseOffset, lastOffset, partitionLeaderEpoch: epoch }: BatchHeader): boolean =>
    epoch === noEpoch ||
    lastOffset < firstOffset ||
    // Only the first epoch may start inside a batch, because it starts at the log start offset.
    (epoch === epochs.epochAt(Math.max(baseOffset, firstOffset)) &&
      epoch === epochs.epochAt(lastOffset))
  const offsets = epochs.starts.flatMap(({ startOffset }) => [startOffset - 1, startOffset])
  return [segments.first.baseOffset, ...offsets, endOffset - 1].every(
    offset => offset >= endOffset || headersAround(segments, offset).every(agrees),
  )
}

/**
 * Returns the header of the first batch that reaches `offset`, and the one before. The scan stops
 * at an invalid header, which recovery or a later read reports.
 */
function headersAround(segments: Segments, offset: Offset): BatchHeader[] {
  const segment = segments.all[segments.floorIndex(offset)]
  if (segment === undefined) return []
  const { baseOffset, sizeBytes, file } = segment
  const from =
    offset === baseOffset
      ? 0
      : floorPosition(segments.indexesOf(segment).offsets, baseOffset, offset)
  const bounds = segments.boundsOf(segment)
  const range = { from, to: sizeBytes, minOffset: baseOffset, bounds, verify: false }
  let headers: BatchHeader[] = []
  const scan = scanBatches(file, range, ({ header }) => {
    headers = [...headers.slice(-1), header]
    return header.lastOffset < offset
  })
  readSync(scan)
  return headers
}

/**
 * Rebuilds the epochs from the batches of the first `count` segments. The scan of a segment stops
 * on reaching the first epoch of the next segment. If compaction left a gap before an epoch, the
 * epoch starts where the gap starts, so that followers never truncate too little.
 */
function rebuildEpochs(segments: Segments, count: number): LeaderEpochs {
  const epochs = new LeaderEpochs([], true)
  let nextOffset: Offset | null = null
  for (let segmentIndex = 0; segmentIndex < count; segmentIndex++) {
    const next = segments.all[segmentIndex + 1]
    const endEpoch = next && headersAround(segments, next.baseOffset)[0]?.partitionLeaderEpoch
    const segment = segments.at(segmentIndex)
    const range = { from: 0, readsHeadersOnly: true, usesJournal: true }
    const scan = segment.scan(range, ({ header, position }) => {
      if (endEpoch !== undefined && endEpoch >= 0 && header.partitionLeaderEpoch > endEpoch)
        throw segment.reportCorruption('leader epoch above that of the next segment', position)
      if (header.partitionLeaderEpoch > epochs.latestEpoch) {
        epochs.assign(header.partitionLeaderEpoch, nextOffset ?? header.baseOffset)
      }
      nextOffset = header.lastOffset + 1
      return header.partitionLeaderEpoch !== endEpoch
    })
    readSync(scan)
  }
  return epochs
}
