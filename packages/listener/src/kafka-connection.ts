import { realTimers } from '@trimaran/runtime/real-timers'
import type { Socket } from 'node:net'
import {
  ClusterError,
  freeBuffer,
  isBytes,
  isOwned,
  markOwned,
  readRegions,
  type ResponsePart,
  totalLength,
  withOpenRegions,
} from '@trimaran/common'
import { apis, FrameReader, FramingError, tlsOnPlaintextMessage } from '@trimaran/protocol'
import { ConnectionBackpressure, type RequestInFlight } from './flow-control/backpressure.ts'
import {
  ConnectionAuthenticator,
  type AuthenticationLimits,
} from './authentication/connection-authenticator.ts'
import { ArrivalTimes } from './arrival-times.ts'
import type { ClosableConnectionContext } from './connection-context.ts'
import type { ListenerContext } from './listener-context.ts'
import { ConnectionMuter } from './flow-control/connection-muter.ts'
import { RequestBurst } from './flow-control/request-burst.ts'
import {
  actionAfterReset,
  isShortLived,
  readApiKey,
  waitsForEarlierRequests,
} from './request-order.ts'
import { readSocket } from './socket-reads.ts'
import { DirectWriter } from './socket-writes.ts'
import { CloseConnection, type OpenConnection } from '@trimaran/protocol/connection'

/**
 * Maximum frames per connection per event loop iteration, so that a burst of small requests does
 * not block the loop.
 */
const framesPerIteration = 64
/**
 * Bytes to read ahead while earlier requests are in flight; enough for a few hundred small
 * requests. A paused socket never reports a reset, so without read-ahead a dead client would hold
 * its memory until its long poll ends.
 */
const readAheadBytes = 64 * 1024
/**
 * How long a half-closed connection may stay open without progress. TCP does not reveal whether a
 * client that has sent FIN is still reading. Without a timeout, a dead client could keep a long
 * poll open for up to 24 days.
 */
const defaultHalfClosedMaxMs = 10_000
const sizeFieldBytes = 4
/** The cost of a larger read is dominated by its bytes. */
const smallReadBytes = 4 * 1024
/** How long a closing connection waits for the client to close its side; see `#end`. */
const lingerMs = 1_000

/** An entry in the response queue, which is in request order. */
interface ResponseSlot extends RequestInFlight {
  /** Undefined while the request is being handled, and null if it has no response. */
  response: readonly Uint8Array[] | null | undefined
  responseBytes: number
  closeReason: string | null
}

/**
 * One client connection. Requests take effect in order (`request-order.ts`), and responses are
 * written in that order. `ConnectionBackpressure` can delay a request further.
 */
export class KafkaConnection {
  readonly context: ClosableConnectionContext
  readonly #socket: Socket
  readonly #listener: ListenerContext
  readonly #onReleased: () => void
  readonly #frames: FrameReader
  readonly #directWriter: DirectWriter
  readonly #arrivals = new ArrivalTimes()
  readonly #backpressure: ConnectionBackpressure
  /** Receives all input until the client has authenticated. Null afterwards, and without SASL. */
  #authenticator: ConnectionAuthenticator | null = null
  readonly #muter: ConnectionMuter
  readonly #burst = new RequestBurst()
  readonly #slots: ResponseSlot[] = []
  /** Buffers whose write has failed. */
  readonly #failedWriteBuffers: Uint8Array[] = []
  /** The next frame, if it has been read but may not be handled yet. */
  #nextFrame: Uint8Array | null = null
  /** When the next frame started waiting; null if it is not waiting. */
  #waitingSinceMs: number | null = null
  readonly #openedMs: number
  #lastActiveMs: number
  /** Bytes that were sent past the stream, which does not count them. */
  #bypassedBytes = 0
  #isSendingRegions = false
  #isYielding = false
  #uncorkPending = false
  /**
   * When the client sent FIN; null if it has not. Requests sent before the FIN are still handled.
   */
  #inputEndedMs: number | null = null
  /** No more requests are handled, and further input is discarded. */
  #closing = false
  #ended = false
  /** Set while the requests of a reset connection are handled. Resolves `context.drained`. */
  #endDrain: (() => void) | null = null
  #isReleased = false

  constructor(
    socket: Socket,
    context: ClosableConnectionContext,
    listener: ListenerContext,
    onReleased: () => void,
    authentication?: AuthenticationLimits,
  ) {
    this.#socket = socket
    this.#directWriter = new DirectWriter(socket)
    this.context = context
    this.#listener = listener
    this.#onReleased = onReleased
    this.#frames = new FrameReader(listener.limits.requestMaxBytes, undefined, missingBytes =>
      this.#reserveFrame(missingBytes),
    )
    this.#openedMs = listener.nowMs()
    this.#lastActiveMs = this.#openedMs
    this.#backpressure = new ConnectionBackpressure(socket, listener.shared, listener.nowMs, () =>
      this.#processFrames(),
    )
    this.#muter = new ConnectionMuter(context, () => this.#afterMute())
    // Fetch handlers reserve memory for their records through `recordRoom`.
    context.recordRoom = this.#backpressure.fetchReservation
    context.partialResponses = listener.shared.responses.partial
    context.releaseRequestBytes = sizeBytes => this.#backpressure.releaseEarly(sizeBytes)
    if (authentication !== undefined) {
      this.#authenticator = new ConnectionAuthenticator(socket, context, listener, authentication, {
        succeeded: rest => this.#onAuthenticated(rest),
        failed: () => this.finish(),
      })
    }
    socket.setNoDelay(true)
    readSocket(socket, {
      onChunk: chunk => this.#onData(chunk),
      onBorrowed: bytes => this.#onData(bytes, true),
      readTarget: () => (this.#closing ? null : this.#frames.readTarget()),
    })
    socket.on('drain', () => {
      this.#backpressure.updateUnreadBytes()
      this.#processFrames()
    })
    socket.on('end', () => this.#onHalfClose())
    socket.on('error', err =>
      this.#listener.logEvent('debug', 'connection failed', { ...this.#logFields(), err }),
    )
    socket.on('close', hadError => this.#onClosed(hadError))
  }

  /** Returns whether the connection has exceeded one of its timeouts and should be closed. */
  isStalled(): boolean {
    if (this.#authenticator?.hasTimedOut() === true) return true
    const { connectionsMaxIdleMs, halfClosedMaxMs = defaultHalfClosedMaxMs } = this.#listener.limits
    const nowMs = this.#listener.nowMs()
    // A zero-copy response stays in flight while it waits for the client to read.
    const awaitsClient = this.#isSendingRegions && this.#socket.writableLength > 0
    const isBusy = this.#slots.length > 0 && !awaitsClient
    // A reset connection no longer counts toward the connection limits, so a client over its quota
    // could fill the request budget with them.
    const isMutedAfterReset = this.#endDrain !== null && this.context.mutedForMs !== undefined
    if (isMutedAfterReset && this.#listener.shared.requests.hasWaiters) return true
    this.#backpressure.updateUnreadBytes()
    if (this.#inputEndedMs !== null) {
      // A half-closed client is either waiting for a request to complete, or has not read a
      // response.
      const { lastResponseReadMs } = this.#backpressure
      const sinceMs = isBusy ? this.#inputEndedMs : Math.max(this.#inputEndedMs, lastResponseReadMs)
      if (nowMs - sinceMs > halfClosedMaxMs) return true
    }
    const reason = this.#backpressure.stallReason(nowMs)
    if (reason !== null) {
      this.#logClose(reason)
      return true
    }
    if (isBusy || this.context.mutedForMs !== undefined) return false
    const idleMs = nowMs - this.#lastActiveMs
    return connectionsMaxIdleMs >= 0 && idleMs > connectionsMaxIdleMs
  }

  destroy(): void {
    this.#closing = true
    this.#socket.destroy()
    if (this.#endDrain !== null) this.#release()
  }

  /** Drops pending responses, except that a user who deletes its own credential gets the result. */
  revoke(): void {
    this.#closing = true
    const { key } = apis.alterUserScramCredentials
    if (this.#slots.length === 1 && this.#slots[0]?.apiKey === key) this.finish()
    else this.destroy()
  }

  /** Stops accepting requests. Responses to in-flight requests are still written. */
  finish(): void {
    this.#closing = true
    if (this.#endDrain === null) this.#flush()
    else this.#release()
  }

  #onData(chunk: Buffer, isBorrowed = false): void {
    if (this.#closing) return
    this.#lastActiveMs = this.#listener.nowMs()
    if (this.#authenticator !== null) {
      this.#authenticator.received(isBorrowed ? Buffer.from(new Uint8Array(chunk).buffer) : chunk)
      return
    }
    const isWaiting =
      this.#nextFrame !== null || this.#isYielding || this.context.mutedForMs !== undefined
    this.#arrivals.onRead(chunk.length, this.#lastActiveMs, isWaiting)
    this.#backpressure.onBytesReceived(chunk.length)
    // The key is only a hint, because the chunk may not start with a frame.
    const apiKey = chunk.length < smallReadBytes ? readApiKey(chunk, sizeFieldBytes) : -1
    if (isBorrowed) this.#frames.addBorrowed(chunk, isShortLived(apiKey))
    else this.#frames.add(markOwned(chunk))
    const mayJoin = apiKey === apis.produce.key && !isWaiting && this.#endDrain === null
    if (this.#isYielding) this.#socket.pause()
    else if (mayJoin && this.#listener.produceRound.join(this.#endYield, this.#lastActiveMs))
      this.#isYielding = true
    else this.#processFrames()
  }

  /** A client whose requests have to wait gets no memory beyond its read-ahead. */
  #reserveFrame(missingBytes: number): boolean {
    const isWaiting = this.#nextFrame !== null || this.context.mutedForMs !== undefined
    return !isWaiting && this.#backpressure.reserveFrame(missingBytes)
  }

  #onAuthenticated(rest: readonly Buffer[]): void {
    this.#authenticator = null
    if (rest.length > 0) this.#onData(Buffer.concat(rest))
    else this.#processFrames()
  }

  /** Handles as many complete frames as the limits allow, then pauses or resumes the socket. */
  #processFrames(): void {
    if (this.#isYielding || this.#closing || this.#authenticator !== null) return
    // A request may have failed in a later time slice.
    if (this.context.hasFailed) return this.finish()
    let isBlocked = false
    for (let handled = 0; !isBlocked; handled++) {
      if (handled === framesPerIteration) {
        this.#yieldToEventLoop()
        return
      }
      // No frames are assembled while muted, so a muted client holds little of the shared request
      // memory.
      if (this.#muter.isMuted()) {
        isBlocked = this.#nextFrame !== null || this.#frames.bufferedBytes > 0
        break
      }
      const frame = this.#peek()
      if (frame === null) {
        this.#backpressure.onCaughtUp()
        break
      }
      if (this.#endDrain !== null) {
        const action = this.context.sasl?.isExchanging === true ? 'stop' : actionAfterReset(frame)
        if (action === 'stop') return this.finish()
        if (action === 'skip') {
          this.#nextFrame = null
          this.#arrivals.take(sizeFieldBytes + frame.length)
          this.#backpressure.discard(sizeFieldBytes + frame.length)
          // Releasing memory resumes other connections, and can thus re-enter this method.
          if (this.#closing) return
          continue
        }
      }
      const apiKey = readApiKey(frame)
      isBlocked =
        waitsForEarlierRequests(apiKey, this.#slots) ||
        // A raw SASL message has no API key, and could be mistaken for a Produce request.
        (this.#slots.length > 0 && this.context.sasl?.isExchanging === true) ||
        !this.#backpressure.mayHandle(apiKey, this.#slots)
      if (isBlocked) this.#waitingSinceMs ??= this.#lastActiveMs
      else this.#handle(frame)
      if (this.context.hasFailed) return this.finish()
    }
    if (this.#closing) return
    if (!isBlocked && this.#inputEndedMs !== null) this.finish()
    else if (this.#endDrain !== null || (isBlocked && this.#frames.bufferedBytes >= readAheadBytes))
      this.#backpressure.pauseReading()
    else this.#backpressure.readIfAllowed(isBlocked)
  }

  /**
   * Time spent muted does not count toward the timeouts, because a half-closed client may still
   * have requests queued.
   */
  #afterMute(): void {
    this.#lastActiveMs = this.#listener.nowMs()
    if (this.#inputEndedMs !== null) this.#inputEndedMs = this.#lastActiveMs
    this.#processFrames()
  }

  #peek(): Uint8Array | null {
    if (this.#nextFrame !== null) return this.#nextFrame
    try {
      this.#nextFrame = this.#frames.next()
      if (this.#nextFrame !== null)
        this.#backpressure.onFrameComplete(sizeFieldBytes + this.#nextFrame.length)
      return this.#nextFrame
    } catch (error) {
      if (!(error instanceof FramingError)) throw error
      // Queue the error like a response, so that the responses to earlier requests are still
      // written.
      const ended = {
        frameBytes: 0,
        isPipelined: false,
        response: null,
        closeReason: error.message,
      }
      this.#slots.push({ apiKey: -1, responseBytes: 0, ...ended })
      this.finish()
      return null
    }
  }

  get connectionInfo(): OpenConnection {
    const { bytesRead, bytesWritten = 0 } = this.#socket
    return {
      context: this.context,
      openedMs: this.#openedMs,
      bytesIn: bytesRead,
      bytesOut: bytesWritten + this.#bypassedBytes,
    }
  }

  #handle(frame: Uint8Array): void {
    const slot: ResponseSlot = {
      apiKey: readApiKey(frame),
      frameBytes: sizeFieldBytes + frame.length,
      isPipelined: false,
      response: undefined,
      responseBytes: 0,
      closeReason: null,
    }
    this.#nextFrame = null
    this.context.requestSinceMs = this.#waitingSinceMs ?? this.#lastActiveMs
    this.context.requestArrivedMs = this.#arrivals.take(slot.frameBytes)
    // Produce requests start together instead, up to `framesPerIteration`.
    const isInBurst = this.#waitingSinceMs !== null && slot.apiKey !== apis.produce.key
    if (!isInBurst) this.#burst.end()
    this.context.isSliceOver = isInBurst && this.#burst.isSliceOver(this.#lastActiveMs)
    this.#waitingSinceMs = null
    this.#backpressure.begin(slot, this.#slots.length, this.#lastActiveMs)
    this.#slots.push(slot)
    this.#listener.handle(this.context, frame).then(
      response => {
        if (response === null || response.every(isBytes)) this.#onResponse(slot, response)
        else this.#sendRegions(slot, response)
      },
      (error: unknown) => this.#onFailure(slot, error),
    )
  }

  /** The request stays in flight while its regions are sent, and keeps its memory reservation. */
  #sendRegions(slot: ResponseSlot, response: readonly ResponsePart[]): void {
    if (this.context.closed) return this.#onResponse(slot, null)
    const { sendRegions } = this.#listener
    const onSent = (sizeBytes: number): void => {
      this.#bypassedBytes += sizeBytes
      this.#backpressure.onRegionsSent(this.#bypassedBytes + this.#socket.bytesWritten)
      this.#lastActiveMs = this.#listener.nowMs()
      if (this.#inputEndedMs !== null) this.#inputEndedMs = this.#lastActiveMs
    }
    // The headers of thousands of partitions can exceed what was reserved for the records.
    const { fetchReservation } = this.#backpressure
    const memoryBytes = Math.max(fetchReservation.usedBytes, totalLength(response.filter(isBytes)))
    fetchReservation.keep(memoryBytes)
    this.#isSendingRegions = true
    withOpenRegions(response, parts =>
      sendRegions !== undefined
        ? sendRegions(this.#socket, parts, onSent, memoryBytes)
        : readRegions(parts),
    ).then(
      rest => this.#onResponse(slot, rest),
      (error: unknown) => {
        if (!(error instanceof ClusterError)) return this.#onFailure(slot, error)
        // The frame cannot be completed. Clients discard a partial frame and fetch again.
        this.#onFailure(slot, new CloseConnection(`cannot send fetched records: ${error.message}`))
      },
    )
  }

  #onResponse(slot: ResponseSlot, response: readonly Uint8Array[] | null): void {
    slot.response = response
    if (this.context.sasl?.hasFailed === true) slot.closeReason = 're-authentication failed'
    this.#onRequestComplete(slot)
  }

  #onFailure(slot: ResponseSlot, error: unknown): void {
    slot.response = null
    const isIntentional = error instanceof CloseConnection
    slot.closeReason = isIntentional ? error.message : 'internal error'
    if (!isIntentional) this.#listener.failed(error)
    this.#onRequestComplete(slot)
  }

  #onRequestComplete(slot: ResponseSlot): void {
    this.#isSendingRegions = false
    for (const part of slot.response ?? []) slot.responseBytes += part.length
    this.#backpressure.end(slot, slot.responseBytes)
    if (this.#isReleased) return
    if (this.#endDrain !== null) {
      this.#inputEndedMs = this.#listener.nowMs()
      // The reset itself cancels other requests. If one is invalid, it sets `hasFailed`.
      if (slot.apiKey !== apis.produce.key) slot.closeReason = null
      if (slot.closeReason !== null || this.context.sasl?.hasFailed === true) return this.finish()
    }
    // Start no further requests, because their responses would never be written.
    if (slot.closeReason !== null) this.#closing = true
    this.#lastActiveMs = this.#listener.nowMs()
    this.#flush()
    this.#processFrames()
  }

  #flush(): void {
    let done = 0
    let writtenBytes = 0
    let reason: string | null = null
    while (done < this.#slots.length && reason === null) {
      const slot = this.#slots[done] as ResponseSlot
      if (slot.response === undefined) break
      if (slot.response !== null && this.#endDrain === null) this.#write(slot.response)
      writtenBytes += slot.responseBytes
      reason = slot.closeReason
      done++
    }
    if (done > 0) {
      // Unlike `shift`, `pop` keeps the storage of an array that becomes empty.
      if (this.#slots.length === 1) this.#slots.pop()
      else this.#slots.splice(0, done)
      this.#uncork()
      this.#backpressure.updateUnreadBytes(writtenBytes)
    }
    if (reason !== null) this.#close(reason)
    else if (this.#closing && this.#slots.length === 0) this.#end()
  }

  #write(response: readonly Uint8Array[]): void {
    const isSingleWrite = response.length === 1 && this.#slots.length === 1
    if (isSingleWrite) {
      const bytes = response[0] as Uint8Array
      const sentBytes = this.#directWriter.write(bytes)
      this.#bypassedBytes += sentBytes
      if (sentBytes === bytes.length) return
      if (sentBytes > 0) return void this.#socket.write(bytes.subarray(sentBytes))
    } else if (this.#socket.writableCorked === 0) this.#socket.cork()
    for (const part of response) {
      if (isOwned(part)) this.#socket.write(part, error => this.#freeAfterWrite(part, error))
      else this.#socket.write(part)
    }
  }

  /**
   * Frees a buffer after it was written. After a failed write, the kernel may read it until the
   * socket is closed.
   */
  #freeAfterWrite(part: Uint8Array, error: Error | null | undefined): void {
    if (error === null || error === undefined || this.context.closed) freeBuffer(part)
    else this.#failedWriteBuffers.push(part)
  }

  /**
   * Responses from one event loop iteration are sent together, which multiplies the throughput of
   * small responses. Waiting for the end of the iteration would add about 10% to the latency of a
   * single response, so if no request is in flight, the socket is flushed right after the current
   * event.
   */
  #uncork(): void {
    const isLast = this.#slots.length === 0
    if (this.#socket.writableCorked === 0 || (this.#uncorkPending && !isLast)) return
    this.#uncorkPending = true
    const uncork = (): void => {
      this.#uncorkPending = false
      this.#socket.uncork()
      this.#backpressure.updateUnreadBytes()
    }
    if (isLast) process.nextTick(uncork)
    else realTimers.setImmediate(uncork)
  }

  #yieldToEventLoop(): void {
    this.#isYielding = true
    this.#socket.pause()
    realTimers.setImmediate(this.#endYield)
  }

  readonly #endYield = (): void => {
    this.#isYielding = false
    this.#processFrames()
  }

  /** The client has sent FIN. As in Kafka, its earlier requests still get responses. */
  #onHalfClose(): void {
    this.#inputEndedMs = this.#listener.nowMs()
    this.#authenticator?.inputEnded()
    this.#processFrames()
  }

  #logClose(reason: string): void {
    const [message, fields] = ['connection closed by this broker', { ...this.#logFields(), reason }]
    if (reason === tlsOnPlaintextMessage) {
      const hint =
        "set the client's security.protocol to PLAINTEXT or SASL_PLAINTEXT, or connect to a TLS listener"
      this.#listener.rateLimitedLogger.warn(message, this.context.listenerName, { ...fields, hint })
    } else this.#listener.logEvent('info', message, fields)
  }

  #close(reason: string): void {
    this.#logClose(reason)
    this.#closing = true
    this.#slots.length = 0
    this.#end()
  }

  /**
   * Closing a socket with unread input resets the connection, and the reset can overtake the last
   * responses. This method therefore sends FIN, then discards input until the client closes or
   * `lingerMs` elapses.
   */
  #end(): void {
    if (this.#ended) return
    this.#ended = true
    this.#socket.end()
    this.#socket.resume()
    if (this.#inputEndedMs !== null) return
    const linger = setTimeout(() => this.#socket.destroy(), lingerMs)
    this.#socket.once('close', () => clearTimeout(linger))
  }

  /**
   * A producer with acks=0 may leave as soon as it has sent its requests, and its kernel resets the
   * connection if a response is unread. The requests that were received are still handled, under
   * the same limits as before, unless this broker has decided to close the connection.
   */
  #onClosed(hadError: boolean): void {
    for (const part of this.#failedWriteBuffers.splice(0)) freeBuffer(part)
    // A credential that is accepted after the close would not be watched for revocation.
    const isAuthenticating =
      this.#authenticator !== null || this.context.sasl?.isExchanging === true
    if (!hadError || this.#closing || isAuthenticating) return this.#release()
    const { promise, resolve } = Promise.withResolvers<void>()
    this.context.drained = promise
    this.#endDrain = resolve
    this.#inputEndedMs = this.#listener.nowMs()
    this.#backpressure.pauseReading()
    this.context.close()
    this.#listener.shared.responses.partial.resume()
    this.#backpressure.updateUnreadBytes()
    // A paused stream may hold input, which it no longer emits.
    const rest = this.#socket.read(this.#socket.readableLength) as Buffer | null
    if (rest !== null) this.#onData(rest)
    else this.#processFrames()
  }

  #release(): void {
    if (this.#isReleased) return
    this.#isReleased = true
    this.#closing = true
    this.#endDrain?.()
    const pendingProduce = () => this.context.pendingProduce
    this.#backpressure.close(this.context.pendingDispatch?.then(pendingProduce) ?? pendingProduce())
    this.#muter.stop()
    this.#listener.produceRound.onConnectionReleased(this.#endYield)
    this.#slots.length = 0
    this.context.close()
    this.#listener.shared.responses.partial.resume()
    this.#onReleased()
  }

  #logFields(): Record<string, unknown> {
    const { listenerName, remoteAddress } = this.context
    return { listener: listenerName, remoteAddress }
  }
}
