import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  Cluster,
  clusterWithRecord,
  startedCluster,
  topicId,
  watch,
} from '@trimaran/test-support/replication/replica-cluster'

const change = { kind: 'partitionChange' as const, topicId, partition: 0 }

test('a replica that is added gets a log, follows, and joins the ISR', async () => {
  const cluster = new Cluster()
  await cluster.start([[1, 2]])
  void cluster.append(1, { records: 5 })
  await cluster.clock.run(10)
  expect(cluster.replica(3)).toBeUndefined()
  cluster.commit({ ...change, replicas: [1, 3, 2], addingReplicas: [3], removingReplicas: [2] })
  await cluster.clock.run(10)
  expect(cluster.replica(3)).toMatchObject({
    role: 'follower',
    logEndOffset: 5,
    highWatermark: 5,
  })
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
})

test('a removed replica stops following and deletes its log, and the leader continues in its new epoch', async () => {
  const cluster = await clusterWithRecord()
  cluster.commit({ ...change, replicas: [1, 2], isr: [1, 2], leader: 1 })
  await cluster.clock.run(10)
  expect(cluster.replica(3)).toBeUndefined()
  expect(cluster.node(3).retired('delete')).toBe(1)
  const before = cluster.fetches.length
  const appended = watch(cluster.append(1))
  await cluster.clock.run(600)
  expect(appended.value).toMatchObject({ errorCode: errorCodes.NONE, baseOffset: 1 })
  expect(cluster.fetches.slice(before).map(({ from }) => from)).not.toContain(3)
})

test('a leader that is removed fails all delayed requests, and the new one serves them', async () => {
  const cluster = await startedCluster()
  const produce = watch(cluster.append(1))
  const fetch = watch(cluster.read(1, 0, { maxWaitMs: 60_000 }))
  cluster.commit({ ...change, replicas: [2, 3], isr: [2, 3], leader: 2 })
  await cluster.clock.run(10)
  expect(produce.value).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  expect(fetch.value).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  expect(cluster.replica(1)).toBeUndefined()
  expect(cluster.node(1).retired('delete')).toBe(1)
  expect(await cluster.append(1)).toMatchObject({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
  expect(await cluster.appendWithin(10, 2)).toBe(errorCodes.NONE)
})

test('a replica that leaves and comes again begins with an empty log', async () => {
  const cluster = await startedCluster()
  void cluster.append(1, { records: 3 })
  await cluster.clock.run(10)
  cluster.commit({ ...change, replicas: [1, 2], isr: [1, 2], leader: 1 })
  cluster.commit({ ...change, replicas: [1, 2, 3], addingReplicas: [3] })
  await cluster.clock.run(10)
  expect(cluster.node(3).retired('delete')).toBe(1)
  expect(cluster.replica(3)).toMatchObject({ logEndOffset: 3 })
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
})
