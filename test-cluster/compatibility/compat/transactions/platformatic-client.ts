import { FetchIsolationLevels, MessagesStreamModes, type Message } from '@platformatic/kafka'
import { must } from '@trimaran/common'
import {
  platformaticConsumer,
  platformaticProducer,
  type StringConsumer,
  type StringProducer,
} from '../../../support/platformatic.ts'
import { until } from '../../../support/run.ts'
import type { TransactionalClient } from './client.ts'

type StringMessage = Message<string, string, string, string>

/**
 * By default the client claims producer ID 0, which is rejected for a known transactional ID. Its
 * five-second `timeout` is also its transaction timeout.
 */
const settings = { producerId: -1n, producerEpoch: -1, timeout: 60_000 } as const

export function platformaticClient(brokers: readonly string[]): TransactionalClient {
  const producers = new Map<string, StringProducer>()
  const transactionOf = (name: string) =>
    must(producers.get(name)?.transaction, `a transaction of ${name}`)
  return {
    async begin({ producer: name, id, topic, values }) {
      const producer =
        producers.get(name) ?? platformaticProducer(brokers, { ...settings, transactionalId: id })
      producers.set(name, producer)
      const transaction = await producer.beginTransaction()
      await transaction.send({
        messages: values.map((value, partition) => ({ topic, value, partition })),
      })
    },
    end: ({ producer, isCommit }) => transactionOf(producer)[isCommit ? 'commit' : 'abort'](),
    async copy({ id, source, topic, isCommit }) {
      const consumer = platformaticConsumer(brokers, id)
      try {
        const message = must((await consume(consumer, source, 1))[0], 'a record')
        await this.begin({ producer: id, id, topic, values: [message.value] })
        await transactionOf(id).addConsumer(consumer)
        await transactionOf(id).addOffset(message)
        await this.end({ producer: id, isCommit })
      } finally {
        await consumer.close(true)
      }
    },
    async read({ topic, count }) {
      const consumer = platformaticConsumer(brokers, `${topic}-readers`)
      const messages = await consume(consumer, topic, count).finally(() => consumer.close(true))
      return messages.map(({ value }) => value)
    },
    close: () => Promise.all([...producers.values()].map(producer => producer.close())),
  }
}

async function consume(
  consumer: StringConsumer,
  topic: string,
  count: number,
): Promise<StringMessage[]> {
  const stream = await consumer.consume({
    topics: [topic],
    mode: MessagesStreamModes.COMMITTED,
    fallbackMode: 'earliest',
    isolationLevel: FetchIsolationLevels.READ_COMMITTED,
    autocommit: false,
    maxWaitTime: 100,
  })
  const messages: StringMessage[] = []
  stream.on('data', message => messages.push(message))
  await until(
    `@platformatic/kafka has read ${count} records of ${topic}`,
    () => messages.length >= count,
  )
  return messages
}
