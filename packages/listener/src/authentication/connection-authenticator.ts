import type { Socket } from 'node:net'
import { requireBytes } from '@trimaran/common'
import { FrameReader, FramingError } from '@trimaran/protocol'
import { CloseConnection, type ConnectionContext } from '@trimaran/protocol/connection'
import type { ListenerContext } from '../listener-context.ts'
import type { PreAuthMemoryPool } from './pre-auth-memory-pool.ts'

/** Approximate per-chunk memory overhead. It matters if an attacker sends one byte at a time. */
const chunkOverheadBytes = 256

export interface AuthenticationLimits {
  readonly pool: PreAuthMemoryPool
  /** The value of `sasl.server.max.receive.size`. */
  readonly frameBytesMax: number
  readonly timeoutMs: number
  /** Logs why a connection was closed. */
  logClose(reason: string): void
}

export interface AuthenticationCallbacks {
  /** `rest` is the input that followed the client's last SASL message. */
  succeeded(rest: readonly Buffer[]): void
  /** The connection must be closed once pending writes are flushed. */
  failed(): void
}

/**
 * Drives a connection until its client has authenticated. It handles one frame at a time, and does
 * not use the budgets of authenticated connections.
 */
export class ConnectionAuthenticator {
  readonly #socket: Socket
  readonly #context: ConnectionContext
  readonly #listener: ListenerContext
  readonly #limits: AuthenticationLimits
  readonly #callbacks: AuthenticationCallbacks
  readonly #frames: FrameReader
  readonly #startedMs: number
  #state: 'reading' | 'handling' | 'finished' = 'reading'
  #hasInputEnded = false

  constructor(
    socket: Socket,
    context: ConnectionContext,
    listener: ListenerContext,
    limits: AuthenticationLimits,
    callbacks: AuthenticationCallbacks,
  ) {
    this.#socket = socket
    this.#context = context
    this.#listener = listener
    this.#limits = limits
    this.#callbacks = callbacks
    this.#frames = new FrameReader(limits.frameBytesMax, 'sasl.server.max.receive.size')
    this.#startedMs = listener.nowMs()
    context.onClose(() => this.#end())
  }

  hasTimedOut(): boolean {
    const { timeoutMs, logClose } = this.#limits
    if (this.#listener.nowMs() - this.#startedMs <= timeoutMs) return false
    // Don't log health probes and connection pools, which connect without sending anything.
    if (this.#state !== 'finished' && this.#socket.bytesRead > 0)
      logClose(`authentication did not complete within ${timeoutMs} ms`)
    return true
  }

  received(chunk: Buffer): void {
    if (this.#state === 'finished') return
    this.#frames.add(chunk)
    this.#limits.pool.acquire(this, chunk.length + chunkOverheadBytes)
    this.#processFrames()
  }

  inputEnded(): void {
    this.#hasInputEnded = true
    this.#processFrames()
  }

  onEvicted(): void {
    this.#limits.logClose('unauthenticated connections exceeded their memory limit')
    this.#end()
    this.#socket.destroy()
  }

  #processFrames(): void {
    if (this.#state !== 'reading') return
    let frame
    try {
      frame = this.#frames.next()
    } catch (error) {
      if (!(error instanceof FramingError)) throw error
      this.#fail(error.message)
      return
    }
    if (frame !== null) this.#handle(frame)
    else if (this.#hasInputEnded) this.#fail(null)
    else if (this.#frames.bufferedBytes === 0) this.#limits.pool.release(this)
  }

  #handle(frame: Uint8Array): void {
    this.#state = 'handling'
    this.#listener.handle(this.#context, frame).then(
      response => this.#respond(requireBytes(response ?? [])),
      (error: unknown) => {
        if (error instanceof CloseConnection) return this.#fail(error.message)
        this.#listener.failed(error)
        return this.#fail('internal error')
      },
    )
  }

  #respond(response: readonly Uint8Array[]): void {
    if (this.#state === 'finished') return
    this.#socket.write(Buffer.concat(response))
    if (this.#context.sasl?.hasFailed === true) this.#fail(null)
    else if (this.#context.principal !== null) this.#callbacks.succeeded(this.#end())
    else {
      this.#state = 'reading'
      this.#processFrames()
    }
  }

  #fail(reason: string | null): void {
    if (this.#state === 'finished') return
    if (reason !== null && this.#context.sasl?.hasFailed !== true) this.#limits.logClose(reason)
    this.#end()
    this.#callbacks.failed()
  }

  #end(): readonly Buffer[] {
    this.#state = 'finished'
    this.#limits.pool.release(this)
    return this.#frames.takeRest()
  }
}
