import { expect, test } from 'vitest'
import { lastCopyImpacts } from '../src/commands/last-copies.ts'

/** Node 1 leads, and reports no last copy. */
function impactsOf(states: string[], isr: number[], replicas = [1, 2, 3]): string[] {
  const nodes = ['running', ...states].map((state, index) => ({ id: index + 1, state }))
  const partitions = [{ topic: 'orders', partition: 0, leader: 1, replicas, isr }]
  return lastCopyImpacts({ nodes, topics: [{ partitions }] }, 1)
}

test.each([
  ['paused and fenced', ['paused', 'paused'], [1]],
  ['paused and still in sync', ['paused', 'paused'], [1, 2, 3]],
  ['paused or out of sync', ['paused', 'running'], [1, 2]],
])('a stop is warned of if the followers are %s', (_, states, isr) => {
  expect(impactsOf(states, isr)).toEqual([
    expect.stringMatching(/1 partition \(orders-0\) offline.* only complete copy/),
  ])
})

test('a running successor or a single replica needs no warning', () => {
  expect(impactsOf(['paused', 'running'], [1, 2, 3])).toEqual([])
  expect(impactsOf(['running', 'running'], [1], [1])).toEqual([])
})
