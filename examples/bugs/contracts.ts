/** One test body for each application. It states the guarantee, and knows nothing of the bugs. */
import { Kafka, type KafkaConfig } from 'kafkajs'
import type { FaultFixtures } from 'trimaran'
import type { Billing } from './billing.ts'
import type { Payments } from './payments.ts'
import type { Publisher } from './publisher.ts'

export type Contract = (fixtures: FaultFixtures) => Promise<void>

const orders = ['order 1', 'order 2', 'order 3'].map(value => ({ key: 'customer 1', value }))

export const publishesInOrder =
  (publish: Publisher): Contract =>
  async ({ cluster, fault }) => {
    await cluster.createTopic({ name: 'orders' })
    const createKafka = (config: KafkaConfig) => cluster.connect(Kafka, config)
    try {
      await publish({ brokers: cluster.brokers, createKafka }, orders)
    } catch (error) {
      // Reporting a non-retriable error to the caller is correct.
      if (fault === 'fatal-produce-error') return
      throw error
    }
    await cluster.assert.exactlyOnce('orders', orders)
    await cluster.assert.orderedByKey('orders', orders)
  }

export const invoicesEveryOrder =
  (start: Billing): Contract =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records: orders })
    await cluster.createTopic({ name: 'invoices' })
    await run({ start: () => start(cluster.connect(Kafka)), stop: service => service.stop() })
    await cluster.assert.atLeastOnce('invoices', orders)
  }

export const chargesOnce =
  (start: Payments): Contract =>
  async ({ cluster, run }) => {
    await cluster.createTopic({ name: 'orders', records: orders })
    const charges: string[] = []
    const database = {
      hasCharge: async (orderId: string) => charges.includes(orderId),
      addCharge: async (orderId: string) => void charges.push(orderId),
    }
    await run({
      start: () => start(cluster.connect(Kafka), database),
      stop: service => service.stop(),
    })
    await cluster.assert.exactlyOnce(
      charges,
      orders.map(({ value }) => value),
    )
  }
