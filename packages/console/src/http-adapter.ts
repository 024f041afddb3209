/**
 * Adapts Node's HTTP server to the console's router. A node runs this on its main thread, so it
 * does no parsing and has few imports.
 */
import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { isProgrammingError } from '@trimaran/common'
import {
  isAddressedToLocalhost,
  isEncrypted,
  isLocalRequest,
} from '@trimaran/security/origin-checks'
import {
  type RequestHandler,
  errorResponse,
  isBuffered,
  ndjsonContentType,
  type HttpRequest,
  type HttpResponse,
} from './http-messages.ts'

/**
 * The limit on concurrent console requests. It leaves half of a node's HTTP connections for health
 * probes and monitoring.
 */
const requestsMax = 128
/** Fits a 1 MB record in base64, or a reassignment plan for 10,000 partitions. */
const bodyBytesMax = 4 << 20
const guestBodyBytesMax = 64 << 10
const allBodiesBytesMax = 16 << 20
/** A client that reads nothing for this long is disconnected. */
const stallTimeoutMs = 60_000
/** The keep-alive interval. Proxies typically close connections that are idle for 30 or 60 s. */
const keepAliveMs = 20_000

const contentSecurityPolicy =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"

const commonHeaders = {
  'content-security-policy': contentSecurityPolicy,
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  'cross-origin-resource-policy': 'same-origin',
  'cache-control': 'no-store',
}

export class HttpAdapter {
  readonly #handle: RequestHandler
  readonly #hasAnonymousWrite: boolean
  readonly #onInternalError: ((error: Error) => void) | undefined
  #requests = 0
  #bodyBytes = 0

  constructor(
    handler: RequestHandler,
    { hasAnonymousWrite } = { hasAnonymousWrite: false },
    onInternalError?: (error: Error) => void,
  ) {
    this.#onInternalError = onInternalError
    this.#handle = handler
    this.#hasAnonymousWrite = hasAnonymousWrite
  }

  /**
   * Never rejects. The caller must already have checked the Host header and rejected cross-site
   * requests. Without `trustsLoopback`, no request counts as local.
   */
  async serve(
    request: IncomingMessage,
    response: ServerResponse,
    trustsLoopback: boolean,
  ): Promise<void> {
    if (response.destroyed) return
    const closed = new AbortController()
    const sizeBytes = Number(request.headers['content-length'] ?? 0)
    const rejection = this.#checkRequest(request, sizeBytes)
    const acceptedCount = rejection === null ? 1 : 0
    this.#requests += acceptedCount
    this.#bodyBytes += acceptedCount * sizeBytes
    response.once('close', () => {
      this.#requests -= acceptedCount
      this.#bodyBytes -= acceptedCount * sizeBytes
      closed.abort()
    })
    try {
      const result =
        rejection ??
        (await this.#handle(await toHttpRequest(request, trustsLoopback), closed.signal))
      await send(response, result, closed.signal)
    } catch (error) {
      // Other errors mean that the client or the worker has closed its end.
      if (isProgrammingError(error)) this.#onInternalError?.(error)
      response.destroy()
    }
  }

  #checkRequest({ headers }: IncomingMessage, sizeBytes: number): HttpResponse | null {
    const mayWrite = headers.authorization !== undefined || this.#hasAnonymousWrite
    const bytesMax = mayWrite ? bodyBytesMax : guestBodyBytesMax
    if (headers['transfer-encoding'] !== undefined)
      return errorResponse(411, 'A request with a body requires a Content-Length header.')
    if (sizeBytes > bytesMax)
      return errorResponse(
        413,
        `The request body is ${sizeBytes} bytes, which exceeds the limit of ${bytesMax}.`,
      )
    if (this.#requests >= requestsMax || this.#bodyBytes + sizeBytes > allBodiesBytesMax)
      return errorResponse(
        503,
        'The console has too many concurrent requests. Try again in a moment.',
      )
    return null
  }
}

/**
 * True if the client uses HTTPS or localhost, so a password does not cross the network in
 * cleartext.
 */
function isSecureTransport(request: IncomingMessage): boolean {
  const { headers } = request
  // A client that forges these headers exposes only its own password.
  const isHttps =
    headers.origin?.startsWith('https:') ||
    headers['x-forwarded-proto'] === 'https' ||
    /\bproto="?https\b/i.test(headers.forwarded ?? '')
  return isEncrypted(request) || isHttps || isAddressedToLocalhost(request)
}

async function toHttpRequest(
  request: IncomingMessage,
  trustsLoopback: boolean,
): Promise<HttpRequest> {
  const { headers, method = 'GET', url = '/', socket } = request
  const address = (socket.remoteAddress ?? '').replace(/^::ffff:(?=\d+\.)/, '')
  return {
    method,
    url,
    authorization: headers.authorization ?? '',
    contentType: headers['content-type'] ?? '',
    acceptsGzip: /\bgzip\b/.test(headers['accept-encoding'] ?? ''),
    ifNoneMatch: headers['if-none-match'] ?? '',
    body: Buffer.concat(await request.toArray()).toString(),
    address,
    forwardedFor: String(
      headers['x-forwarded-for'] ?? headers.forwarded ?? headers['x-real-ip'] ?? '',
    ),
    isLocal: trustsLoopback && isLocalRequest(request),
    isAddressedToLocalhost: isAddressedToLocalhost(request),
    isSecureTransport: isSecureTransport(request),
  }
}

export async function send(
  response: ServerResponse,
  { status, headers, body }: HttpResponse,
  signal: AbortSignal = new AbortController().signal,
): Promise<void> {
  if (response.destroyed) return
  response.writeHead(status, {
    ...commonHeaders,
    // Challenge with Bearer, not Basic. After a Basic challenge, a browser would cache the password
    // and also send it with cross-site requests.
    ...(status === 401 && { 'www-authenticate': 'Bearer' }),
    ...headers,
  })
  if (!isBuffered(body)) {
    response.flushHeaders()
    if (headers['content-type'] === ndjsonContentType) {
      const keepAlive = setInterval(
        () => response.writableEnded || response.write('\n'),
        keepAliveMs,
      )
      response.once('close', () => clearInterval(keepAlive))
    }
    for await (const chunk of body) {
      if (response.write(chunk)) continue
      const stallTimer = setTimeout(() => response.destroy(), stallTimeoutMs)
      await once(response, 'drain', { signal }).finally(() => clearTimeout(stallTimer))
    }
  }
  response.setTimeout(stallTimeoutMs).end(isBuffered(body) ? body : undefined)
}
