import { createHook } from 'node:async_hooks'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import * as fc from 'fast-check'
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  startMockProxy,
  useProxySettings,
  useUnresolvableHost,
} from '@trimaran/test-support/mock-proxy'
import { clientSecurityOf } from '../src/index.ts'
import { SaslFailure } from '../src/sasl/mechanism.ts'
import { oauthBearer } from '../src/sasl/oauth-bearer.ts'
import { parseChallenge, scram } from '../src/sasl/scram.ts'

const directory = mkdtempSync(join(tmpdir(), 'trimaran-sasl-'))
afterAll(() => rmSync(directory, { recursive: true }))
function saved(name: string, content: string): string {
  writeFileSync(join(directory, name), content)
  return join(directory, name)
}
const jaas = (module: string, options: string) =>
  `org.apache.kafka.common.security.${module}LoginModule required ${options};`
const sasl = (mechanism: string, others: Record<string, string> = {}) => ({
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': mechanism,
  ...others,
})

/** Plays the broker's replies, and returns what the client has sent. */
async function play(mechanism, ...replies: string[]): Promise<string[]> {
  const sent: string[] = []
  await mechanism(async (message: string) => replies[sent.push(message) - 1] ?? '')
  return sent
}

describe('SCRAM', () => {
  // The exchange of RFC 7677, section 3.
  const login = { mechanism: 'SCRAM-SHA-256', username: 'user', password: 'pencil' } as const
  const own = 'rOprNGfwEbeRWgbNEkqO'
  const nonce = `${own}%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0`
  const challenge = `r=${nonce},s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096`
  const signature = 'v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4='

  test('computes the RFC 7677 proof, with one asynchronous PBKDF2 for all connections', async () => {
    const jobs: string[] = []
    const hook = createHook({ init: (_, type) => void jobs.push(type) }).enable()
    const user = { ...login }
    const logIn = () => play(scram(user, own), challenge, signature)
    const exchanges = [...(await Promise.all([logIn(), logIn()])), await logIn()]
    hook.disable()
    for (const sent of exchanges) {
      expect(sent).toEqual([
        `n,,n=user,r=${own}`,
        `c=biws,r=${nonce},p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=`,
      ])
    }
    expect(jobs.filter(type => type === 'PBKDF2REQUEST')).toHaveLength(1)
  })

  test.each([
    [challenge, signature.replace('6', '7'), 'may be an impostor'],
    [challenge, '', 'may be an impostor'],
    [challenge, 'e=invalid-proof', 'invalid-proof'],
    [challenge.replace('4096', '1'), signature, 'requested 1 iterations'],
    [challenge.replace('4096', '2000000000'), signature, 'iterations'],
    [challenge.replace('r=r', 'r=x'), signature, 'nonce'],
    [`m=x,${challenge}`, signature, 'not a SCRAM message'],
  ])('rejects the server messages %s and %s', async (first, final, why) => {
    await expect(play(scram(login, own), first, final)).rejects.toThrow(why)
  })

  test('escapes a name, and marks a delegation token', async () => {
    const user = { ...login, username: 'a=b,c', isDelegationToken: true }
    const send = vi.fn<(text: string) => Promise<string>>(async () => '')
    await expect(scram(user, own)(send)).rejects.toThrow('not a SCRAM message')
    expect(send).toHaveBeenCalledWith(`n,,n=a=3Db=2Cc,r=${own},tokenauth=true`)
  })

  test('any server-first-message is a valid challenge or a SASL failure', async () => {
    const piece = fc.oneof(
      fc.string(),
      fc.constantFrom(`r=${nonce}`, `r=${own}`, ',s=QQ==', ',i=4096', '0', ','),
    )
    const property = fc.property(fc.array(piece, { maxLength: 5 }), pieces => {
      try {
        const found = parseChallenge(pieces.join(''), own)
        return found.nonce.startsWith(own) && found.nonce !== own && found.iterations >= 4096
      } catch (error) {
        return error instanceof SaslFailure
      }
    })
    await expect(fc.assert(property, { seed: 37, numRuns: 2000 })).resolves.toBeUndefined()
  })
})

describe('OAUTHBEARER', () => {
  const bearerOf = async (others: Record<string, string>) =>
    (await clientSecurityOf(sasl('OAUTHBEARER', others))).sasl
  const firstMessage = async login => (await play(await oauthBearer(login)))[0]
  const urlKey = 'sasl.oauthbearer.token.endpoint.url'
  const secret = jaas(
    'oauthbearer.OAuthBearer',
    'clientId="app" clientSecret="marked+word" scope="a b" extension_pool="7"',
  )

  async function provider(reply: (count: number) => [number, object], tls?: object) {
    const requests: string[] = []
    const serve: RequestListener = async (request, response) => {
      const count = requests.push(
        `${atob(request.headers.authorization.slice(6))} ${await text(request)}`,
      )
      const [status, body] = reply(count)
      response.writeHead(status, { location: '/elsewhere' }).end(JSON.stringify(body))
    }
    const server = tls === undefined ? createServer(serve) : createHttpsServer(tls, serve)
    await new Promise<void>(settle => server.listen(0, '127.0.0.1', settle))
    onTestFinished(() => void server.close())
    const { port } = server.address() as AddressInfo
    return { url: `${tls ? 'https' : 'http'}://127.0.0.1:${port}/token`, requests }
  }

  test('all connections share one token, which is refreshed in time and survives a provider outage', async () => {
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const { url, requests } = await provider(count =>
      count <= 2 ? [200, { access_token: `t${count}`, expires_in: 100 }] : [401, {}],
    )
    const login = await bearerOf({ [urlKey]: url, 'sasl.jaas.config': secret })
    const after = (seconds: number) => (vi.advanceTimersByTime(seconds * 1000), firstMessage(login))
    const first = 'n,,\u0001auth=Bearer t1\u0001pool=7\u0001\u0001'
    expect([...(await Promise.all([after(0), after(0)])), await after(60)]).toEqual([
      first,
      first,
      first,
    ])
    expect(requests).toEqual(['app:marked+word grant_type=client_credentials&scope=a+b'])
    expect([await after(19), await after(90)]).toEqual(Array(2).fill(first.replace('t1', 't2')))
    await expect(after(11)).rejects.toThrow('rejected the token request (HTTP 401)')
  })

  test('a valid token stays in use while its refresh hangs, and is then replaced', async () => {
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const slow = Promise.withResolvers()
    const supply = vi
      .fn<() => unknown>()
      .mockResolvedValueOnce('old')
      .mockReturnValueOnce(slow.promise)
    const login = { mechanism: 'OAUTHBEARER', token: supply }
    await firstMessage(login)
    vi.advanceTimersByTime(50_000)
    expect(await firstMessage(login)).toContain('Bearer old')
    slow.resolve('new')
    expect(await firstMessage(login)).toContain('Bearer new')
    expect(supply).toHaveBeenCalledTimes(2)
  })

  test('while a token file is being rewritten, its last token is used until it expires', async () => {
    vi.useFakeTimers({ toFake: ['Date'] })
    onTestFinished(() => void vi.useRealTimers())
    const claims = Buffer.from(JSON.stringify({ exp: Date.now() / 1000 + 100 })).toString(
      'base64url',
    )
    const login = await bearerOf({ [urlKey]: `file://${saved('rewritten', `a.${claims}.c`)}` })
    const first = await firstMessage(login)
    saved('rewritten', '')
    vi.advanceTimersByTime(99_000)
    expect(await firstMessage(login)).toBe(first)
    vi.advanceTimersByTime(2000)
    await expect(firstMessage(login)).rejects.toThrow('must contain only an access token')
  })

  test('the token request uses the proxy, and has a User-Agent', async () => {
    const { url } = await provider(() => [200, { access_token: 't' }])
    const proxy = await startMockProxy({ redirectToPort: Number(new URL(url).port) })
    useProxySettings({ http_proxy: `127.0.0.1:${proxy.port}` })
    const closedUrl = `http://${useUnresolvableHost()}/token`
    const login = await bearerOf({ [urlKey]: closedUrl, 'sasl.jaas.config': secret })
    expect(await firstMessage(login)).toContain('Bearer t')
    expect(proxy.requests[0].headers['user-agent']).toMatch(/^trimaran\//)
  })

  test('a token request that the proxy rejects is not sent directly', async () => {
    const { url, requests } = await provider(() => [200, { access_token: 't' }])
    useProxySettings({ HTTP_PROXY: `127.0.0.1:${(await startMockProxy({ status: 403 })).port}` })
    const login = await bearerOf({ [urlKey]: url, 'sasl.jaas.config': secret })
    await expect(firstMessage(login)).rejects.toThrow(/set by HTTP_PROXY.*127.0.0.1 to NO_PROXY/)
    expect(requests).toEqual([])
  })

  test("the provider's certificate is verified, and librdkafka's keys are read", async () => {
    const authority = createCertificateAuthority()
    const { key, certificate } = issueCertificate(authority, { subject: 'a', hosts: ['127.0.0.1'] })
    const { url, requests } = await provider(() => [200, { access_token: 't' }], {
      key,
      cert: certificate,
    })
    const keys = {
      [urlKey]: url,
      'sasl.oauthbearer.client.id': 'a',
      'sasl.oauthbearer.client.secret': 'b',
    }
    await expect(firstMessage(await bearerOf(keys))).rejects.toThrow(
      /Cannot get a token from \S+ \(unable to verify/,
    )
    const trusting = await bearerOf({ ...keys, 'https.ca.pem': authority.certificate })
    expect(await firstMessage(trusting)).toContain('Bearer t')
    expect(requests).toEqual(['a:b grant_type=client_credentials'])
  })

  test.each([
    [
      400,
      { error: 'invalid_client', error_description: 'marked+word' },
      /HTTP 400, invalid_client\)\. Check/,
    ],
    [302, {}, /HTTP 302/],
    [200, { id_token: 'marked+word' }, /has no access_token/],
  ])('a response with status %d is not retried', async (status, body, line) => {
    const { url, requests } = await provider(() => [status, body])
    const login = await bearerOf({ [urlKey]: `${url}?marked+word`, 'sasl.jaas.config': secret })
    const { message } = await oauthBearer(login).catch(error => error)
    expect([message, requests.length]).toEqual([expect.stringMatching(line), 1])
    expect(message).not.toContain('marked')
  })

  test('a token file is read on each authentication, and a rejection is acknowledged and reported', async () => {
    const login = await bearerOf({ [urlKey]: `file://${saved('token', 'a.b.c\n')}` })
    expect(await firstMessage(login)).toContain('Bearer a.b.c\u0001')
    saved('token', 'd.e.f')
    const send = vi.fn<(text: string) => Promise<string>>(async () => '{"status":"invalid_token"}')
    await expect((await oauthBearer(login))(send)).rejects.toThrow('invalid_token')
    expect(send.mock.calls.flat()).toEqual([expect.stringContaining('d.e.f'), '\u0001'])
  })

  test.each([
    {
      'sasl.jaas.config': jaas(
        'oauthbearer.OAuthBearer',
        'unsecuredLoginStringClaim_sub="ann" unsecuredLoginListClaim_scope="|a|b" unsecuredLoginLifetimeSeconds="60"',
      ),
    },
    { 'sasl.oauthbearer.config': 'principal=ann scope=a,b lifeSeconds=60' },
  ])('an unsecured token has the claims of %j', async keys => {
    const [header, claims] = /Bearer (.*)\./
      .exec(await firstMessage(await bearerOf(keys)))[1]
      .split('.')
      .map(part => JSON.parse(Buffer.from(part, 'base64url').toString()))
    expect([header, claims]).toEqual([
      { alg: 'none' },
      { sub: 'ann', scope: ['a', 'b'], iat: claims.iat, exp: claims.iat + 60 },
    ])
  })
})

describe('client properties', () => {
  const login = { mechanism: 'SCRAM-SHA-512', username: 'ann', password: 'a;b="c",d' }
  const module = jaas('scram.Scram', String.raw`username="ann" password="a;b=\"c\",d"`)

  test('Java properties, librdkafka properties and the JAAS file in KAFKA_OPTS are equivalent', async () => {
    const file = saved(
      'jaas.conf',
      `KafkaServer { ${jaas('plain.Plain', '')} };\nKafkaClient { ${module} };`,
    )
    const KAFKA_OPTS = `-Xmx1g -Djava.security.auth.login.config=${file} -Da=b`
    const librdkafka = {
      'security.protocol': 'sasl_plaintext',
      'sasl.mechanisms': login.mechanism,
      'sasl.username': 'ann',
      'sasl.password': login.password,
    }
    const missing = { KAFKA_OPTS: '-Djava.security.auth.login.config=/missing' }
    expect([
      await clientSecurityOf(sasl(login.mechanism, { 'sasl.jaas.config': module }), missing),
      await clientSecurityOf(librdkafka, missing),
      await clientSecurityOf(sasl(login.mechanism), { KAFKA_OPTS }),
    ]).toEqual(Array(3).fill({ sasl: login }))
  })

  test("references in a JAAS file's client section use the client's providers", async () => {
    const server = jaas('plain.Plain', 'user_a="${other:X}"')
    const client = jaas('scram.Scram', 'username="ann" password="${env:SECRET}"')
    const file = saved('providers.conf', `KafkaServer { ${server} }; KafkaClient { ${client} };`)
    const KAFKA_OPTS = `-Djava.security.auth.login.config=${file}`
    const environment = { KAFKA_OPTS, SECRET: login.password }
    const properties = sasl(login.mechanism, {
      'config.providers': 'env',
      'config.providers.env.class': 'org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    })
    expect(await clientSecurityOf(properties, environment)).toEqual({ sasl: login })
    await expect(clientSecurityOf(sasl(login.mechanism), environment)).rejects.toThrow('not list')
  })

  test('Java and librdkafka keys load the same certificates from files and inline PEM', async () => {
    const { certificate: ca, ...authority } = createCertificateAuthority()
    const { key, certificate } = issueCertificate(
      { ...authority, certificate: ca },
      { subject: 'ann' },
    )
    const of = (keys: object, environment = {}) =>
      clientSecurityOf({ 'security.protocol': 'SSL', ...keys }, environment)
    const own = { 'ssl.keystore.location': saved('ann.pem', key + certificate) }
    const java = await of({ ...own, 'ssl.truststore.location': saved('ca.crt', ca) })
    expect(java.tls).toMatchObject({
      verifies: 'hostName',
      context: { ca: [ca], cert: certificate },
    })
    expect([
      await of({ 'ssl.ca.pem': ca, 'ssl.certificate.pem': certificate, 'ssl.key.pem': key }),
      await of({
        'ssl.ca.location': saved('ca.crt', ca),
        'ssl.certificate.location': saved('c', certificate),
        'ssl.key.location': saved('k', key),
      }),
      await of(own, { KAFKA_OPTS: `-Djavax.net.ssl.trustStore=${saved('ca.crt', ca)}` }),
    ]).toEqual([java, java, java])
    expect((await of({ 'ssl.endpoint.identification.algorithm': '' })).tls.verifies).toBe(
      'authority',
    )
    expect((await of({ 'enable.ssl.certificate.verification': 'false' })).tls.verifies).toBe(
      'nothing',
    )
  })

  test.each([
    [{ 'security.protocol': 'TLS' }, 'security.protocol: "TLS" is not one of PLAINTEXT, SSL'],
    [{ 'security.protocol': 'SASL_PLAINTEXT' }, 'sasl.mechanism: it is not set'],
    [sasl('GSSAPI'), 'use one of PLAIN, SCRAM-SHA-256'],
    [sasl('PLAIN', { 'sasl.password': 'marked' }), 'PLAIN requires a username and a password'],
    [
      sasl('PLAIN', { 'sasl.jaas.config': jaas('plain.Plain', 'password="a" marked') }),
      'sasl.jaas.config: JAAS syntax error',
    ],
    [sasl('PLAIN', { 'sasl.jaas.config': 'marked required;' }), 'custom Java class'],
    [
      sasl('PLAIN', {
        'sasl.jaas.config': jaas('plain.Plain', 'username=a password=marked tokenauth=true'),
      }),
      'needs sasl.mechanism=SCRAM',
    ],
    [
      sasl('OAUTHBEARER', { 'sasl.login.callback.handler.class': 'com.example.Handler' }),
      'com.example.Handler is a custom Java class',
    ],
    [sasl('OAUTHBEARER'), 'token.endpoint.url: it is required'],
    [sasl('OAUTHBEARER', { 'sasl.oauthbearer.token.endpoint.url': 'marked' }), 'must be a URL'],
    [sasl('OAUTHBEARER', { 'sasl.oauthbearer.extensions': 'auth=marked' }), 'extension "auth"'],
    [sasl('OAUTHBEARER', { 'sasl.oauthbearer.assertion.file': 'a' }), 'not supported'],
    [
      { 'security.protocol': 'SSL', 'ssl.ca.location': '/missing' },
      'ssl.ca.location: /missing cannot be read',
    ],
    [{ 'security.protocol': 'SSL', 'ssl.key.location': '-----BEGIN marked' }, 'not inline PEM'],
    [{ 'security.protocol': 'SSL', 'ssl.crl.location': 'a' }, 'ssl.crl.location'],
  ])('%j is rejected without quoting a secret', async (properties, line) => {
    const error = await clientSecurityOf(properties).catch(thrown => thrown)
    expect(error).toMatchObject({
      problem: { kind: 'badOption' },
      message: expect.stringContaining(line),
    })
    expect(error.message).not.toContain('marked')
  })
})
