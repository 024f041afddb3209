import { join } from 'node:path'
import { expect } from 'vitest'
import { kafkaJs } from '../../../support/kafkajs.ts'
import { isolatedEnvironment, Running, until } from '../../../support/run.ts'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

const main = join(import.meta.dirname, '../../../../packages/cli/src/main.ts')
const bootstrap = '--bootstrap-server localhost:9092'
const withZookeeper = 'test-cluster/compatibility/compat/zookeeper/compose.extended.test.ts'
/** The time that `docker-compose down` leaves a container before it kills it. */
const graceMs = 10_000
const largeBytes = 9_000_000

/** The services that run, each as a process with the environment that its container would have. */
const services: Running[] = []

/**
 * Returns the addresses of the controllers. In a container of its own each would have port 9093.
 */
const controllersOf = (kafka: KafkaFolder): string[] =>
  kafka.brokers.map(broker => broker.replace(/\d$/, digit => String(Number(digit) + 5)))

/**
 * Returns the `environment` of one of three services, with the hosts and folders of this machine.
 */
function buildEnvironment(kafka: KafkaFolder, at: number): Record<string, string> {
  const controllers = controllersOf(kafka)
  const voters = controllers.map((address, voter) => `${kafka.brokerIds[voter]}@${address}`)
  return {
    KAFKA_CFG_BROKER_ID: String(kafka.brokerIds[at]),
    KAFKA_HEAP_OPTS: '-Xmx1g -Xms1g',
    ALLOW_PLAINTEXT_LISTENER: 'yes',
    KAFKA_CFG_LISTENERS: `PLAINTEXT://${kafka.broker(at)},CONTROLLER://${controllers[at]}`,
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
    KAFKA_CFG_ADVERTISED_LISTENERS: `PLAINTEXT://${kafka.broker(at)}`,
    KAFKA_NUM_PARTITIONS: '10',
    KAFKA_CFG_PROCESS_ROLES: 'broker,controller',
    KAFKA_CFG_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CFG_CONTROLLER_QUORUM_VOTERS: voters.join(),
    KAFKA_ENABLE_KRAFT: 'yes',
    KAFKA_KRAFT_CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
    KAFKA_MESSAGE_MAX_BYTES: '10000000',
    KAFKA_REPLICA_FETCH_MAX_BYTES: '10000000',
    KAFKA_CFG_LOG_DIRS: kafka.data(at),
  }
}

async function composeUp(kafka: KafkaFolder): Promise<void> {
  for (const at of kafka.brokerIds.keys()) {
    const env = isolatedEnvironment(buildEnvironment(kafka, at))
    services.push(new Running(process.execPath, [main, 'start'], { env }))
  }
  await until('there are three brokers', async () => {
    const { stdout } = await kafka.type(`kafka-broker-api-versions.sh ${bootstrap}`)
    return stdout.split('(id: ').length === 1 + services.length
  })
}

async function composeDown(): Promise<void> {
  for (const { child } of services) child.kill('SIGTERM')
  for (const service of services.splice(0))
    expect(await service.outcome(graceMs)).toMatchObject({ code: 0 })
}

async function sendLarge(kafka: KafkaFolder): Promise<void> {
  await kafka.ok(`kafka-topics.sh --create ${bootstrap} --topic large --replication-factor 3`)
  const producer = kafkaJs(kafka.brokers).producer()
  await producer.connect()
  await producer.send({ topic: 'large', messages: [{ value: Buffer.alloc(largeBytes) }] })
  await producer.disconnect()
  const described = await kafka.ok(`kafka-topics.sh ${bootstrap} --describe --topic large`)
  expect(described).toContain('PartitionCount: 10')
}

export const compose: Chapter = {
  title: 'Compose files',
  brokerIds: [1, 2, 3],
  rows: [
    {
      id: 'compose-5',
      what: 'three services with `KAFKA_CFG_PROCESS_ROLES=broker,controller` and the same voters',
      check: composeUp,
    },
    {
      id: 'compose-2',
      what: 'settings as `KAFKA_NUM_PARTITIONS` and `KAFKA_MESSAGE_MAX_BYTES: 10000000`',
      check: sendLarge,
    },
    {
      id: 'compose-7',
      what: '9093 as the port of controllers, also for `--bootstrap-controller`',
      check: async kafka => {
        const [controller] = controllersOf(kafka)
        const command = `kafka-metadata-quorum.sh --bootstrap-controller ${controller}`
        expect(await kafka.ok(`${command} describe --status`)).toMatch(/LeaderId: +[123]\n/)
      },
    },
    { id: 'compose-8', what: '`docker-compose down` ends brokers in order', check: composeDown },
    {
      id: 'compose-1',
      what: 'three brokers on one host, with `KAFKA_ZOOKEEPER_CONNECT`',
      proof: [withZookeeper, 'three brokers on one host are one cluster'],
    },
    {
      id: 'compose-4',
      what: 'three hosts, with `KAFKA_CFG_ZOOKEEPER_CONNECT`',
      proof: [withZookeeper, 'three hosts that publish one port each are one cluster'],
    },
    {
      id: 'compose-3',
      what: '`restart: always`',
      proof: [
        'packages/testkit/test/cluster.ci.test.ts',
        'a killed on-disk node recovers its data',
      ],
    },
    {
      id: 'compose-6',
      what: 'the data of another cluster has to be removed first',
      proof: [
        'test-cluster/faults/hostile/start.test.ts',
        'the data of another node or another cluster is',
      ],
    },
    {
      id: 'compose-9',
      what: 'a service for ZooKeeper',
      differs: 'new brokers meet there, and a formed cluster starts without it',
      proof: [withZookeeper, 'three hosts that publish one port each are one cluster'],
    },
  ],
}
