import { expect } from 'vitest'
import type { Chapter, Proof } from '../row.ts'

const bootstrap = '--bootstrap-server localhost:9092'
const consume = `kafka-console-consumer.sh ${bootstrap} --topic test`
const canal: Proof = [
  'test-cluster/compatibility/on-top/canal.extended.test.ts',
  'the changes of a table arrive as JSON',
]

export const records: Chapter = {
  title: 'Records',
  rows: [
    {
      id: 'records-1',
      command: 'kafka-console-producer.sh --broker-list localhost:9092 --topic test',
      given: kafka => kafka.ok(`kafka-topics.sh --create ${bootstrap} --topic test`),
      typed: { input: 'hello world\n' },
    },
    {
      id: 'records-2',
      command:
        'kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic test --from-beginning',
      typed: { ctrlCAfter: 'hello world\n' },
    },
    {
      id: 'records-4',
      what: 'Ctrl-C ends a consumer, which says how much it has read',
      check: async kafka => {
        const { stdout, stderr } = await kafka.type(`${consume} --from-beginning`, {
          ctrlCAfter: 'hello world\n',
        })
        expect(`${stdout}${stderr}`).toContain('Processed a total of 1 messages')
      },
    },
    {
      id: 'records-5',
      command:
        'bin/kafka-console-producer.sh --broker-list 192.169.1.147:9093, 192.169.1.147:9094, 192.169.1.147:9095 --topic test',
      typed: { input: 'second\n' },
      check: async kafka => {
        const hosts = '192.169.1.147:9093, 192.169.1.147:9094, 192.169.1.147:9095'
        const read = `bin/kafka-console-consumer.sh --bootstrap-server ${hosts} --topic test`
        await kafka.ok(`${read} --from-beginning`, { ctrlCAfter: 'second\n' })
      },
    },
    {
      id: 'records-8',
      what: 'each group reads everything, from any offset on',
      check: async kafka => {
        for (const group of ['first', 'second'])
          await kafka.ok(`${consume} --group ${group} --from-beginning --max-messages 2`)
        const later = await kafka.ok(`${consume} --partition 0 --offset 1 --max-messages 1`)
        expect(later).toBe('second\n')
      },
    },
    {
      id: 'records-6',
      command:
        './kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic __consumer_offsets --formatter "kafka.coordinator.group.GroupMetadataManager\\$OffsetsMessageFormatter" --from-beginning',
      typed: { ctrlCAfter: '[first,test,0]::OffsetAndMetadata(offset=2,' },
    },
    {
      id: 'records-3',
      what: 'records are there after a restart of all brokers',
      proof: ['packages/testkit/test/cluster.ci.test.ts', 'an on-disk cluster keeps its records'],
    },
    {
      id: 'records-7',
      what: 'a consumer on another host reaches brokers by `advertised.listeners`',
      untried: 'there is one host; brokers on one machine are reached by what they advertise',
      proof: [
        'packages/broker/test/metadata-api.test.ts',
        'brokers are listed with their endpoints',
      ],
    },
    {
      id: 'records-9',
      what: 'a database with `binlog-format=ROW`, here MariaDB in the place of MySQL',
      proof: canal,
    },
    { id: 'records-10', what: 'a user of the database for Canal', proof: canal },
    { id: 'records-11', what: '`canal.deployer-1.1.4`', proof: canal },
    {
      id: 'records-12',
      what: '`canal.serverMode=kafka`, `canal.mq.servers=host:9092`',
      proof: canal,
    },
    {
      id: 'records-13',
      what: '`canal.mq.topic=canal-topic` is created for its first record',
      proof: canal,
    },
    {
      id: 'records-14',
      what: 'records for one partition stay in their order',
      proof: [
        'packages/broker/test/produce-fetch.test.ts',
        'requests of one connection are appended',
      ],
    },
    {
      id: 'records-15',
      what: '`sh startup.sh`',
      differs:
        'Canal is taken from Maven Central, which lacks this script, so `java` starts its class `CanalLauncher`',
      proof: canal,
    },
    {
      id: 'records-16',
      what: 'inserts, updates and deletes as JSON at the console; with MariaDB the table has to be there before Canal starts',
      proof: canal,
    },
  ],
}
