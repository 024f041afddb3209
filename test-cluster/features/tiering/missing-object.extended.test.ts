import { globSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { withClient } from '@trimaran/client'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { hasApacheKafka, startApache } from '../../support/apache.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { hasKcat } from '../../support/kcat.ts'
import { Running } from '../../support/run.ts'
import { readOffsets, tieredTopicConfigs } from '../../support/tiering.ts'

const topic = 'orders'
const waitOptions = { timeout: 120_000, interval: 100 }
/** Each record fills more than half of a segment, so each transaction is one chunk. */
const value = 'x'.repeat(600_000)

async function produceTransactions(cluster, keys: readonly string[]): Promise<void> {
  const producer = kafkaJs(cluster.brokers).producer({ transactionalId: 'writer' })
  await producer.connect()
  for (const key of keys) {
    const transaction = await producer.transaction()
    await transaction.send({ topic, messages: [{ key, value }] })
    await (key === 'aborted' ? transaction.abort() : transaction.commit())
  }
  await producer.disconnect()
}

/** Returns a function that lists the keys that each consumer has received. */
async function startConsumers(cluster) {
  const servers = cluster.brokers.join(',')
  await cluster.configureGroup('workers', {
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
  })
  const javaArgs = [
    ['--bootstrap-server', servers, '--topic', topic],
    ['--formatter-property', 'print.key=true', '--formatter-property', 'print.value=false'],
  ].flat()
  const fromStart = ['--partition', '0', '--offset', '0', '--isolation-level', 'read_committed']
  const tools = [
    new Running('kcat', ['-C', '-u', '-b', servers, '-t', topic, '-o', '0', '-f', '%k\n']),
    startApache(kafkaVersion, 'kafka-console-consumer', [...javaArgs, ...fromStart]),
    startApache(kafkaVersion, 'kafka-console-share-consumer', [...javaArgs, '--group', 'workers']),
  ]
  const consumer = kafkaJs(cluster.brokers).consumer({ groupId: 'readers', maxWaitTimeInMs: 300 })
  onTestFinished(() => Promise.all([consumer.disconnect(), ...tools.map(tool => tool.kill())]))
  const keys: string[] = []
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void keys.push(String(message.key)) })
  return () => {
    for (const tool of tools) tool.assertAlive()
    return [keys.join(''), ...tools.map(({ stdout }) => stdout.replaceAll('\n', ''))]
  }
}

test.skipIf(!hasKcat || !hasApacheKafka)(
  'kafkajs, kcat and the Java consumers wait at a missing object until it is restored',
  { timeout: 300_000 },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-bucket-'))
    onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
    const cluster = await startCluster({ nodes: 1, tieredStorage: { directory } })
    onTestFinished(() => cluster.stop())
    await cluster.createTopic({
      name: topic,
      partitions: 1,
      configs: tieredTopicConfigs(1024 * 1024),
    })
    await produceTransactions(cluster, ['a', 'aborted', 'b', 'c', 'd'])
    await withClient({ bootstrapServer: cluster.brokers[0] }, client =>
      expect.poll(() => readOffsets(client, topic, 'localStart'), waitOptions).toEqual([8]),
    )
    const chunks = globSync(join(directory, '*/topics/**/*.chunk')).toSorted()
    expect(chunks).toHaveLength(4)
    renameSync(chunks[2], `${chunks[2]}.hidden`)

    const received = await startConsumers(cluster)
    await expect.poll(received, waitOptions).toEqual(Array(4).fill('a'))
    // Each consumer gets several errors in this time.
    await sleep(5000)
    expect(received()).toEqual(Array(4).fill('a'))
    renameSync(`${chunks[2]}.hidden`, chunks[2])
    await expect.poll(received, waitOptions).toEqual(Array(4).fill('abcd'))
    await expect.poll(() => cluster.lagOf('new-group', topic), waitOptions).toBe(4)
  },
)
