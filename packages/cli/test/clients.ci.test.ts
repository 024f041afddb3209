import { describeClientRates } from '@trimaran/admin/client-rates'
import { ClusterClient, clientSecurityOf, KafkaConnection, Producer } from '@trimaran/client'
import { privateApis } from '@trimaran/protocol'
import { command } from '@trimaran/test-support/cli/in-process-cli'
import { startCluster } from '@trimaran/testkit'
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'

const password = 'a password'
const describesOrders = { allow: 'describe', topic: 'orders' }
const users = {
  shop: { password, acls: [{ allow: ['write', 'describe'], topic: 'orders' }] },
  monitor: { password, acls: [{ allow: 'describe', cluster: true }, describesOrders] },
}
const cluster = await startCluster({ nodes: 3, security: { users } })
afterAll(() => cluster.stop())
await cluster.createTopic({ name: 'orders', partitions: 3 })
await cluster.createTopic({ name: 'salaries' })
const hostileId = 'tool\u001b[2J\n\u009b'

function run(line: string, user = 'admin') {
  const properties = Object.entries(cluster.credentials(user).librdkafka)
  const connection = [
    '-b',
    cluster.bootstrapServers,
    ...properties.flatMap(entry => ['-X', entry.join('=')]),
  ]
  return command([...`clients ${line}`.trim().split(' '), ...connection])
}
const json = async (line: string, user?: string) =>
  JSON.parse((await run(`${line} --json`, user)).stdout)
const idsOf = async (line: string) => (await json(line)).clients.map(row => row.clientId)

async function connect(user: string, clientId?: string): Promise<ClusterClient> {
  const security = await clientSecurityOf(cluster.credentials(user).librdkafka)
  return new ClusterClient({ bootstrapServers: cluster.bootstrapServers, security, clientId })
}

/** Sends one request for each size, to consecutive partitions, and disconnects. */
async function send(user: string, clientId: string, topic: string, sizes: number[]) {
  const client = await connect(user, clientId)
  const producer = new Producer(client, { topic, acks: -1 })
  await producer.open()
  for (const [index, size] of sizes.entries()) {
    await producer.send({ key: null, value: Buffer.alloc(size) }, topic === 'orders' ? index : 0)
    await producer.flush()
  }
  await client.close()
}

// Counts expire, so each test has new traffic, in the same proportions.
beforeEach(() =>
  Promise.all([
    send('shop', 'checkout', 'orders', [10_000, 10_000, 400_000]),
    send('shop', hostileId, 'orders', [100_000]),
    send('admin', 'payroll', 'salaries', Array(20).fill(1)),
  ]).then(() => {}),
)

test('the busiest client comes first, with its traffic on all nodes', async () => {
  const { clients, ...gaps } = await json('--topic orders')
  expect(clients).toMatchObject([
    { clientId: 'checkout', principal: 'User:shop', address: '127.0.0.1', nodes: [1, 2, 3] },
    { clientId: hostileId, busiestPartition: { partition: 0 } },
  ])
  expect(clients[0].busiestPartition.partition).toBe(2)
  expect(gaps).toEqual({
    unresponsiveNodes: [],
    unsupportedNodes: [],
    overflowedNodes: [],
    hasHiddenTopics: false,
    omittedCount: 0,
  })
  expect(await idsOf('--topic orders --partition 0')).toEqual([hostileId, 'checkout'])
  expect(await idsOf('--sort requests --limit 1')).toEqual(['payroll'])
  expect((await json('--group-by principal')).clients).toMatchObject([
    { principal: 'User:shop', clientId: null, topic: null, busiestPartition: null },
    { principal: 'User:admin' },
  ])
})

test('the table escapes client IDs, and says how many rows it omits', async () => {
  const { code, stdout, stderr } = await run('--limit 2')
  expect([code, stderr]).toEqual([0, 'To see 1 more row, raise --limit.\n'])
  expect(stdout.split('\n')).toEqual([
    expect.stringMatching(/^CLIENT ID +PRINCIPAL +ADDRESS +TOPIC +PRODUCE/),
    expect.stringMatching(/^checkout +User:shop +127\.0\.0\.1 +orders +[\d.]+ kB\/s .* 2 \(/),
    expect.stringContaining(String.raw`tool\x1b[2J\n\x9b `),
    '',
  ])
})

test('rates need DESCRIBE on the cluster, and cover only topics that the user may describe', async () => {
  const denied = await run('--topic orders', 'shop')
  expect(denied).toMatchObject({ code: 1, stdout: '' })
  expect(denied.stderr).toContain('CLUSTER_AUTHORIZATION_FAILED')
  const { stdout, stderr } = await run('', 'monitor')
  expect(stdout).toContain('checkout')
  expect(stdout).not.toMatch(/salaries|payroll/)
  expect(stderr).toContain('Topics that you may not describe are omitted.')
  const monitor = await connect('monitor')
  onTestFinished(() => monitor.close())
  for (const topic of ['salaries', 'missing'])
    await expect(describeClientRates(monitor, { topic, order: 'bytes' })).rejects.toThrow(
      'TOPIC_AUTHORIZATION_FAILED',
    )
})

test.for([
  ['--partition 0', 2, '--partition requires --topic.'],
  ['--topic orders --partition 3', 2, 'orders has partitions 0 to 2, not 3.'],
  ['--topic ordres', 1, 'There is no topic "ordres".'],
])('clients %s fails', async ([line, code, message]) => {
  expect(await run(line)).toMatchObject({ code, stderr: expect.stringContaining(message) })
})

test('a broker without the API is named, and a cluster of them is an error', async () => {
  const { versionOf } = KafkaConnection.prototype
  let oldCount = 1
  const spy = vi.spyOn(KafkaConnection.prototype, 'versionOf')
  onTestFinished(() => spy.mockRestore())
  spy.mockImplementation(function (api) {
    const isOld = api === privateApis.describeClientRates && oldCount-- > 0
    return isOld ? null : versionOf.call(this, api)
  })
  const mixed = await run('')
  expect(mixed).toMatchObject({ code: 4, stdout: expect.stringContaining('checkout') })
  expect(mixed.stderr).toMatch(/Node \d cannot report client rates/)
  oldCount = 3
  const unsupported = await run('--json')
  expect(unsupported).toMatchObject({ code: 1, stdout: expect.not.stringContaining('clients') })
  expect(unsupported.stderr).toMatch(/Nodes 1, 2 and 3 cannot report .* Apache Kafka/)
})

test('a node that is down is named', async () => {
  await cluster.kill(3)
  const { code, stdout, stderr } = await run('--json')
  expect([code, JSON.parse(stdout).unresponsiveNodes]).toEqual([4, [3]])
  expect(stderr).toContain('Node 3 did not respond, so the traffic there is unknown.')
})
