/** Writes at least one invoice for each order: the correct version, then four with a bug. */
import type { ConsumerConfig, EachMessageHandler, Kafka } from 'kafkajs'
import { consumeOrders, consumerConfig, retry, type Service } from './service.ts'

export type Billing = (kafka: Kafka) => Promise<Service>

/** Connects a producer, and passes `start` a handler that sends the invoice of an order. */
async function withInvoices(
  kafka: Kafka,
  start: (sendInvoice: EachMessageHandler) => Service | Promise<Service>,
): Promise<Service> {
  const producer = kafka.producer({ retry })
  await producer.connect()
  const service = await start(async ({ message: { key, value } }) => {
    await producer.send({ topic: 'invoices', messages: [{ key, value }] })
  })
  return { stop: () => service.stop().finally(() => producer.disconnect()) }
}

const handleOrders = (
  kafka: Kafka,
  eachMessage: EachMessageHandler,
  config?: Partial<ConsumerConfig>,
) => consumeOrders(kafka, consumer => consumer.run({ eachMessage }), config)

const logError = (kafka: Kafka) => (error: unknown) => kafka.logger().error('No invoice', { error })

export const startBilling: Billing = kafka =>
  withInvoices(kafka, sendInvoice => handleOrders(kafka, sendInvoice))

/** The offset is committed before the outcome of the send is known. */
export const unawaitedSend: Billing = kafka =>
  withInvoices(kafka, sendInvoice =>
    handleOrders(kafka, async order => void sendInvoice(order).catch(logError(kafka))),
  )

/** A failed send is only logged, so its order is committed without an invoice. */
export const swallowedSendError: Billing = kafka =>
  withInvoices(kafka, sendInvoice =>
    handleOrders(kafka, order => sendInvoice(order).catch(logError(kafka))),
  )

/** kafkajs stops a consumer permanently after a non-retriable error, and the process lives on. */
export const consumerNeverRestarts: Billing = kafka =>
  withInvoices(kafka, async sendInvoice => {
    const consumer = kafka.consumer(consumerConfig)
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await consumer.run({ eachMessage: sendInvoice })
    return { stop: () => consumer.disconnect() }
  })

/** Invoices orders whose transaction was aborted. This is the default of Apache's Java client. */
export const readUncommitted: Billing = kafka =>
  withInvoices(kafka, sendInvoice => handleOrders(kafka, sendInvoice, { readUncommitted: true }))
