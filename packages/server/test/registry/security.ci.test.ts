import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { apis, decodeResponse, encodeRequest, errorCodes, responseReader } from '@trimaran/protocol'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { minimalRequest } from '@trimaran/test-support/broker/minimal-request'
import {
  authority,
  authorizer,
  call,
  codeOf,
  eventually,
  mutualTls,
  openHost,
  start,
  withProtocol,
} from './support.ts'

vi.setConfig({ testTimeout: 60_000 })
const modules = 'org.apache.kafka.common.security'
const users = ['admin', 'reader', 'guessed', 'parallel', 'rotated', 'trimaran-registry']
const settings = {
  ...authorizer,
  ...withProtocol('SASL_PLAINTEXT'),
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
  'listener.name.client.plain.sasl.jaas.config': `${modules}.plain.PlainLoginModule required ${users.map(user => `user_${user}="secret"`).join(' ')};`,
  'listener.name.client.oauthbearer.sasl.jaas.config': `${modules}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="a";`,
  'connection.failed.authentication.delay.ms': '0',
  'initial.scram.credentials': ['writer', 'revoked']
    .map(user => `SCRAM-SHA-256=[name=${user},password=secret]`)
    .join(';'),
  'initial.acls': 'ALLOW User:reader READ Topic:schemas; ALLOW User:writer WRITE Topic:schemas',
  'super.users': 'User:admin',
  'schema.registry.topic': 'schemas',
}
const hosts = await Promise.all(['1', '2'].map(id => openHost({ ...settings, 'node.id': id })))
afterAll(() => Promise.all(hosts.map(each => each.kill())))
await start(...hosts)
const [host] = hosts
const as = (user: string, body?: object) => ({ auth: `${user}:secret`, body })
const admin = { principal: 'User:admin' }

/** Sends a request from node 1 to node 2. Returns the response, or the reason for its rejection. */
async function relay(origin: object, api, version: number, fields: object) {
  const body = { ...minimalRequest(api), ...fields }
  const frame = Buffer.concat(encodeRequest(api, version, { correlationId: 1, clientId: '' }, body))
  const request = {
    listenerName: 'CLIENT',
    remoteAddress: '127.0.0.1',
    ceiling: null,
    isObserver: false,
    registryTopic: null,
    ...origin,
  }
  const response = await host.node.relay(2, { ...request, frame: frame.subarray(4) }, 30_000)
  return (
    response.closeReason ||
    decodeResponse(api, version, responseReader(Buffer.from(response.frame).subarray(4))).body
  )
}

function freezeDate(): void {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
}

describe('authorization', () => {
  test.for([
    ['writer', 'GET /subjects', 'READ'],
    ['trimaran-registry', 'GET /subjects', 'READ'],
    ['reader', 'POST /subjects/a/versions', 'WRITE'],
    ['writer', 'DELETE /subjects/a', 'DELETE'],
    ['writer', 'PUT /config', 'ALTER_CONFIGS'],
  ])('%s may not %s, even before the topic exists', async ([user, line, operation]) => {
    expect((await call(host, line, as(user))).json).toEqual({
      error_code: 40_301,
      message: `User:${user} is not authorized: this requires ${operation} on topic schemas.`,
    })
    expect(host.node.image.topicsByName.has('schemas')).toBe(false)
  })

  test('the registry needs no ACLs of its own, on the leader or on another node', async () => {
    for (const [at, schema] of ['"int"', '"long"'].entries()) {
      const { json } = await call(
        hosts[at],
        `POST /subjects/${at}/versions`,
        as('writer', { schema }),
      )
      expect(json).toMatchObject({ id: at + 1 })
      const lookup = await call(hosts[1 - at], `GET /schemas/ids/${json.id}`, as('reader'))
      expect(lookup.json).toMatchObject({ schema })
    }
  })

  test("a console request is limited by the user's ACLs and permission ceiling", async () => {
    const statusOf = async (principal, ceiling, method) => {
      const identity = { principal, ceiling, address: '127.0.0.1' }
      return (await host.registry.request(identity, { method, url: '/config', body: '' })).status
    }
    expect(await statusOf('User:admin', ['read topic'], 'GET')).toBe(200)
    expect(await statusOf('User:admin', ['read topic'], 'DELETE')).toBe(403)
    expect(await statusOf('User:writer', null, 'GET')).toBe(403)
  })

  test('a cached response requires authentication and a current ACL', async () => {
    const { json } = await call(host, 'POST /subjects/c/versions', as('admin', { schema: '"int"' }))
    const line = `GET /schemas/ids/${json.id}`
    expect(await codeOf(host, line, as('reader'))).toBe(200)
    expect(await codeOf(host, line)).toBe(40_101)
    const resource = { resourceType: 2, resourceName: 'schemas', resourcePatternType: 3 }
    const deny = { principal: 'User:reader', host: '127.0.0.1', operation: 3, permissionType: 2 }
    await relay(admin, apis.createAcls, 1, { creations: [{ ...resource, ...deny }] })
    await expect.poll(() => codeOf(host, line, as('reader')), eventually).toBe(40_301)
  })
})

describe("the registry's Kafka identity", () => {
  const impostor = { principal: 'User:trimaran-registry', ceiling: ['describe topic'] }
  const registry = { ...impostor, registryTopic: 'schemas' }
  const other = { name: 'other', topic: 'other', partitions: [], partitionData: [] }
  const creation = {
    ...other,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }
  const rejection = 'the schema registry may use only the topic schemas'

  test.for([
    ['metadata', 4, { topics: [{ name: 'schemas' }, other] }],
    ['metadata', 4, { topics: null }],
    ['createTopics', 5, { topics: [creation] }],
    ['produce', 7, { topicData: [other] }],
    ['fetch', 11, { topics: [other] }],
    ['fetch', 11, { topics: [], sessionId: 1 }],
    ['listOffsets', 5, { topics: [other] }],
    [
      'describeConfigs',
      1,
      { resources: [{ resourceType: 2, resourceName: 'other', configurationKeys: null }] },
    ],
    ['deleteTopics', 3, { topicNames: ['schemas'] }],
  ])('cannot send %s outside its scope (%#)', async ([name, version, fields]) => {
    expect(await relay(registry, apis[name], version, fields)).toBe(rejection)
  })

  test('cannot fetch another topic by ID', async () => {
    const created = await relay(admin, apis.createTopics, 7, {
      topics: [creation],
      timeoutMs: 30_000,
    })
    await hosts[1].node.whenImage(image => image.topicsByName.has('other'))
    const topics = [{ topicId: created.topics[0].topicId, partitions: [] }]
    expect(await relay(registry, apis.fetch, 13, { topics })).toBe(rejection)
  })

  test('is exempt from client quotas', async () => {
    const entity = [{ entityType: 'user', entityName: null }]
    const ops = ['producer', 'consumer'].map(role => ({
      key: `${role}_byte_rate`,
      value: 1024,
      remove: false,
    }))
    await relay(admin, apis.alterClientQuotas, 1, { entries: [{ entity, ops }] })
    for (const { node } of hosts) await node.whenImage(image => image.clientQuotas.size > 0)
    const schema = JSON.stringify({ type: 'int', note: 'x'.repeat(50_000) })
    expect(await codeOf(host, 'POST /subjects/q/versions', as('admin', { schema }))).toBe(200)
    expect(await codeOf(hosts[1], 'GET /subjects/q/versions', as('admin'))).toBe(200)
  })

  test('grants nothing by name, which is all that a client or an earlier release has', async () => {
    const { topics } = await relay(impostor, apis.metadata, 4, { topics: [{ name: 'schemas' }] })
    expect(topics).toMatchObject([{ errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED }])
  })
})

describe('authentication', () => {
  test.for([
    {},
    { auth: 'admin:wrong' },
    { auth: 'admin:' },
    { auth: 'unknown:secret' },
    { headers: { authorization: 'Basic !' } },
    { headers: { authorization: 'Bearer a.b.c' } },
    { headers: { authorization: 'Digest a' } },
  ])('%j gets a challenge', async options => {
    const { code, headers } = await call(host, 'GET /', options)
    expect(code).toBe(40_101)
    expect(headers['www-authenticate']).toMatch(/^Basic realm=.*, Bearer realm=/)
  })

  test('a bearer token authenticates its subject until it expires', async () => {
    const codeFor = (sub: string, lifetimeSeconds: number) => {
      const parts = [{ alg: 'none' }, { sub, exp: Math.floor(Date.now() / 1000) + lifetimeSeconds }]
      const token = parts.map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
      return codeOf(host, 'GET /', { headers: { authorization: `Bearer ${token.join('.')}.` } })
    }
    expect(await codeFor('admin', 600)).toBe(200)
    expect(await codeFor('writer', 600)).toBe(40_301)
    expect(await codeFor('admin', -600)).toBe(40_101)
  })

  test('concurrent first requests do not count as failed logins', async () => {
    const codes = Array.from({ length: 40 }, () => codeOf(host, 'GET /', as('parallel')))
    expect(new Set(await Promise.all(codes))).toEqual(new Set([40_301]))
  })

  test('five failures throttle a user, even if the password is cached', async () => {
    freezeDate()
    expect(await codeOf(host, 'GET /', as('guessed'))).toBe(40_301)
    for (const guess of '12345')
      expect(await codeOf(host, 'GET /', { auth: `guessed:${guess}` })).toBe(40_101)
    expect(await codeOf(host, 'GET /', as('guessed'))).toBe(42_901)
    expect(await codeOf(host, 'GET /', as('admin'))).toBe(200)
  })

  test('a client that retries an outdated password throttles only itself', async () => {
    freezeDate()
    const retry = () => codeOf(host, 'GET /', { auth: 'rotated:outdated' })
    for (let count = 0; count < 6; count++) await retry()
    expect(await retry()).toBe(42_901)
    expect(await codeOf(host, 'GET /', as('rotated'))).toBe(40_301)
  })

  test('requests that wait for one login cannot exhaust the request limit', async () => {
    const head = (auth: string) => `GET / HTTP/1.1\r\nauthorization: Basic ${btoa(auth)}\r\n`
    const socket = connect(host.registry.port, '127.0.0.1')
    const waiting = `${head('a:b')}\r\n`.repeat(2048)
    socket.write(`${waiting}${head('admin:secret')}connection: close\r\n\r\n`)
    expect((await text(socket)).match(/HTTP\/1.1 \d+/g).at(-1)).toBe('HTTP/1.1 200')
  })

  test('a cached login ends as soon as its user is deleted', async () => {
    freezeDate()
    expect(await codeOf(hosts[1], 'GET /', as('revoked'))).toBe(40_301)
    const deletions = [{ name: 'revoked', mechanism: 1 }]
    await relay(admin, apis.alterUserScramCredentials, 0, { deletions, upsertions: [] })
    expect(await codeOf(hosts[1], 'GET /', as('revoked'))).toBe(40_101)
  })

  test('a login that times out is a warning, and succeeds when it is retried', async () => {
    const log = []
    const slow = await openHost(settings, log)
    onTestFinished(() => slow.kill())
    await start(slow)
    vi.spyOn(slow.inProcessRequests, 'handle').mockReturnValueOnce(new Promise(() => {}))
    expect((await call(slow, 'GET /', as('admin'))).json).toEqual({
      error_code: 50_001,
      message: 'Authentication is unavailable. Retry.',
    })
    expect(log.filter(phrase => phrase.startsWith('schema registry'))).toContain(
      'schema registry cannot reach a broker',
    )
    expect(log).not.toContain('schema registry request failed')
    expect(await codeOf(slow, 'GET /', as('admin'))).toBe(200)
  })

  test("mTLS uses the Kafka listener's current trust store and its mapping rules", async () => {
    const rules = { 'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/' }
    const secured = await openHost({ ...mutualTls, ...authorizer, ...rules })
    onTestFinished(() => secured.kill())
    await start(secured)
    const ca = authority.certificate
    const get = async issuer => {
      const { key, certificate: cert } = issueCertificate(issuer, { subject: 'alice' })
      return (await call(secured, 'GET /', { ca, key, cert })).json.message
    }
    const next = createCertificateAuthority()
    const closed = /alert|hang up|ECONNRESET|EPIPE/
    expect(await get(authority)).toMatch(/^User:alice /)
    await expect(get(next)).rejects.toThrow(closed)
    await expect(call(secured, 'GET /', { ca })).rejects.toThrow(closed)
    expect((await call(secured, 'GET /')).json.message).toMatch(/requires TLS/)

    const trustKey = 'listener.name.client.ssl.truststore.certificates'
    secured.registry.stores.applyDynamicConfig(new Map([[trustKey, next.certificate]]))
    await expect.poll(() => get(next), eventually).toMatch(/^User:alice /)
    await expect(get(authority)).rejects.toThrow(closed)
  })
})
