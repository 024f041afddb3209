/** Authorizes an HTTP request, and only then reads its body. */
import { isUtf8 } from 'node:buffer'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { errorResponse } from '@trimaran/registry/exchange'
import { readBodyOrError, RequestGuard } from '../http-service/request-guard.ts'
import type { HttpResponse } from '../http-service/responder.ts'
import type { RegistryContext } from './node-registry.ts'
import { RegistryService } from './service.ts'

/**
 * The maximum request body. A schema must fit in a 1 MB record batch, and JSON escaping can double
 * its size.
 */
const bodyBytesMax = 2 << 20
/** The memory limit for all request bodies in progress: sixteen of the maximum size. */
const inFlightBytesMax = 32 << 20

const tooLarge = errorResponse(
  42_209,
  `The request body exceeds ${bodyBytesMax} bytes. Split the schema by using references.`,
)

export class HttpHandler {
  readonly service: RegistryService
  readonly #context: RegistryContext
  readonly #guard: RequestGuard
  #inFlightBytes = 0

  constructor(context: RegistryContext) {
    this.#context = context
    this.service = new RegistryService(context)
    this.#guard = new RequestGuard(context, call => this.service.thread.call(call))
  }

  handle(request: IncomingMessage, response: ServerResponse): Promise<HttpResponse> {
    const { socket, method = 'GET', url = '/' } = request
    return this.#guard.admit(request, response, (principal, address) => {
      // Only console users have a `ceiling`, an upper bound on their permissions.
      const immediate =
        this.service.authorize({ principal, address, ceiling: null }, method, url) ??
        this.service.cached(method, url)
      this.#context.connections.touch(socket, immediate === undefined ? response : null)
      return immediate ?? this.#forward(request, method, url)
    })
  }

  close(): Promise<void> {
    return this.service.close()
  }

  async #forward(request: IncomingMessage, method: string, url: string): Promise<HttpResponse> {
    // A body is held as a buffer, as text in both threads, and parsed.
    const shareBytes = this.#context.config.memory.workerBytes.registry / 32
    const bytesMax = Math.min(inFlightBytesMax, Math.max(shareBytes, bodyBytesMax))
    let reservedBytes = 0
    try {
      const body = await readBodyOrError(request, { bytesMax: bodyBytesMax, tooLarge }, bytes => {
        reservedBytes += bytes
        this.#inFlightBytes += bytes
        return this.#inFlightBytes <= bytesMax
      })
      if (!Buffer.isBuffer(body)) return body
      if (!isUtf8(body)) return errorResponse(400, 'The request body is not UTF-8.')
      return await this.service.execute({ method, url, body: String(body) })
    } finally {
      this.#inFlightBytes -= reservedBytes
    }
  }
}
