import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { until } from '../../../support/run.ts'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

const bootstrap = '--bootstrap-server localhost:9092'
const describeTopic = `kafka-topics.sh ${bootstrap} --describe --topic`
const create = `kafka-topics.sh --create ${bootstrap} --topic`
/** The tutorials have this in reassign.json: three partitions get a second replica. */
const reassignment = {
  version: 1,
  partitions: [
    { topic: 'my-test-topic', partition: 0, replicas: [0, 1] },
    { topic: 'my-test-topic', partition: 1, replicas: [1, 2] },
    { topic: 'my-test-topic', partition: 2, replicas: [2, 0] },
  ],
}

export function writeReassignment(kafka: KafkaFolder): void {
  writeFileSync(join(kafka.home(0), 'bin/reassign.json'), JSON.stringify(reassignment))
}

export const topics: Chapter = {
  title: 'Topics',
  rows: [
    {
      id: 'topics-1',
      command:
        'sh bin/kafka-topics.sh --create --zookeeper localhost:2181 --replication-factor 1 --partitions 1 --topic gptest',
      says: 'Created topic gptest.',
    },
    {
      id: 'topics-2',
      command:
        './kafka-topics.sh --create --bootstrap-server localhost:9092 --replication-factor 1 --partitions 3 --topic my-test-topic',
      says: 'Created topic my-test-topic.',
    },
    {
      id: 'topics-3',
      command: 'sh bin/kafka-topics.sh -list -zookeeper localhost:2181',
      says: /gptest\n(.*\n)*my-test-topic\n/,
    },
    {
      id: 'topics-13',
      what: '`--bootstrap-server` with several hosts, of which one responds',
      check: async kafka => {
        const nobody = '127.0.0.1:1'
        const list = `kafka-topics.sh --list --bootstrap-server ${nobody},${kafka.broker(1)}`
        expect(await kafka.ok(list)).toContain('gptest')
      },
    },
    {
      id: 'topics-4',
      command: 'kafka-topics.sh --bootstrap-server localhost:9092 --describe --topic my-test-topic',
      says: /Topic: my-test-topic\tTopicId: .{22}\tPartitionCount: 3\tReplicationFactor: 1\tConfigs: .*\n\tTopic: my-test-topic\tPartition: 0\tLeader: /,
    },
    {
      id: 'topics-10',
      command:
        './kafka-reassign-partitions.sh --zookeeper localhost:2181 --reassignment-json-file reassign.json --execute',
      given: writeReassignment,
      says: 'Successfully started partition reassignments for my-test-topic-0,my-test-topic-1,my-test-topic-2',
      check: async kafka => {
        const verify = `./kafka-reassign-partitions.sh ${bootstrap} --reassignment-json-file reassign.json --verify`
        await until('the reassignment is complete', async () =>
          (await kafka.ok(verify)).includes('Reassignment of partition my-test-topic-2 is comp'),
        )
        expect(await kafka.ok(`${describeTopic} my-test-topic`)).toContain('Replicas: 2,0')
      },
    },
    {
      id: 'topics-5',
      command:
        './kafka-topics.sh --bootstrap-server localhost:9092 --alter --topic my-test-topic --partitions 10',
      check: async kafka => {
        const described = await kafka.ok(`${describeTopic} my-test-topic`)
        expect(described).toContain('PartitionCount: 10')
      },
    },
    {
      id: 'topics-11',
      what: 'partitions can be added, and not removed',
      check: async kafka => {
        const alter = `kafka-topics.sh ${bootstrap} --alter --topic my-test-topic`
        expect(await kafka.rejected(`${alter} --partitions 5`)).toContain(
          'would not be an increase',
        )
      },
    },
    {
      id: 'topics-6',
      command: './kafka-topics.sh --bootstrap-server localhost:9092 --delete --topic my-test-topic',
      check: async kafka => {
        expect(await kafka.ok(`kafka-topics.sh ${bootstrap} --list`)).not.toContain('my-test')
        expect(await kafka.ok(`${create} my-test-topic`)).toContain('Created topic')
      },
      proof: [
        'packages/log/test/log-directory.test.ts',
        'a deleted log frees its name immediately',
      ],
    },
    {
      id: 'topics-7',
      what: 'with `delete.topic.enable=false` topics cannot be deleted',
      proof: [
        'packages/controller/test/deletion.test.ts',
        'where deletion is switched off, topics',
      ],
    },
    {
      id: 'topics-8',
      what: 'deletion by force: znodes, folders, `rmr /controller`',
      differs:
        'nothing has to be forced: a broker that was away deletes its replicas when it is back',
      proof: [
        'packages/controller/test/deletion.test.ts',
        'a broker that is away keeps its deletion',
      ],
    },
    {
      id: 'topics-9',
      what: 'a topic that is not there is created for its first record, with `num.partitions`',
      check: async kafka => {
        const produce = 'kafka-console-producer.sh --broker-list localhost:9092 --topic made-so'
        await kafka.ok(produce, { input: 'first\n' })
        expect(await kafka.ok(`${describeTopic} made-so`)).toContain('PartitionCount: 1')
      },
    },
    {
      id: 'topics-12',
      what: 'replicas are placed when the topic is created',
      check: async kafka => {
        await kafka.ok(`${create} placed --replica-assignment 1:2,2:0`)
        expect(await kafka.ok(`${describeTopic} placed`)).toContain('Replicas: 2,0')
      },
    },
  ],
}
