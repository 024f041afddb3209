/** Checks and authenticates a request to the registry or the REST proxy, and reads its body. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { anonymousPrincipal } from '@trimaran/common'
import { errorResponse, type RegistryResponse } from '@trimaran/registry/exchange'
import { normalizeIpAddress } from '@trimaran/runtime/addresses'
import { isAllowedHost, isCrossSiteRequest, isEncrypted } from '@trimaran/security/origin-checks'
import { BodyTooLargeError, readRequestBody } from '@trimaran/security/read-body'
import { requestDelayMaxMs } from '../node/request-gate.ts'
import type { Authenticator, LogIn } from './authenticator.ts'
import { type HttpResponse, overloaded } from './responder.ts'
import type { ServiceContext } from './service-server.ts'

/**
 * The limit on concurrent requests: twice the connection limit. Only pipelining, or clients that
 * disconnect early, can exceed it.
 */
const requestsMax = 2048
const readyPollMs = 25

/**
 * True once the broker has started serving clients, until the service is closed. Before that, its
 * copy of the users and ACLs may be stale, so no request may be authorized.
 */
export const isReady = ({ host, closed }: ServiceContext): boolean =>
  host.node?.hasBeenAdmitted === true && !closed.aborted

/**
 * Waits up to `requestDelayMaxMs` for the broker to start serving, as the Kafka listeners do.
 * Returns null once it is serving, and otherwise the error response to send.
 */
export async function waitUntilReady(context: ServiceContext): Promise<RegistryResponse | null> {
  for (let waitedMs = 0; !isReady(context); waitedMs += readyPollMs) {
    if (context.closed.aborted) return errorResponse(50_001, 'This node has stopped.')
    if (waitedMs >= requestDelayMaxMs)
      return errorResponse(
        50_001,
        'This node is waiting for the controller. Retry, or start a majority of the voters.',
      )
    await sleep(readyPollMs)
  }
  return null
}

/** The bodies in progress have reached their memory limit. */
class OverloadedError extends Error {}

/** Returns the body or an error response. `reserve` returns false if memory is exhausted. */
export function readBodyOrError(
  request: IncomingMessage,
  limit: { readonly bytesMax: number; readonly tooLarge: RegistryResponse },
  reserve: (sizeBytes: number) => boolean,
): Promise<Buffer | RegistryResponse> {
  return readRequestBody(request, limit.bytesMax, sizeBytes => {
    if (!reserve(sizeBytes)) throw new OverloadedError()
  }).catch((error: unknown) => {
    if (error instanceof BodyTooLargeError) return limit.tooLarge
    if (error instanceof OverloadedError) return overloaded
    if (!request.destroyed) throw error
    return errorResponse(400, 'The request body is incomplete.')
  })
}

export class RequestGuard {
  readonly #context: ServiceContext
  readonly #logIn: LogIn
  #authenticator: Authenticator | null = null
  /**
   * The last Host header that passed validation. Most requests have the same one, and parsing it
   * costs as much as serving a cached response.
   */
  #lastAllowedHost: string | undefined
  #requestCount = 0

  constructor(context: ServiceContext, logIn: LogIn) {
    this.#context = context
    this.#logIn = logIn
  }

  /** Calls `serve` if the request passes all checks, and otherwise returns the rejection. */
  async admit(
    request: IncomingMessage,
    response: ServerResponse,
    serve: (principal: string, address: string) => HttpResponse | Promise<HttpResponse>,
  ): Promise<HttpResponse> {
    const { https, policy } = this.#context
    const { socket } = request
    const address = normalizeIpAddress(socket.remoteAddress ?? '')
    const rejection = this.#checkRequest(request)
    if (rejection !== null) return rejection
    this.#requestCount++
    try {
      const unavailable = isReady(this.#context) ? null : await waitUntilReady(this.#context)
      if (unavailable !== null) return unavailable
      const principal =
        policy.mechanisms === null
          ? (https?.principalOf(socket) ?? anonymousPrincipal)
          : await this.#authenticate(request, response, address)
      return typeof principal === 'string' ? await serve(principal, address) : principal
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
      this.#authenticator ??= new loaded.Authenticator(this.#context, this.#logIn)
    }
    const result = await this.#authenticator.authenticate(request, address)
    if ('principal' in result) return result.principal
    if (result.status === 401)
      response.setHeader('www-authenticate', this.#authenticator.challenges)
    return result
  }
}
