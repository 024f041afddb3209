import { expect } from 'vitest'
import { kafkaJs } from '../../../support/kafkajs.ts'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

const bootstrap = '--bootstrap-server localhost:9092'
const deaths = 'test-cluster/faults/hostile/transactions.test.ts'

const reader = (topic: string, isolation: string): string =>
  `kafka-console-consumer.sh ${bootstrap} --topic ${topic} --from-beginning --isolation-level ${isolation}`

/**
 * Writes a record to each of two topics and commits the offset of a group, all in one transaction.
 */
async function writeTogether(kafka: KafkaFolder, name: string): Promise<void> {
  const client = kafkaJs(kafka.brokers)
  const admin = client.admin()
  // kafkajs can commit offsets in a transaction only if the group's coordinator already exists.
  await admin.fetchOffsets({ groupId: name })
  await admin.disconnect()
  const producer = client.producer({ transactionalId: name, maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  const topics = [`${name}-left`, `${name}-right`]
  for (const topic of topics) await transaction.send({ topic, messages: [{ value: topic }] })
  const read = topics.map(topic => ({ topic, partitions: [{ partition: 0, offset: '1' }] }))
  await transaction.sendOffsets({ consumerGroupId: name, topics: read })
  await transaction.commit()
  await producer.disconnect()
  for (const topic of topics)
    expect(await kafka.ok(`${reader(topic, 'read_committed')} --max-messages 1`)).toBe(`${topic}\n`)
}

async function abort(kafka: KafkaFolder): Promise<void> {
  const producer = kafkaJs(kafka.brokers).producer({ transactionalId: 'undone' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'undone', messages: [{ value: 'never' }] })
  await transaction.abort()
  await producer.disconnect()
  expect(await kafka.ok(`${reader('undone', 'read_committed')} --timeout-ms 2000`)).toBe('')
  const all = await kafka.ok(`${reader('undone', 'read_uncommitted')} --max-messages 1`)
  expect(all).toBe('never\n')
}

/** The second producer with a transactional id fences the first one and ends its transaction. */
async function fence(kafka: KafkaFolder): Promise<void> {
  const client = kafkaJs(kafka.brokers)
  const [first, second] = [0, 1].map(() => client.producer({ transactionalId: 'one' }))
  await first!.connect()
  const open = await first!.transaction()
  await open.send({ topic: 'fenced', messages: [{ value: 'stale' }] })
  await second!.connect()
  await (await second!.transaction()).abort()
  await expect(open.commit()).rejects.toThrow(/fenced|epoch/i)
  await Promise.all([first!.disconnect(), second!.disconnect()])
  expect(await kafka.ok(`${reader('fenced', 'read_committed')} --timeout-ms 2000`)).toBe('')
}

export const transactions: Chapter = {
  title: 'Idempotence and transactions',
  rows: [
    {
      id: 'transactions-2',
      what: 'a record that a producer sends again is stored once',
      proof: [
        'packages/log/test/producers.test.ts',
        'a retry of one of the last five batches returns',
      ],
    },
    {
      id: 'transactions-3',
      what: 'a transaction over several topics, offsets included',
      check: kafka => writeTogether(kafka, 'together'),
    },
    {
      id: 'transactions-4',
      what: 'a commit in two phases outlives its coordinator',
      proof: [deaths, 'the next coordinator completes what a dead one has decided'],
    },
    {
      id: 'transactions-5',
      what: 'the transaction coordinator moves with its partition',
      proof: [deaths, 'the coordinator moves with its partition'],
    },
    {
      id: 'transactions-6',
      what: 'the log of transactions is a topic',
      check: async kafka => {
        const command = `kafka-topics.sh ${bootstrap} --describe --topic __transaction_state`
        expect(await kafka.ok(command)).toContain('PartitionCount: 50')
      },
    },
    { id: 'transactions-7', what: 'one producer at a time has a transactional id', check: fence },
    {
      id: 'transactions-8',
      what: '`initTransactions`, write, commit, and only then are records read',
      check: kafka => writeTogether(kafka, 'in-steps'),
    },
    {
      id: 'transactions-9',
      what: 'transactions survive a restart of the cluster',
      proof: [deaths, 'open and decided transactions outlive the death of all nodes'],
    },
    {
      id: 'transactions-1',
      what: '`canal.mq.transaction=true`',
      check: kafka => writeTogether(kafka, 'canal'),
    },
    {
      id: 'transactions-10',
      what: 'a consumer whose records were deleted meanwhile gets an error',
      proof: [
        'packages/broker/test/produce-fetch.test.ts',
        'offsets outside the log are out of range',
      ],
    },
    {
      id: 'transactions-11',
      what: '`isolation.level=read_committed` hides what was aborted',
      check: abort,
    },
    {
      id: 'transactions-12',
      what: 'at least once: nothing is lost while brokers restart',
      proof: [
        'test-cluster/compatibility/compat/kafkajs.smoke.test.ts',
        'a broker restarts in the middle, and neither',
      ],
    },
    {
      id: 'transactions-13',
      what: 'a consumer goes on behind its last commit',
      proof: ['packages/cli/test/commands.ci.test.ts', 'a group resumes from its offsets'],
    },
    {
      id: 'transactions-14',
      what: 'offsets are kept elsewhere, and reading begins at any of them',
      check: async kafka => {
        const produce = `kafka-console-producer.sh ${bootstrap} --topic numbers`
        await kafka.ok(produce, { input: '0\n1\n2\n3\n' })
        const read = `kafka-console-consumer.sh ${bootstrap} --topic numbers --partition 0`
        expect(await kafka.ok(`${read} --offset 2 --max-messages 2`)).toBe('2\n3\n')
      },
    },
    {
      id: 'transactions-15',
      what: 'a producer sends again until it is acknowledged',
      proof: [
        'test-cluster/compatibility/compat/kafkajs.smoke.test.ts',
        'a broker restarts in the middle, and neither',
      ],
    },
    {
      id: 'transactions-16',
      what: '`acks` of 0, 1 and −1: nobody, the leader, all in-sync replicas',
      check: async kafka => {
        const produce = `kafka-console-producer.sh ${bootstrap} --topic acks`
        for (const acks of ['0', '1', '-1'])
          await kafka.ok(`${produce} --request-required-acks ${acks}`, { input: `${acks}\n` })
        const read = `kafka-console-consumer.sh ${bootstrap} --topic acks --from-beginning`
        expect(await kafka.ok(`${read} --max-messages 3`)).toBe('0\n1\n-1\n')
      },
      proof: ['packages/replication/test/manager.test.ts', 'acks all gets a response when'],
    },
  ],
}
