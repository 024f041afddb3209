import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { CliError } from '@trimaran/common/tool'

/** Bytes that are read ahead. A larger batch makes the window grow to its size. */
const windowBytes = 1024 * 1024

/**
 * A file that may belong to a running node, so it is never written. Its size stays that of the moment in which it was
 * opened: a batch that the node appends later is not read in half.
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
    this.#descriptor = attempt(path, () => openSync(path, 'r'))
    const stats = attempt(path, () => fstatSync(this.#descriptor))
    if (!stats.isFile()) {
      closeSync(this.#descriptor)
      throw new CliError(`${path} is not a file.`)
    }
    this.sizeBytes = stats.size
  }

  /** Returns up to `lengthBytes` from `position`, fewer at the end of the file. The next call overwrites them. */
  view(position: number, lengthBytes: number): Buffer {
    const wantedBytes = Math.max(0, Math.min(lengthBytes, this.sizeBytes - position))
    const at = position - this.#windowStart
    if (at < 0 || at + wantedBytes > this.#windowLength) this.#load(position, wantedBytes)
    const start = position - this.#windowStart
    return this.#window.subarray(start, Math.min(start + wantedBytes, this.#windowLength))
  }

  /** Works like `view`, but returns a copy. */
  read(position: number, lengthBytes: number): Uint8Array {
    return new Uint8Array(this.view(position, lengthBytes))
  }

  /** Tells whether a node has written to the file since it was opened. Half a batch at its end is then no damage. */
  hasGrown(): boolean {
    return attempt(this.path, () => fstatSync(this.#descriptor)).size > this.sizeBytes
  }

  close(): void {
    closeSync(this.#descriptor)
  }

  #load(position: number, wantedBytes: number): void {
    const sizeBytes = Math.max(windowBytes, wantedBytes)
    if (this.#window.length < sizeBytes) this.#window = Buffer.allocUnsafeSlow(sizeBytes)
    this.#windowStart = position
    this.#windowLength = 0
    while (this.#windowLength < wantedBytes) {
      const from = position + this.#windowLength
      const room = Math.min(this.#window.length - this.#windowLength, this.sizeBytes - from)
      const count = attempt(this.path, () =>
        readSync(this.#descriptor, this.#window, this.#windowLength, room, from),
      )
      if (count === 0) break
      this.#windowLength += count
    }
  }
}

const reasons: Readonly<Record<string, string>> = {
  ENOENT: 'there is no such file',
  EACCES: 'this user may not read it',
  EISDIR: 'it is a directory',
}

/** Runs `action`, and says in words why the system refuses it. */
export function attempt<T>(path: string, action: () => T): T {
  try {
    return action()
  } catch (cause) {
    const { code = '', message } = cause as NodeJS.ErrnoException
    throw new CliError(`${path} cannot be read: ${reasons[code] ?? message}.`)
  }
}
