/** Publishes orders, each exactly once and in order: the correct version, then four with a bug. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Kafka, KafkaConfig, Message, Producer } from 'kafkajs'
import { retry } from './service.ts'

interface Environment {
  readonly brokers: string[]
  readonly createKafka: (config: KafkaConfig) => Kafka
}

export type Publisher = (environment: Environment, orders: Message[]) => Promise<void>

async function sendInTurn(producer: Producer, orders: Message[]): Promise<void> {
  await producer.connect()
  for (const order of orders) await producer.send({ topic: 'orders', messages: [order] })
  await producer.disconnect()
}

export const publish: Publisher = ({ brokers, createKafka }, orders) =>
  sendInTurn(createKafka({ brokers }).producer({ idempotent: true, retry }), orders)

/** Without idempotence, the broker cannot recognize the retry of a stored request. */
export const retryDuplicates: Publisher = ({ brokers, createKafka }, orders) =>
  sendInTurn(createKafka({ brokers }).producer({ retry }), orders)

/** A send is awaited for only a second, so later ones overtake one that waits for its retry. */
export const retryReorders: Publisher = async ({ brokers, createKafka }, orders) => {
  const backoff = { initialRetryTime: 3000, maxRetryTime: 3000 }
  const producer = createKafka({ brokers }).producer({ retry: { ...retry, ...backoff } })
  await producer.connect()
  const sends = []
  for (const order of orders) {
    sends.push(producer.send({ topic: 'orders', messages: [order] }))
    await Promise.race([Promise.all(sends), sleep(1000)])
  }
  await Promise.all(sends)
  await producer.disconnect()
}

/** The client cannot discover the cluster while its only bootstrap server is down. */
export const oneBootstrapServer: Publisher = ({ brokers, createKafka }, orders) =>
  publish({ brokers: brokers.slice(0, 1), createKafka }, orders)

/** The retries end before a failover does. */
export const tooFewRetries: Publisher = ({ brokers, createKafka }, orders) =>
  sendInTurn(createKafka({ brokers }).producer({ idempotent: true, retry: { retries: 3 } }), orders)
