import { freeBuffer } from '@trimaran/common'
import { ObjectStoreError } from '@trimaran/common/object-store'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { BoundedMap } from '../../src/read/bounded-map.ts'
import {
  baseOffsetsOf,
  batchAt,
  batchBytes,
  chunkBytes,
  denseChunks,
  emptyBatchAt,
  range,
  ReaderFixture,
} from './reader-fixture.ts'

/** Each batch follows a gap. A batch without timestamps was emptied by compaction. */
const batchSpec = fc.record({ gap: fc.nat(2), timestamps: fc.array(fc.nat(30), { maxLength: 3 }) })
const chunkSpec = fc.record({ specs: fc.array(batchSpec, { maxLength: 3 }), endGap: fc.nat(2) })

function buildLog(chunkSpecs) {
  const records = []
  let offset = 0
  const chunks = chunkSpecs.map(({ specs, endGap }) => {
    const batches = specs.map(({ gap, timestamps }) => {
      const baseOffset = offset + gap
      offset = baseOffset + Math.max(timestamps.length, 1)
      for (const [at, timestampMs] of timestamps.entries())
        records.push({
          baseOffset,
          position: { offset: baseOffset + at, timestampMs, leaderEpoch: 3 },
        })
      return timestamps.length === 0
        ? emptyBatchAt(baseOffset, 40)
        : batchAt(baseOffset, timestamps)
    })
    offset += specs.length === 0 ? endGap + 1 : endGap
    return { batches, endOffset: offset }
  })
  return { chunks, records, endOffset: offset }
}

function matchIn(positions, target) {
  const timestamps = positions.map(({ timestampMs }) => timestampMs)
  const minMs = target === 'largest' ? Math.max(...timestamps) : target
  return positions.find(({ timestampMs }) => timestampMs >= minMs) ?? null
}

test('reads and time lookups match the log, with any gaps and cache size (S7)', async () => {
  const input = fc.record({
    chunkSpecs: fc.array(chunkSpec, { minLength: 1, maxLength: 12 }),
    cacheBytes: fc.constantFrom(1, 2000, 100_000),
    bounds: fc.tuple(fc.nat(), fc.nat()),
    timestampMs: fc.nat(31),
  })
  const property = fc.property(input, async ({ chunkSpecs, cacheBytes, bounds, timestampMs }) => {
    const { chunks, records, endOffset } = buildLog(chunkSpecs)
    const [startOffset, lastRemote] = bounds.map(each => each % endOffset).toSorted((a, b) => a - b)
    const fixture = new ReaderFixture({ cacheBytes })
    const source = fixture.addPartition(chunks, { chunksPerSegment: 2, startOffset })
    const retained = records.filter(({ position }) => position.offset >= startOffset)
    const [offsets] = await fixture.finish(fixture.consume([source]))
    expect(offsets).toEqual([...new Set(retained.map(({ baseOffset }) => baseOffset))])
    const positions = retained.map(({ position }) => position)
    const local = positions.filter(({ offset }) => offset > lastRemote)
    for (const target of [timestampMs, 'largest']) {
      const search = fixture.search(source, target, matchIn(local, target), lastRemote + 1)
      expect(await fixture.finish(search)).toEqual(matchIn(positions, target))
    }
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})

test('a read omits empty batches, except one that reaches the visible end offset', async () => {
  const fixture = new ReaderFixture()
  const batches = [...'r--r--'].map((kind, at) =>
    kind === 'r' ? batchAt(at, [1]) : emptyBatchAt(at),
  )
  const source = fixture.addPartition([{ batches, endOffset: 6 }])
  const read = async endOffset =>
    baseOffsetsOf((await fixture.read(source, 0, { maxBytes: 10_000, endOffset })).fetched.records)
  expect(await read(7)).toEqual([0, 3])
  expect(await read(6)).toEqual([0, 3, 5])
})

test('a read respects the size limit and the visible end offset', async () => {
  const fixture = new ReaderFixture()
  const source = fixture.addPartition(denseChunks(1))
  const read = async limits =>
    baseOffsetsOf((await fixture.read(source, 1, limits)).fetched.records)
  expect(await read({ maxBytes: 2 * batchBytes })).toEqual([1, 2])
  expect(await read({ maxBytes: chunkBytes, endOffset: 2 })).toEqual([1])
  expect(await read({ maxBytes: 1 })).toEqual([1])
  expect(await read({ maxBytes: 1, minOneBatch: false })).toEqual([])
})

test('read_committed gets only overlapping aborts, from one chunk (KAFKA-16780)', async () => {
  const fixture = new ReaderFixture()
  const chunks = denseChunks(40)
  chunks[0].aborted = [
    { producerId: 7, firstOffset: 0, lastOffset: 1 },
    { producerId: 8, firstOffset: 3, lastOffset: 159 },
  ]
  const source = fixture.addPartition(chunks)
  const readAbortedEntry = async (offset: number, limits?) =>
    (await fixture.read(source, offset, limits)).fetched.abortedTransactions
  expect(await readAbortedEntry(3)).toEqual([{ producerId: 8, firstOffset: 3 }])
  expect(fixture.requests).toEqual([
    '0/manifest',
    '0/page-0',
    '0/segment-0.index',
    '0/segment-0.000000.chunk',
  ])
  expect(await readAbortedEntry(2)).toEqual([])
  expect(await readAbortedEntry(1)).toEqual([{ producerId: 7, firstOffset: 0 }])
  expect(await readAbortedEntry(1, { reader: 'readUncommitted' })).toBeNull()
})

test.each([50, 'largest'])('a lookup of timestamp %s downloads one chunk', async target => {
  const fixture = new ReaderFixture()
  await fixture.finish(fixture.search(fixture.addPartition(denseChunks(40)), target))
  expect(fixture.chunkRequests).toHaveLength(1)
})

describe('caching', () => {
  test.each([32, 1])(
    'read-ahead keeps all slots busy with %i chunks per segment',
    async chunksPerSegment => {
      const fixture = new ReaderFixture()
      const source = fixture.addPartition(denseChunks(640), {
        chunksPerSegment,
        segmentsPerPage: 256,
      })
      await fixture.finish(fixture.consume([source], 0.5))
      expect(fixture.chunkRequests).toHaveLength(640)
      expect(fixture.peakRequests).toBe(10)
      const idealMs = (fixture.requests.length * fixture.latencyMs) / 10
      expect(idealMs / fixture.clock.nowMs).toBeGreaterThan(0.9)
    },
  )

  test.each([1, 3000])(
    '200 partitions, fetched every %i ms, download each chunk once (KAFKA-19763)',
    async pollMs => {
      const fixture = new ReaderFixture()
      const chunks = denseChunks(2)
      const sources = range(0, 200).map(() => fixture.addPartition(chunks))
      expect(await fixture.finish(fixture.consume(sources, pollMs))).toEqual(
        sources.map(() => range(0, 8)),
      )
      expect(fixture.chunkRequests).toHaveLength(400)
      expect(fixture.peakBytes).toBeLessThanOrEqual(fixture.config.cacheBytes)
    },
  )

  test('100 consumers queue for memory (bound: tiered storage cache)', async () => {
    const fixture = new ReaderFixture()
    const chunks = denseChunks(3)
    const consumers = range(0, 100).map(() => fixture.consume([fixture.addPartition(chunks)], 100))
    await fixture.finish(Promise.all(consumers))
    expect(fixture.chunkRequests).toHaveLength(300)
    expect(fixture.peakBytes).toBeLessThanOrEqual(fixture.config.cacheBytes)
    expect(fixture.peakRequests).toBe(10)
    await fixture.clock.run(120_000)
    expect(fixture.reader.cachedBytes).toBe(0)
  })

  // Its fetches do not wait for a download if they also have local records.
  test.each([20_000, 290_000])(
    'a consumer that fetches every %i ms finds its chunk, despite a fast consumer',
    async pollMs => {
      const fixture = new ReaderFixture()
      const slow = [{ source: fixture.addPartition(denseChunks(1)), fetchOffset: 0 }]
      while (fixture.chunkRequests.length === 0) {
        fixture.attempt(slow)
        await fixture.clock.run(pollMs)
      }
      await fixture.finish(fixture.consume([fixture.addPartition(denseChunks(60))]))
      expect(fixture.attempt(slow)[0].kind).toBe('records')
    },
  )

  test('a batch larger than the cache is read, even if another consumer left a chunk', async () => {
    const fixture = new ReaderFixture()
    await fixture.read(fixture.addPartition(denseChunks(1)), 0)
    const batch = batchAt(0, [0], 2 * fixture.config.cacheBytes)
    const { fetched } = await fixture.read(
      fixture.addPartition([{ batches: [batch], endOffset: 1 }]),
      0,
    )
    expect([fetched.records.length, fixture.peakBytes]).toEqual([batch.length, batch.length])
  })

  test('an evicted chunk is freed only after its responses and lookups are done', async () => {
    const fixture = new ReaderFixture({ cacheBytes: 1 })
    const batch = batchAt(0, [5], 10_000)
    const sources = range(0, 3).map(() =>
      fixture.addPartition([{ batches: [batch], endOffset: 1 }]),
    )
    const { records } = (await fixture.read(sources.pop(), 0)).fetched
    const searches = Promise.all(sources.map(source => fixture.search(source, 5)))
    expect(await fixture.finish(searches)).toMatchObject([{ offset: 0 }, { offset: 0 }])
    expect(records).toHaveLength(batch.length)
    freeBuffer(records)
    expect(records).toHaveLength(0)
  })

  test('a new manifest does not interrupt a consumer, but a new leader epoch reloads it', async () => {
    const fixture = new ReaderFixture()
    const source = fixture.addPartition(denseChunks(1))
    await fixture.read(source, 0)
    const { manifestKey } = fixture.addPartition([{ batches: [batchAt(3)], endOffset: 4 }]).log
    source.log = { ...source.log, manifestKey }
    expect(fixture.attempt([{ source, fetchOffset: 1 }])[0].kind).toBe('records')
    const { fetched } = await fixture.read({ ...source, leaderEpoch: 4 }, 1)
    expect(baseOffsetsOf(fetched.records)).toEqual([3])
  })

  test('only the last manifest of a partition stays cached', async () => {
    const fixture = new ReaderFixture()
    const [source, other] = [1, 2].map(count => fixture.addPartition(denseChunks(count)))
    const [first, second] = [source.log.manifestKey, other.log.manifestKey]
    for (const [leaderEpoch, manifestKey] of [first, first, second, first].entries())
      await fixture.read({ ...source, leaderEpoch, log: { ...source.log, manifestKey } }, 0)
    expect(fixture.requests.filter(key => key.endsWith('manifest'))).toEqual([first, second, first])
  })

  test('the fetch quota limits downloads, and can be lifted while they wait', async () => {
    const fixture = new ReaderFixture({ fetchBytesPerSecond: 2 * chunkBytes })
    const consumer = fixture.consume([fixture.addPartition(denseChunks(60))])
    await fixture.clock.run(10_000)
    expect(fixture.chunkRequests.length).toBeGreaterThanOrEqual(20)
    expect(fixture.chunkRequests.length).toBeLessThanOrEqual(23)
    fixture.config.fetchBytesPerSecond = Infinity
    await fixture.finish(consumer)
    expect(fixture.clock.nowMs).toBeLessThan(11_000)
  })

  test('a lookup is rejected while the queue is full (bound: pending remote downloads)', async () => {
    const fixture = new ReaderFixture()
    const chunks = denseChunks(1)
    const searches = range(0, 1025).map(() => fixture.search(fixture.addPartition(chunks), 0))
    await expect(searches.at(-1)).rejects.toThrow('1024 downloads are already pending')
  })

  test('a bounded map evicts its oldest entries, but never the newest', () => {
    const map = new BoundedMap<string>(() => 10)
    const contents = () => ['a', 'b', 'c', 'd'].flatMap(key => map.get(key) ?? [])
    for (const key of ['a', 'b', 'a', 'c']) map.set(key, key, 5)
    expect(contents()).toEqual(['a', 'c'])
    map.set('d', 'd', 11)
    expect(contents()).toEqual(['d'])
  })
})

describe('failures', () => {
  const faults = {
    missing: (objects, key) => objects.delete(key),
    truncated: (objects, key) => objects.set(key, objects.get(key).subarray(0, -1)),
    corrupt: (objects, key) => objects.set(key, objects.get(key).with(-3, 0xff)),
  }
  const keys = ['manifest', 'page-0', 'segment-0.index', 'segment-0.000000.chunk']

  test.each(keys.flatMap(key => Object.keys(faults).map(fault => [fault, `0/${key}`])))(
    'a %s %s fails reads and lookups until it is restored',
    async (fault, key) => {
      const fixture = new ReaderFixture()
      const source = fixture.addPartition(denseChunks(12))
      const original = fixture.objects.get(key)
      faults[fault](fixture.objects, key)
      expect((await fixture.read(source, 0)).error.message).toContain(key)
      await expect(fixture.finish(fixture.search(source, 0))).rejects.toThrow(key)
      await fixture.read(source, 40)
      expect(fixture.monitor.problems).toMatchObject([{ operation: 'read' }])
      fixture.objects.set(key, original)
      await fixture.clock.run(1000)
      expect(await fixture.finish(fixture.consume([source]))).toEqual([range(0, 48)])
      expect(fixture.monitor.problems).toEqual([])
    },
  )

  test.each([
    ['0/page-1', '0/page-0'],
    ['0/segment-1.index', '0/segment-0.index'],
    ['0/segment-0.000001.chunk', '0/segment-0.000000.chunk'],
  ])('%s, copied over %s, is detected', async (from, to) => {
    const fixture = new ReaderFixture()
    const source = fixture.addPartition(denseChunks(20))
    fixture.objects.set(to, fixture.objects.get(from))
    expect((await fixture.read(source, 0)).error.message).toContain(to)
    await expect(fixture.finish(fixture.search(source, 0))).rejects.toThrow(to)
  })

  test('an outage is retried once per second, and a recent time needs no store', async () => {
    const fixture = new ReaderFixture()
    const source = fixture.addPartition(denseChunks(2))
    fixture.failure = new ObjectStoreError('unavailable', 'connection refused')
    const consumer = fixture.consume([source])
    await fixture.clock.run(10_000)
    expect(fixture.requests).toHaveLength(10)
    expect(fixture.monitor.problems).toMatchObject([{ reason: 'unavailable' }])
    expect(await fixture.search(source, 8)).toBeNull()
    fixture.failure = null
    expect(await fixture.finish(consumer)).toEqual([range(0, 8)])
  })
})
