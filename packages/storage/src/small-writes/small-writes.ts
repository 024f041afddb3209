import { availableParallelism } from 'node:os'
import { getSystemErrorMessage, getSystemErrorName } from 'node:util'
import { type GroupWriter, type GroupWriteResult, type LogEvent, must } from '@trimaran/common'
import { realTimers } from '@trimaran/runtime/real-timers'
import { diskError } from '../disk-errors.ts'
import { WriteThread } from './write-thread.ts'

/** A larger write takes longer than dispatching it, and would delay the rest of its batch. */
export const smallWriteBytesMax = 32 * 1024
const checkIntervalMs = 2_000
/**
 * Overlapping small writes per check interval that start the thread. A tenth of this keeps it in
 * use.
 */
export const overlappingWritesMin = 1_000
/**
 * An idle thread is kept for two minutes, because load comes in bursts and a new thread has to
 * start and warm up.
 */
export const idleChecksMax = 60

export interface StagedFile {
  readonly absolutePath: string
  /** `sizeBytes` is 0 unless the whole append was written. */
  onStagedAppendEnded(sizeBytes: number): void
}

/**
 * Groups small writes on a thread while many of them overlap. In the libuv thread pool, each write
 * wakes a thread and then the event loop, which costs several times as much as the system call for
 * a few records. Each file has at most one write in flight, so the choice never affects ordering.
 */
export class SmallWrites implements GroupWriter {
  /** The files of the staged or submitted group, and the sizes of their appends. */
  #files: StagedFile[] = []
  #sizes: number[] = []
  #isSubmitted = false
  readonly #logEvent: LogEvent
  readonly #hasOneCore: boolean
  #thread: WriteThread | null = null
  #checkTimer: NodeJS.Timeout | null = null
  #inFlightCount = 0
  #overlapCount = 0
  /**
   * Consecutive checks with too few overlapping writes. The thread is bypassed while this is
   * nonzero.
   */
  #idleChecks = 0

  constructor(logEvent: LogEvent, coreCount = availableParallelism()) {
    this.#hasOneCore = coreCount === 1
    this.#logEvent = logEvent
  }

  get hasThread(): boolean {
    return this.#thread?.isReady === true
  }

  accepts(sizeBytes: number): boolean {
    return sizeBytes <= smallWriteBytesMax && this.#idleChecks === 0 && this.hasThread
  }

  get isFull(): boolean {
    return this.#thread?.hasCapacity(smallWriteBytesMax) === false
  }

  schedule(stage: () => void): void {
    realTimers.setImmediate(stage)
  }

  stage(file: StagedFile, fd: number, position: number, parts: readonly Uint8Array[]): boolean {
    if (this.#isSubmitted || this.#thread?.isReady !== true) return false
    this.#files.push(file)
    this.#sizes.push(this.#thread.stage(fd, position, parts))
    return true
  }

  async submit(): Promise<GroupWriteResult> {
    this.#isSubmitted = true
    // Even groups of one count, because their writes may have waited for the previous group.
    this.#countOverlaps(this.#files.length)
    const results = await must(this.#thread, 'the write thread').submit()
    const unwritten = new Map<number, Error | null>()
    let writtenBytes = 0
    for (const [index, file] of this.#files.entries()) {
      const result = results[index] as number
      const isWritten = result === this.#sizes[index]
      // Repeating a short write is harmless: it writes the same bytes at the same position.
      if (isWritten) writtenBytes += result
      else unwritten.set(index, result < 0 ? writeError(file, result) : null)
      file.onStagedAppendEnded(isWritten ? result : 0)
    }
    this.#files = []
    this.#sizes = []
    this.#isSubmitted = false
    return { writtenBytes, unwritten }
  }

  onPoolWriteStarted(sizeBytes: number): void {
    if (sizeBytes > smallWriteBytesMax) return
    // With one core, the thread is cheaper even for a single write (see `WriteThread`).
    if (this.#inFlightCount++ > 0 || this.#hasOneCore) this.#countOverlaps(1)
  }

  onPoolWriteEnded(sizeBytes: number): void {
    if (sizeBytes <= smallWriteBytesMax) this.#inFlightCount--
  }

  #countOverlaps(count: number): void {
    this.#overlapCount += count
    if (this.#overlapCount >= overlappingWritesMin / 10) this.#idleChecks = 0
    if (this.#overlapCount === overlappingWritesMin)
      this.#thread ??= WriteThread.start(this.#logEvent, this.#hasOneCore)
    this.#checkTimer ??= setTimeout(() => this.#check(), checkIntervalMs).unref()
  }

  #check(): void {
    if (this.#overlapCount < overlappingWritesMin / 10) this.#idleChecks++
    this.#overlapCount = 0
    if (this.#thread !== null && this.#idleChecks < idleChecksMax)
      return void this.#checkTimer?.refresh()
    this.#thread?.end()
    this.#thread = null
    this.#checkTimer = null
  }
}

/** Builds the same error as a failed write of node:fs. */
function writeError({ absolutePath }: StagedFile, errno: number): Error {
  const code = getSystemErrorName(errno)
  const message = `${code}: ${getSystemErrorMessage(errno)}, write`
  const cause = Object.assign(new Error(message), { errno, code, syscall: 'write' })
  return diskError('append to', absolutePath, cause)
}
