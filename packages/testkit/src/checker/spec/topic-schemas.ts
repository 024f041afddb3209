/** Encodes the input and decodes the output of the topics for which a spec names schemas. */
import { Buffer } from 'node:buffer'
import { dirname, resolve } from 'node:path'
import { FileSchema, FrameDecoder } from '@trimaran/registry/record-schemas'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parseFrame, type RecordPart } from '@trimaran/schema/wire-format'
import { stringifyExactJson } from '../../cluster/records/exact-json.ts'
import {
  isBytes,
  rejectRecord,
  type Seed,
  type StoredRecord,
  toStored,
} from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { warn } from '../../support/warnings.ts'
import type { ReadTopic } from '../assertions/read-topic.ts'
import { backOff, type ScenarioContext } from './scenario-context.ts'
import type { SpecNode } from './spec-node.ts'

export interface TopicSchemas {
  readonly parts: readonly (readonly [RecordPart, FileSchema])[]
  readonly serialize: (record: Seed) => Seed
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
  const serialize = (record: Seed): Seed =>
    parts.reduce((encoded, [part, schema]) => {
      const content = record[part] ?? null
      if (content === null || isBytes(content)) return encoded
      const bytes = explain(`the ${part} does not match the topic's schema`, () =>
        typeof content === 'string'
          ? schema.encodeText(content)
          : schema.encode(stringifyExactJson(content)),
      )
      return { ...encoded, [part]: bytes }
    }, record)
  return { parts, serialize }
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
  const decode = async (record: StoredRecord, part: RecordPart, retry = 0): Promise<string> => {
    try {
      const json = await decoder.toJson(parseFrame(record.bytes, part), warn, {
        unquotesLongs: true,
        mayLackIndexes: true,
      })
      return json.startsWith('"') ? (JSON.parse(json) as string) : json
    } catch (error) {
      // A fault may have stopped the registry's node.
      if (error instanceof RegistryClientError && (await backOff(context, retry)))
        return decode(record, part, retry + 1)
      if (!(error instanceof SchemaError)) throw error
      warn(`the ${part} of an output record cannot be decoded: ${error.message}`)
      // Plain JSON must not pass for the encoded value that the topic's consumers need.
      return `(undecodable: ${error.message})`
    }
  }
  return async (topic, options) => {
    const decoded: StoredRecord[] = []
    for (const record of await cluster.records(topic, options)) {
      const bytes = { ...record.bytes }
      for (const [part] of schemas.get(topic)?.parts ?? [])
        if (bytes[part] !== null) bytes[part] = Buffer.from(await decode(record, part))
      decoded.push(toStored({ ...record, bytes }))
    }
    return decoded
  }
}
