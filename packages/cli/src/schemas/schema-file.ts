/** Reads the schema that `schemas register` and `schemas check` send. */
import { createReadStream } from 'node:fs'
import { UsageError } from '@trimaran/common/tool'
import { decodeSchemaFile, schemaTypeOfFile } from '@trimaran/registry/record-schemas'
import type { RegistryClient, SchemaContent, SchemaReference } from '@trimaran/registry/rest-client'
import { schemaTypes, type SchemaType } from '@trimaran/schema/format'
import { readBody } from '@trimaran/security/read-body'
import { latestVersion, parseVersion } from './schema-names.ts'

export interface SchemaFileOptions {
  readonly type?: string
  readonly reference: readonly string[]
  readonly normalize?: boolean
}

/**
 * The size limit for a schema file. Registries store schemas of up to about 1 MB, but the file can
 * be several times larger if it has comments.
 */
const fileBytesMax = 8_000_000

export async function readSchemaFile(
  registry: RegistryClient,
  file: string,
  options: SchemaFileOptions,
): Promise<SchemaContent> {
  const schemaType = schemaTypeOf(file, options.type)
  const schema = await readSchemaText(file)
  if (schema.trim() === '') throw new UsageError(`${labelOf(file)} is empty.`)
  if (options.type === undefined && schemaType === 'JSON') requireJsonSchema(file, schema)
  const references: SchemaReference[] = []
  for (const text of options.reference) references.push(await resolveReference(registry, text))
  return { schemaType, schema, references }
}

const labelOf = (file: string): string => (file === '-' ? 'Standard input' : file)

/**
 * JSON Schema ignores unknown keywords, so other JSON could become a schema that accepts anything.
 */
function requireJsonSchema(file: string, text: string): void {
  let json: Record<string, unknown>
  try {
    json = Object(JSON.parse(text)) as Record<string, unknown>
  } catch {
    // The registry reports the syntax error, with its position.
    return
  }
  if (typeof json['schema'] === 'string' && !('type' in json || '$schema' in json))
    throw new UsageError(
      `${file} looks like a REST request. Save the text of its "schema" field as a file, or specify --type json if it is a JSON Schema.`,
    )
  if (Array.isArray(json) || ['record', 'enum', 'fixed', 'map'].some(type => type === json['type']))
    throw new UsageError(`${file} looks like an Avro schema. Specify --type avro.`)
}

function schemaTypeOf(file: string, option: string | undefined): SchemaType {
  if (option !== undefined) {
    const type = schemaTypes.find(each => each === option.toUpperCase())
    if (type !== undefined) return type
    throw new UsageError(`--type must be avro, protobuf or json, not "${option}".`)
  }
  const inferred = schemaTypeOfFile(file)
  if (inferred !== undefined) return inferred
  throw new UsageError(
    `${labelOf(file)} is not an .avsc, .proto or .json file. Specify --type avro, protobuf or json.`,
  )
}

async function readSchemaText(file: string): Promise<string> {
  try {
    const input: AsyncIterable<Buffer> = file === '-' ? process.stdin : createReadStream(file)
    return decodeSchemaFile(await readBody(input, fileBytesMax))
  } catch (error) {
    throw new UsageError(`${labelOf(file)} cannot be read: ${(error as Error).message}`)
  }
}

async function resolveReference(registry: RegistryClient, text: string): Promise<SchemaReference> {
  const [, name, subject, versionText = 'latest'] =
    /^([^=]+)=(.+?)(?::(\d+|latest))?$/.exec(text) ?? []
  if (name === undefined || subject === undefined)
    throw new UsageError(`--reference must be NAME=SUBJECT or NAME=SUBJECT:VERSION, not "${text}".`)
  const version = parseVersion('The version in --reference', versionText)
  return {
    name,
    subject,
    version: version === 'latest' ? await latestVersion(registry, subject) : version,
  }
}
