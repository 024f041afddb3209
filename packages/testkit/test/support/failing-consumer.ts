import { Kafka } from 'kafkajs'
import type { TestCluster } from 'trimaran'

/**
 * Resolves with the error that a handler of group `billing` has thrown for a record in `orders`.
 */
export async function startFailingConsumer(cluster: TestCluster): Promise<Error> {
  const consumer = cluster.connect(Kafka).consumer({ groupId: 'billing', retry: { retries: 0 } })
  const crashed = new Promise(resolve => consumer.on(consumer.events.CRASH, resolve))
  const error = new TypeError('my bug')
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  await consumer.run({ eachMessage: () => Promise.reject(error) })
  await crashed
  return error
}
