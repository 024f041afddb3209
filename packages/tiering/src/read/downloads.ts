import { type Offset, sleepFor } from '@trimaran/common'
import { isMissingOrCorrupt, ObjectStoreError } from '@trimaran/common/object-store'
import type { Extent } from '../format/manifest.ts'
import { BoundedMap } from './bounded-map.ts'
import type { ReadContext, RemoteSource } from './source.ts'

/** Clients retry at full speed, so a failure is cached for this long. */
const retryBackoffMs = 1000
/** A fetch queues one download at a time, so this allows about as many waiting consumers. */
const pendingDownloadsMax = 1024
/**
 * The last failure is remembered for up to 1,024 partitions, so that a successful read can clear it
 * in the monitor. Evicted failures expire there instead.
 */
const problemBytes = 1024
const allProblemsBytesMax = 1024 * problemBytes

/**
 * If the read fails because an object is missing or corrupt, adds a hint to the error on how to
 * skip the offsets that the object covers.
 */
export async function withSkipHint<T>({ endOffset }: Extent, read: Promise<T>): Promise<T> {
  try {
    return await read
  } catch (error) {
    if (!isMissingOrCorrupt(error)) throw error
    const hint = `If it cannot be recovered, delete the records before offset ${endOffset}.`
    throw new ObjectStoreError(error.reason, `${error.message} ${hint}`)
  }
}

interface Download {
  readonly result: Promise<unknown>
  readonly waiters: Set<() => void>
  error: ObjectStoreError | null
}

interface ReadFailure {
  readonly key: string
  readonly error: ObjectStoreError
  readonly startOffset: Offset
}

const problemKey = ({ topicName, log }: RemoteSource): string => `${topicName}/${log.partition}`

/**
 * Deduplicates and limits downloads. They are independent of the fetches that start them, so a
 * store that is slower than a fetch's wait still makes progress.
 */
export class Downloads {
  lastSuccessMs = -Infinity
  readonly #context: ReadContext
  readonly #downloads = new Map<string, Download>()
  readonly #problems = new BoundedMap<ReadFailure>(() => allProblemsBytesMax)
  /**
   * The requests that wait for a free slot. `Semaphore` is not used, because its size is
   * fixed and `remote.log.reader.threads` is dynamic.
   */
  readonly #slotWaiters: (() => void)[] = []
  #requestCount = 0
  #pendingCount = 0

  constructor(context: ReadContext) {
    this.#context = context
  }

  get hasIdleSlot(): boolean {
    return this.#pendingCount < this.#context.config().downloadsMax
  }

  /** Returns the state of a download, if there is one, and wakes the source when that changes. */
  watch(key: string, { wake }: RemoteSource): 'pending' | ObjectStoreError | null {
    const download = this.#downloads.get(key)
    if (download === undefined) return null
    if (wake !== undefined) download.waiters.add(wake)
    return download.error ?? 'pending'
  }

  /** True if the partition's last request failed, for a reason that may apply to this object. */
  hasFailed(key: string, source: RemoteSource): boolean {
    const problem = this.#problems.get(problemKey(source))
    return problem !== undefined && (problem.key === key || !isMissingOrCorrupt(problem.error))
  }

  /** Runs `work` in the background, unless it is running, has just failed or the queue is full. */
  start(key: string, source: RemoteSource, work: () => Promise<unknown>): void {
    if (!this.#downloads.has(key) && this.#pendingCount < pendingDownloadsMax) {
      this.#pendingCount++
      const download: Download = { result: work(), waiters: new Set(), error: null }
      this.#downloads.set(key, download)
      void this.#track(key, download)
    }
    this.watch(key, source)
  }

  /** Like `start`, but waits for the result. */
  run<T>(key: string, source: RemoteSource, work: () => Promise<T>): Promise<T> {
    this.start(key, source, work)
    const download = this.#downloads.get(key)
    if (download !== undefined) return download.result as Promise<T>
    const message = `${pendingDownloadsMax} downloads are already pending. Retry the read later.`
    return Promise.reject(new ObjectStoreError('throttled', message))
  }

  /** Sends one request to the store when a slot is free, and reports its outcome. */
  async request<T>(key: string, source: RemoteSource, send: () => Promise<T>): Promise<T> {
    await new Promise<void>(resolve => {
      this.#slotWaiters.push(resolve)
      this.#grantSlots()
    })
    try {
      const result = await send()
      this.lastSuccessMs = this.#context.clock.monotonicMs()
      this.#reportSuccess(key, source)
      return result
    } catch (error) {
      if (error instanceof ObjectStoreError) this.reportFailure(key, source, error)
      throw error
    } finally {
      this.#requestCount--
      this.#grantSlots()
    }
  }

  reportFailure(key: string, source: RemoteSource, error: ObjectStoreError): void {
    const { monitor, isStopped } = this.#context
    if (isStopped()) return
    const { partition, startOffset } = source.log
    monitor.fail('read', { topicName: source.topicName, partition }, error)
    this.#problems.set(problemKey(source), { key, error, startOffset }, problemBytes)
  }

  #reportSuccess(key: string, source: RemoteSource): void {
    const problem = this.#problems.get(problemKey(source))
    if (problem === undefined) return
    // Reading another object does not show that a missing or corrupt one has been repaired.
    if (
      isMissingOrCorrupt(problem.error) &&
      key !== problem.key &&
      source.log.startOffset <= problem.startOffset
    )
      return
    this.#problems.delete(problemKey(source))
    const subject = { topicName: source.topicName, partition: source.log.partition }
    this.#context.monitor.clear('read', subject)
  }

  #grantSlots(): void {
    if (this.#context.isStopped()) return
    const freeCount = this.#context.config().downloadsMax - this.#requestCount
    for (const grant of this.#slotWaiters.splice(0, freeCount)) {
      this.#requestCount++
      grant()
    }
  }

  async #track(key: string, download: Download): Promise<void> {
    try {
      await download.result
    } catch (error) {
      if (!(error instanceof ObjectStoreError)) throw error
      download.error = error
    }
    this.#pendingCount--
    if (this.#context.isStopped()) return
    if (download.error !== null) {
      for (const wake of download.waiters) wake()
      await sleepFor(this.#context.clock, retryBackoffMs)
    }
    this.#downloads.delete(key)
    for (const wake of download.waiters) wake()
  }
}
