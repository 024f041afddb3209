import { errorCodes } from '@trimaran/protocol'
import { describe, expect, test } from 'vitest'
import {
  batchOf,
  Cluster,
  replicaConfig,
  topicId,
} from '@trimaran/test-support/replication/replica-cluster'

const batchBytes = batchOf(20).length
const rate = 50 * batchBytes
const backlog = 400

/**
 * Brokers 1 and 2 have two partitions with a backlog of 16 seconds in all, and broker 3 is added to
 * both.
 */
async function moving(sides: readonly string[], listed = '*') {
  const plain = replicaConfig()
  const rates = { leader: Infinity, follower: Infinity, spanSeconds: 10, cleaner: Infinity }
  const throttledReplicas = { leader: new Set([listed]), follower: new Set([listed]) }
  const cluster = new Cluster({
    ...plain,
    topic: () => ({ ...plain.topic(), throttledReplicas }),
    rates: () => rates,
  })
  const setRate = (bytesPerSecond: number): void => {
    for (const side of sides) rates[side] = bytesPerSecond
    const value = String(bytesPerSecond)
    cluster.commit({ kind: 'config', resourceType: 'broker', resourceName: '', key: 'rate', value })
  }
  await cluster.start([
    [1, 2],
    [1, 2],
  ])
  setRate(rate)
  for (let at = 0; at < 2 * backlog; at++)
    void cluster.append(1, { records: 20, partition: at % 2 })
  await cluster.clock.run(10)
  expect(cluster.replica(1)?.highWatermark).toBe(20 * backlog)
  for (const partition of [0, 1])
    cluster.commit({
      kind: 'partitionChange',
      topicId,
      partition,
      replicas: [1, 2, 3],
      addingReplicas: [3],
    })
  const copied = (partition: number): number => cluster.replica(3, partition)?.sizeBytes ?? 0
  return { cluster, setRate, copied }
}

describe.each([[['leader']], [['follower']], [['leader', 'follower']]])(
  'a throttle of %j',
  sides => {
    test('keeps a reassignment within 3 % of the rate, shared among its partitions', async () => {
      const { cluster, copied } = await moving(sides)
      await cluster.clock.run(10_000)
      expect(Math.abs((copied(0) + copied(1)) / (10 * rate) - 1)).toBeLessThanOrEqual(0.0301)
      expect(copied(0) / copied(1)).toBeCloseTo(1, 0)
      await cluster.clock.run(7000)
      expect([0, 1].map(partition => cluster.replica(1, partition)?.isr)).toEqual([
        [1, 2, 3],
        [1, 2, 3],
      ])
    })

    test('never delays a producer with acks=all, during or after the reassignment', async () => {
      const { cluster } = await moving(sides)
      for (let at = 0; at < 300; at++) {
        expect(await cluster.appendWithin(5, 1, { records: 40 })).toBe(errorCodes.NONE)
        await cluster.clock.run(95)
      }
      expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
      expect(await cluster.appendWithin(5, 1, { records: 5000 })).toBe(errorCodes.NONE)
      expect(await cluster.appendWithin(5, 1, { records: 5000 })).toBe(errorCodes.NONE)
      expect(cluster.nodes.flatMap(({ phrases }) => phrases).join()).not.toContain('catching up')
    })

    test('below the produce rate logs a warning, and removing it completes the reassignment', async () => {
      const { cluster, setRate } = await moving(sides)
      for (let second = 0; second < 35; second++) {
        for (let at = 0; at < 10; at++) void cluster.append(1, { records: 150 })
        await cluster.clock.run(1000)
      }
      const { phrases } = cluster.node(sides[0] === 'leader' ? 1 : 3)
      expect(phrases.filter(each => each === 'throttled replica is not catching up')).toHaveLength(
        1,
      )
      setRate(Infinity)
      await cluster.clock.run(50)
      expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
    })

    test('of 0 pauses the reassignment', async () => {
      const { cluster, setRate, copied } = await moving(sides)
      setRate(0)
      await cluster.clock.run(100)
      const before = copied(0) + copied(1)
      await cluster.clock.run(5000)
      expect(copied(0) + copied(1)).toBe(before)
    })
  },
)

test.each([
  ['leader', '0:1'],
  ['follower', '0:3'],
])('the list of the %s names a replica as partition:broker', async (side, listed) => {
  const { cluster, copied } = await moving([side], listed)
  await cluster.clock.run(1000)
  expect(copied(0)).toBeLessThan(1.5 * rate)
  expect(copied(1)).toBe(backlog * batchBytes)
})
