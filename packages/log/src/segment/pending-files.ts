import { type Clock, ClusterError, type ServingFile } from '@trimaran/common'

/** New logs that get their directory and files in one turn of the event loop. */
export const newLogsPerTurn = 16
/** Time that one turn may spend on new files, which allows fewer of them where the file system is slow. */
const turnMs = 5
/** Appended bytes that may wait in memory for their files: first records of 2,000 logs, 8 KiB each. */
const waitingBytesMax = 16 * 1024 * 1024

/**
 * Spreads the creation of files over turns of the event loop, because thousands of partitions may get their first
 * records at the same moment. A few files are made at once, the others in later turns, in their order.
 */
export class PendingFiles {
  readonly #clock: Clock
  readonly #perTurn: number
  readonly #waiting = new Set<PendingFile>()
  #waitingBytes = 0
  #left: number
  #spentMs = 0
  #pause: Promise<void> | null = null
  #cancel: (() => void) | null = null

  constructor(clock: Clock, perTurn: number) {
    this.#clock = clock
    this.#perTurn = perTurn
    this.#left = perTurn
  }

  /** A new file waits for a later turn if this turn has no room for it, but memory has room for its bytes. */
  mustWait(sizeBytes: number): boolean {
    const isFull = this.#waiting.size > 0 || this.#isTurnUsedUp
    return isFull && this.#waitingBytes + sizeBytes <= waitingBytesMax
  }

  get #isTurnUsedUp(): boolean {
    return this.#pause !== null || this.#left === 0 || this.#spentMs >= turnMs
  }

  /** Queues a file for a later turn, or adds `sizeBytes` to one that waits. */
  enqueue(file: PendingFile, sizeBytes: number): void {
    this.#waiting.add(file)
    this.#waitingBytes += sizeBytes
    this.#arm()
  }

  /** The file is made or not wanted any more. `sizeBytes` is everything that waited for it. */
  forget(file: PendingFile, sizeBytes: number): void {
    if (this.#waiting.delete(file)) this.#waitingBytes -= sizeBytes
  }

  /** Creates a file at once, and counts it against this turn. */
  runNow(create: () => void): void {
    this.#arm()
    this.#left = Math.max(0, this.#left - 1)
    const startedMs = this.#clock.monotonicMs()
    try {
      create()
    } finally {
      this.#spentMs += this.#clock.monotonicMs() - startedMs
    }
  }

  /** Holds new files back until `done`, as far as memory allows. */
  pauseUntil(done: Promise<void>): void {
    this.#pause = done
    void done.then(() => {
      if (this.#pause !== done) return
      this.#pause = null
      if (this.#waiting.size > 0) this.#arm()
    })
  }

  stop(): void {
    this.#pause = null
    this.#cancel?.()
    this.#cancel = null
  }

  #arm(): void {
    this.#cancel ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () => this.#turn())
  }

  #turn(): void {
    this.#cancel = null
    this.#left = this.#perTurn
    this.#spentMs = 0
    for (const file of this.#waiting) {
      if (this.#isTurnUsedUp) break
      try {
        file.create()
      } catch (error) {
        // The file has reported the failure to its directory and through `written`.
        if (!(error instanceof ClusterError)) throw error
      }
    }
  }
}

export interface FileCreation {
  readonly queue: PendingFiles
  open(): ServingFile
  /** Fails the data directory, and returns the error to throw. */
  fail(error: unknown): ClusterError
}

/** Writes the held appends into the new file. The promise resolves when they are in it; null if they are already. */
type FirstWrite = (handle: ServingFile, parts: readonly Uint8Array[]) => Promise<void> | null

/** The first file of a log until it exists. It holds appends in memory while it waits for its turn. */
export class PendingFile {
  readonly #creation: FileCreation
  readonly #write: FirstWrite
  readonly #parts: Uint8Array[] = []
  #sizeBytes = 0
  #written: PromiseWithResolvers<void> | null = null

  constructor(creation: FileCreation, write: FirstWrite) {
    this.#creation = creation
    this.#write = write
  }

  /** Resolves when the held appends are in the file, or the file is cancelled. Null if none is held. */
  get written(): Promise<void> | null {
    return this.#written?.promise ?? null
  }

  /** Holds an append if the file is to be created in a later turn. Returns false if it is to be created now. */
  hold(parts: readonly Uint8Array[], sizeBytes: number): boolean {
    const { queue } = this.#creation
    if (!queue.mustWait(sizeBytes)) return false
    if (this.#written === null) {
      this.#written = Promise.withResolvers()
      // The promise may reject while nothing waits for it.
      this.#written.promise.catch(() => undefined)
    }
    // The parts are copied, because their buffers would keep whole requests in memory.
    for (const part of parts) this.#parts.push(new Uint8Array(part))
    this.#sizeBytes += sizeBytes
    queue.enqueue(this, sizeBytes)
    return true
  }

  create(): void {
    const { queue } = this.#creation
    queue.runNow(() => {
      queue.forget(this, this.#sizeBytes)
      try {
        const written = this.#write(this.#creation.open(), this.#parts)
        this.#written?.resolve(written ?? undefined)
      } catch (error) {
        const failure = this.#creation.fail(error)
        this.#written?.reject(failure)
        throw failure
      }
    })
  }

  cancel(): void {
    this.#creation.queue.forget(this, this.#sizeBytes)
    this.#written?.resolve()
  }
}
