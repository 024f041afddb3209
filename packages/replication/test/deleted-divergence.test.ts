import { expect, test } from 'vitest'
import { type Cluster, startedCluster } from '@trimaran/test-support/replication/replica-cluster'
import { transactionalPart } from './support/transactional-partition.ts'

/**
 * Broker 1 alone has a transactional record at offset 0. Its successor has committed two others,
 * and deleted the first.
 */
async function clusterWithDeletedDivergence(): Promise<Cluster> {
  const cluster = await startedCluster()
  await cluster.cutOff(1)
  await cluster.appendWithin(10, 1, transactionalPart())
  cluster.node(1).held = []
  cluster.elect(2)
  cluster.controller.fence(1)
  for (const _ of [0, 1]) await cluster.appendWithin(100, 2)
  cluster.log(2).incrementLogStartOffset(1)
  return cluster
}

test('V6: a follower that diverges only where its leader has deleted the records keeps no transaction open', async () => {
  const cluster = await clusterWithDeletedDivergence()
  cluster.node(1).isCutOff = false
  for (const deliver of cluster.node(1).held ?? []) deliver()
  await cluster.clock.run(100)
  expect(cluster.replica(1)?.highWatermark).toBe(2)
  expect(cluster.replica(1)?.lastStableOffset).toBe(2)
  expect(cluster.log(1).producer(1)).toBeUndefined()
})

test('a follower in sync that ends at the log start of its leader keeps its open transaction', async () => {
  const cluster = await startedCluster()
  await cluster.appendWithin(100, 1, transactionalPart())
  cluster.node(3).held = []
  cluster.elect(2)
  await cluster.appendWithin(100, 2)
  cluster.log(2).incrementLogStartOffset(1)
  for (const deliver of cluster.node(3).held ?? []) deliver()
  await cluster.clock.run(100)
  expect(cluster.replica(3)?.highWatermark).toBe(2)
  expect(cluster.replica(3)?.lastStableOffset).toBe(1)
})
