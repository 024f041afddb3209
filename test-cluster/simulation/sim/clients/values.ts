import type { DecodedRecord, RecordToEncode } from '@trimaran/protocol'

/**
 * Every record carries a number that is unique in a simulation, then filler. A tombstone has it in
 * a header.
 */
const numberBytes = 4
const numberHeader = 'number'

export interface KeyProfile {
  /** There are few keys, so that most records are superseded. */
  readonly keyCount: number
  /** One in this many records is a tombstone. */
  readonly tombstoneOneIn: number
}

function encodeValue(value: number, fillerBytes: number): Uint8Array {
  const bytes = Buffer.allocUnsafe(numberBytes + fillerBytes)
  bytes.writeUInt32BE(value)
  return bytes.fill(0, numberBytes)
}

function decodeValue(bytes: Uint8Array): number {
  let value = 0
  for (let at = 0; at < numberBytes; at++) value = value * 256 + (bytes[at] as number)
  return value
}

/** Returns 0 if the record has no number. */
export function parseRecordNumber({
  value,
  headers,
}: Pick<DecodedRecord, 'value' | 'headers'>): number {
  const bytes = value ?? headers.find(({ key }) => key === numberHeader)?.value ?? null
  return bytes === null ? 0 : decodeValue(bytes)
}

/** Allocates unique record values. A record is derived from its value, without using the PRNG. */
export class Values {
  #last = 0
  readonly #keys: KeyProfile | null

  constructor(keys: KeyProfile | null) {
    this.#keys = keys
  }

  take(count: number): number[] {
    const values: number[] = []
    while (values.length < count) values.push(++this.#last)
    return values
  }

  record(value: number, fillerBytes: number, timestampMs: number): RecordToEncode {
    const keys = this.#keys
    const isTombstone = keys !== null && (mixed(value) >>> 16) % keys.tombstoneOneIn === 0
    if (!isTombstone) return this.fullRecord(value, fillerBytes, timestampMs)
    const headers = [{ key: numberHeader, value: encodeValue(value, 0) }]
    return { key: deriveRecordKey(value, keys), value: null, headers, timestampMs }
  }

  /** Compacted topics reject records without a key. Other topics drop them if compacted later. */
  keylessRecord(value: number, fillerBytes: number, timestampMs: number): RecordToEncode {
    return { value: encodeValue(value, fillerBytes), timestampMs }
  }

  /** The record is never a tombstone. */
  fullRecord(value: number, fillerBytes: number, timestampMs: number): RecordToEncode {
    const keys = this.#keys
    const content = { value: encodeValue(value, fillerBytes), timestampMs }
    return keys === null ? content : { key: deriveRecordKey(value, keys), ...content }
  }
}

const deriveRecordKey = (value: number, { keyCount }: KeyProfile): Uint8Array =>
  Buffer.from(`key-${mixed(value) % keyCount}`)

/** Hashes a number, so that consecutive ones get unrelated keys. */
function mixed(value: number): number {
  const half = Math.imul(value ^ (value >>> 15), 0x2c1b3c6d)
  return (half ^ (half >>> 13)) >>> 0
}
