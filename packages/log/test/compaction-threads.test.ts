import { Prng } from '@trimaran/common'
import { ManualThreads, runOnClones } from '@trimaran/common/testing/manual-threads'
import { flushMicrotasks } from '@trimaran/common/testing/sim-clock'
import { BATCH_OVERHEAD, encodeBatch, updateCrc } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { digestKeys, rewriteBatches } from '../src/compaction/batch-jobs.ts'
import { Bench, errorWith, headersIn } from '@trimaran/test-support/log/fixtures'

const timestampMs = 1_700_000_000_000
const config = { cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0 }
const secret = new Uint8Array(16)

const batchOf = (keys, compression = 'none') =>
  encodeBatch({
    records: keys.map(key => ({ key: Buffer.from(key), value: Buffer.from('v'), timestampMs })),
    compression,
  })

function benchWith(batches, options) {
  const bench = new Bench({ config, ...options })
  for (const bytes of batches) bench.appendBytes(bytes.slice(), 0)
  bench.log.roll()
  return bench
}

const passOf = ({ log }) => log.startCompaction(log.logEndOffset, timestampMs)

function otherThreads() {
  const names = []
  const run = async (job, input) => {
    names.push(job.name)
    return runOnClones(job, input, 0)
  }
  return { names, run }
}

test('a pass writes the same bytes with and without worker threads', async () => {
  const random = new Prng(1)
  const recordOf = () => ({
    key: random.chance(1, 20) ? null : Buffer.from(`key ${random.between(0, 300)}`),
    value: random.chance(1, 10) ? null : random.bytes(20),
    timestampMs,
  })
  const batches = Array.from({ length: 60 }, () =>
    encodeBatch({
      records: Array.from({ length: random.between(1, 20) }, recordOf),
      compression: random.pick(['none', 'gzip', 'snappy', 'lz4', 'zstd']),
    }),
  )
  const threads = otherThreads()
  const [alone, helped] = [benchWith(batches, {}), benchWith(batches, { threads })]
  const bytesBefore = alone.log.sizeBytes
  for (const pass = passOf(alone); pass.step(););
  for (const pass = passOf(helped); await pass.stepAsync(););
  expect(alone.log.sizeBytes).toBeLessThan(bytesBefore * 0.7)
  expect(Buffer.compare(helped.readAll(), alone.readAll())).toBe(0)
  expect(new Set(threads.names)).toEqual(new Set(['digest-keys', 'rewrite-batches']))
})

test('truncating a log while a worker has its batches aborts the pass and discards its output', async () => {
  const threads = new ManualThreads()
  const bench = benchWith([batchOf(['a', 'b']), batchOf(['a']), batchOf(['b'])], { threads })
  const hasCopy = () => bench.disk.list(bench.logDirectory).some(name => name.endsWith('.cleaned'))
  const pass = passOf(bench)
  const running = (async () => {
    while (await pass.stepAsync());
  })()
  for (;;) {
    while (threads.pendingCount === 0) await flushMicrotasks()
    if (hasCopy()) break
    threads.finish()
  }
  bench.log.truncateTo(2)
  threads.finish()
  await running
  expect(headersIn(bench.readAll())).toMatchObject([{ baseOffset: 0, recordCount: 2 }])
  expect(hasCopy()).toBe(false)
})

test.each([
  // The step that finds a segment changed also begins to copy it, and so reads 4,500 records twice.
  ['small records', () => batchOf(Array(500).fill('a'), 'gzip'), 9000],
  ['compressed data', random => batchOf([random.bytes(20_000)], 'gzip'), 7],
])('a step processes a bounded amount of %s', (_, createBatch, recordCountMax) => {
  const random = new Prng(1)
  const batches = Array.from({ length: 40 }, () => createBatch(random))
  const pass = passOf(benchWith(batches, {}))
  const batchBytes = batches[0].length
  const recordsPerBatch = headersIn(batches[0])[0].recordCount
  let stepBytesMax = 0
  for (let before = 0; pass.step(); before = pass.processedBytes)
    stepBytesMax = Math.max(stepBytesMax, pass.processedBytes - before)
  expect(Math.round(stepBytesMax / batchBytes) * recordsPerBatch).toBeLessThanOrEqual(
    recordCountMax,
  )
})

test('a batch with the records of several steps is left to a worker thread', async () => {
  const [few, many] = [4000, 33_000].map(count => batchOf(Array(count).fill('a'), 'zstd'))
  expect(digestKeys.runBriefly({ data: { secret }, bytes: [few] }).data.batchCount).toBe(1)
  expect(digestKeys.runBriefly({ data: { secret }, bytes: [many] })).toBe(null)
  expect(rewriteBatches.runBriefly({ data: [], bytes: [many] })).toBe(null)
  const bench = benchWith([many, many, batchOf(['b', 'a', 'b'])], { threads: otherThreads() })
  for (const pass = passOf(bench); await pass.stepAsync(););
  expect(headersIn(bench.readAll())).toMatchObject([{ baseOffset: 66_000, recordCount: 2 }])
})

test('a batch that cannot be decompressed fails only the pass that reaches it', async () => {
  const broken = batchOf(['c'], 'gzip').fill(7, BATCH_OVERHEAD)
  updateCrc(broken, 0, broken.length)
  const batches = [batchOf(['a']), batchOf(['a']), batchOf(['b']), broken]
  const bench = benchWith(batches, { threads: otherThreads(), compactionKeyBytesMax: 1 })
  const compact = async () => {
    for (const pass = passOf(bench); await pass.stepAsync(););
  }
  await compact()
  expect(headersIn(bench.readAll()).map(({ baseOffset }) => baseOffset)).toEqual([1, 2, 3])
  await expect(compact()).rejects.toEqual(errorWith('CORRUPT'))
})
