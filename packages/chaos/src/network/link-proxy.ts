import { createServer, connect, type AddressInfo, type Server, type Socket } from 'node:net'
import { Transform, type TransformCallback } from 'node:stream'
import type { HostPort } from '@trimaran/common'

/**
 * The connection limit of a proxy. A partitioned node may reconnect five times a second, and an
 * abandoned connection can linger for a minute.
 */
const connectionsMax = 512
/**
 * The limit on delayed bytes per connection and direction. Further data stays in the kernel's
 * buffers.
 */
const delayedBytesMax = 1024 * 1024

/**
 * The state of one direction of a proxy, shared by all its connections. While it is blocked, data,
 * FIN and RST are held back.
 */
class DirectionState {
  delayMs = 0
  #isBlocked = false
  #waiting: (() => void)[] = []

  get isBlocked(): boolean {
    return this.#isBlocked
  }

  set isBlocked(isBlocked: boolean) {
    this.#isBlocked = isBlocked
    if (isBlocked) return
    const waiting = this.#waiting
    this.#waiting = []
    for (const action of waiting) action()
  }

  whenUnblocked(action: () => void): void {
    if (this.#isBlocked) this.#waiting.push(action)
    else action()
  }
}

/** A chunk of data, or the FIN that follows the last one. */
interface DelayedChunk {
  readonly dueMs: number
  readonly sizeBytes: number
  readonly deliver: () => void
}

/**
 * One direction of one connection. It stops reading while that direction is blocked, which applies
 * backpressure.
 */
class DelayStream extends Transform {
  readonly #direction: DirectionState
  #delayedBytes = 0
  /** Delivered in FIFO order, so that no chunk overtakes another when the delay is lowered. */
  readonly #queue: DelayedChunk[] = []
  /** True while `#drain` is running, or is waiting to deliver the head of the queue. */
  #isDraining = false
  #pendingCallback: (() => void) | null = null

  constructor(direction: DirectionState) {
    super()
    this.#direction = direction
  }

  override _transform(chunk: Buffer, _: BufferEncoding, callback: TransformCallback): void {
    this.#schedule(chunk.length, () => this.push(chunk))
    if (this.#delayedBytes <= delayedBytesMax && !this.#direction.isBlocked) callback()
    else this.#pendingCallback = callback
  }

  override _flush(callback: TransformCallback): void {
    this.#schedule(0, callback)
  }

  #schedule(sizeBytes: number, deliver: () => void): void {
    this.#queue.push({ dueMs: performance.now() + this.#direction.delayMs, sizeBytes, deliver })
    this.#delayedBytes += sizeBytes
    if (!this.#isDraining) this.#drain()
  }

  #drain(): void {
    this.#isDraining = true
    for (let next = this.#queue[0]; next !== undefined && !this.destroyed; next = this.#queue[0]) {
      const waitMs = next.dueMs - performance.now()
      if (waitMs > 0) return void setTimeout(() => this.#drain(), waitMs)
      if (this.#direction.isBlocked) return this.#direction.whenUnblocked(() => this.#drain())
      this.#queue.shift()
      this.#delayedBytes -= next.sizeBytes
      next.deliver()
      if (this.#delayedBytes > delayedBytesMax) continue
      // The callback may synchronously deliver the next chunk and set `#pendingCallback` again.
      const callback = this.#pendingCallback
      this.#pendingCallback = null
      callback?.()
    }
    this.#isDraining = false
  }
}

/**
 * A TCP proxy that simulates network partitions. During a partition, data stays unread and neither
 * side gets an error, as when a route is lost. Buffered data is delivered when the link is
 * restored. Unlike on a real network, new connections still succeed, because the local kernel
 * accepts them, but they carry no data.
 */
export class LinkProxy {
  /** `forward` is the client-to-target direction, and `backward` is the reverse. */
  readonly forward = new DirectionState()
  readonly backward = new DirectionState()
  readonly #target: HostPort
  readonly #server: Server
  readonly #sockets = new Set<Socket>()

  private constructor(target: HostPort) {
    this.#target = target
    this.#server = createServer({ allowHalfOpen: true, noDelay: true }, socket => {
      this.#track(socket)
      this.forward.whenUnblocked(() => this.#connectTarget(socket))
    })
    this.#server.maxConnections = connectionsMax
  }

  static async open(target: HostPort): Promise<LinkProxy> {
    const proxy = new LinkProxy(target)
    await new Promise<void>((resolve, reject) => {
      proxy.#server.once('error', reject)
      proxy.#server.listen({ host: '127.0.0.1', port: 0 }, resolve)
    })
    return proxy
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  /** Delays every byte by this time, in each direction. */
  set delayMs(delayMs: number) {
    this.forward.delayMs = delayMs
    this.backward.delayMs = delayMs
  }

  close(): void {
    this.#server.close()
    for (const socket of this.#sockets) socket.destroy()
  }

  #connectTarget(client: Socket): void {
    if (client.destroyed) return
    const target = connect({ ...this.#target, allowHalfOpen: true, noDelay: true })
    this.#track(target)
    this.#pipe(client, target, this.forward)
    this.#pipe(target, client, this.backward)
  }

  /** Remembers the socket until it closes, so that `close` can destroy it. */
  #track(socket: Socket): void {
    this.#sockets.add(socket)
    socket.on('error', () => {})
    socket.on('close', () => this.#sockets.delete(socket))
  }

  #pipe(from: Socket, to: Socket, direction: DirectionState): void {
    from.pipe(new DelayStream(direction)).pipe(to)
    // Propagate a reset or a refused connection to the other side, unless this direction is
    // blocked. In that case, propagate it when the link heals.
    from.on('close', hadError => {
      direction.whenUnblocked(() => {
        if (hadError) to.resetAndDestroy()
      })
    })
  }
}
