/** Encodes the JSON keys and values of `produce` with registered schemas. */
import { isUtf8 } from 'node:buffer'
import { toBuffer } from '@trimaran/client/encodings'
import { printable } from '@trimaran/common/printable'
import { decodeTextFile } from '@trimaran/common/text-file'
import { CliError, UsageError } from '@trimaran/common/tool'
import type { RegistryClient, SchemaName } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parseSchema } from '@trimaran/schema/parse'
import { schemaHeaderNames, writeFrame, type RecordPart } from '@trimaran/schema/wire-format'
import { parseWholeNumber } from '../program/define-command.ts'
import type { RegistryOptions } from '../program/options.ts'
import type { InputOptions, RecordEncoder } from '../records/input.ts'
import { connectToRegistry, rethrowAsCliError } from './registry-connection.ts'
import { parseVersion, requireFound, schemaNameText } from './schema-names.ts'

export interface EncoderOptions extends InputOptions, RegistryOptions {
  readonly valueSubject?: string
  readonly valueMessage?: string
  readonly keySchema?: string
  readonly keySubject?: string
  readonly keyMessage?: string
}

export async function recordEncoder(
  topic: string,
  options: EncoderOptions,
): Promise<RecordEncoder> {
  const key = schemaNameOf('key', topic, options)
  const value = schemaNameOf('value', topic, options)
  // Fail instead of warning that --registry has no effect: by the time the user read the warning,
  // unencoded records would already be in the topic.
  if (key === null && value === null)
    throw new UsageError('--registry requires --value-schema or --key-schema.')
  if (
    key !== null &&
    options.format !== 'json' &&
    (options.key ?? options.keySeparator) === undefined
  )
    throw new UsageError('--key-schema requires --key, --key-separator or -f json.')
  const registry = await connectToRegistry(options.registry)
  const encoders: RecordEncoder[] = []
  if (key !== null) encoders.push(await partEncoder(registry, 'key', key, options))
  if (value !== null) encoders.push(await partEncoder(registry, 'value', value, options))
  return record => encoders.reduce((encoded, encode) => encode(encoded), record)
}

function schemaNameOf(part: RecordPart, topic: string, options: EncoderOptions): SchemaName | null {
  const flag = `--${part}-schema`
  const schema = options[`${part}Schema`]
  const subject = options[`${part}Subject`]
  if (schema === undefined) {
    if ((subject ?? options[`${part}Message`]) === undefined) return null
    throw new UsageError(
      `--${part}-subject and --${part}-message require ${flag}, such as ${flag} latest.`,
    )
  }
  if (options[`${part}Encoding`] !== 'text')
    throw new UsageError(`Specify only one of ${flag} and --${part}-encoding.`)
  const id = /^id:(.*)$/s.exec(schema)?.[1]
  if (id === undefined) {
    const version = parseVersion(flag, schema, 'latest, a version number or id:ID')
    return { by: 'subject', name: subject ?? `${topic}-${part}`, version }
  }
  if (subject !== undefined)
    throw new UsageError(`Specify only one of a schema ID and --${part}-subject.`)
  return { by: 'id', name: String(parseWholeNumber(`The ID in ${flag}`, id, 1)) }
}

async function partEncoder(
  registry: RegistryClient,
  part: RecordPart,
  name: SchemaName,
  options: EncoderOptions,
): Promise<RecordEncoder> {
  const { id, version, schemaType, source } = requireFound(
    name,
    await registry.load(name).catch(rethrowAsCliError),
  )
  const label = schemaNameText({ ...name, version: version ?? 'latest' })
  if (id === null) throw new CliError(`The registry returned no ID for ${label}.`)
  const messageName = options[`${part}Message`]
  if (messageName !== undefined && schemaType !== 'PROTOBUF')
    throw new UsageError(
      `--${part}-message requires a Protobuf schema, but ${label} is ${schemaType}.`,
    )
  const schema = explainFailure(`Cannot use ${label}`, () => parseSchema(schemaType, source))
  const textOf = options.format === 'raw' ? fileText : utf8Text
  const mismatch = `The ${part} does not match ${label}`
  return record => {
    const input = record[part]
    if (input === null) return record
    const payload = explainFailure(mismatch, () => schema.encode(textOf(input), messageName))
    // A schema header that was copied from another record would override the new ID.
    const headers = (record.headers ?? []).filter(({ key }) => key !== schemaHeaderNames[part])
    const framed = writeFrame(id, payload)
    const { key, value, timestampMs, partition } = record
    return part === 'key'
      ? { key: framed, value, headers, timestampMs, partition }
      : { key, value: framed, headers, timestampMs, partition }
  }
}

const fileText = (bytes: Uint8Array): string =>
  decodeTextFile(bytes, 'the input', message => new SchemaError(message))

function utf8Text(bytes: Uint8Array): string {
  if (!isUtf8(bytes)) throw new SchemaError('the JSON is not valid UTF-8')
  return toBuffer(bytes).toString()
}

function explainFailure<Result>(context: string, work: () => Result): Result {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw new CliError(`${context}: ${printable(error.message)}.`)
  }
}
