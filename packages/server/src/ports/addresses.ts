import { lookup } from 'node:dns/promises'
import { isIP, SocketAddress } from 'node:net'

/**
 * Returns the addresses on which to listen for a host: all that its name has. On most machines `localhost` is ::1 and
 * 127.0.0.1. A server that is given the name listens on the first alone, while Java's clients try only the other. An
 * empty host, which means every interface, stays as it is. So does an unknown name, and listening on it then reports
 * the error.
 */
export async function addressesOf(host: string): Promise<readonly string[]> {
  if (host === '' || isIP(host) !== 0) return [host]
  const found = await lookup(host, { all: true }).catch(() => [])
  // IPv4 comes first: every machine has it, and the first address decides about the port.
  const addresses = found.toSorted((a, b) => a.family - b.family).map(({ address }) => address)
  return addresses.length === 0 ? [host] : [...new Set(addresses)]
}

export { isLoopback } from '@trimaran/security/sites'

/** One spelling for each address. A socket that listens on `::` names a client of IPv4 `::ffff:10.0.0.1`. */
export function plainAddress(address: string): string {
  if (isIP(address) !== 6) return address
  const short = new SocketAddress({ address: address.replace(/%.*/, ''), family: 'ipv6' }).address
  return short.replace(/^::ffff:(?=\d+\.)/, '')
}
