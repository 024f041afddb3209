/**
 * Resolves the schemas of a request. Every request goes to the registry with its caller's
 * permissions, so only the parsing is cached.
 */
import { type RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { type ParsedSchema, SchemaError, type SchemaSource } from '@trimaran/schema/format'
import { parseSchema } from '@trimaran/schema/parse'
import { codes, ProxyError } from './errors.ts'
import { type SchemaFormat, schemaTypes } from './formats.ts'
import type { Part } from './produce-body.ts'

/** A parsed schema takes up to fifty times the memory of its text. */
const cachedCharactersMax = 500_000

export interface RequestSchema {
  readonly parsed: ParsedSchema
  /** Returns the schema's ID. A schema that was sent as text is registered if it is new. */
  register(topic: string): Promise<number>
}

/** Maps a failure of the registry or of the schema to the proxy's error. */
function rethrow(error: unknown, field: string): never {
  if (!(error instanceof SchemaError || error instanceof RegistryClientError)) throw error
  const status = error instanceof SchemaError ? 422 : (error.status ?? 500)
  const code = status === 403 ? codes.denied : status >= 500 ? codes.retriable : codes.invalidSchema
  throw new ProxyError(code, `Cannot use ${field}: ${error.message}.`)
}

export class Schemas {
  readonly #parsed = new Map<string, ParsedSchema>()
  #cachedCharacters = 0

  /** `given` is a schema's text or ID. Changes nothing in the registry. */
  resolve(
    registry: RegistryClient,
    format: SchemaFormat,
    part: Part,
    given: string | number,
  ): Promise<RequestSchema> {
    return typeof given === 'number'
      ? this.#byId(registry, format, given).catch(error => rethrow(error, `${part}_schema_id`))
      : this.#byText(registry, format, part, given).catch(error => rethrow(error, `${part}_schema`))
  }

  async #byId(registry: RegistryClient, format: SchemaFormat, id: number): Promise<RequestSchema> {
    const loaded = await registry.load({ by: 'id', name: String(id) })
    if (loaded === null) throw new SchemaError(`the registry has no schema with the ID ${id}`)
    if (loaded.schemaType !== schemaTypes[format])
      throw new SchemaError(
        `schema ${id} has the type ${loaded.schemaType}, but the Content-Type names ${format}`,
      )
    return { parsed: this.#parse(format, loaded.source), register: async () => id }
  }

  async #byText(
    registry: RegistryClient,
    format: SchemaFormat,
    part: Part,
    text: string,
  ): Promise<RequestSchema> {
    const content = { schemaType: schemaTypes[format], schema: text, references: [] }
    // The lookup comes first, so that a caller who may only read can use a registered schema.
    const register = async (subject: string): Promise<number> =>
      (await registry.lookUp(subject, content))?.id ??
      (await registry.register(subject, content)).id
    return {
      parsed: this.#parse(format, { text, references: [] }),
      register: topic =>
        register(`${topic}-${part}`).catch(error => rethrow(error, `${part}_schema`)),
    }
  }

  #parse(format: SchemaFormat, source: SchemaSource): ParsedSchema {
    const key = JSON.stringify([format, source])
    const cached = this.#parsed.get(key)
    if (cached !== undefined) return cached
    const parsed = parseSchema(schemaTypes[format], source)
    this.#cachedCharacters += key.length
    if (this.#cachedCharacters > cachedCharactersMax) {
      this.#parsed.clear()
      this.#cachedCharacters = key.length
    }
    this.#parsed.set(key, parsed)
    return parsed
  }
}
