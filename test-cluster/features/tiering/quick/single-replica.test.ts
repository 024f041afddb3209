import { globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { withClient } from '@trimaran/client'
import { apis, errorCodes } from '@trimaran/protocol'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { fastTieringSettings, readOffsets, tieredTopicConfigs } from '../../../support/tiering.ts'

const waitOptions = { timeout: 30_000, interval: 100 }
/** Each record fills more than half of a segment. */
const value = 'x'.repeat(600_000)

test(
  'the only replica keeps its tiered records through a move and a crash (KAFKA-16711, KAFKA-15351)',
  { timeout: 120_000 },
  async () => {
    const bucket = mkdtempSync(join(tmpdir(), 'trimaran-bucket-'))
    const cluster = await CliCluster.up({
      port: await allocatePorts(),
      nodes: 1,
      logDirCount: 2,
      settings: {
        ...fastTieringSettings,
        'remote.log.storage.system.enable': 'true',
        'rsm.config.storage.root': bucket,
      },
    })
    onTestFinished(() => {
      cluster.destroy()
      rmSync(bucket, { recursive: true, force: true })
    })
    const send = work => withClient({ bootstrapServer: cluster.bootstrapServers }, work)
    const request = (api, body) =>
      send(async client => (await client.anyBroker()).request(api, body))
    const offset = async which => (await send(client => readOffsets(client, 'orders', which)))[0]
    async function produceThree() {
      const kafka = new Kafka({ brokers: cluster.brokers, logLevel: logLevel.NOTHING })
      const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
      await producer.connect()
      for (let count = 0; count < 3; count++)
        await producer.send({ topic: 'orders', messages: [{ value }] })
      await producer.disconnect()
    }

    await cluster.createTopic('orders', 1, tieredTopicConfigs(1024 * 1024))
    await produceThree()
    await expect.poll(() => offset('localStart'), waitOptions).toBe(2)

    const { results } = await request(apis.describeLogDirs, { topics: null })
    const { logDir: path } = results.find(({ topics }) =>
      topics.every(({ name }) => name !== 'orders'),
    )
    const moved = await request(apis.alterReplicaLogDirs, {
      dirs: [{ path, topics: [{ name: 'orders', partitions: [0] }] }],
    })
    expect(moved.results[0].partitions[0].errorCode).toBe(errorCodes.NONE)
    await expect.poll(() => globSync('orders-0/*.log', { cwd: path }), waitOptions).toHaveLength(1)
    await produceThree()
    await expect.poll(() => offset('localStart'), waitOptions).toBe(5)

    await cluster.one('kill', 1)
    await cluster.one('restart', 1)
    await cluster.whenHealed()
    expect(await offset('start')).toBe(0)
    const output = await cluster.trimaran(
      'consume',
      'orders',
      '--from-beginning',
      '--max-messages',
      '6',
    )
    expect(
      output
        .trim()
        .split('\n')
        .filter(line => line.includes(value)),
    ).toHaveLength(6)
    expect(cluster.complaints()).toEqual([])
  },
)
