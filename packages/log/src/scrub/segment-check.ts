import { ClusterError, freeBuffer, type Offset } from '@trimaran/common'
import { type BatchHeader, int32At } from '@trimaran/protocol'
import type { LogState } from '../log-state.ts'
import { corruptionError } from '../segment/batch-scan.ts'
import type { PooledFile } from '../segment/file-pool.ts'
import { HeaderValidator } from '../segment/header-validator.ts'
import type { IndexEntries } from '../segment/index-entries.ts'
import { floorPosition, lastEntryWithin, offsetEntryBytes } from '../segment/offset-index.ts'
import { ReadError } from '../segment/read-error.ts'
import {
  createRecordsRead,
  type DiskRead,
  type ReadOutcome,
  tryReadAsync,
} from '../segment/reading.ts'
import type { Segment } from '../segment/segment.ts'
import { BatchStream, type StreamedBatch } from './batch-stream.ts'
import { UnindexedGaps } from './unindexed-gaps.ts'

/** Checksumming this many bytes occupies the event loop for 1 ms if the batches are tiny. */
const defaultChunkBytes = 256 * 1024
/** A fetch that starts this far before a bad sector still reads it (`replica.fetch.max.bytes`). */
const fetchBytes = 1024 * 1024

/** The offsets [fromOffset, toOffset), which a fetch cannot read. */
export interface BadRange {
  readonly fromOffset: Offset
  readonly toOffset: Offset
  /** CORRUPT, or a ReadError. */
  readonly error: ClusterError
}

export interface ScanOptions {
  /** Awaited after each read, with its size. If it resolves with false, the check is canceled. */
  readonly pace?: (sizeBytes: number) => boolean | Promise<boolean>
  /** Once this returns true, the check ends early, after at least one batch. */
  readonly shouldEnd?: () => boolean
  readonly chunkBytes?: number
  /** The number of concurrent reads. The default is one. */
  readonly readsMax?: number
  /** Receives the intact batches in offset order. */
  readonly onBatch?: (header: BatchHeader) => void
}

/** The caller reports read errors, once it knows that the file is still part of the log. */
const deferredReporting = { version: 0, onReadError: (): void => {} }

/**
 * Checks the batches of one segment from an offset onward. It stops at the end of the range, when
 * the file changes, or at a fault that hides the following batches. `offset` is where to continue.
 */
export class SegmentCheck {
  /** Everything below this offset has been checked. */
  offset: Offset
  checkedBytes = 0
  isCanceled = false
  readonly badRanges: BadRange[] = []
  /** The end of the segment when the check started. */
  readonly endOffset: Offset
  readonly #state: LogState
  readonly #segment: Segment
  readonly #file: PooledFile
  readonly #truncationCount: number
  readonly #sizeBytes: number
  #toOffset: Offset
  readonly #options: ScanOptions
  #gaps: UnindexedGaps | null = null
  #fault: { readonly error: ClusterError; readonly position: number } | null = null

  constructor(state: LogState, fromOffset: Offset, toOffset: Offset, options: ScanOptions) {
    const index = Math.max(0, state.segments.floorIndex(fromOffset))
    this.#state = state
    this.#segment = state.segments.at(index)
    this.#file = this.#segment.file
    this.#truncationCount = this.#file.truncationCount
    this.#sizeBytes = this.#file.sizeBytes
    this.#options = options
    this.offset = fromOffset
    this.endOffset = state.segments.endOffset(index, state.logEndOffset)
    this.#toOffset = Math.min(toOffset, this.endOffset)
  }

  get segment(): Segment {
    return this.#segment
  }

  /** True once the file has been removed, replaced, moved or truncated. */
  get isOutdated(): boolean {
    return this.#file.isClosed || this.#file.truncationCount !== this.#truncationCount
  }

  /** @throws ClusterError if the process lacks a resource, or the log directory has failed */
  async run(): Promise<void> {
    try {
      const index = this.#file.isPending ? null : await this.#open()
      if (index !== null) await this.#scan(index)
      if (this.isOutdated || this.isCanceled) return
      if (index === null || this.#fault === null)
        this.offset = Math.max(this.offset, this.#toOffset)
      else this.#skipFault(index, this.#fault.error, this.#fault.position)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (this.isOutdated) return
      if (!isRecordFault(error)) throw error
      // Without the file or its index, a fetch can read no part of the segment.
      this.#addBadRange(this.#segment.baseOffset, this.endOffset, error)
    }
  }

  /** Completes the index of a sealed segment in which `run` has found no fault. */
  async indexGaps(): Promise<void> {
    const [gaps, state] = [this.#gaps, this.#state]
    if (gaps !== null) await state.segments.readAsync(() => gaps.save(state, () => this.isOutdated))
  }

  /** Returns the offset index, or null if the check is outdated. */
  async #open(): Promise<IndexEntries | null> {
    const file = this.#file
    const { segments } = this.#state
    const { disk } = segments.context
    // A deleted file stays readable while it is open, but is gone after a restart.
    const stat: DiskRead = {
      file,
      content: 'records',
      runSync: () => disk.modifiedAtMs(file.path),
      runAsync: () => disk.modifiedAtMsAsync(file.path),
    }
    const outcome = await tryReadAsync(stat, deferredReporting)
    if ('error' in outcome) throw outcome.error
    const segment = this.#segment
    const isOutdated = (): boolean => this.isOutdated
    return segments.readAsync(function* () {
      return isOutdated() ? null : (yield* segments.readIndexes(segment)).offsets
    })
  }

  async #scan(index: IndexEntries): Promise<void> {
    const { chunkBytes = defaultChunkBytes, readsMax = 1, pace, shouldEnd } = this.#options
    const to = this.#sizeBytes
    const { baseOffset } = this.#segment
    const from = this.offset > baseOffset ? floorPosition(index, baseOffset, this.offset) : 0
    // The active segment may have grown since the check started.
    const validator = new HeaderValidator({
      ...this.#state.segments.boundsOf(this.#segment),
      sizeBytes: to,
      endOffset: this.endOffset,
      offsetIndex: index.content,
    })
    this.#gaps = new UnindexedGaps(this.#segment, index, this.endOffset)
    const stream = new BatchStream(
      { from, to },
      {
        onBatch: (batch, next) => this.#onBatch(batch, next, validator),
        onInvalidHeader: (problem, position) => this.#stopAt(position, problem),
      },
    )
    const reads: Promise<ReadOutcome<Uint8Array>>[] = []
    let requested = from
    for (let position = from; position < to && !this.isOutdated; position += chunkBytes) {
      for (; requested < to && reads.length < readsMax; requested += chunkBytes) {
        const read = createRecordsRead(this.#file, requested, Math.min(chunkBytes, to - requested))
        reads.push(tryReadAsync(read, deferredReporting))
      }
      const outcome = await (reads.shift() as Promise<ReadOutcome<Uint8Array>>)
      if (this.isOutdated) return
      if ('error' in outcome) {
        if (!isRecordFault(outcome.error)) throw outcome.error
        this.#fault = { error: outcome.error, position: position + chunkBytes - 1 }
        return
      }
      const { length } = outcome.value
      const wantsMore = stream.push(outcome.value)
      freeBuffer(outcome.value)
      this.checkedBytes += length
      this.isCanceled = pace !== undefined && !(await pace(length))
      if (!wantsMore || this.isCanceled) return
      if (length < chunkBytes) break
      if (shouldEnd?.() === true) this.#toOffset = Math.min(this.#toOffset, this.offset + 1)
    }
    if (!this.isOutdated) stream.end()
  }

  #onBatch(batch: StreamedBatch, next: BatchHeader | null, validator: HeaderValidator): boolean {
    const { header, position, isChecksumValid } = batch
    const problem = validator.validate(header, position, next)
    const endOffset = header.lastOffset + 1
    if (!isChecksumValid) {
      // A fetch can skip the batch if its length and offsets are right, which the next one proves.
      if (problem !== null || next?.baseOffset !== endOffset)
        return this.#stopAt(position, 'checksum mismatch')
      const error = corruptionError(this.#file.path, 'checksum mismatch', position)
      this.#addBadRange(this.offset, endOffset, error)
    } else if (problem !== null) return this.#stopAt(position, problem)
    else if (endOffset > this.offset) {
      this.offset = endOffset
      this.#options.onBatch?.(header)
    }
    this.#gaps?.onBatch(header, position)
    return this.offset < this.#toOffset
  }

  #stopAt(position: number, problem: string): false {
    this.#fault = { error: corruptionError(this.#file.path, problem, position), position }
    return false
  }

  /** A fetch starts at an index entry, so it fails up to the first entry after the fault. */
  #skipFault(index: IndexEntries, error: ClusterError, position: number): void {
    const { baseOffset } = this.#segment
    const { bytes } = index
    const count = index.countWhile(
      at => int32At(bytes, at + 4) <= position || baseOffset + int32At(bytes, at) <= this.offset,
    )
    const toOffset =
      count === index.count ? Infinity : baseOffset + int32At(bytes, count * offsetEntryBytes)
    let fromOffset = this.offset
    if (error instanceof ReadError) {
      const positionMax = floorPosition(index, baseOffset, fromOffset) - fetchBytes
      fromOffset = lastEntryWithin(index, baseOffset, positionMax)?.lastOffset ?? baseOffset
    }
    this.#addBadRange(fromOffset, Math.min(toOffset, this.endOffset), error)
  }

  #addBadRange(fromOffset: Offset, toOffset: Offset, error: ClusterError): void {
    addBadRange(this.badRanges, { fromOffset, toOffset, error })
    this.offset = Math.max(this.offset, toOffset)
  }
}

/** Keeps results small enough for one response. Further faults extend the last range. */
export const badRangesMax = 64

/** Adds a range that ends after all of `ranges`, and merges it with those that it touches. */
export function addBadRange(ranges: BadRange[], range: BadRange): void {
  if (range.fromOffset >= range.toOffset) return
  let merged = range
  for (let last = ranges.at(-1); last !== undefined; last = ranges.at(-1)) {
    if (last.toOffset < merged.fromOffset && ranges.length < badRangesMax) break
    const fromOffset = Math.min(last.fromOffset, merged.fromOffset)
    merged = { fromOffset, toOffset: Math.max(last.toOffset, merged.toOffset), error: last.error }
    ranges.pop()
  }
  ranges.push(merged)
}

export const isRecordFault = (error: unknown): error is ClusterError =>
  error instanceof ReadError
    ? error.unreadable !== null
    : error instanceof ClusterError && error.code === 'CORRUPT'
