/** A node in this process, with real sockets. */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { randomUuid } from '@trimaran/common'
import {
  apis,
  decodeResponse,
  encodeBatch,
  encodeRequest,
  FrameReader,
  responseReader,
} from '@trimaran/protocol'
import { minimalRequest } from '@trimaran/test-support/broker/minimal-request'
import { scramClient } from '@trimaran/test-support/broker/scram-client'
import { loadConfig } from '@trimaran/config/server-config'
import { systemClock } from '@trimaran/runtime/clock'
import { systemRandom } from '@trimaran/runtime/random'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { Client, framed, text } from '@trimaran/test-support/listener/listening'
import { NodeHost } from '../src/node-host.ts'
import { MemoryStorage } from '../src/directories/node-storage.ts'

const users =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="x" user_a="x" user_b="y";'
const config = loadConfig({
  overrides: {
    listeners: 'OUT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'listener.security.protocol.map': 'OUT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    'listener.name.out.plain.sasl.jaas.config': users,
    'listener.name.controller.plain.sasl.jaas.config': users,
    'initial.scram.credentials': 'SCRAM-SHA-256=[name=a,password=x]',
    'connections.max.reauth.ms': '600000',
    'connection.failed.authentication.delay.ms': '20',
  },
})
const random = systemRandom()
const clusterId = randomUuid(random)
const log: Record<string, unknown>[] = []
const host = await NodeHost.open({
  config,
  clusterId,
  clock: systemClock,
  random,
  logEvent: (_level, phrase, fields) => log.push({ phrase, ...fields }),
  openStorage: async () =>
    new MemoryStorage({ clusterId, nodeId: 1, directoryId: randomUuid(random) }).open(),
  onFatal: error => expect.unreachable(String(error)),
})
afterAll(() => host.kill())
const node = host.start(config.voters)
await node.whenImage(({ brokers }) => brokers.get(1)?.fenced === false)
const [port] = host.boundPorts.clients

const request = (api, version: number, body: object = minimalRequest(api)) =>
  Buffer.concat(encodeRequest(api, version, { correlationId: 1, clientId: 'test' }, body))
const handshake = request(apis.saslHandshake, 1, { mechanism: 'PLAIN' })
const authenticate = (message: string) =>
  request(apis.saslAuthenticate, 1, { authBytes: Buffer.from(message) })
const asA = Buffer.concat([handshake, authenticate('\0a\0x')])
const records = encodeBatch({
  records: [{ key: null, value: Buffer.from('v'), headers: [], timestampMs: 1 }],
})
const produce = request(apis.produce, 3, {
  transactionalId: null,
  acks: 1,
  timeoutMs: 1000,
  topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
})
const producedCount = () => node.broker.metrics.forApi(0, 'Produce').requests.value

/** Sends all in one packet, and returns the frames that come until the node closes. */
async function responsesTo(frames: Buffer[], { ends = false, to = port } = {}): Promise<Buffer[]> {
  const client = new Client(to)
  client.send(Buffer.concat(frames))
  if (ends) client.socket.end()
  await client.ended
  const reader = new FrameReader()
  reader.add(Buffer.from(client.received))
  const responses = []
  for (let frame = reader.next(); frame !== null; frame = reader.next()) responses.push(frame)
  return responses
}
const errorOf = (frame: Buffer) =>
  decodeResponse(apis.saslAuthenticate, 1, responseReader(frame)).body.errorCode

test('a Produce is handled only after successful authentication', async () => {
  expect(await responsesTo([produce])).toHaveLength(0)
  expect(await responsesTo([handshake, produce])).toHaveLength(1)
  const [, rejection, ...more] = await responsesTo([
    handshake,
    authenticate('\0a\0y'),
    asA,
    produce,
  ])
  expect([errorOf(rejection), more, producedCount()]).toEqual([58, [], 0])
  expect(await responsesTo([asA, produce], { ends: true })).toHaveLength(3)
  expect(producedCount()).toBe(1)
})

test('a re-authentication waits for earlier requests, and later requests wait for it to succeed', async () => {
  const before = producedCount()
  expect(await responsesTo([asA, produce, asA, produce], { ends: true })).toHaveLength(6)
  const responses = await responsesTo([asA, produce, handshake, authenticate('\0b\0y'), produce])
  expect([responses.length, errorOf(responses[4]), producedCount() - before]).toEqual([5, 58, 3])
})

test('raw messages follow SaslHandshake v0, and an invalid one closes the connection without a response', async () => {
  const old = request(apis.saslHandshake, 0, { mechanism: 'PLAIN' })
  expect(await responsesTo([old, text('\0a\0y'), produce])).toHaveLength(1)
  const client = new Client(port)
  client.send(Buffer.concat([old, text('\0a\0x')]))
  const sizeBytes = (await client.receive(4)).readInt32BE(0)
  expect([...(await client.receive(sizeBytes + 8)).subarray(-4)]).toEqual([0, 0, 0, 0])
})

test('the controller listener has SASL too', async () => {
  const to = host.boundPorts.nodes
  const describe = request(apis.describeCluster, 1, {
    includeClusterAuthorizedOperations: false,
    endpointType: 2,
  })
  expect(await responsesTo([describe], { to })).toHaveLength(0)
  const client = new KafkaClient(to)
  const send = async (message: string) =>
    Buffer.from(
      (await client.request(apis.saslAuthenticate, 2, { authBytes: Buffer.from(message) }))
        .authBytes,
    ).toString()
  await client.request(apis.saslHandshake, 1, { mechanism: 'SCRAM-SHA-256' })
  const scram = scramClient('SCRAM-SHA-256', 'a', 'x')
  const { message, expected } = scram.final(await send(scram.first))
  expect(await send(message)).toBe(expected)
  expect((await client.request(apis.describeCluster, 1, { endpointType: 2 })).clusterId).toBe(
    clusterId,
  )
  client.close()
})

test('a 600 KiB frame closes a connection before authentication, but not after (bound: frame size before authentication)', async () => {
  const large = framed(
    Buffer.concat([request(apis.apiVersions, 0).subarray(4), Buffer.alloc(600 * 1024)]),
  )
  expect(await responsesTo([large])).toHaveLength(0)
  const client = new Client(port)
  client.send(asA)
  await client.receive(50)
  const { length } = client.received
  client.send(large)
  await client.receive(length + 100)
  expect(client.socket.readyState).toBe('open')
})

test('unauthenticated clients stalled in large frames hold a separate 8 MiB, and others can authenticate (bound: bytes before authentication)', async () => {
  const unfinished = framed(Buffer.alloc(512 * 1024)).subarray(0, 500 * 1024)
  const stalled = Array.from({ length: 40 }, () => new Client(port))
  for (const client of stalled) client.send(unfinished)
  await vi.waitFor(
    () => expect(stalled.filter(({ socket }) => socket.destroyed).length).toBeGreaterThan(20),
    10_000,
  )
  expect(host.listener.sasl.usedBytes).toBeLessThanOrEqual(8 * 1024 * 1024)
  expect(host.listener.requestBytes).toBe(0)
  expect(await responsesTo([asA, produce], { ends: true })).toHaveLength(3)
  for (const { socket } of stalled) socket.destroy()
  await expect.poll(() => host.listener.sasl.usedBytes).toBe(0)
})

test('a frame size announced before authentication allocates no memory (CVE-2022-34917)', async () => {
  const before = process.memoryUsage().arrayBuffers
  for (let count = 0; count < 200; count++) new Client(port).send(Buffer.from([0, 8, 0, 0, 0]))
  await expect
    .poll(() => host.listener.sasl.usedBytes, { timeout: 10_000 })
    .toBeGreaterThan(200 * 256)
  expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(20 * 1024 * 1024)
})

test('authentications are counted, and failures log one line without client input', async () => {
  const countOf = (name: string) =>
    Number(
      new RegExp(`^kafka_server_socket_server_metrics_${name}{listener="OUT"} (\\d+)`, 'm').exec(
        node.metrics.prometheusText(),
      )[1],
    )
  const [failed, succeeded] = [
    countOf('failed_authentication_total'),
    countOf('successful_authentication_total'),
  ]
  await Promise.all(
    Array.from({ length: 30 }, (_, at) =>
      responsesTo([handshake, authenticate(`\0invented${at}\0x`)]),
    ),
  )
  await responsesTo([asA], { ends: true })
  expect([
    countOf('failed_authentication_total') - failed,
    countOf('successful_authentication_total') - succeeded,
  ]).toEqual([30, 1])
  const lines = log.filter(({ phrase }) => phrase === 'authentication failed')
  expect(lines[0]).toMatchObject({ listener: 'OUT', remoteAddress: '127.0.0.1' })
  expect(lines.length).toBeLessThan(5)
  expect(JSON.stringify(log)).not.toContain('invented')
})

test('a new connection waits while the node loads a metadata snapshot', async () => {
  const { acceptedCount } = host.listener
  node.raft.beginSnapshotLoad()
  onTestFinished(() => node.raft.endSnapshotLoad())
  const responses = responsesTo([asA], { ends: true })
  await sleep(200)
  expect(host.listener.acceptedCount).toBe(acceptedCount)
  node.raft.endSnapshotLoad()
  expect(await responses).toHaveLength(2)
})
