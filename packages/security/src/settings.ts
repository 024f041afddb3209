/** Looks up security configs, which a listener can override with `listener.name.<name>.<key>`. */
import { ClusterError } from '@trimaran/common'

export interface Setting {
  /** The key as the user wrote it, for messages. */
  readonly key: string
  readonly value: string
}

/** Looks up a key, such as `ssl.keystore.location`. An empty value counts as set. */
export type Settings = (key: string) => Setting | undefined

/**
 * Looks keys up with each listener's prefix in order, and then without a prefix. Clients pass no
 * listener.
 */
export function createSettingsLookup(
  properties: ReadonlyMap<string, string>,
  ...listenerNames: readonly string[]
): Settings {
  const prefixes = [...listenerNames.map(name => `listener.name.${name.toLowerCase()}.`), '']
  return name => {
    for (const prefix of prefixes) {
      const value = properties.get(prefix + name)
      if (value !== undefined) return { key: prefix + name, value }
    }
    return undefined
  }
}

/**
 * Returns the setting, or undefined if it is missing or blank. A blank value counts as unset,
 * because compose files often contain `${NAME:-}`.
 */
export const nonBlank = (setting: Setting | undefined): Setting | undefined =>
  setting?.value.trim() === '' ? undefined : setting

export const configError = ({ key }: Pick<Setting, 'key'>, text: string): ClusterError =>
  new ClusterError('BAD_CONFIG', `${key}: ${text}`)
