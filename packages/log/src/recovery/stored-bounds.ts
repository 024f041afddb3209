import type { Offset } from '@trimaran/common'
import { parseEpochs } from '../directory/checkpoints.ts'
import { epochsFileName } from '../directory/file-names.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import type { SegmentBounds } from '../segment/header-validator.ts'
import { type ReadTask, readWholeFile } from '../segment/reading.ts'
import { loadIndexes } from '../segment/segment-indexes.ts'
import type { Segment } from '../segment/segment.ts'
import type { Segments } from '../segment/segments.ts'
import type { StoredJournal } from '../segment/header-journal.ts'

/**
 * Returns the bounds for a scan that replaces a segment's indexes. They include the stored offset
 * index if it is intact, because a new one would confirm a corrupt offset.
 */
export function* readStoredBounds(
  segments: Segments,
  segment: Segment,
  recordedEndOffset: Offset,
): ReadTask<SegmentBounds & { readonly journal: StoredJournal }> {
  const { baseOffset, sizeBytes } = segment
  const { context, directory } = segments
  const { endOffset } = segments.boundsOf(segment)
  const epochs = yield* readWholeFile(context.disk, `${directory}/${epochsFileName}`)
  const journal = { ...(yield* segment.journal.read()), checkpoint: epochs && parseEpochs(epochs) }
  const bounds = { baseOffset, endOffset, sizeBytes, journal }
  if (segment === segments.active) return { ...bounds, recordedEndOffset }
  const summary = (yield* readSnapshot(context.disk, directory, endOffset))?.summary
  if (summary?.baseOffset !== baseOffset || summary.sizeBytes !== sizeBytes) return bounds
  const indexes = yield* loadIndexes(context.disk, directory, summary)
  return { ...bounds, offsetIndex: indexes?.offsets.content }
}
