import { globSync } from 'node:fs'
import { join } from 'node:path'
import { withClient } from '@trimaran/client'
import { apis } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { expect, onTestFinished, test } from 'vitest'
import { credentials, MockS3 } from '@trimaran/test-support/object-store/mock-s3'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { s3Settings } from '../../../support/s3-server.ts'
import { readOffsets } from '../../../support/tiering.ts'

const waitOptions = { timeout: 20_000 }
const directory = join(scratchDirectory(), 'bucket')
const config = { 'remote.log.recovery.point.ms': 400, 'remote.log.delete.delay.ms': 0 }
const topic = { name: 'a', configs: { 'remote.storage.enable': true }, records: [{ value: '1' }] }
const request = (cluster, work) => withClient({ bootstrapServer: cluster.bootstrapServers }, work)

test('tieredStorage: true uploads records, before and after a reset', async () => {
  await using cluster = await startCluster({ tieredStorage: true, config })
  for (let round = 0; round < 2; round++) {
    await cluster.createTopic(topic)
    await expect
      .poll(() => request(cluster, client => readOffsets(client, 'a', 'lastTiered')), waitOptions)
      .toEqual([0])
    await cluster.reset()
  }
})

test("a topic's objects leave the directory after a reset", async () => {
  await using cluster = await startCluster({ nodes: 1, tieredStorage: { directory }, config })
  const chunks = () => globSync('*/topics/**/*.chunk', { cwd: directory })
  await cluster.createTopic(topic)
  await expect.poll(chunks, waitOptions).toHaveLength(1)
  await cluster.reset()
  await expect.poll(chunks, waitOptions).toEqual([])
})

test.each([
  { tieredStorage: 'bucket' },
  { tieredStorage: { dir: 'bucket' } },
  { tieredStorage: true, config: { 'rsm.config.storage.root': 'bucket' } },
])('%j is rejected', async options => {
  await expect(startCluster(options)).rejects.toThrow('tieredStorage')
})

test('a node starts and stops while its store hangs, and describes no credential', async () => {
  const s3 = await new MockS3().listen()
  onTestFinished(() => s3.close())
  s3.faults = Array.from({ length: 100 }, () => () => {})
  const access = { ...credentials, endpoint: s3.endpoint, bucket: 'tiered', region: 'us-east-1' }
  await using cluster = await startCluster({
    nodes: 1,
    config: { ...config, ...s3Settings(access) },
  })
  await cluster.createTopic(topic)
  await expect.poll(() => s3.requests.length, waitOptions).toBeGreaterThan(0)
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }]
  const described = await request(cluster, async client =>
    JSON.stringify(await (await client.anyBroker()).request(apis.describeConfigs, { resources })),
  )
  expect(described).toContain('remote.log.storage.system.enable')
  expect(described).not.toContain('SECRET')
  // The pending request would time out only after this test does.
  await cluster.stop(1)
  await expect
    .poll(() => s3.requests.every(({ socket }) => socket.destroyed), waitOptions)
    .toBe(true)
})
