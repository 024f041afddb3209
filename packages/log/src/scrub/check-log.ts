/**
 * Checks the files of an open log while it serves requests. All reads are asynchronous and bypass
 * the tail cache.
 */
import { ClusterError, type Offset } from '@trimaran/common'
import type { LogState } from '../log-state.ts'
import type { PartitionLog } from '../partition-log.ts'
import { ReadError } from '../segment/read-error.ts'
import type { Segment } from '../segment/segment.ts'
import { type BadFile, DerivedFileCheck } from './derived-files.ts'
import {
  addBadRange,
  type BadRange,
  badRangesMax,
  type ScanOptions,
  SegmentCheck,
} from './segment-check.ts'

export type { BadFile, BadRange }

/** A failing device takes seconds per bad read, so the rest of a segment then counts as bad. */
const readErrorsPerSegmentMax = 3

export interface CheckOptions extends ScanOptions {
  /** Defaults to the log start offset. */
  readonly fromOffset?: Offset
  /** Defaults to the log end offset at the time of the call. */
  readonly toOffset?: Offset
  /** The default is true. */
  readonly includesActiveSegment?: boolean
  /** Whether bad records are reported to the log directory's listener. The default is true. */
  readonly reportsCorruption?: boolean
  /** Also checks the indexes, snapshots and metadata files, and rebuilds the bad ones. */
  readonly repairsDerivedFiles?: boolean
}

export interface LogCheck {
  /** The offsets [startOffset, endOffset) were checked, and are still in the log. */
  readonly startOffset: Offset
  readonly endOffset: Offset
  /** Ascending and disjoint. There are at most 64, so the last may include intact records. */
  readonly badRanges: readonly BadRange[]
  readonly badFiles: readonly BadFile[]
  readonly checkedBytes: number
}

/**
 * Returns null if the log was closed, or `pace` canceled the check.
 * @throws ClusterError if the result is unknown, because the log directory has failed or the
 * process lacks a resource such as file descriptors
 */
export async function checkLog(
  log: PartitionLog,
  options: CheckOptions = {},
): Promise<LogCheck | null> {
  if (log.isClosed) return null
  const state = log.fileState
  if (state === null)
    return { startOffset: 0, endOffset: 0, badRanges: [], badFiles: [], checkedBytes: 0 }
  try {
    return await new LogChecker(state, options).run()
  } catch (error) {
    if (error instanceof ClusterError && log.isClosed) return null
    throw error
  }
}

class LogChecker {
  readonly #state: LogState
  readonly #options: CheckOptions
  readonly #fromOffset: Offset
  #toOffset: Offset
  /** The files that belong to no sealed segment are checked with the start of the log. */
  readonly #includesLogFiles: boolean
  #offset: Offset
  #checkedBytes = 0
  /** The checks that found bad records. */
  readonly #failed: SegmentCheck[] = []
  readonly #badFiles = new Map<string, BadFile>()

  constructor(state: LogState, options: CheckOptions) {
    const { segments, logStartOffset, logEndOffset } = state
    this.#state = state
    this.#options = options
    this.#offset = this.#fromOffset = Math.max(options.fromOffset ?? 0, logStartOffset)
    this.#toOffset = Math.min(
      options.toOffset ?? Infinity,
      options.includesActiveSegment === false ? segments.active.baseOffset : logEndOffset,
    )
    this.#includesLogFiles = this.#fromOffset === logStartOffset
  }

  async run(): Promise<LogCheck | null> {
    const state = this.#state
    let needsLogFiles = this.#includesLogFiles
    for (;;) {
      if (state.log.isClosed) return null
      if (state.context.failed !== null) throw state.context.failed
      this.#discardOutdatedFindings()
      this.#offset = Math.max(this.#offset, state.logStartOffset)
      if (this.#offset < Math.min(this.#toOffset, state.logEndOffset)) {
        if (!(await this.#checkNextSegment())) return null
        if (this.#options.shouldEnd?.() === true)
          this.#toOffset = Math.min(this.#toOffset, this.#offset)
      } else if (needsLogFiles && this.#failed.length === 0) {
        const derived = await this.#findBadFiles(state.segments.active, true)
        if (!(await this.#repairBadFiles(derived))) return null
        needsLogFiles = derived?.wasInterrupted === true && !state.segments.active.file.isClosed
      } else return this.#finish()
    }
  }

  /** A finding in a file that has since changed proves nothing, so its range is checked again. */
  #discardOutdatedFindings(): void {
    const index = this.#failed.findIndex(check => check.isOutdated)
    if (index < 0) return
    for (const { badRanges } of this.#failed.splice(index))
      this.#offset = Math.min(this.#offset, badRanges[0]?.fromOffset ?? Infinity)
  }

  /** Returns false if the check was canceled. */
  async #checkNextSegment(): Promise<boolean> {
    const check = new SegmentCheck(this.#state, this.#offset, this.#toOffset, this.#options)
    const { segment, badRanges } = check
    const isSealed = segment !== this.#state.segments.active
    const isAtStart = this.#offset <= Math.max(segment.baseOffset, this.#state.logStartOffset)
    // This comes first, because loading a bad index for the scan would rebuild it unreported.
    let derived = isSealed && isAtStart ? await this.#findBadFiles(segment, false) : null
    await check.run()
    if (check.isCanceled) return false
    this.#offset = check.offset
    this.#checkedBytes += check.checkedBytes
    if (badRanges.length > 0) this.#addFindings(check)
    // The files of a segment with bad records are replaced when the replica is rebuilt.
    if (check.isOutdated || this.#failed.at(-1)?.segment === segment) return true
    if (isSealed && this.#options.repairsDerivedFiles === true) await check.indexGaps()
    if (isSealed) segment.file.releaseHandle()
    while (await this.#repairBadFiles(derived)) {
      // A change to any segment interrupts the check, although this one's files may be the same.
      if (derived?.wasInterrupted !== true || segment.file.isClosed) return true
      derived = await this.#findBadFiles(segment, false)
    }
    return false
  }

  #addFindings(check: SegmentCheck): void {
    this.#failed.push(check)
    const readErrors = this.#failed.filter(
      ({ segment, badRanges }) =>
        segment === check.segment && badRanges.at(-1)?.error instanceof ReadError,
    )
    if (readErrors.length >= readErrorsPerSegmentMax) this.#offset = check.endOffset
    if (this.#failed.length >= badRangesMax) this.#offset = Math.max(this.#offset, this.#toOffset)
    const { error } = check.badRanges.at(-1) as BadRange
    addBadRange(check.badRanges, { fromOffset: check.offset, toOffset: this.#offset, error })
  }

  async #findBadFiles(
    segment: Segment,
    includesLogFiles: boolean,
  ): Promise<DerivedFileCheck | null> {
    if (this.#options.repairsDerivedFiles !== true) return null
    const check = new DerivedFileCheck(this.#state, segment)
    await check.find({ includesLogFiles })
    return check
  }

  /** Returns false if the check was canceled. */
  async #repairBadFiles(check: DerivedFileCheck | null): Promise<boolean> {
    if (check === null) return true
    for (const file of await check.repair()) this.#badFiles.set(file.path, file)
    this.#checkedBytes += check.checkedBytes
    return this.#options.pace?.(check.checkedBytes) ?? true
  }

  #finish(): LogCheck {
    const { segments, logStartOffset, logEndOffset } = this.#state
    const startOffset = Math.min(Math.max(this.#fromOffset, logStartOffset), logEndOffset)
    const endOffset = Math.max(startOffset, Math.min(this.#toOffset, logEndOffset))
    const badRanges: BadRange[] = []
    for (const { fromOffset, toOffset, error } of this.#failed.flatMap(each => each.badRanges))
      addBadRange(badRanges, {
        fromOffset: Math.max(fromOffset, startOffset),
        toOffset: Math.min(toOffset, endOffset),
        error,
      })
    // Report last, because the listener may close the log.
    if (this.#options.reportsCorruption !== false) {
      const errors = badRanges.map(({ error }) => error)
      const corruption = errors.find(error => !(error instanceof ReadError))
      const readError = errors.find(error => error instanceof ReadError)
      if (readError !== undefined) segments.onReadError(readError)
      if (corruption !== undefined) segments.reportCorruption(corruption)
    }
    const badFiles = [...this.#badFiles.values()]
    return { startOffset, endOffset, badRanges, badFiles, checkedBytes: this.#checkedBytes }
  }
}
