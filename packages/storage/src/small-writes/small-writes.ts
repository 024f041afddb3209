import type { LogEvent } from '@trimaran/common'
import { type Write, writeInPool, WriteThread } from './write-thread.ts'

/** A larger write takes longer than dispatching it, and would delay the rest of its batch. */
export const smallWriteBytesMax = 32 * 1024
const lookEveryMs = 2_000
/**
 * Overlapping small writes per check interval that start the thread. A tenth of this keeps it in
 * use.
 */
export const crowdedWritesMin = 1_000
/**
 * An idle thread is kept for two minutes, because load comes in bursts and a new thread has to
 * start and warm up.
 */
export const quietLooksMax = 60

/**
 * Routes each write to the libuv thread pool or to a batching thread. In the pool, each write wakes
 * a thread and then the event loop, which costs several times as much as the system call for a few
 * records. While many small writes overlap, one thread performs them in batches instead. Each file
 * has at most one write in flight, so the choice never affects ordering.
 */
export class SmallWrites {
  readonly #logEvent: LogEvent
  #thread: WriteThread | null = null
  #look: NodeJS.Timeout | null = null
  #underWayCount = 0
  #crowdedCount = 0
  /**
   * Consecutive checks with too few overlapping writes. The thread is bypassed while this is
   * nonzero.
   */
  #quietLooks = 0

  constructor(logEvent: LogEvent) {
    this.#logEvent = logEvent
  }

  get hasThread(): boolean {
    return this.#thread?.isReady === true
  }

  write(write: Write): void {
    if (write.sizeBytes > smallWriteBytesMax) return writeInPool(write)
    if (this.#underWayCount++ > 0) this.#noteCrowded()
    const { fd, parts, sizeBytes, position } = write
    const counted: Write = {
      fd,
      parts,
      sizeBytes,
      position,
      done: (error, writtenBytes) => {
        this.#underWayCount--
        write.done(error, writtenBytes)
      },
    }
    if (this.#quietLooks === 0 && this.#thread?.isReady === true) this.#thread.write(counted)
    else writeInPool(counted)
  }

  #noteCrowded(): void {
    this.#crowdedCount++
    if (this.#crowdedCount === crowdedWritesMin / 10) this.#quietLooks = 0
    if (this.#crowdedCount === crowdedWritesMin) this.#thread ??= WriteThread.start(this.#logEvent)
    this.#look ??= setTimeout(() => this.#judge(), lookEveryMs).unref()
  }

  #judge(): void {
    if (this.#crowdedCount < crowdedWritesMin / 10) this.#quietLooks++
    this.#crowdedCount = 0
    if (this.#thread !== null && this.#quietLooks < quietLooksMax) return void this.#look?.refresh()
    this.#thread?.end()
    this.#thread = null
    this.#look = null
  }
}
