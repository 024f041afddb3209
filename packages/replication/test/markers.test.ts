import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { startedCluster } from '@trimaran/test-support/replication/replica-cluster'
import { mark, transactionalPart } from './support/transactional-partition.ts'

test('a marker is appended immediately, and acknowledged when it is committed, however long that takes', async () => {
  const cluster = await startedCluster()
  await cluster.cutOff(3)
  const marked = await mark(cluster)
  await cluster.clock.run(20_000)
  expect([cluster.log(1).logEndOffset, marked.value]).toEqual([1, undefined])
  cluster.controller.fence(3)
  await cluster.clock.run(1)
  expect(marked.value).toEqual({ errorCode: errorCodes.NONE, offset: 0 })
})

test('a follower, and a leader with too few replicas in sync, append no marker', async () => {
  const cluster = await startedCluster()
  expect((await mark(cluster, {}, 2)).value).toEqual({
    errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER,
    offset: -1,
  })
  for (const id of [2, 3]) cluster.controller.fence(id)
  expect((await mark(cluster)).value).toEqual({
    errorCode: errorCodes.NOT_ENOUGH_REPLICAS,
    offset: -1,
  })
})

test('a marker may be repeated, and a rejected one returns the producer state of the partition', async () => {
  const cluster = await startedCluster()
  const marker = { producerEpoch: 1, coordinatorEpoch: 4, transactionVersion: 2 }
  for (const offset of [0, 1])
    expect((await mark(cluster, marker)).value).toEqual({ errorCode: errorCodes.NONE, offset })
  expect((await mark(cluster, { ...marker, coordinatorEpoch: 3 })).value).toMatchObject({
    errorCode: errorCodes.TRANSACTION_COORDINATOR_FENCED,
    producer: { producerEpoch: 1, coordinatorEpoch: 4, hasOpenTransaction: false },
  })
  await cluster.appendWithin(10, 1, transactionalPart({ producerEpoch: 1 }))
  expect((await mark(cluster, marker)).value).toMatchObject({
    errorCode: errorCodes.INVALID_PRODUCER_EPOCH,
    producer: { hasOpenTransaction: true },
  })
})

test('a marker that a new leader lacks is not acknowledged, and its transaction is open until it comes again', async () => {
  const cluster = await startedCluster()
  await cluster.appendWithin(100, 1, transactionalPart())
  await cluster.cutOff(1)
  const lost = await mark(cluster)
  cluster.node(1).isCutOff = false
  cluster.elect(2)
  await cluster.clock.run(100)
  expect(lost.value?.errorCode).toBe(errorCodes.NOT_LEADER_OR_FOLLOWER)
  expect([...cluster.log(1).openTransactions()]).toHaveLength(1)
  expect(cluster.log(1).abortedTransactions(0, 1)).toEqual([])
  await mark(cluster, {}, 2)
  await cluster.clock.run(100)
  expect([1, 2, 3].map(id => cluster.replica(id)?.lastStableOffset)).toEqual([2, 2, 2])
})

test('a producer expires by the time of its marker, so a new leader still knows the coordinator (KAFKA-9144)', async () => {
  const cluster = await startedCluster()
  await mark(cluster, { coordinatorEpoch: 4 })
  for (const hours of [1, 2])
    cluster.log(2).expireProducers(cluster.clock.wallMs() + hours * 3_600_000)
  cluster.elect(2)
  const { value } = await mark(cluster, { coordinatorEpoch: 3 }, 2)
  expect(value?.errorCode).toBe(errorCodes.TRANSACTION_COORDINATOR_FENCED)
})
