import { expect } from 'vitest'
import { kafkaJs } from '../../../support/kafkajs.ts'
import { until } from '../../../support/run.ts'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter, Row } from '../row.ts'

const bootstrap = '--bootstrap-server localhost:9092'
const kafkaJsTests = 'test-cluster/compatibility/compat/kafkajs.smoke.test.ts'
const join = 'packages/coordinator/test/join.test.ts'

/** Returns how many partitions each member of a group gets, as kafka-consumer-groups shows it. */
async function shares(kafka: KafkaFolder, partitions: number, members: number): Promise<number[]> {
  const name = `shared-${partitions}-${members}`
  await kafka.ok(`kafka-topics.sh --create ${bootstrap} --topic ${name} --partitions ${partitions}`)
  const client = kafkaJs(kafka.brokers)
  const consumers = Array.from({ length: members }, () => client.consumer({ groupId: name }))
  try {
    await Promise.all(
      consumers.map(async consumer => {
        await consumer.connect()
        await consumer.subscribe({ topic: name })
        await consumer.run({ eachMessage: async () => {} })
      }),
    )
    let found: number[] = []
    await until('every member has joined, and every partition is read', async () => {
      const command = `kafka-consumer-groups.sh ${bootstrap} --describe --members --group ${name}`
      const rows = (await kafka.ok(command)).split('\n').filter(row => row.startsWith(name))
      found = rows.map(row => Number(row.trim().split(/\s+/).at(-1))).toSorted()
      return found.length === members && found.reduce((sum, each) => sum + each) === partitions
    })
    return found
  } finally {
    await Promise.all(consumers.map(consumer => consumer.disconnect()))
  }
}

const shared = (
  id: string,
  what: string,
  [partitions, members]: readonly [number, number],
  expected: readonly number[],
): Row => ({
  id,
  what,
  check: async kafka => expect(await shares(kafka, partitions, members)).toEqual(expected),
})

export const groups: Chapter = {
  title: 'Consumer groups',
  rows: [
    {
      id: 'groups-1',
      what: 'each partition has one reader in a group',
      proof: [kafkaJsTests, 'a group of three owns each partition once, and goes on with two'],
    },
    shared('groups-2', 'more members than partitions: some have nothing to do', [1, 2], [0, 1]),
    shared('groups-3', 'fewer members than partitions: some read twice as much', [3, 2], [1, 2]),
    shared('groups-4', 'as many members as partitions: one for each', [2, 2], [1, 1]),
    shared('groups-5', 'a single consumer reads all partitions', [3, 1], [3]),
    {
      id: 'groups-6',
      what: 'where a consumer is, and what it has committed, are two offsets',
      proof: [
        'packages/kafka-scripts/test/groups.ci.test.ts',
        'members are shown with what they read',
      ],
    },
    {
      id: 'groups-7',
      what: '`__consumer_offsets` has groups and their offsets',
      proof: [
        'packages/coordinator/test/records.test.ts',
        'with the id of its topic it is value v4',
      ],
    },
    {
      id: 'groups-8',
      what: 'offsets of old consumers in ZooKeeper',
      differs: 'offsets are in the topic alone',
      proof: ['packages/coordinator/test/records.test.ts', 'a committed offset is key v1'],
    },
    {
      id: 'groups-9',
      what: '`enable.auto.commit`',
      check: async kafka => {
        const produce = `kafka-console-producer.sh ${bootstrap} --topic committed`
        await kafka.ok(produce, { input: 'one\ntwo\n' })
        const consume = `kafka-console-consumer.sh ${bootstrap} --topic committed --from-beginning`
        const isCommitted = '--consumer-property enable.auto.commit=true'
        await kafka.ok(`${consume} --group auto ${isCommitted} --max-messages 2`)
        const command = `kafka-consumer-groups.sh ${bootstrap} --describe --group auto`
        expect(await kafka.ok(command)).toMatch(/^auto +committed +0 +2 +2 +0 /m)
      },
    },
    {
      id: 'groups-10',
      what: 'members that come, go or become unresponsive change who reads what',
      proof: [join, 'a member whose session expires leaves a stable group to the others'],
    },
    {
      id: 'groups-11',
      what: '`group.max.session.timeout.ms`',
      proof: [join, 'a session timeout beyond the maximum'],
    },
    {
      id: 'groups-12',
      what: '`group.initial.rebalance.delay.ms`',
      proof: [join, 'the first rebalance waits while members keep coming'],
    },
    {
      id: 'groups-13',
      what: 'consumers fetch, and wait for `fetch.min.bytes` or `fetch.max.wait.ms`',
      proof: ['packages/replication/test/reads.test.ts', 'a fetch waits for minBytes'],
    },
    {
      id: 'groups-14',
      what: 'a group goes back and reads again',
      check: async kafka => {
        const reset = `kafka-consumer-groups.sh ${bootstrap} --reset-offsets --group auto`
        await kafka.ok(`${reset} --topic committed --to-earliest --execute`)
        const consume = `kafka-console-consumer.sh ${bootstrap} --topic committed --group auto`
        expect(await kafka.ok(`${consume} --max-messages 2`)).toBe('one\ntwo\n')
      },
    },
    {
      id: 'groups-15',
      what: 'records of one key are in one partition',
      proof: ['packages/cli/test/words.test.ts', "a key goes to the partition where Kafka's own"],
    },
    {
      id: 'groups-16',
      what: 'records of one partition are read in their order',
      proof: [
        'packages/broker/test/produce-fetch.test.ts',
        'requests of one connection are appended',
      ],
    },
    {
      id: 'groups-17',
      what: 'log collection: the lines of a file go to a topic',
      proof: [
        'test-cluster/compatibility/on-top/apache-programs.extended.test.ts',
        'a standalone worker follows a file',
      ],
    },
    {
      id: 'groups-18',
      what: 'messaging: producers and consumers know only the topic',
      proof: [kafkaJsTests, 'a broker restarts in the middle'],
    },
    {
      id: 'groups-19',
      what: 'stream processing, here with Kafka Streams; [Flink](/docs/reference/compatibility.md#ecosystem-tools) runs, too',
      proof: [
        'test-cluster/compatibility/compat/transactions/streams.extended.test.ts',
        'counts the words of 100,000 lines',
      ],
    },
  ],
}
