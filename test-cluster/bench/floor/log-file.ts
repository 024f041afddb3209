import { closeSync, openSync, writev } from 'node:fs'

/**
 * Appends to a file asynchronously. Appends in the same event loop iteration, or during a write,
 * are coalesced.
 */
export class LogFile {
  readonly #file: number
  #batches: Uint8Array[] = []
  #waiting: (() => void)[] = []
  #isWriting = false

  constructor(path: string) {
    this.#file = openSync(path, 'a')
  }

  /** Calls `written` once the kernel has the bytes. */
  append(batch: Uint8Array, written: () => void): void {
    this.#batches.push(batch)
    this.#waiting.push(written)
  }

  /** Starts a write, unless one is in progress. */
  flush(): void {
    if (this.#isWriting || this.#batches.length === 0) return
    const [batches, waiting] = [this.#batches, this.#waiting]
    this.#batches = []
    this.#waiting = []
    this.#isWriting = true
    writev(this.#file, batches, error => {
      if (error !== null) throw error
      this.#isWriting = false
      for (const written of waiting) written()
      this.flush()
    })
  }

  close(): void {
    closeSync(this.#file)
  }
}
