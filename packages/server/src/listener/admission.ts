import type { Socket } from 'node:net'
import type { BacklogPace } from './backlog-pace.ts'
import type { ByteBudget, UnreadBudget } from './byte-budget.ts'

/** Requests that one connection may have in flight. */
const inFlightMax = 64
/** Each connection may always have as many in flight as Kafka's clients (max.in.flight.requests.per.connection). */
const ownInFlight = 5
/**
 * Requests that all clients together may have in flight beyond `ownInFlight` of each. All requests queue in the logs
 * and on the way to the followers, and the longer that queue, the later every response (docs/performance.md).
 */
const pipelinedMax = 16
/** A client's requests wait while it has more unread bytes than this. One response of each api may exceed it. */
const unreadBytesMax = 1024 * 1024
/** A connection may have this many request bytes in flight. One frame may exceed it; the rest stays in the kernel. */
const requestBytesMax = 8 * 1024 * 1024
/** For so long a client must have had more requests waiting than it may have in flight to count as backlogged. */
const backlogMs = 250
/** While others wait for room, a client that reads nothing for this long is closed. At worst, 5 MiB/s is too slow. */
const unreadStallMs = 10_000
/** Produce responses are always small, and Produce is the only request that clients pipeline for speed. */
const produceKey = 0

export interface SharedLimits {
  readonly requests: ByteBudget
  /** Bytes of responses that are written and that clients have not read. */
  readonly unread: UnreadBudget
  readonly pace: BacklogPace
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
  readonly #socket: Socket
  readonly #shared: SharedLimits
  readonly #nowMs: () => number
  readonly #askAgain: () => void
  /** Bytes of this client that `requests` has counted: received, and in flight. */
  #heldBytes = 0
  #inFlightBytes = 0
  /** Bytes of this client that `unread` has counted. */
  #unreadBytes = 0
  #readMs: number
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
  }

  get readMs(): number {
    return this.#readMs
  }

  /** Whether the client may finish its frame above the node's limit; see ByteBudget. */
  get isPrivileged(): boolean {
    return this.#shared.requests.isPrivileged(this)
  }

  /** Returns whether the client reads nothing while others wait for the room that its responses take. */
  isStalled(nowMs: number): boolean {
    if (this.#unreadBytes === 0 || this.#shared.unread.hasRoom) return false
    return nowMs - this.#readMs > unreadStallMs
  }

  received(byteCount: number): void {
    this.#heldBytes += byteCount
    this.#shared.requests.hold(byteCount)
  }

  countUnread(): void {
    const unreadBytes = this.#socket.destroyed ? 0 : this.#socket.writableLength
    const change = unreadBytes - this.#unreadBytes
    if (change === 0) return
    if (change < 0 || this.#unreadBytes === 0) this.#readMs = this.#nowMs()
    this.#unreadBytes = unreadBytes
    if (change > 0) this.#shared.unread.hold(change)
    else this.#shared.unread.release(-change)
  }

  /** Reads on from the client, or stops reading until the node has room for more requests. */
  readOn(): void {
    const { requests } = this.#shared
    if (requests.mayRead(this)) this.#socket.resume()
    else {
      // The pause comes first, because `wait` may call back at once.
      this.#socket.pause()
      requests.wait(this, this.#askAgain)
    }
  }

  /** After a refusal, ask again when a response is written, the client has read, or `askAgain` is called. */
  mayHandle(apiKey: number, inFlight: readonly RequestInFlight[]): boolean {
    if (this.#pause !== null) return false
    const { unread, pipelinedCount } = this.#shared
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
    if (unread.hasRoom) return true
    unread.wait(this, this.#askAgain)
    return false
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
    this.#shared.requests.handling(this)
    request.isPipelined = inFlightCount >= ownInFlight
    if (request.isPipelined) this.#shared.pipelinedCount++
  }

  end(request: RequestInFlight): void {
    this.#shared.requests.handled()
    if (request.isPipelined) this.#shared.pipelinedCount--
    this.#inFlightBytes -= request.heldBytes
    this.#release(request.heldBytes)
  }

  /** The socket is closed. What is still being handled ends later. */
  leave(): void {
    if (this.#pause !== null) clearTimeout(this.#pause)
    this.#release(this.#heldBytes)
    this.#shared.requests.leave(this)
    this.countUnread()
    this.#shared.unread.leave(this)
  }

  #release(byteCount: number): void {
    const released = Math.min(byteCount, this.#heldBytes)
    this.#heldBytes -= released
    this.#shared.requests.release(released)
  }
}
