import { runToCompletion } from '@trimaran/common'
import { consumerOffsetsTopic, transactionStateTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import type { TestCluster } from '@trimaran/test-support/broker/test-cluster'
import { responseOf, producerOn, transactionCluster } from '../support/transaction-cluster.ts'

const described = (cluster: TestCluster, id: string, brokerId = 1) =>
  cluster.broker(brokerId).transactions.coordinator.describe(id)

/**
 * The transaction `stuck` has written to both partitions and is committed, but partition 1 cannot
 * commit its marker.
 */
async function withStuckTransaction() {
  const started = await transactionCluster()
  const stuck = await producerOn(started.cluster, 'stuck')
  await stuck.write(0, 1)
  started.cluster.unreachable.add(3)
  await stuck.commit()
  return { ...started, stuck }
}

test('transactions follow each other without waiting for any timer', async () => {
  const { cluster, hosted } = await transactionCluster()
  const producer = await producerOn(cluster, 'a')
  for (const start of [0, 2, 4]) {
    await producer.write(0, 1)
    expect(hosted(1).lastStableOffset).toBe(start)
    await producer.commit()
    expect([hosted(0).lastStableOffset, hosted(1).lastStableOffset]).toEqual([start + 2, start + 2])
  }
})

test('the offsets of a transaction are stable when its marker is acknowledged (KAFKA-17507)', async () => {
  const { cluster } = await transactionCluster()
  await cluster.addTopic(consumerOffsetsTopic, [[3, 2]])
  const producer = await producerOn(cluster, 'a')
  const partitions = [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }]
  const commit = {
    transactionalId: 'a',
    groupId: 'g',
    ...producer.identity,
    topics: [{ name: 'orders', partitions }],
  }
  await responseOf(cluster, cluster.client(3).call(apis.txnOffsetCommit, 5, commit))
  const fetch = {
    groupId: 'g',
    requireStable: true,
    topics: [{ name: 'orders', partitionIndexes: [0] }],
  }
  const offset = async () =>
    (await cluster.client(3).call(apis.offsetFetch, 7, fetch)).topics[0]?.partitions[0]
  expect(await offset()).toMatchObject({ errorCode: errorCodes.UNSTABLE_OFFSET_COMMIT })
  await producer.commit()
  expect(described(cluster, 'a').topics).toEqual([])
  expect(await offset()).toMatchObject({ errorCode: errorCodes.NONE, committedOffset: 5 })
})

test('a partition that cannot commit, and the id that waits for it, hold up nobody else', async () => {
  const { cluster, hosted, stuck } = await withStuckTransaction()
  expect([hosted(0).lastStableOffset, hosted(1).lastStableOffset]).toEqual([2, 0])
  const waiting = stuck.send(0)
  const other = await producerOn(cluster, 'other')
  await other.write(0)
  await other.commit()
  expect(described(cluster, 'other').topics).toEqual([])
  expect(hosted(0).lastStableOffset).toBe(4)
  expect(await responseOf(cluster, waiting, 200)).toBe(errorCodes.CONCURRENT_TRANSACTIONS)
  expect(described(cluster, 'stuck').topics).toEqual([{ topic: 'orders', partitions: [1] }])
})

test('a marker that waits for its followers is appended once, and the gauges show it', async () => {
  const { cluster, hosted } = await withStuckTransaction()
  await cluster.clock.run(5000)
  expect(hosted(1).logEndOffset).toBe(2)
  const text = cluster.broker(1).metrics.registry.prometheusText()
  for (const sample of [
    'numtransactionalids 1',
    'numongoing 0',
    'numcompleting 1',
    'oldestcompletingms 5000',
    'nummarkersdue 1',
  ]) {
    expect(text).toContain(`kafka_coordinator_transaction_transactionstatemanager_${sample}\n`)
  }
  cluster.unreachable.clear()
  await cluster.clock.run(3000)
  expect(described(cluster, 'stuck').transactionState).toBe('CompleteCommit')
})

test('the next coordinator completes what the last one has decided', async () => {
  const { cluster, hosted } = await withStuckTransaction()
  cluster.changePartition(cluster.topic(transactionStateTopic), 0, { leader: 2 })
  cluster.unreachable.clear()
  await cluster.clock.run(3000)
  expect(described(cluster, 'stuck', 2).transactionState).toBe('CompleteCommit')
  expect(hosted(1).lastStableOffset).toBe(hosted(1).logEndOffset)
  expect(runToCompletion(cluster.broker(1).transactions.statusInSteps())).toMatchObject({
    ids: 0,
    pendingMarkerCount: 0,
  })
})

test('a marker is not appended if its call was overtaken, or was meant for another leader epoch', async () => {
  const { cluster, orders, hosted } = await transactionCluster()
  const marker = {
    producerId: 7,
    producerEpoch: 0,
    coordinatorEpoch: 0,
    isCommit: true,
    transactionVersion: 0,
  }
  const isWritten = async (brokerEpoch: number, sequence: number, leaderEpoch = 0) => {
    const writes = [{ id: 1, topicId: orders.id, partition: 0, leaderEpoch, marker }]
    const call = cluster
      .broker(2)
      .transactions.writeMarkers({ brokerId: 1, brokerEpoch, sequence, writes })
    return (await responseOf(cluster, call)).results[0]?.errorCode === errorCodes.NONE
  }
  expect(await isWritten(5, 2)).toBe(true)
  expect(await isWritten(5, 1)).toBe(false)
  expect(await isWritten(4, 9)).toBe(false)
  expect(await isWritten(5, 3, 1)).toBe(false)
  expect(await isWritten(6, 1)).toBe(true)
  expect(hosted(0).logEndOffset).toBe(2)
})

test('a leader that cannot reach the coordinator appends nothing, and the producer may try again', async () => {
  const { cluster, hosted } = await transactionCluster()
  const producer = await producerOn(cluster, 'a')
  cluster.unreachable.add(1)
  expect(await responseOf(cluster, producer.send(0))).toBe(errorCodes.NOT_ENOUGH_REPLICAS)
  expect(hosted(0).logEndOffset).toBe(0)
  cluster.unreachable.clear()
  await producer.write(0)
})

test('a coordinator adds a partition only when its own metadata has it, and waits a moment for that', async () => {
  const { cluster } = await transactionCluster()
  const { identity } = await producerOn(cluster, 'a')
  const request = {
    transactionalId: 'a',
    ...identity,
    verifyOnly: false,
    transactionVersion: 2,
    seenCoordinatorEpoch: -1,
  }
  const add = (topic: string) =>
    cluster
      .broker(2)
      .transactions.addPartitions({ ...request, partitions: [{ topic, partition: 0 }] })
  const [late, never] = [add('late'), add('never')]
  await cluster.clock.run(100)
  await cluster.addTopic('late')
  expect(await responseOf(cluster, late)).toEqual([errorCodes.NONE])
  expect(await responseOf(cluster, never, 1000)).toEqual([errorCodes.COORDINATOR_NOT_AVAILABLE])
  expect(described(cluster, 'a').topics).toEqual([{ topic: 'late', partitions: [0] }])
})
