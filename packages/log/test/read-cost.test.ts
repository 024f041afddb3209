import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { SimDisk } from '../src/testing/index.ts'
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
