import { lookup } from 'node:dns/promises'
import { isIP, SocketAddress } from 'node:net'
import type { HostPort } from '@trimaran/common'

/** An empty host, `0.0.0.0` and `::` all mean every IPv4 and IPv6 interface. */
export interface BindAddress extends HostPort {
  /** A second host, which is also bound if it is a local address. */
  readonly extraHost?: string
  /** `0.0.0.0` excludes IPv6, because another listener has this port on an IPv6 address. */
  readonly isIpv4Only?: boolean
  /**
   * The port is only a default and not explicitly configured, so the node still starts if it is in
   * use.
   */
  readonly isDefaultPort?: boolean
}

/**
 * Resolves a host to all addresses to listen on. On most machines `localhost` is both ::1 and
 * 127.0.0.1; given the name, Node listens only on the first, while Java clients try only the
 * second. An empty host (all interfaces) is returned unchanged. So is an unresolvable name, so that
 * `listen()` reports the error.
 */
export async function resolveAddresses(host: string): Promise<readonly string[]> {
  if (host === '' || isIP(host) !== 0) return [host]
  const found = await lookup(host, { all: true }).catch(() => [])
  // IPv4 first: every machine supports it, and binding the first address determines the port.
  const addresses = found.toSorted((a, b) => a.family - b.family).map(({ address }) => address)
  return addresses.length === 0 ? [host] : [...new Set(addresses)]
}

/** Returns the hosts for `listen()`. The first is required; the machine may lack the others. */
export async function resolveBindHosts(address: BindAddress): Promise<readonly string[]> {
  const { host, extraHost, isIpv4Only = false } = address
  // Java binds both families for 0.0.0.0. Node does so without a host, and falls back to IPv4.
  if (host === '0.0.0.0' && !isIpv4Only) return ['']
  const extra = extraHost === undefined ? [] : await resolveAddresses(extraHost)
  return [
    ...new Set([...(await resolveAddresses(host)), ...extra.filter(each => isIP(each) !== 0)]),
  ]
}

export { isLoopback } from '@trimaran/security/origin-checks'

/** Normalizes an IP address. A socket bound to `::` reports an IPv4 client as `::ffff:10.0.0.1`. */
export function normalizeIpAddress(address: string): string {
  if (isIP(address) !== 6) return address
  const short = new SocketAddress({ address: address.replace(/%.*/, ''), family: 'ipv6' }).address
  return short.replace(/^::ffff:(?=\d+\.)/, '')
}
