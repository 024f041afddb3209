import { once } from 'node:events'
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { Responder } from '../../src/http-service/responder.ts'
import { call, codeOf, eventually, openHost, start } from './support.ts'

vi.setConfig({ testTimeout: 60_000 })
const log = []
const host = await openHost({}, log)
afterAll(() => host.kill())
await start(host)
const startupLog = [...log]

function send(request: string) {
  const socket = connect(host.registry.port, '127.0.0.1')
  onTestFinished(() => void socket.destroy())
  socket.write(request)
  return socket
}

const register = (subject: string, schema: object) =>
  call(host, `POST /subjects/${subject}/versions`, { body: { schema: JSON.stringify(schema) } })

test('the worker starts at the first request, and requests are counted', async () => {
  expect(startupLog).not.toContain('schema registry started')
  expect(await codeOf(host, 'GET /subjects/none/versions')).toBe(40_401)
  expect(log).toContain('schema registry started')
  expect(host.node.metrics.prometheusText()).toMatch(
    /schemaregistry_requests_total\{status="404"\} 1/,
  )
})

test('a hard delete invalidates cached lookups, and clear() keeps IDs', async () => {
  const lookups = []
  for (const type of ['int', 'long'])
    lookups.push(`GET /schemas/ids/${(await register(type, { type })).json.id}`)
  const codes = () => Promise.all(lookups.map(line => codeOf(host, line)))
  expect(await codes()).toEqual([200, 200])
  await call(host, 'DELETE /subjects/int')
  await call(host, 'DELETE /subjects/int?permanent=true')
  expect(await codes()).toEqual([40_403, 200])
  await host.registry.clear()
  expect(await codes()).toEqual([40_403, 200])
})

test.for([
  [{ host: 'schema-registry:8081' }, 200],
  [{ host: 'schema_registry' }, 200],
  [{ host: 'x.ns.svc' }, 200],
  [{ host: 'x.ns.svc.cluster.local:8081' }, 200],
  [{ host: 'rebound.example' }, 421],
  [{ origin: 'https://other.example' }, 403],
  [{ 'sec-fetch-site': 'cross-site' }, 403],
])('a request with %j gets %i', async ([headers, code]) => {
  expect(await codeOf(host, 'GET /', { headers })).toBe(code)
})

test('a body must be UTF-8 of at most 2 MiB, whether it is chunked or not', async () => {
  const post = options => codeOf(host, 'POST /subjects/padded/versions', options)
  const padded = (length: number) => Buffer.from('{"schema":"\\"null\\""}'.padStart(length))
  const body = padded((2 << 20) + 1)
  expect(await post({ body: padded(2 << 20) })).toBe(200)
  expect(await post({ body })).toBe(42_209)
  expect(await post({ body, headers: { 'content-length': body.length } })).toBe(42_209)
  expect(await post({ body: Buffer.of(0xff) })).toBe(400)
})

test.for([
  [400, 'hello\r\n\r\n'],
  [431, `GET /${'x'.repeat(20_000)} HTTP/1.1\r\n\r\n`],
])('the HTTP parser reports error %i as JSON', async ([code, request]) => {
  expect(JSON.parse((await text(send(request))).split('\r\n\r\n')[1]).error_code).toBe(code)
})

test('unfinished bodies hold at most 32 MiB, until their clients disconnect', async () => {
  const head = `POST /subjects/a HTTP/1.1\r\ncontent-length: ${2 << 20}\r\n\r\n`
  const sockets = Array.from({ length: 17 }, () => send(head.padEnd(2 << 20)))
  expect(String(await Promise.any(sockets.map(socket => once(socket, 'data'))))).toContain('50301')
  for (const socket of sockets) socket.destroy()
  const body = Buffer.from('{"schema":"\\"null\\""}'.padStart(2 << 20))
  await expect.poll(() => codeOf(host, 'POST /subjects/a', { body }), eventually).toBe(40_401)
})

test('unread responses hold at most 64 MiB, until their client disconnects', async () => {
  const { json } = await register('large', { type: 'int', note: 'x'.repeat(900_000) })
  const line = `GET /schemas/ids/${json.id}`
  expect(await codeOf(host, line)).toBe(200)
  const socket = send(`${line} HTTP/1.1\r\n\r\n`.repeat(120))
  await expect
    .poll(() => host.node.metrics.prometheusText(), eventually)
    .toMatch(/status="503"\} \d\d/)
  socket.destroy()
  await expect.poll(() => codeOf(host, line), eventually).toBe(200)
})

test('a client that half-closes its connection gets the whole response', async () => {
  const schema = { type: 'int', note: 'y'.repeat(950_000) }
  for (let count = 0; count < 8; count++) await register(`half-${count}`, schema)
  const response = await text(send('GET /schemas?subjectPrefix=half HTTP/1.1\r\n\r\n').end())
  expect(JSON.parse(response.split('\r\n\r\n')[1])).toHaveLength(8)
})

test('connection 1,025 evicts the least recently used one', async () => {
  const oldest = send('').resume()
  await once(oldest, 'connect')
  for (let count = 0; count < 1024; count++) await once(send(''), 'connect')
  await expect.poll(() => oldest.closed, eventually).toBe(true)
  expect(oldest.bytesRead).toBe(0)
})

test('a list of more than 16 MB must be requested in pages', async () => {
  const schema = { type: 'int', note: 'x'.repeat(950_000) }
  for (let count = 0; count < 17; count++) await register(`paged-${count}`, schema)
  expect(await codeOf(host, 'GET /schemas?subjectPrefix=paged')).toBe(42_209)
  expect(await codeOf(host, 'GET /schemas?subjectPrefix=paged&limit=16')).toBe(200)
})

test('a request waits for the node to be admitted, and fails if the node stops', async () => {
  const [starting, stopping] = await Promise.all([openHost(), openHost()])
  onTestFinished(() => starting.kill())
  const guest = { principal: 'User:ANONYMOUS', address: '127.0.0.1', ceiling: ['describe'] }
  const get = ({ registry }) => registry.request(guest, { method: 'GET', url: '/', body: '' })
  const responses = Promise.all([get(starting), get(stopping)])
  await Promise.all([start(starting), stopping.kill()])
  expect(await responses).toMatchObject([{ status: 403 }, { status: 500 }])
})

test.for(['', 'http://127.0.0.1:0,'])('a port conflict prevents startup (%#)', async others => {
  await expect(
    openHost({ 'schema.registry.listener': `${others}http://127.0.0.1:${host.registry.port}` }),
  ).rejects.toThrow(/^schema.registry.listener: cannot listen/)
})

// The copies of a text take ten times its size, which no memory budget counts.
test('a large response reaches the socket as bytes, and other callers as text', async () => {
  const schema = { type: 'int', note: '€'.padEnd(500_000) }
  await register('encoded', schema)
  const url = '/schemas?subjectPrefix=encoded'
  const spy = vi.spyOn(Responder.prototype, 'send')
  onTestFinished(() => spy.mockRestore())
  const { json } = await call(host, `GET ${url}`)
  expect(JSON.parse(json[0].schema)).toEqual(schema)
  expect(spy.mock.calls.map(([, { body }]) => body instanceof Uint8Array)).toEqual([true])
  const user = { principal: 'User:ANONYMOUS', address: '127.0.0.1', ceiling: null }
  const { body } = await host.registry.request(user, { method: 'GET', url, body: '' })
  expect(JSON.parse(body)).toEqual(json)
})
