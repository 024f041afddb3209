import type { Offset, ServingDisk } from '@trimaran/common'
import type { BatchHeader } from '@trimaran/protocol'
import { parseSegmentFileName, segmentFilePath } from '../directory/file-names.ts'
import { readSnapshot } from '../producers/snapshots.ts'
import { scanBatches } from '../segment/batch-scan.ts'
import { readSync } from '../segment/reading.ts'

/**
 * A read-only view of the directory of a log that is not open. It blocks, so use it only at
 * startup.
 */
export class LogFiles {
  readonly directory: string
  /** The base offsets of the segments, ascending. */
  readonly baseOffsets: readonly Offset[]
  readonly #disk: ServingDisk

  constructor(disk: ServingDisk, directory: string) {
    this.#disk = disk
    this.directory = directory
    this.baseOffsets = disk
      .list(directory)
      .map(parseSegmentFileName)
      .flatMap(parsed => (parsed?.kind === 'log' ? [parsed.baseOffset] : []))
      .sort((a, b) => a - b)
  }

  sizeOf(base: Offset): number {
    const file = this.#disk.open(segmentFilePath(this.directory, base, 'log'))
    const { sizeBytes } = file
    file.close()
    return sizeBytes
  }

  /** Returns the first valid batch of a segment that reaches `offset`, or else its last one. */
  findBatch(base: Offset, offset: Offset = Infinity): BatchHeader | null {
    const file = this.#disk.open(segmentFilePath(this.directory, base, 'log'))
    let found: BatchHeader | null = null
    try {
      const range = { from: 0, to: file.sizeBytes, minOffset: base, verify: true }
      const scan = scanBatches(file, range, ({ header }) => {
        found = header
        return header.lastOffset < offset
      })
      readSync(scan)
    } finally {
      file.close()
    }
    return found
  }

  /** Returns the end offset of a segment. It is scanned only if no snapshot records its size. */
  segmentEndOffset(base: Offset, nextBase: Offset): Offset {
    const summary = readSync(readSnapshot(this.#disk, this.directory, nextBase))?.summary
    if (summary?.baseOffset === base && summary.sizeBytes === this.sizeOf(base)) return nextBase
    return (this.findBatch(base)?.lastOffset ?? base - 1) + 1
  }

  lastBatch(): BatchHeader | null {
    const base = this.baseOffsets.findLast(each => this.sizeOf(each) > 0)
    return base === undefined ? null : this.findBatch(base)
  }

  endOffset(): Offset {
    return Math.max((this.lastBatch()?.lastOffset ?? -1) + 1, this.baseOffsets.at(-1) ?? 0)
  }

  /**
   * True if this log contains the last batch of `other`, which is then an earlier state of this
   * log.
   */
  containsLastBatchOf(other: LogFiles): boolean {
    const last = other.lastBatch()
    const base = this.baseOffsets.findLast(each => last !== null && each <= last.baseOffset)
    if (last === null || base === undefined) return false
    const localBatch = this.findBatch(base, last.baseOffset)
    return (
      localBatch?.baseOffset === last.baseOffset &&
      localBatch.crc === last.crc &&
      localBatch.partitionLeaderEpoch === last.partitionLeaderEpoch
    )
  }
}
