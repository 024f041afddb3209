import type { Offset, ServingFile } from '@trimaran/common'
import type { LogIdentity } from '../directory/context.ts'
import { segmentFilePath } from '../directory/file-names.ts'
import { yieldDiskCall, type ReadableFile, readBytes, type ReadTask } from '../segment/reading.ts'
import type { Segments } from '../segment/segments.ts'
import {
  formatStrayMetadata,
  type StrayMetadata,
  strayMetadataFileName,
} from '../quarantine/stray-metadata.ts'

const chunkBytes = 1024 * 1024

/** A byte range of a segment file, and the log offset at which it starts. */
export interface FileRange {
  readonly file: ReadableFile
  readonly from: number
  readonly to: number
  readonly offset: Offset
}

/**
 * Appends a byte range to `target`. If the file was truncated externally, only the remaining bytes
 * are copied.
 */
export function* copyRange(
  { file, from, to }: Omit<FileRange, 'offset'>,
  target: Pick<ServingFile, 'append' | 'written'>,
): ReadTask<void> {
  for (let position = from; position < to; position += chunkBytes) {
    target.append([yield* readBytes(file, position, Math.min(chunkBytes, to - position))])
    // Apply backpressure: on a slow disk the chunks would accumulate in memory.
    yield* yieldDiskCall({
      runSync: () => undefined,
      runAsync: async () => (await target.written) ?? undefined,
    })
  }
}

/**
 * Copies bytes that are about to be removed from a log into a new stray directory (`…-stray`),
 * where an operator can inspect them, and returns its path. The directory is durable before any
 * later change to the log.
 */
export function* quarantineRanges(
  { context, log, directory }: Pick<Segments, 'context' | 'directory'> & { log: LogIdentity },
  ranges: readonly FileRange[],
  details: Pick<StrayMetadata, 'reason' | 'endOffset' | 'sizeBytes'> & { firstOffset?: Offset },
): ReadTask<string> {
  const { disk, strayDirectories, clock } = context
  const path = strayDirectories.newPath(log)
  const metadata = {
    ...details,
    topic: log.topicName,
    topicId: log.topicId,
    partition: log.partition,
    setAsideAtMs: clock.wallMs(),
    firstOffset: details.firstOffset ?? ranges[0]?.offset ?? null,
    highWatermark: null,
    cutToOffset: null,
    restoredAtMs: null,
  }
  disk.makeDirectory(path)
  disk.replaceFile(`${path}/${strayMetadataFileName}`, formatStrayMetadata(metadata))
  for (const range of ranges) {
    const copy = disk.open(segmentFilePath(path, range.offset, 'log'), { create: true })
    try {
      yield* copyRange(range, copy)
      copy.queueSync()
    } finally {
      copy.close()
    }
  }
  disk.queueDirectorySync(path)
  disk.queueDirectorySync(context.directory)
  disk.inOrder(directory)
  strayDirectories.add(path, metadata)
  return path
}
