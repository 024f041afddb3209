/** Checks, authenticates and authorizes an HTTP request, and only then reads its body. */
import { isUtf8 } from 'node:buffer'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { anonymousPrincipal } from '@trimaran/common'
import { errorResponse, type RegistryResponse } from '@trimaran/registry/exchange'
import { normalizeIpAddress } from '@trimaran/runtime/addresses'
import { isAllowedHost, isCrossSiteRequest, isEncrypted } from '@trimaran/security/origin-checks'
import { BodyTooLargeError, readRequestBody } from '@trimaran/security/read-body'
import type { Authenticator } from './authenticator.ts'
import type { HttpResponse } from './messages.ts'
import type { RegistryContext } from './node-registry.ts'
import { overloaded } from './responder.ts'
import { RegistryService } from './service.ts'

/**
 * The maximum request body. A schema must fit in a 1 MB record batch, and JSON escaping can double
 * its size.
 */
const bodyBytesMax = 2 << 20
/** The memory limit for all request bodies in progress: sixteen of the maximum size. */
const inFlightBytesMax = 32 << 20
/**
 * The limit on concurrent requests: twice the connection limit. Only pipelining, or clients that
 * disconnect early, can exceed it.
 */
const requestsMax = 2048

const tooLarge = errorResponse(
  42_209,
  `The request body exceeds ${bodyBytesMax} bytes. Split the schema by using references.`,
)

export class HttpHandler {
  readonly service: RegistryService
  readonly #context: RegistryContext
  #authenticator: Authenticator | null = null
  /**
   * The last Host header that passed validation. Most requests have the same one, and parsing it
   * costs as much as serving a cached response.
   */
  #lastAllowedHost: string | undefined
  #requestCount = 0
  #inFlightBytes = 0

  constructor(context: RegistryContext) {
    this.#context = context
    this.service = new RegistryService(context)
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<HttpResponse> {
    const { connections, https, policy } = this.#context
    const { socket, method = 'GET', url = '/' } = request
    const address = normalizeIpAddress(socket.remoteAddress ?? '')
    const rejection = this.#checkRequest(request)
    if (rejection !== null) return rejection
    this.#requestCount++
    try {
      const unavailable = this.service.isReady ? null : await this.service.waitUntilReady()
      if (unavailable !== null) return unavailable
      const principal =
        policy.mechanisms === null
          ? (https?.principalOf(socket) ?? anonymousPrincipal)
          : await this.#authenticate(request, response, address)
      if (typeof principal !== 'string') return principal
      // Only console users have a `ceiling`, an upper bound on their permissions.
      const immediate =
        this.service.authorize({ principal, address, ceiling: null }, method, url) ??
        this.service.cached(method, url)
      connections.touch(socket, immediate === undefined ? response : null)
      return immediate ?? (await this.#forward(request, method, url))
    } finally {
      this.#requestCount--
    }
  }

  #checkRequest(request: IncomingMessage): RegistryResponse | null {
    const { https, sites } = this.#context
    const { host } = request.headers
    // ACLs can deny by address, which a socket that is already closed no longer has.
    if (request.socket.remoteAddress === undefined)
      return errorResponse(400, 'The connection is closed.')
    if (https !== null && !isEncrypted(request))
      return errorResponse(400, 'This port requires TLS. Use https://.')
    if (host !== this.#lastAllowedHost && !isAllowedHost(host, sites))
      return errorResponse(421, `Unknown host name in '${host}'. Add it to http.allowed.hosts.`)
    this.#lastAllowedHost = host
    if (isCrossSiteRequest(request, sites, true))
      return errorResponse(
        403,
        'Cross-site requests are not allowed. Add the site to http.allowed.hosts.',
      )
    return this.#requestCount < requestsMax ? null : overloaded
  }

  async #authenticate(
    request: IncomingMessage,
    response: ServerResponse,
    address: string,
  ): Promise<string | RegistryResponse> {
    if (this.#authenticator === null) {
      const loaded = await import('./authenticator.ts')
      this.#authenticator ??= new loaded.Authenticator(this.#context, this.service.thread)
    }
    const result = await this.#authenticator.authenticate(request, address)
    if ('principal' in result) return result.principal
    if (result.status === 401)
      response.setHeader('www-authenticate', this.#authenticator.challenges)
    return result
  }

  async #forward(request: IncomingMessage, method: string, url: string): Promise<HttpResponse> {
    // A body is held as a buffer, as text in both threads, and parsed.
    const shareBytes = this.#context.config.memory.workerBytes.registry / 32
    const bytesMax = Math.min(inFlightBytesMax, Math.max(shareBytes, bodyBytesMax))
    let reservedBytes = 0
    try {
      const body = await readRequestBody(request, bodyBytesMax, sizeBytes => {
        reservedBytes += sizeBytes
        this.#inFlightBytes += sizeBytes
        if (this.#inFlightBytes > bytesMax) throw new OverloadedError()
      }).catch((error: unknown) => {
        if (error instanceof BodyTooLargeError) return tooLarge
        if (error instanceof OverloadedError) return overloaded
        if (!request.destroyed) throw error
        return errorResponse(400, 'The request body is incomplete.')
      })
      if (!Buffer.isBuffer(body)) return body
      if (!isUtf8(body)) return errorResponse(400, 'The request body is not UTF-8.')
      return await this.service.execute({ method, url, body: String(body) })
    } finally {
      this.#inFlightBytes -= reservedBytes
    }
  }
}

/** The bodies in progress have reached their memory limit. */
class OverloadedError extends Error {}
