import { type Offset, OffsetWaiters, type Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { DeleteRecordsResult, FetchRequest, FetchResult, Requester } from './types.ts'

/** One partition of a delayed produce, with its index in the request. */
export interface ProducePart {
  readonly produce: { complete(index: number, errorCode: number): void }
  readonly index: number
}

/** A delayed consumer fetch: one that waits for data, memory or a disk read. */
export interface DelayedFetch {
  readonly request: FetchRequest
  readonly requester: Requester
  /** Null until the fetch watches its partitions. */
  watch: FetchWatch | null
  readonly respond: (results: readonly FetchResult[] | Promise<never>) => void
  readonly deadlineMs: number
  timer: Timer | null
  unsubscribe: () => void
  /** The fetch must be completed with whatever data is available. */
  mustComplete: boolean
  /** Whether an attempt waits for a file or a time slice, and whether it must be repeated. */
  reading: 'no' | 'yes' | 'woken'
}

/**
 * The entry of a fetch in the lists of all its partitions. A completed fetch only clears it, which
 * takes constant time and retains nothing of the request. Each list drops cleared entries later.
 */
export interface FetchWatch {
  fetch: DelayedFetch | null
}

/** A list of fetches that is shorter than this is not worth purging. */
const purgedWatchesMin = 8
const noWatches: readonly FetchWatch[] = []

/**
 * A DeleteRecords request that waits until every live replica's log start has reached its offset.
 */
export interface DelayedDeleteRecords {
  readonly offset: Offset
  readonly complete: (result: DeleteRecordsResult) => void
}

/**
 * The delayed client requests of one partition, like Kafka's purgatory. A request stays here until
 * an event or its deadline completes it. Each list is created lazily.
 *
 * The lists are bounded, because the listener limits in-flight requests per connection and each
 * request is added once. A timed-out produce stays listed until the high watermark advances, but
 * retains no batch.
 */
export class PartitionWaiters {
  /** Change listeners, one for each loaded share partition. */
  watchers: Set<() => void> | null = null
  deletions: Set<DelayedDeleteRecords> | null = null
  /** The result of the last fetch that got no records. */
  lastEmptyResult: FetchResult | null = null
  #watches: FetchWatch[] | null = null
  /** The list is purged when it has doubled, so that adding takes constant time on average. */
  #purgeLength = purgedWatchesMin
  #untilCommitted: OffsetWaiters<ProducePart> | null = null
  #untilDurable: OffsetWaiters<ProducePart> | null = null
  #untilReplicated: OffsetWaiters<ProducePart> | null = null
  /** The error of the produces that are being failed. */
  #failureCode: number = errorCodes.NONE

  /** Delays a produce with acks=all until the high watermark has reached `endOffset`. */
  delayUntilCommitted(endOffset: Offset, part: ProducePart): void {
    this.#untilCommitted ??= this.#newList()
    this.#untilCommitted.add(endOffset, part)
  }

  /**
   * Delays a produce with acks=0 or 1 until the leader's own disk has everything below `endOffset`.
   */
  delayUntilDurable(endOffset: Offset, part: ProducePart): void {
    this.#untilDurable ??= this.#newList()
    this.#untilDurable.add(endOffset, part)
  }

  /** Delays a produce with acks=1 until `LeaderAcks` releases everything below `endOffset`. */
  delayUntilReplicated(endOffset: Offset, part: ProducePart): void {
    this.#untilReplicated ??= this.#newList()
    this.#untilReplicated.add(endOffset, part)
  }

  get awaitsReplication(): boolean {
    return (this.#untilReplicated?.count ?? 0) > 0
  }

  acknowledgeReplicated(endOffset: Offset): void {
    this.#untilReplicated?.advance(endOffset)
  }

  acknowledgeCommitted(highWatermark: Offset): void {
    this.#untilCommitted?.advance(highWatermark)
  }

  acknowledgeDurable(endOffset: Offset): void {
    this.#untilDurable?.advance(endOffset)
  }

  /** Fails the produces with acks=all. The others do not depend on min.insync.replicas. */
  failUncommitted(errorCode: number): void {
    this.#failureCode = errorCode
    this.#untilCommitted?.failAll()
  }

  failProduces(errorCode: number): void {
    this.failUncommitted(errorCode)
    this.#untilDurable?.failAll()
    this.#untilReplicated?.failAll()
  }

  addFetch(watch: FetchWatch): void {
    if (this.#watches === null) return void (this.#watches = [watch])
    if (this.#watches.length >= this.#purgeLength) this.fetchWatches()
    // A request may list a partition many times.
    if (this.#watches.at(-1) !== watch) this.#watches.push(watch)
  }

  /** Drops the entries of completed fetches, and returns the others. */
  fetchWatches(): readonly FetchWatch[] {
    const watches = this.#watches
    if (watches === null) return noWatches
    let count = 0
    for (const watch of watches) if (watch.fetch !== null) watches[count++] = watch
    // Unlike setting the length to 0, this keeps the array's storage for the next fetch.
    while (watches.length > count) watches.pop()
    this.#purgeLength = Math.max(2 * count, purgedWatchesMin)
    return watches
  }

  addDeletion(deletion: DelayedDeleteRecords): void {
    this.deletions ??= new Set()
    this.deletions.add(deletion)
  }

  removeDeletion(deletion: DelayedDeleteRecords): void {
    this.deletions?.delete(deletion)
    if (this.deletions?.size === 0) this.deletions = null
  }

  failDeletions(errorCode: number): void {
    for (const deletion of this.deletions ?? []) deletion.complete({ errorCode, lowWatermark: -1 })
  }

  #newList(): OffsetWaiters<ProducePart> {
    return new OffsetWaiters(({ produce, index }, outcome) =>
      produce.complete(index, outcome === 'passed' ? errorCodes.NONE : this.#failureCode),
    )
  }
}
