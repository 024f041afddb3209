export const perIpKey = 'max.connections.per.ip'
export const perIpOverridesKey = 'max.connections.per.ip.overrides'

/** Parses `host:count,…`. A host is a name or an address; one of IPv6 may be in brackets. Null if it is no such list. */
export function parseHostCounts(text: string): ReadonlyMap<string, number> | null {
  const counts = new Map<string, number>()
  for (const item of text.split(',')) {
    if (item.trim() === '') continue
    const parts =
      /^\s*(?:\[(?<v6>[\w:.%]+)\]|(?<host>[\w:.%-]+))\s*:\s*(?<count>\d{1,10})\s*$/.exec(
        item,
      )?.groups
    if (parts === undefined) return null
    counts.set(parts['v6'] ?? parts['host'] ?? '', Number(parts['count']))
  }
  return counts
}

/** Only these two limits can be set for one listener, as in Kafka. */
export const isListenerConnectionLimit = (key: string): boolean =>
  /^listener\.name\.[^A-Z]+\.max\.connection(?:s|\.creation\.rate)$/.test(key)

/**
 * Says what is wrong with changing a limit on connections while brokers run, or returns null. `values` are those of the
 * resource afterwards. A limit that lets no client in could never be taken back.
 */
export function connectionLimitProblem(
  key: string,
  values: ReadonlyMap<string, string>,
): string | null {
  const isZero = (name: string): boolean => Number(values.get(name)) === 0
  if (key === 'max.connections' || key === 'max.connection.creation.rate')
    return isZero(key)
      ? `${key}=0 would lock out every client, also the one that takes it back`
      : null
  if (key === perIpKey || key === perIpOverridesKey) {
    const overrides = parseHostCounts(values.get(perIpOverridesKey) ?? '')
    return isZero(perIpKey) && ![...(overrides?.values() ?? [])].some(count => count > 0)
      ? `${perIpKey} can be set to zero only if ${perIpOverridesKey} lets a host in`
      : null
  }
  const isOfListener = /^listener\.name\..+\.max\.connection/.test(key) && values.has(key)
  return isOfListener && !isListenerConnectionLimit(key)
    ? `${key} would limit nothing: a listener, named in lower case, has max.connections and max.connection.creation.rate`
    : null
}
