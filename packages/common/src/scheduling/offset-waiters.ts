import type { Offset } from '../cluster/ids.ts'

interface Waiter<T> {
  readonly offset: Offset
  readonly value: T
  next: Waiter<T> | null
}

/**
 * Delays responses until the high watermark of a log reaches their offset, like a purgatory in
 * Kafka. `complete` is called once for each: with `passed` when its offset is reached, or with
 * `failed` by `failAll`.
 */
export class OffsetWaiters<T> {
  readonly #complete: (value: T, outcome: 'passed' | 'failed') => void
  /** Sorted by offset, then by arrival. An array would be reallocated whenever it runs empty. */
  #first: Waiter<T> | null = null
  #last: Waiter<T> | null = null
  #count = 0

  constructor(complete: (value: T, outcome: 'passed' | 'failed') => void) {
    this.#complete = complete
  }

  get count(): number {
    return this.#count
  }

  /** Delays `value` until the high watermark is at least `offset`. */
  add(offset: Offset, value: T): void {
    let previous = this.#last
    if (previous !== null && previous.offset > offset) {
      previous = null
      for (let each = this.#first; each !== null && each.offset <= offset; each = each.next)
        previous = each
    }
    const waiter = { offset, value, next: previous === null ? this.#first : previous.next }
    if (previous === null) this.#first = waiter
    else previous.next = waiter
    if (waiter.next === null) this.#last = waiter
    this.#count++
  }

  advance(highWatermark: Offset): void {
    this.#completeThrough(highWatermark, 'passed')
  }

  /**
   * Fails all delayed responses. Called when the node has lost leadership or the log, after which
   * it cannot know whether their records will be committed.
   */
  failAll(): void {
    this.#completeThrough(Infinity, 'failed')
  }

  /** Removes the waiters before it completes any, because `complete` may call back. */
  #completeThrough(offset: Offset, outcome: 'passed' | 'failed'): void {
    let waiter = this.#first
    let rest = waiter
    for (; rest !== null && rest.offset <= offset; rest = rest.next) this.#count--
    this.#first = rest
    if (rest === null) this.#last = null
    while (waiter !== null && waiter !== rest) {
      const { value, next } = waiter
      waiter.next = null
      waiter = next
      this.#complete(value, outcome)
    }
  }
}
