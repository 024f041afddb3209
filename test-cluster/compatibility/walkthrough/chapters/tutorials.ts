import type { KafkaFolder, Typed } from '../kafka-folder.ts'
import type { Chapter, Row } from '../row.ts'
import { writeReassignment } from './topics.ts'

/** Runs the commands of whole tutorials, unchanged and in order, on brokers that they start. */

type Step = Omit<Row, 'id'>

const numbered = (tutorial: number, steps: readonly Step[]): readonly Row[] =>
  steps.map((step, at) => ({ id: `${tutorial}.${at + 1}`, ...step }))

const hello: Typed = { input: 'hello world\n' }
const seen: Typed = { ctrlCAfter: 'hello world\n' }
const started = '"msg":"node started"'

/** A consumer that starts at the end sees only what is written after that. */
const seenWhile = (topic: string): Typed => ({
  ...seen,
  meanwhile: kafka =>
    kafka.ok(`kafka-console-producer.sh --broker-list localhost:9092 --topic ${topic}`, hello),
})

/** The topic of that name was deleted in the step before. */
async function prepareReassignment(kafka: KafkaFolder): Promise<void> {
  const create = 'kafka-topics.sh --create --bootstrap-server localhost:9092'
  await kafka.ok(`${create} --topic my-test-topic --partitions 3`)
  writeReassignment(kafka)
}

const startOthers = (kafka: KafkaFolder): Promise<void> => kafka.startFrom(1)

export const firstBroker: Chapter = {
  title: 'Tutorial 1: a broker, its programs, and what else they do',
  brokerIds: [1, 0, 2],
  rows: numbered(1, [
    {
      command:
        'nohup ./bin/zookeeper-server-start.sh config/zookeeper.properties >> zookeeper.nohup &',
      differs: 'there is no ZooKeeper to start',
    },
    {
      command: 'nohup ./bin/kafka-server-start.sh ./config/server.properties &',
      check: kafka => kafka.whenStarted(1),
    },
    {
      command:
        'sh bin/kafka-topics.sh --create --zookeeper localhost:2181 --replication-factor 1 --partitions 1 --topic gptest',
      says: 'Created topic gptest.',
    },
    { command: 'sh bin/kafka-topics.sh -list -zookeeper localhost:2181', says: 'gptest\n' },
    {
      command: 'sh bin/kafka-console-producer.sh --broker-list localhost:9092 --topic gptest',
      typed: hello,
    },
    {
      command:
        'sh bin/kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic gptest --from-beginning',
      typed: seen,
    },
    { command: './kafka-server-stop.sh ../config/server.properties' },
    {
      command: './kafka-server-start.sh ../config/server.properties',
      typed: { ctrlCAfter: started },
    },
    { command: './kafka-server-start.sh -daemon ../config/server.properties', check: startOthers },
    {
      command:
        './kafka-topics.sh --create --bootstrap-server localhost:9092 --replication-factor 1 --partitions 1 --topic my-test-topic',
      says: 'Created topic my-test-topic.',
    },
    {
      command: './kafka-topics.sh --bootstrap-server localhost:9092 --list',
      says: 'gptest\nmy-test-topic\n',
    },
    {
      command: 'kafka-topics.sh --bootstrap-server localhost:9092 --describe --topic my-test-topic',
      says: 'PartitionCount: 1',
    },
    {
      command:
        './kafka-topics.sh --bootstrap-server localhost:9092 --alter --topic my-test-topic --partitions 10',
    },
    {
      command: './kafka-topics.sh --bootstrap-server localhost:9092 --delete --topic my-test-topic',
    },
    {
      command:
        './kafka-reassign-partitions.sh --zookeeper localhost:2181 --reassignment-json-file reassign.json --execute',
      given: prepareReassignment,
      says: 'Successfully started partition reassignments',
    },
    {
      command: './kafka-console-producer.sh --broker-list localhost:9092 --topic my-test-topic',
      typed: hello,
    },
    {
      command:
        './kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic my-test-topic',
      typed: seenWhile('my-test-topic'),
    },
    {
      command:
        './kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic __consumer_offsets --formatter "kafka.coordinator.group.GroupMetadataManager\\$OffsetsMessageFormatter" --from-beginning',
      given: kafka =>
        kafka.ok(
          'kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic gptest --group readers --from-beginning --max-messages 1',
        ),
      typed: { ctrlCAfter: '[readers,gptest,0]::' },
    },
    {
      command:
        './kafka-console-consumer.sh --bootstrap-server 192.168.44.160:9092 --topic canal-topic',
      typed: seenWhile('canal-topic'),
    },
  ]),
}

/** This tutorial finds these keys in server.properties, in this order. */
const sampleKeys = [
  'broker.id',
  'listeners',
  'num.network.threads',
  'num.io.threads',
  'socket.send.buffer.bytes',
  'socket.receive.buffer.bytes',
  'socket.request.max.bytes',
  'log.dirs',
  'num.partitions',
  'num.recovery.threads.per.data.dir',
  'log.retention.hours',
  'log.segment.bytes',
  'log.retention.check.interval.ms',
  'zookeeper.connect',
  'zookeeper.connection.timeout.ms',
  'group.initial.rebalance.delay.ms',
]

export const threeMachines: Chapter = {
  title: 'Tutorial 2: three machines',
  brokerIds: [101, 102, 103],
  rows: numbered(2, [
    { command: 'ls -l $KAFKA_HOME/config/', says: 'server.properties' },
    {
      command: 'egrep -v "^#|^$" $KAFKA_HOME/config/server.properties',
      says: new RegExp(sampleKeys.join('=.+\\n')),
    },
    { command: 'grep ^broker $KAFKA_HOME/config/server.properties', says: 'broker.id=101\n' },
    { command: 'kafka-server-start.sh -daemon $KAFKA_HOME/config/server.properties' },
    { command: 'ss -ntl | grep 9092', says: 'LISTEN' },
    {
      what: 'the same on the other two, with their own `broker.id`',
      check: startOthers,
    },
    {
      command: 'zookeeper-shell.sh localhost:2181 ls /brokers/ids',
      says: '[101, 102, 103]\n',
    },
  ]),
}

export const development: Chapter = {
  title: 'Tutorial 3: a machine to develop on',
  brokerIds: [0],
  rows: numbered(3, [
    {
      command: 'bin/kafka-server-start.sh config/server.properties',
      typed: { ctrlCAfter: started },
    },
    { command: 'bin/kafka-server-start.sh -daemon config/server.properties' },
    {
      command:
        'kafka-topics.sh --create --bootstrap-server localhost:9092 --replication-factor 1 --partitions 1 --topic test',
      says: 'Created topic test.',
    },
    { command: 'kafka-topics.sh --list --bootstrap-server localhost:9092', says: 'test\n' },
    {
      command: 'kafka-console-producer.sh --broker-list localhost:9092 --topic test',
      typed: hello,
    },
    {
      command:
        'kafka-console-consumer.sh --bootstrap-server localhost:9092 --topic test --from-beginning',
      typed: seen,
    },
  ]),
}

export const severalHosts: Chapter = {
  title: 'Tutorial 4: lists of hosts',
  brokerIds: [0, 1, 2],
  rows: numbered(4, [
    {
      command: 'bin/kafka-server-start.sh server.properties',
      typed: { inOwnTerminal: true },
      check: async kafka => {
        await kafka.whenStarted(1)
        await startOthers(kafka)
      },
    },
    {
      command:
        'bin/kafka-topics.sh --create --zookeeper localhost:2181 --replication-factor 1 --partitions 1 --topic test',
      says: 'Created topic test.',
    },
    {
      command:
        'bin/kafka-topics.sh --list --zookeeper 192.169.1.147:2181,192.169.1.147:2182,192.169.1.147:2183',
      says: 'test\n',
    },
    {
      command:
        'bin/kafka-console-producer.sh --broker-list 192.169.1.147:9093, 192.169.1.147:9094, 192.169.1.147:9095 --topic test',
      typed: hello,
    },
    {
      command:
        'bin/kafka-console-consumer.sh --bootstrap-server 192.169.1.147:9093, 192.169.1.147:9094, 192.169.1.147:9095 --topic test --from-beginning',
      typed: seen,
    },
    { command: 'bin/kafka-server-stop.sh server.properties' },
  ]),
}
