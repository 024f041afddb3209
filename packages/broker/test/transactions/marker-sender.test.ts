import { must } from '@trimaran/common'
import type { MarkerWrite } from '@trimaran/coordinator'
import { errorCodes, type MarkerResult } from '@trimaran/protocol'
import { expect, onTestFinished, test } from 'vitest'
import { RetryingMarkerSender } from '../../src/transactions/marker-sender.ts'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'

const marker = {
  producerId: 7,
  producerEpoch: 1,
  coordinatorEpoch: 0,
  isCommit: true,
  transactionVersion: 2,
}

interface Call {
  readonly leader: number
  readonly writes: readonly MarkerWrite[]
  readonly resolve: (results: readonly MarkerResult[] | null) => void
}

/**
 * The cluster only supplies metadata: broker 1 leads partitions 0 and 1, and broker 2 leads
 * partition 2.
 */
async function started() {
  const cluster = await TestCluster.start({ brokerCount: 2 })
  onTestFinished(() => cluster.stop())
  const { clock, controller } = cluster
  const topic = await cluster.addTopic('orders', [[1, 2], [1], [2]])
  const calls: Call[] = []
  const settled: [partition: number, errorCode: number][] = []
  const sender = new RetryingMarkerSender({
    clock,
    logEvent: () => {},
    image: () => controller.image,
    write: (leader, writes) => new Promise(resolve => calls.push({ leader, writes, resolve })),
  })
  controller.publishers.push({ onMetadata: (_delta, image) => sender.onMetadata(image) })
  const send = (...partitions: number[]) =>
    sender.send(
      marker,
      partitions.map(partition => ({ topic: 'orders', partition })),
      ({ partition }, { errorCode }) => settled.push([partition, errorCode]),
    )
  const respond = (at: number, codes: number[] | null): Promise<void> => {
    must(calls[at], `call ${at}`).resolve(codes?.map(errorCode => ({ errorCode })) ?? null)
    return clock.run(0)
  }
  const sent = () =>
    calls.map(({ leader, writes }) => `${leader}: ${writes.map(write => write.partition).join()}`)
  return { cluster, clock, topic, sender, settled, send, respond, sent }
}

test('markers are sent immediately, in one call per leader, even while earlier calls are pending', async () => {
  const { send, sent, respond, settled } = await started()
  send(0, 1, 2)
  send(1)
  expect(sent()).toEqual(['1: 0,1', '2: 2', '1: 1'])
  await respond(2, [0])
  expect(settled).toEqual([[1, 0]])
})

test('a marker is resent after a lost response and after any non-final error code', async () => {
  const { clock, send, respond, settled, sender } = await started()
  send(0)
  const responses = [
    null,
    [],
    ...[-1, 3, 6, 7, 14, 15, 16, 19, 20, 56, 9999, 0].map(code => [code]),
  ]
  for (const [at, codes] of responses.entries()) {
    expect(settled).toEqual([])
    await respond(at, codes)
    await clock.run(500)
  }
  expect(settled).toEqual([[0, 0]])
  expect(sender.size).toBe(0)
})

test.each([errorCodes.INVALID_PRODUCER_EPOCH, errorCodes.TRANSACTION_COORDINATOR_FENCED])(
  'the rejection %i goes to the coordinator, and the other partitions still get their markers',
  async rejection => {
    const { clock, send, sent, respond, settled } = await started()
    send(0, 1)
    await respond(0, [rejection, errorCodes.NOT_ENOUGH_REPLICAS])
    await clock.run(10)
    expect(settled).toEqual([[0, rejection]])
    expect(sent()).toEqual(['1: 0,1', '1: 1'])
  },
)

test('the retries of different transactions share a call', async () => {
  const { clock, send, sent, respond } = await started()
  send(0)
  send(1)
  await respond(0, null)
  await clock.run(3)
  await respond(1, null)
  await clock.run(10)
  expect(sent()).toEqual(['1: 0', '1: 1', '1: 0,1'])
})

test('a new leader gets the marker immediately, and a late response from the old one is ignored', async () => {
  const { cluster, clock, topic, send, sent, respond, settled } = await started()
  send(0, 1)
  cluster.changePartition(topic, 0, { leader: 2 })
  await clock.run(0)
  expect(sent()).toEqual(['1: 0,1', '2: 0'])
  await respond(0, [0, 0])
  expect(settled).toEqual([[1, 0]])
})

test('a partition without a leader is not treated as deleted (KAFKA-20734)', async () => {
  const { cluster, clock, topic, send, sent, settled } = await started()
  cluster.changePartition(topic, 0, { leader: -1 })
  send(0)
  await clock.run(20_000)
  expect([sent(), settled]).toEqual([[], []])
  cluster.changePartition(topic, 0, { leader: 2 })
  await clock.run(0)
  expect(sent()).toEqual(['2: 0'])
})

test('a partition is done when its topic is deleted, or recreated without it (KAFKA-5202)', async () => {
  const { cluster, clock, send, settled } = await started()
  send(0)
  await cluster.controller.request('deleteTopics', { topics: [{ name: 'orders', topicId: null }] })
  await cluster.addTopic('other')
  await cluster.addTopic('orders')
  send(2)
  expect(settled).toEqual([[0, 0]])
  await clock.run(0)
  expect(settled[1]).toEqual([2, 0])
})

test('after a cancellation nothing is sent or settled (KAFKA-16352)', async () => {
  const { clock, send, sent, respond, settled, sender } = await started()
  const cancel = send(0, 2)
  await respond(0, null)
  cancel()
  send(9)()
  await respond(1, [0])
  await clock.run(1000)
  expect([sent(), settled, sender.size]).toEqual([['1: 0', '2: 2'], [], 0])
})

test('a wide transaction is sent over several iterations, until it is cancelled', async () => {
  const { clock, send, sent } = await started()
  const cancel = send(...Array(2000).fill(1))
  const sizes = () => sent().map(call => call.split(',').length)
  expect(sizes()).toEqual([500])
  clock.runIteration()
  expect(sizes()).toEqual([500, 500])
  cancel()
  await clock.run(1000)
  expect(sizes()).toEqual([500, 500])
})

test('markers that wait for their iteration go to the leader of that time', async () => {
  const { cluster, clock, topic, send, sent } = await started()
  send(...Array(1000).fill(1), 0)
  cluster.changePartition(topic, 0, { leader: 2 })
  await clock.run(0)
  expect(sent().slice(2)).toEqual(['2: 0'])
})
