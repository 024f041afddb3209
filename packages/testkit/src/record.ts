/** Encodes the records that tests produce, and decodes the records that they read back. */
import { Buffer, isUtf8 } from 'node:buffer'
import { ClusterError } from '@trimaran/common'
import type { OutgoingRecord } from '@trimaran/client'

/** A string, bytes, or an object that is stored as JSON. A null value is a tombstone. */
export type Content = string | Uint8Array | object | null

/** A record for `produce`. */
export interface Seed {
  readonly key?: Content
  /** An omitted value also produces a tombstone. */
  readonly value?: Content
  readonly headers?: Readonly<Record<string, Content>>
  /** By default the partition is chosen by the key, as in other Kafka clients. */
  readonly partition?: number
  /** The default is the cluster's time (`clock.nowMs()`). */
  readonly timestamp?: number | Date
}

/** An alias of `Seed`. */
export type NewRecord = Seed

/**
 * A record read from a topic. `bytes` is non-enumerable, so assertions and `console.log` ignore it.
 */
export interface StoredRecord<Value = unknown> {
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  /**
   * JSON objects and arrays are parsed, other UTF-8 values are strings, and binary values are
   * Buffers.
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

export interface EncodedRecord extends OutgoingRecord {
  readonly partition: number | null
}

const recordFields = ['key', 'value', 'headers', 'partition', 'timestamp']

const throwBadConfig = (text: string): never => {
  throw new ClusterError('BAD_CONFIG', text)
}

/** Validates and encodes a record in the caller's process, so that errors point to the test. */
export function encodeRecord(newRecord: Seed): EncodedRecord {
  if (Array.isArray(newRecord))
    return throwBadConfig(
      'produce: pass records as separate arguments, such as produce(topic, ...records)',
    )
  if (typeof newRecord !== 'object' || newRecord === null) {
    return throwBadConfig(
      `produce: a record must be an object such as { key: 'a', value: 'b' }, got ${String(newRecord)}`,
    )
  }
  const unknown = Object.keys(newRecord).find(key => !recordFields.includes(key))
  if (unknown !== undefined)
    return throwBadConfig(
      `produce: unknown record field "${unknown}"; valid fields are ${recordFields.join(', ')}`,
    )
  const { key = null, value = null, headers = {}, partition = null, timestamp } = newRecord
  if (partition !== null && (!Number.isInteger(partition) || partition < 0))
    return throwBadConfig(`produce: partition must be a non-negative integer, got ${partition}`)
  const timestampMs = timestamp === undefined ? undefined : Number(timestamp)
  if (timestampMs !== undefined && !Number.isSafeInteger(timestampMs))
    return throwBadConfig(
      `produce: timestamp ${String(timestamp)} is neither milliseconds nor a Date`,
    )
  return {
    key: encode('key', key),
    value: encode('value', value),
    headers: Object.entries(headers).map(([name, content]) => ({
      key: name,
      value: encode(`header ${name}`, content),
    })),
    partition,
    ...(timestampMs !== undefined && { timestampMs }),
  }
}

function encode(field: string, content: Content): Buffer | null {
  if (content === null) return null
  if (typeof content === 'string') return Buffer.from(content)
  if (ArrayBuffer.isView(content))
    return Buffer.from(content.buffer, content.byteOffset, content.byteLength)
  if (typeof content === 'object') return Buffer.from(JSON.stringify(content))
  return throwBadConfig(
    `produce: ${field} must be a string, bytes or an object, got ${String(content)}`,
  )
}

export function toStored<Value = unknown>(raw: RawRecord): StoredRecord<Value> {
  const { partition, offset, timestamp, bytes } = raw
  const record = {
    partition,
    offset,
    key: bytes.key === null ? null : bytes.key.toString(),
    value: decode(bytes.value) as Value,
    headers: Object.fromEntries(
      bytes.headers.map(({ key, value }) => [key, value === null ? null : value.toString()]),
    ),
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

function decode(value: Buffer | null): unknown {
  if (value === null) return null
  if (!isUtf8(value)) return value
  const text = value.toString()
  if (!/^\s*[[{]/.test(text)) return text
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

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
