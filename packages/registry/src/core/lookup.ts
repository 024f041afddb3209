/** Finds the version of a subject that matches a submitted schema. */
import { isDeepStrictEqual } from 'node:util'
import {
  type SchemaContent,
  isObject,
  isSameSchema,
  type JsonObject,
  type Reference,
  type SchemaVersion,
} from './content.ts'
import { RegistryError } from './errors.ts'
import { type SchemaCatalog, computeFingerprint } from './parser.ts'
import type { RegistryState } from './state.ts'
import { requireVersions } from './versions.ts'

/** Clients add this property to register an earlier schema again as the latest version. */
export const versionProperty = 'confluent:version'

export const metadataProperties = ({ metadata }: SchemaContent): JsonObject =>
  isObject(metadata?.['properties']) ? metadata['properties'] : {}

const comparableMetadata = (content: SchemaContent): JsonObject => ({
  ...content.metadata,
  properties: { ...metadataProperties(content), [versionProperty]: undefined },
})

export const hasSameMetadata = (a: SchemaContent, b: SchemaContent): boolean =>
  isDeepStrictEqual(comparableMetadata(a), comparableMetadata(b)) &&
  isDeepStrictEqual(a.ruleSet ?? {}, b.ruleSet ?? {})

export const inheritMetadata = (
  content: SchemaContent,
  previous: SchemaContent | undefined,
): SchemaContent => ({
  ...content,
  metadata: content.metadata ?? previous?.metadata,
  ruleSet: content.ruleSet ?? previous?.ruleSet,
})

/** Replaces version −1 in references with the latest version, so that their meaning is fixed. */
export function pinReferences(state: RegistryState, content: SchemaContent): SchemaContent {
  const references = content.references.map(reference => {
    if (reference.version !== -1) return reference
    return { ...reference, version: state.versions(reference.subject).at(-1)?.version ?? -1 }
  })
  return { ...content, references }
}

export const sortReferences = (references: readonly Reference[]): Reference[] =>
  references.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name))

/**
 * Yields the versions with the same schema, ignoring metadata: first those with identical text,
 * then those with equivalent text, each newest first. Comparing text is not enough, because another
 * registry may have printed the stored schema differently.
 */
export function* matchingVersions(
  { state, parser }: SchemaCatalog,
  content: SchemaContent,
  versions: readonly SchemaVersion[],
  comparison: 'canonical' | 'equivalent' | 'normalized',
): Generator<SchemaVersion> {
  const candidates = versions
    .filter(each => each.schemaType === content.schemaType && state.ownsId(each))
    .reverse()
  if (candidates.length === 0) return
  yield* candidates.filter(each => isSameSchema(each, content))
  const submittedFingerprint = parser
    .submit(content, 'lenient', candidates)
    .derive('fingerprint', computeFingerprint)
  const references = sortReferences(content.references)
  const hasSameReferences = (each: SchemaVersion): boolean =>
    isDeepStrictEqual(sortReferences(each.references), references)
  for (const each of candidates)
    if (
      hasSameReferences(each) &&
      parser.fingerprint(each)?.canonical === submittedFingerprint.canonical
    )
      yield each
  // A client that normalizes takes the message indexes from the normalized schema.
  const indexes = comparison === 'normalized' ? '' : submittedFingerprint.messageIndexes
  for (const each of candidates) {
    // Generated Avro classes inline the types that the registered schema references.
    const mayBeInlined = references.length === 0 && each.references.length > 0
    const mayMatch = mayBeInlined || (comparison !== 'canonical' && hasSameReferences(each))
    const stored = mayMatch ? parser.fingerprint(each) : null
    if (stored?.equivalent === submittedFingerprint.equivalent && stored.messageIndexes === indexes)
      yield each
  }
}

export function lookUpSchema(
  catalog: SchemaCatalog,
  subject: string,
  submitted: SchemaContent,
  {
    includesDeleted,
    isNormalized,
  }: { readonly includesDeleted: boolean; readonly isNormalized: boolean },
): SchemaVersion {
  const versions = requireVersions(catalog.state, subject, includesDeleted)
  const content = pinReferences(catalog.state, submitted)
  // Serializers send no metadata, and should still find a version that has some.
  let withMetadata: SchemaVersion | undefined
  const comparison = isNormalized ? 'normalized' : 'equivalent'
  for (const each of matchingVersions(catalog, content, versions, comparison)) {
    if (hasSameMetadata(each, content)) return each
    if (hasSameMetadata(each, inheritMetadata(content, each))) withMetadata ??= each
  }
  if (withMetadata !== undefined) return withMetadata
  // Parse the schema, so that an invalid one is reported as invalid rather than as not found.
  catalog.parser.validate(content)
  throw new RegistryError('schemaNotFound', 'Schema not found')
}
