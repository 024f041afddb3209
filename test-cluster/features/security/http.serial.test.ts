/** The HTTP port of real nodes: TLS, proxies, and the console of the quick start. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { loadHttpAccess } from '@trimaran/server/http/http-access'
import { loadConfig } from '@trimaran/config/server-config'
import { serveHttp } from '@trimaran/server/http/http-server'
import { startCluster } from 'trimaran'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { expectQuickStartConsole } from '../console/support/quick-start.ts'

vi.setConfig({ testTimeout: 90_000 })
const scratch = mkdtempSync(join(tmpdir(), 'trimaran-http-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))
const authority = createCertificateAuthority()
const token = 'a token for the monitors'
const remote = { host: 'kafka.internal' }

function writeKeyStore(name: string, issuer = authority, validity = {}): string {
  const hosts = ['127.0.0.1', remote.host]
  const { key, certificate } = issueCertificate(issuer, { subject: 'node', hosts, ...validity })
  writeFileSync(join(scratch, name), key + certificate)
  return join(scratch, name)
}

async function get(url: string, options = {}) {
  const client = url.startsWith('https:') ? https : http
  const request = client.get(url, { agent: false, ca: authority.certificate, ...options })
  const [response] = await once(request, 'response')
  const body = (await response.toArray()).join('')
  return { status: response.statusCode, location: response.headers.location, body }
}
const statusOf = async (url: string, options = {}) => (await get(url, options)).status

/** Serves the port of a node that is still starting. */
async function serveTls(settings: Record<string, string>) {
  const overrides = { 'http.listener': '127.0.0.1:0', 'http.ssl.enable': 'true', ...settings }
  const config = loadConfig({ overrides })
  const access = await loadHttpAccess(config, () => {})
  const server = await serveHttp(config.httpListener, () => null, null, access)
  onTestFinished(() => server.close())
  return { config, server, livez: `https://127.0.0.1:${server.port}/livez` }
}

/** Forwards a port as Docker does. Returns the forwarded URL. */
async function forward(url: string): Promise<string> {
  const proxy = createServer(socket => {
    pipeline(socket, connect(Number(new URL(url).port), '127.0.0.1'), socket, () => {})
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void proxy.close())
  return `http://127.0.0.1:${proxy.address().port}`
}

test('a remote user logs in over TLS, and plaintext serves only probes', async () => {
  await using cluster = await startCluster({
    nodes: 1,
    console: true,
    security: { protocol: 'SASL_PLAINTEXT', mechanism: 'PLAIN', users: { ann: { acls: [] } } },
    config: {
      'http.ssl.enable': true,
      'http.token': token,
      'listener.name.http.ssl.keystore.location': writeKeyStore('node.pem'),
    },
  })
  const plain = cluster.consoleUrl
  const secure = plain.replace('http:', 'https:')
  const guest = { headers: remote }
  const user = { ...guest, auth: `ann:${cluster.credentials('ann').password}` }
  const monitor = { ...guest, auth: `monitor:${token}` }
  expect((await get(`${secure}/api/v1/session`, user)).body).toContain('"User:ann"')
  expect(await statusOf(`${secure}/metrics`, monitor)).toBe(200)
  expect(await statusOf(`${secure}/metrics`, guest)).toBe(401)

  expect(await statusOf(`${plain}/api/v1/session`, user)).toBe(400)
  expect(await statusOf(`${plain}/metrics`, monitor)).toBe(400)
  expect(await statusOf(`${await forward(plain)}/status`)).toBe(400)
  expect(await get(plain, guest)).toMatchObject({
    status: 307,
    location: 'https://kafka.internal/',
  })
  expect(await statusOf(plain, { headers: { host: 'example.org' } })).toBe(400)
  expect(await statusOf(`${plain}/livez`, guest)).toBe(200)
  expect(await statusOf(`${plain}/status`)).toBe(400)

  // This is the request of the image's health check.
  const probe = connect(Number(new URL(plain).port), '127.0.0.1')
  probe.write('GET /livez HTTP/1.0\r\n\r\n')
  expect((await probe.toArray()).join('')).toMatch(/^HTTP\/1.1 200 /)
})

test('TLS without a key store fails at startup', async () => {
  await expect(serveTls({})).rejects.toThrow(/HTTP.*ssl.keystore.location/)
})

test('an expired certificate is reported, and the node still starts', async () => {
  const validity = { notBefore: new Date('2020-01-01'), notAfter: new Date('2021-01-01') }
  const store = writeKeyStore('expired.pem', authority, validity)
  const config = { 'http.ssl.enable': true, 'listener.name.http.ssl.keystore.location': store }
  await using cluster = await startCluster({ nodes: 1, console: true, config })
  expect((await get(`${cluster.consoleUrl}/status`)).body).toContain('cannot verify listener HTTP')
})

test('a renewed certificate is served without a restart', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const { config, livez } = await serveTls({ 'ssl.keystore.location': writeKeyStore('renew.pem') })
  expect(JSON.stringify(config.notices)).not.toContain('ssl.keystore')
  const next = createCertificateAuthority()
  await expect(get(livez, { ca: next.certificate })).rejects.toThrow(/certificate/)
  writeKeyStore('renew.pem', next)
  vi.advanceTimersByTime(10_000)
  await expect.poll(() => statusOf(livez, { ca: next.certificate }), { timeout: 30_000 }).toBe(200)
})

test('only the prefixed ssl.client.auth requires a client certificate', async () => {
  const stores = {
    'ssl.keystore.location': writeKeyStore('mutual.pem'),
    'ssl.truststore.certificates': authority.certificate,
    'ssl.client.auth': 'required',
  }
  expect(await statusOf((await serveTls(stores)).livez)).toBe(200)
  const { livez } = await serveTls({ ...stores, 'listener.name.http.ssl.client.auth': 'required' })
  await expect(get(livez)).rejects.toThrow(/certificate required|ECONNRESET|EPIPE|hang up/)
  const { key, certificate: cert } = issueCertificate(authority, { subject: 'monitor' })
  expect(await statusOf(livez, { key, cert })).toBe(200)
})

test('unfinished handshakes block no probe, and end when the server closes', async () => {
  const { server, livez } = await serveTls({ 'ssl.keystore.location': writeKeyStore('idle.pem') })
  let open = 0
  for (let count = 0; count < 300; count++) {
    const socket = connect(server.port, '127.0.0.1').resume()
    open += 1
    socket.on('error', () => {}).on('close', () => open--)
    if (count % 2 === 0) socket.write(Buffer.of(0x16))
    await once(socket, 'connect')
  }
  expect(await statusOf(livez)).toBe(200)
  await expect.poll(() => open, { timeout: 4000 }).toBeLessThanOrEqual(256)
  server.close()
  await expect.poll(() => open, { timeout: 4000 }).toBe(0)
})

test('the console settings of the quick start work through a published port', async () => {
  const compose = readFileSync(
    new URL('../../../deploy/docker-compose.yml', import.meta.url),
    'utf8',
  )
  const variables = compose.matchAll(/(KAFKA_(?:CONSOLE|HTTP)_\w+): '(.*)'/g)
  const environment = Object.fromEntries(variables.map(([, name, value]) => [name, value]))
  const { properties } = loadConfig({ environment })
  const config = Object.fromEntries(
    [...properties].filter(([key]) => /^(console|http)\./.test(key)),
  )
  expect(config).toHaveProperty(['console.anonymous.write'], 'true')
  await using cluster = await startCluster({ nodes: 1, console: true, config })
  await expectQuickStartConsole(await forward(cluster.consoleUrl))
})
