import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  countCompleteRecords,
  overlayBatches,
  advancingBatches,
} from '../../src/share-state/state-batches.ts'
import { batches } from './state-world.ts'

const batch = fc
  .tuple(fc.nat(30), fc.nat(8), fc.constantFrom(0, 0, 2, 4), fc.integer({ min: 1, max: 3 }))
  .map(([first, more, state, count]) => batches([first, first + more, state, count])[0])
const writes = fc.array(fc.tuple(fc.nat(10), fc.array(batch, { maxLength: 5 })), { maxLength: 8 })

const byOffset = list =>
  list.flatMap(({ firstOffset, lastOffset, ...delivery }) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, at) => [firstOffset + at, delivery]),
  )

function stored(all) {
  let state = []
  let startOffset = 0
  for (const [start, written] of all) {
    startOffset = Math.max(startOffset, start)
    state = overlayBatches(state, advancingBatches(state, written, startOffset), startOffset)
  }
  return { state, startOffset }
}

test('whatever is written in any order, batches stay disjoint and joined, and no offset goes back (KAFKA-18494)', async () => {
  await fc.assert(
    fc.property(writes, all => {
      const { state, startOffset } = stored(all)
      const written = byOffset(all.flatMap(([, list]) => list)).filter(([at]) => at >= startOffset)
      const expected = [...Map.groupBy(written, ([at]) => at)].sort(([a], [b]) => a - b)
      const found = byOffset(state)
      expect(found.map(([at]) => at)).toEqual(expected.map(([at]) => at))
      for (const [place, [, entries]] of expected.entries()) {
        const deliveries = entries.map(([, delivery]) => delivery)
        const { deliveryState, deliveryCount } = found[place][1]
        const complete = deliveries.map(each => each.deliveryState).filter(each => each !== 0)
        const counts = deliveries.map(each => each.deliveryCount)
        expect(complete.length > 0 ? complete : [0]).toContain(deliveryState)
        expect(complete.length > 0 ? counts : [Math.max(...counts)]).toContain(deliveryCount)
      }
      expect(countCompleteRecords(state)).toBe(
        found.filter(([, each]) => each.deliveryState !== 0).length,
      )
      const isJoinable = (a, b) =>
        a.lastOffset + 1 === b.firstOffset &&
        a.deliveryState === b.deliveryState &&
        a.deliveryCount === b.deliveryCount
      expect(state.slice(1).some((each, at) => isJoinable(state[at], each))).toBe(false)
      expect(stored([...all, ...all]).state).toEqual(state)
    }),
    { seed: 39, numRuns: 150 },
  )
})

test('a stored update wins over what is below it, as in the logs of Kafka, and gaps stay', () => {
  const older = batches([0, 9, 2, 1], [20, 29, 0, 1])
  expect(overlayBatches(older, batches([5, 12, 0, 2]), 3)).toEqual(
    batches([3, 4, 2, 1], [5, 12, 0, 2], [20, 29, 0, 1]),
  )
})

test('the work does not grow with the offsets of a batch', () => {
  const huge = batches([0, 2 ** 50, 2, 1])
  expect(advancingBatches(batches([7, 7, 4, 5]), huge, 0)).toEqual(
    batches([0, 6, 2, 1], [8, 2 ** 50, 2, 1]),
  )
})
