import { ClusterError } from '@trimaran/common'

export interface Setting {
  /** The key as the user wrote it, for messages. */
  readonly key: string
  readonly value: string
}

/** Looks a key up, such as `ssl.keystore.location`. An empty value is a value. */
export type Settings = (key: string) => Setting | undefined

/** The first of the listeners that has a key wins, and after them the key without a prefix. A client has no listener. */
export function settingsOf(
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

/** Returns undefined for a setting whose value is empty, as compose files write `${NAME:-}`. */
export const filled = (setting: Setting | undefined): Setting | undefined =>
  setting?.value.trim() === '' ? undefined : setting

export const badSetting = ({ key }: Pick<Setting, 'key'>, text: string): ClusterError =>
  new ClusterError('BAD_CONFIG', `${key}: ${text}`)
