/** Decodes the keys and values of `consume` to JSON with the schemas that they identify. */
import { partitionName, type ConsumedRecord } from '@trimaran/client'
import type { EncodingOptions } from '@trimaran/client/encodings'
import { printable } from '@trimaran/common/printable'
import { CliError, formatCount, exitCodes, UsageError } from '@trimaran/common/tool'
import type { RegistryClient, SchemaName } from '@trimaran/registry/rest-client'
import { SchemaError, type ParsedSchema } from '@trimaran/schema/format'
import { parseSchema } from '@trimaran/schema/parse'
import { decoderInput, parseFrame, type RecordPart } from '@trimaran/schema/wire-format'
import { printWarning } from '@trimaran/terminal/output'
import type { RegistryOptions } from '../program/options.ts'
import { connectToRegistry, rethrowAsCliError } from './registry-connection.ts'
import { schemaNameText } from './schema-names.ts'

export interface DecoderOptions extends EncodingOptions, RegistryOptions {
  readonly decodeKeys?: boolean
  readonly decodeValues?: boolean
  readonly skipUndecodable?: boolean
}

/** A topic has few schemas, and a typical parsed schema uses about 10 KB. */
const cachedSchemasMax = 200

export class RecordDecoder {
  readonly #registry: RegistryClient
  readonly #parts: readonly RecordPart[]
  readonly #skipsUndecodable: boolean
  readonly #schemas = new Map<string, ParsedSchema>()
  readonly #warnings = new Set<string>()
  #skipped = 0

  private constructor(registry: RegistryClient, parts: readonly RecordPart[], skips: boolean) {
    this.#registry = registry
    this.#parts = parts
    this.#skipsUndecodable = skips
  }

  static async open(options: DecoderOptions): Promise<RecordDecoder> {
    const parts: RecordPart[] = []
    if (options.decodeKeys === true) parts.push('key')
    if (options.decodeValues === true) parts.push('value')
    for (const part of parts)
      if (options[`${part}Encoding`] !== 'text')
        throw new UsageError(`Specify only one of --decode-${part}s and --${part}-encoding.`)
    const registry = await connectToRegistry(options.registry)
    return new RecordDecoder(registry, parts, options.skipUndecodable === true)
  }

  /**
   * Decodes the key, the value or both. With `--skip-undecodable`, returns `skipped` for an invalid
   * record. A failed registry request always throws, because valid records would otherwise be
   * skipped.
   */
  async decode(record: ConsumedRecord): Promise<ConsumedRecord | 'skipped'> {
    const decoded = { ...record }
    for (const part of this.#parts) {
      try {
        if (record[part] !== null) decoded[part] = Buffer.from(await this.#toJson(record, part))
      } catch (error) {
        if (!(error instanceof SchemaError)) rethrowAsCliError(error)
        const position = `offset ${record.offset} of ${partitionName(record.topic, record.partition)}`
        const problem = `The ${part} at ${position} cannot be decoded: ${printable(error.message)}.`
        if (!this.#skipsUndecodable)
          throw new CliError(`${problem} To continue past such records, use --skip-undecodable.`)
        printWarning(problem)
        this.#skipped++
        return 'skipped'
      }
    }
    return decoded
  }

  requireNoneSkipped(): void {
    if (this.#skipped > 0)
      throw new CliError(
        `Skipped ${formatCount(this.#skipped, 'undecodable record')}.`,
        exitCodes.partialFailure,
      )
  }

  async #toJson(record: ConsumedRecord, part: RecordPart): Promise<string> {
    const frame = parseFrame(record, part)
    if (frame === null) throw new SchemaError('it has no schema ID prefix or header')
    try {
      const schema = this.#schemas.get(frame.name.name) ?? (await this.#load(frame.name))
      return schema.decode(decoderInput(frame, schema.type), problem => {
        if (!this.#warnings.has(problem)) printWarning(`Records decoded as ${printable(problem)}.`)
        this.#warnings.add(problem)
      })
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error
      throw new SchemaError(`${error.message} (${schemaNameText(frame.name)})`)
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
