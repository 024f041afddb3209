import { createHash, timingSafeEqual } from 'node:crypto'
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import { isLoopback } from '../ports/addresses.ts'

export interface HttpAccess {
  /** Other machines need the token for everything but the node's health. */
  readonly isSecured: boolean
  readonly token: string | null
  /** The names of this node, in lower case. */
  readonly ownHosts: readonly string[]
  /** The value of `http.allowed.hosts`, in lower case. A name that begins with a dot stands for a domain. */
  readonly allowedHosts: readonly string[]
}

export const openAccess: HttpAccess = {
  isSecured: false,
  token: null,
  ownHosts: [],
  allowedHosts: [],
}

export interface Visit {
  readonly path: string
  readonly refusal: { readonly status: number; readonly text: string } | null
  /** The request comes from this machine, or has the token. */
  readonly isTrusted: boolean
  /** The answer may name topics, groups and nodes. */
  readonly maySeeNames: boolean
}

/** Public name servers answer for none of these, so no foreign site can have such a name. */
const privateDomains = ['.localhost', '.local', '.internal', '.svc']

export const isJolokiaPath = (path: string): boolean => /^\/jolokia(?:\/|$)/.test(path)

/** Decides what a request may have. `boundAddress` is the address on which the server listens. */
export function admit(request: IncomingMessage, access: HttpAccess, boundAddress: string): Visit {
  const { headers } = request
  const path = (request.url ?? '/').split('?', 1)[0] ?? ''
  const hasToken = access.token !== null && isEqual(tokenOf(headers), access.token)
  const isKnownHost = hasToken || isOwnHost(headers.host, access)
  const isForeignSite = isFromForeignSite(request, path, access)
  const isProxied = 'forwarded' in headers || 'x-forwarded-for' in headers
  const isLocal = isLoopback(request.socket.remoteAddress) && isKnownHost && !isProxied
  const isTrusted = hasToken || isLocal
  const maySeeNames = !isForeignSite && (isTrusted || !access.isSecured)
  const visit = { path, isTrusted, maySeeNames, refusal: null }
  const refuse = (status: number, text: string): Visit => ({ ...visit, refusal: { status, text } })
  if (path === '/healthz' || path === '/livez') return visit
  // Monitors find a node under names that it cannot know.
  const isForMonitors = (path === '/metrics' || isJolokiaPath(path)) && !isLoopback(boundAddress)
  if (!isKnownHost && !isForMonitors)
    return refuse(421, 'this node does not know that host name; add it to http.allowed.hosts')
  if (isForeignSite)
    return refuse(403, 'pages of other sites may not ask; name the site in http.allowed.hosts')
  if (maySeeNames) return visit
  return refuse(
    401,
    'this node is secured: ask on its own machine, or send its http.token as "Authorization: Bearer TOKEN"',
  )
}

const hostnameOf = (url: string): string | null =>
  URL.parse(url)
    ?.hostname.replace(/^\[(.*)\]$/, '$1')
    .replace(/\.$/, '') ?? null

const isAmong = (name: string, names: readonly string[]): boolean =>
  names.some(each => (each.startsWith('.') ? name.endsWith(each) : name === each))

/** A foreign page that has pointed its own name at this address (DNS rebinding) still sends that name. */
function isOwnHost(header: string | undefined, { ownHosts, allowedHosts }: HttpAccess): boolean {
  // Browsers always send the header.
  if (header === undefined || header === '') return true
  const name = hostnameOf(`http://${header}`)
  if (name === null) return false
  if (isIP(name) !== 0 || !name.includes('.')) return true
  return isAmong(name, [...privateDomains, ...ownHosts, ...allowedHosts])
}

function isFromForeignSite(
  { headers, method }: IncomingMessage,
  path: string,
  access: HttpAccess,
): boolean {
  const { origin, host = '', 'sec-fetch-site': site = 'none' } = headers
  if (origin !== undefined) {
    const isSame = URL.parse(origin)?.host === host.toLowerCase()
    return !isSame && !isAmong(hostnameOf(origin) ?? '', access.allowedHosts)
  }
  if (site === 'none' || site === 'same-origin') return false
  // Prometheus links to its targets. The page with the link cannot read the answer.
  const isFollowedLink = method === 'GET' && headers['sec-fetch-dest'] === 'document'
  return !isFollowedLink || path === '/profile' || path.startsWith('/faults/')
}

/** Clients of Jolokia know only Basic, so the token may be the password of any user. */
function tokenOf({ authorization = '' }: IncomingHttpHeaders): string {
  const [, scheme = '', value = ''] = /^(\w+) +(.*)$/.exec(authorization) ?? []
  if (scheme.toLowerCase() === 'bearer') return Buffer.from(value, 'latin1').toString()
  if (scheme.toLowerCase() !== 'basic') return ''
  const pair = Buffer.from(value, 'base64').toString()
  return pair.slice(pair.indexOf(':') + 1)
}

const digestOf = (text: string): Buffer => createHash('sha256').update(text).digest()
const isEqual = (a: string, b: string): boolean => timingSafeEqual(digestOf(a), digestOf(b))
