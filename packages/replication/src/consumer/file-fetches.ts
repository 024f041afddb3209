import { inSlices, Semaphore, type Clock, type Steps } from '@trimaran/common'
import { regionBytesMin } from '@trimaran/log'
import type { BulkReadScheduler } from '../throttling/bulk-read-scheduler.ts'
import type { FileFetch } from '../file-fetch.ts'
import type { StalledDirs } from '../disks/stalled-dirs.ts'
import type { FetchPartition, FetchRequest, Requester } from '../types.ts'
import { CatchUpTracker } from './catch-up-tracker.ts'
import type { FittedRequest } from './fetch-memory.ts'
import { runFetchPass } from './fetch-steps.ts'
import { RegionReadahead } from './region-readahead.ts'
import {
  type DiskRead,
  type FindDiskRead,
  ResponseLoader,
  totalBytesMaxOf,
} from './response-loader.ts'

/**
 * Maximum concurrent fetches of old records, for consumers that are falling behind and for the
 * rest. Each holds one response in memory. The others queue, so as not to slow down clients at the
 * end of the log.
 */
const coldFetchesMax = 2
/** Maximum file reads for a non-empty response. The consumer gets the rest with its next fetch. */
const readsPerResponseMax = 256
/**
 * A plan covers this many responses, because a read may return only half of its limit, and the
 * remainder is read ahead.
 */
const planFactor = 2
/**
 * A response grows beyond its memory limit only for this long, so that a slow disk does not make
 * its consumer, or the fetches queued behind it, wait for all of `fetch.max.bytes`.
 */
const loadMaxMs = 250
/** The readahead of segments covers a response with fewer regions. */
const readaheadRegionsMin = 7

interface PendingFetch {
  readonly request: FetchRequest
  readonly requester: Requester
}

export interface FileFetchContext {
  readonly clock: Clock
  readonly bulkReads: BulkReadScheduler
  readonly stalledDirs: StalledDirs | null
}

export type LoadedReads = ReadonlyMap<FetchPartition, FileFetch>

/** Reads from disk for consumer fetches, up to the size limits of their responses. */
export class FileFetches {
  readonly #findDiskRead: FindDiskRead
  readonly #context: FileFetchContext
  readonly #coldSlots = new Semaphore(coldFetchesMax)
  /** Separate slots, because throttled fetches wait in theirs. */
  readonly #catchUpSlots = new Semaphore(coldFetchesMax)
  readonly #catchUp = new CatchUpTracker()
  readonly #readahead: RegionReadahead
  readonly #loads = new Map<
    PendingFetch,
    { readonly sinceMs: number; readonly isQueued: boolean }
  >()
  /** When a queued fetch last started to read. */
  #dequeuedMs = -Infinity

  constructor(context: FileFetchContext, findDiskRead: FindDiskRead) {
    this.#context = context
    this.#findDiskRead = findDiskRead
    this.#readahead = new RegionReadahead(findDiskRead, context.stalledDirs)
  }

  /** Lists the disk reads that may fit into the response, in request order. */
  *plan(request: FetchRequest, loaded?: LoadedReads): Steps<DiskRead[]> {
    const reads: DiskRead[] = []
    let totalBytes = planFactor * totalBytesMaxOf(request)
    let memoryBytes = planFactor * request.maxBytes
    for (let index = 0; index < request.partitions.length; index++) {
      if (request.job?.pace.endsStep() === true) yield
      const part = request.partitions[index] as FetchPartition
      const read = this.#findDiskRead(part, request)
      if (read === null || loaded?.get(part)?.isValidFor(read.log) === true) continue
      reads.push(read)
      // After reads that returned nothing, planning a few at a time would take quadratic time.
      if (loaded !== undefined && reads.length < readsPerResponseMax) continue
      totalBytes -= Math.min(read.maxBytes, totalBytesMaxOf(request))
      if (read.maxBytes < regionBytesMin) memoryBytes -= Math.min(read.maxBytes, request.maxBytes)
      if (reads.length === readsPerResponseMax || totalBytes < 0 || memoryBytes < 0) break
    }
    if (request.job === undefined) return reads
    // A replica may have been truncated or removed since its step.
    return reads.flatMap(({ part }) => this.#findDiskRead(part, request) ?? [])
  }

  #planAgain(request: FetchRequest, loaded?: LoadedReads): DiskRead[] | Promise<DiskRead[]> {
    return runFetchPass(this.#context.clock, request, this.plan(request, loaded), [])
  }

  /**
   * Calls `reserveMemory` just before the reads start, and `respond` synchronously once everything
   * is loaded.
   */
  *load<T>(
    pending: PendingFetch,
    planned: DiskRead[],
    reserveMemory: () => FittedRequest,
    respond: (fitted: FittedRequest, loaded: LoadedReads) => T | Promise<T>,
  ): Steps<Promise<T>> {
    if (!planned.some(isCold)) return this.#load(pending, reserveMemory(), respond, planned)
    const { clock, bulkReads } = this.#context
    const nowMs = clock.monotonicMs()
    const isFallingBehind =
      this.#catchUp.recentResult(pending.requester, pending.request.partitions.length, nowMs) ??
      (yield* this.#isTooSlow(pending, planned, nowMs))
    this.#loads.set(pending, { sinceMs: nowMs, isQueued: true })
    return (isFallingBehind ? this.#catchUpSlots : this.#coldSlots).run(async () => {
      let fitted = reserveMemory()
      if (fitted.hasCapacity && bulkReads.isThrottling()) {
        // Producers would notice a large burst, whatever the average rate.
        const totalBytesMax = fitted.request.maxBytes
        fitted = { ...fitted, request: { ...fitted.request, totalBytesMax } }
        const coldBytes = planned
          .filter(isCold)
          .reduce((sum, { part }) => sum + Math.max(part.maxBytes, 1), 0)
        const reader = isFallingBehind ? 'fallingBehind' : 'consumer'
        await bulkReads.acquire(reader, Math.min(coldBytes, totalBytesMax))
      }
      this.#dequeuedMs = clock.monotonicMs()
      return this.#load(pending, fitted, respond, this.#planAgain(fitted.request))
    })
  }

  /** Whether a consumer catches up depends on all of its partitions. */
  *#isTooSlow(
    { request, requester }: PendingFetch,
    planned: readonly DiskRead[],
    nowMs: number,
  ): Steps<boolean> {
    const { partitions } = request
    const reads = planned.filter(isCold)
    let index = partitions.indexOf((planned.at(-1) as DiskRead).part)
    while (++index < partitions.length) {
      const read = this.#findDiskRead(partitions[index] as FetchPartition, request)
      if (read !== null && isCold(read)) reads.push(read)
      if (request.job?.pace.endsStep() === true) yield
    }
    const check = this.#catchUp.isTooSlow(requester, reads, nowMs)
    return yield* inSlices(check, request.job?.pace.stepSize ?? Infinity)
  }

  /** Returns when the load of a fetch, or the queue ahead of it, last made progress. */
  lastProgressMs(pending: PendingFetch): number | undefined {
    const load = this.#loads.get(pending)
    return load?.isQueued === true ? Math.max(load.sinceMs, this.#dequeuedMs) : load?.sinceMs
  }

  async #load<T>(
    pending: PendingFetch,
    fitted: FittedRequest,
    respond: (fitted: FittedRequest, loaded: LoadedReads) => T | Promise<T>,
    planned: DiskRead[] | Promise<DiskRead[]>,
  ): Promise<T> {
    const { requester } = pending
    const { request } = fitted
    const { clock, stalledDirs } = this.#context
    const sinceMs = clock.monotonicMs()
    this.#loads.set(pending, { sinceMs, isQueued: false })
    const loaded = new Map<FetchPartition, FileFetch>()
    this.#readahead.cancel(requester)
    let reads = planned instanceof Promise ? await planned : planned
    while (reads.length > 0 && fitted.hasCapacity && !requester.closed) {
      const loader = new ResponseLoader(request, reads, loaded)
      while ((await loader.loadNext(stalledDirs)) && !requester.closed)
        if (loader.sizeBytes >= request.maxBytes && clock.monotonicMs() - sinceMs > loadMaxMs) break
      if (loader.hasFailure && loaded.size >= readsPerResponseMax) break
      // Logs can change during a read, so recheck what is missing before returning an empty
      // response.
      if (this.#hasRecords(request, loaded)) break
      const missing = this.#planAgain(request, loaded)
      reads = missing instanceof Promise ? await missing : missing
    }
    this.#loads.delete(pending)
    this.#readAhead(pending, reads, loaded)
    return respond(fitted, loaded)
  }

  /** The next response starts with the `unread` partitions, and then continues the loaded ones. */
  #readAhead({ request, requester }: PendingFetch, unread: DiskRead[], loaded: LoadedReads): void {
    const continued: FetchPartition[] = []
    for (const [part, { region }] of loaded)
      if (region !== null) continued.push({ ...part, fetchOffset: region.nextOffset })
    if (continued.length < readaheadRegionsMin || this.#context.bulkReads.isThrottling()) return
    void this.#readahead.run(requester, request, [...unread.map(({ part }) => part), ...continued])
  }

  #hasRecords(request: FetchRequest, loaded: LoadedReads): boolean {
    for (const [part, fetch] of loaded) {
      const read = fetch.sizeBytes > 0 ? this.#findDiskRead(part, request) : null
      if (read !== null && fetch.isValidFor(read.log)) return true
    }
    return false
  }
}

const isCold = ({ log, offset }: DiskRead): boolean => log.isCold(offset)
