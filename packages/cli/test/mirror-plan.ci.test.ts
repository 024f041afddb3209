import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import {
  alterConfigs,
  describeConfigs,
  groupResource,
  topicResource,
} from '@trimaran/admin/configs'
import { alterShareOffsets } from '@trimaran/admin/share-offsets'
import { createPartitions } from '@trimaran/admin/topics'
import { ClusterClient, clientSecurityOf, KafkaConnection } from '@trimaran/client'
import { planMirror } from '@trimaran/mirror/plan/plan'
import { prepareTarget, syncTopics } from '@trimaran/mirror/plan/prepare'
import { httpTransport, RegistryClient } from '@trimaran/registry/rest-client'
import { systemClock } from '@trimaran/runtime/clock'
import { parseProperties } from '@trimaran/security/properties-file'
import { closedPort, scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { afterAll, expect, test, vi } from 'vitest'
import { fenceConfigs } from '../../mirror/src/cutover/details.ts'
import { alterMirrors, describeMirrors, startMirrors } from '../../mirror/src/target-state.ts'

const users = {
  reader: {
    acls: [
      { allow: ['read', 'describeConfigs'], topic: '*' },
      { allow: 'describe', group: '*', transactionalId: '*', cluster: true },
    ],
  },
  visitor: { acls: [{ allow: 'describe', topic: '*' }] },
}
const old = await startCluster({
  nodes: 1,
  registry: true,
  security: { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', users },
  config: { 'log.retention.hours': 1000, 'auto.create.topics.enable': true },
})
const cluster = await startCluster({
  nodes: 1,
  registry: true,
  config: { 'log.retention.bytes': 1000 },
})
const target = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
const source = new ClusterClient({
  bootstrapServers: old.bootstrapServers,
  security: await clientSecurityOf(parseProperties(old.credentials('admin').properties)),
})
afterAll(() => Promise.all([source.close(), target.close(), old.stop(), cluster.stop()]))
const context = {
  source,
  target,
  clock: systemClock,
  signal: new AbortController().signal,
  onEvent: () => {},
}
const file = join(scratchDirectory(), 'source.properties')
await old.createTopic({
  name: 'orders',
  partitions: 2,
  configs: { 'unclean.leader.election.enable': true },
})

function mirror(user, line, subcommand = 'plan') {
  writeFileSync(
    file,
    `${old.credentials(user).properties}\nbasic.auth.credentials.source=SASL_INHERIT`,
  )
  const clusters = [
    '--source',
    old.bootstrapServers,
    '--source-config',
    file,
    '-b',
    cluster.bootstrapServers,
  ]
  return command(['mirror', subcommand, ...clusters, ...line.split(' ')])
}
function produce(topic) {
  writeFileSync(file, old.credentials('admin').properties)
  return command(['produce', topic, '-b', old.bootstrapServers, '--command-config', file], 'a\nb\n')
}
const prepare = async (...topics) => prepareTarget(context, await planMirror(context, { topics }))
const configure = (topic, values) =>
  alterConfigs(source, [topicResource(topic)], Object.entries(values))
async function targetConfigs(topic) {
  const [{ configs }] = await describeConfigs(target, [topicResource(topic)])
  return Object.fromEntries(configs.map(({ name, value }) => [name, value]))
}

test('the plan needs only read access, and creates nothing', async () => {
  await produce('orders')
  const { code, stdout } = await mirror('reader', '-t orders')
  expect(stdout).toMatch(/orders +create +2 +1 +1\n/)
  expect(stdout).toContain('orders: Config unclean.leader.election.enable is not copied.')
  expect(stdout.match(/warning.*/g)).toEqual([expect.stringContaining('ALTER_CONFIGS')])
  expect(code).toBe(0)
  expect(await mirror('admin', '-t typo')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('"typo"'),
  })
  expect(old.topicNames()).not.toContain('typo')
  expect(cluster.topicNames()).not.toContain('orders')
})

test.each([
  ['visitor', '-t orders', /Grant it READ.*DESCRIBE_CONFIGS.*DESCRIBE on the cluster/s],
  ['visitor', '-t orders', /check the configs.*validate the fence.*list all transactional IDs/s],
  ['admin', `--source ${cluster.bootstrapServers}`, /one source/],
  ['admin', `--source-registry ${old.registryUrl}`, /target's schema registry/],
  [
    'admin',
    `--source-registry ${old.registryUrl} --registry ${old.registryUrl}`,
    /same schema registry/,
  ],
  [
    'admin',
    `--source-registry ${cluster.registryUrl} --registry ${old.registryUrl}`,
    /target registry denied .* 401/,
  ],
])('the plan fails for %s (%#)', async (user, line, message) => {
  const { code, stdout, stderr } = await mirror(user, line)
  expect(stdout + stderr).toMatch(message)
  expect(code).not.toBe(0)
})

test('a topic that the target cannot create is rejected', async () => {
  await Promise.all([old.createTopic({ name: 'a.b' }), cluster.createTopic({ name: 'a_b' })])
  await expect(prepare('a.b')).rejects.toThrow('Cannot create a.b')
})

async function sync(names) {
  const changes = []
  const onEvent = ({ message }) => changes.push(message)
  return { changes, problems: await syncTopics({ ...context, onEvent }, names) }
}

test('a wrong source is reported as such', async () => {
  await using other = await startCluster({ nodes: 1 })
  const from = address => command(`mirror plan --source ${address} -b ${cluster.bootstrapServers}`)
  expect(await from(cluster.bootstrapServers)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('same cluster ID'),
  })
  expect((await from(`${other.bootstrapServers},${cluster.bootstrapServers}`)).stderr).toContain(
    'one source',
  )
  expect(await from(`127.0.0.1:${await closedPort()}`)).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('Check --source'),
  })
})

test("another source is rejected until the first one's topics are promoted", async () => {
  await cluster.createTopic({ name: 'earlier' })
  const { topicId } = await target.topic('earlier')
  const ids = { topicId, sourceTopicId: topicId, sourceClusterId: 'first' }
  const [earlier] = await startMirrors(target, [{ name: 'earlier', ...ids, details: '' }])
  await expect(planMirror(context, { topics: ['orders'] })).rejects.toThrow('cluster first')
  await alterMirrors(target, [{ ...earlier, state: 'promoted' }])
  expect((await mirror('admin', '-t orders')).code).toBe(0)
})

test('concurrent commands create topics and reuse empty ones, with the effective configs', async () => {
  const names = ['empty', 'new']
  for (const name of names) await old.createTopic({ name, partitions: 3 })
  await cluster.createTopic({ name: 'empty' })
  await Promise.all([prepare(...names), prepare(...names)])
  for (const name of names) {
    expect(await describeMirrors(target, [name])).toMatchObject([
      { state: 'mirroring', partitionCount: 3 },
    ])
    expect(await targetConfigs(name)).toMatchObject({
      'retention.ms': '3600000000',
      'retention.bytes': '-1',
    })
  }
  expect(await sync(names)).toEqual({ changes: [], problems: [] })
})

test('a topic that gets records after the plan is left unchanged', async () => {
  await old.createTopic({ name: 'used' })
  const planned = await planMirror(context, { topics: ['used'] })
  await cluster.createTopic({ name: 'used' })
  await command(`produce used -b ${cluster.bootstrapServers}`, 'a\n')
  await expect(prepareTarget(context, planned)).rejects.toThrow('used')
  await expect(prepare('used')).rejects.toThrow('has had records on the target')
  expect(await targetConfigs('used')).toMatchObject({ 'retention.bytes': '1000' })
})

test('changes are followed, except for the fence and for promoted and recreated topics', async () => {
  const names = ['followed', 'promoted', 'recreated']
  for (const name of names) await old.createTopic({ name })
  await prepare(...names)
  const [promoted] = await describeMirrors(target, ['promoted'])
  await alterMirrors(target, [{ ...promoted, state: 'promoted' }])
  await old.deleteTopic('recreated')
  await old.createTopic({ name: 'recreated' })
  for (const name of names) await configure(name, { ...fenceConfigs, 'retention.ms': '5000' })
  await createPartitions(
    source,
    names.map(name => ({ name, count: 2, assignments: null })),
  )
  expect(await sync(names)).toEqual({
    changes: [
      'Changed followed to 2 partitions, as on the source.',
      'Changed followed to retention.ms=5000, as on the source.',
    ],
    problems: [],
  })
  expect(await targetConfigs('followed')).toMatchObject({
    'retention.ms': '5000',
    'max.message.bytes': '1048588',
  })
})

test('a read-only user copies schemas from a secured registry, and a cutover cannot omit them', async () => {
  const userInfo = `admin:${old.credentials('admin').password}`
  const [from, to] = [old, cluster].map(
    each => new RegistryClient(httpTransport(each.registryUrl, { userInfo, timeoutMs: 60_000 })),
  )
  const { id } = await from.register('orders-value', { schema: '"int"' })
  const line = `-t orders --source-registry ${old.registryUrl} --registry ${cluster.registryUrl}`
  expect(await mirror('reader', line)).toMatchObject({
    stderr: expect.not.stringContaining('error'),
    stdout: expect.stringContaining('Schemas: 1 of 1 version'),
  })
  expect(await to.subjects()).toEqual([])
  expect(await mirror('reader', `${line} --until-caught-up`, 'run')).toMatchObject({
    code: 0,
    stderr: expect.not.stringContaining('error'),
  })
  expect(await to.exportVersion('orders-value', 1)).toMatchObject({
    id,
    content: { schema: '"int"' },
  })
  expect(await to.setting('mode', 'orders-value')).toBeNull()

  const rejection = { code: 2, stderr: expect.stringContaining('includes schemas') }
  await from.register('orders-value', { schema: '"long"' })
  expect(await mirror('admin', '-t orders --yes', 'promote')).toMatchObject(rejection)
  // The target lacks the source's other users.
  const leaving = '--leave-behind user:* --leave-behind acl:*'
  expect(
    await mirror('admin', `${line} ${leaving} --yes --quiet-period 0`, 'promote'),
  ).toMatchObject({
    code: 0,
  })
  expect(await to.versions('orders-value')).toEqual([1, 2])
  expect(await mirror('admin', '-t orders --yes', 'back')).toMatchObject(rejection)
  const skipping = '-t orders --yes --skip-schemas --allow-running-producers'
  expect(await mirror('admin', skipping, 'back')).toMatchObject({ code: 0 })
})

test('an old message format, an undrained share group and its configs are detected', async () => {
  await old.createTopic({ name: 'jobs' })
  await produce('jobs')
  await alterShareOffsets(source, 'workers', [{ topic: 'jobs', partition: 0, offset: 1 }])
  await alterConfigs(source, [groupResource('workers')], [['share.auto.offset.reset', 'earliest']])
  // Trimaran stores only format 2, so the version is changed in the response.
  const { requestUpTo } = KafkaConnection.prototype
  using _ = vi.spyOn(KafkaConnection.prototype, 'requestUpTo').mockImplementation(async function (
    api,
    ...rest
  ) {
    const response = await requestUpTo.call(this, api, ...rest)
    const fetched = api.name === 'Fetch' ? response.responses[0] : undefined
    if (fetched?.topic === 'jobs') fetched.partitions[0].records[16] = 1
    return response
  })
  const { issues } = await planMirror(context, { topics: ['jobs'], skipSchemas: true })
  expect(issues.map(each => each.message)).toEqual(
    ['not selected', 'message format 0 or 1', 'not drained', 'are not copied', 'Producers'].map(
      text => expect.stringContaining(text),
    ),
  )
  expect(issues[2]).toMatchObject({ level: 'error', blocksCopy: false })
  expect(issues[3].message).toContain('(share.auto.offset.reset=earliest)')
})

test('a rate-limited registry request is retried', async () => {
  let requestCount = 0
  await using registry = createServer((_, response) => {
    response.writeHead(requestCount++ === 0 ? 429 : 200, { connection: 'close' }).end('[]')
  }).listen(0, '127.0.0.1')
  await once(registry, 'listening')
  const urls = `--source-registry http://127.0.0.1:${registry.address().port} --registry ${cluster.registryUrl}`
  expect((await mirror('admin', `-t orders ${urls}`)).stdout).toContain('Schemas: 0 of 0 versions')
})
