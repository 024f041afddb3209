/** Encodes the records that tests produce, and decodes the records that they read back. */
import { Buffer, isUtf8 } from 'node:buffer'
import { types } from 'node:util'
import { ClusterError } from '@trimaran/common'
import type { OutgoingRecord } from '@trimaran/client'
import {
  ExactNumber,
  parseWithExactIntegers,
  parseWithoutRounding,
  stringifyExactJson,
} from './exact-json.ts'

/** A string, bytes, or an object that is stored as JSON. A null value is a tombstone. */
export type Content = string | Uint8Array | object | null

/** A record for `produce`. */
export interface NewRecord {
  readonly key?: Content
  /** An omitted value also produces a tombstone. */
  readonly value?: Content
  readonly headers?: Readonly<Record<string, Content>>
  /** An alternative to `headers` that keeps their order, and in which a name may repeat. */
  readonly headerList?: readonly { readonly key: string; readonly value: Content }[]
  /** By default the partition is chosen by the key, as in other Kafka clients. */
  readonly partition?: number
  /** The default is the cluster's time (`clock.nowMs()`). */
  readonly timestamp?: number | Date
}

/** A hidden field of a spec's record, which its copies inherit. It applies the topic's schemas. */
export const serializer: unique symbol = Symbol('serializer')

interface Serializable extends NewRecord {
  readonly [serializer]?: (record: NewRecord) => NewRecord
}

/**
 * A record read from a topic. `bytes` is non-enumerable, so assertions and `console.log` ignore it.
 */
export interface StoredRecord<Value = unknown> {
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  /**
   * JSON objects and arrays are parsed, other UTF-8 values are strings, and binary values are
   * Buffers. A JSON integer that a double would round is an object; `String` returns its digits.
   */
  readonly value: Value
  readonly headers: Readonly<Record<string, string | null>>
  /** The record's timestamp, in milliseconds since the Unix epoch. */
  readonly timestamp: number
  readonly bytes: RecordBytes
}

/** The raw bytes of a record, exactly as stored. */
export interface RecordBytes {
  readonly key: Buffer | null
  readonly value: Buffer | null
  /** The headers keep their order, and a name may occur more than once. */
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

/** The form in which a stored record is sent between processes, without the decoded fields. */
export interface RawRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly bytes: RecordBytes
}

export interface EncodedRecord extends RecordBytes, Pick<OutgoingRecord, 'timestampMs'> {
  readonly partition: number | null
}

export const recordFields = ['key', 'value', 'headers', 'partition', 'timestamp', 'headerList']

/** Deeper JSON is treated as text, because serializing or comparing it could overflow the stack. */
const jsonDepthMax = 1000

export function rejectRecord(where: string, problem: string): never {
  throw new ClusterError('BAD_CONFIG', `${where}: ${problem}`)
}

/** Validates and encodes a record in the caller's process, so that errors point to the test. */
export function encodeRecord(newRecord: Serializable): EncodedRecord {
  if (Array.isArray(newRecord))
    rejectRecord(
      'produce',
      'pass records as separate arguments, such as produce(topic, ...records)',
    )
  checkRecordFields('produce', newRecord, recordFields)
  return encodeFields('produce', newRecord[serializer]?.(newRecord) ?? newRecord)
}

/** Returns true if the topic's schemas accept the record, which a fault may have changed. */
export function matchesSchemas(record: Serializable): boolean {
  try {
    record[serializer]?.(record)
    return true
  } catch (error) {
    if (error instanceof ClusterError) return false
    throw error
  }
}

export function checkRecordFields(where: string, record: unknown, valid: readonly string[]): void {
  if (typeof record !== 'object' || record === null)
    rejectRecord(
      where,
      `a record must be an object such as { key: 'a', value: 'b' }, got ${String(record)}`,
    )
  const unknown = Object.keys(record).find(key => !valid.includes(key))
  if (unknown !== undefined)
    rejectRecord(where, `unknown record field "${unknown}"; valid fields are ${valid.join(', ')}`)
}

/** The encoding that produced and expected records share. Errors begin with `where`. */
export function encodeFields(where: string, record: NewRecord): EncodedRecord {
  const { key = null, value = null, partition = null, timestamp } = record
  if (partition !== null && (!Number.isInteger(partition) || partition < 0))
    rejectRecord(where, `partition must be a non-negative integer, got ${partition}`)
  const timestampMs = timestamp === undefined ? undefined : Number(timestamp)
  if (timestampMs !== undefined && !Number.isSafeInteger(timestampMs))
    rejectRecord(where, `timestamp ${String(timestamp)} is neither milliseconds nor a Date`)
  return {
    key: encode(where, 'key', key),
    value: encode(where, 'value', value),
    headers: listHeaders(where, record).map(header => ({
      key: header.key,
      value: encode(where, `header ${header.key}`, header.value),
    })),
    partition,
    ...(timestampMs !== undefined && { timestampMs }),
  }
}

function listHeaders(
  where: string,
  { headers, headerList }: NewRecord,
): Required<NewRecord>['headerList'] {
  if (headerList === undefined)
    return Object.entries(headers ?? {}).map(([key, value]) => ({ key, value }))
  if (headers !== undefined) rejectRecord(where, 'set either headers or headerList')
  const isHeader = (header: { key?: unknown } | null): boolean =>
    typeof header?.key === 'string' && Object.keys(header).sort().join() === 'key,value'
  if (!Array.isArray(headerList) || !headerList.every(isHeader))
    rejectRecord(where, "headerList must be an array such as [{ key: 'a', value: 'b' }]")
  return headerList
}

export const isBytes = (content: unknown): content is ArrayBufferView | ArrayBufferLike =>
  ArrayBuffer.isView(content) || types.isAnyArrayBuffer(content)

function encode(where: string, field: string, content: Content): Buffer | null {
  if (content === null) return null
  if (typeof content === 'string') return Buffer.from(content)
  if (ArrayBuffer.isView(content))
    return Buffer.from(content.buffer, content.byteOffset, content.byteLength)
  if (types.isAnyArrayBuffer(content)) return Buffer.from(content)
  if (typeof content === 'object' && !(content instanceof ExactNumber))
    return Buffer.from(stringifyExactJson(content))
  return rejectRecord(
    where,
    `${field} must be a string, bytes or an object, got ${String(content)}`,
  )
}

/** A repeated name has its last value. */
export const headersAsText = (headers: RecordBytes['headers']): StoredRecord['headers'] =>
  Object.fromEntries(headers.map(({ key, value }) => [key, value?.toString() ?? null]))

export function toStored<Value = unknown>(raw: RawRecord): StoredRecord<Value> {
  const { partition, offset, timestamp, bytes } = raw
  const record = {
    partition,
    offset,
    key: bytes.key === null ? null : bytes.key.toString(),
    value: decode(bytes.value) as Value,
    headers: headersAsText(bytes.headers),
    timestamp,
  }
  // Non-enumerable, because raw bytes would swamp an assertion's diff.
  return Object.defineProperty(record, 'bytes', { value: bytes }) as StoredRecord<Value>
}

export const toRaw = ({ partition, offset, timestamp, bytes }: StoredRecord): RawRecord => ({
  partition,
  offset,
  timestamp,
  bytes,
})

const decode = (value: Buffer | null): unknown =>
  parseContent(value, parseWithExactIntegers) ??
  (value !== null && isUtf8(value) ? value.toString() : value)

/** Returns undefined unless the bytes are a JSON object or array. */
export function parseContent(bytes: Buffer | null, parse = parseWithoutRounding): unknown {
  if (bytes === null || !isUtf8(bytes)) return undefined
  const text = bytes.toString()
  if (!/^\s*[[{]/.test(text)) return undefined
  try {
    const json = parse(text)
    return text.length > jsonDepthMax && isDeeperThan(json, jsonDepthMax) ? undefined : json
  } catch {
    return undefined
  }
}

export const isDeeperThan = (value: unknown, depth: number): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (depth === 0 || Object.values(value).some(member => isDeeperThan(member, depth - 1)))

/**
 * Merges the records of several partitions by timestamp. Offset order is preserved within each
 * partition, regardless of the timestamps.
 */
export function mergeByTimestamp(records: readonly RawRecord[]): RawRecord[] {
  const byPartition = [...Map.groupBy(records, ({ partition }) => partition).values()]
  const queues = byPartition.map(group => group.toSorted((a, b) => b.offset - a.offset))
  const ordered: RawRecord[] = []
  for (;;) {
    let oldest: RawRecord[] | undefined
    for (const queue of queues) {
      const next = queue.at(-1)
      if (next !== undefined && next.timestamp < (oldest?.at(-1)?.timestamp ?? Infinity)) {
        oldest = queue
      }
    }
    const record = oldest?.pop()
    if (record === undefined) return ordered
    ordered.push(record)
  }
}
