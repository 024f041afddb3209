import { once } from 'node:events'
import { type ClientHttp2Session, connect, createServer } from 'node:http2'
import { connect as connectTcp, createServer as createTcpServer } from 'node:net'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterEach, expect, test } from 'vitest'
import { InterNodePort } from '../src/inter-node-port.ts'
import { Client, echo, limitedBy, listening, text } from '@trimaran/test-support/listener/listening'
import { allocatePorts } from '@trimaran/test-support/ports'

const open = new Set<() => void>()
afterEach(() => {
  for (const close of open) close()
  open.clear()
})

/** An inter-node port with a bare HTTP/2 server in place of gRPC. */
async function shared(properties = {}) {
  const { listener, log } = await listening(echo, {}, limitedBy(properties))
  const http2 = createServer()
  const ports = new InterNodePort({
    logEvent: (level, phrase, fields) => level === 'trace' || log.push({ phrase, fields }),
    grpc: socket => http2.emit('connection', socket),
    clients: socket => listener.accept(socket, 'CONTROLLER'),
  })
  open.add(() => ports.close())
  const port = await ports.listen({ host: '127.0.0.1', port: 0 })
  const node = async (): Promise<ClientHttp2Session> => {
    const session = connect(`http://127.0.0.1:${port}`)
    session.on('error', () => {})
    open.add(() => session.destroy())
    await new Promise(resolve => session.once('connect', resolve))
    return session
  }
  return { ports, listener, log, node, client: () => new Client(port) }
}

const respondsToPing = (session: ClientHttp2Session): Promise<boolean> =>
  new Promise(resolve => session.ping(error => resolve(error === null)))

async function drip(client: Client, bytes: Uint8Array): Promise<void> {
  for (const byte of bytes) {
    client.send(Buffer.of(byte))
    await nextTurn()
  }
}

/** The preface, and an empty SETTINGS frame. */
const http2Greeting = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0),
])
const settingsFrame = 4

test('the first bytes of a connection distinguish HTTP/2 from Kafka, however they are split', async () => {
  const { client } = await shared()
  const [node, tool] = [client(), client()]
  await Promise.all([drip(node, http2Greeting), drip(tool, text('request'))])
  expect((await node.receive(9))[3]).toBe(settingsFrame)
  expect(await tool.receive(11)).toEqual(text('request'))
})

test('a half-closed inter-node connection is closed', async () => {
  const { client } = await shared()
  const node = client()
  node.send(http2Greeting)
  await node.receive(9)
  node.socket.end()
  await expect(node.ended).resolves.toBeUndefined()
})

test('a connection of neither protocol is logged once and closed, without affecting nodes', async () => {
  const { client, node, log } = await shared()
  const link = await node()
  expect(await respondsToPing(link)).toBe(true)
  const tls = Buffer.from([0x16, 3, 1, 2, 0, 1, 0, 1, 0xfc, 3, 3])
  const noise = Buffer.from('\u007fnoise and more of it', 'latin1')
  for (const bytes of [tls, Buffer.from('GET / HTTP/1.1\r\n\r\n'), noise]) {
    const hostile = client()
    hostile.send(bytes)
    await hostile.ended
    expect(hostile.received).toHaveLength(0)
  }
  expect(log.map(({ fields }) => fields)).toEqual([
    expect.objectContaining({
      listener: 'CONTROLLER',
      reason: 'a TLS handshake on a plaintext listener',
    }),
    expect.objectContaining({ reason: 'an HTTP request on a Kafka listener' }),
    expect.objectContaining({ reason: expect.stringMatching(/^a request of \d+ bytes; /) }),
  ])
  expect(await respondsToPing(link)).toBe(true)
})

test('a preface followed by garbage closes only that connection', async () => {
  const { client, node } = await shared()
  const link = await node()
  const hostile = client()
  hostile.send(Buffer.concat([http2Greeting, Buffer.alloc(100, 0xff)]))
  await hostile.ended
  expect(await respondsToPing(link)).toBe(true)
})

test('max.connections applies to clients on this port, and never to nodes (bound: connections)', async () => {
  const { client, node, listener } = await shared({ 'max.connections': '1' })
  const first = client()
  first.send(text('first'))
  await first.receive(9)
  const second = client()
  second.send(text('second'))
  await second.ended
  expect(second.received).toHaveLength(0)
  expect(listener.rejectedCount).toBe(1)
  expect(await respondsToPing(await node())).toBe(true)
})

test('excess idle connections are classified as clients, and can send requests later', async () => {
  const { client, listener } = await shared()
  const idle = Array.from({ length: 260 }, client)
  await expect.poll(() => listener.connectionCount).toBe(4)
  for (const one of idle) one.send(text('late'))
  for (const one of idle) expect(await one.receive(8)).toEqual(text('late'))
})

test('a node whose first bytes are unread when its timeout fires is still recognized', async () => {
  const seen = []
  const ports = new InterNodePort({
    logEvent: () => {},
    grpc: () => seen.push('node'),
    clients: () => seen.push('client'),
  })
  const server = createTcpServer().listen(0, '127.0.0.1')
  open.add(() => server.close()).add(() => ports.close())
  await once(server, 'listening')
  const node = new Client(server.address().port)
  const [[socket]] = await Promise.all([once(server, 'connection'), once(node.socket, 'connect')])
  ports.accept(socket)
  // This is the order of events after the event loop was blocked for longer than the timeout.
  node.send(Buffer.from('TRMN'))
  socket.emit('timeout')
  await expect.poll(() => seen).toEqual(['node'])
})

test('a late inter-node handshake is not logged as an oversized request', async () => {
  const { listener, log, port } = await listening(echo)
  open.add(() => listener.destroy())
  const node = new Client(port)
  node.send(Buffer.from('TRMN'))
  await node.ended
  expect(log.at(-1).fields.reason).toContain('an inter-node handshake')
})

test('a client port that nodes share stays closed until the deferred ports open', async () => {
  const port = await allocatePorts()
  const seen = []
  const { listener } = await listening(
    echo,
    {},
    {
      listeners: [{ name: 'PLAINTEXT', host: '127.0.0.1', port }],
      nodes: { listenerName: 'PLAINTEXT', grpc: () => seen.push('node') },
      defersPorts: true,
    },
  )
  await expect(once(connectTcp(port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED')
  await listener.openDeferredPorts()
  new Client(port).send(http2Greeting)
  await expect.poll(() => seen).toEqual(['node'])
})

test('a connection that closes without sending anything leaks nothing', async () => {
  const { client, log, listener } = await shared()
  const probe = client()
  probe.socket.end()
  await probe.ended
  expect([log.length, listener.acceptedCount]).toEqual([0, 0])
})

test('a connection that its peer has forgotten does not outlive the port', async () => {
  const { ports, node } = await shared()
  const session = await node()
  expect(await respondsToPing(session)).toBe(true)
  ports.close()
  await expect.poll(() => session.destroyed).toBe(true)
})
