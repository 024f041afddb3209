import * as fs from 'node:fs'

/** Lines that wait for a slow reader: some 4,000 of them. Later ones are dropped. */
const queuedBytesMax = 1024 * 1024
/** A file and the one before it hold some 200,000 lines. */
const fileBytesMax = 32 * 1024 * 1024
/** The pause before a pipe that is full is tried again. */
const retryMs = 20
/** A reader that has stopped reading delays the end of the process by this much at most. */
const lastWaitMaxMs = 1_000

export interface LogSinkOptions {
  readonly descriptor: number
  /** The descriptor is rotated if it is this file: its content is copied to `PATH.1`, and it begins anew. */
  readonly path?: string | undefined
  /** Returns the line that says how many were dropped, and why. */
  readonly droppedLine: (count: number, reason: string) => string
  readonly fileBytesMax?: number
}

/**
 * Writes a log off the event loop. Lines that cannot be written, or for which there is no room, are dropped and counted.
 * pino's own destination tries a full disk again without end, on the event loop.
 */
export class LogSink {
  readonly #options: LogSinkOptions
  #lines: string[] = []
  #queuedBytes = 0
  #dropped = { count: 0, reason: '' }
  /** A write that failed half way has left a line without its end. */
  #isMidLine = false
  #writing: Promise<void> | null = null
  /** The size of the file; null if the descriptor is not rotated. */
  #sizeBytes: number | null

  constructor(options: LogSinkOptions) {
    this.#options = options
    this.#sizeBytes = sizeIfSame(options)
  }

  write(line: string): void {
    if (this.#queuedBytes > queuedBytesMax) return this.#drop(1, 'its reader is too slow')
    this.#lines.push(line)
    this.#queuedBytes += line.length
    // The work begins after the present task, so that a `flushNow` within it finds the lines, and keeps their order.
    this.#writing ??= Promise.resolve().then(() => this.#drain())
  }

  /** Resolves to false if lines are still under way after a second. */
  drained(): Promise<boolean> {
    return new Promise(resolve => {
      const timer = setTimeout(resolve, lastWaitMaxMs, false)
      void Promise.resolve(this.#writing).then(() => {
        clearTimeout(timer)
        resolve(true)
      })
    })
  }

  /** Writes on the event loop, for a process that is about to end. A blocking pipe that is full may hold it for ever. */
  flushNow(): void {
    const untilMs = performance.now() + lastWaitMaxMs
    let bytes = this.#take()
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

  #take(): Buffer {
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
      const failure = await this.#writeAll(this.#take())
      if (failure !== null) this.#drop(count, failure.message)
      const isLarge = (this.#sizeBytes ?? 0) > (this.#options.fileBytesMax ?? fileBytesMax)
      if (isLarge) await this.#rotate()
    }
    this.#writing = null
  }

  async #writeAll(all: Buffer): Promise<Error | null> {
    for (let at = 0; at < all.length;) {
      const outcome = await new Promise<number | Error>(resolve => {
        fs.write(this.#options.descriptor, all, at, (error, count) => resolve(error ?? count))
      })
      if (typeof outcome === 'number') {
        at += outcome
        this.#isMidLine = all[at - 1] !== 0x0a
        if (this.#sizeBytes !== null) this.#sizeBytes += outcome
      } else if (isBusy(outcome)) await new Promise(resolve => setTimeout(resolve, retryMs).unref())
      else return outcome
    }
    return null
  }

  /** Standard error and `tail -f` have the file open too, so it keeps its name. It was opened to append. */
  async #rotate(): Promise<void> {
    const { path = '', descriptor } = this.#options
    // On a full disk the lines are given up, rather than the room.
    await fs.promises.copyFile(path, `${path}.1`).catch(() => {})
    await new Promise(resolve => fs.ftruncate(descriptor, 0, resolve))
    this.#sizeBytes = 0
  }
}

const isBusy = (error: unknown): boolean =>
  ['EAGAIN', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '')

function sizeIfSame({ descriptor, path }: LogSinkOptions): number | null {
  const named = path === undefined ? undefined : fs.statSync(path, { throwIfNoEntry: false })
  if (named?.isFile() !== true) return null
  const { dev, ino, size } = fs.fstatSync(descriptor)
  return dev === named.dev && ino === named.ino ? size : null
}
