import { expect, test } from 'vitest'
import { noteExpired } from './compacted-replicas.ts'
import { Compaction } from './compaction.ts'

/** A cleaner removes the tombstone at offset 1 from a batch whose first record was deleted. */
function removeTombstone(wallPeakMs: number): Compaction {
  const compaction = new Compaction('orders-0')
  const keyed = [0, 1].map(offset => ({ offset, key: `key-${offset}`, isTombstone: true }))
  const batches = [{ baseOffset: 0, lastOffset: 1, keyed, marker: null }]
  const remains = new Map([[0, { offsets: new Set([0, 1]), horizonMs: 100 }]])
  const log = { name: 'orders-0', end: 2, compaction }
  noteExpired(
    { log, start: 1, end: 2, at: () => undefined },
    { batches, remains },
    { id: 1, wallPeakMs },
  )
  return compaction
}

test('a tombstone in a partly deleted batch expires at its delete horizon (C2)', () => {
  expect(removeTombstone(100).mayLack(1)).toBe(true)
  expect(() => removeTombstone(99)).toThrow('dropped the tombstone at orders-0@1')
})
