import type { Offset } from './ids.ts'

/**
 * Delays responses until the high watermark of a log reaches their offset, like a purgatory in
 * Kafka. `settle` is called once for each: with `passed` when its offset is reached, or with
 * `failed` by `failAll`.
 */
export class OffsetWaiters<T> {
  readonly #settle: (value: T, outcome: 'passed' | 'failed') => void
  /** Sorted by offset, then by arrival. */
  readonly #waiters: { readonly offset: Offset; readonly value: T }[] = []

  constructor(settle: (value: T, outcome: 'passed' | 'failed') => void) {
    this.#settle = settle
  }

  get count(): number {
    return this.#waiters.length
  }

  /** Delays `value` until the high watermark is at least `offset`. */
  park(offset: Offset, value: T): void {
    let at = this.#waiters.length
    while (at > 0 && (this.#waiters[at - 1] as { offset: Offset }).offset > offset) at--
    this.#waiters.splice(at, 0, { offset, value })
  }

  advance(highWatermark: Offset): void {
    let passed = 0
    while (
      passed < this.#waiters.length &&
      (this.#waiters[passed] as { offset: Offset }).offset <= highWatermark
    ) {
      passed++
    }
    if (passed === 0) return
    for (const waiter of this.#waiters.splice(0, passed)) this.#settle(waiter.value, 'passed')
  }

  /**
   * Fails all delayed responses. Called when the node has lost leadership or the log, after which
   * it cannot know whether their records will be committed.
   */
  failAll(): void {
    for (const waiter of this.#waiters.splice(0)) this.#settle(waiter.value, 'failed')
  }
}
