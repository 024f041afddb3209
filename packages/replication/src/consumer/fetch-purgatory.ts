import {
  type Clock,
  EndOfIterationTask,
  runToCompletion,
  type Steps,
  type TimerQueue,
} from '@trimaran/common'
import type { PartitionTable } from '../partition-table.ts'
import type { DelayedFetch, FetchWatch } from '../partition-waiters.ts'
import type { Partition } from '../partition.ts'
import type { FetchPartition, FetchRequest, FetchResult, Requester } from '../types.ts'

interface PurgatoryContext {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly table: Pick<PartitionTable, 'get'>
}

export type AttemptResult = readonly FetchResult[] | null
/**
 * Returns null if there is not enough data and the fetch has not expired. Returns a promise if
 * files must be read, or if the fetch is wide.
 */
type AttemptFetch = (fetch: DelayedFetch) => AttemptResult | Promise<AttemptResult>

/**
 * Holds consumer fetches that are waiting for more data, file reads or time slices. A partition
 * change wakes the delayed fetches of that partition. They are retried once, at the end of the
 * event loop iteration, so that one response covers everything appended in that iteration.
 */
export class FetchPurgatory {
  readonly #clock: Clock
  readonly #timers: TimerQueue
  readonly #table: PurgatoryContext['table']
  readonly #attempt: AttemptFetch
  readonly #delayedFetches = new Set<DelayedFetch>()
  readonly #woken = new Set<DelayedFetch>()
  readonly #endOfIteration: EndOfIterationTask

  constructor({ clock, timers, table }: PurgatoryContext, attempt: AttemptFetch) {
    this.#clock = clock
    this.#timers = timers
    this.#table = table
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
   * added, so that no partition change is missed during its reads. The first attempt of a wide
   * fetch calls `watch` itself.
   */
  addDelayedFetch(
    request: FetchRequest,
    requester: Requester,
    attemptImmediately: boolean,
  ): Promise<readonly FetchResult[]> {
    return new Promise(respond => {
      const fetch: DelayedFetch = {
        request,
        requester,
        watch: null,
        respond,
        deadlineMs: this.#clock.monotonicMs() + request.maxWaitMs,
        timer: null,
        unsubscribe: () => {},
        mustComplete: request.maxWaitMs <= 0,
        reading: 'no',
      }
      this.#delayedFetches.add(fetch)
      if (request.job === undefined) runToCompletion(this.watch(fetch))
      fetch.timer = this.#timers.scheduleAt(fetch.deadlineMs, () => this.#expire(fetch))
      fetch.unsubscribe = requester.onClose(() => this.#expire(fetch))
      if (attemptImmediately) this.#tryComplete(fetch)
    })
  }

  /** Makes changes of its partitions wake the fetch. */
  *watch(fetch: DelayedFetch): Steps {
    const { request } = fetch
    const watch: FetchWatch = (fetch.watch = { fetch })
    for (let index = 0; index < request.partitions.length; index++) {
      const { topicId, partition } = request.partitions[index] as FetchPartition
      const waiters = this.#table.get(topicId, partition)?.ensureWaiters()
      // A replica that is created before the fetch reads it would not wake the fetch.
      if (waiters === undefined) fetch.mustComplete = true
      else waiters.addFetch(watch)
      if (request.job?.pace.endsStep() === true) yield
    }
  }

  /** Completes the fetches of a removed replica, because its successor would not wake them. */
  onUnhosted(partition: Partition): void {
    for (const { fetch } of partition.waiters?.fetchWatches() ?? [])
      if (fetch !== null) fetch.mustComplete = true
    this.wake(partition)
  }

  wake(partition: Partition): void {
    const { waiters } = partition
    if (waiters === null) return
    if (waiters.watchers) for (const onChange of waiters.watchers) onChange()
    for (const { fetch } of waiters.fetchWatches()) if (fetch !== null) this.wakeFetch(fetch)
  }

  /** Retries the fetch, because a partition has changed or memory has become available. */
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
      void attempted.then(
        results => this.#afterReading(fetch, results),
        // The first attempt of a small fetch throws to its handler, and so must a wide one.
        fetch.request.job && (() => this.#complete(fetch, attempted as Promise<never>)),
      )
    } else if (attempted) this.#complete(fetch, attempted)
  }

  #afterReading(fetch: DelayedFetch, results: AttemptResult): void {
    const wasWoken = fetch.reading === 'woken'
    fetch.reading = 'no'
    if (results) this.#complete(fetch, results)
    else if (wasWoken) this.#tryComplete(fetch)
  }

  #complete(fetch: DelayedFetch, results: readonly FetchResult[] | Promise<never>): void {
    this.#delayedFetches.delete(fetch)
    this.#woken.delete(fetch)
    if (fetch.watch !== null) fetch.watch.fetch = null
    if (fetch.timer) this.#timers.cancel(fetch.timer)
    fetch.unsubscribe()
    fetch.respond(results)
  }
}
