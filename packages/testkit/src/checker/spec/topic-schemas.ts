/** Reads the schema files of a spec's topics, and encodes their input. */
import { Buffer } from 'node:buffer'
import { dirname, resolve } from 'node:path'
import { FileSchema } from '@trimaran/registry/record-schemas'
import { SchemaError } from '@trimaran/schema/format'
import type { RecordPart } from '@trimaran/schema/wire-format'
import { parseExactJson, stringifyExactJson } from '../../cluster/records/exact-json.ts'
import { isStruct } from '../../cluster/records/fingerprint.ts'
import {
  isBytes,
  parseContent,
  rejectRecord,
  type NewRecord,
} from '../../cluster/records/record.ts'
import type { SpecNode } from './spec-node.ts'

export interface TopicSchemas {
  readonly parts: readonly (readonly [RecordPart, FileSchema])[]
  readonly serialize: (record: NewRecord) => NewRecord
  /** Rewrites a record in the decoder's notation. A partial key or value stays as it is. */
  readonly canonicalize: (record: NewRecord) => NewRecord
}

export const decodeOptions = { unquotesLongs: true, mayLackIndexes: true } as const

export const unquoted = (json: string): string =>
  json.startsWith('"') ? (JSON.parse(json) as string) : json

const encode = (schema: FileSchema, content: string | object): Buffer =>
  typeof content === 'string'
    ? schema.encodeText(content)
    : schema.encode(stringifyExactJson(content))

/** Omits the defaults that the decoder adds, because only the spec's fields are compared. */
function withFieldsOf(given: unknown, decoded: unknown): unknown {
  if (!isStruct(given) || !isStruct(decoded)) return decoded
  const plain = (name: string): string => name.replaceAll('_', '').toLowerCase()
  const fields: [string, unknown][] = []
  for (const [name, value] of Object.entries(given)) {
    // Protobuf also accepts a field's JSON name, which is in camel case.
    const own = Object.hasOwn(decoded, name)
      ? name
      : Object.keys(decoded).find(each => plain(each) === plain(name))
    // The decoder removes the wrapper of a union.
    if (own === undefined) return decoded
    fields.push([own, withFieldsOf(value, decoded[own])])
  }
  return Object.fromEntries(fields)
}

function toCanonical(schema: FileSchema, content: string | object): unknown {
  try {
    const text = unquoted(schema.decode(encode(schema, content), decodeOptions))
    const json = parseContent(Buffer.from(text), parseExactJson)
    return typeof content === 'string' || json === undefined ? text : withFieldsOf(content, json)
  } catch (error) {
    if (error instanceof SchemaError) return content
    throw error
  }
}

function explain<Result>(subject: string, work: () => Result): Result {
  try {
    return work()
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    return rejectRecord('schema', `${subject}: ${error.message}`)
  }
}

function readSchema(node: SpecNode, specFile: string): FileSchema {
  const { file, message } =
    node.kind === 'mapping' ? node.fields(['file', 'message']) : { file: node }
  const name = (file ?? node.fail(`${node.name} needs a file.`)).nonEmptyText()
  const load = (): FileSchema => new FileSchema(resolve(dirname(specFile), name), message?.text())
  return node.validate(() => explain(`cannot use ${name}`, load))
}

export function readSchemas(
  nodes: Readonly<Record<RecordPart, SpecNode | undefined>>,
  specFile: string,
): TopicSchemas {
  const parts = (['key', 'value'] as const).flatMap(part =>
    nodes[part] ? [[part, readSchema(nodes[part], specFile)] as const] : [],
  )
  const convert =
    (change: (schema: FileSchema, content: string | object, part: RecordPart) => unknown) =>
    (record: NewRecord): NewRecord =>
      parts.reduce((changed, [part, schema]) => {
        const content = record[part] ?? null
        if (content === null || isBytes(content)) return changed
        return { ...changed, [part]: change(schema, content, part) }
      }, record)
  const serialize = convert((schema, content, part) =>
    explain(`the ${part} does not match the topic's schema`, () => encode(schema, content)),
  )
  return { parts, serialize, canonicalize: convert(toCanonical) }
}
