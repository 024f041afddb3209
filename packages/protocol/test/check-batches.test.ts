import { expect, test } from 'vitest'
import {
  checkBatches,
  compressions,
  decodeBatch,
  encodeBatch,
  errorCodes,
  readBatchHeader,
} from '../src/index.ts'
import { recompress } from '../src/records/recompress.ts'

const MiB = 1024 * 1024
const text = Array.from(
  { length: 3000 },
  (_, at) => `{"id":${at},"of":"user-${(at * at) % 997}"}`,
).join()
const records = [{ timestampMs: 1, key: null, value: new TextEncoder().encode(text), headers: [] }]
const batch = encodeBatch({ records })
const zeros = (sizeBytes: number) =>
  encodeBatch({
    records: [{ timestampMs: 1, value: new Uint8Array(sizeBytes) }],
    compression: 'zstd',
  })

const inputOf = (bytes: Uint8Array[], rules = {}) => ({
  bytes,
  data: bytes.map(() => ({
    apiVersion: 9,
    maxMessageBytes: 1_048_588,
    timestampType: 'logAppendTime',
    codec: null,
    ...rules,
  })),
})
const stored = rules => checkBatches.run(inputOf([batch], rules)).bytes[0]

test.each([
  ['gzip', 1, 9],
  ['zstd', 1, 19],
] as const)(
  'compression.%s.level of the topic decides how small a batch becomes',
  (codec, low, high) => {
    const [fast, small] = [stored({ codec, level: low }), stored({ codec, level: high })]
    expect(small.length).toBeLessThan(fast.length)
    for (const packed of [fast, small]) {
      expect(readBatchHeader(packed, 0).compression).toBe(codec)
      expect(decodeBatch(packed, 0).records).toEqual(decodeBatch(batch, 0).records)
    }
  },
)

test.each(compressions)(
  'a batch that is recompressed as %s is what a producer would have sent',
  codec => {
    const producer = {
      records,
      producerId: 7,
      producerEpoch: 2,
      baseSequence: 5,
      isTransactional: true,
    }
    const sent = encodeBatch({ ...producer, compression: codec === 'zstd' ? 'lz4' : 'zstd' })
    const [changed] = checkBatches.run(inputOf([sent], { codec })).bytes
    expect(Buffer.compare(changed, encodeBatch({ ...producer, compression: codec }))).toBe(0)
  },
)

test('a recompressed batch must not be larger than the topic allows', () => {
  const packed = stored({ codec: 'gzip' })
  const becomes = (maxMessageBytes: number) =>
    checkBatches.run(inputOf([packed], { codec: 'none', maxMessageBytes })).data[0]
  expect(packed.length).toBeLessThan(batch.length)
  expect(becomes(batch.length)).toBe('changed')
  expect(becomes(batch.length - 1)).toMatchObject({ errorCode: errorCodes.MESSAGE_TOO_LARGE })
})

test('a batch that decompresses to more than 64 MiB is recompressed too', () => {
  const large = zeros(65 * MiB)
  const changed = recompress(large, readBatchHeader(large, 0), 'lz4')
  expect(readBatchHeader(changed, 0).compression).toBe('lz4')
})

test('batches that exceed the decompression limit count against the budget of their request', () => {
  const bombs = Array(8).fill(zeros(33 * MiB))
  const { data } = checkBatches.run(inputOf([...bombs, zeros(10)]))
  expect(data.at(-1)).toMatchObject({ errorCode: errorCodes.MESSAGE_TOO_LARGE })
})

test('a brief run gives up on large compression work without rejecting the batch', () => {
  const large = zeros(3 * MiB)
  expect(checkBatches.runBriefly(inputOf([large, large])).data).toEqual(['same', 'same'])
  expect(checkBatches.runBriefly(inputOf([large, large, large]))).toBeNull()
  expect(checkBatches.runBriefly(inputOf([large], { codec: 'gzip' }))).toBeNull()
  expect(checkBatches.runBriefly(inputOf(Array(40).fill(batch), { codec: 'gzip' }))).toBeNull()
})
