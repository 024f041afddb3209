import { once } from 'node:events'
import http from 'node:http'
import https from 'node:https'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import tls from 'node:tls'
import { MetricsRegistry } from '@trimaran/common/metrics'
import { createCertificateAuthority, issueCertificate } from '@trimaran/security/test-certificates'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Responder } from '../../src/registry/responder.ts'

vi.setConfig({ testTimeout: 60_000 })
const host = '127.0.0.1'
const authority = createCertificateAuthority()
const { key, certificate: cert } = issueCertificate(authority, { subject: 'node', hosts: [host] })
/** More than the socket buffers hold, and more than the budget. */
const large = Buffer.alloc(48 << 20, 'schema ')

async function serve({ hasTls = false, timeoutMs = 0, body = large } = {}) {
  const clock = { nowMs: 0 }
  const responder = new Responder(new MetricsRegistry(), 0, () => clock.nowMs)
  const server = hasTls ? https.createServer({ key, cert }) : http.createServer()
  const sockets = []
  server.setTimeout(timeoutMs).on('request', (request, response) => {
    sockets.push(request.socket)
    responder.send(response, { status: 200, body })
  })
  await once(server.listen(0, host), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const target = { host, port: server.address().port, ca: authority.certificate }
  const get = () =>
    new Promise(resolve => (hasTls ? https : http).get({ ...target, agent: false }, resolve))
  /** Returns the server's socket, once its send buffer is full. */
  const stall = async (requestCount = 1) => {
    const client = (hasTls ? tls : net).connect(target).on('error', () => {})
    onTestFinished(() => void client.destroy())
    client.write('GET / HTTP/1.1\r\nhost: registry\r\n\r\n'.repeat(requestCount))
    const [{ socket }] = await once(server, 'request')
    await whenIdle(socket)
    return socket
  }
  return { clock, get, stall, sockets }
}

async function whenIdle(socket) {
  for (let writtenBytes = -1; socket.bytesWritten > writtenBytes; await sleep(300))
    writtenBytes = socket.bytesWritten
}

async function read(response, pause = async _chunk => {}) {
  const chunks = []
  for await (const chunk of response) {
    chunks.push(chunk)
    await pause(chunk)
  }
  return Buffer.concat(chunks)
}

test.for([false, true])('a slow reader outlasts the socket timeout (TLS: %s)', async hasTls => {
  const { get } = await serve({ hasTls, timeoutMs: 2000 })
  const startMs = performance.now()
  let dueMs = startMs
  const body = await read(await get(), async ({ length }) => {
    dueMs += (length / large.length) * 6000
    if (dueMs > performance.now()) await sleep(dueMs - performance.now())
  })
  expect(body.equals(large)).toBe(true)
})

test.for([1, 3])('a stalled reader of %i responses makes way after 10 s', async requestCount => {
  const { clock, get, stall } = await serve()
  const stalled = await stall(requestCount)
  clock.nowMs = 9999
  expect((await get()).resume().statusCode).toBe(503)
  expect(stalled.destroyed).toBe(false)
  clock.nowMs = 10_000
  expect((await read(await get())).equals(large)).toBe(true)
  expect(stalled.destroyed).toBe(true)
  // Its share is released only once.
  await stall()
  expect((await get()).resume().statusCode).toBe(503)
})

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

test.for([32_769, 65_535, 65_536, 65_537])('a text of %i characters arrives whole', async count => {
  const body = '€'.padStart(count)
  const { get } = await serve({ body })
  expect(String(await read(await get()))).toBe(body)
})
