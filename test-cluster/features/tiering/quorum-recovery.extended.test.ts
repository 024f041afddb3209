import { cpSync, readdirSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { withClient } from '@trimaran/client'
import { loadConfig } from '@trimaran/config/server-config'
import { listKeys } from '@trimaran/tiering/format/document'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import { expect, onTestFinished, test } from 'vitest'
import { trimaran } from '@trimaran/test-support/cli/local-cli'
import { openObjectStore } from '../../../packages/object-store/src/open-store.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { hasS3Server, S3Server, s3ServerKinds, s3Settings } from '../../support/s3-server.ts'
import { fastTieringSettings, readOffsets, tieredTopicConfigs } from '../../support/tiering.ts'

const waitOptions = { timeout: 90_000, interval: 300 }
/** Each record fills more than half of a segment. */
const valueLength = 600_000

async function start(kind: string) {
  const server = await S3Server.start(kind)
  onTestFinished(() => server.stop())
  const settings = {
    ...fastTieringSettings,
    ...s3Settings(server.access),
    'remote.log.delete.delay.ms': '1000',
    'remote.log.recovery.point.ms': '2000',
  }
  const cluster = await CliCluster.up({ port: await allocatePorts(), nodes: 1, settings })
  onTestFinished(() => cluster.destroy())
  const store = openObjectStore(loadConfig({ overrides: settings }).objectStore)
  onTestFinished(() => store.close())
  await cluster.createTopic('orders', 1, tieredTopicConfigs(1024 * 1024))
  const keys = async (pattern: RegExp) =>
    (await Array.fromAsync(listKeys(store, ''))).filter(key => pattern.test(key))
  return { cluster, keys }
}

const offset = (cluster: CliCluster, which: string) =>
  withClient(
    { bootstrapServer: cluster.bootstrapServers },
    async client => (await readOffsets(client, 'orders', which))[0],
  )

/** Each value starts with its offset. */
async function produceAndUpload(cluster: CliCluster, offsets: number[]): Promise<void> {
  const kafka = new Kafka({ brokers: cluster.brokers, logLevel: logLevel.NOTHING })
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (const each of offsets)
    await producer.send({
      topic: 'orders',
      messages: [{ value: `${each}`.padEnd(valueLength, 'x') }],
    })
  await producer.disconnect()
  await expect.poll(() => offset(cluster, 'lastTiered'), waitOptions).toBe(offsets.at(-1))
}

async function consume(cluster: CliCluster): Promise<number[]> {
  const output = await cluster.trimaran('consume', 'orders', '--from-beginning', '--exit-at-end')
  return output
    .trim()
    .split('\n')
    .map(line => Number.parseInt(line, 10))
}

async function recover(cluster: CliCluster, lastTieredOffset: number): Promise<void> {
  expect(
    await trimaran('quorum', 'recover', cluster.dataDirectory(1), '--force', '--yes'),
  ).toMatchObject({
    code: 0,
  })
  await cluster.one('restart', 1)
  await expect.poll(() => offset(cluster, 'lastTiered'), waitOptions).toBe(lastTieredOffset)
}

test.runIf(hasS3Server).each(s3ServerKinds)(
  'stale and destroyed metadata lose no tiered records, and a takeover resumes deletion, on %s',
  { timeout: 900_000 },
  async kind => {
    const { cluster, keys } = await start(kind)
    const data = cluster.dataDirectory(1)
    const snapshot = join(cluster.directory, 'snapshot')
    await produceAndUpload(cluster, [0, 1])
    await cluster.one('stop', 1)
    cpSync(data, snapshot, { recursive: true })
    await cluster.one('restart', 1)
    await produceAndUpload(cluster, [2, 3])
    await expect.poll(() => keys(/\/manifests\//), waitOptions).toHaveLength(1)

    // A cluster that starts from an old snapshot is a clone of its later self.
    await cluster.one('kill', 1)
    rmSync(data, { recursive: true })
    cpSync(snapshot, data, { recursive: true })
    await cluster.one('restart', 1)
    await expect.poll(() => keys(/\/conflict$/), waitOptions).toHaveLength(1)
    await cluster.one('stop', 1)
    await recover(cluster, 3)
    await produceAndUpload(cluster, [4, 5])

    await cluster.one('stop', 1)
    const level = join(data, 'quorum', 'level')
    for (const name of readdirSync(level)) truncateSync(join(level, name), 3)
    await recover(cluster, 5)
    await produceAndUpload(cluster, [6])
    expect(await consume(cluster)).toEqual([0, 1, 2, 3, 4, 5, 6])

    expect(await cluster.trimaran('tier', 'take-over', '--yes')).toContain('Took over 2 tiers')
    await expect.poll(() => keys(/\/manifests\//), waitOptions).toHaveLength(1)
    await cluster.one('restart', 1)
    expect(await consume(cluster)).toEqual([0, 1, 2, 3, 4, 5, 6])
    await cluster.trimaran('topics', 'delete', 'orders')
    await expect.poll(() => keys(/^[^/]+\/topics\//), waitOptions).toEqual([])
  },
)
