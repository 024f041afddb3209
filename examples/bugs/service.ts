/** The settings and the consumer lifecycle that the correct applications share. */
import type { Consumer, ConsumerConfig, Kafka } from 'kafkajs'

export interface Service {
  stop(): Promise<void>
}

/** About 25 s of retries, because a failover on Kafka takes 9 s or more. */
export const retry = { initialRetryTime: 20, maxRetryTime: 1000, retries: 30 }

export const consumerConfig: ConsumerConfig = {
  groupId: 'billing',
  sessionTimeout: 6000,
  heartbeatInterval: 500,
  maxWaitTimeInMs: 100,
  // kafkajs looks for a new coordinator only after these retries, so there are few of them.
  retry: { ...retry, retries: 2 },
}

/** Consumes `orders`, and replaces the consumer whenever it crashes. */
export function consumeOrders(
  kafka: Kafka,
  run: (consumer: Consumer) => Promise<void>,
  overrides: Partial<ConsumerConfig> = {},
): Service {
  const stopped = Promise.withResolvers<void>()
  let isStopped = false
  const consumeUntilCrash = async (): Promise<boolean> => {
    // kafkajs restarts a consumer only after a retriable error, so this function handles all.
    const noRestart = { ...consumerConfig.retry, restartOnFailure: async () => false }
    const consumer = kafka.consumer({ ...consumerConfig, retry: noRestart, ...overrides })
    const crashed = new Promise(resolve => consumer.on(consumer.events.CRASH, resolve))
    try {
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await run(consumer)
      await Promise.race([crashed, stopped.promise])
    } catch (error) {
      kafka.logger().error('The consumer did not start', { error })
    }
    await consumer.disconnect()
    return !isStopped
  }
  const running = (async () => {
    while (await consumeUntilCrash());
  })()
  return {
    stop: () => {
      isStopped = true
      stopped.resolve()
      return running
    },
  }
}
