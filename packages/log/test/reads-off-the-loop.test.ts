import { must, type Offset } from '@trimaran/common'
import { settled } from '@trimaran/common/testing/sim-clock'
import { readBatchHeader } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { batch, Bench } from './support.ts'

const limits = { maxBytes: 10_000, endOffset: Infinity, minOneBatch: true }

/** A log in segments of four batches, with nothing in memory. Its last eight batches count as warm. */
async function filled(batches = 100): Promise<Bench> {
  const bench = new Bench({ config: { segmentBytes: 500 }, warmBytes: 1000 })
  bench.appendMany(batches, { valueBytes: 50 })
  await bench.restart()
  return bench
}

const firstOffset = (bytes: Uint8Array): Offset => readBatchHeader(bytes, 0).baseOffset

test('loaded bytes are read without the disk until they are released', async () => {
  const bench = await filled()
  bench.log.read(0, limits)
  const cold = must(bench.log.coldRead(0, limits.maxBytes), 'the start of the log is cold')
  await cold.load()
  const reads = bench.count('read')
  const bytes = bench.log.read(0, limits)
  expect(firstOffset(bytes)).toBe(0)
  expect(bytes.length).toBeGreaterThan(400)
  expect(reads()).toBe(0)
  cold.release()
  expect(bench.log.read(0, limits)).toEqual(bytes)
  expect(reads()).toBe(1)
})

test('each reader of a segment keeps its own loaded bytes', async () => {
  const bench = await filled()
  const cold = [0, 2, 0].map(offset => must(bench.log.coldRead(offset, 200), `${offset} is cold`))
  for (const { load } of cold) await load()
  must(cold[2], 'a third reader').release()
  const reads = bench.count('read')
  expect(firstOffset(bench.log.read(0, { ...limits, maxBytes: 200 }))).toBe(0)
  expect(firstOffset(bench.log.read(2, { ...limits, maxBytes: 200 }))).toBe(2)
  expect(reads()).toBe(0)
})

test('bytes that are released during their load are not kept', async () => {
  const bench = await filled()
  const cold = must(bench.log.coldRead(0, limits.maxBytes), 'the start of the log is cold')
  const loading = cold.load()
  cold.release()
  await loading
  const reads = bench.count('read')
  bench.log.read(0, limits)
  expect(reads()).toBe(1)
})

test('a reader that goes on where it stopped finds each piece loaded', async () => {
  const bench = await filled()
  let offset = 0
  for (;;) {
    const cold = bench.log.coldRead(offset, 700)
    if (cold === null) break
    await cold.load()
    const reads = bench.count('read')
    const bytes = bench.log.read(offset, { ...limits, maxBytes: 700 })
    expect(reads()).toBe(0)
    expect(firstOffset(bytes)).toBe(offset)
    cold.release()
    const sizeBytes = readBatchHeader(bytes, 0).sizeBytes
    offset += bytes.length / sizeBytes
  }
  expect(offset).toBeGreaterThan(85)
  expect(offset).toBeLessThan(100)
})

test('the end of the log, deleted offsets and future offsets need no loading', async () => {
  const bench = await filled()
  expect(bench.log.coldRead(95, 10_000)).toBe(null)
  expect(bench.log.coldRead(100, 10_000)).toBe(null)
  expect(bench.log.coldRead(101, 10_000)).toBe(null)
  expect((await filled(5)).log.coldRead(0, 10_000)).toBe(null)
  bench.log.incrementLogStartOffset(50)
  expect(bench.log.coldRead(49, 10_000)).toBe(null)
  expect(bench.log.coldRead(50, 10_000)).not.toBe(null)
})

test('bytes that were cut off while they were loaded are never read', async () => {
  const bench = new Bench({ warmBytes: 0 })
  bench.appendMany(20, { value: 'old' })
  const cold = must(bench.log.coldRead(10, limits.maxBytes), 'everything is cold')
  const loading = cold.load()
  bench.log.truncateTo(10)
  // What a follower appends is not kept in memory, so it is read from the file.
  for (let baseOffset = 10; baseOffset < 20; baseOffset++)
    bench.log.appendAsFollower(batch({ value: 'new', baseOffset, leaderEpoch: 1 }))
  await loading
  await settled()
  const bytes = bench.log.read(10, limits)
  expect(Buffer.from(bytes).includes('old')).toBe(false)
  expect(Buffer.from(bytes).includes('new')).toBe(true)
})
