/** What operators see of tiered storage. The tests share a cluster, and run in order. */
import { mkdirSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { collectText, SeriesLimit } from '@trimaran/common/metrics'
import { runToCompletion } from '@trimaran/common'
import { writeItemMetrics } from '@trimaran/broker'
import { ClusterClient } from '@trimaran/client'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { healthMetrics } from '@trimaran/server/health/health-metrics'
import { startCluster } from '@trimaran/testkit'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { testConsole } from '@trimaran/test-support/console/console-api'
import { start } from '@trimaran/test-support/testkit/clusters'
import { allowsHanging, hang } from '@trimaran/test-support/testkit/transactions'

const itemMetricsText = broker =>
  collectText(write =>
    writeItemMetrics(write, broker, { nowMs: 0, limit: new SeriesLimit(), groupEnds: new Map() }),
  )

vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 })

const directory = join(scratchDirectory(), 'private-bucket')
mkdirSync(directory)
const describeTopics = { topic: '*', allow: 'describe' }
const users = {
  reader: { acls: [describeTopics] },
  noTopics: { acls: [{ cluster: true, allow: ['describe', 'describeConfigs'] }] },
  noConfigs: { acls: [{ cluster: true, allow: 'describe' }, describeTopics] },
}
const config = { 'remote.log.recovery.point.ms': '1000' }
const cluster = await startCluster({
  nodes: 2,
  tieredStorage: { directory },
  config,
  security: { protocol: 'SASL_PLAINTEXT', users },
})
afterAll(() => cluster.stop())

function run(line: string, { user = 'admin', input = '' } = {}) {
  const properties = cluster.credentials(user).properties.match(/.*=.*/g)
  const flags = ['-b', cluster.bootstrapServers, ...properties.flatMap(each => ['-X', each])]
  return command([...line.split(' '), ...flags], input)
}
const json = async (line: string) => JSON.parse((await run(`${line} --json`)).stdout)
const pollOptions = { timeout: 30_000 }
const produce = (input = 'a\nb\nc') => run('produce payroll -p 0', { input })
const payroll = async () => (await json('tier status')).topics[0]
const metric = (name: string): number =>
  [1, 2]
    .flatMap(id => readPrometheusText(itemMetricsText(cluster.node(id).broker)).get(name).samples)
    .reduce((sum, { value }) => sum + value, 0)
const remote = 'kafka_server_brokertopicmetrics_remote'

test('the CLI and the metrics count remote data once, and local data per replica', async () => {
  await run('topics create plain')
  await run(
    'topics create payroll --replica-assignment 1:2,2:1 --config remote.storage.enable=true',
  )
  await produce()
  await expect
    .poll(async () => (await payroll()).partitions[0].tieredEndOffset, pollOptions)
    .toBe(3)
  const { topics } = await json('tier status')
  const { localBytes } = topics[0].partitions[0]
  expect(topics).toMatchObject([
    { topic: 'payroll', localBytes: 2 * localBytes, remoteBytes: localBytes, pendingBytes: 0 },
  ])
  expect(metric(`${remote}logsizebytes`)).toBe(localBytes)
  expect(metric(`${remote}copybytes_total`)).toBeGreaterThan(localBytes)
  expect((await run('tier status payroll')).stdout).toMatch(/^payroll-0 +1 +0 +0 +3 +3 /m)
  const sizes = (await json('topics list --size --exclude-internal')).topics
  expect(sizes.map(each => each.remoteBytes)).toEqual([localBytes, undefined])
})

test.each([
  ['tier status plain', 'admin', 'is not tiered'],
  ['tier status absent', 'admin', 'There is no topic'],
  ['tier status', 'reader', 'needs DESCRIBE on the cluster'],
])('%s fails for %s', async (line, user, text) => {
  expect(await run(line, { user })).toMatchObject({
    code: 1,
    stderr: expect.stringContaining(text),
  })
})

describe('while the bucket is missing', () => {
  beforeAll(async () => {
    renameSync(directory, `${directory}.away`)
    await produce()
    const failures = () => cluster.node(1).status().tier.failures
    await vi.waitUntil(() => failures().some(each => each.operation === 'upload'), 30_000)
    return () => renameSync(`${directory}.away`, directory)
  })

  test('all front ends report the upload lag and its cause', async () => {
    const sentence = 'Uploads to tiered storage fail on node 1: the object store is misconfigured.'
    expect((await json('why')).verdict).toMatchObject({
      rule: 'tierFailing',
      sentence,
      why: expect.stringMatching(/payroll-0: .*private-bucket/),
      risk: expect.stringContaining('The upload lag is'),
      chain: [{ event: { kind: 'tier.failing' } }],
    })
    expect(JSON.stringify(await cluster.explain())).toContain(sentence)
    expect((await run('tier status')).stdout).toContain(`${sentence}\n  Node 1: payroll-0: `)
    expect(runToCompletion(healthMetrics(cluster.node(1)))).toContain('{rule="tierFailing"} 1')
    expect(metric('trimaran_tier_recovery_point_age_seconds')).toBeGreaterThanOrEqual(0.5)
    expect(metric('trimaran_tier_pending_bytes')).toBe((await payroll()).pendingBytes)
    expect(metric(`${remote}fetcherrors_total`) + metric(`${remote}copyerrors_total`)).not.toBe(0)
  })

  test.each([
    ['noTopics', 'payroll'],
    ['noConfigs', 'private-bucket'],
  ])('the user %s sees the failure, but not the name %s', async (user, name) => {
    for (const line of ['tier status --json', 'why --json']) {
      const { stdout } = await run(line, { user })
      expect(stdout).toContain('misconfigured')
      expect(stdout).not.toContain(name)
    }
  })
})

test('the cluster is healthy once the bucket is back', async () => {
  await expect.poll(async () => (await json('why')).verdict.status, pollOptions).toBe('healthy')
  const uploads = runToCompletion(cluster.node(1).journal.eventsInSteps()).filter(
    each => each.facts.operation === 'upload',
  )
  expect(uploads.map(({ kind }) => kind)).toEqual(['tier.failing', 'tier.recovered'])
})

test('the status names the copy quota as the cause of a delay', async () => {
  const quota = 'remote.log.manager.copy.max.bytes.per.second'
  await run(`configs alter broker default --set ${quota}=1`)
  await expect
    .poll(async () => {
      await produce()
      return cluster.node(1).status().tier.delayedBy
    }, pollOptions)
    .toBe('copyQuota')
  await run(`configs alter broker default --delete ${quota}`)
  await expect.poll(payroll, pollOptions).toMatchObject({ pendingBytes: 0 })
})

test('a topic that no longer copies does not count towards the recovery point', async () => {
  await run('configs alter topic payroll --set remote.log.copy.disable=true')
  await produce()
  await expect.poll(async () => (await payroll()).pendingAgeMs, pollOptions).toBeGreaterThan(0)
  expect(cluster.node(1).status().tier).toMatchObject({ pendingBytes: 0, pendingAgeMs: 0 })
})

test('tier status says how to enable tiered storage', async () => {
  const { bootstrapServers } = await start({ nodes: 1 })
  expect(await command(`tier status -b ${bootstrapServers}`)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('remote.log.storage.system.enable=true'),
  })
})

test('invalid store settings prevent startup', async () => {
  const invalid = {
    'remote.log.storage.system.enable': 'true',
    'rsm.config.storage.root': directory,
    'rsm.config.encryption.enabled': 'true',
  }
  await expect(start({ nodes: 1, config: invalid })).rejects.toThrow(
    'rsm.config.encryption.enabled is not supported',
  )
})

test('the status names an open transaction as the cause of a delay', async () => {
  const single = await start({
    nodes: 1,
    tieredStorage: true,
    config: { ...config, ...allowsHanging },
  })
  const { bootstrapServers } = single
  await command(`topics create orders --config remote.storage.enable=true -b ${bootstrapServers}`)
  const client = new ClusterClient({ bootstrapServers })
  onTestFinished(() => client.close())
  await hang(client, 'orders')
  await expect
    .poll(() => single.node(1).status().tier.delayedBy, pollOptions)
    .toBe('openTransaction')
})

test('the console shows remote sizes, and warns before deleting remote records', async () => {
  const pair = await start({ nodes: 2, tieredStorage: true, config })
  const topic = { partitions: 1, replicationFactor: 2 }
  await pair.createTopic({ ...topic, name: 'plain' })
  await pair.createTopic({ ...topic, name: 'tiered', configs: { 'remote.storage.enable': true } })
  await command(`produce tiered -b ${pair.bootstrapServers}`, 'a')
  await expect.poll(() => pair.node(1).broker.image.remoteLogs.size, pollOptions).toBe(1)
  const { api } = await testConsole({ bootstrapServers: pair.bootstrapServers })
  const { rows, hasTieredTopics } = await api.request('topics?sort=remoteSize&descending=true')
  expect(hasTieredTopics).toBe(true)
  expect(rows.map(row => row.remoteBytes)).toEqual([rows[0].sizeBytes / 2, null])
  const preview = async (action, input) => JSON.stringify(await api.preview(action, input))
  expect(await preview('delete-topic', { topic: 'tiered' })).toContain('B in tiered storage')
  const settings = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' }
  expect(await preview('change-settings', { of: 'topic', name: 'tiered', settings })).toContain(
    'only in tiered storage will be deleted',
  )
})
