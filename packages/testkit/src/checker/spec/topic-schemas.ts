/** Encodes the input and decodes the output of the topics for which a spec names schemas. */
import { Buffer } from 'node:buffer'
import { dirname, resolve } from 'node:path'
import { FileSchema, FrameDecoder } from '@trimaran/registry/record-schemas'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parseFrame, type RecordPart } from '@trimaran/schema/wire-format'
import { parseExactJson, stringifyExactJson } from '../../cluster/records/exact-json.ts'
import { isStruct } from '../../cluster/records/fingerprint.ts'
import {
  isBytes,
  parseContent,
  rejectRecord,
  type Seed,
  type StoredRecord,
  toStored,
} from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { warn } from '../../support/warnings.ts'
import { type ReadTopic, undecodable } from '../assertions/read-topic.ts'
import { backOff, type ScenarioContext } from './scenario-context.ts'
import type { SpecNode } from './spec-node.ts'

export interface TopicSchemas {
  readonly parts: readonly (readonly [RecordPart, FileSchema])[]
  readonly serialize: (record: Seed) => Seed
  /** Rewrites a record in the decoder's notation. A partial key or value stays as it is. */
  readonly canonicalize: (record: Seed) => Seed
}

const decodeOptions = { unquotesLongs: true, mayLackIndexes: true }

const unquoted = (json: string): string =>
  json.startsWith('"') ? (JSON.parse(json) as string) : json

const encode = (schema: FileSchema, content: string | object): Buffer =>
  typeof content === 'string'
    ? schema.encodeText(content)
    : schema.encode(stringifyExactJson(content))

/** Omits the defaults that the decoder adds, because only the spec's fields are compared. */
function withFieldsOf(given: unknown, decoded: unknown): unknown {
  if (!isStruct(given) || !isStruct(decoded)) return decoded
  const names = Object.keys(given)
  // The decoder removes the wrapper of a union, and replaces an alternative field name.
  if (!names.every(name => Object.hasOwn(decoded, name))) return decoded
  return Object.fromEntries(names.map(name => [name, withFieldsOf(given[name], decoded[name])]))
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
    (record: Seed): Seed =>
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

/** Resolves with a function that reads a topic as if the application had written JSON. */
export async function registerSchemas(
  schemas: ReadonlyMap<string, TopicSchemas>,
  cluster: TestCluster,
  context: ScenarioContext,
): Promise<ReadTopic> {
  const { username, password, kafkajs } = cluster.credentials()
  const userInfo = password && `${username}:${password}`
  const registry = new RegistryClient(
    httpTransport(cluster.registryUrls, { userInfo, tls: kafkajs.ssl }),
  )
  for (const [topic, { parts }] of schemas)
    for (const [part, schema] of parts) await schema.register(registry, `${topic}-${part}`)
  const decoder = new FrameDecoder(registry)
  const decode = async (
    record: StoredRecord,
    part: RecordPart,
    retry = 0,
  ): Promise<string | SchemaError> => {
    try {
      return unquoted(await decoder.toJson(parseFrame(record.bytes, part), warn, decodeOptions))
    } catch (error) {
      // A fault may have stopped the registry's node.
      if (error instanceof RegistryClientError && (await backOff(context, retry)))
        return decode(record, part, retry + 1)
      if (!(error instanceof SchemaError)) throw error
      warn(`the ${part} of an output record cannot be decoded: ${error.message}`)
      return error
    }
  }
  return async (topic, options) => {
    const decoded: StoredRecord[] = []
    for (const record of await cluster.records(topic, options)) {
      const bytes = { ...record.bytes }
      let isValid = true
      for (const [part] of schemas.get(topic)?.parts ?? []) {
        if (bytes[part] === null) continue
        const text = await decode(record, part)
        isValid &&= typeof text === 'string'
        bytes[part] = Buffer.from(
          typeof text === 'string' ? text : `(undecodable: ${text.message})`,
        )
      }
      const stored = toStored({ ...record, bytes })
      if (!isValid) undecodable.add(stored)
      decoded.push(stored)
    }
    return decoded
  }
}
