import { ConfigProviders, isProviderKey } from '@trimaran/security/config-providers'
import { ClientError } from '../errors.ts'

/** Resolves the config provider references of the selected keys. Throws ClientError. */
export function resolveClientProperties(
  properties: ReadonlyMap<string, string>,
  isSelected: (key: string) => boolean,
  { isStrict = false, environment = process.env } = {},
): Map<string, string> {
  const providers = new ConfigProviders(properties, environment)
  const resolved = new Map(properties)
  try {
    for (const [key, text] of properties) {
      // JavaScript callers may pass values that are not strings.
      if (isSelected(key) && !isProviderKey(key) && typeof text === 'string')
        resolved.set(key, providers.resolve(key, text, { isStrict }))
    }
  } catch (error) {
    throw new ClientError((error as Error).message, { kind: 'badOption' })
  }
  return resolved
}
