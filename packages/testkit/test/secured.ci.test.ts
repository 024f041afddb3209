import { Kafka } from 'kafkajs'
import { type LocalCluster, startCluster } from 'trimaran'
import { Cluster } from '../src/index.ts'
import { parseJaasConfig } from '@trimaran/security/jaas'
import { parseProperties } from '@trimaran/config/properties-file'
import * as fc from 'fast-check'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { buildCredentials } from '../../local-cluster/src/secure/credentials.ts'

/** A published cluster hides the components of its nodes, but its base class does not. */
const internalNode = (cluster, nodeId: number) => Cluster.prototype.node.call(cluster, nodeId)

const password = 'MARKED; "a=b", \\c ä'
let cluster: LocalCluster
beforeAll(async () => {
  const shop = {
    password,
    acls: [
      { allow: ['write'], topic: 'orders*' },
      { deny: 'write', topic: 'orders.private' },
    ],
    quotas: { producer_byte_rate: 1_000_000 },
  }
  const config = { 'connection.failed.authentication.delay.ms': 0 }
  cluster = await startCluster({ security: { users: { shop, nobody: { acls: [] } } }, config })
})
afterAll(() => cluster.stop())
beforeEach(() => cluster.reset())

const once = { retry: { retries: 0 } }
async function send(kafka: Kafka, topic = 'orders'): Promise<void> {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'one' }] })
}
const failedWait = (): Promise<string> =>
  cluster.until.members('billing', 1, { timeoutMs: 0 }).then(String, String)

test('a user is limited by its ACLs, and the test kit helpers are not', async () => {
  await cluster.createTopic({ name: 'orders.new', records: [{ value: 'zero' }] })
  await cluster.createTopic({ name: 'orders.private' })
  const shop = cluster.connect(Kafka, { as: 'shop' })
  await send(shop, 'orders.new')
  await expect(send(shop, 'orders.private')).rejects.toThrow(/authorized/)
  expect(await cluster.until.stored('orders.new', 2)).toHaveLength(2)
  expect(cluster.explain().refusals).toMatchObject([
    { principal: 'User:shop', operation: 'WRITE', resourceName: 'orders.private' },
  ])
})

test('a failed wait reports the ACL denial and the authentication failure, even right after a reset', async () => {
  for (let round = 0; round < 2; round++) {
    expect(await failedWait()).not.toMatch(/Denied|Authentication failed|login/)
    await expect(send(cluster.connect(Kafka, { as: 'nobody', ...once }))).rejects.toThrow(
      /authorized/,
    )
    const as = { username: 'shop', password: 'MARKED too' }
    await expect(send(cluster.connect(Kafka, { as, ...once }))).rejects.toThrow(/authentication/i)
    const text = await failedWait()
    expect(text).toContain('Denied: User:nobody may not DESCRIBE TOPIC orders')
    expect(text).toContain('Authentication failed: SCRAM-SHA-512: the password of shop is wrong.')
    expect(text).not.toContain('MARKED')
    await cluster.reset()
  }
})

test.each([
  [{ ssl: false }, 'a plaintext client on a TLS listener'],
  [{ sasl: undefined }, 'the client needs security.protocol=SASL_SSL'],
])('a failed wait reports a client with a missing security setting: %o', async (lack, words) => {
  await expect(send(cluster.connect(Kafka, { ...lack, ...once }))).rejects.toThrow(/connection/i)
  expect(await failedWait()).toContain(words)
})

test("reset reverts a test's changes to ACLs, users and quotas", async () => {
  const grants = () => {
    const { acls, scramCredentials, clientQuotas } = internalNode(cluster, 3).image
    return [new Set(acls.values()), new Map(scramCredentials), new Map(clientQuotas)]
  }
  const before = grants()
  expect(before.map(({ size }) => size)).toEqual([2, 3, 1])
  const admin = cluster.connect(Kafka).admin()
  const any = { resourceType: 1, resourcePatternType: 1, operation: 1, permissionType: 1 }
  await admin.deleteAcls({ filters: [any] })
  const all = { resourceType: 2, resourceName: '*', resourcePatternType: 3, host: '*' }
  await admin.createAcls({
    acl: [{ ...all, principal: 'User:nobody', operation: 2, permissionType: 3 }],
  })
  const channel = internalNode(cluster, 1).controllerChannel
  const key = new Uint8Array(64)
  const keys = { mechanism: 2, iterations: 4096, salt: key, storedKey: key, serverKey: key }
  const upsertions = ['shop', 'new'].map(name => ({ name, ...keys }))
  const deletions = [{ name: 'nobody', mechanism: 2 }]
  await channel.request('alterScramCredentials', { upsertions, deletions }, 5000)
  const entries = ['shop', null].map(entityName => ({
    entity: [{ entityType: 'user', entityName }],
    changes: [{ key: 'consumer_byte_rate', value: '5000' }],
  }))
  await channel.request('alterClientQuotas', { validateOnly: false, entries }, 5000)
  await cluster.reset()
  expect(grants()).toEqual(before)
})

test('failNext fails requests and authentication, but never responds to an unauthenticated client', async () => {
  await cluster.createTopic({ name: 'orders' })
  const shop = cluster.connect(Kafka, { as: 'shop', ...once })
  cluster.failNext({ api: 'saslAuthenticate', error: 'SASL_AUTHENTICATION_FAILED' })
  await expect(send(shop)).rejects.toThrow(/authentication/i)
  cluster.failNext({ api: 'produce', error: 'MESSAGE_TOO_LARGE' })
  await expect(send(shop)).rejects.toThrow(/larger than/)
  await send(shop)
  const failure = cluster.failNext({ api: 'metadata', error: 'LEADER_NOT_AVAILABLE' })
  await expect(send(cluster.connect(Kafka, { sasl: undefined, ...once }))).rejects.toThrow(
    /connection/i,
  )
  expect(failure.left).toBe(1)
})

test('a node that is restarted or added is secured like the others', async () => {
  await cluster.restart(1)
  await cluster.addNode()
  for (const broker of [cluster.brokers[0], cluster.brokers[3]]) {
    const brokers = [broker]
    await cluster.connect(Kafka, { as: 'shop', brokers }).admin().connect()
    const plain = cluster.connect(Kafka, { brokers, ssl: false, ...once })
    await expect(plain.admin().connect()).rejects.toThrow(/connection/i)
  }
})

test("Confluent's client gets the credentials in kafkaJS, and the CA as a librdkafka key", () => {
  class FakeKafka {
    options: object
    constructor(options: object) {
      this.options = options
    }
    producer(): void {}
    consumer(): void {}
    admin(): void {}
  }
  expect(cluster.connect(FakeKafka, { as: 'shop' }).options).toEqual({
    'ssl.ca.pem': cluster.credentials().ca,
    kafkaJS: expect.objectContaining({
      brokers: cluster.brokers,
      ssl: true,
      sasl: { mechanism: 'scram-sha-512', username: 'shop', password },
    }),
  })
})

test('an unknown user is rejected, and the error lists the known ones', () => {
  expect(() => cluster.connect(Kafka, { as: 'alice' })).toThrow(
    "there is no user 'alice'; the users are admin, shop, nobody",
  )
  expect(() => cluster.credentials({ password })).toThrow(
    'expected a user name or { username, password }',
  )
})

test.each([
  ['yes', 'security must be an object with the fields protocol, mechanism, users'],
  [
    { protocol: 'TLS' },
    "security.protocol must be one of SASL_SSL, SASL_PLAINTEXT, SSL, got 'TLS'",
  ],
  [
    { mechanism: 'GSSAPI' },
    "security.mechanism must be one of SCRAM-SHA-512, SCRAM-SHA-256, PLAIN, OAUTHBEARER, got 'GSSAPI'",
  ],
  [{ protocol: 'SSL', mechanism: 'PLAIN' }, 'with SSL, users authenticate by certificate'],
  [{ protocol: 'SSL', users: { a: { password } } }, 'users.a.password: SSL does not use passwords'],
  [{ protocol: 'SSL', users: { 'a,O=b': {} } }, "'a,O=b' is not a valid user name"],
  [{ users: [{ password }] }, 'security.users must be an object keyed by user name'],
  [
    { users: { a: password } },
    'security.users.a must be an object with the fields password, acls, quotas',
  ],
  [{ users: { a: { password: [password] } } }, 'users.a.password must be a non-empty string'],
  [{ users: { a: { acl: [] } } }, "security.users.a: unknown option 'acl', use 'acls'"],
  [
    { users: { a: { acls: [{ allow: 'produce', topic: 't' }] } } },
    'security.users.a.acls[0].allow must be one of all',
  ],
  [{ users: { a: { acls: [{ allow: 'read' }] } } }, 'acls[0] needs topic, group'],
  [{ users: { a: { acls: [{ topic: 't' }] } } }, 'acls[0] needs allow or deny'],
  [
    { users: { a: { quotas: { producer_byte_rate: 0 } } } },
    'producer_byte_rate must be a positive integer',
  ],
  [{ users: { admin: { acls: [] } } }, 'ACLs do not apply to the super user'],
])('security: %j is rejected, and no password is shown', async (security, words) => {
  const text = await startCluster({ security }).then(String, String)
  expect(text).toContain(words)
  expect(text).not.toContain('MARKED')
})

test('any user name and password round-trip through client.properties', async () => {
  const texts = fc.string({ unit: fc.constantFrom(...'a"\'\\\n\r\t ;=#$/ä€😀'), minLength: 1 })
  const holds = fc.property(texts, texts, (username, word) => {
    const login = { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', username, password: word }
    const jaas = parseProperties(buildCredentials(login).properties).get('sasl.jaas.config')
    const { options } = parseJaasConfig('sasl.jaas.config', jaas)
    expect(Object.fromEntries(options)).toEqual({ username, password: word })
  })
  await fc.assert(holds, { seed: 37 })
})
