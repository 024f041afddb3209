/** The host of an ACL: an IP address, or a subnet in CIDR notation. */

const ipv4 = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/

export function isIpAddress(text: string): boolean {
  if (!text.includes(':')) return ipv4.test(text)
  const last = text.slice(text.lastIndexOf(':') + 1)
  // An IPv4 address at the end stands for two groups.
  const halves = (ipv4.test(last) ? `${text.slice(0, -last.length)}0:0` : text).split('::')
  const groups = halves.flatMap(half => (half === '' ? [] : half.split(':')))
  if (halves.length > 2 || !groups.every(group => /^[\da-f]{1,4}$/i.test(group))) return false
  return halves.length === 2 ? groups.length < 8 : groups.length === 8
}

/**
 * Formats an address as Java does, which is the form used in Kafka's ACLs: IPv4-mapped addresses as
 * IPv4, and IPv6 with all eight groups. Node formats `0:0:0:0:0:0:0:1` as `::1`, and a DENY must
 * match either form.
 */
export function canonicalHost(host: string): string {
  if (!host.includes(':')) return host
  if (host.includes('.')) return host.replace(/^::ffff:/i, '')
  const [head = [], tail = []] = host
    .replace(/%.*/, '')
    .split('::')
    .map(part => (part === '' ? [] : part.split(':')))
  const zeros = Array.from({ length: Math.max(0, 8 - head.length - tail.length) }, () => '0')
  return [...head, ...zeros, ...tail]
    .map(group => group.replace(/^0+(?=.)/, '').toLowerCase())
    .join(':')
}

export interface Subnet {
  /** Four groups of 8 bits for IPv4, or eight groups of 16 bits for IPv6. */
  readonly groups: readonly number[]
  readonly prefixBits: number
}

const groupsOf = (host: string): number[] =>
  host.includes(':')
    ? host.split(':').map(group => Number.parseInt(group, 16))
    : host.split('.').map(Number)

/** Returns null unless the text is a valid subnet. Address bits after the prefix are ignored. */
export function parseSubnet(text: string): Subnet | null {
  const [, address = '', prefix] = /^([\d.]+|[\da-f:]+)\/(\d{1,3})$/i.exec(text) ?? []
  if (!isIpAddress(address)) return null
  const host = canonicalHost(address)
  // An IPv4-mapped subnet would match no client, because those addresses are treated as IPv4.
  if (host.startsWith('0:0:0:0:0:ffff:')) return null
  const prefixBits = Number(prefix)
  return prefixBits <= (host.includes(':') ? 128 : 32)
    ? { groups: groupsOf(host), prefixBits }
    : null
}

/** `host` must be canonical. It never matches a subnet of the other address family. */
export function isInSubnet(host: string, { groups, prefixBits }: Subnet): boolean {
  const hostGroups = groupsOf(host)
  if (hostGroups.length !== groups.length || hostGroups.some(Number.isNaN)) return false
  const groupBits = groups.length === 4 ? 8 : 16
  return groups.every((group, index) => {
    const ignoredBits = Math.min(groupBits, Math.max(0, (index + 1) * groupBits - prefixBits))
    return (group ^ hostGroups[index]!) >> ignoredBits === 0
  })
}
