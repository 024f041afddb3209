/** Interprets `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. The lowercase names take precedence. */
import { BlockList, isIP } from 'node:net'
import { isLoopbackHost } from '@trimaran/config/listeners'
import { S3Failure } from './s3-failures.ts'

export interface Destination {
  readonly scheme: 'http' | 'https'
  /** An IPv6 address has no brackets. */
  readonly host: string
  readonly port: number
}

export const proxyVariable = (env: NodeJS.ProcessEnv, prefix: 'http' | 'https' | 'no'): string =>
  (env[`${prefix}_proxy`] || env[`${prefix.toUpperCase()}_PROXY`] || '').trim()

/** Returns null for a direct connection. */
export function findProxy(env: NodeJS.ProcessEnv, destination: Destination): URL | null {
  const text = proxyVariable(env, destination.scheme)
  const exclusions = proxyVariable(env, 'no')
    .toLowerCase()
    .split(/[\s,]+/)
  if (text === '' || exclusions.some(entry => matches(entry, destination))) return null
  const url = URL.parse(text.includes('://') ? text : `http://${text}`)
  // A proxy on another host would send the request to its own loopback interface.
  const proxyHost = url?.hostname.replaceAll(/[[\]]/g, '') ?? ''
  if (isLoopbackHost(destination.host) && !isLoopbackHost(proxyHost)) return null
  // With an unescaped `/`, `?` or `#`, the user name and password would be parsed as the address.
  const isWellFormed = url !== null && !(url.pathname + url.search + url.hash).includes('@')
  if (isWellFormed && (url.protocol === 'http:' || url.protocol === 'https:')) return url
  // The value may contain a password.
  const problem = `${destination.scheme.toUpperCase()}_PROXY must be an http:// or https:// URL, with any password percent-encoded`
  throw new S3Failure('misconfigured', problem, 'never')
}

function matches(entry: string, { host, port }: Destination): boolean {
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
