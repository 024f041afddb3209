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
  /** The waiters of the requested partitions, or null until the fetch watches them. */
  partitionWaiters: PartitionWaiters[] | null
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
  fetches: Set<DelayedFetch> | null = null
  /** Change listeners, one for each loaded share partition. */
  watchers: Set<() => void> | null = null
  deletions: Set<DelayedDeleteRecords> | null = null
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

  addFetch(fetch: DelayedFetch): void {
    this.fetches ??= new Set()
    this.fetches.add(fetch)
  }

  removeFetch(fetch: DelayedFetch): void {
    this.fetches?.delete(fetch)
    if (this.fetches?.size === 0) this.fetches = null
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
