import { type ParsedSchema, SchemaError } from '@trimaran/schema/format'
import type { SchemaVersion } from './content.ts'
import type { SchemaCatalog, Submission } from './parser.ts'
import { effectiveConfig } from './settings.ts'

const messagesMax = 10
const howToSkipCheck = 'use a new subject, or set the compatibility level of this subject to NONE'

/**
 * Checks a schema against `versions` (oldest first) at the subject's compatibility level. Returns
 * messages about its conflicts with the newest incompatible version, or none if it is compatible.
 */
export function findConflicts(
  { state, parser }: SchemaCatalog,
  subject: string,
  submission: Submission,
  versions: readonly SchemaVersion[],
): string[] {
  const { compatibilityLevel: level, compatibilityPolicy } = effectiveConfig(state, subject)
  submission.derive('valid', () => true)
  if (level === 'NONE') return []
  const isLenient = compatibilityPolicy === 'LENIENT'
  const directions = (['backward', 'forward'] as const).filter(
    direction => level.startsWith('FULL') || level.startsWith(direction.toUpperCase()),
  )
  const compareWith = (parsed: ParsedSchema, old: SchemaVersion): string[] => {
    const conflict = `Not ${level} compatible with version ${old.version}`
    if (old.schemaType !== parsed.type)
      return [
        `${conflict}: the schema type changed from ${old.schemaType} to ${parsed.type}. Fix: ${howToSkipCheck}.`,
      ]
    try {
      const oldSchema = parser.parseStored(old)
      return directions
        .flatMap(direction => parsed.incompatibilities(oldSchema, { direction, isLenient }))
        .map(({ path, problem, fix }) => `${conflict} at ${path}: ${problem}. Fix: ${fix}.`)
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      return [
        `Cannot compare with version ${old.version}: ${error.message}. Fix: ${howToSkipCheck}.`,
      ]
    }
  }
  for (const old of level.endsWith('_TRANSITIVE') ? versions.toReversed() : versions.slice(-1)) {
    const name = ['conflicts', level, isLenient, old.version, old.id, old.guid].join()
    const messages = submission.derive(name, parsed => [...new Set(compareWith(parsed, old))])
    if (messages.length > messagesMax)
      return [...messages.slice(0, messagesMax), 'Further conflicts are not shown.']
    if (messages.length > 0) return messages
  }
  return []
}
