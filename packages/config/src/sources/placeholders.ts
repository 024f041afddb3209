import { isPlaceholder } from '@trimaran/metadata'
import type { ConfigNotice } from '../notices.ts'

/**
 * Removes unresolved placeholders from the advertised addresses; the empty host then means the
 * machine's host name. Otherwise clients would bootstrap, receive the placeholder as a broker
 * address, and fail with no indication of the cause.
 */
export function dropPlaceholders(properties: Map<string, string>): ConfigNotice[] {
  const notices: ConfigNotice[] = []
  const isDropped = (key: string, host: string): boolean => {
    if (!isPlaceholder(host)) return false
    const hint =
      "set the host that clients connect to; until then, this machine's host name is advertised"
    const fields = { key, placeholder: host, hint }
    notices.push({
      level: 'warn',
      message: 'ignoring unresolved placeholder in advertised address',
      fields,
    })
    return true
  }
  const [listKey, hostKey] = ['advertised.listeners', 'advertised.host.name']
  const list = properties
    .get(listKey)
    ?.replaceAll(/(?<=:\/\/)[^,]*(?=:\d+\s*(?:,|$))/g, host =>
      isDropped(listKey, host) ? '' : host,
    )
  if (list !== undefined) properties.set(listKey, list)
  if (isDropped(hostKey, properties.get(hostKey) ?? '')) properties.delete(hostKey)
  return notices
}
