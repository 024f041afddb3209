import type { LogEvent } from '@trimaran/common'
import { type Write, writeInPool, WriteThread } from './write-thread.ts'

/** A larger write takes longer than its hand-over, and would hold up the others of its batch. */
export const smallWriteBytesMax = 32 * 1024
const lookEveryMs = 2_000
/** So many small writes between two looks must begin beside another one for a thread to start, and a tenth for it to be used. */
export const crowdedWritesMin = 1_000
/** Loads come in bursts, and a new thread has to start and to compile its code. So it stays for two minutes. */
export const quietLooksMax = 60

/**
 * Decides who makes a write. Node's pool takes each by itself, which wakes a thread and then the event loop, and costs
 * several times what the kernel needs for a few records. While many small writes overlap, one thread takes them in
 * batches instead. Each file has one write under way at most, so no order depends on the choice.
 */
export class SmallWrites {
  readonly #logEvent: LogEvent
  #thread: WriteThread | null = null
  #look: NodeJS.Timeout | null = null
  #underWayCount = 0
  #crowdedCount = 0
  /** Looks in a row that have found too few crowded writes. The thread gets none then. */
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
