/** Loads schemas, only from the schema registry or directory that the operator has configured. */
import { createHash } from 'node:crypto'
import {
  RegistryClient,
  RegistryClientError,
  type RegistryTransport,
  type SchemaName,
} from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parsedMemoryBytes } from '@trimaran/schema/memory-estimate'
import {
  explainExternalFailure,
  externalTransport,
  registryTimeoutMs,
} from '../schemas/registry-access.ts'
import { parseRecordSchema, referencesMax, type Schema, schemaBytesMax } from './record-schema.ts'
import { loadFromDirectory } from './schema-directory.ts'

export interface SchemaSettings {
  readonly schemaRegistryUrl?: string | null | undefined
  readonly schemaDir?: string | null | undefined
}

/** The cache size. A topic has few schemas, and a typical parsed schema uses about 10 KB. */
const cacheSizeMax = 200
/** Large schemas take far more, and are limited to this in addition to the newest one. */
const cacheBytesMax = 16 << 20
/** Cache entries expire, since a file may be fixed or the registry may recover. */
const cacheTtlMs = 30_000

export const schemaText = ({ by, name }: SchemaName): string =>
  `schema ${by === 'guid' ? 'GUID ' : ''}${name}`

/** Loads and caches the schemas for decoding records. All users share one instance. */
export class Schemas {
  readonly #settings: SchemaSettings
  readonly #cache = new Map<
    string,
    { readonly result: Promise<unknown>; readonly untilMs: number }
  >()
  #parsedBytes = 0

  constructor(settings: SchemaSettings) {
    this.#settings = settings
  }

  /**
   * Returns a schema by the ID or GUID that a record references. For records without either, `name`
   * is a subject such as `orders-value`, which is looked up only in the schema directory. `builtIn`
   * sends requests to the node's registry as the requesting user.
   */
  async get(name: SchemaName, builtIn: RegistryTransport | null): Promise<Schema> {
    const { schemaDir, schemaRegistryUrl } = this.#settings
    const subject = `The ${schemaText(name)}`
    try {
      const schema = (await this.#fromDirectory(name)) ?? (await this.#fromRegistry(name, builtIn))
      if (schema !== null) return schema
    } catch (error) {
      if (!(error instanceof SchemaError || error instanceof RegistryClientError)) throw error
      const isExternal = schemaRegistryUrl && error instanceof RegistryClientError
      const reason = isExternal ? explainExternalFailure(error) : `${error.message}.`
      return { format: 'none', problem: `${subject} cannot be used: ${reason}`, isAbsent: false }
    }
    const sources = [
      schemaDir && 'console.schema.dir',
      (schemaRegistryUrl ?? builtIn) && 'the registry',
    ].filter(Boolean)
    const problem =
      sources.length === 0
        ? `${subject} is unknown: set console.schema.registry.url or console.schema.dir.`
        : `${subject} is not in ${sources.join(' or ')}.`
    return { format: 'none', problem, isAbsent: true }
  }

  /** Returns the subjects that use a schema ID, or null if the registry failed to report them. */
  async subjectsOf(id: string, builtIn: RegistryTransport | null): Promise<string[] | null> {
    const { schemaRegistryUrl: url } = this.#settings
    // Caching the built-in registry's responses would bypass its authorization of each user.
    if (!url) return builtIn === null ? [] : fetchSubjects(id, builtIn)
    return this.#cached(`subjects ${id}`, () =>
      fetchSubjects(id, externalTransport(url, schemaBytesMax)),
    )
  }

  async #fromDirectory({ name }: SchemaName): Promise<Schema | null> {
    const { schemaDir } = this.#settings
    return schemaDir ? this.#cached(`file ${name}`, () => loadFromDirectory(schemaDir, name)) : null
  }

  async #fromRegistry(name: SchemaName, builtIn: RegistryTransport | null): Promise<Schema | null> {
    const { schemaRegistryUrl: url } = this.#settings
    if (name.by === 'subject') return null
    // Caching the built-in registry's responses would bypass its authorization of each user.
    if (!url) return builtIn && this.#fetch(name, builtIn)
    const key = `${name.by} ${name.name}`
    const schema = await this.#cached(key, () =>
      this.#fetch(name, externalTransport(url, schemaBytesMax)),
    )
    // Do not cache a missing schema, since it may be registered at any moment.
    if (schema === null) this.#cache.delete(key)
    return schema
  }

  async #fetch(name: SchemaName, transport: RegistryTransport): Promise<Schema | null> {
    const client = new RegistryClient(transport)
    const signal = AbortSignal.timeout(registryTimeoutMs)
    const found = await client.schema(name, { signal })
    if (found === null) return null
    const { schemaType, schema } = found
    if (schemaType === 'JSON') return { format: 'json' }
    const references = await client.loadReferences(found.references, { signal, referencesMax })
    // The cache key is a digest of the text, so sharing the parsed schema reveals nothing: only a
    // user who was allowed to fetch the same text can compute the key.
    const digest = createHash('sha256')
      .update(JSON.stringify([schema, references]))
      .digest('hex')
    return this.#cached(`${schemaType} ${digest}`, async () => {
      if (this.#parsedBytes > cacheBytesMax) {
        this.#cache.clear()
        this.#parsedBytes = 0
      }
      for (const { text } of [{ text: schema }, ...references])
        this.#parsedBytes += parsedMemoryBytes(text)
      return parseRecordSchema(schemaType, schema, references)
    })
  }

  /** Failures are cached too, so that an unresponsive registry does not delay every request. */
  #cached<T>(key: string, load: () => Promise<T>): Promise<T> {
    const cached = this.#cache.get(key)
    if (cached !== undefined && performance.now() < cached.untilMs)
      return cached.result as Promise<T>
    this.#cache.delete(key)
    if (this.#cache.size >= cacheSizeMax)
      this.#cache.delete(this.#cache.keys().next().value as string)
    const result = load()
    this.#cache.set(key, { result, untilMs: performance.now() + cacheTtlMs })
    return result
  }
}

async function fetchSubjects(id: string, transport: RegistryTransport): Promise<string[] | null> {
  const signal = AbortSignal.timeout(registryTimeoutMs)
  try {
    return await new RegistryClient(request => transport(request, signal)).subjectsOf(id)
  } catch (error) {
    if (!(error instanceof RegistryClientError)) throw error
    // A 404 is not a failure: the ID may come from the schema directory, and some registries lack
    // this route.
    return error.status === 404 ? [] : null
  }
}
