import { configLimits } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { RecordMemory } from '@trimaran/protocol/connection'
import { realTimers } from '@trimaran/runtime/real-timers'
import { PartialResponses } from './partial-responses.ts'

const grantBytesMin = 64 * 1024
/**
 * A fetch reserves at most this fraction for a first batch of unknown size, so that four fetches
 * can always read concurrently.
 */
const batchShare = 1 / 4

/**
 * These APIs never wait for the response budget: a response is about as large as its request, and
 * fetches reserve memory for their records separately.
 */
export const budgetExemptApiKeys: ReadonlySet<number> = new Set(
  [
    apis.produce,
    apis.fetch,
    apis.shareFetch,
    apis.shareAcknowledge,
    apis.apiVersions,
    apis.heartbeat,
    apis.consumerGroupHeartbeat,
    apis.shareGroupHeartbeat,
    apis.streamsGroupHeartbeat,
    apis.leaveGroup,
    apis.offsetCommit,
    apis.findCoordinator,
    apis.listOffsets,
    apis.initProducerId,
    apis.addPartitionsToTxn,
    apis.addOffsetsToTxn,
    apis.txnOffsetCommit,
    apis.endTxn,
  ].map(({ key }) => key),
)

/**
 * Limits the response bytes that a node holds, from before a response is built until the client has
 * read it. Fetches reserve memory for their records through a `FetchReservation`. Other responses
 * are counted as they grow.
 */
export class ResponseBudget {
  readonly partial: PartialResponses
  readonly #limitBytes: number
  readonly #recordBytesMax: number
  /** Fetches that wait for memory for their records. */
  readonly #waitingFetches = new Set<FetchReservation>()
  /** Connections whose next request, other than a fetch, waits for memory. */
  readonly #waitingConnections = new Map<object, () => void>()
  #usedBytes = 0
  #isResumeScheduled = false

  constructor(limitBytes: number) {
    this.partial = new PartialResponses(this, limitBytes, key => budgetExemptApiKeys.has(key))
    this.#limitBytes = limitBytes
    this.#recordBytesMax = limitBytes * configLimits.responseRecordShare
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  /** Exempt requests start without this check, so a stream of them would starve the others. */
  get hasCapacity(): boolean {
    return this.#usedBytes - this.partial.exemptExcessBytes < this.#limitBytes
  }

  get hasCapacityForRecords(): boolean {
    return this.#freeRecordBytes > 0
  }

  /** A queue of large requests takes no more than its share from the fetches. */
  get #freeRecordBytes(): number {
    return this.#recordBytesMax - this.#usedBytes + this.partial.excessBytes
  }

  /** Adds `count` to the held bytes. A negative count releases bytes. */
  adjustUsedBytes(count: number): void {
    this.#usedBytes += count
    if (count >= 0) return
    this.partial.resume()
    if (this.#waitingConnections.size > 0) this.#resumeNextConnection()
    if (this.#waitingFetches.size === 0) return
    for (const fetch of this.#waitingFetches) {
      if (!this.hasCapacityForRecords) return
      this.#waitingFetches.delete(fetch)
      fetch.grant()
    }
  }

  /** Returns how many record bytes to grant to a fetch that requests `requestedBytes`. */
  grantableBytes(requestedBytes: number): number {
    const shareBytes = Math.floor(this.#freeRecordBytes * configLimits.responseGrantShare)
    return Math.min(requestedBytes, Math.max(shareBytes, grantBytesMin))
  }

  get batchBytesMax(): number {
    return Math.floor(this.#recordBytesMax * batchShare)
  }

  enqueue(fetch: FetchReservation): void {
    this.#waitingFetches.add(fetch)
  }

  dequeue(fetch: FetchReservation): void {
    this.#waitingFetches.delete(fetch)
  }

  /** Calls `resume` once, when the budget has capacity for a response without records. */
  wait(client: object, resume: () => void): void {
    this.#waitingConnections.set(client, resume)
  }

  remove(client: object): void {
    this.#waitingConnections.delete(client)
  }

  /**
   * Resumes one waiter per event loop iteration, so that its response is counted before the next is
   * built.
   */
  #resumeNextConnection(): void {
    if (this.#isResumeScheduled || !this.hasCapacity) return
    this.#isResumeScheduled = true
    realTimers.setImmediate(() => {
      this.#isResumeScheduled = false
      const [first] = this.#waitingConnections
      if (first === undefined || !this.hasCapacity) return
      this.#waitingConnections.delete(first[0])
      first[1]()
      this.#resumeNextConnection()
    })
  }
}

/**
 * The memory for fetched records that is reserved by one connection, which has at most one fetch in
 * flight.
 */
export class FetchReservation implements RecordMemory {
  readonly #budget: ResponseBudget
  #usedBytes = 0
  #grantedBytes = 0
  #requestedBytes = 0
  #batchBytes = 0
  #onGranted: () => void = () => {}
  #isClosed = false

  constructor(budget: ResponseBudget) {
    this.#budget = budget
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  reserve(requestedBytes: number, batchBytes: number, onGranted: () => void): number {
    if (this.#isClosed) return 0
    this.#requestedBytes = Math.max(requestedBytes, 1)
    this.#batchBytes = Math.min(batchBytes, this.#budget.batchBytesMax)
    if (this.#grantedBytes > 0 || this.#budget.hasCapacityForRecords) this.#acquire()
    else {
      this.#onGranted = onGranted
      this.#budget.enqueue(this)
    }
    return this.#grantedBytes
  }

  /** Releases the reservation or cancels the wait, except for the `sizeBytes` that were read. */
  keep(sizeBytes: number): void {
    this.#budget.dequeue(this)
    this.#grantedBytes = 0
    if (!this.#isClosed) this.#resize(sizeBytes)
  }

  /** Called by the budget when this queued fetch may proceed. */
  grant(): void {
    this.#acquire()
    this.#onGranted()
  }

  close(): void {
    this.keep(0)
    this.#isClosed = true
  }

  #acquire(): void {
    this.#grantedBytes ||= this.#budget.grantableBytes(this.#requestedBytes)
    this.#resize(Math.max(this.#grantedBytes, this.#batchBytes, this.#usedBytes))
  }

  #resize(sizeBytes: number): void {
    const deltaBytes = sizeBytes - this.#usedBytes
    this.#usedBytes = sizeBytes
    this.#budget.adjustUsedBytes(deltaBytes)
  }
}
