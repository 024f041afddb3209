import { parseProperties, propertyEntries } from '@trimaran/security/properties-file'
import { badConfig } from '../notices.ts'

export { parseProperties }

/** Like `parseProperties`, but throws BAD_CONFIG if a duplicate key would drop a DENY rule. */
export function parseServerProperties(text: string): Map<string, string> {
  const properties = parseProperties(text, 'the configuration file')
  for (const [key, value] of propertyEntries(text)) {
    if (key === 'initial.acls' && /\bdeny\b/i.test(value) && value.trim() !== properties.get(key)) {
      throw badConfig(
        'initial.acls is set more than once, which would drop a DENY rule; ' +
          'set it once, and separate the rules with semicolons',
      )
    }
  }
  return properties
}
