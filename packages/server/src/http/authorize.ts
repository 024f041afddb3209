/** Decides which requests to a node's HTTP port are allowed. */
import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import {
  isEncrypted,
  isCrossSiteRequest,
  isLocalRequest,
  isLoopback,
  isAllowedHost,
  type AllowedHosts,
} from '@trimaran/security/origin-checks'
import type { Https } from './https.ts'

export interface HttpAccess extends AllowedHosts {
  /** Requests that are not local need the token for everything except health probes. */
  readonly isSecured: boolean
  readonly token: string | null
  /** If false, a request counts as local only if it also carries `localToken`. */
  readonly trustsLoopback: boolean
  /** A random token for the tools of the node's own user. It changes with every start. */
  readonly localToken?: string
  readonly https: Https | null
  /** Every path other than /metrics is rejected. */
  readonly isMetricsOnly?: boolean
}

export const unsecuredAccess: HttpAccess = {
  isSecured: false,
  token: null,
  trustsLoopback: true,
  https: null,
  serverHosts: [],
  allowedHosts: [],
}

export interface AccessDecision {
  readonly path: string
  readonly rejection: {
    readonly status: number
    readonly text: string
    readonly location?: string
  } | null
  /** The request is local or carries the token. */
  readonly isTrusted: boolean
  /** The response may include the names of topics, groups and nodes. */
  readonly maySeeNames: boolean
}

export const isConsolePath = (path: string): boolean => /^\/(?:$|assets\/|api\/)/.test(path)

export const isJolokiaPath = (path: string): boolean => /^\/jolokia(?:\/|$)/.test(path)

/** Authorizes an HTTP request. `boundAddress` is the address on which the server listens. */
export function authorizeRequest(
  request: IncomingMessage,
  access: HttpAccess,
  boundAddress: string,
): AccessDecision {
  const { headers } = request
  const path = (request.url ?? '/').split('?', 1)[0] ?? ''
  const hasToken = access.token !== null && isEqual(parseToken(headers), access.token)
  const isKnownHost = hasToken || isAllowedHost(headers.host, access)
  // Links from other sites are allowed, because Prometheus links to its targets.
  const allowsCrossSiteLinks = !/^\/(?:profile$|faults\/|api\/)/.test(path)
  const isCrossSite = isCrossSiteRequest(request, access, allowsCrossSiteLinks)
  const hasLocalToken =
    access.localToken !== undefined && isEqual(parseToken(headers), access.localToken)
  const isLocal = (access.trustsLoopback || hasLocalToken) && isLocalRequest(request)
  const needsTls = access.https !== null && !isEncrypted(request) && !isLocal
  const isTrusted = hasToken || isLocal
  const maySeeNames = !isCrossSite && (isTrusted || !(access.isSecured || needsTls))
  const decision = { path, isTrusted, maySeeNames, rejection: null }
  const reject = (status: number, text: string): AccessDecision => ({
    ...decision,
    rejection: { status, text },
  })
  if (access.isMetricsOnly === true && path !== '/metrics')
    return reject(404, 'this port serves only /metrics')
  if (['/healthz', '/livez', '/readyz', '/api/health'].includes(path)) return decision
  if (needsTls) {
    const text = 'this port requires TLS (http.ssl.enable); use https://'
    // Only the console's start page is redirected to HTTPS. A script that followed redirects would
    // keep sending secrets in plaintext.
    const url = path === '/' && isKnownHost ? URL.parse(`https://${headers.host ?? ''}`) : null
    if (url === null) return reject(400, text)
    return { ...decision, rejection: { status: 307, text, location: `${url.origin}/` } }
  }
  // Monitoring systems reach a node under host names that it cannot know.
  const isForMonitors = (path === '/metrics' || isJolokiaPath(path)) && !isLoopback(boundAddress)
  if (!isKnownHost && !isForMonitors)
    return reject(421, 'unknown host name; add it to http.allowed.hosts')
  if (isCrossSite)
    return reject(403, 'cross-site requests are not allowed; add the site to http.allowed.hosts')
  // The console has its own authentication, and must be able to serve its login page.
  if (maySeeNames || isConsolePath(path)) return decision
  const orLocally = access.trustsLoopback ? ', or connect to localhost without a proxy' : ''
  const action =
    access.token === null ? 'set http.token on it, and send that' : 'send its http.token'
  return reject(401, `this node is secured: ${action} as "Authorization: Bearer TOKEN"${orLocally}`)
}

/**
 * Jolokia clients support only Basic authentication, so the token is also accepted as the password
 * of any user.
 */
function parseToken({ authorization = '' }: IncomingHttpHeaders): string {
  const [, scheme = '', value = ''] = /^(\w+) +(.*)$/.exec(authorization) ?? []
  if (scheme.toLowerCase() === 'bearer') return Buffer.from(value, 'latin1').toString()
  if (scheme.toLowerCase() !== 'basic') return ''
  const pair = Buffer.from(value, 'base64').toString()
  return pair.slice(pair.indexOf(':') + 1)
}

const hashToken = (text: string): Buffer => createHash('sha256').update(text).digest()
const isEqual = (a: string, b: string): boolean => timingSafeEqual(hashToken(a), hashToken(b))
