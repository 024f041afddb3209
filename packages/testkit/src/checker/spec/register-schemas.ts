/** Registers a spec's schemas in a scenario's cluster, and decodes the output. */
import { Buffer } from 'node:buffer'
import { FrameDecoder } from '@trimaran/registry/record-schemas'
import { httpTransport, RegistryClient, RegistryClientError } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { parseFrame, type RecordPart } from '@trimaran/schema/wire-format'
import { type StoredRecord, toStored } from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { warn } from '../../support/warnings.ts'
import { type ReadTopic, undecodable } from '../assertions/read-topic.ts'
import { backOff, type ScenarioContext } from './scenario-context.ts'
import { decodeOptions, type TopicSchemas, unquoted } from './topic-schemas.ts'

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
