import { parseConfigValue, settingDef } from '@trimaran/metadata'
import { kindOfKey } from '../keys/known-keys.ts'
import type { ConfigNotice } from '../notices.ts'

/** The type of these keys allows an empty value, but a node cannot run with one. */
const keysRequiringValue: ReadonlySet<string> = new Set([
  'listener.security.protocol.map',
  'listeners',
  'log.format',
  'log.level',
  'metadata.log.dir',
])
/**
 * The data directory keys. An empty value falls back only to the container image's default, and is
 * otherwise an error: with `./data` the node would start without its existing records.
 */
const directoryKeys: ReadonlySet<string> = new Set(['log.dir', 'log.dirs'])

/**
 * As in Kafka, an empty value means the empty list or string. Kafka rejects it for other types, but
 * compose files often contain `${NAME:-}`. Such a key is therefore removed from `properties` with a
 * warning, as is an empty key for which the container image has a value in `defaults`.
 */
export function dropInvalidEmptyValues(
  properties: Map<string, string>,
  defaults: Readonly<Record<string, string>>,
): ConfigNotice[] {
  const keys: string[] = []
  for (const [key, text] of properties) {
    // Scripts that join paths often leave a trailing comma. An empty entry elsewhere is an error,
    // because it may be an unset variable.
    if (directoryKeys.has(key)) properties.set(key, text.replace(/(?<=[^,\s])\s*,[,\s]*$/, ''))
    if (text.trim() !== '') continue
    properties.set(key, '')
    if (!isEmptyInvalid(key, defaults)) continue
    properties.delete(key)
    keys.push(key)
  }
  const notices: ConfigNotice[] = []
  if (keys.length > 0) {
    const message = 'configuration keys cannot be empty; using their defaults'
    notices.push({ level: 'warn', message, fields: { keys } })
  }
  // An empty policy is valid, but is often an unset template variable, and lets the disk fill up.
  if (properties.get('log.cleanup.policy') === '') {
    notices.push({
      level: 'warn',
      message:
        'log.cleanup.policy is empty: records are kept forever, regardless of retention settings',
      fields: { hint: 'to delete old records, remove the key or set it to delete' },
    })
  }
  return notices
}

function isEmptyInvalid(key: string, defaults: Readonly<Record<string, string>>): boolean {
  if (directoryKeys.has(key)) return 'log.dirs' in defaults
  if (key in defaults || keysRequiringValue.has(key) || key === 'cluster.id') return true
  const def = settingDef(key)
  return def === undefined ? kindOfKey(key) === 'known' : !parseConfigValue(def, '').ok
}
