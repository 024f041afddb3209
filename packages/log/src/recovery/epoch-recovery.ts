import { noEpoch, type Offset } from '@trimaran/common'
import { type BatchHeader, crc32c } from '@trimaran/protocol'
import { parseEpochs } from '../directory/checkpoints.ts'
import { epochsFileName } from '../directory/file-names.ts'
import { LeaderEpochs } from '../leader-epochs.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import { readSync } from '../segment/reading.ts'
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
 * Loads the leader epoch checkpoint if it matches the checksum saved at clean shutdown or agrees
 * with the batches. Otherwise rebuilds the epochs from the batches.
 */
export function loadEpochs(segments: Segments, range: EpochRange): LeaderEpochs {
  const { disk } = segments.context
  const path = `${segments.directory}/${epochsFileName}`
  if (!disk.exists(path)) return rebuildEpochs(segments, range.from)
  const bytes = disk.readFile(path)
  const starts = parseEpochs(bytes)
  if (starts === null) return rebuildEpochs(segments, range.from)
  const epochs = new LeaderEpochs(starts, false)
  // The file was written after a deletion whose log start offset checkpoint was lost, so it lacks
  // the epochs of the records that reappeared.
  if (lacksEarlyEpochs(epochs, segments, range.logStartOffset))
    return rebuildEpochs(segments, range.from)
  if (range.shutdownSnapshotOffset !== null) {
    const snapshot = readSync(readSnapshot(disk, segments.directory, range.shutdownSnapshotOffset))
    const expectedCrc = snapshot?.epochsCrc ?? null
    if (expectedCrc === crc32c(bytes)) return epochs
    // The file may be corrupt, so keep only the entries that the batches can confirm.
    if (expectedCrc !== null) epochs.truncateFromStart(segments.first.baseOffset)
  }
  return agreeWithBatches(epochs, segments, range.from)
    ? epochs
    : rebuildEpochs(segments, range.from)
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
  const header = headerAt(segments, logStartOffset)
  return header !== null && header.baseOffset < first
}

/**
 * Compares the file with the first batch of each epoch and of each segment. If compaction has
 * removed the first batch of an epoch, the next batch must have the epoch that the file gives for
 * its offset.
 */
function agreeWithBatches(epochs: LeaderEpochs, segments: Segments, from: number): boolean {
  const endOffset = segments.all[from]?.baseOffset ?? Infinity
  const head = epochs.starts[0]
  for (const start of epochs.starts) {
    if (start.startOffset >= endOffset) break
    const header = headerAt(segments, start.startOffset)
    // The epoch starts in a deleted segment, or has no records yet.
    if (header === null) continue
    const isCompacted = header.baseOffset > start.startOffset
    const epoch = isCompacted ? epochs.epochAt(header.baseOffset) : start.epoch
    if (header.partitionLeaderEpoch !== epoch) return false
    // Only the first epoch may start inside a batch, because it starts at the log start offset.
    if (start !== head && header.baseOffset < start.startOffset) return false
  }
  for (const segment of segments.all.slice(0, from)) {
    if (head !== undefined && segment.baseOffset < head.startOffset) continue
    const first = readSync(segment.headerAt(0))
    if (first === null || first.partitionLeaderEpoch === noEpoch) continue
    if (first.partitionLeaderEpoch !== epochs.epochAt(first.baseOffset)) return false
  }
  return true
}

function headerAt(segments: Segments, offset: Offset): BatchHeader | null {
  const segmentIndex = segments.floorIndex(offset)
  if (segmentIndex < 0) return null
  const segment = segments.at(segmentIndex)
  return readSync(segment.headerAt(readSync(segment.positionOf(offset))))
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
    const endEpoch = next === undefined ? null : readSync(next.headerAt(0))?.partitionLeaderEpoch
    const scan = segments.at(segmentIndex).scan({ from: 0 }, ({ header }) => {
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
