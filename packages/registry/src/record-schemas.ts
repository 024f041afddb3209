/** Converts the keys and values of records between JSON and the registry's wire format. */
import { type DecodeOptions, type ParsedSchema, SchemaError } from '@trimaran/schema/format'
import { parseSchema } from '@trimaran/schema/parse'
import { decoderInput, type Frame, idPrefixBytes, writeFrame } from '@trimaran/schema/wire-format'
import type { RegistryClient, SchemaName } from './rest-client.ts'
import { loadSchemaFile, registerSchemaFile, type SchemaFile } from './schema-files.ts'

export { decodeSchemaFile, schemaTypeOfFile } from './schema-files.ts'

/** A topic has few schemas, and a typical parsed schema uses about 10 KB. */
const cachedSchemasMax = 200

/** Encodes JSON with the schema in a file, which may refer to neighboring files. */
export class FileSchema {
  readonly #file: SchemaFile
  readonly #schema: ParsedSchema
  readonly #messageName: string | undefined
  /** Until the schema is registered, encoding only validates a value and shows its size. */
  #id = 0

  /** @throws SchemaError */
  constructor(file: string, messageName?: string) {
    this.#file = loadSchemaFile(file)
    this.#schema = this.#file.schema
    this.#messageName = messageName
    if (messageName === undefined) return
    if (this.#schema.requireMessage === undefined)
      throw new SchemaError('a message name applies only to Protobuf schemas')
    this.#schema.requireMessage(messageName)
  }

  /**
   * An encoded key decides its partition, so the first ID must be valid in each registry. After a
   * test cluster's reset, a schema with references gets a new ID, but its old one still resolves.
   */
  async register(registry: RegistryClient, subject: string): Promise<void> {
    const { id } = await registerSchemaFile(registry, subject, this.#file)
    this.#id ||= id
    if (id === this.#id) return
    const [first, current] = await Promise.all(
      [this.#id, id].map(each => registry.schema({ by: 'id', name: String(each) })),
    )
    if (first?.schema !== current?.schema)
      throw new SchemaError(`the schema of ${subject} had ID ${this.#id}, but now has ID ${id}`)
  }

  /** @throws SchemaError */
  encode(json: string): Buffer {
    return writeFrame(this.#id, this.#schema.encode(json, this.#messageName))
  }

  /** Decodes a result of `encode`, even before the schema has an ID. @throws SchemaError */
  decode(framed: Buffer, options?: DecodeOptions): string {
    return this.#schema.decode(framed.subarray(idPrefixBytes), undefined, options)
  }

  /** Untyped text is a string if the schema accepts that, and otherwise JSON, such as a number. */
  encodeText(text: string): Buffer {
    try {
      return this.encode(JSON.stringify(text))
    } catch (error) {
      if (!(error instanceof SchemaError) || !/^\s*([[{]|-?\d|true$|false$)/.test(text)) throw error
      return this.encode(text)
    }
  }
}

interface FrameOptions extends DecodeOptions {
  /** Accepts Protobuf without message indexes, as @kafkajs/confluent-schema-registry writes it. */
  readonly mayLackIndexes?: boolean
}

/** Decodes each key or value with the schema that it identifies. */
export class FrameDecoder {
  readonly #registry: RegistryClient
  readonly #schemas = new Map<string, ParsedSchema>()

  constructor(registry: RegistryClient) {
    this.#registry = registry
  }

  /** Rejects with `SchemaError` for invalid data, and with `RegistryClientError` for a request. */
  async toJson(
    frame: Frame | null,
    warn?: (problem: string) => void,
    options?: FrameOptions,
  ): Promise<string> {
    if (frame === null) throw new SchemaError('it has no schema ID prefix or header')
    const schema = this.#schemas.get(frame.name.name) ?? (await this.#load(frame.name))
    const decode = (indexes: Frame['indexes']): string =>
      schema.decode(decoderInput({ ...frame, indexes }, schema.type), warn, options)
    try {
      return decode(frame.indexes)
    } catch (error) {
      if (!(error instanceof SchemaError) || !options?.mayLackIndexes) throw error
      const json = decode(Buffer.alloc(0))
      warn?.("a Protobuf record has no message indexes, which Confluent's deserializers require")
      return json
    }
  }

  async #load(name: SchemaName): Promise<ParsedSchema> {
    const loaded = await this.#registry.load(name)
    if (loaded === null) throw new SchemaError('its schema is not in the registry')
    const schema = parseSchema(loaded.schemaType, loaded.source)
    if (this.#schemas.size >= cachedSchemasMax) this.#schemas.clear()
    this.#schemas.set(name.name, schema)
    return schema
  }
}
