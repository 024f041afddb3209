import { createHmac, pbkdf2Sync } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import * as fc from 'fast-check'
import { afterAll, expect, test, vi } from 'vitest'
import { concatBytes } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import {
  DelegationTokens,
  oauthBearerExchange,
  plainExchange,
  SaslSession,
  scramExchange,
} from '@trimaran/protocol/sasl'
import { requestFrame } from '@trimaran/test-support/broker/client'
import { minimalRequest } from '@trimaran/test-support/broker/minimal-request'
import {
  scramClient,
  scramCredential,
  type ScramVariant,
} from '@trimaran/test-support/broker/scram-client'
import { TestCluster } from '@trimaran/test-support/broker/test-cluster'

const cluster = await TestCluster.start({ brokerCount: 2 })
afterAll(() => cluster.stop())
const { clock } = cluster
const [sha256, sha512] = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
const javaSalt = Buffer.from('1b2x8kq0zr5m7c3v9n4j6h2g1f')
const addUser = (
  user: string,
  mechanism: string,
  password: string,
  salt = javaSalt,
  iterations = 4096,
) =>
  cluster.controller.commit([
    {
      kind: 'scramCredential',
      user,
      mechanism,
      ...scramCredential(mechanism, password, salt, iterations),
    },
  ])
cluster.controller.commit([{ kind: 'scramDecoyKey', key: Uint8Array.of(1) }])
addUser('a,b=ü', sha256, 'x,y=z')
addUser('alice', sha256, 'word')
addUser('alice', sha512, 'word', Buffer.alloc(24, 200), 5000)
await clock.run(10)

let saltedCount = 0
const tokens = new DelegationTokens('key', async (algorithm, password, salt, iterations) => {
  saltedCount++
  return pbkdf2Sync(password, salt, iterations, algorithm === 'sha256' ? 32 : 64, algorithm)
})
const exchanges = {
  PLAIN: plainExchange(
    new Map([
      ['alice', 'word'],
      ['admin', 'a;b="c"'],
      ['empty', ''],
    ]),
  ),
  [sha256]: scramExchange(sha256, tokens),
  [sha512]: scramExchange(sha512, null),
  OAUTHBEARER: oauthBearerExchange(async token =>
    token === 'good' ? { user: 'alice', expiresAtMs: clock.wallMs() + 5000 } : { reason: 'bad' },
  ),
}
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString()

function connect({ sessionMaxMs = 0, brokerId = 1, mechanisms = exchanges } = {}) {
  const client = cluster.client(brokerId)
  const { connection } = client
  const reports: string[] = []
  const listener = {
    mechanisms: new Map(
      Object.entries(mechanisms).map(([name, first]) => [name, { first, sessionMaxMs }]),
    ),
    failureDelayMs: 100,
    receiveBytesMax: 524_288,
    report: (event, _connection, reason) => reports.push(reason ?? event),
  }
  Object.assign(connection, {
    principal: null,
    securityProtocol: 'SASL_PLAINTEXT',
    sasl: new SaslSession(listener, connection),
  })
  /** Advances the clock only if the response is delayed. */
  const awaitResponse = async <T>(response: Promise<T>): Promise<T> => {
    let isSettled = false
    void response.catch(() => {}).then(() => (isSettled = true))
    await clock.run(0)
    if (!isSettled) await clock.run(100)
    return response
  }
  const handshake = (mechanism: string, version = 1) =>
    awaitResponse(client.call(apis.saslHandshake, version, { mechanism }))
  const send = (message: string | Uint8Array, version = 2) =>
    awaitResponse(client.call(apis.saslAuthenticate, version, { authBytes: Buffer.from(message) }))
  const logIn = async (mechanism: string, message: string | Uint8Array, version = 2) => {
    await handshake(mechanism)
    return send(message, version)
  }
  const scram = async (
    mechanism: string,
    name: string,
    password: string,
    variant?: ScramVariant,
  ) => {
    const own = scramClient(mechanism, name, password, variant)
    const first = await logIn(mechanism, own.first)
    if (first.errorCode !== 0) return first
    const final = own.final(textOf(first.authBytes))
    return { ...(await send(final.message)), ...final, serverFirst: textOf(first.authBytes) }
  }
  const metadata = () => client.call(apis.metadata, 1, { topics: [] })
  const raw = (message: string) => awaitResponse(client.raw(Buffer.from(message))).then(concatBytes)
  return { client, connection, reports, handshake, send, logIn, scram, metadata, raw }
}

test('before authentication every API but ApiVersions and SaslHandshake closes the connection, and its body is not read', async () => {
  for (const api of Object.values(apis).filter(({ key }) => key !== 17 && key !== 18)) {
    const cutShort = Uint8Array.of(0, api.key, 0, 0, 0, 0, 0, 1)
    await expect(connect().client.raw(cutShort)).rejects.toThrow(
      /before authentication.*security.protocol=SASL_PLAINTEXT/,
    )
  }
  const { client } = connect()
  const versions = () => client.call(apis.apiVersions, 0, minimalRequest(apis.apiVersions))
  for (let count = 0; count < 4; count++) expect((await versions()).errorCode).toBe(0)
  await expect(versions()).rejects.toThrow('before authentication')
})

test('a connection without a principal and without SASL is served nothing', async () => {
  const client = cluster.client()
  client.connection.principal = null
  await expect(client.call(apis.metadata, 1, { topics: [] })).rejects.toThrow('not authenticated')
})

test('a listener without SASL rejects both requests with ILLEGAL_SASL_STATE', async () => {
  const client = cluster.client()
  expect((await client.call(apis.saslHandshake, 1, { mechanism: 'PLAIN' })).errorCode).toBe(34)
  expect(
    (await client.call(apis.saslAuthenticate, 1, { authBytes: Buffer.from('\0a\0b') })).errorCode,
  ).toBe(34)
})

test('an unknown mechanism gets a list of the enabled ones, and ends the connection', async () => {
  const { handshake, connection, metadata } = connect()
  expect(await handshake('GSSAPI')).toEqual({ errorCode: 33, mechanisms: Object.keys(exchanges) })
  expect(connection.sasl.hasFailed).toBe(true)
  await expect(metadata()).rejects.toThrow('during the SASL exchange')
})

test.each(['\0alice\0word', 'alice\0alice\0word'])('PLAIN accepts %j', async message => {
  const { logIn, connection, metadata, reports } = connect()
  expect(await logIn('PLAIN', message)).toMatchObject({ errorCode: 0, sessionLifetimeMs: 0 })
  expect([connection.principal, connection.isTokenSession, reports]).toEqual([
    'User:alice',
    false,
    ['authenticated'],
  ])
  expect((await metadata()).brokers).toHaveLength(2)
})

test.each([
  '\0alice\0wor',
  '\0mallory\0word',
  'admin\0alice\0word',
  '\0alice\0word\0',
  '\0empty\0',
  '\0ali\0ce\0word',
  '\0\0word',
  '',
])('PLAIN rejects %j after 100 ms, with the same text (CVE-2017-12610)', async message => {
  const { handshake, client, connection, reports } = connect()
  await handshake('PLAIN')
  let response
  void client
    .call(apis.saslAuthenticate, 1, { authBytes: Buffer.from(message) })
    .then(own => (response = own))
  await clock.run(99)
  expect(response).toBeUndefined()
  await clock.run(1)
  expect(response).toMatchObject({
    errorCode: 58,
    errorMessage: 'Authentication failed: Invalid username or password',
  })
  expect([connection.principal, connection.sasl.hasFailed]).toEqual([null, true])
  expect(reports.join()).not.toMatch(/mallory|\bword\b/)
})

test('after SaslHandshake v0 messages have no header, and a failure has no response', async () => {
  const plain = connect()
  await plain.handshake('PLAIN', 0)
  expect([...(await plain.raw('\0admin\0a;b="c"'))]).toEqual([0, 0, 0, 0])
  expect((await plain.metadata()).brokers).toHaveLength(2)
  const scram = connect()
  const own = scramClient(sha512, 'alice', 'word')
  await scram.handshake(sha512, 0)
  const { message, expected } = own.final(textOf((await scram.raw(own.first)).subarray(4)))
  expect(textOf(await scram.raw(message))).toBe(
    `\0\0\0${String.fromCharCode(expected.length)}${expected}`,
  )
  const wrong = connect()
  await wrong.handshake('PLAIN', 0)
  await expect(wrong.raw('\0admin\0other')).rejects.toThrow('authentication failed')
})

test.each<[string, string, string, string, ScramVariant]>([
  ['SHA-256', sha256, 'alice', 'word', {}],
  ['SHA-512', sha512, 'alice', 'word', {}],
  ['escaped names', sha256, 'a=2Cb=3Dü', 'x,y=z', {}],
  ['the own name as authzid', sha256, 'alice', 'word', { header: 'n,a=alice,' }],
  ['unknown extensions', sha256, 'alice', 'word', { extensions: ',x=y,tokenauth=false' }],
  [
    'the doubled nonce of librdkafka before 2.6.1',
    sha256,
    'alice',
    'word',
    { nonce: (whole, own) => own + whole },
  ],
])(
  'SCRAM accepts %s, and proves that it knows the keys',
  async (_name, mechanism, user, password, variant) => {
    const { scram, connection } = connect()
    const { authBytes, expected } = await scram(mechanism, user, password, variant)
    expect(textOf(authBytes)).toBe(expected)
    expect(connection.principal).toBe(user === 'alice' ? 'User:alice' : 'User:a,b=ü')
  },
)

test.each<[string, string, string, ScramVariant]>([
  ['a wrong password', 'alice', 'other', {}],
  ['an unknown user', 'mallory', 'word', {}],
  ["the client's nonce alone", 'alice', 'word', { nonce: (_whole, own) => own }],
  [
    'a nonce that only ends like ours (CVE-2024-56128)',
    'alice',
    'word',
    { nonce: whole => `x${whole}` },
  ],
  ['the binding of another header', 'alice', 'word', { binding: 'n,a=admin,' }],
  ['another user as authzid', 'alice', 'word', { header: 'n,a=admin,' }],
  ['channel binding', 'alice', 'word', { header: 'p=tls-unique,,' }],
  ['a proof of fewer iterations', 'alice', 'word', { iterations: 1 }],
  ['a name of 1 MiB', 'a'.repeat(2 ** 20), 'word', {}],
  ['a name of 8 KiB', 'a'.repeat(2 ** 13), 'word', {}],
  ["a user's password as that of a token", 'alice', 'word', { extensions: ',tokenauth=true' }],
])('SCRAM rejects %s', async (_name, user, password, variant) => {
  const { scram, connection } = connect()
  expect(await scram(sha256, user, password, variant)).toMatchObject({
    errorCode: 58,
    errorMessage: `Authentication failed during authentication due to invalid credentials with SASL mechanism ${sha256}`,
  })
  expect(connection.principal).toBeNull()
})

test('a recorded SCRAM exchange cannot be replayed', async () => {
  const { message } = await connect().scram(sha256, 'alice', 'word')
  const { logIn, send } = connect()
  await logIn(sha256, scramClient(sha256, 'alice', '').first)
  expect((await send(message)).errorCode).toBe(58)
})

test('an unknown user gets a salt of its own that is the same on every broker, and looks like a real one', async () => {
  const saltOf = async (mechanism: string, name: string, brokerId = 1) => {
    const { authBytes } = await connect({ brokerId }).logIn(mechanism, `n,,n=${name},r=x`)
    const [, salt, iterations] = /^r=x[0-9a-f]{48},s=(.*),i=(\d+)$/.exec(textOf(authBytes))
    return { salt: atob(salt), iterations }
  }
  const unknown = await saltOf(sha256, 'mallory')
  expect(unknown).toEqual({ salt: expect.stringMatching(/^[0-9a-z]{24,26}$/), iterations: '4096' })
  expect(await saltOf(sha256, 'mallory', 2)).toEqual(unknown)
  // Otherwise an attacker could test passwords against the salt.
  addUser('a,b=ü', sha256, 'changed')
  addUser('alice', sha256, 'changed')
  await clock.run(10)
  expect(await saltOf(sha256, 'mallory')).toEqual(unknown)
  addUser('alice', sha256, 'word')
  cluster.controller.commit([{ kind: 'scramDecoyKey', key: Uint8Array.of(2) }])
  await clock.run(10)
  expect(await saltOf(sha256, 'mallory')).not.toEqual(unknown)
  expect(await saltOf(sha256, 'trudy')).not.toEqual(await saltOf(sha256, 'mallory'))
  expect(await saltOf(sha512, 'mallory')).toMatchObject({
    salt: expect.stringMatching(/^[^]{24}$/),
    iterations: '5000',
  })
})

test('a user that is deleted during the exchange is rejected', async () => {
  addUser('gone', sha256, 'word')
  await clock.run(10)
  const { logIn, send } = connect()
  const own = scramClient(sha256, 'gone', 'word')
  const { authBytes } = await logIn(sha256, own.first)
  cluster.controller.commit([{ kind: 'removeScramCredential', user: 'gone', mechanism: sha256 }])
  await clock.run(10)
  expect((await send(own.final(textOf(authBytes)).message)).errorCode).toBe(58)
})

test('a revoked session rejects the requests that are still waiting for their turn', async () => {
  const { scram, connection, metadata } = connect()
  await scram(sha256, 'alice', 'word')
  expect(connection.sasl.credential).toEqual({ kind: 'scram', user: 'alice', mechanism: sha256 })
  connection.sasl.revoke()
  await expect(metadata()).rejects.toThrow(CloseConnection)
})

test('a credential that is revoked after its proof was verified is rejected', async () => {
  const accepted = { kind: 'accepted', principal: 'User:a', bytes: new Uint8Array() }
  const first = async () => ({ ...accepted, isOutdated: () => true })
  const { logIn, connection, reports } = connect({ mechanisms: { LATE: first } })
  expect((await logIn('LATE', 'proof')).errorCode).toBe(58)
  expect(connection.principal).toBeNull()
  expect(reports).toEqual(['LATE: the credential was revoked during the exchange'])
})

test('a delegation token authenticates as its owner until it expires, and costs one PBKDF2', async () => {
  const expiryTimestampMs = clock.wallMs() + 2010
  const times = { issueTimestampMs: 0, expiryTimestampMs, maxTimestampMs: expiryTimestampMs + 1000 }
  cluster.controller.commit([
    {
      kind: 'delegationToken',
      tokenId: 'id',
      owner: 'User:bob',
      requester: 'User:admin',
      renewers: [],
      ...times,
    },
  ])
  await clock.run(10)
  const hmacOf = (id: string) => createHmac('sha512', 'key').update(id).digest('base64')
  const asToken = { extensions: ',tokenauth=true' }
  const { scram, connection } = connect()
  expect(await scram(sha256, 'id', hmacOf('id'), asToken)).toMatchObject({
    errorCode: 0,
    sessionLifetimeMs: 2000,
  })
  expect([connection.principal, connection.isTokenSession]).toEqual(['User:bob', true])
  expect((await connect().scram(sha256, 'id', 'other', asToken)).errorCode).toBe(58)
  expect((await connect().scram(sha256, 'id', hmacOf('id'))).errorCode).toBe(58)
  expect((await connect().scram(sha256, 'invented', hmacOf('invented'), asToken)).errorCode).toBe(
    58,
  )
  expect((await connect().scram(sha512, 'id', hmacOf('id'), asToken)).errorCode).toBe(58)
  await clock.run(2000)
  expect((await connect().scram(sha256, 'id', hmacOf('id'), asToken)).errorCode).toBe(58)
  expect(saltedCount).toBe(1)
})

const bearer = (token: string, header = 'n,,', more = '') =>
  `${header}\x01auth=Bearer ${token}\x01${more}\x01`

test.each([
  bearer('good'),
  bearer('good', 'n,a=alice,', 'trace=1\x01'),
  bearer('good', 'n,"a=alice,'),
])('OAUTHBEARER accepts %j until the token expires', async message => {
  const { logIn, connection } = connect({ sessionMaxMs: 60_000 })
  expect(await logIn('OAUTHBEARER', message)).toMatchObject({
    errorCode: 0,
    sessionLifetimeMs: 5000,
  })
  expect(connection.principal).toBe('User:alice')
})

test('OAUTHBEARER reports a bad token in JSON, and fails whatever the client replies', async () => {
  const { logIn, send, connection, reports } = connect()
  const { errorCode, authBytes } = await logIn('OAUTHBEARER', bearer('bad'))
  expect([errorCode, textOf(authBytes), connection.principal]).toEqual([
    0,
    '{"status":"invalid_token"}',
    null,
  ])
  expect((await send(bearer('good'))).errorCode).toBe(58)
  expect(reports).toEqual(['OAUTHBEARER: bad'])
  expect((await connect().logIn('OAUTHBEARER', bearer('good', 'n,a=admin,'))).errorCode).toBe(58)
})

test.each([0, 2])(
  'after the end of its session a client of SaslAuthenticate v%s is closed (KAFKA-9241)',
  async version => {
    const { logIn, metadata, reports } = connect({ sessionMaxMs: 3000 })
    await logIn('PLAIN', '\0alice\0word', version)
    await clock.run(2999)
    await metadata()
    await clock.run(1)
    expect(await metadata().then(() => 'served', String)).toContain('session expired')
    expect(reports).toEqual(['authenticated', 'sessionEnded'])
  },
)

test('a session can be renewed, even after expiry, but at most once a second and only if it expires', async () => {
  const { logIn, handshake, send, metadata, reports } = connect({ sessionMaxMs: 3000 })
  await logIn('PLAIN', '\0alice\0word')
  await clock.run(4000)
  expect(await logIn('PLAIN', '\0alice\0word')).toMatchObject({
    errorCode: 0,
    sessionLifetimeMs: 3000,
  })
  expect([
    (await handshake('PLAIN')).errorCode,
    (await send('\0admin\0a;b="c"')).errorCode,
  ]).toEqual([34, 34])
  await clock.run(2999)
  await metadata()
  expect(reports).toEqual(['authenticated', 'reauthenticated'])
  const endless = connect()
  await endless.logIn('PLAIN', '\0alice\0word')
  expect((await endless.handshake('PLAIN')).errorCode).toBe(34)
  await endless.metadata()
})

test.each([
  ['PLAIN', '\0admin\0a;b="c"', 'Cannot change principals'],
  ['OAUTHBEARER', bearer('good'), 'during re-authentication'],
])(
  'a re-authentication with %s as %j fails, and the principal stays',
  async (mechanism, message, text) => {
    const { logIn, connection, metadata } = connect({ sessionMaxMs: 3000 })
    await logIn('PLAIN', '\0alice\0word')
    expect(await logIn(mechanism, message)).toMatchObject({
      errorCode: 58,
      errorMessage: expect.stringContaining(text),
    })
    expect([connection.principal, connection.sasl.hasFailed]).toEqual(['User:alice', true])
    await expect(metadata()).rejects.toThrow('during the SASL exchange')
  },
)

test('a Fetch in the middle of a re-authentication closes that connection (platformatic/kafka 204)', async () => {
  const { logIn, handshake, client, send } = connect({ sessionMaxMs: 3000 })
  await logIn('PLAIN', '\0alice\0word')
  await handshake('PLAIN')
  await expect(client.raw(requestFrame(apis.fetch, 4, minimalRequest(apis.fetch)))).rejects.toThrow(
    'during the SASL exchange',
  )
  await expect(send('\0alice\0word')).rejects.toThrow('during the SASL exchange')
})

test('fuzzed messages never authenticate, and cause nothing but a response', async () => {
  const pieces = [
    'n,,',
    'n=alice',
    ',r=x',
    'c=biws',
    ',p=',
    'AAAA',
    '=',
    ',',
    '\0',
    '\x01',
    'alice',
    'auth=Bearer x',
    ',tokenauth=true',
    '=2C',
  ]
  const message = fc.oneof(fc.string({ unit: fc.constantFrom(...pieces) }), fc.uint8Array())
  const firstSteps = fc.oneof(message, fc.constant('n,,n=alice,r=x'))
  const property = fc.property(
    fc.constantFrom(...Object.keys(exchanges)),
    firstSteps,
    message,
    async (mechanism, first, second) => {
      const { logIn, send, connection } = connect()
      const response = await logIn(mechanism, first)
      const { errorCode } = response.errorCode === 0 ? await send(second) : response
      expect([errorCode, connection.principal]).toEqual([58, null])
    },
  )
  await fc.assert(property, {
    seed: Number(process.env.SEED ?? 37),
    numRuns: Number(process.env.RUNS ?? 300),
  })
})

test('secrets are compared only through the hashing port, in constant time (CVE-2021-38153)', () => {
  const secret = String.raw`\b(?:password|expected|proof|signature|hmac|clientKey|storedKey|serverKey)\b`
  const comparison = new RegExp(
    String.raw`${secret} [!=]== (?!undefined|null)|[!=]== (?:\w+\.)*${secret}(?!\.length)|equalBytes`,
  )
  const files = globSync(
    `${import.meta.dirname}/../../{protocol/src/sasl/*,broker/src/admin/token-requests}.ts`,
  )
  expect(files.length).toBeGreaterThan(5)
  expect(files.filter(file => comparison.test(readFileSync(file, 'utf8')))).toEqual([])
  expect(
    ['password === expected', 'own !== keys.storedKey'].every(line => comparison.test(line)),
  ).toBe(true)
})

test('clients that log in together are verified over several event loop iterations', async () => {
  const mechanisms = { PLAIN: vi.fn<typeof exchanges.PLAIN>(exchanges.PLAIN) }
  const clients = Array.from({ length: 100 }, () => connect({ mechanisms }))
  for (const { handshake } of clients) await handshake('PLAIN')
  const request = { authBytes: Buffer.from('\0alice\0word') }
  const responses = clients.map(({ client }) => client.call(apis.saslAuthenticate, 2, request))
  clock.runIteration()
  await setImmediate()
  expect(mechanisms.PLAIN.mock.calls.length).toBeLessThanOrEqual(24)
  await clock.run(10)
  expect(await Promise.all(responses)).toMatchObject(Array(100).fill({ errorCode: 0 }))
})
