import { once } from 'node:events'
import { readFileSync, statSync, writeFileSync } from 'node:fs'
import { request } from 'node:http'
import { connect } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { loadHttpAccess, writeLocalToken } from '../src/http/http-access.ts'
import { loadConfig } from '../../config/src/server-config.ts'
import { authorizeRequest } from '../src/http/authorize.ts'
import { serveHttp } from '../src/http/http-server.ts'
import { scratchDirectory } from '@trimaran/test-support/scratch'

const directory = scratchDirectory()
const token = 'a token: of the monitors'
const bearer = { authorization: `Bearer ${token}` }
const authorizer = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
}
const accessOf = overrides => loadHttpAccess(loadConfig({ overrides }))
const open = await accessOf({
  'advertised.listeners': 'PLAINTEXT://Kafka.example.org:9092',
  'http.allowed.hosts': 'board.example.org, .corp.example.org',
})
const withoutToken = await accessOf(authorizer)
/** It trusts loopback, so that the tests can show which requests count as local. */
const secured = await accessOf({ 'http.token': token, 'http.trust.loopback': 'true' })

/** Returns the status of the rejection, or 200. */
function statusOf(
  access,
  url,
  headers = {},
  {
    from = '127.0.0.1',
    bound = '127.0.0.1',
    method = 'GET',
    to = '127.0.0.1',
    httpVersion = '1.1',
  } = {},
) {
  const requested = {
    url,
    method,
    headers: { host: 'localhost:8080', ...headers },
    httpVersion,
    socket: { remoteAddress: from, localAddress: to, localPort: 8080 },
  }
  return authorizeRequest(requested, access, bound).rejection?.status ?? 200
}
const stranger = { from: '::ffff:192.0.2.7', bound: '::' }

test.for([
  '192.0.2.1:8080',
  '[::1]:8080',
  'localhost',
  'trimaran_kafka_1:8080',
  'a.localhost',
  'host.docker.internal:8080',
  'kafka-0.kafka.shop.svc.cluster.local.:8080',
  'kafka.shop.svc',
  'KAFKA.example.org:8080',
  'board.example.org',
  'a.corp.example.org',
  undefined,
])('the host %s is served', host => {
  expect(statusOf(open, '/status', { host })).toBe(200)
})

test.for([
  'other.example.org',
  'localhost.example.org',
  '127.0.0.1.example.org',
  'xcorp.example.org',
  'a b.c',
])(
  'the host %s gets only health probes, and metrics if the port is not bound to loopback',
  host => {
    const paths = [
      '/livez',
      '/healthz?verbose',
      '/metrics',
      '/jolokia/list',
      '/status',
      '/profile',
      '/faults/full-disk',
    ]
    expect(paths.map(path => statusOf(open, path, { host }))).toEqual([
      200, 200, 421, 421, 421, 421, 421,
    ])
    expect(paths.map(path => statusOf(open, path, { host }, { bound: '0.0.0.0' }))).toEqual([
      200, 200, 200, 200, 421, 421, 421,
    ])
    expect(statusOf(secured, '/metrics', { host }, { bound: '0.0.0.0' })).toBe(401)
  },
)

test.for([
  ['/status', { origin: 'http://localhost:8080' }, 200],
  ['/status', { origin: 'https://board.example.org', 'sec-fetch-site': 'cross-site' }, 200],
  ['/status', { 'sec-fetch-site': 'none' }, 200],
  ['/metrics', { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, 200],
  ['/livez', { origin: 'null' }, 200],
  ['/status', { origin: 'http://localhost:3000' }, 403],
  ['/jolokia', { origin: 'null' }, 403],
  ['/metrics', { 'sec-fetch-site': 'same-site', 'sec-fetch-dest': 'script' }, 403],
  ['/profile', { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'document' }, 403],
])('%s with %o gets %i', ([path, headers, status]) => {
  expect(statusOf(open, path, headers)).toBe(status)
})

test.for(['/status', '/metrics', '/jolokia/list', '/profile'])(
  'a secured node that trusts loopback serves %s to localhost and to requests with the token',
  path => {
    const basic = { authorization: `Basic ${Buffer.from(`monitor:${token}`).toString('base64')}` }
    expect([
      statusOf(secured, path),
      statusOf(secured, path, bearer, stranger),
      statusOf(secured, path, basic, stranger),
    ]).toEqual([200, 200, 200])
    for (const authorization of [undefined, '', 'Bearer ', `Bearer ${token}x`, 'Basic Og==', token])
      expect(statusOf(secured, path, { authorization }, stranger)).toBe(401)
    expect(statusOf(secured, path, { forwarded: 'for=192.0.2.7' })).toBe(401)
    expect(statusOf(withoutToken, path, { authorization: 'Bearer ' }, stranger)).toBe(401)
  },
)

test.for([
  ['an Istio sidecar in TCP mode', {}, { from: '::ffff:127.0.0.6' }],
  ['a sidecar that connects to the pod address', {}, { to: '192.0.2.1' }],
  ['a proxy that preserves Host', { host: 'kafka-0.shop.svc:8080' }],
  ['a proxy addressed by IP', { host: '192.0.2.1:8080' }],
  ['a TCP proxy on another port', { host: '127.0.0.1:8443' }],
  ['a proxy that strips the port', { host: 'localhost' }],
  ['a proxy that omits Host', { host: undefined }],
  ['an unconfigured nginx', {}, { httpVersion: '1.0' }],
  ...['x-forwarded-proto', 'x-forwarded-host', 'x-real-ip', 'via', 'l5d-client-id'].map(name => [
    `a proxy that adds only ${name}`,
    { [name]: 'value' },
  ]),
])('a request through %s needs the token', ([, headers, connection]) => {
  expect(statusOf(secured, '/metrics', headers, connection)).toBe(401)
  expect(statusOf(secured, '/metrics', { ...headers, ...bearer }, connection)).toBe(200)
  expect(statusOf(secured, '/readyz', headers, connection)).toBe(200)
})

test.for([
  ['127.0.0.1:8080', { from: '::ffff:127.0.0.1', to: '::ffff:127.0.0.1' }],
  ['[::1]:8080', { from: '::1', to: '::1' }],
  ['127.0.0.2:8080', { to: '127.0.0.2' }],
  ['0.0.0.0:8080', {}],
])('a direct request to %s is local only if http.trust.loopback is true', async ([host, peer]) => {
  const strict = await accessOf({ 'http.token': token })
  expect(statusOf(secured, '/status', { host }, peer)).toBe(200)
  expect(statusOf(strict, '/status', { host }, peer)).toBe(401)
  expect(statusOf(strict, '/status', { host, ...bearer }, peer)).toBe(200)
})

test.for(['/status', '/metrics', '/jolokia/list', '/profile', '/faults/power-cut'])(
  'by default, a secured node serves %s to no local user without a token',
  path => {
    expect(statusOf(withoutToken, path)).toBe(401)
    expect(statusOf(open, path)).toBe(200)
  },
)

test(
  'the local token is private, and valid only for local requests',
  { tags: 'needs-posix' },
  () => {
    const file = join(directory, 'authorization')
    writeLocalToken(file, withoutToken, () => {})
    expect(statSync(file).mode & 0o077).toBe(0)
    const [, authorization] = /^Authorization: (.+)\n$/.exec(readFileSync(file, 'utf8'))
    expect(statusOf(withoutToken, '/status', { authorization })).toBe(200)
    expect(statusOf(withoutToken, '/status', { authorization }, stranger)).toBe(401)
    expect(statusOf({ ...secured, trustsLoopback: false }, '/status', { authorization })).toBe(401)
  },
)

test('a node counts as secured by a listener, its links, an authorizer or a token, and by nothing else', async () => {
  const file = join(directory, 'token')
  writeFileSync(file, `${token}\n`)
  const tls = { listeners: 'PLAINTEXT://:0,SSL://:0', 'ssl.keystore.location': 'keys.pem' }
  for (const settings of [tls, { 'node.link.secret': token }, authorizer])
    expect((await accessOf(settings)).isSecured).toBe(true)
  expect(await accessOf({ 'http.token.file': file })).toMatchObject({ isSecured: true, token })
  expect(statusOf(open, '/status', {}, stranger)).toBe(200)
  await expect(accessOf({ 'http.token': 'short' })).rejects.toThrow(
    /^http.token needs a secret of 16/,
  )
  await expect(accessOf({ 'http.allowed.hosts': 'http://a.b' })).rejects.toThrow(
    /^http.allowed.hosts: 'http:\/\/a.b' is not a host name/,
  )
})

async function serve(access, faults = null) {
  const status = { leaderId: 2, role: 'follower', withdrawalReason: 'lost' }
  const unreachable = [{ nodeId: 3, address: 'hidden-host:9093', reason: 'connection refused' }]
  const node = {
    raft: { status },
    unreachable,
    monitoringScheduler: { enqueue: async () => ['hidden-topic-0 is corrupt'] },
    logDirs: { warnings: ['Log directory /hidden-path is offline'] },
  }
  const server = await serveHttp({ host: '127.0.0.1', port: 0 }, () => node, faults, access)
  onTestFinished(() => server.close())
  const send = async (path, headers = {}, method = 'GET') => {
    const [response] = await once(
      request({ host: '127.0.0.1', port: server.port, path, headers, method, agent: false }).end(),
      'response',
    )
    return `${response.statusCode} ${JSON.stringify(response.headers)} ${(await response.toArray()).join('')}`
  }
  return { request: send, port: server.port }
}

test('the health endpoint of a secured node reveals no topic or host to unauthenticated clients', async () => {
  const { request: send } = await serve(secured)
  const proxied = { 'x-forwarded-for': '192.0.2.7' }
  expect(await send('/healthz?verbose', proxied)).toMatch(
    /^503 (?!.*hidden).* this node has withdrawn from the quorum\n$/s,
  )
  expect(await send('/status', proxied)).toMatch(/^401 .*"www-authenticate":"Bearer".*http.token/)
  expect(await send('/healthz', { ...proxied, ...bearer })).toMatch(
    /hidden-topic.*hidden-host.*hidden-path/s,
  )
})

test('neither a cross-site page nor a proxy can inject faults', async () => {
  let count = 0
  const { request: send } = await serve(open, (_request, response) =>
    Boolean(response.end(String(++count))),
  )
  for (const headers of [
    { origin: 'https://other.example.org' },
    { host: 'other.example.org' },
    { forwarded: 'for=192.0.2.7' },
  ])
    expect(await send('/faults/slow-disk', headers, 'POST')).toMatch(/^4(03|21) /)
  expect(await send('/faults/slow-disk', {}, 'POST')).toMatch(/^200 .* 1$/)
})

test('/livez responds however many connections are idle (bound: connections to the HTTP port)', async () => {
  const { request: send, port } = await serve(open)
  let closedCount = 0
  for (let count = 0; count < 300; count++) {
    const socket = connect(port, '127.0.0.1')
      .on('error', () => {})
      .on('close', () => closedCount++)
      .resume()
    onTestFinished(() => void socket.destroy())
    if (count % 2 === 0) socket.write('GET /livez HTTP/1.1\r\n')
    await once(socket, 'connect')
  }
  expect(await send('/livez')).toMatch(/^200 /)
  await expect.poll(() => closedCount).toBeGreaterThanOrEqual(301 - 256)
})
