import { concatBytes, Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { BATCH_OVERHEAD, encodeBatch } from '../src/records/index.ts'
import { extractRecords } from '../src/records/extract-records.ts'

const inputOf = (batches, offsets, limits = {}) => ({
  data: { offsets, recordBytesMax: 1e8, targetBytes: 1e8, ...limits },
  bytes: [concatBytes(batches)],
})
const batchOf = (...lengths) =>
  encodeBatch({
    compression: 'zstd',
    records: lengths.map(length => ({ value: new Uint8Array(length), timestampMs: 0 })),
  })

test('selected records are copied from compacted batches of any codec', () => {
  const random = new Prng(1, 1)
  const subset = (length: number) => [...Array(length).keys()].filter(() => random.chance(1, 2))
  for (let round = 0; round < 40; round++) {
    const stored = new Set<number>()
    const batches = [...subset(3), 3].map(index => {
      const baseOffset = 10 * index
      const records = subset(10).map(offsetDelta => ({
        offsetDelta,
        value: Uint8Array.of(baseOffset + offsetDelta),
        timestampMs: 0,
      }))
      for (const { value } of records) stored.add(value[0])
      const compression = random.pick(['none', 'gzip', 'snappy', 'lz4', 'zstd'])
      return encodeBatch({ baseOffset, records, lastOffsetDelta: 9, compression })
    })
    const offsets = subset(40)
    const { data, bytes } = extractRecords.run(inputOf(batches, [...offsets, 40]))
    expect(data).toEqual(
      offsets.map(each => (stored.has(each) ? { keyLength: -1, valueLength: 1 } : 'deleted')),
    )
    expect([...bytes[0]]).toEqual(offsets.filter(each => stored.has(each)))
  }
})

test('the output is bounded', () => {
  const input = inputOf([batchOf(11, 10, 10, 10)], [0, 1, 2, 3], {
    recordBytesMax: 10,
    targetBytes: 15,
  })
  expect(extractRecords.run(input).data).toMatchObject([
    'too-large',
    { valueLength: 10 },
    { valueLength: 10 },
  ])
})

test('a batch that cannot be decompressed is reported', () => {
  const batch = batchOf(5).fill(7, BATCH_OVERHEAD)
  expect(extractRecords.run(inputOf([batch], [0])).data).toEqual(['malformed'])
})

test('a large batch is left to a worker thread', () => {
  const input = inputOf([batchOf(1, 9 * 2 ** 20)], [0])
  expect(extractRecords.runBriefly(input)).toBeNull()
  expect(extractRecords.run(input).data).toMatchObject([{ valueLength: 1 }])
})
