import { expect, test } from 'vitest'
import { freeBuffer, markOwned, Prng } from '@trimaran/common'
import { TailBuffer } from '../src/tail-buffer.ts'
import { TailCache } from '../src/tail-cache.ts'

const MiB = 1024 * 1024

function open(bytesMax = 64 * MiB) {
  const timers = []
  const buffer = new TailBuffer(bytesMax, (_, work) => timers.push(work))
  return { buffer, cache: new TailCache(buffer), timers }
}

const readOne = (cache, offset) =>
  cache.read(offset, { maxBytes: 1, minOneBatch: true, endOffset: offset + 1 })

const quarterMiB = new Uint8Array(MiB / 4)

/** Appends batches of one offset for a reader at this lag, and returns its number of misses. */
function fill(cache, from, to, lag = 0) {
  let missCount = 0
  for (let offset = from; offset < to; offset++) {
    cache.append(offset, offset + 1, quarterMiB)
    if (!cache.contains(Math.max(0, offset - lag))) missCount++
  }
  return missCount
}

test('a large batch is cached without a copy, and freed after eviction and its last reader', () => {
  const { cache } = open()
  const request = markOwned(Buffer.alloc(600_000))
  cache.append(0, 1, request.subarray(100, 599_000).fill(7))
  freeBuffer(request)
  const read = readOne(cache, 0)
  expect(read.buffer === request.buffer).toBe(true)
  // The rest of the request may be another partition's batch.
  cache.append(1, 2, Buffer.alloc(100, 8))
  expect(request.includes(8)).toBe(false)
  fill(cache, 2, 20)
  expect(cache.contains(0)).toBe(false)
  expect(Buffer.alloc(598_900, 7).equals(read)).toBe(true)
  freeBuffer(read)
  expect(request.length).toBe(0)
})

test('a batch is copied if its buffer is much larger or may be reused', () => {
  for (const request of [markOwned(Buffer.alloc(MiB, 7)), Buffer.alloc(MiB / 2, 7)]) {
    const { cache } = open()
    cache.append(0, 1, request.subarray(0, MiB / 2))
    request.fill(0)
    expect(cache.sizeBytes).toBe(MiB / 2)
    expect(Buffer.alloc(MiB / 2, 7).equals(readOne(cache, 0))).toBe(true)
  }
})

test('caching stops after 16 MiB without a read, and resumes with the next read', () => {
  const { cache } = open()
  for (let offset = 0; offset < 70; offset++) {
    cache.append(offset, offset + 1, quarterMiB)
    expect(cache.sizeBytes > 0).toBe(offset < 64)
  }
  expect(cache.contains(69)).toBe(false)
  expect(fill(cache, 70, 200)).toBe(0)
})

/** Appends to several logs in turns, and returns the size of the buffer in MiB. */
function fillLogs(buffer, logCount, lag) {
  const caches = Array.from({ length: logCount }, () => new TailCache(buffer))
  for (let offset = 0; offset < 600 / logCount; offset++)
    for (const cache of caches) fill(cache, offset, offset + 1, lag)
  return Math.ceil(buffer.sizeBytes / MiB)
}

test('the buffer has 1 MiB per log, up to 8 MiB (bound: log tail cache)', () => {
  expect([1, 3, 100].map(logCount => fillLogs(open().buffer, logCount, 0))).toEqual([1, 3, 8])
})

test.each([64, 16])(
  'lagging readers enlarge the buffer to %i MiB, until they are gone (bound: log tail cache)',
  budgetMiB => {
    const { buffer, timers } = open(budgetMiB * MiB)
    expect(fillLogs(buffer, 4, budgetMiB - 2)).toBe(budgetMiB)
    while (timers.length > 0) timers.pop()()
    expect(Math.ceil(buffer.sizeBytes / MiB)).toBe(4)
  },
)

test('a near miss enlarges the buffer, but a distant one does not', () => {
  const { buffer, cache } = open()
  fill(cache, 0, 100)
  expect(fill(cache, 100, 200, 80)).toBe(100)
  expect(buffer.sizeBytes).toBeLessThanOrEqual(MiB)
  expect(fill(cache, 200, 240, 40)).toBeGreaterThan(0)
  expect(fill(cache, 240, 300, 40)).toBe(0)
})

test('a consumer that catches up does not enlarge the buffer to its backlog', () => {
  const { buffer, cache } = open()
  fill(cache, 0, 100)
  for (let offset = 0; offset < 100; offset++) cache.contains(offset, 'consumer')
  fill(cache, 100, 200)
  expect(buffer.sizeBytes).toBeLessThan(3 * MiB)
})

test('the index of an idle log is dropped as the other logs advance', () => {
  const { buffer, cache } = open()
  const idle = new TailCache(buffer)
  const results = []
  const trim = idle.trim.bind(idle)
  idle.trim = () => results[results.push(trim()) - 1]
  fill(idle, 0, 1)
  fill(cache, 0, 300)
  expect(results.indexOf(false)).toBe(Math.max(0, results.length - 1))
})

test.each([1, 2, 3, 4, 5])('a read returns the appended bytes or misses (seed %i)', seed => {
  const random = new Prng(seed)
  const { buffer } = open(128 * 1024)
  const logs = Array.from({ length: seed }, () => ({ cache: new TailCache(buffer), batches: [] }))
  const hits = []
  for (let step = 0; step < 1000; step++) {
    const { cache, batches } = logs[random.between(0, logs.length - 1)]
    if (random.chance(1, 50)) cache.clear()
    const batch = Buffer.alloc(random.between(61, random.chance(1, 5) ? 20_000 : 3000), `${step},`)
    const request = markOwned(Buffer.alloc(batch.length, batch))
    cache.append(2 * batches.length, 2 * batches.push(batch), request)
    freeBuffer(request)
    expect(buffer.sizeBytes).toBeLessThanOrEqual(128 * 1024)

    const first = Math.max(0, batches.length - random.between(1, 12))
    const end = random.between(first, batches.length)
    const maxBytes = random.between(0, 30_000)
    const minOneBatch = random.chance(1, 2)
    const limits = { maxBytes, minOneBatch, endOffset: 2 * end }
    const read = cache.read(2 * first + random.between(0, 1), limits)
    let sizeBytes = 0
    const fits = ({ length }, at) => (sizeBytes += length) <= maxBytes || (minOneBatch && at === 0)
    if (read !== null) hits.push([read, Buffer.concat(batches.slice(first, end).filter(fits))])
  }
  expect(hits.length).toBeGreaterThan(300)
  // Comparing only now also shows that eviction does not change what a reader holds.
  expect(hits.findIndex(([read, expected]) => !expected.equals(read))).toBe(-1)
})
