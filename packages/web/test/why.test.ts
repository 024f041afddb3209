import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { characterPx, placeLabels, computeTicks } from '../src/why/axis.ts'
import { computeCauseIndexes, buildGuideLines, buildTimeLabels } from '../src/why/steps.ts'

const steps = [
  [0, 0],
  [1, 566_000],
  [2, 566_038],
  [3, 566_040],
  [2, 565_990],
  [3, 626_000],
].map(([depth = 0, time = 0]) => ({ depth, event: { time } }))

test("a guide line continues past a step's effects to its next sibling", () => {
  expect(computeCauseIndexes(steps)).toEqual([-1, 0, 1, 2, 1, 4])
  expect(buildGuideLines(steps).map(line => line.map(Number).join(''))).toEqual([
    '',
    '0',
    '01',
    '010',
    '00',
    '000',
  ])
})

test('a close effect shows a non-negative relative time, and a late one an absolute time', () => {
  const time = expect.stringMatching(/:\d\d\.000$/)
  expect(buildTimeLabels(steps)).toEqual([time, time, '+38 ms', '+40 ms', '+0 ms', time])
})

test('labels stay within their lane and off each other', async () => {
  const wish = fc.record({
    x: fc.integer({ min: 0, max: 900 }),
    label: fc.string({ minLength: 1, maxLength: 60, size: 'max' }),
  })
  await fc.assert(
    fc.property(fc.array(wish, { maxLength: 12 }), wishes => {
      const boxes = placeLabels(wishes, 900)
        .filter(label => label !== null)
        .map(({ x, text, isLeft }) => [x, x + (isLeft ? -1 : 1) * text.length * characterPx])
        .map(ends => ends.toSorted((a, b) => a - b))
      const edges = [0, ...boxes.toSorted(([a], [b]) => a - b).flat(), 900]
      expect(edges).toEqual(edges.toSorted((a, b) => a - b))
    }),
    { seed: 38, numRuns: 300 },
  )
})

test('the label of a span that has just started is placed before it, with an arrow', () => {
  expect(placeLabels([{ x: 895, endX: 900, label: 'down' }], 900)).toEqual([
    { x: 883, text: 'down →', isLeft: true },
  ])
})

test.each([30_000, 900_000, 86_400_000, 2_592_000_000])(
  'an axis of %d ms has a few ticks on it',
  spanMs => {
    const toMs = 1_800_000_012_345
    const { times } = computeTicks(toMs - spanMs, toMs, 10)
    expect(times.length).toBeGreaterThanOrEqual(3)
    expect(times.length).toBeLessThanOrEqual(11)
    expect(times.filter(time => time < toMs - spanMs || time > toMs)).toEqual([])
  },
)
