import { type Clock, EndOfTurn, type TimerQueue } from '@trimaran/common'
import type { ParkedFetch, PartitionWaiters } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type { FetchRequest, FetchResult, Requester } from '../types.ts'

/** Returns null if there is not enough yet. With `force` it returns whatever there is. */
type AttemptFetch = (request: FetchRequest, force: boolean) => readonly FetchResult[] | null

/**
 * Consumers' fetches that found too little and are parked. A change of a partition wakes those that are parked on it.
 * They are tried again once, at the end of the turn, so that one answer has everything that the turn brought.
 */
export class FetchPurgatory {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #attempt: AttemptFetch
  readonly #parked = new Set<ParkedFetch>()
  readonly #woken = new Set<ParkedFetch>()
  readonly #endOfTurn: EndOfTurn

  constructor(clock: Clock, timers: TimerQueue, attempt: AttemptFetch) {
    this.#clock = clock
    this.#timers = timers
    this.#attempt = attempt
    this.#endOfTurn = new EndOfTurn(clock, () => this.#tryWoken())
  }

  get size(): number {
    return this.#parked.size
  }

  park(
    request: FetchRequest,
    parkedAt: readonly PartitionWaiters[],
    requester: Requester,
  ): Promise<readonly FetchResult[]> {
    return new Promise(answer => {
      const fetch: ParkedFetch = {
        request,
        parkedAt,
        answer,
        timer: null,
        unsubscribe: () => {},
      }
      this.#parked.add(fetch)
      for (const waiters of parkedAt) waiters.addFetch(fetch)
      const deadlineMs = this.#clock.monotonicMs() + request.maxWaitMs
      fetch.timer = this.#timers.at(deadlineMs, () => this.#end(fetch))
      fetch.unsubscribe = requester.onClose(() => this.#end(fetch))
    })
  }

  wake(partition: Partition): void {
    const fetches = partition.waiters?.fetches
    if (!fetches) return
    for (const fetch of fetches) this.#woken.add(fetch)
    this.#endOfTurn.request()
  }

  /** Answers every parked fetch with the records that are there. */
  stop(): void {
    this.#endOfTurn.stop()
    for (const fetch of this.#parked) this.#end(fetch)
  }

  #tryWoken(): void {
    const woken = [...this.#woken]
    this.#woken.clear()
    for (const fetch of woken) {
      const results = this.#attempt(fetch.request, false)
      if (results) this.#finish(fetch, results)
    }
  }

  #end(fetch: ParkedFetch): void {
    if (this.#parked.has(fetch)) this.#finish(fetch, this.#attempt(fetch.request, true) ?? [])
  }

  #finish(fetch: ParkedFetch, results: readonly FetchResult[]): void {
    this.#parked.delete(fetch)
    this.#woken.delete(fetch)
    for (const waiters of fetch.parkedAt) waiters.removeFetch(fetch)
    if (fetch.timer) this.#timers.cancel(fetch.timer)
    fetch.unsubscribe()
    fetch.answer(results)
  }
}
