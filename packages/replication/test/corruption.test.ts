/** Reads find corruption while the broker is running. */
import { type BrokerId, ClusterError } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import {
  type Cluster,
  startedCluster,
  topicId,
} from '@trimaran/test-support/replication/replica-cluster'

const rot = new ClusterError('CORRUPT', 'simulated: checksum mismatch')

interface RequestedBy {
  readonly brokerId: BrokerId
}

const findCorruption = (cluster: Cluster, at: BrokerId): void =>
  cluster.node(at).reportCorruption(topicId, 0, rot)

async function withRecords(count: number): Promise<Cluster> {
  const cluster = await startedCluster()
  for (let at = 0; at < count; at++) void cluster.append(1)
  await cluster.clock.run(100)
  return cluster
}

test('a corrupt leader transfers leadership, is rebuilt and rejoins the ISR', async () => {
  const cluster = await withRecords(3)
  findCorruption(cluster, 1)
  await cluster.clock.run(1_000)
  expect(cluster.replica(2)).toMatchObject({
    role: 'leader',
    isr: [2, 3, 1],
    logEndOffset: 3,
  })
  expect(cluster.node(1).retired('stray')).toBe(1)
  expect(cluster.replica(1)).toMatchObject({ logEndOffset: 3 })
})

test('a corrupt leader continues while no other replica is in sync, and transfers leadership once one is', async () => {
  const cluster = await withRecords(3)
  for (const id of [2, 3]) cluster.controller.fence(id)
  await cluster.clock.run(100)
  findCorruption(cluster, 1)
  await cluster.clock.run(10_000)
  expect(cluster.replica(1)).toMatchObject({ role: 'leader', isr: [1] })
  expect(cluster.controller.log.filter(({ kind }) => kind === 'alterPartition')).toEqual([])
  expect(await cluster.read(1, 0)).toMatchObject({ errorCode: errorCodes.NONE, highWatermark: 3 })
  cluster.controller.unfence(2)
  await cluster.clock.run(2_000)
  expect(cluster.replica(2)).toMatchObject({
    role: 'leader',
    isr: [2, 1],
  })
  // The rebuild waits until min.insync.replicas is met without this replica.
  expect(cluster.node(1).retired('stray')).toBe(0)
  cluster.controller.unfence(3)
  await cluster.clock.run(2_000)
  expect(cluster.node(1).retired('stray')).toBe(1)
})

test('a corrupt leader that is alone in the ISR transfers leadership to an ELR member once it is up', async () => {
  const cluster = await withRecords(3)
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1], elr: [2] })
  cluster.controller.fence(2)
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'request recorded')
  findCorruption(cluster, 1)
  await cluster.clock.run(1_000)
  const givesUp = () =>
    cluster.controller.log.filter(
      ({ kind, request }) =>
        kind === 'alterPartition' && JSON.stringify(request).includes('"newIsr":[]'),
    )
  expect(givesUp()).toEqual([])
  cluster.controller.unfence(2)
  await cluster.clock.run(100)
  expect(givesUp()).not.toEqual([])
})

test('a corrupt follower of an idle partition leaves the ISR immediately, and is then rebuilt', async () => {
  const cluster = await withRecords(3)
  // The rebuild does not complete until `resolve` is called.
  const { promise, resolve } = Promise.withResolvers<void>()
  cluster.tamper = (response, to) => (to === 3 ? promise.then(() => response) : response)
  findCorruption(cluster, 3)
  await cluster.clock.run(1)
  expect(cluster.replica(1)?.isr).toEqual([1, 2])
  expect(cluster.node(3).retired('stray')).toBe(1)
  expect(await cluster.appendWithin(100, 1)).toBe(errorCodes.NONE)
  resolve()
  await cluster.clock.run(1_000)
  expect(cluster.replica(3)).toMatchObject({ logEndOffset: 4 })
  expect(cluster.replica(1)?.isr).toEqual([1, 2, 3])
})

test('a corrupt follower retries until a controller responds, and keeps its log until then', async () => {
  const cluster = await withRecords(3)
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'nobody yet')
  findCorruption(cluster, 3)
  await cluster.clock.run(10_000)
  expect(cluster.node(3).retired('stray')).toBe(0)
  cluster.controller.failure = null
  await cluster.clock.run(10_000)
  expect(cluster.node(3).retired('stray')).toBe(1)
})

test('an ELR member keeps a corrupt log until the controller has removed it from the ELR', async () => {
  const cluster = await withRecords(3)
  cluster.node(3).isCutOff = true
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, isr: [1, 2], elr: [3] })
  cluster.controller.failure = new ClusterError('NOT_CONTROLLER', 'nobody yet')
  findCorruption(cluster, 3)
  await cluster.clock.run(10_000)
  expect(cluster.node(3).retired('stray')).toBe(0)
  const requests = cluster.controller.log.filter(
    ({ request }) => (request as RequestedBy).brokerId === 3,
  )
  expect(requests.at(-1)).toMatchObject({
    request: { partitions: [{ newIsr: [{ brokerId: 1 }, { brokerId: 2 }] }] },
  })
  cluster.commit({ kind: 'partitionChange', topicId, partition: 0, elr: [] })
  await cluster.clock.run(100)
  expect(cluster.node(3).retired('stray')).toBe(1)
})

test('a corrupt follower outside the ISR and the ELR keeps fetching until it joins one, and then leaves', async () => {
  const cluster = await withRecords(3)
  const { manager } = cluster.node(3)
  cluster.controller.fence(3)
  await cluster.clock.run(1_000)
  expect(manager.partition(topicId, 0)?.isr).toEqual([1, 2])
  findCorruption(cluster, 3)
  void cluster.append(1)
  await cluster.clock.run(1_000)
  // The leader may be about to take replica 3 into the ISR, where one with an empty log could be
  // elected.
  expect(manager.partition(topicId, 0)).toMatchObject({ isr: [1, 2], logEndOffset: 4 })
  expect(cluster.node(3).retired('stray')).toBe(0)
  cluster.controller.unfence(3)
  await cluster.clock.run(60_000)
  expect(cluster.node(3).retired('stray')).toBe(1)
  expect(manager.partition(topicId, 0)).toMatchObject({ isr: [1, 2, 3], logEndOffset: 4 })
})

test('a corrupt follower that is elected leads until another one is in sync', async () => {
  const cluster = await withRecords(3)
  findCorruption(cluster, 3)
  cluster.elect(3)
  await cluster.clock.run(1_000)
  const leader = cluster.controller.image.topicsById.get(topicId)?.partitions[0]?.leader as BrokerId
  expect([1, 2]).toContain(leader)
  expect(cluster.replica(leader)).toMatchObject({ logEndOffset: 3 })
  expect(cluster.node(3).retired('stray')).toBe(1)
})

test('a replica that is corrupt again after a rebuild waits an hour, since more rebuilds would fill the disk', async () => {
  const cluster = await withRecords(3)
  findCorruption(cluster, 1)
  await cluster.clock.run(1_000)
  findCorruption(cluster, 1)
  findCorruption(cluster, 2)
  await cluster.clock.run(60_000)
  expect(cluster.node(1).retired('stray')).toBe(1)
  expect(cluster.node(2).retired('stray')).toBe(1)
  await cluster.clock.run(3_600_000)
  expect(cluster.replica(3)).toMatchObject({ role: 'leader' })
  findCorruption(cluster, 1)
  void cluster.append(3, { acks: 1 })
  await cluster.clock.run(60_000)
  expect(cluster.node(1).retired('stray')).toBe(2)
})
