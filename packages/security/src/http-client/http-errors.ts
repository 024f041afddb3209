/** The errors of outgoing HTTP requests. Their messages never contain a URL or credentials. */
import { formatDuration } from '@trimaran/common/duration'

/** A request could not be sent through a proxy. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError'
  /** False if only a change to the settings or to the proxy's rules can help. */
  readonly isTransient: boolean

  constructor(message: string, { isTransient }: { readonly isTransient: boolean }) {
    super(message)
    this.isTransient = isTransient
  }
}

export class HttpTimeoutError extends Error {
  override readonly name = 'HttpTimeoutError'

  constructor(timeoutMs: number) {
    super(`the request timed out after ${formatDuration(timeoutMs)}`)
  }
}

/** The texts for messages about the proxy of one request. They contain no credentials. */
export interface ProxyRoute {
  /** For example, `proxy.example.com:3128 (set by HTTPS_PROXY)`. */
  readonly name: string
  /** The settings that contain the proxy's user and password. */
  readonly credentials: string
  /** How to reach the request's server without the proxy. */
  readonly exclusion: string
}

export const describeProxy = ({ name, exclusion }: ProxyRoute): string =>
  `the proxy ${name}; if the server must be reached directly, ${exclusion}`

export const proxyAuthenticationHint = ({ name, credentials }: ProxyRoute): string =>
  `the proxy ${name} requires a valid user and password in ${credentials}`

/** For a rejected tunnel, or an error response that does not have the server's format. */
export function proxyErrorPage(route: ProxyRoute, status: number): ProxyError {
  const message =
    status === 407
      ? `the request got HTTP 407: ${proxyAuthenticationHint(route)}`
      : `the request got HTTP ${status} through ${describeProxy(route)}`
  return new ProxyError(message, { isTransient: status >= 500 || status === 429 })
}

export function proxyConnectionFailed(route: ProxyRoute, error: unknown): ProxyError {
  const { name, code = 'no valid response' } = error as NodeJS.ErrnoException
  const cause = name === 'AbortError' || error instanceof HttpTimeoutError ? 'timeout' : code
  return new ProxyError(
    `the connection to the proxy ${route.name} failed (${cause}); check the proxy or, if the server must be reached directly, ${route.exclusion}`,
    { isTransient: true },
  )
}

/** If a host has several addresses, Node reports an AggregateError with only a code. */
export const describeHttpError = (error: unknown): string =>
  (error as Error).message || String((error as NodeJS.ErrnoException).code)
