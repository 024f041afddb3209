/** Sends registry requests over HTTP, with failover between URLs. */
import { unescape } from 'node:querystring'
import type { ConnectionOptions } from 'node:tls'
import { formatBytes } from '@trimaran/common/format'
import { formatDuration } from '@trimaran/common/duration'
import { HttpClient } from '@trimaran/security/http-client'
import { HttpTimeoutError, ProxyError, proxyErrorPage } from '@trimaran/security/http-errors'
import { BodyTooLargeError } from '@trimaran/security/read-body'
import type { RegistryRequest, RegistryResponse } from './exchange.ts'

export type RegistryTransport = (
  request: RegistryRequest,
  signal?: AbortSignal,
) => Promise<RegistryResponse>

/**
 * `unreachable` includes timeouts. `notJson` is a successful response from another kind of server,
 * and `invalid` is any other response that a registry would not send.
 */
type Failure = 'unreachable' | 'rejected' | 'notJson' | 'invalid'

/** The message is a lowercase clause. It can quote the registry, but never contains credentials. */
export class RegistryClientError extends Error {
  override readonly name = 'RegistryClientError'
  readonly failure: Failure
  /** The HTTP status of a rejected request. */
  readonly status: number | null
  /** The `error_code` of a rejected request, if the response has one. */
  readonly errorCode: number | null

  constructor(
    failure: Failure,
    message: string,
    response?: { readonly status: number; readonly errorCode: number | null },
  ) {
    super(message)
    this.failure = failure
    this.status = response?.status ?? null
    this.errorCode = response?.errorCode ?? null
  }
}

export interface HttpTransportOptions {
  /** `user:password` for Basic authentication. Credentials in a URL take precedence. */
  readonly userInfo?: string | undefined
  readonly tls?: ConnectionOptions | undefined
  /** The time allowed for one request to one URL, including the response body. */
  readonly timeoutMs?: number | undefined
  readonly responseBytesMax?: number | undefined
  /** Replaces the address in error messages, for readers who must not see it. */
  readonly label?: string | undefined
}

const defaultTimeoutMs = 10_000
/** Fits 100,000 subjects with long names. A single schema has at most 1 MB. */
const defaultResponseBytesMax = 16_000_000
const contentType = 'application/vnd.schemaregistry.v1+json'

/**
 * Tries the next URL if a registry is unreachable or responds with a server error, and keeps using
 * the one that worked. Redirects are not followed, so credentials reach only these URLs.
 */
export function httpTransport(
  url: string | readonly string[],
  options: HttpTransportOptions = {},
): RegistryTransport {
  let urls = typeof url === 'string' ? [url] : url
  const { tls, timeoutMs = defaultTimeoutMs } = options
  const client = new HttpClient({ tls, timeoutMs, keepAlive: true })
  return async (request, signal) => {
    const problems: string[] = []
    let serverError: RegistryResponse | null = null
    for (const candidate of urls) {
      try {
        const response = await send(candidate, request, { ...options, client }, signal)
        if (response.status < 500) {
          urls = [candidate, ...urls.filter(other => other !== candidate)]
          return response
        }
        serverError = response
      } catch (error) {
        if (!(error instanceof RegistryClientError) || error.failure !== 'unreachable') throw error
        problems.push(error.message)
      }
    }
    if (serverError !== null) return serverError
    throw new RegistryClientError('unreachable', problems.join('; '))
  }
}

/** Separates a URL from its credentials. Returns null unless it is a valid HTTP or HTTPS URL. */
export function parseRegistryUrl(text: string): { url: URL; userInfo: string | null } | null {
  const url = URL.parse(text)
  if (url === null || !['http:', 'https:'].includes(url.protocol)) return null
  // An unescaped `/`, `?` or `#` in a password would turn the credentials into the address.
  if (`${url.pathname}${url.search}${url.hash}`.includes('@')) return null
  const userInfo = `${unescape(url.username)}:${unescape(url.password)}`
  url.username = url.password = ''
  return { url, userInfo: userInfo === ':' ? null : userInfo }
}

/** The URL may contain a password, so errors quote only its origin, and never Node's message. */
async function send(
  base: string,
  request: RegistryRequest,
  options: HttpTransportOptions & { readonly client: HttpClient },
  signal: AbortSignal | undefined,
): Promise<RegistryResponse> {
  const endpoint = parseRegistryUrl(base)
  if (endpoint === null)
    throw new RegistryClientError('invalid', 'the registry URL is not a valid HTTP or HTTPS URL')
  const { url } = endpoint
  const {
    client,
    label,
    timeoutMs = defaultTimeoutMs,
    responseBytesMax = defaultResponseBytesMax,
  } = options
  const userInfo = endpoint.userInfo ?? options.userInfo
  const headers = {
    accept: `${contentType}, application/json`,
    ...(request.body !== '' && { 'content-type': contentType }),
    ...(userInfo && { authorization: `Basic ${Buffer.from(userInfo).toString('base64')}` }),
  }
  const path = url.pathname.replace(/\/$/, '') + request.url
  try {
    const outgoing = { url, method: request.method, path, headers, body: request.body, signal }
    const { status, text, proxy } = await client.fetchText(outgoing, responseBytesMax)
    // The proxy's rejection of an internal registry that is down must not prevent a failover.
    if (proxy !== null && status >= 300 && !text.includes('"error_code"'))
      throw proxyErrorPage(proxy, status)
    return { status, body: text }
  } catch (error) {
    if (error instanceof BodyTooLargeError) {
      const problem = `the registry's response is larger than ${formatBytes(responseBytesMax)}`
      throw new RegistryClientError('invalid', problem)
    }
    const registry = `the schema registry at ${label ?? url.origin}`
    const isTimeout = error instanceof HttpTimeoutError
    throw new RegistryClientError(
      'unreachable',
      isTimeout || signal?.aborted
        ? `the request to ${registry} timed out${isTimeout ? ` after ${formatDuration(timeoutMs)}` : ''}`
        : `${registry} is unreachable${describeCause(error, label !== undefined)}`,
    )
  }
}

function describeCause(error: unknown, hidesAddresses: boolean): string {
  if (error instanceof ProxyError)
    return hidesAddresses ? ' (the proxy failed; check the proxy settings)' : ` (${error.message})`
  const { code } = error as NodeJS.ErrnoException
  return code ? ` (${code})` : ''
}
