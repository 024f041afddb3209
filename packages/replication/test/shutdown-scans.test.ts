import { emptyImage } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { Handovers } from '../src/leader/handovers.ts'

function stoppingLeader() {
  const partitions = Array.from({ length: 50_000 }, (_, partition) => ({
    partition,
    isr: [1, 2],
    image: { isr: [1, 2] },
    health: { kind: 'healthy' },
    config: { allowsUncleanElection: false },
    followers: [{ brokerId: 2 }],
    leading: {
      incompleteFollowers: partition === 7 ? [2] : [],
      holdAcksUntil() {
        this.isHeld = true
      },
    },
  }))
  const table = {
    scanCount: 0,
    size: partitions.length,
    image: {
      ...emptyImage,
      brokers: new Map([[2, { fenced: false, inControlledShutdown: false }]]),
    },
    [Symbol.iterator]() {
      this.scanCount++
      return partitions.values()
    },
  }
  return { partitions, table, handovers: new Handovers({ table, logEvent() {} }, () => true) }
}

test('a shutdown that waits for one follower rarely scans all partitions, but keeps its deadlines', () => {
  const { partitions, table, handovers } = stoppingLeader()
  for (let remainingMs = 5000; remainingMs > 0; remainingMs -= 25) {
    expect(handovers.prepareShutdown(remainingMs)).toBeNull()
    expect(partitions[0].leading.isHeld === true).toBe(remainingMs <= 1500)
  }
  expect(handovers.prepareShutdown(0)).toMatchObject([{ partition: 7 }])
  expect(table.scanCount).toBeLessThanOrEqual(10)
})

test('a shutdown proceeds as soon as the followers have caught up, and misses none (P29)', () => {
  const { partitions, handovers } = stoppingLeader()
  expect(handovers.prepareShutdown(5000)).toBeNull()
  partitions[7].leading.incompleteFollowers = []
  partitions[8].leading.incompleteFollowers = [2]
  expect(handovers.prepareShutdown(4975)).toBeNull()
  partitions[8].leading.incompleteFollowers = []
  expect(handovers.prepareShutdown(4950)).toEqual([])
})
