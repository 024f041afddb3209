import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import { bean, MetricsRegistry } from '@trimaran/common/metrics'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Responder } from '../../src/http-service/responder.ts'

vi.setConfig({ testTimeout: 60_000 })
const host = '127.0.0.1'
const authority = createCertificateAuthority()
const { key, certificate: cert } = issueCertificate(authority, { subject: 'node', hosts: [host] })
/** More than the socket buffers hold, and more than the budget. */
const large = Buffer.alloc(48 << 20, 'schema ')

async function serve({ hasTls = false, timeoutMs = 0, body = large } = {}) {
  const clock = { nowMs: 0 }
  const requests = bean('trimaran', 'Test', 'Requests', 'Requests')
  const style = { contentType: 'application/json', requests }
  const responder = new Responder(new MetricsRegistry(), style, 0, () => clock.nowMs)
  const server = hasTls ? https.createServer({ key, cert }) : http.createServer()
  const sockets = []
  server.setTimeout(timeoutMs).on('request', (request, response) => {
    sockets.push(request.socket)
    if (request.url !== '/slow') responder.send(response, { status: 200, body })
  })
  await once(server.listen(0, host), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const target = { host, port: server.address().port, ca: authority.certificate }
  const get = (options = {}) =>
    new Promise(resolve =>
      (hasTls ? https : http).get({ ...target, agent: false, ...options }, resolve),
    )
  /** Returns the server's socket, once its send buffer is full. */
  const stall = async (paths = ['/']) => {
    const client = (hasTls ? tls : net).connect(target).on('error', () => {})
    onTestFinished(() => void client.destroy())
    client.write(paths.map(path => `GET ${path} HTTP/1.1\r\nhost: registry\r\n\r\n`).join(''))
    const [{ socket }] = await once(server, 'request')
    await whenIdle(socket)
    return socket
  }
  return { clock, get, stall, sockets }
}

async function whenIdle(socket) {
  // After a pause of this process, the first timer runs before the pending write callbacks.
  for (let quietCount = 0; quietCount < 2;) {
    const writtenBytes = socket.bytesWritten
    await sleep(200)
    quietCount = socket.bytesWritten === writtenBytes ? quietCount + 1 : 0
  }
}

async function read(response, pause = async _chunk => {}) {
  const chunks = []
  for await (const chunk of response) {
    chunks.push(chunk)
    await pause(chunk)
  }
  return Buffer.concat(chunks)
}

test('a slow TLS reader outlasts the socket timeout', async () => {
  const { get } = await serve({ hasTls: true, timeoutMs: 5000 })
  let dueMs = performance.now()
  const body = await read(await get(), async ({ length }) => {
    dueMs += (length / large.length) * 14_000
    if (dueMs > performance.now()) await sleep(dueMs - performance.now())
  })
  expect(body.equals(large)).toBe(true)
})

test.for([1, 3])(
  'a stalled reader of %i responses is disconnected after 10 s',
  async requestCount => {
    const { clock, get, stall } = await serve()
    const stalled = await stall(Array(requestCount).fill('/'))
    clock.nowMs = 9999
    expect((await get()).resume().statusCode).toBe(503)
    expect(stalled.destroyed).toBe(false)
    clock.nowMs = 10_000
    expect((await read(await get())).equals(large)).toBe(true)
    expect(stalled.destroyed).toBe(true)
    // Its share is released only once.
    await stall()
    expect((await get()).resume().statusCode).toBe(503)
  },
)

test('a reader that makes progress keeps its share', async () => {
  const { clock, get, sockets } = await serve({ hasTls: true })
  const response = await get()
  await whenIdle(sockets[0])
  clock.nowMs = 60_000
  let readBytes = 0
  let status = null
  const body = await read(response, async ({ length }) => {
    readBytes += length
    if (readBytes > 8 << 20) status ??= (await get()).resume().statusCode
  })
  expect(status).toBe(503)
  expect(body.equals(large)).toBe(true)
})

test('a response that is pipelined behind a slow request is not stalled', async () => {
  const { clock, get, stall } = await serve()
  const waiting = await stall(['/slow', '/'])
  clock.nowMs = 60_000
  expect((await get()).resume().statusCode).toBe(503)
  expect(waiting.destroyed).toBe(false)
})

test('a complete response releases its share, although its connection stays open', async () => {
  const { get, sockets } = await serve()
  const agent = new http.Agent({ keepAlive: true, maxSockets: 1 })
  onTestFinished(() => agent.destroy())
  for (const method of ['GET', 'HEAD', 'GET']) {
    const response = await get({ agent, method })
    expect(response.statusCode).toBe(200)
    expect((await read(response)).length).toBe(method === 'GET' ? large.length : 0)
  }
  expect(new Set(sockets).size).toBe(1)
})

test.for([32_769, 65_535, 65_536, 65_537])('a text of %i characters arrives whole', async count => {
  const body = '€'.padStart(count)
  const { get } = await serve({ body })
  expect(String(await read(await get()))).toBe(body)
})
