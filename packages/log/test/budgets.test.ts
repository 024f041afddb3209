import { expect, test } from 'vitest'
import { LoadedIndexes } from '../src/segment/segment-indexes.ts'

test('the least recently used indexes are unloaded (bound: indexes in memory)', () => {
  const unloaded: object[] = []
  const indexes = new LoadedIndexes(300, owner => unloaded.push(owner))
  const segments = [{ at: 0 }, { at: 1 }, { at: 2 }, { at: 3 }]
  for (const at of [0, 1, 2, 0, 3]) indexes.touch(segments[at], 100)
  expect(unloaded).toEqual([segments[1]])
})
