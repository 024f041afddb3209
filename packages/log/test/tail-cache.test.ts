import { expect, test } from 'vitest'
import { freeBuffer, markOwned } from '@trimaran/common'
import { TailBudget, TailCache } from '../src/tail-cache.ts'

const MiB = 1024 * 1024
const newCache = () => new TailCache(new TailBudget(64 * MiB, () => {}))
const readOne = (cache: TailCache, offset: number) =>
  cache.read(offset, { maxBytes: 1, minOneBatch: true, endOffset: offset + 1 }) as Uint8Array

test('a large batch is cached without a copy, and freed after eviction and its last reader', () => {
  const cache = newCache()
  const request = markOwned(Buffer.alloc(600_000))
  cache.append(0, 1, request.subarray(100, 599_000).fill(7))
  freeBuffer(request)
  expect(cache.sizeBytes).toBe(600_000)
  const read = readOne(cache, 0)
  expect(read.buffer === request.buffer).toBe(true)
  // The rest of the request may be another partition's batch.
  cache.append(1, 2, Buffer.alloc(100, 8))
  expect(request.includes(8)).toBe(false)
  cache.append(2, 3, Buffer.alloc(MiB))
  expect(cache.contains(0)).toBe(false)
  expect(Buffer.alloc(598_900, 7).equals(read)).toBe(true)
  freeBuffer(read)
  expect(request.length).toBe(0)
})

test('a batch is copied if its buffer is much larger or may be reused', () => {
  for (const request of [markOwned(Buffer.alloc(MiB, 7)), Buffer.alloc(MiB / 2, 7)]) {
    const cache = newCache()
    cache.append(0, 1, request.subarray(0, MiB / 2))
    request.fill(0)
    expect(cache.sizeBytes).toBe(MiB / 2)
    expect(Buffer.alloc(MiB / 2, 7).equals(readOne(cache, 0))).toBe(true)
  }
})

test('caching stops after 16 MiB without a read, and resumes with the next read', () => {
  const cache = newCache()
  const batch = Buffer.alloc(MiB)
  for (let offset = 0; offset < 18; offset++) {
    cache.append(offset, offset + 1, batch)
    expect(cache.sizeBytes).toBe(offset < 16 ? MiB : 0)
  }
  expect(cache.contains(17)).toBe(false)
  for (let offset = 18; offset < 40; offset++) {
    cache.append(offset, offset + 1, batch)
    expect(cache.contains(offset)).toBe(true)
  }
})
