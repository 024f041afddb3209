/**
 * Handles a produce request. The quota, the partitions, the schemas and every record are checked
 * before a topic is created, a schema is registered or a record is sent.
 */
import type { TopicMetadata } from '@trimaran/client'
import { ClientError } from '@trimaran/client/errors'
import type { Lease, RecordResult } from '@trimaran/client/producer-pool'
import { errorCodes } from '@trimaran/protocol'
import type { RegistryClient } from '@trimaran/registry/rest-client'
import { type ParsedSchema, SchemaError } from '@trimaran/schema/format'
import { writeFrame } from '@trimaran/schema/wire-format'
import { codes, ProxyError } from './errors.ts'
import { bodyBytesMax, type ProxyResponse } from './exchange.ts'
import { decodeBase64, type Format, textOf } from './formats.ts'
import { noPartition } from './listing.ts'
import { type BodyRecord, type Part, type ProduceBody, readProduceBody } from './produce-body.ts'
import { memoryHint, type RequestSchema, type Schemas } from './schemas.ts'
import type { Session } from './sessions.ts'

interface ProduceContext {
  readonly producer: Lease
  readonly session: Session
  /** Null if the node has no schema registry. */
  readonly registry: RegistryClient | null
  readonly schemas: Schemas
  readonly createsTopics: boolean
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal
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
  { topic, format }: ProduceRequest,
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
    resolved[part] = await schemas.resolve(registry, format, { topic, part }, given)
  }
  return resolved
}

function encodeRecords(
  records: readonly BodyRecord[],
  format: Exclude<Format, 'json'>,
  schemas: BySchemaPart<RequestSchema>,
): void {
  let totalBytes = 0
  for (const part of parts) {
    const schema = schemas[part]
    const encoder = schema && { parsed: schema.parse(), jsonBytesMax: schema.jsonBytesMax }
    transform(records, part, (json, index) => {
      const place = `records[${index}].${part}`
      const bytes =
        format === 'binary' ? decodeBase64(json) : encodeWithSchema(json, part, place, encoder)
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
}

function encodeWithSchema(
  json: Uint8Array,
  part: Part,
  place: string,
  encoder: { readonly parsed: ParsedSchema; readonly jsonBytesMax: number } | undefined,
): Uint8Array {
  if (encoder === undefined)
    throw new ProxyError(
      part === 'key' ? codes.noKeySchema : codes.noValueSchema,
      `${place} has no schema. Send ${part}_schema or ${part}_schema_id.`,
    )
  const { parsed, jsonBytesMax } = encoder
  if (json.length > jsonBytesMax)
    throw new ProxyError(
      codes.tooLarge,
      `${place} exceeds this node's limit of ${jsonBytesMax} bytes of JSON for a schema format. ${memoryHint}`,
    )
  try {
    const text = textOf(json)
    return parsed.encodeAvroJson?.(text) ?? parsed.encode(text)
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw new ProxyError(codes.mismatch, `${place} does not match its schema: ${error.message}.`)
  }
}

/**
 * Returns the topic's metadata, or null if the topic is to be created. Throws unless it has every
 * partition that is named.
 */
async function findTopic(
  { session, createsTopics }: ProduceContext,
  { topic, partition }: ProduceRequest,
  records: readonly BodyRecord[],
): Promise<TopicMetadata | null> {
  let highest = partition ?? 0
  for (const record of records) highest = Math.max(highest, (record.partition ??= partition) ?? 0)
  const metadata = await session.topic(topic, false, highest + 1).catch((error: unknown) => {
    const isMissing = error instanceof ClientError && error.problem.kind === 'noTopic'
    if (!isMissing || !createsTopics) throw error
    // The controller chooses the partition count, so only partition 0 is certain to exist.
    if (highest === 0) return null
    throw new ProxyError(
      codes.noTopic,
      `${error.message} Create it first, because the request names partition ${highest}.`,
    )
  })
  if (metadata === null) return null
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

/** A client that has given up will probably retry, so its records would be stored twice. */
function throwIfDisconnected(signal: AbortSignal): void {
  if (signal.aborted)
    throw new ProxyError(
      codes.retriable,
      'No record was sent, because the client closed the connection.',
    )
}

export async function produce(
  context: ProduceContext,
  request: ProduceRequest,
): Promise<ProxyResponse> {
  const { producer, session, signal } = context
  await producer.awaitQuota(session.client)
  const { format } = request
  const body = readProduceBody(request.bytes)
  const { records } = body
  // These lookups check the caller's ACLs, so they precede the costly parsing of schemas.
  const existing = await findTopic(context, request, records)
  const schemas = await resolveSchemas(context, request, body)
  if (format !== 'json') encodeRecords(records, format, schemas)
  throwIfDisconnected(signal)
  const topic = existing ?? (await session.topic(request.topic, true, 1))
  const ids: BySchemaPart<number> = {}
  for (const part of parts) {
    const schema = schemas[part]
    if (schema === undefined) continue
    const id = (ids[part] = await schema.register())
    transform(records, part, payload => writeFrame(id, payload))
  }
  throwIfDisconnected(signal)
  return respond(await producer.send(session.client, topic, records), ids)
}
