import { must } from '@trimaran/common'
import type { Kafka, KafkaMessage, Producer, Transaction } from 'kafkajs'
import { kafkaJs } from '../../../support/kafkajs.ts'
import { until } from '../../../support/run.ts'
import type { TransactionalClient } from './client.ts'

export function kafkaJsClient(brokers: readonly string[]): TransactionalClient {
  const kafka = kafkaJs(brokers)
  const producers = new Map<string, Producer>()
  const transactions = new Map<string, Transaction>()
  const transactionOf = (name: string) => must(transactions.get(name), `a transaction of ${name}`)
  return {
    async begin({ producer: name, id, topic, values }) {
      const producer =
        producers.get(name) ??
        kafka.producer({ transactionalId: id, idempotent: true, maxInFlightRequests: 1 })
      producers.set(name, producer)
      await producer.connect()
      transactions.set(name, await producer.transaction())
      // If one broker makes kafkajs retry, it sends its pending requests to the others twice.
      for (const [partition, value] of values.entries())
        await transactionOf(name).send({ topic, messages: [{ value, partition }] })
    },
    end: ({ producer, isCommit }) => transactionOf(producer)[isCommit ? 'commit' : 'abort'](),
    async copy({ id, source, topic, isCommit }) {
      const { value, offset } = must((await consume(kafka, id, source, 1))[0], 'a record')
      await this.begin({ producer: id, id, topic, values: [String(value)] })
      const partitions = [{ partition: 0, offset: String(Number(offset) + 1) }]
      await transactionOf(id).sendOffsets({
        consumerGroupId: id,
        topics: [{ topic: source, partitions }],
      })
      await this.end({ producer: id, isCommit })
    },
    async read({ topic, count }) {
      const messages = await consume(kafka, `${topic}-readers`, topic, count)
      return messages.map(({ value }) => String(value))
    },
    close: () => Promise.all([...producers.values()].map(producer => producer.disconnect())),
  }
}

async function consume(
  kafka: Kafka,
  groupId: string,
  topic: string,
  count: number,
): Promise<KafkaMessage[]> {
  const consumer = kafka.consumer({ groupId, readUncommitted: false, maxWaitTimeInMs: 100 })
  const messages: KafkaMessage[] = []
  try {
    await consumer.subscribe({ topic, fromBeginning: true })
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ message }) => void messages.push(message),
    })
    await until(`kafkajs has read ${count} records of ${topic}`, () => messages.length >= count)
    return messages
  } finally {
    await consumer.disconnect()
  }
}
