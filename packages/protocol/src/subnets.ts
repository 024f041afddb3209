/**
 * Subnets (CIDR) as ACL hosts. This accepts every notation that Kafka 4.4 does, including unusual
 * ones, because an imported DENY must keep its effect.
 */

/** The 16-bit groups of an address: two for IPv4, and eight for IPv6. */
type Address = readonly number[]

export interface Subnet {
  /** Bits beyond the prefix may be set, and are ignored. */
  readonly address: Address
  readonly prefixLength: number
}

/** Leading zeros are decimal, as in Java. */
function parseIpv4(text: string): Address | null {
  if (!/^\d{1,3}(?:\.\d{1,3}){3}$/.test(text)) return null
  const [a = 0, b = 0, c = 0, d = 0] = text.split('.').map(Number)
  return Math.max(a, b, c, d) > 255 ? null : [(a << 8) | b, (c << 8) | d]
}

/** Brackets and a zone ID are ignored. */
function parseIpv6(text: string): Address | null {
  const hex = text
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/%.+/, '')
    .replace(
      /(?<=:)\d+\.[\d.]+$/,
      ipv4 =>
        parseIpv4(ipv4)
          ?.map(group => group.toString(16))
          .join(':') ?? ipv4,
    )
  const halves = hex.split('::').map(half => (half === '' ? [] : half.split(':')))
  const [head = [], tail = []] = halves
  const zeroCount = 8 - head.length - tail.length
  if (halves.length > 2 || (halves.length === 2 ? zeroCount < 1 : zeroCount !== 0)) return null
  const groups = [...head, ...Array.from({ length: zeroCount }, () => '0'), ...tail]
  if (!groups.every(group => /^0*[\da-f]{1,4}$/i.test(group))) return null
  return groups.map(group => Number.parseInt(group, 16))
}

const isIpv4Mapped = (address: Address): boolean =>
  address[5] === 0xffff && address.slice(0, 5).every(group => group === 0)

/** Returns null for invalid text. An IPv4-mapped IPv6 address is an IPv4 address. */
export function parseAddress(text: string): Address | null {
  if (!text.includes(':')) return parseIpv4(text)
  const address = parseIpv6(text)
  return address !== null && isIpv4Mapped(address) ? address.slice(6) : address
}

/** Returns null for invalid text. An IPv4-mapped subnet is invalid, as no client could match it. */
export function parseSubnet(text: string): Subnet | null {
  const slash = text.indexOf('/')
  if (slash === -1) return null
  const [network, length] = [text.slice(0, slash), text.slice(slash + 1)]
  const isIpv6 = network.includes(':')
  if (!(isIpv6 ? /^\+?\d+$/ : /^\d{1,2}$/).test(length)) return null
  const address = parseAddress(network)
  if (address?.length !== (isIpv6 ? 8 : 2)) return null
  const prefixLength = Number(length)
  return prefixLength > 16 * address.length ? null : { address, prefixLength }
}

/** An address never matches a subnet of the other IP version, not even `::/0`. */
export const isInSubnet = (address: Address, { address: network, prefixLength }: Subnet): boolean =>
  address.length === network.length &&
  address.every((group, index) => {
    const ignoredBits = Math.min(16, Math.max(0, 16 * (index + 1) - prefixLength))
    return (group ^ network[index]!) >> ignoredBits === 0
  })
