import { expect, test } from 'vitest'
import { unwrittenBytesMax } from '../src/replication/follower/fetcher.ts'
import { Cluster, startedCluster, topicId, watch } from './replication-cluster.ts'

test('first records that are not on the disk yet are acknowledged by nobody, neither for acks 1 nor for all', async () => {
  const started = await startedCluster()
  const log = started.node(1).logs.log(topicId, 0)!
  log.birth = Promise.withResolvers()
  const all = watch(started.append(1))
  const one = watch(started.append(1, { acks: 1 }))
  await started.clock.run(20)
  expect(started.node(2).logs.log(topicId, 0)).toMatchObject({ logEndOffset: 2 })
  expect([all.value, one.value]).toEqual([undefined, undefined])
  log.born()
  await started.clock.run(1)
  expect(all.value).toMatchObject({ errorCode: 0 })
  expect(one.value).toMatchObject({ errorCode: 0 })
})

test('a follower claims no first records before they are on its disk, and then at once', async () => {
  const started = await startedCluster()
  const log = started.node(2).logs.log(topicId, 0)!
  log.birth = Promise.withResolvers()
  const all = watch(started.append(1))
  await started.clock.run(400)
  expect(log.logEndOffset).toBe(1)
  expect(all.value).toBeUndefined()
  log.born()
  await started.clock.run(1)
  expect(all.value).toMatchObject({ errorCode: 0 })
})

test('a follower whose disk is slower than its leader fetches no more than it may hold in memory', async () => {
  const partitions = Array.from({ length: 30 }, (_, partition) => partition)
  const cluster = new Cluster()
  await cluster.start(partitions.map(() => [1, 2]))
  const logs = partitions.map(partition => cluster.node(2).logs.log(topicId, partition)!)
  for (const log of logs) log.birth = Promise.withResolvers()
  const sizeOf = (): number => logs.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  for (const partition of partitions)
    void cluster.append(1, { partition, acks: 1, records: 30_000 })
  await cluster.clock.run(2_000)
  const heldBytes = sizeOf()
  expect(heldBytes).toBeGreaterThan(unwrittenBytesMax)
  expect(heldBytes).toBeLessThan(unwrittenBytesMax * 1.1)
  for (const log of logs) log.born()
  await cluster.clock.run(100)
  expect(sizeOf()).toBeGreaterThan(heldBytes * 1.2)
})
