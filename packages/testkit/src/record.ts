import { Buffer, isUtf8 } from 'node:buffer'
import { ClusterError } from '@trimaran/common'
import type { OutgoingRecord } from '@trimaran/client'

/** Text, bytes, or an object that is stored as JSON; null is a tombstone. */
export type Content = string | Uint8Array | object | null

/** A record for `produce`. */
export interface Seed {
  readonly key?: Content
  /** A record without a value is a tombstone, too. */
  readonly value?: Content
  readonly headers?: Readonly<Record<string, Content>>
  /** By default the key chooses the partition, as in every Kafka client. */
  readonly partition?: number
  /** The default is the cluster's time (`clock.nowMs()`). */
  readonly timestamp?: number | Date
}

/** A record that is in a topic. Assertions and `console.log` see all of it but `bytes`. */
export interface StoredRecord<Value = unknown> {
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  /** Objects and arrays in JSON come parsed, other text as it is, and what is no text as a Buffer. */
  readonly value: Value
  readonly headers: Readonly<Record<string, string | null>>
  /** The record's time in milliseconds since 1970. */
  readonly timestamp: number
  readonly bytes: RecordBytes
}

/** Holds the bytes of a record exactly as they are stored. */
export interface RecordBytes {
  readonly key: Buffer | null
  readonly value: Buffer | null
  /** The headers keep their order, and a name may occur more than once. */
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[]
}

/** A stored record travels between processes in this form, without the fields that are decoded from its bytes. */
export interface RawRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly bytes: RecordBytes
}

export interface EncodedSeed extends OutgoingRecord {
  readonly partition: number | null
}

const seedKeys = ['key', 'value', 'headers', 'partition', 'timestamp']

const bad = (text: string): never => {
  throw new ClusterError('BAD_CONFIG', text)
}

/** Checks a record and encodes it. Throws where it is called, so that the mistake is found there. */
export function encodeSeed(seed: Seed): EncodedSeed {
  if (Array.isArray(seed)) return bad('produce: give records one by one, as in ...records')
  if (typeof seed !== 'object' || seed === null) {
    return bad(
      `produce: a record is an object, as in { key: 'a', value: 'b' }, not ${String(seed)}`,
    )
  }
  const unknown = Object.keys(seed).find(key => !seedKeys.includes(key))
  if (unknown !== undefined)
    return bad(`produce: a record has no "${unknown}"; it may have ${seedKeys.join(', ')}`)
  const { key = null, value = null, headers = {}, partition = null, timestamp } = seed
  if (partition !== null && (!Number.isInteger(partition) || partition < 0))
    return bad(`produce: partition ${partition} is no number of a partition`)
  const timestampMs = timestamp === undefined ? undefined : Number(timestamp)
  if (timestampMs !== undefined && !Number.isSafeInteger(timestampMs))
    return bad(`produce: timestamp ${String(timestamp)} is neither milliseconds nor a Date`)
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

function encode(what: string, content: Content): Buffer | null {
  if (content === null) return null
  if (typeof content === 'string') return Buffer.from(content)
  if (ArrayBuffer.isView(content))
    return Buffer.from(content.buffer, content.byteOffset, content.byteLength)
  if (typeof content === 'object') return Buffer.from(JSON.stringify(content))
  return bad(
    `produce: ${what} ${String(content)} is neither text, nor bytes, nor an object; write it as text`,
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
  // Bytes in an assertion's diff would hide everything else.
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
 * Returns records of several partitions in one order: always the oldest of those that are next in their partitions.
 * Within a partition the order of offsets holds, whatever the timestamps say.
 */
export function inOrder(records: readonly RawRecord[]): RawRecord[] {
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
