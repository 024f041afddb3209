import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { apis } from '@trimaran/protocol'
import { afterEach, expect, onTestFinished, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { loadConfig } from '../../config/src/server-config.ts'
import { Ensemble } from '@trimaran/zookeeper-discovery/ensemble'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { anyPorts, killNodes, NodeProcess } from '@trimaran/test-support/server/node-process'
import { scratchDirectory } from '@trimaran/test-support/scratch'

/** A real ZooKeeper is in test-cluster/compatibility/compat/zookeeper. */

const scratch = scratchDirectory()
const host = '127.0.0.1'
afterEach(killNodes)

async function serve(respond: (socket: Socket) => void): Promise<number> {
  const server = createServer(socket => respond(socket.on('error', () => {}))).listen(0, host)
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

const frame = (bytes: Buffer): Buffer => Buffer.concat([Buffer.of(0, 0, 0, bytes.length), bytes])
const welcome = frame(Buffer.alloc(37).fill(1, 6, 7))
const replying = (reply: Buffer) => (socket: Socket) =>
  socket.once('data', () => socket.once('data', () => socket.write(reply)).write(welcome))
const header = (code: number): Buffer => {
  const bytes = Buffer.alloc(16).fill(1, 3, 4)
  bytes.writeInt32BE(code, 12)
  return bytes
}

test.each([
  [
    'speaks HTTP',
    (socket: Socket) => socket.write('HTTP/1.1 400\r\n\r\n'),
    'absent',
    'not from a ZooKeeper',
  ],
  [
    'names a negative size',
    (socket: Socket) => socket.write(Buffer.alloc(9, 255)),
    'absent',
    'not from a ZooKeeper',
  ],
  ['cuts its reply short', replying(frame(header(0))), 'absent', 'not from a ZooKeeper'],
  ['wants a login', replying(frame(header(-102))), 'denied', 'requires authentication'],
  ['enforces SASL', replying(frame(header(-124))), 'denied', 'requires authentication'],
  ['is read-only', replying(frame(header(-119))), 'present', 'error -119'],
  ['hangs up', (socket: Socket) => socket.resume().end(), 'expected', 'closed'],
])('a server that %s is reported, and nothing is thrown', async (_, response, zookeeper, words) => {
  const ensemble = new Ensemble({ servers: [{ host, port: await serve(response) }], chroot: '' })
  expect(await ensemble.updateRoster(() => ({}))).toEqual({
    unavailable: { zookeeper, reason: expect.stringContaining(words) },
  })
})

test.each([
  ['authentication', replying(frame(header(-102))), {}],
  ['TLS', (socket: Socket) => socket.resume().end(), { KAFKA_ZOOKEEPER_SSL_CLIENT_ENABLE: 'true' }],
  [
    'TLS and sends an alert',
    (socket: Socket) => socket.resume().end(Buffer.of(21, 3, 3, 0, 2, 2, 70)),
    { KAFKA_ZOOKEEPER_PROTOCOL: 'SASL_SSL' },
  ],
])('a ZooKeeper that requires %s is recognized as running', async (_, response, environment) => {
  const overrides = { 'zookeeper.connect': `${host}:${await serve(response)}` }
  const { discovery } = loadConfig({ overrides, environment })
  const { unavailable } = await new Ensemble(discovery.ensemble).updateRoster(() => ({}))
  expect(unavailable.zookeeper).toBe('denied')
})

test('a new broker waits for a ZooKeeper that denies access, or that others may use', async () => {
  const port = await allocatePorts()
  const start = (id: number, connect: string) =>
    new NodeProcess({
      ...anyPorts,
      'http.listener': `${host}:0`,
      'broker.id': String(id),
      'zookeeper.connect': connect,
      'log.dirs': join(scratch, `waiting-${id}`),
    })
  await start(1, `${host}:${port}`).logged('node started')
  // No ID suggests other brokers. The name .invalid never resolves.
  const waiting = [
    start(0, `localhost:${port}`),
    start(1001, 'zookeeper.invalid:2181'),
    start(1002, `${host}:${await serve(replying(frame(header(-102))))}`),
  ]
  for (const node of waiting) {
    const { reason } = await node.logged('new broker is waiting to join a cluster')
    expect(reason).toContain('remove zookeeper.connect')
    expect(reason.includes('another broker on this machine')).toBe(node === waiting[0])
    const http = await node.logged('http served')
    const response = await fetch(`http://${host}:${http.port}/readyz`)
    expect([response.status, await response.text()]).toEqual([503, expect.stringContaining(reason)])
  }
}, 60_000)

test('a single broker starts if the ZooKeeper port is open but unresponsive, and nodes join it on its client port', async () => {
  const port = await allocatePorts()
  const first = new NodeProcess({
    'zookeeper.connect': `${host}:${await serve(socket => socket.resume())}`,
    listeners: `PLAINTEXT://${host}:${port}`,
    'offsets.topic.num.partitions': '1',
    'log.dirs': join(scratch, 'first'),
  })
  await first.logged('zookeeper is unreachable, starting as a single-node cluster')
  const { clusterId } = await first.logged('node started')
  const client = new KafkaClient(port)
  onTestFinished(() => client.close())
  const coordinator = () => client.request(apis.findCoordinator, 3, { key: 'group', keyType: 0 })
  await expect.poll(coordinator, { timeout: 20_000 }).toMatchObject({ errorCode: 0, nodeId: 1 })

  const second = new NodeProcess({
    ...anyPorts,
    'node.id': '2',
    'cluster.id': String(clusterId),
    'controller.quorum.bootstrap.servers': `${host}:${port}`,
    'log.dirs': join(scratch, 'second'),
  })
  await second.logged('node started')
  await expect
    .poll(async () => (await client.metadata()).brokers, { timeout: 20_000 })
    .toHaveLength(2)
}, 60_000)
