import { type Clock, EndOfTurn, type TimerQueue } from '@trimaran/common'
import type { ParkedFetch } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type { FetchResult } from '../types.ts'

export type Attempted = readonly FetchResult[] | null
/** Gives null if there is not enough yet and the fetch is not due. It returns a promise if files have to be read. */
type AttemptFetch = (fetch: ParkedFetch) => Attempted | Promise<Attempted>

/**
 * Consumers' fetches that found too little, or wait for files, and are parked. A change of a partition wakes those that
 * are parked on it. They are tried again once, at the end of the turn, so that one answer has everything that the turn
 * brought.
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

  /** With `triesNow` the first attempt is made here, where no change of a partition can be missed during its reads. */
  park(
    asked: Pick<ParkedFetch, 'request' | 'requester' | 'parkedAt'>,
    triesNow: boolean,
  ): Promise<readonly FetchResult[]> {
    const { request, requester, parkedAt } = asked
    return new Promise(answer => {
      const fetch: ParkedFetch = {
        request,
        requester,
        parkedAt,
        answer,
        timer: null,
        unsubscribe: () => {},
        isDue: request.maxWaitMs <= 0,
        reading: 'no',
      }
      this.#parked.add(fetch)
      for (const waiters of parkedAt) waiters.addFetch(fetch)
      const deadlineMs = this.#clock.monotonicMs() + request.maxWaitMs
      fetch.timer = this.#timers.at(deadlineMs, () => this.#end(fetch))
      fetch.unsubscribe = requester.onClose(() => this.#end(fetch))
      if (triesNow) this.#try(fetch)
    })
  }

  wake(partition: Partition): void {
    const watchers = partition.waiters?.watchers
    if (watchers) for (const changed of watchers) changed()
    const fetches = partition.waiters?.fetches
    if (!fetches) return
    for (const fetch of fetches) this.#woken.add(fetch)
    this.#endOfTurn.request()
  }

  /** The fetch has waited for memory, and has it now. */
  wakeFetch(fetch: ParkedFetch): void {
    this.#woken.add(fetch)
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
    for (const fetch of woken) this.#try(fetch)
  }

  #end(fetch: ParkedFetch): void {
    fetch.isDue = true
    this.#try(fetch)
  }

  #try(fetch: ParkedFetch): void {
    if (!this.#parked.has(fetch)) return
    if (fetch.reading !== 'no') {
      fetch.reading = 'woken'
      return
    }
    const attempted = this.#attempt(fetch)
    if (attempted instanceof Promise) {
      fetch.reading = 'yes'
      void attempted.then(results => this.#afterReading(fetch, results))
    } else if (attempted) this.#finish(fetch, attempted)
  }

  #afterReading(fetch: ParkedFetch, results: Attempted): void {
    const wasWoken = fetch.reading === 'woken'
    fetch.reading = 'no'
    if (results) this.#finish(fetch, results)
    else if (wasWoken) this.#try(fetch)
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
