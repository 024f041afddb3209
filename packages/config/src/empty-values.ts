import { parseConfigValue, settingDef } from '@trimaran/metadata'
import { kindOfKey } from './known-keys.ts'
import type { ConfigNotice } from './notices.ts'

/** The type of these keys allows an empty value, but a node cannot run with one. */
const needValues: ReadonlySet<string> = new Set([
  'listener.security.protocol.map',
  'listeners',
  'log.format',
  'log.level',
  'metadata.log.dir',
])
/** A node never falls back to `./data` by itself, since it would not find its records there. */
const directoryKeys: ReadonlySet<string> = new Set(['log.dir', 'log.dirs'])

/**
 * An empty value is a value, as in Kafka: the empty list or text. Kafka refuses it where it is none, but compose files
 * write `${NAME:-}`. So such a key is taken out of `given`, and named in a warning. The same holds for a key that has one
 * of the image's `defaults`.
 */
export function settleEmptyValues(
  given: Map<string, string>,
  defaults: Readonly<Record<string, string>>,
): ConfigNotice[] {
  const keys: string[] = []
  for (const [key, text] of given) {
    if (text.trim() !== '') continue
    given.set(key, '')
    if (!isUnusable(key, defaults)) continue
    given.delete(key)
    keys.push(key)
  }
  const notices: ConfigNotice[] = []
  if (keys.length > 0) {
    const phrase = 'configuration keys that cannot be empty have their defaults'
    notices.push({ level: 'warn', phrase, fields: { keys } })
  }
  // Earlier releases read this as `delete`, and a disk that fills should not be the first sign of the change.
  if (given.get('log.cleanup.policy') === '') {
    notices.push({
      level: 'warn',
      phrase: 'log.cleanup.policy is empty: records are kept for ever, whatever the retention',
      fields: { hint: 'remove the key, or set it to delete, to have old records deleted' },
    })
  }
  return notices
}

function isUnusable(key: string, defaults: Readonly<Record<string, string>>): boolean {
  if (directoryKeys.has(key)) return 'log.dirs' in defaults
  if (key in defaults || needValues.has(key) || key === 'cluster.id') return true
  const def = settingDef(key)
  return def === undefined ? kindOfKey(key) === 'known' : !parseConfigValue(def, '').ok
}
