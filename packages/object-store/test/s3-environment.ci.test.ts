/** Proxies and credential sources. Every endpoint is a mock on a loopback port. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import http from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { startMockProxy, useUnresolvableHost } from '@trimaran/test-support/mock-proxy'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { issueCertificate } from '../../security/src/test-certificates.ts'
import { openObjectStore } from '../src/open-store.ts'
import { S3Bucket } from '../src/s3/s3-bucket.ts'
import { classifyFailure } from '../src/s3/s3-failures.ts'
import { credentials, MockS3, sendError } from '@trimaran/test-support/object-store/mock-s3'

const scratch = scratchDirectory()
const { key, certificate } = issueCertificate(undefined, { subject: 's3', hosts: ['127.0.0.1'] })
const get = { kind: 'get', key: 'a' }

beforeEach(() => {
  for (const name of Object.keys(process.env))
    if (/^AWS_|_proxy$|^KAFKA_OPTS$|^JAVA_TOOL_OPTIONS$/i.test(name)) vi.stubEnv(name, undefined)
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true')
  vi.stubEnv('AWS_CONFIG_FILE', join(scratch, 'none'))
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(scratch, 'none'))
})
afterEach(() => vi.unstubAllEnvs())

async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  return `127.0.0.1:${server.address().port}`
}

async function startS3(scheme, overrides) {
  const mock = await new MockS3().listen(scheme === 'https' && { key, cert: certificate })
  onTestFinished(() => mock.close())
  const config = {
    kind: 's3',
    bucket: 'tiered',
    prefix: '',
    region: 'us-east-1',
    endpoint: mock.endpoint,
    isPathStyle: true,
    credentials,
    verifiesCertificate: false,
    storageClass: null,
    timeoutMs: 25_000,
    attemptTimeoutMs: 20_000,
    ...overrides,
  }
  const bucket = new S3Bucket(config)
  const execute = call =>
    bucket
      .execute(call, new AbortController().signal)
      .catch(error => classifyFailure(error, config))
  return { mock, config, execute }
}

async function startProxy(scheme, password = 'SECRET%40') {
  const isAllowed = ({ headers }) =>
    headers['proxy-authorization'] === `Basic ${btoa('me:SECRET@')}`
  const methods = []
  const server = http.createServer((request, response) => {
    const { url, method, headers } = request
    methods.push(method)
    if (!isAllowed(request)) return response.writeHead(407).end('<html>Log in<br></html>')
    const relay = upstream =>
      upstream.pipe(response.writeHead(upstream.statusCode, upstream.headers))
    return request.pipe(http.request(url, { method, headers, agent: false }, relay))
  })
  server.on('connect', (request, socket) => {
    methods.push('CONNECT')
    if (!isAllowed(request)) return socket.end('HTTP/1.1 407 Denied\r\n\r\n')
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    return pipeline(socket, connect(request.url.split(':')[1], '127.0.0.1'), socket, () => {})
  })
  vi.stubEnv(`${scheme.toUpperCase()}_PROXY`, `http://me:${password}@${await listen(server)}`)
  return { server, methods }
}

describe.each(['http', 'https'])('an %s endpoint', scheme => {
  test('is reached through the proxy', async () => {
    const { methods } = await startProxy(scheme)
    const { execute, mock } = await startS3(scheme)
    await execute({ kind: 'put', key: 'a', bytes: Buffer.from('value') })
    expect(String((await execute(get)).bytes)).toBe('value')
    expect(methods).toEqual(scheme === 'http' ? ['GET', 'PUT', 'GET'] : ['CONNECT'])
    expect(mock.requests).toHaveLength(3)
  })

  test('is reached directly if NO_PROXY lists it, and gets no proxy password', async () => {
    const { methods } = await startProxy(scheme)
    vi.stubEnv('NO_PROXY', '127.0.0.1')
    const { execute, mock } = await startS3(scheme)
    expect([await execute(get), methods]).toEqual([null, []])
    expect(mock.requests[0].headers).not.toHaveProperty('proxy-authorization')
  })

  test('is not blamed for errors of the proxy', async () => {
    const { server } = await startProxy(scheme, 'SECRET-wrong')
    const failure = async () => (await (await startS3(scheme)).execute(get)).message
    const messages = [await failure()]
    server.close()
    messages.push(await failure())
    vi.stubEnv(`${scheme}_proxy`, 'socks5://me:SECRET@127.0.0.1')
    messages.push(await failure())
    expect(messages).toEqual(
      [/407.*password/, /proxy 127.*ECONNREFUSED/, /_proxy must be/i].map(each =>
        expect.stringMatching(each),
      ),
    )
    expect(messages.join()).not.toContain('SECRET')
  })
})

describe.each(['http', 'https'])('with only Java proxy properties, an %s endpoint', scheme => {
  const useJavaProxy = ({ port }) =>
    vi.stubEnv(
      'KAFKA_OPTS',
      `-D${scheme}.proxyHost=127.0.0.1 -D${scheme}.proxyPort=${port} -Dhttp.nonProxyHosts=`,
    )

  test('is reached through the proxy', async () => {
    const { mock, config } = await startS3(scheme)
    const proxy = await startMockProxy({ redirectToPort: Number(new URL(mock.endpoint).port) })
    useJavaProxy(proxy)
    const host = scheme === 'http' ? useUnresolvableHost() : '127.0.0.1'
    const endpoint = `${scheme}://${host}:${await allocatePorts()}`
    const bucket = new S3Bucket({ ...config, endpoint })
    const execute = call => bucket.execute(call, new AbortController().signal)
    await execute({ kind: 'put', key: 'a', bytes: Buffer.from('value') })
    expect(String((await execute(get)).bytes)).toBe('value')
  })

  // A proxy that cannot resolve a Compose service name responds with 503.
  test.each([403, 503])('is not reached directly if the proxy responds with %i', async status => {
    useJavaProxy(await startMockProxy({ status }))
    const { execute, mock } = await startS3(scheme)
    expect((await execute(get)).message).toMatch(/proxyHost.*add 127.0.0.1 to http.nonProxyHosts/)
    expect(mock.requests).toEqual([])
  })
})

test('the certificate is verified inside a tunnel', async () => {
  await startProxy('https')
  const { execute } = await startS3('https', { verifiesCertificate: true })
  expect((await execute(get)).message).toContain('NODE_EXTRA_CA_CERTS')
})

test('a proxy that does not respond to CONNECT times out', async () => {
  vi.stubEnv('HTTPS_PROXY', await listen(http.createServer().on('connect', () => {})))
  const { execute } = await startS3('https', { attemptTimeoutMs: 100 })
  expect((await execute(get)).message).toMatch(/proxy 127.*timeout/)
})

const startSts = (status, body) => serveSts((_, response) => response.writeHead(status).end(body))

async function serveSts(respond) {
  const address = await listen(http.createServer(respond))
  writeFileSync(join(scratch, 'token'), 'SECRET-token')
  vi.stubEnv('AWS_ENDPOINT_URL_STS', `http://${address}`)
  vi.stubEnv('AWS_ROLE_ARN', 'arn:aws:iam::123456789012:role/broker')
  vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', join(scratch, 'token'))
}

test.each([
  [403, 'AccessDenied', 'denied', 'trust policy'],
  [400, 'InvalidIdentityToken', 'denied', 'OIDC provider'],
  [400, 'ExpiredTokenException', 'denied', 'renew the web identity token'],
  [500, 'InternalFailure', 'unavailable', 'network path to STS'],
])('%i %s from STS is reported as %s', async (status, code, reason, hint) => {
  const error = `<Error><Code>${code}</Code><Message>SECRET</Message></Error>`
  await startSts(status, `<ErrorResponse>${error}</ErrorResponse>`)
  const failure = await (await startS3('http', { credentials: null })).execute(get)
  expect(failure.message).toMatch(new RegExp(`${code}.*STS.*${hint}`))
  expect(failure.reason).toBe(reason)
  expect(failure.message).not.toContain('SECRET')
})

test('a missing web identity token file is named', async () => {
  await startSts(500, '')
  vi.stubEnv('AWS_WEB_IDENTITY_TOKEN_FILE', join(scratch, 'none'))
  const failure = await (await startS3('http', { credentials: null })).execute(get)
  expect(failure.message).toMatch(/ENOENT.*AWS_WEB_IDENTITY_TOKEN_FILE/)
})

test('the provider class excludes other credentials, and STS is reached through the proxy', async () => {
  const action = 'AssumeRoleWithWebIdentity'
  const issued = '<AccessKeyId>role</AccessKeyId><SecretAccessKey>x</SecretAccessKey>'
  await startSts(
    200,
    `<${action}Response><${action}Result><Credentials>${issued}</Credentials></${action}Result></${action}Response>`,
  )
  const { methods } = await startProxy('http')
  writeFileSync(join(scratch, 'file'), '[default]\naws_access_key_id=file\naws_secret_access_key=x')
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(scratch, 'file'))
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'environment')
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'x')
  const { config, mock } = await startS3('http', { credentials: null })
  const getWith = credentialSource => {
    const store = openObjectStore({ ...config, credentialSource })
    return store.get('a').finally(() => store.close())
  }
  await getWith('WebIdentityTokenFile')
  expect(mock.requests[0].headers.authorization).toContain('Credential=role/')
  expect(methods[0]).toBe('POST')
  await expect(getWith('Container')).rejects.toThrow('loaded by ContainerCredentialsProvider')
})

describe('a role session', () => {
  async function openWithSession() {
    const sts = { state: 'up', sessionCount: 0 }
    await serveSts((_, response) => {
      if (sts.state === 'down')
        response
          .writeHead(503)
          .end('<ErrorResponse><Error><Code>Down</Code></Error></ErrorResponse>')
      if (sts.state !== 'up') return
      const action = 'AssumeRoleWithWebIdentity'
      const expiration = new Date(Date.now() + 3_600_000).toISOString()
      const issued = `<AccessKeyId>session${++sts.sessionCount}</AccessKeyId><SecretAccessKey>x</SecretAccessKey><Expiration>${expiration}</Expiration>`
      const body = `<${action}Response><${action}Result><Credentials>${issued}</Credentials></${action}Result></${action}Response>`
      // Longer than the backoffs of a call, which must therefore wait for the new session.
      setTimeout(() => response.end(body), sts.sessionCount > 1 ? 600 : 0)
    })
    const { config, mock } = await startS3('http', { credentials: null })
    const store = openObjectStore(config)
    onTestFinished(() => store.close())
    await store.get('a')
    const sessionInUse = () =>
      /Credential=(\w+)/.exec(mock.requests.at(-1).headers.authorization)[1]
    return { sts, mock, store, sessionInUse }
  }

  test.each(['down', 'unresponsive'])(
    'stays in use after a denial while STS is %s',
    async state => {
      const { sts, mock, store, sessionInUse } = await openWithSession()
      sts.state = state
      mock.faults = [response => sendError(response, 403, 'AccessDenied')]
      await expect(store.get('a')).rejects.toThrow('AccessDenied')
      expect([await store.get('a'), sessionInUse()]).toEqual([null, 'session1'])
    },
  )

  test('is replaced within a call if the store rejects it, or the error names STS', async () => {
    const { sts, mock, store, sessionInUse } = await openWithSession()
    const reject = session => (response, serve) =>
      sessionInUse() === session ? sendError(response, 400, 'InvalidToken') : serve()
    mock.faults = Array(20).fill(reject('session1'))
    expect([await store.get('a'), sessionInUse()]).toEqual([null, 'session2'])
    sts.state = 'down'
    mock.faults = Array(500).fill(reject('session2'))
    await expect
      .poll(() => store.get('a').catch(error => error.message), { timeout: 10_000 })
      .toMatch(/InvalidToken.*no credentials could be loaded.*STS, HTTP 503/)
  })
})
