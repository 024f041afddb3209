import { concatBytes } from '@trimaran/common'
import { encodeBatch, type BatchToEncode } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import { decodeFetchedRecords } from '../src/consume/fetched-records.ts'

const text = (value: string): Uint8Array => Buffer.from(value)

/** One record in a transaction of `producerId`. */
const written = (baseOffset: number, producerId: number, value: string): BatchToEncode => ({
  baseOffset,
  producerId,
  producerEpoch: 0,
  baseSequence: 0,
  isTransactional: true,
  records: [{ value: text(value), timestampMs: 1 }],
})

/** The control record that ends a transaction: version 0, then type 0 to abort or 1 to commit. */
const marker = (baseOffset: number, producerId: number, type: 0 | 1): BatchToEncode => ({
  ...written(baseOffset, producerId, ''),
  isControl: true,
  records: [{ key: Uint8Array.of(0, 0, 0, type), value: new Uint8Array(6), timestampMs: 1 }],
})

const log = (...batches: BatchToEncode[]): Uint8Array => concatBytes(batches.map(encodeBatch))

const valuesOf = (read: ReturnType<typeof decodeFetchedRecords>): string[] =>
  read.records.map(({ value }) => Buffer.from(value ?? []).toString())

describe('fetched records', () => {
  const twoProducers = log(
    written(0, 7, 'rolled back'),
    written(1, 8, 'committed'),
    written(2, 7, 'rolled back, too'),
    marker(3, 7, 0),
    marker(4, 8, 1),
    written(5, 7, 'the next transaction'),
    marker(6, 7, 1),
  )

  test('records of an aborted transaction are left out, up to its marker', () => {
    const read = decodeFetchedRecords(twoProducers, 0, [{ producerId: 7, firstOffset: 0 }])
    expect(valuesOf(read)).toEqual(['committed', 'the next transaction'])
    expect(read.nextOffset).toBe(7)
  })

  test('all records are returned if the broker lists no aborted transactions', () => {
    expect(valuesOf(decodeFetchedRecords(twoProducers, 0, null))).toHaveLength(4)
  })

  test('non-transactional batches are kept even if their producer id has an aborted transaction', () => {
    const plain = { ...written(0, 7, 'plain'), isTransactional: false }
    const read = decodeFetchedRecords(log(plain), 0, [{ producerId: 7, firstOffset: 0 }])
    expect(valuesOf(read)).toEqual(['plain'])
  })

  test('aborted transactions may be listed in marker order', () => {
    const records = log(
      written(0, 1, 'one'),
      written(1, 2, 'two'),
      marker(2, 2, 0),
      marker(3, 1, 0),
      written(4, 3, 'three'),
      marker(5, 3, 1),
    )
    const aborted = [
      { producerId: 2, firstOffset: 1 },
      { producerId: 1, firstOffset: 0 },
    ]
    expect(valuesOf(decodeFetchedRecords(records, 0, aborted))).toEqual(['three'])
  })

  test('records before the position are skipped, and a truncated batch is ignored', () => {
    const records = log(
      {
        baseOffset: 0,
        records: ['a', 'b', 'c'].map(value => ({ value: text(value), timestampMs: 1 })),
      },
      written(3, 7, 'd'),
    )
    const read = decodeFetchedRecords(records.subarray(0, -1), 1, null)
    expect(valuesOf(read)).toEqual(['b', 'c'])
    expect(read.nextOffset).toBe(3)
  })
})

test('a batch with a wrong checksum is rejected', () => {
  const bytes = encodeBatch(written(7, 1, 'value'))
  bytes[bytes.length - 2] ^= 1
  expect(() => decodeFetchedRecords(bytes, 7, null, 'orders-3')).toThrow(
    'orders-3: the batch at offset 7 is corrupt',
  )
})

// The chaos checks find such a fault of a broker only if the reader passes it on.
test('batches that repeat or go back in offset are not hidden', () => {
  const records = log(written(5, 7, 'a'), written(5, 7, 'b'), written(4, 7, 'c'))
  const read = decodeFetchedRecords(records, 4, null, 'orders-0')
  expect([valuesOf(read), read.nextOffset]).toEqual([['a', 'b', 'c'], 6])
})
