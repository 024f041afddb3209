import { join } from 'node:path'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { allocatePorts } from '@trimaran/test-support/ports'
import kafkajs from 'kafkajs'
import { ShareConsumer } from 'trimaran/client'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { startApacheCluster } from '../../support/apache-cluster.ts'
import { hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { javaArguments } from '../../support/java.ts'
import { cliMain, isolatedEnvironment, run, runOk } from '../../support/run.ts'

const timeoutMs = 400_000
const warningLevel = 40
const eventually = { timeout: 120_000, interval: 1000 }

const singleNodeSettings = [
  'share.coordinator.state.topic.min.isr=1',
  ...['offsets', 'share.coordinator.state'].flatMap(name => [
    `${name}.topic.replication.factor=1`,
    `${name}.topic.num.partitions=1`,
  ]),
]

async function deadLettersOf(bootstrap: string): Promise<string[]> {
  const env = isolatedEnvironment({ KAFKA_VERSION: kafkaVersion })
  const jars = await runOk(process.env['TRIMARAN_APACHE_KAFKA'], ['libs'], { env, timeoutMs })
  const args = javaArguments(jars.stdout.trim(), join(import.meta.dirname, 'DeadLetters.java'))
  const { stdout } = await runOk('java', [...args, bootstrap], { timeoutMs })
  return stdout
    .split('\n')
    .filter(line => /^(dlq\.|config )/.test(line))
    .sort()
}

describe.skipIf(!hasApacheKafka)('dead-letter queues', { timeout: 3 * timeoutMs }, () => {
  let cluster: CliCluster
  beforeAll(async () => {
    cluster = await CliCluster.up({ port: await allocatePorts() })
  }, timeoutMs)
  afterAll(() => cluster?.down(), timeoutMs)

  test("Apache's share consumer gets the same records as on Kafka", async () => {
    const [actual, expected] = await Promise.all([
      deadLettersOf(cluster.bootstrapServers),
      startApacheCluster(1, singleNodeSettings).then(kafka =>
        deadLettersOf(kafka.bootstrapServers),
      ),
    ])
    // Two groups fail four records in each of three partitions, and the new topic has two configs.
    expect(expected).toHaveLength(26)
    expect(actual).toEqual(expected)
  })

  test('why reports a stall, and the records survive the loss of their leader', async () => {
    const { bootstrapServers, brokers } = cluster
    const trimaran = (line: string) => cluster.trimaran(...line.split(' '))
    await cluster.createTopic('mail', 1)
    await cluster.createTopic('dlq.mail', 1, {
      'errors.deadletterqueue.group.enable': 'true',
      'min.insync.replicas': '3',
    })
    const set = '--set errors.deadletterqueue'
    await trimaran(
      `configs alter group senders --set share.auto.offset.reset=earliest ${set}.topic.name=dlq.mail ${set}.copy.record.enable=true`,
    )
    const producer = new kafkajs.Kafka({ brokers }).producer()
    await producer.connect()
    // This batch is large enough to be decompressed on a worker thread.
    const messages = [{ value: 'x'.repeat(9_000_000) }, { value: 'small' }]
    await producer.send({ topic: 'mail', messages, compression: kafkajs.CompressionTypes.GZIP })
    await producer.disconnect()
    const leader = await cluster.leaderOf('mail', 0)
    const follower = cluster.nodeIds.find(id => id !== leader)
    await cluster.one('stop', follower)
    const consumer = new ShareConsumer({ bootstrapServers, groupId: 'senders', topics: ['mail'] })
    for (let left = messages.length; left > 0;) {
      const records = await consumer.poll()
      for (const record of records) consumer.acknowledge(record, 'reject')
      left -= records.length
    }
    expect(await consumer.close()).toEqual([])
    const why = async () =>
      (
        await run(process.execPath, [
          cliMain,
          'why',
          '--json',
          '--bootstrap-server',
          bootstrapServers,
        ])
      ).stdout
    await expect.poll(why, eventually).toMatch(/mail.* cannot be written to a dead-letter queue/)
    expect(cluster.complaints(warningLevel).join('\n')).toMatch(/senders.*NOT_ENOUGH_REPLICAS/)
    await cluster.one('kill', leader)
    await cluster.one('restart', follower)
    await trimaran('configs alter topic dlq.mail --set min.insync.replicas=2')
    const read = async () =>
      (await run('kcat', ['-Ceq', '-b', bootstrapServers, '-t', 'dlq.mail', '-f', '%h %s\n']))
        .stdout
    await expect.poll(read, eventually).toMatch(/offset=0.*too-large \n.*offset=1.* small\n/)
  })
})
