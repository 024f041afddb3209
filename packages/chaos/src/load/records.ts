/**
 * The records of the chaos workload. Each carries a number that is unique within the run, and that
 * identifies it in the history (the log of all client operations).
 */
import type { ConsumedRecord, OutgoingRecord } from '@trimaran/client'

/** The contents of a record in a compacted topic, derived from its number. */
export interface KeyedContent {
  readonly number: number
  readonly key: string
  /** Appended to the number in the value, to set the record's size. */
  readonly padding: string
  readonly isTombstone: boolean
}

/** Hot keys are overwritten frequently, so that most stored records are superseded. */
const hotKeys = 8
/**
 * Cold keys are written rarely. Their values are large, so that they fill old, already compacted
 * segments.
 */
const coldKeys = 128
const coldEvery = 8
const hotPadding = 'x'.repeat(1000)
const coldPadding = 'x'.repeat(16_000)
const tombstoneEvery = 10
const tombstoneHeader = 'record'

const utf8 = new TextDecoder()

/**
 * Derives the key and value from the number alone, so that a consumer can verify the record's key.
 */
export function keyedContentOf(number: number): KeyedContent {
  // Knuth's multiplicative hash, which gives neighbouring numbers unrelated results.
  const hash = Math.imul(number, 0x9e_37_79_b1) >>> 0
  const isCold = (hash >>> 8) % coldEvery === 0
  const key = isCold ? `cold-${(hash >>> 12) % coldKeys}` : `hot-${(hash >>> 12) % hotKeys}`
  const padding = isCold ? coldPadding : hotPadding
  return { number, key, padding, isTombstone: (hash >>> 20) % tombstoneEvery === 0 }
}

export const plainRecord = (number: number): OutgoingRecord => ({
  key: null,
  value: Buffer.from(String(number)),
})

/** A tombstone has no value, so it carries its number in a header. */
export function keyedRecord({ number, key, padding, isTombstone }: KeyedContent): OutgoingRecord {
  const text = Buffer.from(String(number))
  return isTombstone
    ? { key: Buffer.from(key), value: null, headers: [{ key: tombstoneHeader, value: text }] }
    : { key: Buffer.from(key), value: Buffer.from(`${number} ${padding}`) }
}

/**
 * Returns the record's number, or -1 (which is never sent) if the workload cannot have written this
 * key and value.
 */
export function parseRecordNumber({ key, value, headers }: ConsumedRecord): number {
  const text = utf8.decode(value ?? headers[0]?.value ?? new Uint8Array())
  const [digits = ''] = text.split(' ', 1)
  if (!/^\d{1,15}$/.test(digits)) return -1
  const number = Number(digits)
  const sent = key === null ? plainRecord(number) : keyedRecord(keyedContentOf(number))
  return equalOrBothNull(sent.key, key) && equalOrBothNull(sent.value, value) ? number : -1
}

const equalOrBothNull = (sent: Uint8Array | null, read: Uint8Array | null): boolean =>
  sent === null || read === null ? sent === read : Buffer.compare(sent, read) === 0
