import { decodeFetchedRecords } from '@trimaran/client/fetched-records'
import { encodeBatch } from '@trimaran/protocol'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { truncateBatches } from '../src/checker/injection/staged-input.ts'

const decode = bytes => decodeFetchedRecords(bytes, 0, null, 'orders-0')

test('truncated batches have exactly the records below the end, also after compaction', async () => {
  const deltas = fc.subarray([0, 1, 2, 3, 4], { minLength: 1 })
  const batches = fc.array(fc.tuple(deltas, fc.constantFrom('none', 'gzip')), { maxLength: 3 })
  const property = fc.property(batches, fc.nat(16), (shapes, end) => {
    const bytes = Buffer.concat(
      shapes.map(([offsetDeltas, compression], at) => {
        const records = offsetDeltas.map(offsetDelta => ({
          offsetDelta,
          timestampMs: 100 - offsetDelta,
        }))
        return encodeBatch({ baseOffset: 5 * at, compression, records })
      }),
    )
    const { records, nextOffset } = decode(truncateBatches(bytes, end))
    expect(records).toEqual(decode(bytes).records.filter(({ offset }) => offset < end))
    expect(nextOffset).toBeLessThanOrEqual(end)
  })
  await fc.assert(property, { seed: 1 })
})
