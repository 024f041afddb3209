import { Prng } from '@trimaran/common'
import { encodeBatch } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { SimDisk } from '../src/testing/index.ts'
import { config, startMs } from './compaction-support.ts'
import { Bench, headersIn } from '@trimaran/test-support/log/fixtures'

class CountingDisk extends SimDisk {
  readBytes = 0

  override open(...args: Parameters<SimDisk['open']>): ReturnType<SimDisk['open']> {
    const file = super.open(...args)
    const read = file.read.bind(file)
    file.read = (position, lengthBytes) => {
      if (file.path.endsWith('.log')) this.readBytes += lengthBytes
      return read(position, lengthBytes)
    }
    return file
  }
}

/** Returns how many bytes of a segment are read to fetch the batch in its middle. */
async function costOfFetch(batchCount: number): Promise<number> {
  const disk = new CountingDisk({ random: new Prng(1) })
  const bench = new Bench({ config: { segmentBytes: 2 ** 30 }, disk })
  for (let at = 0; at < batchCount; at++) bench.append({ valueBytes: 1000 })
  await bench.restart()
  disk.readBytes = 0
  const limits = { maxBytes: 1500, endOffset: Infinity, minOneBatch: true, reader: 'replica' }
  const { records } = bench.log.fetch(batchCount / 2, limits)
  expect(headersIn(records)[0].baseOffset).toBe(batchCount / 2)
  return disk.readBytes
}

test('a fetch reads no more of a large log than of a small one', async () => {
  const small = await costOfFetch(40)
  expect(small).toBeGreaterThan(0)
  expect(await costOfFetch(4000)).toBeLessThanOrEqual(small)
})

test.each([
  ['small records', { batchCount: 400, recordCount: 200, valueBytes: 30, compression: 'none' }],
  ['compressed data', { batchCount: 60, recordCount: 1, valueBytes: 50_000, compression: 'lz4' }],
  ['large records', { batchCount: 100, recordCount: 1, valueBytes: 100_000, compression: 'none' }],
] as const)('a compaction of %s reads little more than it processes', async (_, shape) => {
  const random = new Prng(1)
  const disk = new CountingDisk({ random })
  const bench = new Bench({ config: { ...config, segmentBytes: 2 ** 30 }, disk })
  for (let batch = 0; batch < shape.batchCount; batch++) {
    // The keys are unique, so the pass writes nothing and has processed only what it has read.
    const records = Array.from({ length: shape.recordCount }, (_record, index) => ({
      key: Buffer.from(`${batch} ${index}`),
      value: random.bytes(shape.valueBytes),
      timestampMs: startMs,
    }))
    bench.appendBytes(encodeBatch({ records, compression: shape.compression }), 0)
  }
  bench.log.roll()
  await bench.restart()
  disk.readBytes = 0
  const pass = bench.log.startCompaction(bench.log.logEndOffset, startMs)
  while (pass.step());
  expect(pass.processedBytes).toBeGreaterThanOrEqual(bench.log.sizeBytes)
  expect(disk.readBytes / pass.processedBytes).toBeLessThan(1.3)
})
