/**
 * Finds the schema of each key and value: from a header, from the schema registry's five-byte
 * prefix, or by topic name.
 */
import { formatSize } from '@trimaran/diagnostics/format'
import {
  decodeConsumerOffsetsKey,
  decodeGroupMetadataValue,
  decodeOffsetCommitValue,
  decodeTransactionLogKey,
  decodeTransactionLogValue,
  groupRecordSchemas,
  ProtocolError,
  Reader,
  type RecordSchema,
  shareStateRecordSchemas,
  streamsGroupRecordSchemas,
} from '@trimaran/protocol'
import type { RegistryTransport, SchemaName } from '@trimaran/registry/rest-client'
import { SchemaError } from '@trimaran/schema/format'
import {
  messageAt,
  protobufToJson,
  rawFields,
  readMessageIndexes,
} from '@trimaran/schema/protobuf-decoder'
import {
  decoderInput,
  type Frame,
  idPrefixBytes,
  parseFrame,
  type RecordPart as Part,
} from '@trimaran/schema/wire-format'
import type { StoredRecord } from './batches.ts'
import { Content, parsedBytesMax, type Decoded } from './content.ts'
import type { FilterRecord } from './filter.ts'
import type { Schema } from './record-schema.ts'
import { schemaText, type Schemas } from './schema-sources.ts'

const internalTopics = new Set(['__consumer_offsets', '__transaction_state', '__share_group_state'])

/**
 * A key or value without a schema ID. It is decoded with the schema file that is named after its
 * topic, such as `orders-value.avsc`.
 */
interface Unframed {
  readonly name: SchemaName
  readonly payload: Buffer
}

interface SchemaLoader {
  schema(name: SchemaName): Promise<Schema>
  subjectsOf(id: string): Promise<string[] | null>
}

/**
 * A 64-bit integer, which is a common key type, also starts with 0, and its next four bytes can
 * equal the ID of an unrelated schema.
 */
const mayBeLong = ({ indexes, payload }: Frame): boolean =>
  indexes === null && idPrefixBytes + payload.length === 8

/**
 * Any binary value that starts with 0 looks like a schema ID, so limit the number and duration of
 * lookups per request.
 */
const lookupsMax = 50
const lookupMsMax = 4000
const notLookedUp: Schema = {
  format: 'none',
  problem:
    'The schema was not looked up: the records reference too many schemas, or the registry is slow.',
  isAbsent: true,
}

/** Decodes the records of one topic for one request. */
export class RecordDecoder {
  readonly #load: SchemaLoader
  readonly #topic: string
  readonly #topicSchemas: Readonly<Record<Part, Schema>>
  readonly #referencedSchemas = new Map<string, Schema>()
  /** The subjects of the schema IDs that 8-byte keys and values appear to reference. */
  readonly #subjectsById = new Map<string, readonly string[] | null>()
  #lookupMs = 0

  private constructor(load: SchemaLoader, topic: string, key: Schema, value: Schema) {
    this.#load = load
    this.#topic = topic
    this.#topicSchemas = { key, value }
  }

  static async open(
    schemas: Schemas,
    topic: string,
    builtInRegistry: RegistryTransport | null = null,
  ): Promise<RecordDecoder> {
    const load: SchemaLoader = {
      schema: name => schemas.get(name, builtInRegistry),
      subjectsOf: id => schemas.subjectsOf(id, builtInRegistry),
    }
    const loadTopicSchema = (part: Part): Promise<Schema> =>
      load.schema({ by: 'subject', name: `${topic}-${part}` })
    return new RecordDecoder(
      load,
      topic,
      await loadTopicSchema('key'),
      await loadTopicSchema('value'),
    )
  }

  /**
   * Prepares a record for filtering. This is synchronous unless the record references a schema that
   * has yet to be looked up.
   */
  toFilterRecord(partition: number, record: StoredRecord): FilterRecord | Promise<FilterRecord> {
    const keyFrame = parseFrame(record, 'key')
    const valueFrame = parseFrame(record, 'value')
    const lookup = this.#lookUp(keyFrame) ?? this.#lookUp(valueFrame)
    if (lookup !== null) return lookup.then(() => this.toFilterRecord(partition, record))
    return {
      partition,
      offset: record.offset,
      timeMs: record.timestampMs,
      size: (record.key?.length ?? 0) + (record.value?.length ?? 0),
      key: this.#decodeContent(record, 'key', keyFrame),
      value: this.#decodeContent(record, 'value', valueFrame),
      headers: record.headers.map(({ key, value }) => ({
        name: key,
        value: value && new Content(value),
      })),
    }
  }

  /** Starts the next lookup that a frame needs. Returns null if none is needed or allowed. */
  #lookUp(frame: Frame | null): Promise<void> | null {
    if (frame === null || this.#lookupMs >= lookupMsMax) return null
    const { name } = frame.name
    const schema = this.#referencedSchemas.get(name)
    if (schema === undefined)
      return this.#referencedSchemas.size < lookupsMax
        ? this.#store(this.#referencedSchemas, name, this.#load.schema(frame.name))
        : null
    return schema.format !== 'none' && mayBeLong(frame) && !this.#subjectsById.has(name)
      ? this.#store(this.#subjectsById, name, this.#load.subjectsOf(name))
      : null
  }

  async #store<T>(results: Map<string, T>, name: string, lookup: Promise<T>): Promise<void> {
    const startMs = performance.now()
    results.set(name, await lookup)
    this.#lookupMs += performance.now() - startMs
  }

  /**
   * Decides whether eight bytes are a schema ID with data or a 64-bit integer. If they could be
   * either, it returns the reason, which a search reports since it may have missed the record.
   */
  #isFramedDespiteLength(schema: Schema, frame: Frame, part: Part): boolean | string {
    if (schema.format === 'none')
      return schema.isAbsent && schema !== notLookedUp ? false : schema.problem
    const ownSubject = `${this.#topic}-${part}`
    const subjects = this.#subjectsById.get(frame.name.name) ?? null
    if (subjects?.includes(ownSubject)) return true
    if (decode(schema, frame).problem !== null) return false
    const doubt = `An 8-byte ${part} fits ${schemaText(frame.name)} but may be a 64-bit integer`
    if (subjects === null) return `${doubt}, and the registry did not list the schema's subjects.`
    if (subjects.length > 0 && subjects.every(each => /-(?:key|value)$/.test(each)))
      return `${doubt}. To decode it, register the schema under ${ownSubject}.`
    return true
  }

  #decodeContent(record: StoredRecord, part: Part, frame: Frame | null): Content | null {
    const bytes = record[part]
    if (bytes === null) return null
    if (internalTopics.has(this.#topic))
      return new Content(bytes, () => decodeInternal(this.#topic, record, part))
    const fallback = this.#topicSchemas[part]
    const referenced = frame && (this.#referencedSchemas.get(frame.name.name) ?? notLookedUp)
    if (referenced !== null && frame !== null) {
      const isFramed = mayBeLong(frame)
        ? this.#isFramedDespiteLength(referenced, frame, part)
        : referenced.format !== 'none' || isAbsent(fallback)
      if (isFramed === true) return new Content(bytes, () => decode(referenced, frame))
      if (isFramed !== false && isAbsent(fallback))
        return new Content(bytes, () => undecoded(isFramed))
    }
    if (isAbsent(fallback)) return new Content(bytes)
    const name = { by: 'subject', name: `${this.#topic}-${part}` } as const
    return new Content(bytes, () => decode(fallback, { name, payload: bytes }))
  }
}

const undecoded = (problem: string): Decoded => ({
  format: 'binary',
  json: null,
  schema: null,
  problem,
})

const isAbsent = (schema: Schema): boolean => schema.format === 'none' && schema.isAbsent
const hasFraming = (data: Frame | Unframed): data is Frame => data.name.by !== 'subject'

const splitMessageIndexes = (data: Frame | Unframed): { indexes: number[]; rest: Buffer } =>
  hasFraming(data)
    ? readMessageIndexes(decoderInput(data, 'PROTOBUF'))
    : { indexes: [0], rest: data.payload }

function decode(schema: Schema, frame: Frame | Unframed): Decoded {
  const label = schemaText(frame.name)
  const { payload } = frame
  const failure = (problem: string): Decoded => ({
    format: 'binary',
    json: null,
    schema: label,
    problem,
  })
  if (payload.length > parsedBytesMax)
    return failure(`Schemas are applied only to values of up to ${formatSize(parsedBytesMax)}.`)
  if (schema.format === 'none') return { ...failure(schema.problem), ...decodeWithoutSchema(frame) }
  const success = { format: schema.format, schema: label, problem: null }
  try {
    if (schema.format === 'json') return { ...success, json: payload.toString() }
    if (schema.format === 'avro') {
      const { avro } = schema
      const json = hasFraming(frame) ? avro.decode(payload) : avro.decodeUnframed(payload)
      return { ...success, json }
    }
    const { indexes, rest } = splitMessageIndexes(frame)
    const warnings: string[] = []
    const type = schema.message ?? messageAt(schema.files, indexes, text => warnings.push(text))
    const json = protobufToJson(schema.files, type, rest)
    return { ...success, json, schema: `${label}, ${warnings[0] ?? type.typeName}` }
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    return failure(`The data does not match ${label}: ${error.message}.`)
  }
}

/** Decodes without a schema, which works for JSON and, by field number, for Protobuf. */
function decodeWithoutSchema(frame: Frame | Unframed): Partial<Decoded> {
  const plain = new Content(frame.payload)
  if (plain.format === 'json') return { format: 'json', json: plain.text, problem: null }
  try {
    const json = rawFields(splitMessageIndexes(frame).rest)
    return json === null ? {} : { format: 'protobuf', json }
  } catch (error) {
    if (error instanceof SchemaError) return {}
    throw error
  }
}

/**
 * Returns the schema of an internal topic's record by its key type. Returns undefined for offset
 * commits and classic group metadata, which have their own decoders.
 */
function recordSchemaOf(topic: string, key: Uint8Array): RecordSchema | undefined {
  const keyType = new Reader(key).int16()
  const isShareState = topic === '__share_group_state'
  const schemas = isShareState
    ? shareStateRecordSchemas
    : [...groupRecordSchemas, ...streamsGroupRecordSchemas]
  const schema = schemas.find(({ type }) => type === keyType)
  if (isShareState && schema === undefined)
    throw new ProtocolError(`unknown key version ${keyType}`)
  return schema
}

function decodeInternal(topic: string, record: StoredRecord, part: Part): Decoded {
  const bytes = record[part] ?? Buffer.of()
  const fields = (): unknown => {
    if (bytes.length > parsedBytesMax) throw new ProtocolError('it is too large')
    if (topic === '__transaction_state')
      return part === 'key' ? decodeTransactionLogKey(bytes) : decodeTransactionLogValue(bytes)
    const schema = recordSchemaOf(topic, record.key ?? Buffer.of())
    if (schema !== undefined)
      return part === 'key'
        ? { kind: schema.name, ...schema.decodeKey(bytes) }
        : schema.decodeValue(bytes)
    const key = decodeConsumerOffsetsKey(record.key ?? Buffer.of())
    if (part === 'key') return key
    if (key.kind === 'other') throw new ProtocolError(`unknown key version ${key.version}`)
    return key.kind === 'offsetCommit'
      ? decodeOffsetCommitValue(bytes)
      : decodeGroupMetadataValue(bytes)
  }
  try {
    const json = JSON.stringify(fields(), function (this: Record<string, unknown>, name, value) {
      const original = this[name]
      return original instanceof Uint8Array
        ? Buffer.from(original).toString('base64')
        : (value as unknown)
    })
    return { format: 'kafka', json, schema: null, problem: null }
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    return undecoded(`The record cannot be decoded: ${error.message}.`)
  }
}
