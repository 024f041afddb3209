/** Decodes the keys and values of `consume` to JSON with the schemas that they identify. */
import { partitionName, type ConsumedRecord } from '@trimaran/client'
import type { EncodingOptions } from '@trimaran/client/encodings'
import { printable } from '@trimaran/common/printable'
import { CliError, formatCount, exitCodes, UsageError } from '@trimaran/common/tool'
import { FrameDecoder } from '@trimaran/registry/record-schemas'
import type { RegistryClient } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parseFrame, type RecordPart } from '@trimaran/schema/wire-format'
import { printWarning } from '@trimaran/terminal/output'
import type { RegistryOptions } from '../program/options.ts'
import { connectToRegistry, rethrowAsCliError } from './registry-connection.ts'
import { schemaNameText } from './schema-names.ts'

export interface DecoderOptions extends EncodingOptions, RegistryOptions {
  readonly decodeKeys?: boolean
  readonly decodeValues?: boolean
  readonly skipUndecodable?: boolean
}

export class RecordDecoder {
  readonly #decoder: FrameDecoder
  readonly #parts: readonly RecordPart[]
  readonly #skipsUndecodable: boolean
  readonly #reportedProblems = new Set<string>()
  readonly #warnings: string[] = []
  #skipped = 0

  private constructor(registry: RegistryClient, parts: readonly RecordPart[], skips: boolean) {
    this.#decoder = new FrameDecoder(registry)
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
        this.#warnings.push(problem)
        this.#skipped++
        return 'skipped'
      }
    }
    return decoded
  }

  /** Warnings wait for `printWarnings`, so that the caller can first write its buffered output. */
  get hasWarnings(): boolean {
    return this.#warnings.length > 0
  }

  printWarnings(): void {
    for (const warning of this.#warnings.splice(0)) printWarning(warning)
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
    try {
      return await this.#decoder.toJson(frame, problem => {
        if (this.#reportedProblems.has(problem)) return
        this.#reportedProblems.add(problem)
        this.#warnings.push(`Records decoded as ${printable(problem)}.`)
      })
    } catch (error) {
      if (frame === null || !(error instanceof SchemaError)) throw error
      throw new SchemaError(`${error.message} (${schemaNameText(frame.name)})`)
    }
  }
}
