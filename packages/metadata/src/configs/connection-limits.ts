const perIpKey = 'max.connections.per.ip'
const perIpOverridesKey = 'max.connections.per.ip.overrides'

/**
 * Parses `host:count,…`, or returns null if it is malformed. A host is a name or an address; IPv6
 * addresses may be in brackets.
 */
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
 * Validates a dynamic change to a connection limit, and returns an error message or null. `values`
 * are the resource's configs after the change. A limit that blocks all clients is rejected, because
 * it could never be reverted.
 */
export function connectionLimitProblem(
  key: string,
  values: ReadonlyMap<string, string>,
): string | null {
  const isZero = (name: string): boolean => Number(values.get(name)) === 0
  if (key === 'max.connections' || key === 'max.connection.creation.rate')
    return isZero(key)
      ? `${key}=0 would lock out every client, including the one needed to revert it`
      : null
  if (key === perIpKey || key === perIpOverridesKey) {
    const overrides = parseHostCounts(values.get(perIpOverridesKey) ?? '')
    return isZero(perIpKey) && ![...(overrides?.values() ?? [])].some(count => count > 0)
      ? `${perIpKey} can be set to zero only if ${perIpOverridesKey} allows at least one host`
      : null
  }
  const isPerListener = /^listener\.name\..+\.max\.connection/.test(key) && values.has(key)
  return isPerListener && !isListenerConnectionLimit(key)
    ? `${key} would have no effect: listener names must be lower case, and only max.connections and max.connection.creation.rate can be set per listener`
    : null
}
