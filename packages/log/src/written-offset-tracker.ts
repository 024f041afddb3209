import { LinkedList, type Offset } from '@trimaran/common'

/** Appends that reach the file with the same write. */
interface WriteGroup {
  readonly written: Promise<void>
  end: Offset
}

/**
 * Tracks the offset up to which a log has been written to its files. Later records are in memory
 * only: they can be read, but must not be acknowledged.
 */
export class WrittenOffsetTracker {
  #end: Offset
  readonly #inFlight = new LinkedList<WriteGroup>()
  #last: WriteGroup | null = null
  #writeBarrier: Promise<void> | null = null

  constructor(end: Offset) {
    this.#end = end
  }

  get end(): Offset {
    return this.#end
  }

  get pendingWrite(): Promise<void> | null {
    return this.#last?.written ?? null
  }

  /**
   * Records an append. `written` resolves when the new records are in the file. Writes complete in
   * the order they started.
   */
  onAppend(end: Offset, written: Promise<void> | null): void {
    const last = this.#last
    if (this.#writeBarrier !== null)
      this.#trackWrite({
        written: Promise.all([this.#writeBarrier, written]).then(() => undefined),
        end,
      })
    else if (written === null && last === null) this.#end = end
    else if (last !== null && (written === null || written === last.written)) last.end = end
    else if (written !== null) this.#trackWrite({ written, end })
  }

  /**
   * Later appends count as written only after `done` resolves. Use this while a restart would not
   * yet look for the log in its current directory.
   */
  delayWrittenOffsetUntil(done: Promise<void>): void {
    this.#writeBarrier = done
    void done.then(() => {
      if (this.#writeBarrier === done) this.#writeBarrier = null
    })
  }

  #trackWrite(group: WriteGroup): void {
    const node = this.#inFlight.push(group)
    this.#last = group
    group.written.then(
      () => {
        this.#inFlight.remove(node)
        if (this.#last === group) this.#last = null
        this.#end = Math.max(this.#end, group.end)
      },
      // The failure is reported where the write was made.
      () => {},
    )
  }

  /** The truncation is applied after the in-flight writes, so they count only up to `end`. */
  truncatedTo(end: Offset): void {
    this.#end = Math.min(this.#end, end)
    for (const group of this.#inFlight.toArray()) group.end = Math.min(group.end, end)
  }

  /**
   * The log was emptied and now starts at `offset`. No offset counts as written until `written`
   * resolves, because a restart before then may find any part of the old log, or nothing.
   */
  restartedAt(offset: Offset, written: Promise<void>): void {
    this.truncatedTo(0)
    this.onAppend(offset, written)
  }
}
