/**
 * Registers a schema under a subject. Validates the request and returns a `WritePlan`: the records
 * to append to the schemas topic, and the resulting version.
 */
import { SchemaError } from '@trimaran/schema/format'
import { resetSubject } from './archive.ts'
import { findConflicts } from './compatibility.ts'
import { computeGuid, type SchemaContent, isSameContent, type SchemaVersion } from './content.ts'
import { RegistryError, usedId } from './errors.ts'
import {
  deletedIdCountMax,
  int32Max,
  storedBytesMax,
  versionBytesMax,
  versionCountMax,
} from './limits.ts'
import {
  hasSameMetadata,
  inheritMetadata,
  matchingVersions,
  metadataProperties,
  pinReferences,
  sortReferences,
  versionProperty,
} from './lookup.ts'
import { outOfMemory, stateMemoryBytes } from './memory.ts'
import type { SchemaCatalog, Submission } from './parser.ts'
import { versionKey, type WritePlan } from './records.ts'
import { effectiveConfig, effectiveMode, effectiveValidation, requireWritable } from './settings.ts'
import type { RegistryState } from './state.ts'
import { describeVersion, type VersionSelector } from './versions.ts'

export interface Registration {
  readonly subject: string
  /** Without schema text, it changes the metadata or rules of the latest version. */
  readonly content: SchemaContent
  readonly id: number | null
  /** The version that the schema must have afterwards. */
  readonly version: VersionSelector | null
  readonly isNormalized: boolean
  /** The caller confirms that an imported ID has its original schema, or that no record uses it. */
  readonly isForced: boolean
}

/** @throws RegistryError, SchemaError */
export function register(catalog: SchemaCatalog, request: Registration): WritePlan<SchemaVersion> {
  const { state } = catalog
  const { subject, id } = request
  const registration = {
    ...request,
    content: pinReferences(state, withSchemaText(state, request)),
  }
  const isImport = effectiveMode(state, subject) === 'IMPORT'
  if (isImport && id !== null) return importVersion(catalog, registration, id)
  // Registering an existing schema succeeds even in read-only mode, because producers register
  // their schema whenever they start.
  const existing = findExisting(catalog, registration)
  if (existing !== undefined) return { records: [], result: existing }
  requireWritable(state, subject)
  if (isImport)
    throw new RegistryError(
      'notPermitted',
      `Subject '${subject}' is in import mode. Set the mode to READWRITE, or send an "id" in the REST request.`,
    )
  if (id !== null)
    throw new RegistryError(
      'notPermitted',
      `Subject '${subject}' is not in import mode. Omit the id, or set the mode to IMPORT.`,
    )
  return addVersion(catalog, registration)
}

function withSchemaText(state: RegistryState, { subject, content }: Registration): SchemaContent {
  if (content.schema.trim() !== '') return content
  const latest = state.versions(subject).at(-1)
  if (latest === undefined || (content.metadata ?? content.ruleSet) === undefined)
    throw new SchemaError('the "schema" field is missing or empty')
  const { schemaType, references, schema } = latest
  return { ...content, schemaType, references, schema }
}

function findExisting(
  catalog: SchemaCatalog,
  registration: Registration,
): SchemaVersion | undefined {
  const { subject, content, id, version, isNormalized } = registration
  const live = catalog.state.versions(subject)
  const requestedVersion = version === 'latest' ? live.at(-1)?.version : version
  const candidates = live.filter(
    each => (requestedVersion ?? each.version) === each.version && (id ?? each.id) === each.id,
  )
  const inherited = inheritMetadata(content, live.at(-1))
  const configured = normalizesByDefault(catalog.state, subject) ? 'equivalent' : 'canonical'
  const comparison = isNormalized ? 'normalized' : configured
  for (const each of matchingVersions(catalog, content, candidates, comparison))
    if (hasSameMetadata(each, content) || hasSameMetadata(each, inherited)) return each
  return undefined
}

const normalizesByDefault = (state: RegistryState, subject: string): boolean =>
  effectiveConfig(state, subject)['normalize'] === true

const nextVersion = (state: RegistryState, subject: string): number =>
  (state.versions(subject, true).at(-1)?.version ?? 0) + 1

/**
 * Confluent checks Avro defaults only when it normalizes, so producers depend on schemas with
 * invalid ones. @throws SchemaError
 */
export function submitNewSchema(
  { state, parser }: SchemaCatalog,
  { subject, content, isNormalized }: Pick<Registration, 'subject' | 'content' | 'isNormalized'>,
): Submission {
  const validation = effectiveValidation(state, subject)
  const submission = parser.submit(content, validation)
  if (validation === 'strict' && (isNormalized || normalizesByDefault(state, subject)))
    submission.derive('defaults', parsed => parsed.validateDefaults?.())
  return submission
}

function addVersion(catalog: SchemaCatalog, registration: Registration): WritePlan<SchemaVersion> {
  const { state } = catalog
  const { subject, content: submitted, version: requested } = registration
  let version = nextVersion(state, subject)
  // Taking the number of a lost version would change every schema that still references it.
  while (state.referrers.first(versionKey({ subject, version })) !== undefined) version++
  if (typeof requested === 'number' && requested !== version)
    throw new SchemaError(`version ${requested} was requested, but the next version is ${version}`)
  const deleted = submitted.references.find(
    each => state.version(each.subject, each.version)?.isDeleted,
  )
  if (deleted !== undefined)
    throw new SchemaError(`it references ${describeVersion(deleted)}, which is deleted`)
  const submission = submitNewSchema(catalog, registration)
  const live = state.versions(subject)
  const conflicts = findConflicts(catalog, subject, submission, live)
  if (conflicts.length > 0)
    throw new RegistryError(
      'incompatible',
      `Schema being registered is incompatible with an earlier schema for subject "${subject}". ${conflicts.join(' ')}`,
    )
  // A client that did not ask for normalization relies on the message indexes of its own text.
  const isNormalized =
    registration.isNormalized ||
    (normalizesByDefault(state, subject) &&
      submission.derive('keepsIndexes', parsed => !parsed.messageIndexKey?.()))
  const style = isNormalized ? 'normalized' : 'canonical'
  const content = {
    ...inheritMetadata(submitted, live.at(-1)),
    schema: submission.derive(style, parsed => parsed[style]()),
    references: isNormalized ? sortReferences(submitted.references) : submitted.references,
  }
  const properties = metadataProperties(content)
  if (requested !== null || versionProperty in properties)
    content.metadata = {
      ...content.metadata,
      properties: { ...properties, [versionProperty]: String(version) },
    }
  const guid = computeGuid(content)
  // Reuse the ID of an identical schema. Besides the GUID of the text to be stored, try that of the
  // submitted text and the subject's last deleted version, because another registry may have stored
  // the same schema with different text.
  const identical =
    findSameContent(catalog, content, state.byGuid.all(guid)) ??
    findSameContent(catalog, content, [
      ...state.byGuid.all(computeGuid({ ...content, schema: submitted.schema })),
      ...state
        .versions(subject, true)
        .filter(each => each.isDeleted)
        .slice(-1),
    ])
  const id = catalog.allocatedId ?? state.highestId + 1
  const identified = identical ?? { ...content, guid, id }
  const plan = storeVersion(catalog, { ...identified, subject, version, isDeleted: false })
  return identical === undefined ? { ...plan, newId: { id, kind: 'allocated' } } : plan
}

/** Finds a version that differs from `content` at most in how its schema is printed. */
function findSameContent(
  catalog: SchemaCatalog,
  content: SchemaContent,
  versions: readonly SchemaVersion[],
): SchemaVersion | undefined {
  const candidates = versions.filter(each =>
    isSameContent({ ...content, schema: each.schema }, each),
  )
  const [first] = matchingVersions(catalog, content, candidates, 'canonical')
  return first
}

/**
 * Registers a schema with a given ID, in IMPORT mode. The text is stored unchanged, so that the
 * schema keeps its GUID.
 */
function importVersion(
  catalog: SchemaCatalog,
  registration: Registration,
  id: number,
): WritePlan<SchemaVersion> {
  const { state, parser } = catalog
  const { subject, content, version: requested } = registration
  parser.validate(content)
  // Each test on a reused test cluster may import its own schema with the same ID.
  const archived = state.version(resetSubject, id)
  const owner = state.byId.all(id).find(each => each !== archived)
  if (owner !== undefined && !findSameContent(catalog, content, [owner]))
    throw new RegistryError(
      'notPermitted',
      `ID ${id} already belongs to a different schema, ${describeVersion(owner)}. Import into an empty registry: with another ID, existing records would be decoded with the wrong schema.`,
    )
  const version =
    typeof requested === 'number'
      ? requested
      : (state.versions(subject).find(each => each.id === id)?.version ??
        nextVersion(state, subject))
  const existing = state.version(subject, version)
  if (existing !== undefined && (existing.id !== id || !state.ownsId(existing)))
    throw new RegistryError(
      'notPermitted',
      `Cannot overwrite ${describeVersion(existing)}, which has ID ${existing.id}. Delete it permanently first, or import another version.`,
    )
  if (existing?.isDeleted === false) return { records: [], result: existing }
  const identified = owner ?? { ...content, id, guid: computeGuid(content) }
  const plan = storeVersion(catalog, { ...identified, subject, version, isDeleted: false })
  if (owner !== undefined) return plan
  if (archived !== undefined)
    return { ...plan, records: [...state.tombstones(versionKey(archived)), ...plan.records] }
  const isVerified = registration.isForced || verifyDeletedId(catalog, content, id)
  return { ...plan, newId: { id, kind: isVerified ? 'verified' : 'imported' } }
}

/** Returns true if the ID had this schema. Throws if it may have been deleted with another one. */
function verifyDeletedId(
  { state, parser }: SchemaCatalog,
  content: SchemaContent,
  id: number,
): boolean {
  const guid = state.deletedIds.get(id)
  if (guid === undefined) {
    if (state.deletedIds.size < deletedIdCountMax || id > state.highestId) return false
    throw usedId(id, 'may have belonged to a schema that was permanently deleted')
  }
  const canonical = parser.submit(content, 'lenient').derive('canonical', each => each.canonical())
  if ([content.schema, canonical].some(schema => computeGuid({ ...content, schema }) === guid))
    return true
  throw usedId(id, 'belonged to a different schema, which was permanently deleted')
}

function storeVersion(
  { state, parser }: SchemaCatalog,
  version: SchemaVersion,
): WritePlan<SchemaVersion> {
  if (version.id > int32Max || version.version > int32Max)
    throw new RegistryError(
      'notPermitted',
      `The next ID or version would exceed ${int32Max}. Register the schema in IMPORT mode, with an unused ID and version.`,
    )
  const records = state.updateRecords(version)
  const sizeBytes = Buffer.byteLength(records[0]?.value ?? '')
  if (sizeBytes > versionBytesMax)
    throw new RegistryError(
      'tooLarge',
      `The schema takes ${sizeBytes} bytes when stored, and the limit is ${versionBytesMax}. Move some of its types to referenced schemas.`,
    )
  if (state.storedBytes + sizeBytes > storedBytesMax || state.versionCount >= versionCountMax)
    throw new RegistryError(
      'tooLarge',
      `The registry has reached its limit of ${storedBytesMax} bytes or ${versionCountMax} versions. Permanently delete versions that no record uses.`,
    )
  const [bytes, bytesMax] = [stateMemoryBytes(state) + 2 * sizeBytes, parser.shares.stateBytes]
  if (bytes > bytesMax)
    throw outOfMemory('The stored schemas', bytes, bytesMax, 'permanently delete unused versions')
  return { records, result: version }
}
