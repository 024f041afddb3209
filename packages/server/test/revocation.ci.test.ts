import { alterQuotas } from '@trimaran/admin/quotas'
import { deleteCredential, deleteUser, describeUsers, setCredential } from '@trimaran/admin/users'
import { ClusterClient } from '@trimaran/client'
import { ProducerPool } from '@trimaran/client/producer-pool'
import { serveConsole } from '@trimaran/console/serve'
import { apis, encodeRequest, errorCodes } from '@trimaran/protocol'
import { startCluster } from '@trimaran/testkit'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { Audit } from '../../broker/src/access/audit.ts'

vi.setConfig({ testTimeout: 60_000 })
const [sha256, sha512] = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const cluster = await startCluster({
  nodes: 2,
  console: true,
  registry: true,
  security: { protocol: 'SASL_PLAINTEXT', mechanism: sha512, users: { writer: { password: 'w' } } },
  config: {
    'delegation.token.secret.key': 'the secret key of this test',
    'listener.name.sasl_plaintext.sasl.enabled.mechanisms': `${sha512},${sha256}`,
    'connection.failed.authentication.delay.ms': '0',
  },
})
const { bootstrapServers } = cluster
const login = (username: string, password: string, mechanism: string = sha512) =>
  new ClusterClient({ bootstrapServers, security: { sasl: { mechanism, username, password } } })
const admin = login('admin', cluster.credentials().password)
afterAll(async () => {
  await admin.close()
  await cluster.stop()
})
await cluster.createTopic({ name: 'orders', partitions: 1 })
const leaderId = cluster.leaderOf('orders', 0)

const setPassword = (user: string, password: string, mechanism: string = sha512) =>
  setCredential(admin, user, { mechanism, password, iterations: 4096 })

async function allow(user: string, resourceType: number, resourceName: string, operation = 2) {
  const acl = { resourceType, resourceName, resourcePatternType: 3, operation, permissionType: 3 }
  await admin.request(apis.createAcls, {
    creations: [{ ...acl, principal: `User:${user}`, host: '*' }],
  })
}

async function addUser(user: string, mechanisms: string[] = [sha512]) {
  for (const mechanism of mechanisms) await setPassword(user, 'secret', mechanism)
  await allow(user, 2, '*')
}

function clientOf(user: string, mechanism?: string) {
  const client = login(user, 'secret', mechanism)
  onTestFinished(() => client.close())
  return client
}

const isServed = connection =>
  connection.request(apis.metadata, { topics: [], allowAutoTopicCreation: false }).then(
    () => true,
    () => false,
  )
const basic = (user: string) => `Basic ${btoa(`${user}:secret`)}`
const post = (url: string, body: object, authorization = '') =>
  fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization },
    body: JSON.stringify(body),
  })
const apiOf = (url: string) => `${new URL(url).origin}/api/v1`
const api = apiOf(cluster.consoleUrl)
const statusOf = async (url: string, authorization: string) =>
  (await fetch(url, { headers: { authorization } })).status

async function openSession(user: string, base = api) {
  const { token } = await (await post(`${base}/login`, { user, password: 'secret' })).json()
  return `Bearer ${token}`
}

describe('revocation', () => {
  test('a deletion closes connections on every node, even a waiting fetch, for one mechanism', async () => {
    await addUser('bob', [sha256, sha512])
    const [revoked, other] = [clientOf('bob', sha512), clientOf('bob', sha256)]
    const connections = await Promise.all(
      [revoked, other].flatMap(client => cluster.nodeIds.map(id => client.broker(id))),
    )
    const { topicId } = await admin.topic('orders')
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
    const fetching = (await revoked.broker(leaderId))
      .request(apis.fetch, {
        maxWaitMs: 25_000,
        minBytes: 1,
        maxBytes: 1000,
        isolationLevel: 0,
        rackId: '',
        topics: [{ topic: 'orders', topicId, partitions }],
      })
      .catch(error => error)
    await deleteCredential(admin, 'bob', sha512)
    expect((await fetching).message).toMatch(/closed|reset/i)
    expect(await Promise.all(connections.map(isServed))).toEqual([false, false, true, true])
  })

  test.for([
    ['changed', (user: string) => setPassword(user, 'new'), true],
    ['deleted', (user: string) => deleteCredential(admin, user, sha512), false],
  ])('a %s password ends all HTTP access at once', async ([user, revoke, keepsConnection]) => {
    await addUser(user)
    const connection = await clientOf(user).broker(1)
    const requests = [
      [`${api}/topics`, await openSession(user)],
      [`${api}/topics`, basic(user)],
      [`${cluster.registryUrl}/subjects`, basic(user)],
    ]
    const statuses = () => Promise.all(requests.map(each => statusOf(...each)))
    await expect.poll(statuses, { timeout: 30_000 }).toEqual([200, 200, 200])
    const streams = await Promise.all(
      requests
        .slice(0, 2)
        .map(([, authorization]) =>
          fetch(`${api}/records/follow?topic=orders`, { headers: { authorization } }),
        ),
    )
    await revoke(user)
    expect(await statuses()).toEqual([401, 401, 401])
    for (const stream of streams) expect(await stream.text()).toMatch(/"status":401[^\n]*\n+$/)
    expect(await isServed(connection)).toBe(keepsConnection)
  })

  test('a user can delete itself completely, and gets a successful response', async () => {
    await addUser('leaver', [sha256, sha512])
    await allow('leaver', 4, 'kafka-cluster')
    await deleteUser(clientOf('leaver', sha256), 'leaver', [sha256, sha512])
    expect(await describeUsers(admin, ['leaver'])).toEqual([])
  })

  test("deleting a user's last credential deletes its delegation tokens", async () => {
    await addUser('owner', [sha256, sha512])
    const owner = { ownerPrincipalType: null, ownerPrincipalName: null }
    const create = client =>
      client.request(apis.createDelegationToken, { ...owner, renewers: [], maxLifetimeMs: -1 })
    const [own, foreign] = [await create(clientOf('owner')), await create(admin)]
    const tokenIds = () => [...cluster.node(1).image.delegationTokens.keys()].toSorted()
    await deleteCredential(admin, 'owner', sha256)
    expect(tokenIds()).toEqual([own.tokenId, foreign.tokenId].toSorted())
    await deleteCredential(admin, 'owner', sha512)
    expect(tokenIds()).toEqual([foreign.tokenId])
  })

  test('a node rejects the console requests of a deleted user that a stale node relays', async () => {
    await addUser('relayed')
    const body = { topics: [], allowAutoTopicCreation: false }
    const parts = encodeRequest(apis.metadata, 4, { correlationId: 1, clientId: '' }, body)
    const request = {
      listenerName: 'SASL_PLAINTEXT',
      principal: 'User:relayed',
      remoteAddress: '127.0.0.1',
      ceiling: null,
      isObserver: false,
      registryTopic: null,
      frame: Buffer.concat(parts).subarray(4),
    }
    const relay = async () => (await cluster.node(1).relay(2, request, 30_000)).closeReason
    expect(await relay()).toBe('')
    await deleteCredential(admin, 'relayed', sha512)
    expect(await relay()).toMatch(/may have been deleted/)
  })

  test('a standalone console ends the session of a changed password, and no other', async () => {
    await Promise.all([addUser('remote'), addUser('bystander')])
    const served = await serveConsole({ bootstrapServers, hasSasl: true })
    onTestFinished(() => served.close())
    const base = apiOf(served.url)
    const sessions = [await openSession('remote', base), await openSession('bystander', base)]
    const statuses = () => Promise.all(sessions.map(each => statusOf(`${base}/topics`, each)))
    expect(await statuses()).toEqual([200, 200])
    await setPassword('remote', 'new')
    await expect.poll(statuses, { timeout: 20_000, interval: 500 }).toEqual([401, 200])
  })
})

describe('producing over HTTP', () => {
  const produce = (user: string, topic: string, text: string) =>
    post(`${api}/actions/produce`, { input: { topic, value: { text } } }, basic(user))

  test('records share a few producer IDs and cause no denial, and a failed one costs no other', async () => {
    await cluster.createTopic({ name: 'small', configs: { 'max.message.bytes': '1000' } })
    await setPassword('hook', 'secret')
    await allow('hook', 2, 'small', 4)
    const audit = vi.spyOn(Audit.prototype, 'record')
    onTestFinished(() => audit.mockRestore())
    const offsets = []
    for (let round = 0; round < 2; round++) {
      const sending = Array.from({ length: 12 }, () => produce('hook', 'small', 'a'))
      for (const response of await Promise.all(sending))
        offsets.push((await response.json()).offset)
      expect((await produce('hook', 'small', 'a'.repeat(2000))).status).toBe(400)
    }
    expect(offsets.toSorted((a, b) => a - b)).toEqual([...Array(24).keys()])
    const decisions = audit.mock.calls.filter(([{ principal }]) => principal === 'User:hook')
    expect(new Set(decisions.map(([, { isAllowed }]) => isAllowed))).toEqual(new Set([true]))
    const leader = await admin.broker(cluster.leaderOf('small', 0))
    const { topics } = await leader.request(apis.describeProducers, {
      topics: [{ name: 'small', partitionIndexes: [0] }],
    })
    const [{ errorCode, activeProducers }] = topics[0].partitions
    expect(errorCode).toBe(errorCodes.NONE)
    expect(activeProducers.length).toBeLessThanOrEqual(4)
  })

  test('a record is not taken for a duplicate after its topic was created again', async () => {
    const topic = 'recreated'
    await cluster.createTopic({ name: topic, partitions: 1 })
    const stale = await admin.topic(topic)
    await cluster.deleteTopic(topic)
    await cluster.createTopic({ name: topic, partitions: 1 })
    // The first request starts with the deleted topic's metadata, and retries on the new topic.
    const pool = new ProducerPool(1)
    const send = (metadata, text: string) =>
      pool.use('User:admin', producer =>
        producer.send(admin, metadata, [{ key: null, value: Buffer.from(text) }]),
      )
    expect(await send(stale, 'first')).toMatchObject([{ error: null, offset: 0 }])
    const current = await admin.topic(topic)
    expect(await send(current, 'second')).toMatchObject([{ error: null, offset: 1 }])
  })

  test("a user over its quota gets 429 until the quota is lifted, and others don't", async () => {
    await cluster.createTopic({ name: 'limited' })
    await Promise.all([addUser('greedy'), addUser('modest')])
    await alterQuotas(admin, { user: 'greedy' }, [['producer_byte_rate', 1000]])
    expect((await produce('greedy', 'limited', 'x'.repeat(200_000))).status).toBe(200)
    const rejected = await produce('greedy', 'limited', 'x')
    expect(rejected.status).toBe(429)
    expect(Number(rejected.headers.get('retry-after'))).toBeGreaterThan(100)
    expect(await (await produce('modest', 'limited', 'x')).json()).toMatchObject({ offset: 1 })
    await alterQuotas(admin, { user: 'greedy' }, [['producer_byte_rate', null]])
    const status = async () => (await produce('greedy', 'limited', 'x')).status
    await expect.poll(status, { timeout: 20_000, interval: 500 }).toBe(200)
  })
})
