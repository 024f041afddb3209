import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { CliError } from '@trimaran/common/tool'

/** The read-ahead size. The window grows to fit a larger batch. */
const windowBytes = 1024 * 1024

/**
 * Reads a file that may belong to a running node. The size is fixed when the file is opened, so
 * batches that are appended later are not read partially.
 */
export class ReadOnlyFile {
  readonly path: string
  readonly sizeBytes: number
  readonly #descriptor: number
  #window = Buffer.allocUnsafeSlow(0)
  #windowStart = 0
  #windowLength = 0

  constructor(path: string) {
    this.path = path
    this.#descriptor = withReadErrors(path, () => openSync(path, 'r'))
    const stats = withReadErrors(path, () => fstatSync(this.#descriptor))
    if (!stats.isFile()) {
      closeSync(this.#descriptor)
      throw new CliError(`${path} is not a file.`)
    }
    this.sizeBytes = stats.size
  }

  /**
   * Returns up to `lengthBytes` from `position`, fewer at the end of the file. The next call
   * overwrites them.
   */
  view(position: number, lengthBytes: number): Buffer {
    const availableBytes = Math.max(0, Math.min(lengthBytes, this.sizeBytes - position))
    const windowOffset = position - this.#windowStart
    if (windowOffset < 0 || windowOffset + availableBytes > this.#windowLength)
      this.#load(position, availableBytes)
    const start = position - this.#windowStart
    return this.#window.subarray(start, Math.min(start + availableBytes, this.#windowLength))
  }

  /** Works like `view`, but returns a copy. */
  read(position: number, lengthBytes: number): Uint8Array {
    return new Uint8Array(this.view(position, lengthBytes))
  }

  /**
   * Returns true if the file has grown since it was opened. A partial last batch is then not
   * corruption.
   */
  hasGrown(): boolean {
    return withReadErrors(this.path, () => fstatSync(this.#descriptor)).size > this.sizeBytes
  }

  close(): void {
    closeSync(this.#descriptor)
  }

  #load(position: number, availableBytes: number): void {
    const sizeBytes = Math.max(windowBytes, availableBytes)
    if (this.#window.length < sizeBytes) this.#window = Buffer.allocUnsafeSlow(sizeBytes)
    this.#windowStart = position
    this.#windowLength = 0
    while (this.#windowLength < availableBytes) {
      const from = position + this.#windowLength
      const freeBytes = Math.min(this.#window.length - this.#windowLength, this.sizeBytes - from)
      const count = withReadErrors(this.path, () =>
        readSync(this.#descriptor, this.#window, this.#windowLength, freeBytes, from),
      )
      if (count === 0) break
      this.#windowLength += count
    }
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  EACCES: 'permission denied',
  EISDIR: 'it is a directory',
}

/** Runs `action` and converts file system errors to readable messages. */
export function withReadErrors<T>(path: string, action: () => T): T {
  try {
    return action()
  } catch (cause) {
    const { code = '', message } = cause as NodeJS.ErrnoException
    throw new CliError(`${path} cannot be read: ${reasons[code] ?? message}.`)
  }
}
