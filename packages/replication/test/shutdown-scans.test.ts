import { emptyImage } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { LastCopies } from '../src/leader/last-copies.ts'

function stoppingLeader() {
  const partitions = Array.from({ length: 50_000 }, (_, partition) => ({
    partition,
    isr: [1, 2],
    image: { isr: [1, 2], addingReplicas: [] },
    config: { allowsUncleanElection: false },
    followers: [{ brokerId: 2 }],
    leading: { incompleteFollowers: partition === 7 ? [2] : [], isrState: { kind: 'committed' } },
  }))
  const table = {
    scanCount: 0,
    image: {
      ...emptyImage,
      brokers: new Map([[2, { fenced: false, inControlledShutdown: false }]]),
    },
    [Symbol.iterator]() {
      this.scanCount++
      return partitions.values()
    },
  }
  const lastCopies = new LastCopies({ table, logEvent() {} }, { onStopping() {} })
  return { partitions, table, lastCopies }
}

test('a shutdown that waits for one follower rarely scans all partitions, but keeps its deadline', () => {
  const { table, lastCopies } = stoppingLeader()
  for (let remainingMs = 5000; remainingMs > 0; remainingMs -= 25)
    expect(lastCopies.prepareShutdown(true)).toBe(false)
  expect(lastCopies.prepareShutdown(false)).toBe(true)
  expect(table.scanCount).toBeLessThanOrEqual(10)
})

test('a shutdown proceeds as soon as the followers have caught up, and misses none (P29)', () => {
  const { partitions, lastCopies } = stoppingLeader()
  expect(lastCopies.prepareShutdown(true)).toBe(false)
  partitions[7].leading.incompleteFollowers = []
  partitions[8].leading.incompleteFollowers = [2]
  expect(lastCopies.prepareShutdown(true)).toBe(false)
  partitions[8].leading.incompleteFollowers = []
  expect(lastCopies.prepareShutdown(true)).toBe(true)
})
