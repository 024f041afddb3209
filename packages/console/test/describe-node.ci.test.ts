import { runToCompletion } from '@trimaran/common'
import { describeNode, describeNodes } from '@trimaran/admin/nodes'
import { type LocalCluster, startCluster } from 'trimaran'
import { ClusterClient, clientSecurityOf, softwareOf } from '@trimaran/client'
import { apis, privateApis } from '@trimaran/protocol'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { describeNode as handler } from '../../broker/src/api/32001-describe-node.ts'
import { nodeRows, buildNodeRows } from '../src/nodes/rows.ts'
import { createSampler } from '../src/sampler.ts'
import { loadAuthorizedView } from '../src/authorized-view.ts'
import { topicRows } from '../src/topics/rows.ts'

const password = 'a password'
let cluster: LocalCluster
beforeAll(async () => {
  const users = {
    shop: { password, acls: [{ allow: 'describe', topic: 'orders' }] },
    monitor: { password, acls: [{ allow: 'describe', cluster: true }] },
  }
  const config = { 'unclean.leader.election.enable': false }
  cluster = await startCluster({ nodes: 1, config, security: { users } })
  await cluster.createTopic({ name: 'orders', records: [{ value: 'one' }] })
  await cluster.createTopic({ name: 'salaries', partitions: 3 })
})
afterAll(() => cluster.stop())

const securityOf = (user?: string) => clientSecurityOf(cluster.credentials(user).librdkafka)

async function clientOf(user?: string): Promise<ClusterClient> {
  const security = await securityOf(user)
  const client = new ClusterClient({
    bootstrapServers: cluster.bootstrapServers,
    security,
    clientId: 'looker',
  })
  onTestFinished(() => client.close())
  return client
}

test("private APIs are advertised only to Trimaran's own client", async () => {
  const broker = await (await clientOf()).anyBroker()
  const own = await broker.request(apis.apiVersions, softwareOf('trimaran'))
  const foreign = await broker.request(apis.apiVersions, softwareOf('librdkafka'))
  expect(own.privateApiKeys.map(each => each.apiKey)).toContain(privateApis.describeNode.key)
  expect(foreign.privateApiKeys).toEqual([])
  expect(own.apiKeys.filter(each => each.apiKey >= 32_000)).toEqual([])
})

test('a node reports its state, its clients and its replicas', async () => {
  const question = {
    topics: null,
    includeReplicas: true,
    includeClients: true,
    range: { first: 0, count: 2 },
  }
  const { nodes, unresponsive, unsupported } = await describeNodes(await clientOf(), question)
  expect([unresponsive, unsupported]).toEqual([[], []])
  expect(nodes.get(1)).toMatchObject({
    node: { brokerState: 'RUNNING', quorum: { role: 'leader', voters: [{ nodeId: 1 }] } },
    topics: [
      {
        name: 'orders',
        minInSyncReplicas: 1,
        leaderRecords: 1,
        replicas: [{ role: 'leader', logEndOffset: 1 }],
      },
      { name: 'salaries', traffic: null, replicas: [{ partition: 0 }, { partition: 1 }] },
    ],
  })
  expect(nodes.get(1).clients).toContainEqual(
    expect.objectContaining({ clientId: 'looker', connectionCount: 2 }),
  )
})

test('a user gets only what they are authorized to describe', async () => {
  const broker = await (await clientOf('shop')).anyBroker()
  const reported = await describeNode(broker, {
    topics: null,
    includeReplicas: true,
    includeClients: true,
  })
  expect(reported).toMatchObject({
    node: null,
    traffic: null,
    clients: [],
    topics: [
      { name: 'orders', minInSyncReplicas: -1, sizeBytes: -1, replicas: [{ sizeBytes: -1 }] },
    ],
  })
})

test('the shared sample is filtered for each user', async () => {
  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  const sampler = createSampler({ client: await clientOf(), signal: ended.signal })
  const visitOf = async (user?: string) => ({ client: await clientOf(user), shared: () => sampler })
  const [admin, shop] = [await visitOf(), await visitOf('shop')]
  expect(await topicRows(admin)).toMatchObject([
    { sizeBytes: expect.any(Number), minInSyncReplicas: 1 },
    { name: 'salaries' },
  ])
  expect(await nodeRows(admin)).toMatchObject([
    { isVoter: true, uptimeMs: expect.any(Number), replicas: { leads: 4 } },
  ])
  expect(await topicRows(shop)).toMatchObject([
    { name: 'orders', records: 1, sizeBytes: null, minInSyncReplicas: null },
  ])
  expect(await nodeRows(shop)).toMatchObject([
    { isVoter: false, uptimeMs: null, disk: null, curve: [], replicas: { leads: 1 } },
  ])
})

test('a node that is not ready is shown with what it is waiting for', async () => {
  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  const client = await clientOf()
  const sampler = createSampler({ client, signal: ended.signal })
  const sight = await loadAuthorizedView({ client, shared: () => sampler })
  const reported = sight.node(1)
  sight.node = () => ({
    ...reported,
    facts: { ...reported.facts, waitsFor: ['its vote in the quorum'] },
  })
  expect(buildNodeRows(sight)).toMatchObject([
    { state: { text: 'Not ready' }, warnings: ['Waiting for its vote in the quorum.'] },
  ])
})

test('the warning for an overridden setting names it only with DESCRIBE_CONFIGS', async () => {
  const [admin, monitor] = [await clientOf(), await clientOf('monitor')]
  const name = 'unclean.leader.election.enable'
  const configs = [{ name, configOperation: 0, value: 'true' }]
  await admin.request(apis.incrementalAlterConfigs, {
    resources: [{ resourceType: 4, resourceName: '', configs }],
    validateOnly: false,
  })
  const warningsOf = async (client: ClusterClient) =>
    (await describeNode(await client.anyBroker(), { topics: [] })).node.warnings
  const full = [expect.stringContaining(`${name}=false`)]
  const redacted = [
    'Node 1 has an overridden setting. The details require DESCRIBE_CONFIGS on the cluster.',
  ]
  await expect.poll(() => warningsOf(admin), { timeout: 20_000 }).toEqual(full)
  expect(await warningsOf(monitor)).toEqual(redacted)

  const ended = new AbortController()
  onTestFinished(() => ended.abort())
  const sampler = createSampler({ client: admin, signal: ended.signal })
  const shared = () => sampler
  expect(await nodeRows({ client: admin, shared })).toMatchObject([{ warnings: full }])
  expect(await nodeRows({ client: monitor, shared })).toMatchObject([{ warnings: redacted }])
})

test('a paginated response contains every replica once', async () => {
  await cluster.createTopic({ name: 'many', partitions: 2003 })
  const broker = await (await clientOf()).anyBroker()
  const request = {
    topics: null,
    range: null,
    includeReplicas: true,
    includeRates: false,
    includeClients: false,
    cursor: null,
  }
  expect((await broker.request(privateApis.describeNode, request)).nextCursor).toEqual({
    topicName: 'many',
    partition: 2000,
  })
  const { topics } = await describeNode(broker, { topics: null, includeReplicas: true })
  expect(topics.map(each => [each.name, each.replicas.length])).toEqual([
    ['many', 2003],
    ['orders', 1],
    ['salaries', 3],
  ])
})

test('a node lists its 2,000 busiest clients, with truncated IDs', () => {
  const connections = Array.from({ length: 2005 }, (_, bytesIn) => ({
    context: { principal: 'User:a', remoteAddress: '::1', clientId: `${bytesIn}`.padEnd(32_000) },
    openedMs: 0,
    bytesIn,
    bytesOut: 0,
  }))
  const context = {
    caller: { isAllowed: () => true },
    clock: { monotonicMs: () => 0 },
    image: () => ({ topicsByName: new Map(), deletions: new Map() }),
    inspection: {
      *nodeDetailsInSteps() {
        yield
        return { warnings: [], tier: null }
      },
      connections: () => connections,
      tier: () => undefined,
    },
    metrics: { trafficOf: () => null },
  }
  const { clients, omittedClientCount } = runToCompletion(
    handler.handle({ cursor: null, includeClients: true }, context),
  )
  expect([clients.length, omittedClientCount, clients[0].clientId]).toEqual([
    2000,
    5,
    '2004'.padEnd(256),
  ])
})
