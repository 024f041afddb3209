import { createHmac, generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { readJvmTrustStore } from '@trimaran/security/jvm-trust-store'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { openTokenVerifier } from '../src/oauth/token-verifier.ts'
import { startMockProxy, useProxySettings } from '@trimaran/test-support/mock-proxy'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const directory = scratchDirectory()
const authority = createCertificateAuthority()
const { key, certificate: cert } = issueCertificate(authority, {
  subject: 'provider',
  hosts: ['127.0.0.1'],
})
const pairs = {
  ec: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  newer: generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  rsa: generateKeyPairSync('rsa', { modulusLength: 2048 }),
}
const keySet = (...kids: string[]) =>
  JSON.stringify({
    keys: kids.map(kid => ({ ...pairs[kid].publicKey.export({ format: 'jwk' }), kid })),
  })
const nowSeconds = Math.floor(new SimClock().wallMs() / 1000)
const claims = {
  sub: 'alice',
  iss: 'provider',
  aud: 'kafka',
  iat: nowSeconds,
  exp: nowSeconds + 9000,
}
const unsigned = (header: object, own: object = {}) =>
  [header, { ...claims, ...own }]
    .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')

function signed(own: object = {}, kid = 'ec', by = kid) {
  const start = unsigned({ alg: by === 'rsa' ? 'RS256' : 'ES256', kid }, own)
  const signature = sign('sha256', Buffer.from(start), {
    key: pairs[by].privateKey,
    dsaEncoding: 'ieee-p1363',
  })
  return `${start}.${signature.toString('base64url')}`
}

async function open(url: string, own: object = {}, tls = new Map(), jvmTrustStore?) {
  const clock = new SimClock()
  const log: unknown[] = []
  const keys = {
    key: 'the.url',
    url,
    refreshMs: 3_600_000,
    backoffMs: 100,
    backoffMaxMs: 10_000,
    tls,
    jvmTrustStore,
  }
  const config = {
    kind: 'signed',
    userClaim: 'sub',
    skewMs: 30_000,
    audiences: ['other', 'kafka'],
    issuer: 'provider',
    keys,
    ...own,
  }
  const { verify, problem, close } = await openTokenVerifier(
    config,
    clock,
    (_level, _phrase, fields) => log.push(fields),
  )
  onTestFinished(close)
  return { verify, problem, clock, log }
}

function fileWith(text: string): string {
  writeFileSync(join(directory, 'keys'), text)
  return pathToFileURL(join(directory, 'keys')).href
}

const trusting = new Map([['ssl.truststore.certificates', authority.certificate]])

async function startProvider() {
  const provider = { status: 200, body: keySet('ec'), requestCount: 0, url: '' }
  const server = createServer({ key, cert }, (_request, response) => {
    provider.requestCount++
    response.writeHead(provider.status, { location: '/elsewhere' }).end(provider.body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  provider.url = `https://127.0.0.1:${server.address().port}/keys`
  return provider
}

test('a signed token yields its user and expiry, within the allowed clock skew', async () => {
  const { verify } = await open(fileWith(keySet('ec', 'rsa')))
  for (const kid of ['ec', 'rsa'])
    expect(await verify(signed({}, kid))).toEqual({ user: 'alice', expiresAtMs: claims.exp * 1000 })
  expect(await verify(signed({ exp: nowSeconds - 20 }))).toMatchObject({ user: 'alice' })
  const byName = await open(fileWith(keySet('ec')), { userClaim: 'name' })
  expect(await byName.verify(signed({ name: 'bob' }))).toMatchObject({ user: 'bob' })
})

const jwk = (pair: string, own = {}) => ({ ...JSON.parse(keySet(pair)).keys[0], kid: 'ec', ...own })
const others = (length: number) => Array.from({ length }, () => jwk('newer'))

test.each([
  ['the key twice', [jwk('ec'), jwk('ec')], 'alice'],
  ['key_ops sign and verify', [jwk('ec', { key_ops: ['sign', 'verify'] })], 'alice'],
  ['key_ops without verify', [jwk('ec', { key_ops: ['deriveKey'] })], 'NO_MATCHING_KEY'],
  ['only other keys with that kid', others(2), 'SIGNATURE_VERIFICATION_FAILED'],
  ['eight keys with that kid', [...others(7), jwk('ec')], 'alice'],
  ['nine keys with that kid', [...others(8), jwk('ec')], 'MULTIPLE_MATCHING_KEYS'],
])('a key set with %s', async (_name, keys, expected) => {
  const { verify } = await open(fileWith(JSON.stringify({ keys })))
  const { user, reason } = await verify(signed())
  expect(user ?? reason).toContain(expected)
  expect(await verify(signed({ aud: 'shop' }))).not.toHaveProperty('user')
})

test('the JVM trust store verifies the provider, and is reported while it is missing', async () => {
  const path = join(directory, 'jvm-trust')
  const store = readJvmTrustStore(new Map([['javax.net.ssl.trustStore', path]]))
  const { verify, problem, clock } = await open((await startProvider()).url, {}, new Map(), store)
  await expect(verify(signed())).rejects.toThrow('cannot be read')
  expect(problem()).toMatch(/javax.net.ssl.trustStore: .* does not exist/)
  writeFileSync(path, authority.certificate)
  await clock.run(1000)
  expect((await verify(signed())).user).toBe('alice')
  expect(problem()).toBeNull()
})

const symmetric = unsigned({ alg: 'HS256', kid: 'rsa' })
const publicPem = pairs.rsa.publicKey.export({ type: 'spki', format: 'pem' })

test.each([
  ['alg none', `${unsigned({ alg: 'none' })}.`, 'ALG_NOT_ALLOWED'],
  [
    'HS256 with the public key',
    `${symmetric}.${createHmac('sha256', publicPem).update(symmetric).digest('base64url')}`,
    'ALG_NOT_ALLOWED',
  ],
  ["another key's signature", signed({}, 'ec', 'newer'), 'SIGNATURE_VERIFICATION_FAILED'],
  ['another audience', signed({ aud: 'shop' }), 'aud of the token is not as expected'],
  ['another issuer', signed({ iss: 'provider/' }), 'iss of the token is not as expected'],
  ['an end in the past', signed({ exp: nowSeconds - 31 }), 'has expired'],
  ['no end', signed({ exp: undefined }), 'exp of the token is missing'],
  ['no iat', signed({ iat: undefined }), 'iat of the token is missing'],
  ['no user', signed({ sub: undefined }), 'no user in the claim sub'],
  ['no form', 'a.b', 'is not valid'],
])('a token with %s is rejected', async (_name, token, reason) => {
  const { verify } = await open(fileWith(keySet('ec', 'rsa')))
  expect(await verify(token)).toEqual({ reason: expect.stringContaining(reason) })
})

test('without an expected audience, a token with any audience is rejected', async () => {
  const { verify } = await open(fileWith(keySet('ec')), { audiences: [] })
  expect((await verify(signed())).reason).toContain('sasl.oauthbearer.expected.audience')
  expect((await verify(signed({ aud: undefined }))).user).toBe('alice')
})

test('allow.unverified.audience accepts any audience, unless one is expected', async () => {
  const token = signed({ aud: 'unexpected' })
  const any = await open(fileWith(keySet('ec')), { audiences: [], allowsUnverifiedAudience: true })
  expect((await any.verify(token)).user).toBe('alice')
  const strict = await open(fileWith(keySet('ec')), { allowsUnverifiedAudience: true })
  expect(await strict.verify(token)).toEqual({ reason: expect.stringContaining('aud') })
})

test('a file that is not a key set prevents startup, and is not quoted', async () => {
  await expect(open(fileWith('root:secret:0'))).rejects.toThrow(
    /^the.url: the key set is not JSON; specify a readable/,
  )
})

test('unknown keys cause one request in 30 s, and that finds a new key', async () => {
  const provider = await startProvider()
  const { verify, clock } = await open(provider.url, {}, trusting)
  expect((await verify(signed())).user).toBe('alice')
  const invented = (at: number) => verify(`${unsigned({ alg: 'ES256', kid: `k${at}` })}.AAAA`)
  for (const verdict of await Promise.all(Array.from({ length: 1000 }, (_, at) => invented(at))))
    expect(verdict.reason).toContain('NO_MATCHING_KEY')
  await invented(-1)
  expect(provider.requestCount).toBe(2)
  provider.body = keySet('newer')
  await clock.run(30_000)
  expect((await verify(signed({}, 'newer'))).user).toBe('alice')
  expect((await verify(signed())).reason).toContain('NO_MATCHING_KEY')
})

test('while the provider is down, cached keys work, and other tokens are neither accepted nor rejected', async () => {
  const provider = await startProvider()
  const { verify, clock, log } = await open(provider.url, {}, trusting)
  await verify(signed())
  provider.status = 503
  await clock.run(3_600_000)
  await expect
    .poll(() => log)
    .toEqual([{ key: 'the.url', reason: expect.stringContaining('503'), hasKeys: true }])
  expect((await verify(signed())).user).toBe('alice')
  await expect(verify(signed({}, 'newer'))).rejects.toThrow('cannot be read')
  Object.assign(provider, { status: 200, body: keySet('newer') })
  await clock.run(1000)
  expect((await verify(signed({}, 'newer'))).user).toBe('alice')
})

test('keys with an expiry are not used beyond it while the provider is down', async () => {
  const provider = await startProvider()
  const timing = { refreshMs: 1000, expiryMs: 5000, backoffMs: 100, backoffMaxMs: 100 }
  const keys = { key: 'the.url', url: provider.url, tls: trusting, ...timing }
  const { verify, problem, clock, log } = await open('', { keys })
  await verify(signed())
  provider.status = 503
  clock.advance(4000)
  await expect.poll(() => log).toHaveLength(1)
  expect([(await verify(signed())).user, problem()]).toEqual(['alice', null])
  clock.advance(1000)
  await expect(verify(signed())).rejects.toThrow('cannot be read')
  expect(problem()).toContain('503')
  provider.status = 200
  clock.advance(100)
  expect([(await verify(signed())).user, problem()]).toEqual(['alice', null])
})

test.each([
  [{ status: 302 }, trusting, 'redirects are not followed'],
  [{ body: keySet('ec').padEnd(2 ** 20 + 1) }, trusting, 'larger than 1 MiB'],
  [{}, new Map(), 'certificate'],
])(
  'keys are not loaded from a redirect, an oversized response or an untrusted server (%#)',
  async (own, tls, reason) => {
    const provider = Object.assign(await startProvider(), own)
    const { verify, log } = await open(provider.url, {}, tls)
    await expect(verify(signed())).rejects.toThrow('cannot be read')
    expect(log).toMatchObject([{ reason: expect.stringContaining(reason) }])
    expect(provider.requestCount).toBeLessThan(2)
  },
)

test("keys are loaded through Java's proxy", async () => {
  const proxy = await startMockProxy({
    redirectToPort: Number(new URL((await startProvider()).url).port),
  })
  useProxySettings({
    KAFKA_OPTS: `-Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort=${proxy.port} -Dhttp.nonProxyHosts=`,
  })
  const { verify } = await open(`https://127.0.0.1:${await allocatePorts()}/keys`, {}, trusting)
  expect((await verify(signed())).user).toBe('alice')
})

test.each(['https', 'http'])('an %s provider that the proxy rejects is not used', async scheme => {
  useProxySettings({ ALL_PROXY: `127.0.0.1:${(await startMockProxy({ status: 403 })).port}` })
  const provider = await startProvider()
  const { verify, log } = await open(provider.url.replace('https', scheme), {}, trusting)
  await expect(verify(signed())).rejects.toThrow('cannot be read')
  const reason = expect.stringMatching(/set by ALL_PROXY.*add 127.0.0.1 to NO_PROXY/)
  expect([log, provider.requestCount]).toMatchObject([[{ reason }], 0])
})

test('where unsigned tokens are accepted, they need an expiry and the required scopes', async () => {
  const { verify } = await open('', {
    kind: 'unsigned',
    skewMs: 0,
    scopeClaim: 'scope',
    requiredScopes: ['a'],
  })
  const verdictOf = (own: object) =>
    verify(`${unsigned({ alg: 'none' }, { scope: ['a', 'b'], ...own })}.`)
  expect(await verdictOf({ exp: claims.exp + 0.5 })).toEqual({
    user: 'alice',
    expiresAtMs: claims.exp * 1000 + 500,
  })
  expect((await verdictOf({ scope: 'b' })).reason).toContain('is missing a scope')
  expect((await verdictOf({ exp: nowSeconds - 1 })).reason).toContain('expired')
  expect((await verify(signed({ scope: 'a' }))).reason).toContain('not valid')
})

test.each([
  [500, [500, 1000, 2000]],
  [30, [100, 100, 120]],
])(
  'with a backoff of %d ms, failed key loads are retried after %j ms',
  async (backoffMs, expected) => {
    const path = join(directory, 'backoff.json')
    writeFileSync(path, keySet('ec'))
    const url = pathToFileURL(path).href
    const keys = { url, refreshMs: 5000, backoffMs, backoffMaxMs: 10_000, tls: new Map() }
    const { clock } = await open(url, { keys })
    const wakeAt = clock.wakeAt.bind(clock)
    writeFileSync(path, 'invalid')
    for (const expectedMs of expected) {
      const { promise: delayMs, resolve } = Promise.withResolvers()
      clock.wakeAt = (atMs, wake) => {
        resolve(atMs - clock.nowMs)
        return wakeAt(atMs, wake)
      }
      clock.advance(5000)
      expect(await delayMs).toBe(expectedMs)
    }
  },
)
