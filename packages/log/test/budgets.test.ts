import { expect, test } from 'vitest'
import { LoadedIndexes } from '../src/segment/segment-indexes.ts'
import { TailBudget, TailCache } from '../src/tail-cache.ts'

const MiB = 1024 * 1024
const batch = new Uint8Array(MiB / 4)

function fill(tail: TailCache, from: number, to: number): void {
  for (let offset = from; offset < to; offset++) {
    tail.append(offset, offset + 1, batch)
    // A log that nobody reads is not cached.
    tail.contains(offset)
  }
}

test('the least recently used tail cache is evicted first (bound: log tail cache)', () => {
  const budget = new TailBudget(4 * MiB, () => {})
  const tails = Array.from({ length: 6 }, () => new TailCache(budget))
  for (const tail of tails) fill(tail, 0, 10)
  expect(tails.map(({ sizeBytes }) => sizeBytes / MiB)).toEqual([0, 0, 1, 1, 1, 1])
})

test.each([
  [64, 16],
  [8, 2],
])(
  'with a budget of %i MiB, a tail cache with a lagging reader keeps %i MiB (bound: log tail cache)',
  (allMiB, ownMiB) => {
    const tail = new TailCache(new TailBudget(allMiB * MiB, () => {}))
    fill(tail, 0, 100)
    tail.contains(100 - ownMiB * 4)
    fill(tail, 100, 300)
    expect(tail.sizeBytes).toBe(ownMiB * MiB)
  },
)

test('the least recently used indexes are unloaded (bound: indexes in memory)', () => {
  const unloaded: object[] = []
  const indexes = new LoadedIndexes(300, owner => unloaded.push(owner))
  const segments = [{ at: 0 }, { at: 1 }, { at: 2 }, { at: 3 }]
  for (const at of [0, 1, 2, 0, 3]) indexes.touch(segments[at], 100)
  expect(unloaded).toEqual([segments[1]])
})
