import type { Socket } from 'node:net'
import { apis } from '@trimaran/protocol'
import type { BacklogPace } from './backlog-pace.ts'
import type { ByteBudget } from './byte-budget.ts'
import type { FirstFetches } from './first-fetches.ts'
import { Reservation, type ResponseBudget } from './response-budget.ts'

/** Requests that one connection may have in flight. */
const inFlightMax = 64
/** Each connection may always have as many in flight as Kafka's clients (max.in.flight.requests.per.connection). */
const ownInFlight = 5
/**
 * Requests that all clients together may have in flight beyond `ownInFlight` of each. All requests queue in the logs
 * and on the way to the followers, and the longer that queue, the later every response (docs/internals/performance.md).
 */
const pipelinedMax = 16
/** A client's requests wait while it has more unread bytes than this. One response of each api may exceed it. */
const unreadBytesMax = 1024 * 1024
/** A connection may have this many request bytes in flight. One frame may exceed it; the rest stays in the kernel. */
const requestBytesMax = 8 * 1024 * 1024
/** For so long a client must have had more requests waiting than it may have in flight to count as backlogged. */
const backlogMs = 250
/** A connection that holds fewer request bytes than this is always read, so small requests never wait for large ones. */
const ownRequestBytes = 16 * 1024
/** While others wait for room, a client is closed if it takes longer than this to read a response. */
const unreadStallMs = 10_000
/** While others wait for room, a client is closed if it sends less than `progressBytes` of its frame in this time. */
const unfinishedStallMs = 5_000
const progressBytes = 64 * 1024
/** A client that may finish its frame before all others loses that privilege when it is silent for this long. */
const privilegedSilenceMs = 50
/** Produce responses are always small, and Produce is the only request that clients pipeline for speed. */
const produceKey = apis.produce.key
/** These take records, for which a connection has one reservation. So they take turns as if they were one api. */
const isFetch = (apiKey: number): boolean =>
  apiKey === apis.fetch.key || apiKey === apis.shareFetch.key
/** These never wait for room. A response is about as large as its request, and a fetch reserves for its records. */
const neverWaitingKeys: ReadonlySet<number> = new Set(
  [
    apis.fetch,
    apis.shareFetch,
    apis.shareAcknowledge,
    apis.apiVersions,
    apis.heartbeat,
    apis.consumerGroupHeartbeat,
    apis.shareGroupHeartbeat,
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

export interface SharedLimits {
  readonly requests: ByteBudget
  readonly responses: ResponseBudget
  readonly pace: BacklogPace
  readonly firstFetches: FirstFetches
  /** Requests in flight beyond those that each connection may always have. */
  pipelinedCount: number
}

/** A request that is being handled, or whose response waits for those before it. */
export interface RequestInFlight {
  readonly apiKey: number
  /** Bytes of the request's frame, including its size field. */
  readonly heldBytes: number
  /** Whether the request counts in `pipelinedCount`. */
  isPipelined: boolean
}

/**
 * Decides when a node reads on from one client and when it handles the client's next request. This depends on what the
 * client makes the node hold, and on what all clients do together.
 *
 * A request other than Produce waits until the response to an earlier one of the same api is written. The size of a
 * response is known only when it is there, and fifty fetches at once are fifty times `fetch.max.bytes`. (In Kafka every
 * request waits for the response to the one before.)
 */
export class Admission {
  readonly recordRoom: Reservation
  readonly #socket: Socket
  readonly #shared: SharedLimits
  readonly #nowMs: () => number
  readonly #askAgain: () => void
  /** Bytes of this client that `requests` has counted: received, and in flight. */
  #heldBytes = 0
  /** Those of `heldBytes` that belong to whole frames. */
  #wholeBytes = 0
  #inFlightBytes = 0
  /** Bytes of responses that wait for those before them. */
  #unwrittenBytes = 0
  /** Bytes of responses that are written and that the client has not read. */
  #unreadBytes = 0
  #readMs: number
  /** Since when the client is being read without making progress with its frame; null while it is not read. */
  #sendsSinceMs: number | null = null
  /** For how long it was read without progress before that. */
  #silentMs = 0
  #sentBytes = 0
  #privilegeTimer: NodeJS.Timeout | null = null
  #hasLeft = false
  #mayFetch = false
  /** Since when the client has always had more requests than it may have in flight; null if it has not. */
  #backlogSinceMs: number | null = null
  /** This timer runs while the client has to pause. */
  #pause: NodeJS.Timeout | null = null
  /** The client has had to pause and is still backlogged. */
  #isPaced = false

  /** `askAgain` is called when the node has room again, and when a pause of the client is over. */
  constructor(socket: Socket, shared: SharedLimits, nowMs: () => number, askAgain: () => void) {
    this.#socket = socket
    this.#shared = shared
    this.#nowMs = nowMs
    this.#askAgain = askAgain
    this.#readMs = nowMs()
    this.recordRoom = new Reservation(shared.responses)
  }

  get readMs(): number {
    return this.#readMs
  }

  /** Returns why the client has to give up room that others wait for; null if it need not. */
  stallReason(nowMs: number): string | null {
    const { requests, responses } = this.#shared
    const holdsUpRequests = requests.hasWaiters && this.#heldBytes >= ownRequestBytes
    const isSlowReader = this.#unreadBytes > 0 && nowMs - this.#readMs > unreadStallMs
    if (isSlowReader && (holdsUpRequests || !responses.hasRoomForRecords))
      return `it has not read its response in ${unreadStallMs} ms, and others wait for the memory`
    const isSlowSender =
      this.#sendsSinceMs !== null && this.#silentMs + nowMs - this.#sendsSinceMs > unfinishedStallMs
    if (isSlowSender && holdsUpRequests)
      return `it has not gone on with its request in ${unfinishedStallMs} ms, and others wait for the memory`
    return null
  }

  received(byteCount: number): void {
    this.#heldBytes += byteCount
    this.#shared.requests.hold(byteCount)
    this.#sentBytes += byteCount
    if (this.#sentBytes >= progressBytes) this.#progressed()
  }

  /** A frame of this size, including its size field, is whole. */
  finished(byteCount: number): void {
    this.#wholeBytes += byteCount
    this.#shared.requests.finished(this, byteCount)
    this.#progressed()
  }

  #progressed(): void {
    this.#sentBytes = 0
    this.#silentMs = 0
    this.#sendsSinceMs = null
  }

  /** Counts what the client has not read. `writtenBytes` of responses have been written since the last call. */
  countUnread(writtenBytes = 0): void {
    const unreadBytes = this.#socket.destroyed ? 0 : this.#socket.writableLength
    const change = unreadBytes - this.#unreadBytes
    if (change === 0 && writtenBytes === 0) return
    if (change < 0 || this.#unreadBytes === 0) this.#readMs = this.#nowMs()
    this.#unreadBytes = unreadBytes
    this.#unwrittenBytes -= writtenBytes
    this.#shared.responses.change(change - writtenBytes)
  }

  /** Reads on from the client, or stops reading until the node has room. With `isWaiting` a whole frame waits. */
  readOn(isWaiting: boolean): void {
    const { requests } = this.#shared
    const isSmall = this.#heldBytes < ownRequestBytes
    if (!isSmall && !requests.mayRead(this)) {
      // The pause comes first, because `wait` may call back at once.
      this.#stopReading()
      requests.wait(this, this.#askAgain)
      return
    }
    this.#socket.resume()
    const isAmidFrame = !isWaiting && this.#heldBytes > this.#wholeBytes
    if (isAmidFrame) this.#sendsSinceMs ??= this.#nowMs()
    // A client without a large unfinished frame may stay silent for long, so it must not keep the privilege.
    if (isSmall || !isAmidFrame) requests.leave(this)
    else if (requests.isPrivileged(this)) {
      this.#privilegeTimer ??= setTimeout(() => requests.passOn(this), privilegedSilenceMs).unref()
      this.#privilegeTimer.refresh()
    }
  }

  /** Stops reading from a client whose next request has to wait. */
  holdBack(): void {
    this.#stopReading()
    this.#shared.requests.leave(this)
  }

  #stopReading(): void {
    this.#socket.pause()
    if (this.#sendsSinceMs !== null) this.#silentMs += this.#nowMs() - this.#sendsSinceMs
    this.#sendsSinceMs = null
  }

  /** After a refusal, ask again when a response is written, the client has read, or `askAgain` is called. */
  mayHandle(apiKey: number, inFlight: readonly RequestInFlight[]): boolean {
    if (this.#pause !== null) return false
    const { responses, pipelinedCount } = this.#shared
    if (
      inFlight.length >= inFlightMax ||
      (inFlight.length >= ownInFlight && (this.#isPaced || pipelinedCount >= pipelinedMax))
    ) {
      this.#backlogged()
      return false
    }
    if (this.#inFlightBytes >= requestBytesMax || this.#socket.writableLength >= unreadBytesMax) {
      return false
    }
    if (apiKey === produceKey) return true
    if (inFlight.some(request => request.apiKey === apiKey)) return false
    if (isFetch(apiKey)) {
      if (inFlight.some(request => isFetch(request.apiKey))) return false
      if (!this.#mayFetch && this.#waitsForAccepts()) return false
    }
    // While room is short, a client gets no further response before it has read those that it has.
    if (!responses.hasRoomForRecords && this.#socket.writableNeedDrain) return false
    if (responses.hasRoom || neverWaitingKeys.has(apiKey)) return true
    responses.wait(this, this.#askAgain)
    return false
  }

  #waitsForAccepts(): boolean {
    const { firstFetches } = this.#shared
    this.#mayFetch = !firstFetches.mustWait
    if (this.#mayFetch) return false
    firstFetches.wait(this, () => {
      this.#mayFetch = true
      this.#askAgain()
    })
    return true
  }

  /**
   * The client has as many requests in flight as it may, and one more waits. If this lasts, the client has to pause
   * between its requests, and may have no more than `ownInFlight`.
   */
  #backlogged(): void {
    const nowMs = this.#nowMs()
    this.#backlogSinceMs ??= nowMs
    if (nowMs - this.#backlogSinceMs < backlogMs) return
    const waitMs = this.#shared.pace.waitMs()
    this.#isPaced = waitMs > 0
    if (!this.#isPaced) return
    this.#pause = setTimeout(() => {
      this.#pause = null
      this.#askAgain()
    }, waitMs)
  }
  /** The client has no whole request left that waits. */
  caughtUp(): void {
    this.#backlogSinceMs = null
    this.#isPaced = false
  }

  /** The request is being handled from now on, beside `inFlightCount` others of this client. */
  begin(request: RequestInFlight, inFlightCount: number, nowMs: number): void {
    if (this.#backlogSinceMs === null) this.#shared.pace.servesOthers(nowMs)
    this.#inFlightBytes += request.heldBytes
    request.isPipelined = inFlightCount >= ownInFlight
    if (request.isPipelined) this.#shared.pipelinedCount++
  }

  /** The request has its response, of `responseBytes`, which counts from now on. */
  end(request: RequestInFlight, responseBytes: number): void {
    if (request.isPipelined) this.#shared.pipelinedCount--
    if (this.#hasLeft) return
    this.#unwrittenBytes += responseBytes
    this.#shared.responses.change(responseBytes)
    if (isFetch(request.apiKey)) this.recordRoom.keep(0)
    this.#inFlightBytes -= request.heldBytes
    this.#heldBytes -= request.heldBytes
    this.#wholeBytes -= request.heldBytes
    this.#shared.requests.release(request.heldBytes, request.heldBytes)
  }

  /** The socket is closed. What is still being handled ends later, and holds its records until `pendingProduce`. */
  leave(pendingProduce?: Promise<void>): void {
    this.#hasLeft = true
    if (this.#pause !== null) clearTimeout(this.#pause)
    const { requests, responses, firstFetches } = this.#shared
    firstFetches.leave(this)
    requests.leave(this)
    const keptBytes = pendingProduce === undefined ? 0 : this.#inFlightBytes
    requests.release(this.#heldBytes - keptBytes, this.#wholeBytes - keptBytes)
    void pendingProduce?.then(() => requests.release(keptBytes, keptBytes))
    responses.leave(this)
    this.recordRoom.close()
    this.countUnread(this.#unwrittenBytes)
  }
}
