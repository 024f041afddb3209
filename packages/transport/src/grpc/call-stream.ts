import type { Http2Stream } from 'node:http2'
import { ClusterError, freeBuffer, markOwned } from '@trimaran/common'
import type { LinkStream } from '../link-stream.ts'
import { frameMessages, GatheredMessage, MessageReader, prefixBytes } from './message-framing.ts'
import { ReadBuffers } from './read-buffers.ts'

/** The interface that grpc-js server and client calls share. */
export interface Call {
  /** `done` is called when the message has been written to the connection. */
  write(message: Buffer, done: () => void): unknown
  on(event: 'data', receive: (message: Buffer) => void): unknown
}

export interface CallStreamOptions {
  readonly call: Call
  readonly receivedBytesMax: number
  /** Ends the call. The peer gets the reason, if the call can carry one. */
  readonly end: (reason?: string) => void
  /** If this returns false, a received message ends the call and is not delivered. */
  readonly mayReceive?: () => boolean
}

/**
 * Messages are coalesced into one buffer up to this size. Larger ones gain nothing from batching,
 * and writing them sooner frees their pieces sooner.
 */
const joinedBytesMax = 64 * 1024

/**
 * The message stream of one gRPC call. grpc-js opens the connection, keeps it alive, and starts and
 * ends the call. But it passes each message through two streams and several promises, and writes
 * each separately. For speed, messages are read from and written to the call's HTTP/2 stream
 * directly where Node exposes it. The wire format is the same.
 */
export class CallStream implements LinkStream {
  readonly #options: CallStreamOptions
  #stream: Http2Stream | null = null
  #hasHeaders = false
  /** Messages that grpc-js has not written yet. No later one may overtake them. */
  #grpcPendingCount = 0
  #waiting: GatheredMessage[] = []
  #waitingBytes = 0
  #queuedBytes = 0
  #receive: ((message: Buffer) => void) | null = null
  #closed: (reason: string | null) => void = () => {}
  #isFinished = false

  constructor(options: CallStreamOptions) {
    this.#options = options
  }

  get queuedBytes(): number {
    return this.#queuedBytes
  }

  /** Reads this stream in place of grpc-js, which must not have read from it yet. */
  useRawStream(stream: Http2Stream): void {
    this.#stream = stream
    stream.removeAllListeners('data').pause()
    if (this.#receive !== null) this.#read(stream)
  }

  /**
   * Call when the response headers have been sent or received. After that, grpc-js does not retry
   * on another stream.
   */
  onHeaders(): void {
    this.#hasHeaders = true
  }

  write(pieces: readonly Uint8Array[]): void {
    if (this.#isFinished) return
    const message = new GatheredMessage(pieces)
    this.#queuedBytes += message.length
    if (this.#stream === null || !this.#hasHeaders || this.#grpcPendingCount > 0)
      return this.#writeThroughCall(message)
    // Messages produced by the same event share one system call, and wake the peer once.
    if (this.#waiting.push(message) === 1) process.nextTick(this.#flush)
    this.#waitingBytes += message.length
    if (this.#waitingBytes >= joinedBytesMax) this.#flush()
  }

  #writeThroughCall(message: GatheredMessage): void {
    const joined = Buffer.allocUnsafe(message.length)
    message.copy(joined, 0)
    this.#grpcPendingCount++
    this.#options.call.write(joined, () => {
      this.#queuedBytes -= message.length
      this.#grpcPendingCount--
    })
  }

  readonly #flush = (): void => {
    const stream = this.#stream
    if (this.#waiting.length === 0 || stream === null) return
    const buffers = frameMessages(this.#waiting)
    const sizeBytes = this.#waitingBytes
    this.#waiting = []
    this.#waitingBytes = 0
    // grpc-js reports why a stream has ended.
    if (!stream.writable) return
    const last = buffers.pop() as Uint8Array
    if (buffers.length > 0) stream.cork()
    for (const buffer of buffers) stream.write(buffer)
    stream.write(last, error => {
      if (error) return
      this.#queuedBytes -= sizeBytes
      for (const buffer of buffers) freeBuffer(buffer)
      freeBuffer(last)
    })
    if (buffers.length > 0) stream.uncork()
  }

  destroy(reason?: string): void {
    if (this.#isFinished) return
    this.#flush()
    this.#options.end(reason)
  }

  onMessage(receive: (message: Buffer) => void): void {
    const isFirst = this.#receive === null
    this.#receive = receive
    if (!isFirst) return
    // A call that is not read does not report its end, even if it has no messages.
    this.#options.call.on('data', message => this.#deliver(markOwned(message, prefixBytes)))
    if (this.#stream !== null) this.#read(this.#stream)
  }

  #read(stream: Http2Stream): void {
    let reader: MessageReader | null = new MessageReader(this.#options.receivedBytesMax)
    const readBuffers = new ReadBuffers()
    stream.on('data', (chunk: Buffer) => {
      // Otherwise the stream schedules this call with `nextTick`, after each chunk of 16 KiB.
      stream.read(0)
      let messages: readonly Buffer[] = []
      try {
        messages = reader?.add(chunk) ?? messages
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error
        reader = null
        this.destroy(error.message)
      }
      readBuffers.onConsumed(chunk)
      for (const message of messages) this.#deliver(message)
    })
    stream.resume()
  }

  #deliver(message: Buffer): void {
    if (this.#options.mayReceive?.() === false) this.destroy()
    else if (!this.#isFinished) this.#receive?.(message)
  }

  onClose(closed: (reason: string | null) => void): void {
    this.#closed = closed
  }

  /** Marks the call as ended. */
  finish(reason: string | null): void {
    if (this.#isFinished) return
    this.#isFinished = true
    this.#closed(reason)
  }
}
