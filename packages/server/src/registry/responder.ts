/** Writes and counts the registry's HTTP responses. */
import type { ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { bean, type Counter, type MetricsRegistry } from '@trimaran/common/metrics'
import { errorResponse, type RegistryResponse } from '@trimaran/registry/exchange'
import type { HttpResponse } from './messages.ts'

const contentType = 'application/vnd.schemaregistry.v1+json'
/**
 * Only responses above this size count toward `unsentBytesMax`. Smaller ones fit in the socket's
 * send buffer, and the connection limit bounds their total.
 */
const largeResponseBytes = 32 << 10
/** The memory limit for responses that clients have not read yet: four of the maximum size. */
const unsentBytesMax = 64 << 20
/** Closes the connection of a client that does not read its response. */
export const socketTimeoutMs = 90_000
/**
 * The shorter timeout during a large response, which holds a share of `unsentBytesMax` that other
 * clients need. Node notices a write without progress after one or two such periods.
 */
const stalledWriteMs = 10_000

export const internalError = errorResponse(
  50_001,
  "The schema registry failed. Retry the request, and see the node's log for the cause.",
)
export const overloaded = errorResponse(
  50_301,
  'The schema registry has too many requests in progress. Retry later.',
)
const malformed = errorResponse(400, 'The request is not valid HTTP.')
const parserErrors: Readonly<Record<string, RegistryResponse>> = {
  ERR_HTTP_REQUEST_TIMEOUT: errorResponse(408, 'Timed out while receiving the request.'),
  HPE_HEADER_OVERFLOW: errorResponse(431, 'The URL and headers of the request are too large.'),
}

const requests = bean(
  'trimaran',
  'SchemaRegistry',
  'Requests',
  'Requests to the schema registry, by HTTP status',
)

export class Responder {
  readonly #metrics: MetricsRegistry
  readonly #counters: Record<number, Counter> = {}
  readonly #unsentBytesMax: number
  #unsentBytes = 0

  constructor(metrics: MetricsRegistry, budgetBytes: number) {
    this.#unsentBytesMax = Math.min(unsentBytesMax, Math.max(budgetBytes / 16, 2 << 20))
    this.#metrics = metrics
    // Create these series at 0, so that a Prometheus rate includes the first increment.
    for (const status of [200, 500]) this.#counter(status)
  }

  send(response: ServerResponse, { status, body }: HttpResponse): void {
    const { socket } = response.req
    if (socket.destroyed) return
    const sizeBytes = Buffer.byteLength(body)
    if (sizeBytes > largeResponseBytes) {
      if (this.#unsentBytes >= this.#unsentBytesMax) return this.send(response, overloaded)
      this.#reserve(response, sizeBytes)
    }
    this.#counter(status).add()
    response.writeHead(status, {
      'content-type': contentType,
      'content-length': sizeBytes,
      'x-content-type-options': 'nosniff',
    })
    response.end(body)
  }

  /** Responds to a request that Node's HTTP parser has rejected, and closes the connection. */
  rejectMalformed({ code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
    if (socket.writable) {
      const { status, body } = parserErrors[code] ?? malformed
      this.#counter(status).add()
      socket.write(
        `HTTP/1.1 ${status} Error\r\ncontent-type: ${contentType}\r\n` +
          `content-length: ${body.length}\r\nconnection: close\r\n\r\n${body}`,
      )
    }
    socket.destroy()
  }

  #reserve(response: ServerResponse, sizeBytes: number): void {
    // A pipelined response that is still queued emits no event when its connection closes.
    const { socket } = response.req
    let reservedBytes = sizeBytes
    const release = (): void => {
      this.#unsentBytes -= reservedBytes
      reservedBytes = 0
      socket.off('close', release)
    }
    this.#unsentBytes += reservedBytes
    socket.setMaxListeners(0).once('close', release)
    response.setTimeout(stalledWriteMs)
    // This runs before the server sets the timeout for the next response or for keep-alive.
    response.prependOnceListener('finish', () => {
      socket.setTimeout(socketTimeoutMs)
      release()
    })
  }

  #counter(status: number): Counter {
    return (this.#counters[status] ??= this.#metrics.counter(requests, { status: String(status) }))
  }
}
