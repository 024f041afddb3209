/** Confluent's REST API. A handler returns the response as a JSON value, or as the body's text. */
import { SchemaError, schemaTypes } from '@trimaran/schema/format'
import { isArchiveSubject, resetSubject } from '../core/archive.ts'
import { findConflicts } from '../core/compatibility.ts'
import { contentJson, type JsonObject, type SchemaVersion } from '../core/content.ts'
import { deleteSubject, deleteVersion } from '../core/deletes.ts'
import { invalidSchema, RegistryError } from '../core/errors.ts'
import { lookUpSchema, metadataProperties, pinReferences } from '../core/lookup.ts'
import type { SchemaCatalog } from '../core/parser.ts'
import { type WritePlan, versionKey } from '../core/records.ts'
import { register, submitNewSchema } from '../core/register.ts'
import {
  deleteConfig,
  deleteMode,
  effectiveConfig,
  effectiveMode,
  updateConfig,
  updateMode,
} from '../core/settings.ts'
import type { RegistryState } from '../core/state.ts'
import { describeVersion, requireVersions, selectVersion } from '../core/versions.ts'
import { responseBytesMax, responseTooLargeMessage } from '../exchange.ts'
import { readConfigChanges, readContent, readMode, readRegistration } from './bodies.ts'
import { type RequestInput, requireValidSubject, withoutContext } from './input.ts'

export type Handler<T = unknown> = (catalog: SchemaCatalog, input: RequestInput) => T

export type Route =
  /** A successful response never changes, so it is served from memory even without a leader. */
  | { readonly kind: 'immutable'; readonly handle: Handler }
  /**
   * Runs after the registry has read the schemas topic to its end. If that stalls and `isStable`
   * holds, it is served from memory.
   */
  | { readonly kind: 'read'; readonly handle: Handler; readonly isStable?: Handler<boolean> }
  | { readonly kind: 'acceptLoss' }
  | { readonly kind: 'write'; readonly handle: Handler<WritePlan<unknown>> }

const immutable = (handle: Handler): Route => ({ kind: 'immutable', handle })
const read = (handle: Handler): Route => ({ kind: 'read', handle })
const write = (handle: Handler<WritePlan<unknown>>): Route => ({ kind: 'write', handle })

/** Confluent's default page size for `GET /schemas`. */
const schemasPerPage = 1000

/** Clients send `format=serialized` for every schema type, so an unknown format is not an error. */
function schemaText(
  { parser }: SchemaCatalog,
  input: RequestInput,
  version: SchemaVersion,
): string {
  const format = input.query.get('format')?.toLowerCase()
  return (format ? parser.parseStored(version).formatted(format) : null) ?? version.schema
}

const schemaJson = (
  catalog: SchemaCatalog,
  input: RequestInput,
  version: SchemaVersion,
): JsonObject => ({
  guid: version.guid,
  ...contentJson(version),
  schema: schemaText(catalog, input, version),
})

function versionJson(
  catalog: SchemaCatalog,
  input: RequestInput,
  found: SchemaVersion,
): JsonObject {
  const { subject, version, id, isDeleted } = found
  return {
    subject,
    version,
    id,
    ...schemaJson(catalog, input, found),
    deleted: isDeleted || undefined,
  }
}

/** Combines a function that finds a version with one that formats it. */
const findAndFormat =
  (
    find: Handler<SchemaVersion>,
    format: (catalog: SchemaCatalog, input: RequestInput, version: SchemaVersion) => unknown,
  ): Handler =>
  (catalog, input) =>
    format(catalog, input, find(catalog, input))

const includesDeleted = (input: RequestInput): boolean =>
  input.flag('deleted') || input.flag('deletedOnly')
const unique = <T>(items: readonly T[]): T[] => [...new Set(items)]

function requireSchema(version: SchemaVersion | undefined, name: string): SchemaVersion {
  if (version === undefined) throw new RegistryError('schemaNotFound', `Schema ${name} not found`)
  return version
}

const findInAnyState = (
  { state, lostStates = [] }: SchemaCatalog,
  find: (state: RegistryState) => SchemaVersion | undefined,
): SchemaVersion | undefined => find(state) ?? lostStates.map(find).find(Boolean)

const findById: Handler<SchemaVersion> = (catalog, input) => {
  // Called only to reject a subject that names a context, in which the ID would mean another
  // schema.
  withoutContext(input.query.get('subject') ?? '')
  const id = input.parameter('id')
  return requireSchema(
    /^\d+$/.test(id) ? findInAnyState(catalog, state => state.byId.first(Number(id))) : undefined,
    id,
  )
}

const getSchemaById: Handler = (catalog, input) => {
  const found = findById(catalog, input)
  const subject = input.query.get('subject')
  const subjectVersion = catalog.state
    .versions(subject ?? '', true)
    .find(each => each.id === found.id)
  return {
    subject: subjectVersion?.subject,
    version: subjectVersion?.version,
    ...schemaJson(catalog, input, found),
  }
}

const findByGuid: Handler<SchemaVersion> = (catalog, input) => {
  const guid = input.parameter('guid')
  const key = guid.toLowerCase()
  // A GUID does not cover the content of references, so the most recent use of it wins.
  const found = findInAnyState(
    catalog,
    state => state.byGuid.first(key) ?? state.byOriginalGuid.all(key).at(-1),
  )
  return requireSchema(found, guid)
}

const getSchemaByGuid: Handler = (catalog, input) => ({
  ...schemaJson(catalog, input, findByGuid(catalog, input)),
  guid: input.parameter('guid').toLowerCase(),
})

/** Consumers need such a version to decode records, and it cannot be deleted while referenced. */
const isReferenced: Handler<boolean> = ({ state }, { subject, version }) =>
  version !== 'latest' && state.referrers.first(versionKey({ subject, version })) !== undefined

const findByVersion: Handler<SchemaVersion> = ({ state }, input) => {
  const { subject, version } = input
  const mayBeDeleted = includesDeleted(input) || isArchiveSubject(subject)
  const found = selectVersion(requireVersions(state, subject, mayBeDeleted), version)
  // Fail if the latest version's ID resolves to a different schema, because producers would write
  // that ID into records. A request by version number still succeeds: schema references use it, and
  // ignore the ID.
  if (version === 'latest' && !state.ownsId(found))
    throw new RegistryError(
      'storeFailed',
      `ID ${found.id} of ${describeVersion(found)} belongs to a different schema, because two registries assigned it. Register that version again to get a new ID.`,
    )
  return found
}

const findByContent: Handler<SchemaVersion> = (catalog, input) =>
  lookUpSchema(catalog, input.subject, readContent(input.json()), {
    includesDeleted: includesDeleted(input),
    isNormalized: input.flag('normalize'),
  })

const findByMetadata: Handler<SchemaVersion> = ({ state }, input) => {
  const values = input.query.getAll('value')
  const found = requireVersions(state, input.subject, includesDeleted(input)).findLast(each =>
    input.query
      .getAll('key')
      .every((key, index) => metadataProperties(each)[key] === values[index]),
  )
  return requireSchema(found, 'with this metadata')
}

const versionsWithId: Handler<SchemaVersion[]> = (catalog, input) =>
  catalog.state.byId
    .all(findById(catalog, input).id)
    .filter(each => includesDeleted(input) || !each.isDeleted)

const listSubjects: Handler<string[]> = ({ state }, input) => {
  const prefix = withoutContext(input.query.get('subjectPrefix') ?? '')
  const subjects = state
    .subjects()
    .filter(subject => subject.startsWith(prefix) && subject !== resetSubject)
  const isLive = (subject: string): boolean => state.versions(subject).length > 0
  if (input.flag('deletedOnly')) return subjects.filter(subject => !isLive(subject))
  return input.flag('deleted') ? subjects : subjects.filter(isLive)
}

const listVersions: Handler = ({ state }, input) => {
  const versions = requireVersions(state, input.subject, includesDeleted(input))
    .filter(each => each.isDeleted || !input.flag('deletedOnly'))
    .map(each => (each.isDeleted && input.flag('deletedAsNegative') ? -each.version : each.version))
  return input.page(versions)
}

const listSchemas: Handler = (catalog, input) => {
  const versions = listSubjects(catalog, input).flatMap(subject =>
    catalog.state
      .versions(subject, includesDeleted(input))
      .slice(input.flag('latestOnly') ? -1 : 0),
  )
  const page = input.page(versions, schemasPerPage)
  // Check the size before building the response, because one huge string could exhaust the heap.
  if (page.reduce((sum, each) => sum + catalog.state.recordBytes(each), 0) > responseBytesMax)
    throw new RegistryError('tooLarge', responseTooLargeMessage)
  return page.map(each => versionJson(catalog, input, each))
}

const listReferrers: Handler = ({ state }, input) => {
  const target = selectVersion(requireVersions(state, input.subject, true), input.version)
  const referrers = state.referrers.all(versionKey(target)).filter(each => !each.isDeleted)
  return input.page(unique(referrers.map(each => each.id)).sort((a, b) => a - b))
}

const registerSchema: Handler<WritePlan<unknown>> = (catalog, input) => {
  const { result, ...plan } = register(catalog, readRegistration(input))
  const { id, version } = result
  // Formatting can parse the schema, which must not be repeated after each write conflict.
  const toJSON = () => ({ id, version, ...schemaJson(catalog, input, result) })
  return { ...plan, result: { toJSON } }
}

const checkCompatibility: Handler = (catalog, input) => {
  let versions = catalog.state.versions(input.subject)
  if (input.parameter('version') !== '')
    versions =
      input.version === 'latest' ? versions.slice(-1) : [selectVersion(versions, input.version)]
  const content = pinReferences(catalog.state, readContent(input.json()))
  let messages
  try {
    const isNormalized = input.flag('normalize')
    const submission = submitNewSchema(catalog, { subject: input.subject, content, isNormalized })
    messages = findConflicts(catalog, input.subject, submission, versions)
  } catch (error) {
    if (!(error instanceof SchemaError) || !input.flag('verbose')) throw error
    messages = [invalidSchema(error).message]
  }
  return {
    is_compatible: messages.length === 0,
    messages: input.flag('verbose') ? messages : undefined,
  }
}

const getConfig: Handler = ({ state }, input) => {
  const { scope } = input
  if (scope === null || state.configs.has(scope) || input.flag('defaultToGlobal'))
    return effectiveConfig(state, scope)
  throw new RegistryError(
    'configNotFound',
    `Subject '${scope}' does not have subject-level compatibility configured`,
  )
}

const getMode: Handler = ({ state }, input) => {
  const { scope } = input
  if (scope === null || state.modes.has(scope) || input.flag('defaultToGlobal'))
    return { mode: effectiveMode(state, scope) }
  throw new RegistryError(
    'modeNotFound',
    `Subject '${scope}' does not have subject-level mode configured`,
  )
}

/** `:name` is a path parameter, and `:name?` an optional one. */
export const routes: Readonly<Record<string, Route>> = {
  'GET /': immutable(() => ({})),
  'GET /contexts': immutable(() => ['.']),
  // Serializers ask for a topic's associated subjects before they fall back to the topic name.
  'GET /associations/resources/:namespace/:name?': immutable(() => []),

  'GET /schemas': read(listSchemas),
  'DELETE /schemas/lost': { kind: 'acceptLoss' },
  'GET /schemas/types': immutable(() => schemaTypes),
  'GET /schemas/ids/:id': immutable(getSchemaById),
  'GET /schemas/ids/:id/schema': immutable(findAndFormat(findById, schemaText)),
  'GET /schemas/ids/:id/subjects': read((catalog, input) =>
    input.page(unique(versionsWithId(catalog, input).map(each => each.subject))),
  ),
  'GET /schemas/ids/:id/versions': read((catalog, input) =>
    input.page(
      versionsWithId(catalog, input).map(({ subject, version }) => ({ subject, version })),
    ),
  ),
  'GET /schemas/guids/:guid': immutable(getSchemaByGuid),
  'GET /schemas/guids/:guid/ids': read((catalog, input) => [
    { context: '.', id: findByGuid(catalog, input).id },
  ]),

  'GET /subjects': read((catalog, input) => input.page(listSubjects(catalog, input))),
  'POST /subjects/:subject': read(findAndFormat(findByContent, versionJson)),
  'DELETE /subjects/:subject': write(({ state }, input) =>
    deleteSubject(state, input.subject, input.flag('permanent')),
  ),
  'GET /subjects/:subject/metadata': read(findAndFormat(findByMetadata, versionJson)),
  'GET /subjects/:subject/versions': read(listVersions),
  'POST /subjects/:subject/versions': write(registerSchema),
  'GET /subjects/:subject/versions/:version': {
    kind: 'read',
    handle: findAndFormat(findByVersion, versionJson),
    isStable: isReferenced,
  },
  'DELETE /subjects/:subject/versions/:version': write(({ state }, input) =>
    deleteVersion(state, input.subject, input.version, input.flag('permanent')),
  ),
  'GET /subjects/:subject/versions/:version/schema': {
    kind: 'read',
    handle: findAndFormat(findByVersion, schemaText),
    isStable: isReferenced,
  },
  'GET /subjects/:subject/versions/:version/referencedby': read(listReferrers),
  'POST /compatibility/subjects/:subject/versions/:version?': read(checkCompatibility),

  'GET /config/:subject?': read(getConfig),
  'PUT /config/:subject?': write(({ state }, input) =>
    updateConfig(state, requireValidSubject(input.scope), readConfigChanges(input.json())),
  ),
  'DELETE /config/:subject?': write(({ state }, input) => deleteConfig(state, input.scope)),
  'GET /mode/:subject?': read(getMode),
  'PUT /mode/:subject?': write(({ state }, input) =>
    updateMode(
      state,
      requireValidSubject(input.scope),
      readMode(input.json()),
      input.flag('force'),
    ),
  ),
  'DELETE /mode/:subject?': write(({ state }, input) => deleteMode(state, input.scope)),
}
