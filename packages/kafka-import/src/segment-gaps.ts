/** Detects missing segments in a partition that is not compacted. */
import { join } from 'node:path'
import type { Offset } from '@trimaran/common'
import { ReadOnlyFile } from '@trimaran/dump/read-only-file'
import * as names from '@trimaran/log/directory/file-names'
import { readPlausibleHeader } from '@trimaran/log/formats'
import { type PlanIssue, planWarning } from '@trimaran/metadata/migration/plan-issues'
import { BATCH_OVERHEAD } from '@trimaran/protocol'
import { filesToCopy, type PartitionDirectory } from './partition-directories.ts'
import { readIfPresent } from './source.ts'

/** Reports the first gap. It is only a warning, because the topic may once have been compacted. */
export function checkSegmentGaps({ path, checkpoints }: PartitionDirectory): PlanIssue[] {
  const logStartOffset = checkpoints.get(names.logStartOffsetsFileName) ?? 0
  const baseOffsets = filesToCopy(path).flatMap(name => {
    const parsed = names.parseSegmentFileName(name)
    return parsed?.kind === 'log' ? [parsed.baseOffset] : []
  })
  for (const [index, baseOffset] of baseOffsets.entries()) {
    const next = baseOffsets[index + 1]
    if (next === undefined || next <= logStartOffset) continue
    const endOffset = readEndOffset(path, baseOffset)
    if (endOffset === null || endOffset >= next) continue
    const message = `${path} has no segment for offsets ${endOffset} to ${next - 1}. Unless the topic was compacted earlier, records are missing: restore the directory from another replica, and import again.`
    return [planWarning(message)]
  }
  return []
}

/** An entry of the offset index has a relative offset and a file position, both int32. */
const indexEntryBytes = 8

/** Starts at the last index entry if it is valid, to avoid reading the whole segment. */
function readEndOffset(directory: string, baseOffset: Offset): Offset | null {
  const index = readIfPresent(join(directory, names.segmentFileName(baseOffset, 'index')))
  const hasEntry = index !== null && index.length >= indexEntryBytes
  const position = hasEntry ? index.readUInt32BE(index.length - 4) : 0
  const file = new ReadOnlyFile(join(directory, names.segmentFileName(baseOffset, 'log')))
  try {
    const fromIndex = position < file.sizeBytes ? scanHeaders(file, position, baseOffset) : null
    return fromIndex ?? scanHeaders(file, 0, baseOffset)
  } finally {
    file.close()
  }
}

/** Returns the end offset, or null for corruption, which segment-checks.ts reports. */
function scanHeaders(file: ReadOnlyFile, start: number, baseOffset: Offset): Offset | null {
  let nextOffset = baseOffset
  for (let position = start; position < file.sizeBytes;) {
    const expected = { nextOffset, remainingBytes: file.sizeBytes - position }
    const header = readPlausibleHeader(file.view(position, BATCH_OVERHEAD), 0, expected)
    if (typeof header === 'string') return null
    position += header.sizeBytes
    nextOffset = header.lastOffset + 1
  }
  return nextOffset
}
