import { isPlaceholder } from '@trimaran/metadata'
import type { ConfigNotice } from './notices.ts'

/**
 * Takes the placeholders that nobody has filled in out of the advertised addresses, where an empty host stands for the
 * machine's name. Clients would connect once, be told the placeholder, and fail without a word about the cause.
 */
export function dropPlaceholders(given: Map<string, string>): ConfigNotice[] {
  const notices: ConfigNotice[] = []
  const isDropped = (key: string, host: string): boolean => {
    if (!isPlaceholder(host)) return false
    const hint = "write the host that clients reach; until then they are told this machine's name"
    const fields = { key, placeholder: host, hint }
    notices.push({ level: 'warn', phrase: 'placeholder is not advertised', fields })
    return true
  }
  const [listKey, hostKey] = ['advertised.listeners', 'advertised.host.name']
  const list = given
    .get(listKey)
    ?.replaceAll(/(?<=:\/\/)[^,]*(?=:\d+\s*(?:,|$))/g, host =>
      isDropped(listKey, host) ? '' : host,
    )
  if (list !== undefined) given.set(listKey, list)
  if (isDropped(hostKey, given.get(hostKey) ?? '')) given.delete(hostKey)
  return notices
}
