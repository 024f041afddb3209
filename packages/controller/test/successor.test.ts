import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/controller/harness'

test('a leader transfers leadership to its chosen successor, and the rebalance does not undo that', async () => {
  const config = { autoLeaderRebalanceEnable: true, leaderImbalanceCheckIntervalMs: 4_000 }
  const cluster = await TestCluster.of([1, 2, 3], { config })
  await cluster.topic('orders', [[1, 2, 3]])
  expect(await cluster.alterIsr('orders', [2, 3], { successor: 3 })).toBe('NONE')
  await cluster.alterIsr('orders', [2, 3, 1])
  cluster.clock.advance(4_000)
  cluster.commit()
  expect(cluster.describe('orders')).toBe('3/2,3,1')
})

test('only the leader names a successor, and only one that is in sync', async () => {
  const cluster = await TestCluster.of([1, 2, 3])
  await cluster.topic('orders', [[1, 2, 3]])
  const ofFollower = { brokerId: 2, successor: 3 }
  expect(await cluster.alterIsr('orders', [1, 3], ofFollower)).toBe('INVALID_REQUEST')
  await cluster.alterIsr('orders', [1, 2])
  expect(await cluster.alterIsr('orders', [2], { successor: 3 })).toBe('INELIGIBLE_REPLICA')
  expect(cluster.describe('orders')).toBe('1/1,2')
})
