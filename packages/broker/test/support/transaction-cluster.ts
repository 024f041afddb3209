import { must } from '@trimaran/common'
import { transactionStateTopic } from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import { expect, onTestFinished } from 'vitest'
import { batchOf, TestCluster } from '@trimaran/test-support/broker/test-cluster'

/**
 * Starts three brokers. Broker 1 coordinates every id, and broker 2 leads both partitions of
 * `orders`. Partition 1 has a follower on broker 3, and cannot commit while that is unreachable.
 */
export async function transactionCluster(properties: Record<string, string> = {}) {
  const cluster = await TestCluster.start({ brokerCount: 3, properties })
  onTestFinished(() => cluster.stop())
  await cluster.addTopic(transactionStateTopic, [[1, 2]])
  const orders = await cluster.addTopic('orders', [[2], [2, 3]])
  const hosted = (partition: number) =>
    must(cluster.broker(2).replicas.partition(orders.id, partition), 'a partition of orders')
  return { cluster, orders, hosted }
}

/**
 * Fails unless the response arrives within `withinMs`. By default no time passes, so it must not
 * depend on a timer.
 */
export async function responseOf<T>(
  cluster: TestCluster,
  response: Promise<T>,
  withinMs = 0,
): Promise<T> {
  await cluster.clock.run(withinMs)
  return must(
    await Promise.race([response, Promise.resolve(undefined)]),
    `a response within ${withinMs} ms`,
  )
}

/**
 * Returns a producer of transaction version 2, which writes once to a partition of `orders` in each
 * transaction.
 */
export async function producerOn(cluster: TestCluster, transactionalId: string) {
  const init = cluster
    .client(1)
    .call(apis.initProducerId, 5, { transactionalId, transactionTimeoutMs: 60_000 })
  const { errorCode, producerId, producerEpoch } = await responseOf(cluster, init)
  expect(errorCode).toBe(errorCodes.NONE)
  const identity = { producerId, producerEpoch }
  const send = async (index: number, version = 12) => {
    const records = batchOf(['a'], { ...identity, isTransactional: true, baseSequence: 0 })
    const topicData = [{ name: 'orders', partitionData: [{ index, records }] }]
    const request = { transactionalId, acks: -1, timeoutMs: 1000, topicData }
    const { responses } = await cluster.client(2).call(apis.produce, version, request)
    return responses[0]?.partitionResponses[0]?.errorCode
  }
  return {
    identity,
    send,
    async write(...partitions: number[]): Promise<void> {
      for (const index of partitions)
        expect(await responseOf(cluster, send(index))).toBe(errorCodes.NONE)
    },
    async commit(): Promise<void> {
      const request = { transactionalId, ...identity, committed: true }
      const ended = await responseOf(cluster, cluster.client(1).call(apis.endTxn, 5, request))
      expect(ended.errorCode).toBe(errorCodes.NONE)
      identity.producerId = ended.producerId
      identity.producerEpoch = ended.producerEpoch
    },
  }
}
