import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { selectAcquired, toAcknowledgementBatches } from '../src/consume/share-session.ts'

const offsetsOf = ({ firstOffset, lastOffset }) =>
  Array.from({ length: lastOffset - firstOffset + 1 }, (_, at) => firstOffset + at)
const ascending = fc
  .uniqueArray(fc.nat(40))
  .map(offsets => offsets.toSorted((first, second) => first - second))

test('each acquired offset is a record or a gap, and no other offset is either', async () => {
  await fc.assert(
    fc.property(ascending, ascending, (sent, borders) => {
      const ranges = borders
        .slice(1)
        .map((end, at) => ({ firstOffset: borders[at], lastOffset: end - 1, deliveryCount: at }))
        .filter(({ deliveryCount }) => deliveryCount % 3 !== 2)
      const acquired = ranges.flatMap(range =>
        offsetsOf(range).map(offset => ({ offset, deliveryCount: range.deliveryCount })),
      )
      const { records, gaps } = selectAcquired(
        sent.map(offset => ({ offset })),
        ranges.toReversed(),
      )
      expect(records).toEqual(acquired.filter(({ offset }) => sent.includes(offset)))
      expect(gaps.flatMap(offsetsOf)).toEqual(
        acquired.map(({ offset }) => offset).filter(offset => !sent.includes(offset)),
      )
    }),
    { seed: 39 },
  )
})

test('acknowledgements are merged into the fewest ascending batches', async () => {
  const typed = fc.uniqueArray(fc.tuple(fc.nat(20), fc.nat(2)), { selector: ([offset]) => offset })
  await fc.assert(
    fc.property(typed, pairs => {
      const batches = toAcknowledgementBatches(
        pairs.map(([offset, type]) => ({ firstOffset: offset, lastOffset: offset, type })),
      )
      expect(
        batches.flatMap(batch => offsetsOf(batch).map(at => [at, ...batch.acknowledgeTypes])),
      ).toEqual(pairs.toSorted(([first], [second]) => first - second))
      const types = new Map(pairs)
      const starts = pairs.filter(([offset, type]) => types.get(offset - 1) !== type)
      expect(batches).toHaveLength(starts.length)
    }),
    { seed: 39 },
  )
})
