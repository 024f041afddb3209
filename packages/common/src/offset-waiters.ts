import type { Offset } from './ids.ts'

/**
 * Delays responses until the high watermark of a log reaches their offset, like a purgatory in
 * Kafka. `complete` is called once for each: with `passed` when its offset is reached, or with
 * `failed` by `failAll`.
 */
export class OffsetWaiters<T> {
  readonly #complete: (value: T, outcome: 'passed' | 'failed') => void
  /** Sorted by offset, then by arrival. */
  readonly #waiters: { readonly offset: Offset; readonly value: T }[] = []

  constructor(complete: (value: T, outcome: 'passed' | 'failed') => void) {
    this.#complete = complete
  }

  get count(): number {
    return this.#waiters.length
  }

  /** Delays `value` until the high watermark is at least `offset`. */
  add(offset: Offset, value: T): void {
    let index = this.#waiters.length
    while (index > 0 && (this.#waiters[index - 1] as { offset: Offset }).offset > offset) index--
    this.#waiters.splice(index, 0, { offset, value })
  }

  advance(highWatermark: Offset): void {
    let reachedCount = 0
    while (
      reachedCount < this.#waiters.length &&
      (this.#waiters[reachedCount] as { offset: Offset }).offset <= highWatermark
    ) {
      reachedCount++
    }
    if (reachedCount === 0) return
    for (const waiter of this.#waiters.splice(0, reachedCount))
      this.#complete(waiter.value, 'passed')
  }

  /**
   * Fails all delayed responses. Called when the node has lost leadership or the log, after which
   * it cannot know whether their records will be committed.
   */
  failAll(): void {
    for (const waiter of this.#waiters.splice(0)) this.#complete(waiter.value, 'failed')
  }
}
