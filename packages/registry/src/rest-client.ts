/** A client for any registry with Confluent's REST API. Responses are validated before use. */
import { formatBytes } from '@trimaran/common/format'
import { schemaTypes, type SchemaSource, type SchemaType } from '@trimaran/schema/format'
import type { RegistryResponse } from './exchange.ts'
import { RegistryClientError, type RegistryTransport } from './rest-transport.ts'

export {
  httpTransport,
  parseRegistryUrl,
  RegistryClientError,
  type HttpTransportOptions,
  type RegistryTransport,
} from './rest-transport.ts'

export type Version = number | 'latest'

/** Identifies a schema by ID, GUID or subject. `name` is the value of that identifier. */
export interface SchemaName {
  readonly by: 'id' | 'guid' | 'subject'
  readonly name: string
  /** The version of a subject, which defaults to the latest. */
  readonly version?: Version
}

export interface SchemaReference {
  readonly name: string
  readonly subject: string
  readonly version: number
}

export interface SchemaContent {
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references: readonly SchemaReference[]
}

/** The fields that a registry omits, which depend on its release and on the route, are null. */
export interface RegisteredSchema extends SchemaContent {
  readonly subject: string | null
  readonly version: number | null
  readonly id: number | null
  readonly guid: string | null
}

export interface LoadedSchema extends RegisteredSchema {
  /** The input of `parseSchema`, with all transitive references. */
  readonly source: SchemaSource
}

export interface ExportedVersion {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly content: SchemaContent & { readonly metadata?: unknown; readonly ruleSet?: unknown }
}

interface ReadOptions {
  /** Includes soft-deleted subjects and versions. */
  readonly deleted?: boolean
  readonly signal?: AbortSignal | undefined
}

interface LoadOptions extends ReadOptions {
  readonly referencesMax?: number
}

const settings = {
  compatibility: { path: '/config', responseField: 'compatibilityLevel' },
  mode: { path: '/mode', responseField: 'mode' },
} as const
export type Setting = keyof typeof settings

/** The most that the built-in registry accepts. */
const defaultReferencesMax = 1000
/** Bounds the memory for one schema, whose references could otherwise have 1 MB each. */
const referencedCharactersMax = 64_000_000

/** Every method rejects with `RegistryClientError` if the request fails. */
export class RegistryClient {
  readonly #transport: RegistryTransport

  constructor(transport: RegistryTransport) {
    this.#transport = transport
  }

  async subjects({ deleted }: ReadOptions = {}): Promise<string[]> {
    return listOf(await this.#request('GET', `/subjects${query({ deleted })}`), isString)
  }

  async versions(subject: string, { deleted }: ReadOptions = {}): Promise<number[]> {
    const url = `${subjectPath(subject)}/versions${query({ deleted })}`
    return listOf(await this.#request('GET', url), isInteger)
  }

  /** Returns the subjects under which a schema ID is registered. */
  async subjectsOf(id: string): Promise<string[]> {
    return listOf(await this.#request('GET', `/schemas/ids/${segment(id)}/subjects`), isString)
  }

  /** Returns null if the registry lacks the schema. Older registries have no route for GUIDs. */
  async schema(name: SchemaName, options: ReadOptions = {}): Promise<RegisteredSchema | null> {
    return this.#fetchSchema(name, options).catch((error: unknown) =>
      name.by === 'guid' && error instanceof RegistryClientError && error.status === 404
        ? null
        : nullIfNotFound(error),
    )
  }

  async #fetchSchema(name: SchemaName, options: ReadOptions): Promise<RegisteredSchema> {
    const url =
      name.by === 'subject'
        ? versionPath(name.name, name.version ?? 'latest') + query({ deleted: options.deleted })
        : `/schemas/${name.by}s/${segment(name.name)}`
    const response = await this.#transport({ method: 'GET', url, body: '' }, options.signal)
    const schema = toSchema(parseResponse(response))
    return name.by === 'id' ? { ...schema, id: Number(name.name) } : schema
  }

  /**
   * Fetches a schema and its references. `signal` applies to all the requests. Returns null only if
   * the registry reports the schema as missing, so that a wrong URL cannot cause skipped records.
   */
  async load(name: SchemaName, options: LoadOptions = {}): Promise<LoadedSchema | null> {
    const schema = await this.#fetchSchema(name, options).catch(nullIfNotFound)
    if (schema === null) return null
    const references = await this.loadReferences(schema.references, options)
    return { ...schema, source: { text: schema.schema, references, isRegistered: true } }
  }

  /** Fetches the referenced schemas, transitively and in dependency order. */
  async loadReferences(
    direct: readonly SchemaReference[],
    { signal, referencesMax = defaultReferencesMax }: LoadOptions = {},
  ): Promise<SchemaSource['references']> {
    const seen = new Set<string>()
    const found: { name: string; text: string }[] = []
    let characters = 0
    const visit = async ({ name, subject, version }: SchemaReference): Promise<void> => {
      const key = JSON.stringify([name, subject, version])
      if (seen.has(key)) return
      if (seen.add(key).size > referencesMax)
        throw invalid(`the schema has more than ${referencesMax} references`)
      const target = { by: 'subject', name: subject, version } as const
      const referenced = await this.schema(target, { deleted: true, signal })
      if (referenced === null)
        throw invalid(`the referenced schema ${name.slice(0, 80)} is not in the registry`)
      characters += referenced.schema.length
      if (characters > referencedCharactersMax)
        throw invalid(`the referenced schemas exceed ${formatBytes(referencedCharactersMax)}`)
      for (const reference of referenced.references) await visit(reference)
      found.push({ name, text: referenced.schema })
    }
    for (const reference of direct) await visit(reference)
    return found
  }

  /** Registering a schema that the subject already has returns the existing version. */
  async register(
    subject: string,
    content: SchemaContent,
    { normalize = false } = {},
  ): Promise<{ id: number; version: number | null }> {
    const url = `${subjectPath(subject)}/versions${query({ normalize })}`
    const { id, version } = fieldsOf(await this.#request('POST', url, content))
    if (!isInteger(id)) throw invalid("the registry's response contains no schema ID")
    return { id, version: isInteger(version) ? version : null }
  }

  /** Finds the version of a subject that has this content, or returns null. */
  async lookUp(
    subject: string,
    content: SchemaContent,
    { normalize = false, deleted = false } = {},
  ): Promise<RegisteredSchema | null> {
    const url = subjectPath(subject) + query({ normalize, deleted })
    return this.#request('POST', url, content).then(toSchema, nullIfNotFound)
  }

  /** Without `version`, checks the versions that the subject's compatibility level requires. */
  async checkCompatibility(
    subject: string,
    content: SchemaContent,
    { version, normalize }: { version?: Version | undefined; normalize?: boolean } = {},
  ): Promise<{ isCompatible: boolean; messages: string[] }> {
    const path = version ? versionPath(subject, version) : `${subjectPath(subject)}/versions`
    const url = `/compatibility${path}${query({ verbose: true, normalize })}`
    const body = fieldsOf(await this.#request('POST', url, content))
    const { is_compatible: isCompatible, messages } = body
    if (typeof isCompatible !== 'boolean')
      throw invalid("the registry's response contains no compatibility result")
    // A verbose check reports an invalid schema as incompatible. Repeat the request without
    // `verbose`, which fails for an invalid schema, so that the caller gets an error instead.
    if (!isCompatible)
      await this.#request('POST', `/compatibility${path}${query({ normalize })}`, content)
    return { isCompatible, messages: listOf(messages ?? [], isString) }
  }

  /** Deletes one version or the whole subject, and returns the deleted versions. */
  async delete(
    subject: string,
    { version, permanent }: { version?: number | undefined; permanent?: boolean } = {},
  ): Promise<number[]> {
    const path = version === undefined ? subjectPath(subject) : versionPath(subject, version)
    return listOf([await this.#request('DELETE', path + query({ permanent }))].flat(), isInteger)
  }

  /** Returns null if the subject has no value of its own. A null subject means the global value. */
  async setting(setting: Setting, subject: string | null): Promise<string | null> {
    const body = await this.#request('GET', settingPath(setting, subject)).catch(nullIfNotFound)
    const value = fieldsOf(body)[settings[setting].responseField]
    return isString(value) ? value : null
  }

  async setSetting(
    setting: Setting,
    subject: string | null,
    value: string,
    { force = false } = {},
  ): Promise<void> {
    const url = settingPath(setting, subject) + query({ force })
    await this.#request('PUT', url, { [setting]: value })
  }

  /** Succeeds if the subject has no value of its own. */
  async deleteSetting(setting: Setting, subject: string | null): Promise<void> {
    await this.#request('DELETE', settingPath(setting, subject)).catch(nullIfNotFound)
  }

  /** Returns all compatibility settings, or null if the subject has none of its own. */
  async config(subject: string | null): Promise<Record<string, unknown> | null> {
    return this.#request('GET', settingPath('compatibility', subject)).then(
      fieldsOf,
      nullIfNotFound,
    )
  }

  /** Takes the fields that `config` returns. */
  async setConfig(
    subject: string | null,
    config: Readonly<Record<string, unknown>>,
  ): Promise<void> {
    const { compatibilityLevel: compatibility, ...others } = config
    await this.#request('PUT', settingPath('compatibility', subject), { compatibility, ...others })
  }

  /** A registry without this route has only the default context. */
  async contexts(): Promise<string[]> {
    const response = await this.#transport({ method: 'GET', url: '/contexts', body: '' })
    return response.status === 404 ? ['.'] : listOf(parseResponse(response), isString)
  }

  /** Returns everything that determines the ID and GUID of a version, even a soft-deleted one. */
  async exportVersion(subject: string, version: number): Promise<ExportedVersion> {
    const body = await this.#request(
      'GET',
      versionPath(subject, version) + query({ deleted: true }),
    )
    const { id, schemaType, schema, references } = toSchema(body)
    if (id === null) throw invalid("the registry's response contains no schema ID")
    const { metadata, ruleSet } = fieldsOf(body)
    const extras = { metadata: metadata ?? undefined, ruleSet: ruleSet ?? undefined }
    return { subject, version, id, content: { schemaType, schema, references, ...extras } }
  }

  /** The subject must be in IMPORT mode. */
  async importVersion({ subject, version, id, content }: ExportedVersion): Promise<void> {
    const name = `version ${version} of ${subject}`
    const url = `${subjectPath(subject)}/versions`
    const body = await this.#request('POST', url, { ...content, id, version }).catch(
      (error: Error) => {
        error.message = `for ${name}, ${error.message}`
        throw error
      },
    )
    if (fieldsOf(body)['id'] !== id) throw invalid(`the registry did not keep ID ${id} of ${name}`)
  }

  async #request(method: string, url: string, content?: object): Promise<unknown> {
    const body = content === undefined ? '' : JSON.stringify(content)
    return parseResponse(await this.#transport({ method, url, body }))
  }
}

function segment(text: string): string {
  // Reject "", "." and "..": a proxy would normalize the path, and the request would apply to
  // another resource.
  if (/^\.{0,2}$/.test(text)) throw invalid(`"${text}" cannot be used as a subject`)
  return encodeURIComponent(text.toWellFormed())
}

const subjectPath = (subject: string): string => `/subjects/${segment(subject)}`
const versionPath = (subject: string, version: Version): string =>
  `${subjectPath(subject)}/versions/${version}`
const settingPath = (setting: Setting, subject: string | null): string =>
  settings[setting].path + (subject === null ? '' : `/${segment(subject)}`)

function query(flags: Readonly<Record<string, boolean | undefined>>): string {
  const enabled = Object.keys(flags).filter(name => flags[name])
  return enabled.length === 0 ? '' : `?${enabled.map(name => `${name}=true`).join('&')}`
}

const invalid = (message: string): RegistryClientError =>
  new RegistryClientError('invalid', message)
const isString = (value: unknown): value is string => typeof value === 'string'
const isInteger = (value: unknown): value is number => Number.isInteger(value)
const fieldsOf = (value: unknown): Record<string, unknown> =>
  typeof value === 'object' ? { ...value } : {}

function listOf<Item>(value: unknown, isItem: (item: unknown) => item is Item): Item[] {
  if (Array.isArray(value) && value.every(isItem)) return value
  throw invalid("the registry's response is not the expected list")
}

/**
 * Handles a subject, version or schema that is missing or soft-deleted. A 404 without a five-digit
 * code means an unknown route, which usually is a wrong URL.
 */
export function nullIfNotFound(error: unknown): null {
  if (error instanceof RegistryClientError && /^404\d\d$/.test(String(error.errorCode))) return null
  throw error
}

function parseResponse({ status, body }: RegistryResponse): unknown {
  const isSuccess = status >= 200 && status < 300
  let json: unknown = null
  try {
    json = JSON.parse(body)
  } catch {
    // A proxy's error page is reported by its status.
    if (isSuccess) throw new RegistryClientError('notJson', "the registry's response is not JSON")
  }
  if (isSuccess) return json
  const { error_code: code, message } = fieldsOf(json)
  const errorCode = isInteger(code) ? code : null
  let problem = `the registry responded with status ${status}`
  if (status >= 300 && status < 400) problem += ', and redirects are not followed'
  // Do not quote the message of a 401 response, since it could repeat the credentials.
  else if (status !== 401 && errorCode !== null && isString(message))
    problem += `: ${message.replace(/\.$/, '')}`
  throw new RegistryClientError('rejected', problem, { status, errorCode })
}

function toSchema(body: unknown): RegisteredSchema {
  const { subject, version, id, guid, schemaType, references, schema } = fieldsOf(body)
  if (!isString(schema)) throw invalid("the registry's response contains no schema")
  const type = schemaTypes.find(each => each === (schemaType ?? 'AVRO'))
  if (type === undefined) throw invalid('the registry returned an unsupported schema type')
  return {
    subject: isString(subject) ? subject : null,
    version: isInteger(version) ? version : null,
    id: isInteger(id) ? id : null,
    guid: isString(guid) ? guid : null,
    schemaType: type,
    references: Array.isArray(references) ? references.map(toReference) : [],
    schema,
  }
}

function toReference(reference: unknown): SchemaReference {
  const { name, subject, version } = fieldsOf(reference)
  if (isString(name) && isString(subject) && isInteger(version)) return { name, subject, version }
  throw invalid('the registry returned a reference without a subject and version')
}
