/** Sends registry requests over HTTP, with failover between URLs. */
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { Agent, request as httpsRequest } from 'node:https'
import { unescape } from 'node:querystring'
import type { ConnectionOptions } from 'node:tls'
import type { RegistryRequest, RegistryResponse } from './exchange.ts'

export type RegistryTransport = (
  request: RegistryRequest,
  signal?: AbortSignal,
) => Promise<RegistryResponse>

/** `unreachable` includes timeouts, and `invalid` is a response that a registry would not send. */
type Failure = 'unreachable' | 'rejected' | 'invalid'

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
/** Shorter than the usual keep-alive timeout of a server, which is at least 5 s. */
const idleTimeoutMs = 4000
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
  // The global agent would reuse a connection that was verified with other TLS settings.
  const httpsAgent = new Agent({ ...options.tls, keepAlive: true, timeout: idleTimeoutMs })
  return async (request, signal) => {
    const problems: string[] = []
    let serverError: RegistryResponse | null = null
    for (const candidate of urls) {
      try {
        const response = await send(candidate, request, { ...options, httpsAgent }, signal)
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
  options: HttpTransportOptions & { readonly httpsAgent: Agent },
  callerSignal: AbortSignal | undefined,
): Promise<RegistryResponse> {
  const endpoint = parseRegistryUrl(base)
  if (endpoint === null)
    throw new RegistryClientError('invalid', 'the registry URL is not a valid HTTP or HTTPS URL')
  const { url } = endpoint
  const { timeoutMs = defaultTimeoutMs, responseBytesMax = defaultResponseBytesMax } = options
  const userInfo = endpoint.userInfo ?? options.userInfo
  const timeout = AbortSignal.timeout(timeoutMs)
  const signal = callerSignal ? AbortSignal.any([timeout, callerSignal]) : timeout
  const headers = {
    accept: `${contentType}, application/json`,
    ...(request.body !== '' && { 'content-type': contentType }),
    ...(userInfo && { authorization: `Basic ${Buffer.from(userInfo).toString('base64')}` }),
  }
  const path = url.pathname.replace(/\/$/, '') + request.url
  const [open, agent] =
    url.protocol === 'https:' ? [httpsRequest, options.httpsAgent] : [httpRequest]
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      open(url, { agent, method: request.method, path, headers, signal }, resolve)
        .on('error', reject)
        .end(request.body)
    })
    return { status: response.statusCode ?? 0, body: await readBody(response, responseBytesMax) }
  } catch (error) {
    if (error instanceof RegistryClientError) throw error
    const registry = `the schema registry at ${options.label ?? url.origin}`
    const { code } = error as NodeJS.ErrnoException
    throw new RegistryClientError(
      'unreachable',
      signal.aborted
        ? `the request to ${registry} timed out${timeout.aborted ? ` after ${timeoutMs / 1000} s` : ''}`
        : `${registry} is unreachable${code ? ` (${code})` : ''}`,
    )
  }
}

async function readBody(response: IncomingMessage, bytesMax: number): Promise<string> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length
    if (size > bytesMax)
      throw new RegistryClientError(
        'invalid',
        `the registry's response is larger than ${bytesMax / 1_000_000} MB`,
      )
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
