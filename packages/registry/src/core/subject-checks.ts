/** Decides whether a schema is registered under the subject that a topic's records must use. */
import type { SchemaQuery } from '@trimaran/protocol/schema-references'
import { SchemaError } from '@trimaran/schema/format'
import type { SchemaVersion } from './content.ts'
import type { SchemaCatalog, SchemaParser } from './parser.ts'
import type { RegistryState } from './state.ts'

/** Remembers rejections too, so that a producer cannot make the registry parse a schema again. */
const namedAfterRecord = new WeakMap<SchemaVersion, readonly string[]>()

/** Returns the schema's record names with which the version's subject ends. */
function matchingRecordNames(parser: SchemaParser, version: SchemaVersion): readonly string[] {
  return namedAfterRecord.getOrInsertComputed(version, () => {
    parser.startRequest(new Map())
    try {
      const names = parser.parseStored(version).recordNames()
      return names.filter(name => version.subject.endsWith(name))
    } catch (error) {
      // Another registry may have stored a schema that this one cannot parse. It has no name.
      if (error instanceof SchemaError) return []
      throw error
    }
  })
}

function versionsOf(state: RegistryState, id: SchemaQuery['id']): SchemaVersion[] {
  // Consumers resolve an ID that several schemas share to only one of them.
  if (typeof id === 'number') return state.byId.all(id).filter(each => state.ownsId(each))
  return [...state.byGuid.all(id), ...state.byOriginalGuid.all(id)]
}

/** A soft-deleted version counts, because consumers can still resolve its ID. */
export function isRegisteredUnderSubject(
  { state, parser, lostStates = [] }: SchemaCatalog,
  { id, subject, addsRecordName }: SchemaQuery,
): boolean {
  const hasSubject = (version: SchemaVersion): boolean =>
    addsRecordName
      ? version.subject.startsWith(subject) &&
        matchingRecordNames(parser, version).includes(version.subject.slice(subject.length))
      : version.subject === subject
  return [state, ...lostStates].some(each => versionsOf(each, id).some(hasSubject))
}
