import type { Socket } from 'node:net'
import { apis } from '@trimaran/protocol'
import type { BacklogThrottle } from './backlog-throttle.ts'
import type { RequestBudget } from './request-budget.ts'
import type { FirstFetchDelayer } from './first-fetch-delayer.ts'
import { budgetExemptApiKeys, FetchReservation, type ResponseBudget } from './response-budget.ts'

/** Maximum in-flight requests per connection. */
const inFlightMax = 64
/**
 * In-flight requests that every connection is guaranteed: the Kafka clients' default for
 * max.in.flight.requests.per.connection.
 */
const guaranteedInFlight = 5
/**
 * Node-wide limit on in-flight requests beyond each connection's `guaranteedInFlight`. Requests
 * queue in the logs and in replication, and a longer queue delays every response. With 64 on each
 * of six connections, another client's p99 is three times as high.
 */
const pipelinedMax = 16
/**
 * A client's requests wait while it has more unread response bytes than this. The response that
 * is already being built may exceed the limit.
 */
const unreadBytesMax = 1024 * 1024
/**
 * Maximum in-flight request bytes per connection. One frame may exceed it; further input stays in
 * the kernel's buffer.
 */
const requestBytesMax = 8 * 1024 * 1024
/**
 * A client counts as backlogged after it has been at its in-flight limit, with more requests
 * waiting, for this long.
 */
const backloggedAfterMs = 250
/**
 * A connection that holds fewer request bytes than this is always read, so small requests never
 * wait for large ones.
 */
const alwaysReadBytes = 16 * 1024
/**
 * While other clients wait for memory, a connection is closed if it takes longer than this to read
 * a response.
 */
const slowReaderTimeoutMs = 10_000
/** Reading this much of a zero-copy response counts like reading a whole ordinary response. */
const regionProgressBytes = 1024 * 1024
/**
 * While other clients wait for memory, a connection is closed if it sends less than `progressBytes`
 * of its frame in this time.
 */
const slowSenderTimeoutMs = 5_000
const progressBytes = 64 * 1024
/**
 * When request memory is short, `RequestBudget` lets one privileged connection keep reading to
 * finish its frame. The connection loses that privilege if its client sends nothing for this long.
 */
const privilegedIdleMs = 50
/** Produce responses are always small, so they never wait for the response budget. */
const produceKey = apis.produce.key
/** Fetch and ShareFetch share a connection's single memory reservation. */
const isFetch = (apiKey: number): boolean =>
  apiKey === apis.fetch.key || apiKey === apis.shareFetch.key

/** The node-wide budgets and throttles that all client connections share. */
export interface SharedLimits {
  readonly requests: RequestBudget
  readonly responses: ResponseBudget
  readonly backlogThrottle: BacklogThrottle
  readonly firstFetchDelayer: FirstFetchDelayer
  /** In-flight requests beyond each connection's guaranteed number. */
  pipelinedCount: number
}

/** A request that is being handled, or whose response is queued behind earlier ones. */
export interface RequestInFlight {
  readonly apiKey: number
  /** Bytes of the request's frame, including its size field. */
  readonly frameBytes: number
  /** Whether the request counts in `pipelinedCount`. */
  isPipelined: boolean
}

/**
 * Per-connection backpressure. Decides when to read from the socket and when to start the next
 * request, based on the memory held for this client and for all clients together.
 */
export class ConnectionBackpressure {
  readonly fetchReservation: FetchReservation
  readonly #socket: Socket
  readonly #shared: SharedLimits
  readonly #nowMs: () => number
  readonly #recheck: () => void
  /** This client's bytes in the request budget: buffered and in flight. */
  #usedRequestBytes = 0
  /** The part of `#usedRequestBytes` that belongs to complete frames. */
  #completeBytes = 0
  /** The part of `#usedRequestBytes` that is allocated for a frame but has not arrived. */
  #reservedBytes = 0
  /** All bytes received since authentication. */
  #receivedBytes = 0
  #inFlightBytes = 0
  /** The part of `#inFlightBytes` that has left the request budget. */
  #releasedBytes = 0
  /** Bytes of responses that are queued behind earlier ones. */
  #queuedResponseBytes = 0
  /** Response bytes that were written to the socket but not yet read by the client. */
  #unreadBytes = 0
  /** When the client was last seen reading responses, or last had none left to read. */
  #lastResponseReadMs: number
  #sentBytesAtProgress = 0
  /** When the current wait for more of the frame started; null while the socket is paused. */
  #receivingSinceMs: number | null = null
  /** Time without progress that accumulated before the socket was last paused. */
  #stalledMs = 0
  /** Bytes received since the client last counted as making progress (see `progressBytes`). */
  #bytesSinceProgress = 0
  #privilegeTimer: NodeJS.Timeout | null = null
  #isClosed = false
  /** True once `FirstFetchDelayer` no longer delays this connection's first fetch. */
  #mayFetch = false
  /**
   * Since when the client has continuously been at its in-flight limit with more requests waiting;
   * otherwise null.
   */
  #backlogSinceMs: number | null = null
  /** The timer that ends the client's throttle delay; null if the client is not being delayed. */
  #throttleTimer: NodeJS.Timeout | null = null
  /** The client has been delayed and is still backlogged. */
  #isThrottled = false

  /** `recheck` is called when memory becomes available, and when the client's delay ends. */
  constructor(socket: Socket, shared: SharedLimits, nowMs: () => number, recheck: () => void) {
    this.#socket = socket
    this.#shared = shared
    this.#nowMs = nowMs
    this.#recheck = recheck
    this.#lastResponseReadMs = nowMs()
    this.fetchReservation = new FetchReservation(shared.responses)
  }

  get lastResponseReadMs(): number {
    return this.#lastResponseReadMs
  }

  /**
   * Returns the reason to close a stalled client that holds memory that others need; otherwise
   * null.
   */
  stallReason(nowMs: number): string | null {
    const { requests, responses } = this.#shared
    const blocksOtherRequests = requests.hasWaiters && this.#usedRequestBytes >= alwaysReadBytes
    const isSlowReader =
      this.#unreadBytes > 0 && nowMs - this.#lastResponseReadMs > slowReaderTimeoutMs
    if (isSlowReader && (blocksOtherRequests || !responses.hasCapacityForRecords))
      return `the client has not read its response in ${slowReaderTimeoutMs} ms while other clients wait for memory`
    const isSlowSender =
      this.#receivingSinceMs !== null &&
      this.#stalledMs + nowMs - this.#receivingSinceMs > slowSenderTimeoutMs
    if (isSlowSender && blocksOtherRequests)
      return `the client has made no progress sending its request in ${slowSenderTimeoutMs} ms while other clients wait for memory`
    return null
  }

  onBytesReceived(byteCount: number): void {
    const reservedBytes = Math.min(byteCount, this.#reservedBytes)
    this.#reservedBytes -= reservedBytes
    this.#acquire(byteCount - reservedBytes)
    this.#receivedBytes += byteCount
    this.#bytesSinceProgress += byteCount
    if (this.#bytesSinceProgress >= progressBytes) this.#onProgress()
  }

  /**
   * Charges the rest of the current frame to the request budget before it arrives, or returns
   * false. The declared size is untrusted, so a client cannot reserve more than it has sent so far.
   */
  reserveFrame(missingBytes: number): boolean {
    if (missingBytes > Math.min(this.#receivedBytes, requestBytesMax)) return false
    if (!this.#shared.requests.mayPreallocate(missingBytes)) return false
    this.#reservedBytes = missingBytes
    this.#acquire(missingBytes)
    return true
  }

  #acquire(byteCount: number): void {
    this.#usedRequestBytes += byteCount
    this.#shared.requests.acquire(byteCount)
  }

  /** Records a completely received frame. `byteCount` includes its size field. */
  onFrameComplete(byteCount: number): void {
    this.#completeBytes += byteCount
    this.#shared.requests.onFrameComplete(this, byteCount)
    this.#onProgress()
  }

  #onProgress(): void {
    this.#bytesSinceProgress = 0
    this.#stalledMs = 0
    this.#receivingSinceMs = null
  }

  /**
   * Records the progress of a zero-copy response, which the unread bytes do not show. `sentBytes`
   * is the connection's total.
   */
  onRegionsSent(sentBytes: number): void {
    if (sentBytes - this.#sentBytesAtProgress < regionProgressBytes) return
    this.#sentBytesAtProgress = sentBytes
    this.#lastResponseReadMs = this.#nowMs()
  }

  /**
   * Updates the count of unread response bytes. `writtenBytes` is the amount written since the last
   * call.
   */
  updateUnreadBytes(writtenBytes = 0): void {
    const unreadBytes = this.#socket.destroyed ? 0 : this.#socket.writableLength
    const change = unreadBytes - this.#unreadBytes
    if (change === 0 && writtenBytes === 0) return
    if (change < 0 || this.#unreadBytes === 0) this.#lastResponseReadMs = this.#nowMs()
    this.#unreadBytes = unreadBytes
    this.#queuedResponseBytes -= writtenBytes
    this.#shared.responses.adjustUsedBytes(change - writtenBytes)
  }

  /**
   * Resumes reading, or pauses until the request budget has capacity. `isWaiting` means that a
   * complete frame is waiting to be handled.
   */
  readIfAllowed(isWaiting: boolean): void {
    const { requests } = this.#shared
    const isSmall = this.#usedRequestBytes < alwaysReadBytes
    if (!isSmall && !requests.mayRead(this)) {
      // Pause first, because `wait` may call back synchronously.
      this.#stopReading()
      requests.wait(this, this.#recheck)
      return
    }
    this.#socket.resume()
    const isMidFrame = !isWaiting && this.#usedRequestBytes > this.#completeBytes
    if (isMidFrame) this.#receivingSinceMs ??= this.#nowMs()
    // A client without a large partial frame may be idle for a long time, so it must not keep the
    // privilege.
    if (isSmall || !isMidFrame) requests.remove(this)
    else if (requests.isPrivileged(this)) {
      this.#privilegeTimer ??= setTimeout(
        () => requests.yieldPrivilege(this),
        privilegedIdleMs,
      ).unref()
      this.#privilegeTimer.refresh()
    }
  }

  /** Stops reading from a client whose next request has to wait. */
  pauseReading(): void {
    this.#stopReading()
    this.#shared.requests.remove(this)
  }

  #stopReading(): void {
    this.#socket.pause()
    if (this.#receivingSinceMs !== null) this.#stalledMs += this.#nowMs() - this.#receivingSinceMs
    this.#receivingSinceMs = null
  }

  /**
   * Returns whether the request may start. If not, call again when a response is written, the
   * client reads, or `recheck` is called.
   */
  mayHandle(apiKey: number, inFlight: readonly RequestInFlight[]): boolean {
    if (this.#throttleTimer !== null) return false
    const { responses, pipelinedCount } = this.#shared
    if (
      inFlight.length >= inFlightMax ||
      (inFlight.length >= guaranteedInFlight &&
        (this.#isThrottled || pipelinedCount >= pipelinedMax))
    ) {
      this.#onBacklogged()
      return false
    }
    if (this.#inFlightBytes >= requestBytesMax) return false
    if (this.#socket.writableLength >= unreadBytesMax && !this.#socket.destroyed) return false
    if (apiKey === produceKey) return true
    if (isFetch(apiKey) && !this.#mayFetch && this.#mustDelayFirstFetch()) return false
    // Under memory pressure, a client must read its pending responses before it gets more.
    if (!responses.hasCapacityForRecords && this.#socket.writableNeedDrain) return false
    if (responses.hasCapacity || budgetExemptApiKeys.has(apiKey)) return true
    responses.wait(this, this.#recheck)
    return false
  }

  #mustDelayFirstFetch(): boolean {
    const { firstFetchDelayer } = this.#shared
    this.#mayFetch = !firstFetchDelayer.mustWait
    if (this.#mayFetch) return false
    firstFetchDelayer.wait(this, () => {
      this.#mayFetch = true
      this.#recheck()
    })
    return true
  }

  /**
   * Called when the client is at its in-flight limit and another request is waiting. If that
   * persists, its requests are delayed and it is limited to `guaranteedInFlight`.
   */
  #onBacklogged(): void {
    const nowMs = this.#nowMs()
    this.#backlogSinceMs ??= nowMs
    if (nowMs - this.#backlogSinceMs < backloggedAfterMs) return
    const waitMs = this.#shared.backlogThrottle.nextDelayMs()
    this.#isThrottled = waitMs > 0
    if (!this.#isThrottled) return
    this.#throttleTimer = setTimeout(() => {
      this.#throttleTimer = null
      this.#recheck()
    }, waitMs)
  }
  /** Called when the client has no complete request waiting. */
  onCaughtUp(): void {
    this.#backlogSinceMs = null
    this.#isThrottled = false
  }

  /**
   * Records the start of a request. `inFlightCount` is the number of this client's other in-flight
   * requests.
   */
  begin(request: RequestInFlight, inFlightCount: number, nowMs: number): void {
    if (this.#backlogSinceMs === null) this.#shared.backlogThrottle.recordOtherClientRequest(nowMs)
    this.#inFlightBytes += request.frameBytes
    request.isPipelined = inFlightCount >= guaranteedInFlight
    if (request.isPipelined) this.#shared.pipelinedCount++
  }

  /** See `releaseRequestBytes` of `ConnectionContext`. The limits of the connection still apply. */
  releaseEarly(byteCount: number): () => void {
    const release = (count: number): void => {
      if (this.#isClosed) return
      this.#releasedBytes += count
      this.#usedRequestBytes -= count
      this.#completeBytes -= count
      this.#shared.requests.release(count, count)
    }
    release(byteCount)
    return () => release(-byteCount)
  }

  /** Records the completion of a request, and charges `responseBytes` to the response budget. */
  end(request: RequestInFlight, responseBytes: number): void {
    if (request.isPipelined) this.#shared.pipelinedCount--
    if (this.#isClosed) return
    this.#queuedResponseBytes += responseBytes
    this.#shared.responses.adjustUsedBytes(responseBytes)
    // The response is now counted itself, so shrink the fetch's reservation to zero.
    if (isFetch(request.apiKey)) this.fetchReservation.keep(0)
    this.#inFlightBytes -= request.frameBytes
    this.discard(request.frameBytes)
  }

  /** Releases the memory of a complete frame. `byteCount` includes its size field. */
  discard(byteCount: number): void {
    this.#usedRequestBytes -= byteCount
    this.#completeBytes -= byteCount
    this.#shared.requests.release(byteCount, byteCount)
  }

  /**
   * Releases the memory of a closed connection. In-flight requests finish later, and their records
   * stay counted until `pendingProduce` resolves.
   */
  close(pendingProduce?: Promise<void>): void {
    this.#isClosed = true
    if (this.#throttleTimer !== null) clearTimeout(this.#throttleTimer)
    const { requests, responses, firstFetchDelayer } = this.#shared
    firstFetchDelayer.remove(this)
    requests.remove(this)
    const keptBytes = pendingProduce === undefined ? 0 : this.#inFlightBytes - this.#releasedBytes
    requests.release(this.#usedRequestBytes - keptBytes, this.#completeBytes - keptBytes)
    void pendingProduce?.then(() => requests.release(keptBytes, keptBytes))
    responses.remove(this)
    this.fetchReservation.close()
    this.updateUnreadBytes(this.#queuedResponseBytes)
  }
}
