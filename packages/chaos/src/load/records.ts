import type { ConsumedRecord, OutgoingRecord } from '@trimaran/client'

/** The contents of a record in a compacted topic, which follow from its number. */
export interface KeyedNumber {
  readonly number: number
  readonly key: string
  /** This text follows the number in the value, to give the record its size. */
  readonly padding: string
  readonly isTombstone: boolean
}

/** Keys that are written again and again, so that most of what is stored is superseded. */
const hotKeys = 8
/** Keys that are written seldom. Their last values are large, so that they fill segments cleaned long ago. */
const coldKeys = 128
const coldEvery = 8
const hotPadding = 'x'.repeat(1000)
const coldPadding = 'x'.repeat(16_000)
const tombstoneEvery = 10
const tombstoneHeader = 'record'

const utf8 = new TextDecoder()

/** Derives key and value from the number alone, so that a reader can tell whether a record has the right key. */
export function keyedNumber(number: number): KeyedNumber {
  // Knuth's multiplicative hash, which gives neighbouring numbers unrelated results.
  const drawn = Math.imul(number, 0x9e_37_79_b1) >>> 0
  const isCold = (drawn >>> 8) % coldEvery === 0
  const key = isCold ? `cold-${(drawn >>> 12) % coldKeys}` : `hot-${(drawn >>> 12) % hotKeys}`
  const padding = isCold ? coldPadding : hotPadding
  return { number, key, padding, isTombstone: (drawn >>> 20) % tombstoneEvery === 0 }
}

export const plainRecord = (number: number): OutgoingRecord => ({
  key: null,
  value: Buffer.from(String(number)),
})

/** The number of a record without a value is in a header. */
export function keyedRecord({ number, key, padding, isTombstone }: KeyedNumber): OutgoingRecord {
  const text = Buffer.from(String(number))
  return isTombstone
    ? { key: Buffer.from(key), value: null, headers: [{ key: tombstoneHeader, value: text }] }
    : { key: Buffer.from(key), value: Buffer.from(`${number} ${padding}`) }
}

/** Returns -1, a value that is never sent, if the load cannot have written this record under this key. */
export function numberOf({ key, value, headers }: ConsumedRecord): number {
  const text = utf8.decode(value ?? headers[0]?.value ?? new Uint8Array())
  const [digits = ''] = text.split(' ', 1)
  if (!/^\d{1,15}$/.test(digits)) return -1
  const number = Number(digits)
  const sent = key === null ? plainRecord(number) : keyedRecord(keyedNumber(number))
  return isSame(sent.key, key) && isSame(sent.value, value) ? number : -1
}

const isSame = (sent: Uint8Array | null, read: Uint8Array | null): boolean =>
  sent === null || read === null ? sent === read : Buffer.compare(sent, read) === 0
