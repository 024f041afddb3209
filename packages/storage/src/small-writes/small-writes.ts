import type { LogEvent } from '@trimaran/common'
import { type Write, writeInPool, WriteThread } from './write-thread.ts'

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

/**
 * Routes each write to the libuv thread pool or to a batching thread. In the pool, each write wakes
 * a thread and then the event loop, which costs several times as much as the system call for a few
 * records. While many small writes overlap, one thread performs them in batches instead. Each file
 * has at most one write in flight, so the choice never affects ordering.
 */
export class SmallWrites {
  readonly #logEvent: LogEvent
  #thread: WriteThread | null = null
  #checkTimer: NodeJS.Timeout | null = null
  #inFlightCount = 0
  #overlapCount = 0
  /**
   * Consecutive checks with too few overlapping writes. The thread is bypassed while this is
   * nonzero.
   */
  #idleChecks = 0

  constructor(logEvent: LogEvent) {
    this.#logEvent = logEvent
  }

  get hasThread(): boolean {
    return this.#thread?.isReady === true
  }

  write(write: Write): void {
    if (write.sizeBytes > smallWriteBytesMax) return writeInPool(write)
    if (this.#inFlightCount++ > 0) this.#countOverlap()
    const { fd, parts, sizeBytes, position } = write
    const counted: Write = {
      fd,
      parts,
      sizeBytes,
      position,
      done: (error, writtenBytes) => {
        this.#inFlightCount--
        write.done(error, writtenBytes)
      },
    }
    if (this.#idleChecks === 0 && this.#thread?.isReady === true) this.#thread.write(counted)
    else writeInPool(counted)
  }

  #countOverlap(): void {
    this.#overlapCount++
    if (this.#overlapCount === overlappingWritesMin / 10) this.#idleChecks = 0
    if (this.#overlapCount === overlappingWritesMin)
      this.#thread ??= WriteThread.start(this.#logEvent)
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
