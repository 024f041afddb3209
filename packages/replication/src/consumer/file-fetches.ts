import { type Offset, Semaphore, type Clock } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import type { BulkReadScheduler } from '../bulk-read-scheduler.ts'
import { FileFetch } from '../file-fetch.ts'
import type { StalledDirs } from '../stalled-dirs.ts'
import type { FetchPartition, FetchRequest, Requester } from '../types.ts'
import { CatchUpTracker } from './catch-up-tracker.ts'
import type { FittedRequest } from './fetch-memory.ts'

/**
 * Maximum concurrent fetches of old records, for consumers that are falling behind and for the
 * rest. Each holds one response in memory. The others queue, so as not to slow down clients at the
 * end of the log.
 */
const coldFetchesMax = 2
/** Maximum file reads for a non-empty response. The consumer gets the rest with its next fetch. */
const readsPerResponseMax = 256
/**
 * Once a response has this size and a read does not fit, it is sent without trying the other
 * partitions.
 */
const sendThresholdBytes = 256 * 1024

/**
 * A response of at least `sendThresholdBytes` is also sent once it has this fraction of `maxBytes`,
 * because another batch would rarely fit.
 */
const nearlyFullFraction = 15 / 16

/** A fetched partition whose records must be read from disk. */
export interface DiskRead {
  readonly part: FetchPartition
  readonly log: PartitionLog
  /** The fetch offset, or the local start offset after a gap in tiered storage. */
  readonly offset: Offset
  readonly endOffset: Offset
}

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
  readonly #findDiskReads: (request: FetchRequest) => DiskRead[]
  readonly #context: FileFetchContext
  readonly #coldSlots = new Semaphore(coldFetchesMax)
  /** Separate slots, because throttled fetches wait in theirs. */
  readonly #catchUpSlots = new Semaphore(coldFetchesMax)
  readonly #catchUp = new CatchUpTracker()
  readonly #loads = new Map<
    PendingFetch,
    { readonly sinceMs: number; readonly isQueued: boolean }
  >()
  /** When a queued fetch last started to read. */
  #dequeuedMs = -Infinity

  /** `findDiskReads` lists the partitions to read from disk, in request order. */
  constructor(context: FileFetchContext, findDiskReads: (request: FetchRequest) => DiskRead[]) {
    this.#context = context
    this.#findDiskReads = findDiskReads
  }

  /**
   * Calls `reserveMemory` just before the reads start. Calls `respond` synchronously once
   * everything is loaded, so that the logs cannot change in between.
   */
  load<T>(
    pending: PendingFetch,
    diskReads: readonly DiskRead[],
    reserveMemory: () => FittedRequest,
    respond: (fitted: FittedRequest, loaded: LoadedReads) => T,
  ): Promise<T> {
    const coldReads = diskReads.filter(({ log, offset }) => log.isCold(offset))
    if (coldReads.length === 0) return this.#load(pending, reserveMemory(), respond)
    const { clock, bulkReads } = this.#context
    const nowMs = clock.monotonicMs()
    const isFallingBehind = this.#catchUp.isTooSlow(pending.requester, coldReads, nowMs)
    this.#loads.set(pending, { sinceMs: nowMs, isQueued: true })
    return (isFallingBehind ? this.#catchUpSlots : this.#coldSlots).run(async () => {
      const fitted = reserveMemory()
      if (fitted.hasCapacity) {
        const coldBytes = coldReads.reduce((sum, { part }) => sum + Math.max(part.maxBytes, 1), 0)
        const reader = isFallingBehind ? 'fallingBehind' : 'consumer'
        await bulkReads.acquire(reader, Math.min(coldBytes, fitted.request.maxBytes))
      }
      this.#dequeuedMs = clock.monotonicMs()
      return this.#load(pending, fitted, respond)
    })
  }

  /** Returns when the load of a fetch, or the queue ahead of it, last made progress. */
  lastProgressMs(pending: PendingFetch): number | undefined {
    const load = this.#loads.get(pending)
    return load?.isQueued === true ? Math.max(load.sinceMs, this.#dequeuedMs) : load?.sinceMs
  }

  async #load<T>(
    original: PendingFetch,
    fitted: FittedRequest,
    respond: (fitted: FittedRequest, loaded: LoadedReads) => T,
  ): Promise<T> {
    const { requester } = original
    this.#loads.set(original, { sinceMs: this.#context.clock.monotonicMs(), isQueued: false })
    const pending = { request: fitted.request, requester }
    const loaded = new Map<FetchPartition, FileFetch>()
    const { stalledDirs } = this.#context
    while (fitted.hasCapacity && !requester.closed) {
      // Logs can change during a read, so recheck what is missing before returning an empty
      // response.
      const parts = this.#findDiskReads(pending.request)
      const unloaded = parts.filter(({ part, log }) => !loaded.get(part)?.isValidFor(log))
      const hasRecords = parts.some(({ part, log }) => {
        const fetch = loaded.get(part)
        return fetch !== undefined && fetch.isValidFor(log) && fetch.sizeBytes > 0
      })
      if (hasRecords || unloaded.length === 0) break
      if ((await loadPartitions(unloaded, pending, loaded, stalledDirs)) === 'enough') break
    }
    this.#loads.delete(original)
    return respond(fitted, loaded)
  }
}

/**
 * Returns 'enough' if the read limit was reached and a read failed, in which case the response is
 * sent even without records.
 */
async function loadPartitions(
  remainingReads: DiskRead[],
  { request, requester }: PendingFetch,
  loaded: Map<FetchPartition, FileFetch>,
  stalledDirs: FileFetchContext['stalledDirs'],
): Promise<'enough' | 'done'> {
  const allowsRegion = 'allowsRegions' in request && request.allowsRegions === true
  let sizeBytes = 0
  let hasFailure = false
  while (
    remainingReads.length > 0 &&
    !requester.closed &&
    (sizeBytes === 0 || sizeBytes < request.maxBytes)
  ) {
    const remainingBytes = request.maxBytes - sizeBytes
    // The first batch of a response may have any size, so it is read on its own.
    const minOneBatch = sizeBytes === 0
    const concurrentReads = remainingReads.splice(
      0,
      minOneBatch ? 1 : Math.min(countWithin(remainingReads, remainingBytes), readsPerResponseMax),
    )
    const waits: Promise<unknown>[] = []
    const fetches = concurrentReads.map(({ part, log, offset, endOffset }) => {
      const maxBytes = Math.max(0, Math.min(part.maxBytes, remainingBytes))
      const limits = { maxBytes, endOffset, minOneBatch, reader: request.isolation }
      const fetch = new FileFetch(log, offset, limits, allowsRegion)
      loaded.set(part, fetch)
      waits.push(stalledDirs?.awaitRead(log, fetch.loaded) ?? fetch.loaded)
      return fetch
    })
    await Promise.all(waits)
    if (fetches.some(fetch => !fetch.isLoaded)) {
      // A log directory has stalled. Respond with the records from the other directories.
      for (const [part, fetch] of loaded) if (!fetch.isLoaded) loaded.delete(part)
      return 'done'
    }
    const before = sizeBytes
    for (const fetch of fetches) sizeBytes += fetch.sizeBytes
    hasFailure ||= fetches.some(fetch => fetch.hasFailed)
    if (hasFailure && loaded.size >= readsPerResponseMax) return 'enough'
    if (sizeBytes > 0 && loaded.size >= readsPerResponseMax) break
    const isFull = sizeBytes === before || sizeBytes >= request.maxBytes * nearlyFullFraction
    if (isFull && sizeBytes >= sendThresholdBytes) break
  }
  return 'done'
}

/** Returns how many leading parts fit if each returns its maximum. The result is at least one. */
function countWithin(parts: readonly DiskRead[], remainingBytes: number): number {
  let leftBytes = remainingBytes
  const count = parts.findIndex(({ part }) => (leftBytes -= Math.max(part.maxBytes, 0)) < 0)
  return count < 0 ? parts.length : Math.max(count, 1)
}
