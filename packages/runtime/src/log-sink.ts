import * as fs from 'node:fs'
import { retryWhileBusy } from './platform/busy-files.ts'

/** Queue limit for a slow reader: about 4,000 lines. Further lines are dropped. */
const queuedBytesMax = 1024 * 1024
/** The current and the rotated file together hold about 200,000 lines. */
const fileBytesMax = 32 * 1024 * 1024
/** Delay before retrying a write to a full pipe. */
const retryMs = 20
/** The longest time that a stalled reader can delay process exit. */
const exitWaitMaxMs = 1_000

export interface LogSinkOptions {
  readonly descriptor: number
  /** If the descriptor refers to this file, it is rotated: copied to `PATH.1` and truncated. */
  readonly path?: string | undefined
  /** Builds the log line that reports how many lines were dropped, and why. */
  readonly droppedLine: (count: number, reason: string) => string
  readonly fileBytesMax?: number
}

/**
 * Writes log lines off the event loop. Lines that cannot be written or queued are dropped and
 * counted. pino's own destination is not used because it retries a full disk forever, on the event
 * loop.
 */
export class LogSink {
  readonly #options: LogSinkOptions
  #lines: string[] = []
  #queuedBytes = 0
  #dropped = { count: 0, reason: '' }
  /** A partial write has left an unterminated line. */
  #isMidLine = false
  #writing: Promise<void> | null = null
  /** The size of the file; null if the descriptor is not rotated. */
  #sizeBytes: number | null

  constructor(options: LogSinkOptions) {
    this.#options = options
    this.#sizeBytes = rotatedFileSize(options)
  }

  write(line: string): void {
    if (this.#queuedBytes > queuedBytesMax) return this.#drop(1, 'its reader is too slow')
    this.#lines.push(line)
    this.#queuedBytes += line.length
    // Draining starts after the current task, so that a `flushNow` in this task still finds the
    // lines and keeps their order.
    this.#writing ??= Promise.resolve().then(() => this.#drain())
  }

  /** Resolves to false if lines are still unwritten after one second. */
  drained(): Promise<boolean> {
    return new Promise(resolve => {
      const timer = setTimeout(resolve, exitWaitMaxMs, false)
      void Promise.resolve(this.#writing).then(() => {
        clearTimeout(timer)
        resolve(true)
      })
    })
  }

  /**
   * Writes synchronously, for a process that is about to exit. It can block forever on a full
   * blocking pipe.
   */
  flushNow(): void {
    const untilMs = performance.now() + exitWaitMaxMs
    let bytes = this.#takeQueued()
    while (bytes.length > 0) {
      try {
        bytes = bytes.subarray(fs.writeSync(this.#options.descriptor, bytes))
      } catch (error) {
        if (!isBusy(error) || performance.now() > untilMs) return
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, retryMs)
      }
    }
  }

  #drop(count: number, reason: string): void {
    this.#dropped = { count: this.#dropped.count + count, reason }
  }

  #takeQueued(): Buffer {
    if (this.#lines.length === 0) return Buffer.alloc(0)
    const { count, reason } = this.#dropped
    const notice = count === 0 ? '' : this.#options.droppedLine(count, reason)
    const bytes = Buffer.from(`${this.#isMidLine ? '\n' : ''}${this.#lines.join('')}${notice}`)
    this.#lines = []
    this.#queuedBytes = 0
    this.#dropped = { count: 0, reason: '' }
    return bytes
  }

  async #drain(): Promise<void> {
    while (this.#lines.length > 0) {
      const count = this.#lines.length + this.#dropped.count
      const failure = await this.#writeAll(this.#takeQueued())
      if (failure !== null) this.#drop(count, failure.message)
      const isLarge = (this.#sizeBytes ?? 0) > (this.#options.fileBytesMax ?? fileBytesMax)
      if (isLarge) await this.#rotate()
    }
    this.#writing = null
  }

  async #writeAll(all: Buffer): Promise<Error | null> {
    for (let position = 0; position < all.length;) {
      const outcome = await new Promise<number | Error>(resolve => {
        fs.write(this.#options.descriptor, all, position, (error, count) => resolve(error ?? count))
      })
      if (typeof outcome === 'number') {
        position += outcome
        this.#isMidLine = all[position - 1] !== 0x0a
        if (this.#sizeBytes !== null) this.#sizeBytes += outcome
      } else if (isBusy(outcome)) await new Promise(resolve => setTimeout(resolve, retryMs).unref())
      else return outcome
    }
    return null
  }

  /**
   * Copies and truncates instead of renaming, because stderr and `tail -f` also have the file open.
   * The descriptor is in append mode.
   */
  async #rotate(): Promise<void> {
    const { path = '', descriptor } = this.#options
    // If the copy fails on a full disk, truncate anyway: free space matters more than old lines.
    await retryWhileBusy(() => fs.promises.copyFile(path, `${path}.1`)).catch(() => {})
    try {
      const error = await new Promise<Error | null>(resolve => fs.ftruncate(descriptor, 0, resolve))
      if (error !== null) {
        // Windows cannot truncate through a descriptor in append mode. Use the path instead, unless
        // it now names another file.
        if (rotatedFileSize(this.#options) === null) throw error
        await retryWhileBusy(() => fs.promises.truncate(path))
      }
    } catch (error) {
      process.emitWarning(
        `${path} cannot be rotated and keeps growing: ${(error as Error).message}`,
      )
    }
    this.#sizeBytes = 0
  }
}

const isBusy = (error: unknown): boolean =>
  ['EAGAIN', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '')

function rotatedFileSize({ descriptor, path }: LogSinkOptions): number | null {
  const named = path === undefined ? undefined : fs.statSync(path, { throwIfNoEntry: false })
  if (named?.isFile() !== true) return null
  const { dev, ino, size } = fs.fstatSync(descriptor)
  return dev === named.dev && ino === named.ino ? size : null
}
