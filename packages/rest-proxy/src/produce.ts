/**
 * Handles a produce request. Every record is validated and encoded before a topic is created, a
 * schema is registered or a record is sent.
 */
import type { Lease, RecordResult } from '@trimaran/client/producer-pool'
import { errorCodes } from '@trimaran/protocol'
import type { RegistryClient } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import { writeFrame } from '@trimaran/schema/wire-format'
import { codes, ProxyError } from './errors.ts'
import { bodyBytesMax, type ProxyResponse } from './exchange.ts'
import { decodeBase64, type Format, textOf } from './formats.ts'
import { noPartition } from './listing.ts'
import { type BodyRecord, type Part, type ProduceBody, readProduceBody } from './produce-body.ts'
import type { RequestSchema, Schemas } from './schemas.ts'
import type { Session } from './sessions.ts'

interface ProduceContext {
  readonly producer: Lease
  readonly session: Session
  /** Null if the node has no schema registry. */
  readonly registry: RegistryClient | null
  readonly schemas: Schemas
  readonly createsTopics: boolean
}

interface ProduceRequest {
  readonly topic: string
  /** The partition in the path. As in Confluent's proxy, a record's own takes precedence. */
  readonly partition: number | undefined
  readonly format: Format
  readonly bytes: Buffer
}

type BySchemaPart<T> = Partial<Record<Part, T>>

const parts = ['key', 'value'] as const

/** Replaces each key or each value, except null ones. */
function transform(
  records: readonly BodyRecord[],
  part: Part,
  convert: (bytes: Uint8Array, index: number) => Uint8Array,
): void {
  records.forEach((record, index) => {
    const bytes = record[part]
    if (bytes !== null) record[part] = convert(bytes, index)
  })
}

async function resolveSchemas(
  { registry, schemas }: ProduceContext,
  format: Format,
  body: ProduceBody,
): Promise<BySchemaPart<RequestSchema>> {
  const resolved: BySchemaPart<RequestSchema> = {}
  for (const part of parts) {
    const given = body.schemas[part]
    if (given === undefined) continue
    if (format === 'json' || format === 'binary')
      throw new ProxyError(
        codes.invalid,
        `The body has a ${part} schema, but the ${format} format uses none. Name avro, jsonschema or protobuf in the Content-Type.`,
      )
    if (registry === null)
      throw new ProxyError(
        codes.notSupported,
        `The ${format} format needs this node's schema registry. Set schema.registry.listener.`,
      )
    resolved[part] = await schemas.resolve(registry, format, part, given)
  }
  return resolved
}

function encodeRecords(
  records: readonly BodyRecord[],
  format: Exclude<Format, 'json'>,
  schemas: BySchemaPart<RequestSchema>,
): void {
  let totalBytes = 0
  for (const part of parts)
    transform(records, part, (json, index) => {
      const place = `records[${index}].${part}`
      const bytes =
        format === 'binary'
          ? decodeBase64(json)
          : encodeWithSchema(json, part, place, schemas[part])
      if (bytes === null)
        throw new ProxyError(
          codes.invalid,
          `${place} must be a base64 string in the binary format. To store JSON, send the Content-Type application/vnd.kafka.json.v2+json.`,
        )
      // A schema's defaults can make a record far larger than its JSON.
      if ((totalBytes += bytes.length) <= bodyBytesMax) return bytes
      const message = `The encoded records exceed ${bodyBytesMax} bytes at ${place}. Send fewer.`
      throw new ProxyError(codes.tooLarge, message)
    })
}

function encodeWithSchema(
  json: Uint8Array,
  part: Part,
  place: string,
  schema: RequestSchema | undefined,
): Uint8Array {
  if (schema === undefined)
    throw new ProxyError(
      part === 'key' ? codes.noKeySchema : codes.noValueSchema,
      `${place} has no schema. Send ${part}_schema or ${part}_schema_id.`,
    )
  try {
    return schema.parsed.encode(textOf(json))
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw new ProxyError(codes.mismatch, `${place} does not match its schema: ${error.message}.`)
  }
}

/** Returns the topic's metadata, and throws unless it has every partition that is named. */
async function findTopic(
  { session, createsTopics }: ProduceContext,
  { topic, partition }: ProduceRequest,
  records: readonly BodyRecord[],
) {
  let highest = partition ?? 0
  for (const record of records) highest = Math.max(highest, (record.partition ??= partition) ?? 0)
  const metadata = await session.topic(topic, createsTopics, highest + 1)
  const count = metadata.partitions.length
  if (highest < count) return metadata
  if (highest === partition) throw noPartition(`Partition ${partition}`, topic, count)
  const index = records.findIndex(record => record.partition === highest)
  throw noPartition(`Partition ${highest} of records[${index}]`, topic, count)
}

function codeOf({ errorCode, isRetriable }: NonNullable<RecordResult['error']>): number {
  if (errorCode === errorCodes.TOPIC_AUTHORIZATION_FAILED) return codes.denied
  return isRetriable ? codes.retriable : codes.kafka
}

/**
 * Confluent's proxy responds with 200 even if every record has failed. Many callers check only the
 * status, so here that needs at least one acknowledged record.
 */
function respond(results: readonly RecordResult[], ids: BySchemaPart<number>): ProxyResponse {
  const offsets = results.map(({ partition, offset, error }) =>
    error === null
      ? { partition, offset, error_code: null, error: null }
      : { partition: null, offset: null, error_code: codeOf(error), error: error.message },
  )
  const body = { offsets, key_schema_id: ids.key ?? null, value_schema_id: ids.value ?? null }
  if (results.some(({ error }) => error === null))
    return { status: 200, body: JSON.stringify(body) }
  // A permanent error is the more useful one, because repeating the request cannot succeed.
  const permanentAt = offsets.findIndex(each => each.error_code !== codes.retriable)
  const index = Math.max(permanentAt, 0)
  const { error_code: code, error } = offsets[index] ?? {}
  const status = code === codes.denied ? 403 : code === codes.retriable ? 500 : 422
  const message = `No record was acknowledged. records[${index}]: ${error}`
  const summary = { error_code: status === 422 ? codes.invalid : code, message }
  return { status, body: JSON.stringify({ ...summary, ...body }) }
}

export async function produce(
  context: ProduceContext,
  request: ProduceRequest,
): Promise<ProxyResponse> {
  const { format } = request
  const body = readProduceBody(request.bytes)
  const { records } = body
  const schemas = await resolveSchemas(context, format, body)
  if (format !== 'json') encodeRecords(records, format, schemas)
  const topic = await findTopic(context, request, records)
  const ids: BySchemaPart<number> = {}
  for (const part of parts) {
    const schema = schemas[part]
    if (schema === undefined) continue
    const id = (ids[part] = await schema.register(request.topic))
    transform(records, part, payload => writeFrame(id, payload))
  }
  return respond(await context.producer.send(context.session.client, topic, records), ids)
}
