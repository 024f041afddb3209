/** A follower must truncate its log, but the bytes that it must read to do so are corrupt. */
import { ClusterError, unlimitedCapacity } from '@trimaran/common'
import { expect, test } from 'vitest'
import {
  type Cluster,
  startedCluster,
  topicId,
} from '@trimaran/test-support/replication/replica-cluster'

/**
 * Broker 1 has led, and has three committed records and one of its own, all zeroed. Broker 2 has
 * written another.
 */
async function diverged(isr: readonly number[]): Promise<Cluster> {
  const cluster = await startedCluster()
  for (let at = 0; at < 3; at++) await cluster.appendWithin(100, 1)
  await cluster.cutOff(1)
  await cluster.appendWithin(10, 1, { acks: 1 })
  cluster.node(1).disk.corruptFile(`data/orders-0/${'0'.repeat(20)}.log`, bytes => bytes.fill(0))
  cluster.node(1).isCutOff = false
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, leader: 2, isr })
  void cluster.append(2, { acks: 1 })
  return cluster
}

test.each([
  ['outside', [2, 3]],
  ['in', [1, 2, 3]],
])('a follower %s the ISR that cannot truncate its corrupt log is rebuilt', async (_, isr) => {
  const cluster = await diverged(isr)
  await cluster.clock.run(8_000)
  expect(cluster.replica(1)?.isr).toEqual([2, 3, 1])
  expect(cluster.replica(1)?.logEndOffset).toBe(4)
  expect(cluster.node(1).retired('stray')).toBe(1)
  expect(cluster.node(1).phrases).toContain('replica damaged')
  expect(cluster.node(1).phrases).not.toContain('corrupt records from the leader')
})

test('it keeps that log as long as it is in the ISR', async () => {
  const cluster = await diverged([1, 2, 3])
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'nobody yet')
  await cluster.clock.run(8_000)
  expect(cluster.node(1).phrases).toContain('replica damaged')
  expect(cluster.node(1).retired('stray')).toBe(0)
})

test('it keeps that log until a second copy fits', async () => {
  const cluster = await diverged([2, 3])
  let freeBytes = 100
  const diskCapacity = {
    ...unlimitedCapacity,
    availableBytesFor: use => (use === 'compaction' ? freeBytes : Infinity),
  }
  Object.assign(cluster.node(1).logs.context, { diskCapacity })
  await cluster.clock.run(30_000)
  expect(cluster.node(1).retired('stray')).toBe(0)
  expect(cluster.node(1).manager.warnings().join()).toContain('no space for a second copy')
  freeBytes = Infinity
  await cluster.clock.run(8_000)
  expect(cluster.node(1).retired('stray')).toBe(1)
  expect(cluster.replica(1)?.isr).toEqual([2, 3, 1])
})
