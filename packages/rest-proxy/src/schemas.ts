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

/** The smallest nodes still accept ordinary schemas and records. */
const budgetBytesMin = 16 << 20

export interface RequestSchema {
  /** The most JSON that one key or value may have. */
  readonly jsonBytesMax: number
  /** The result is large, so a request must not keep it while it waits. */
  parse(): ParsedSchema
  /** Returns the schema's ID. A schema that was sent as text is registered if it is new. */
  register(): Promise<number>
}

interface Target {
  readonly topic: string
  readonly part: Part
}

export const memoryHint = 'A memory.limit.bytes below 2 GiB lowers this limit.'

/** Maps a failure of the registry or of the schema to the proxy's error. */
function rethrow(error: unknown, field: string): never {
  if (!(error instanceof SchemaError || error instanceof RegistryClientError)) throw error
  const status = error instanceof SchemaError ? 422 : (error.status ?? 500)
  const code = status === 403 ? codes.denied : status >= 500 ? codes.retriable : codes.invalidSchema
  throw new ProxyError(code, `Cannot use ${field}: ${error.message}.`)
}

export class Schemas {
  readonly #parsed = new Map<string, ParsedSchema>()
  /** The limit of one schema with its references, and of all cached schemas together. */
  readonly #charactersMax: number
  readonly #jsonBytesMax: number
  #cachedCharacters = 0

  /**
   * At worst, a schema takes 270 times the memory of its text, and encoding a record 135 times that
   * of its JSON. One record is encoded at a time, and gets half of the budget. Its schema and the
   * cache get a quarter each.
   */
  constructor(budgetBytes: number) {
    const bytes = Math.max(budgetBytes, budgetBytesMin)
    this.#charactersMax = Math.floor(bytes / 1024)
    this.#jsonBytesMax = Math.floor(bytes / 256)
  }

  /** `given` is a schema's text or ID. Changes nothing in the registry. */
  async resolve(
    registry: RegistryClient,
    format: SchemaFormat,
    target: Target,
    given: string | number,
  ): Promise<RequestSchema> {
    const field = `${target.part}_schema${typeof given === 'number' ? '_id' : ''}`
    const fail = (error: unknown): never => rethrow(error, field)
    if (typeof given === 'string') this.#checkSize({ text: given, references: [] }, field)
    const { source, register } = await (
      typeof given === 'number'
        ? findById(registry, format, given)
        : findByText(registry, format, target, given)
    ).catch(fail)
    this.#checkSize(source, field)
    return {
      jsonBytesMax: this.#jsonBytesMax,
      register: () => register().catch(fail),
      parse: () => {
        try {
          return this.#parse(format, source)
        } catch (error) {
          return fail(error)
        }
      },
    }
  }

  #checkSize({ text, references }: SchemaSource, field: string): void {
    const characters = references.reduce((sum, each) => sum + each.text.length, text.length)
    if (characters <= this.#charactersMax) return
    throw new ProxyError(
      codes.tooLarge,
      `The schema of ${field} exceeds this node's limit of ${this.#charactersMax} characters. ${memoryHint}`,
    )
  }

  #parse(format: SchemaFormat, source: SchemaSource): ParsedSchema {
    const key = JSON.stringify([format, source])
    const cached = this.#parsed.get(key)
    if (cached !== undefined) return cached
    const parsed = parseSchema(schemaTypes[format], source)
    if (key.length > this.#charactersMax) return parsed
    this.#cachedCharacters += key.length
    if (this.#cachedCharacters > this.#charactersMax) {
      this.#parsed.clear()
      this.#cachedCharacters = key.length
    }
    this.#parsed.set(key, parsed)
    return parsed
  }
}

interface FoundSchema extends Pick<RequestSchema, 'register'> {
  readonly source: SchemaSource
}

async function findById(
  registry: RegistryClient,
  format: SchemaFormat,
  id: number,
): Promise<FoundSchema> {
  const loaded = await registry.load({ by: 'id', name: String(id) })
  if (loaded === null) throw new SchemaError(`the registry has no schema with the ID ${id}`)
  if (loaded.schemaType !== schemaTypes[format])
    throw new SchemaError(
      `schema ${id} has the type ${loaded.schemaType}, but the Content-Type names ${format}`,
    )
  return { source: loaded.source, register: async () => id }
}

async function findByText(
  registry: RegistryClient,
  format: SchemaFormat,
  { topic, part }: Target,
  text: string,
): Promise<FoundSchema> {
  const subject = `${topic}-${part}`
  const content = { schemaType: schemaTypes[format], schema: text, references: [] }
  const source = { text, references: [] }
  // The lookup comes first, so that a caller who may only read can use a registered schema.
  const id = (await registry.lookUp(subject, content))?.id ?? null
  if (id !== null) return { source, register: async () => id }
  const { isCompatible, messages } = await registry.checkCompatibility(subject, content)
  if (!isCompatible)
    throw new SchemaError(
      `it is incompatible with ${subject}: ${messages.join(' ').replace(/\.$/, '')}`,
    )
  return { source, register: async () => (await registry.register(subject, content)).id }
}
