/** Selects the proxy for a destination, from environment variables and Java system properties. */
import { BlockList, isIP } from 'node:net'
import { parseSystemProperties } from '../jaas.ts'
import { isLoopbackHost } from '../origin-checks.ts'
import { ProxyError, type ProxyRoute } from './http-errors.ts'

export type Scheme = 'http' | 'https'

export interface Destination {
  readonly scheme: Scheme
  /** An IPv6 address has no brackets. */
  readonly host: string
  readonly port: number
}

export interface ProxySetting {
  /** The name of the environment variable or Java property. */
  readonly source: string
  /** Null if the setting is invalid. The URL may contain a password. */
  readonly url: URL | null
  readonly route: ProxyRoute
}

interface Candidate extends Omit<ProxySetting, 'route'> {
  /** The proxy's host, which even an invalid setting may have. */
  readonly host: string
  /** The names of the related settings, for messages. */
  readonly credentials: string
  readonly exclusions: string
  excludes(destination: Destination): boolean
}

/** Java excludes these hosts unless `http.nonProxyHosts` is set to the empty string. */
const defaultNonProxyHosts = 'localhost|127.*|[::1]|0.0.0.0|[::0]'

const withoutBrackets = (host: string): string => host.replaceAll(/[[\]]/g, '')

export const hasProxySetting = (env: NodeJS.ProcessEnv, scheme: Scheme): boolean =>
  listCandidates(env, scheme).length > 0

/** Returns the first setting that applies to the destination, or null for a direct connection. */
export function findProxy(env: NodeJS.ProcessEnv, destination: Destination): ProxySetting | null {
  // A proxy on another host would send the request to its own loopback interface.
  const canReach = ({ host }: Candidate): boolean =>
    !isLoopbackHost(destination.host) || isLoopbackHost(host)
  const applies = (each: Candidate): boolean => canReach(each) && !each.excludes(destination)
  const candidate = listCandidates(env, destination.scheme).find(applies)
  if (candidate === undefined) return null
  const { source, url, credentials, exclusions } = candidate
  const exclusion = `add ${destination.host} to ${exclusions}`
  return { source, url, route: { name: `${url?.host} (set by ${source})`, credentials, exclusion } }
}

/** Returns the proxy that forwards a plain HTTP request. HTTPS uses a tunnel instead. */
export function findForwardingProxy(env: NodeJS.ProcessEnv, url: URL): ProxyRoute | null {
  if (url.protocol !== 'http:') return null
  const [host, port] = [withoutBrackets(url.hostname), Number(url.port || 80)]
  return findProxy(env, { scheme: 'http', host, port })?.route ?? null
}

/** The error does not quote the setting, which may contain a password. */
export function invalidSetting({ source, route }: ProxySetting): ProxyError {
  const expected = source.endsWith('proxyHost')
    ? 'a host name or an IP address, and its proxyPort a port number'
    : 'an http:// or https:// URL, with any password percent-encoded'
  const message = `${source} must be ${expected}; correct it, or ${route.exclusion}`
  return new ProxyError(message, { isTransient: false })
}

function listCandidates(env: NodeJS.ProcessEnv, scheme: Scheme): Candidate[] {
  return [
    readVariable(env, scheme) ?? readVariable(env, 'all'),
    readJavaProperties(parseSystemProperties(env), scheme),
  ].filter(candidate => candidate !== null)
}

function readVariable(env: NodeJS.ProcessEnv, prefix: Scheme | 'all'): Candidate | null {
  // As in curl, the lowercase name takes precedence.
  const spellingOf = (name: string): string =>
    Object.keys(env).find(each => each === name.toLowerCase() && env[each]) ?? name
  const read = (name: string): string => (env[name] ?? '').trim()
  const source = spellingOf(`${prefix.toUpperCase()}_PROXY`)
  const exclusions = spellingOf('NO_PROXY')
  const text = read(source)
  if (text === '') return null
  const url = URL.parse(text.includes('://') ? text : `http://${text}`)
  // With an unescaped `/`, `?` or `#`, the user name and password would be parsed as the address.
  const isWellFormed = url !== null && !(url.pathname + url.search + url.hash).includes('@')
  const entries = read(exclusions)
    .toLowerCase()
    .split(/[\s,]+/)
  return {
    source,
    credentials: source,
    exclusions,
    host: withoutBrackets(url?.hostname ?? ''),
    url: isWellFormed && ['http:', 'https:'].includes(url.protocol) ? url : null,
    excludes: destination => entries.some(entry => matchesNoProxy(entry, destination)),
  }
}

function readJavaProperties(
  properties: ReadonlyMap<string, string>,
  scheme: Scheme,
): Candidate | null {
  // Java falls back to the legacy names, which have no scheme.
  const prefix = [`${scheme}.`, ''].find(each => properties.get(`${each}proxyHost`))
  if (prefix === undefined) return null
  const read = (name: string): string => properties.get(`${prefix}proxy${name}`) ?? ''
  const host = withoutBrackets(read('Host'))
  const port = read('Port') || properties.get('proxyPort') || (scheme === 'https' ? '443' : '80')
  const isWellFormed = (isIP(host) !== 0 || /^[\w.-]+$/.test(host)) && /^\d+$/.test(port)
  const address = `${isIP(host) === 6 ? `[${host}]` : host}:${port}`
  const url = isWellFormed ? URL.parse(`http://${address}`) : null
  if (url !== null) {
    url.username = encodeURIComponent(read('User'))
    url.password = encodeURIComponent(read('Password'))
  }
  const listed = properties.get('http.nonProxyHosts')
  const patterns = listed === '' ? [] : `${listed ?? ''}|${defaultNonProxyHosts}`.split('|')
  return {
    source: `the Java property ${prefix}proxyHost`,
    credentials: `${prefix}proxyUser and ${prefix}proxyPassword`,
    exclusions: 'http.nonProxyHosts',
    host,
    url,
    excludes: destination => patterns.some(each => matchesJavaPattern(each, destination.host)),
  }
}

/** A pattern may begin or end with `*`. */
function matchesJavaPattern(pattern: string, host: string): boolean {
  const text = withoutBrackets(pattern.replaceAll(/^\*|\*$/g, '')).toLowerCase()
  const name = host.toLowerCase()
  if (pattern.startsWith('*'))
    return pattern.endsWith('*') ? name.includes(text) : name.endsWith(text)
  return pattern.endsWith('*') ? name.startsWith(text) : name === text
}

function matchesNoProxy(entry: string, { host, port }: Destination): boolean {
  if (entry === '*') return true
  const [, bracketed, plain, entryPort] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(entry) ?? []
  if (entry === '' || (entryPort !== undefined && Number(entryPort) !== port)) return false
  const name = bracketed ?? plain ?? entry
  if (isIP(host) !== 0) return isInSubnet(host, name)
  return `.${host.toLowerCase()}`.endsWith(`.${name.replace(/^\*?\./, '')}`)
}

function isInSubnet(address: string, subnet: string): boolean {
  const [family, bitsMax] = isIP(address) === 4 ? (['ipv4', 32] as const) : (['ipv6', 128] as const)
  const [, network = '', bits = bitsMax] = /^([^/]+)(?:\/(\d+))?$/.exec(subnet) ?? []
  if (isIP(network) !== isIP(address) || Number(bits) > bitsMax) return false
  const list = new BlockList()
  list.addSubnet(network, Number(bits), family)
  return list.check(address, family)
}
