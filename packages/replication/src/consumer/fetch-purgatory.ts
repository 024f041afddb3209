import { type Clock, EndOfIterationTask, type TimerQueue } from '@trimaran/common'
import type { DelayedFetch } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type { FetchResult } from '../types.ts'

export type AttemptResult = readonly FetchResult[] | null
/**
 * Returns null if there is not enough data and the fetch has not expired. Returns a promise if
 * files must be read.
 */
type AttemptFetch = (fetch: DelayedFetch) => AttemptResult | Promise<AttemptResult>

/**
 * Holds consumer fetches that are waiting for more data or for file reads. A partition change wakes
 * the delayed fetches of that partition. They are retried once, at the end of the event loop
 * iteration, so that one response covers everything appended in that iteration.
 */
export class FetchPurgatory {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #attempt: AttemptFetch
  readonly #delayedFetches = new Set<DelayedFetch>()
  readonly #woken = new Set<DelayedFetch>()
  readonly #endOfIteration: EndOfIterationTask

  constructor(clock: Clock, timers: TimerQueue, attempt: AttemptFetch) {
    this.#clock = clock
    this.#timers = timers
    this.#attempt = attempt
    this.#endOfIteration = new EndOfIterationTask(clock, () => this.#tryWoken())
  }

  get delayedFetches(): Iterable<DelayedFetch> {
    return this.#delayedFetches
  }

  get size(): number {
    return this.#delayedFetches.size
  }

  /**
   * Adds a delayed fetch. With `attemptImmediately`, the first attempt runs right after it is
   * added, so that no partition change is missed during its reads.
   */
  addDelayedFetch(
    pending: Pick<DelayedFetch, 'request' | 'requester' | 'partitionWaiters'>,
    attemptImmediately: boolean,
  ): Promise<readonly FetchResult[]> {
    const { request, requester, partitionWaiters } = pending
    return new Promise(respond => {
      const fetch: DelayedFetch = {
        request,
        requester,
        partitionWaiters,
        respond,
        deadlineMs: this.#clock.monotonicMs() + request.maxWaitMs,
        timer: null,
        unsubscribe: () => {},
        mustComplete: request.maxWaitMs <= 0,
        reading: 'no',
      }
      this.#delayedFetches.add(fetch)
      for (const waiters of partitionWaiters) waiters.addFetch(fetch)
      fetch.timer = this.#timers.scheduleAt(fetch.deadlineMs, () => this.#expire(fetch))
      fetch.unsubscribe = requester.onClose(() => this.#expire(fetch))
      if (attemptImmediately) this.#tryComplete(fetch)
    })
  }

  wake(partition: Partition): void {
    const watchers = partition.waiters?.watchers
    if (watchers) for (const onChange of watchers) onChange()
    const fetches = partition.waiters?.fetches
    if (!fetches) return
    for (const fetch of fetches) this.#woken.add(fetch)
    this.#endOfIteration.request()
  }

  /** Wakes a fetch that was granted the memory it was waiting for. */
  wakeFetch(fetch: DelayedFetch): void {
    this.#woken.add(fetch)
    this.#endOfIteration.request()
  }

  /** Completes every delayed fetch with the records available. */
  stop(): void {
    this.#endOfIteration.stop()
    for (const fetch of this.#delayedFetches) this.#expire(fetch)
  }

  #tryWoken(): void {
    const woken = [...this.#woken]
    this.#woken.clear()
    for (const fetch of woken) this.#tryComplete(fetch)
  }

  #expire(fetch: DelayedFetch): void {
    fetch.mustComplete = true
    this.#tryComplete(fetch)
  }

  #tryComplete(fetch: DelayedFetch): void {
    if (!this.#delayedFetches.has(fetch)) return
    if (fetch.reading !== 'no') {
      fetch.reading = 'woken'
      return
    }
    const attempted = this.#attempt(fetch)
    if (attempted instanceof Promise) {
      fetch.reading = 'yes'
      void attempted.then(results => this.#afterReading(fetch, results))
    } else if (attempted) this.#complete(fetch, attempted)
  }

  #afterReading(fetch: DelayedFetch, results: AttemptResult): void {
    const wasWoken = fetch.reading === 'woken'
    fetch.reading = 'no'
    if (results) this.#complete(fetch, results)
    else if (wasWoken) this.#tryComplete(fetch)
  }

  #complete(fetch: DelayedFetch, results: readonly FetchResult[]): void {
    this.#delayedFetches.delete(fetch)
    this.#woken.delete(fetch)
    for (const waiters of fetch.partitionWaiters) waiters.removeFetch(fetch)
    if (fetch.timer) this.#timers.cancel(fetch.timer)
    fetch.unsubscribe()
    fetch.respond(results)
  }
}
