/** Writes and counts the HTTP responses of the schema registry or the REST proxy. */
import type { ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Counter, MetricsRegistry } from '@trimaran/common/metrics'
import { errorResponse, type RegistryResponse } from '@trimaran/registry/exchange'

export interface HttpResponse {
  readonly status: number
  /** Bytes are UTF-8. A worker transfers a large body in that form. */
  readonly body: string | Uint8Array
  readonly retryAfterSeconds?: number
}

interface ResponseStyle {
  readonly contentType: string
  /** The metric that counts responses. */
  readonly requests: Parameters<MetricsRegistry['counter']>[0]
}

/**
 * Only responses above this size count toward `unsentBytesMax`. Smaller ones fit in the socket's
 * send buffer, and the connection limit bounds their total.
 */
const largeResponseBytes = 32 << 10
/** The memory limit for responses that clients have not read yet: four of the maximum size. */
const unsentBytesMax = 64 << 20
/** A client that has read nothing for this long is disconnected if another needs its share. */
const stalledMs = 10_000
/** Only a completed write shows progress, to this module and to a TLS socket's timeout. */
const sliceBytes = 64 << 10

export const internalError = errorResponse(
  50_001,
  "The request failed. Retry it, and see the node's log for the cause.",
)
export const overloaded = {
  ...errorResponse(50_301, 'This node has too many requests in progress. Retry later.'),
  retryAfterSeconds: 1,
}
const malformed = errorResponse(400, 'The request is not valid HTTP.')
const parserErrors: Readonly<Record<string, RegistryResponse>> = {
  ERR_HTTP_REQUEST_TIMEOUT: errorResponse(408, 'Timed out while receiving the request.'),
  HPE_HEADER_OVERFLOW: errorResponse(431, 'The URL and headers of the request are too large.'),
}

/** The large responses that one connection has not sent completely. */
interface Backlog {
  sizeBytes: number
  progressMs: number
}

export class Responder {
  readonly #metrics: MetricsRegistry
  readonly #style: ResponseStyle
  readonly #counters: Record<number, Counter> = {}
  readonly #unsentBytesMax: number
  readonly #backlogs = new Map<Duplex, Backlog>()
  readonly #nowMs: () => number
  #unsentBytes = 0

  constructor(
    metrics: MetricsRegistry,
    style: ResponseStyle,
    budgetBytes: number,
    nowMs = () => performance.now(),
  ) {
    this.#nowMs = nowMs
    this.#style = style
    this.#unsentBytesMax = Math.min(unsentBytesMax, Math.max(budgetBytes / 16, 2 << 20))
    this.#metrics = metrics
    // Create these series at 0, so that a Prometheus rate includes the first increment.
    for (const status of [200, 500]) this.#counter(status)
  }

  send(response: ServerResponse, { status, body, retryAfterSeconds }: HttpResponse): void {
    const { socket } = response.req
    if (socket.destroyed) return
    const sizeBytes = Buffer.byteLength(body)
    const isLarge = sizeBytes > largeResponseBytes
    if (isLarge && !this.#reclaimBudget()) return this.send(response, overloaded)
    // The client's own earlier response may have been the stalled one.
    if (socket.destroyed) return
    this.#counter(status).add()
    if (retryAfterSeconds !== undefined) response.setHeader('retry-after', retryAfterSeconds)
    response.writeHead(status, {
      'content-type': this.#style.contentType,
      'content-length': sizeBytes,
      'x-content-type-options': 'nosniff',
    })
    if (isLarge) this.#writeLarge(response, typeof body === 'string' ? Buffer.from(body) : body)
    else response.end(body)
  }

  /** Responds to a request that Node's HTTP parser has rejected, and closes the connection. */
  rejectMalformed({ code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
    if (socket.writable) {
      const { status, body } = parserErrors[code] ?? malformed
      this.#counter(status).add()
      socket.write(
        `HTTP/1.1 ${status} Error\r\ncontent-type: ${this.#style.contentType}\r\n` +
          `content-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`,
      )
    }
    socket.destroy()
  }

  #reclaimBudget(): boolean {
    const hasCapacity = (): boolean => this.#unsentBytes < this.#unsentBytesMax
    for (const [socket, backlog] of this.#backlogs) {
      if (hasCapacity()) break
      // A pipelined response may be waiting for an earlier request, and not for the client.
      const awaitsClient = backlog.sizeBytes > 0 && socket.writableLength > 0
      if (!awaitsClient || this.#nowMs() - backlog.progressMs < stalledMs) continue
      // The socket emits `close` only in a later iteration.
      this.#release(backlog, backlog.sizeBytes)
      socket.destroy()
    }
    return hasCapacity()
  }

  #writeLarge(response: ServerResponse, body: Uint8Array): void {
    const backlog = this.#backlogOf(response.req.socket)
    const onProgress = (): void => void (backlog.progressMs = this.#nowMs())
    if (backlog.sizeBytes === 0) onProgress()
    backlog.sizeBytes += body.length
    this.#unsentBytes += body.length
    response.once('socket', onProgress).once('finish', () => this.#release(backlog, body.length))
    const writeFrom = (start: number): void => {
      const end = start + sliceBytes
      response.write(body.subarray(start, end), error => {
        // A failed write closes the socket, which releases its share.
        if (error) return
        onProgress()
        if (end < body.length) writeFrom(end)
        else response.end()
      })
    }
    writeFrom(0)
  }

  #backlogOf(socket: Duplex): Backlog {
    const known = this.#backlogs.get(socket)
    if (known !== undefined) return known
    const backlog = { sizeBytes: 0, progressMs: 0 }
    this.#backlogs.set(socket, backlog)
    // A pipelined response that is still queued emits no event when its connection closes.
    socket.once('close', () => {
      this.#release(backlog, backlog.sizeBytes)
      this.#backlogs.delete(socket)
    })
    return backlog
  }

  /** A response can finish after its socket's whole backlog was released. */
  #release(backlog: Backlog, sizeBytes: number): void {
    const releasedBytes = Math.min(sizeBytes, backlog.sizeBytes)
    backlog.sizeBytes -= releasedBytes
    this.#unsentBytes -= releasedBytes
  }

  #counter(status: number): Counter {
    const { requests } = this.#style
    return (this.#counters[status] ??= this.#metrics.counter(requests, { status: String(status) }))
  }
}
