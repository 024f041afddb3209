import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createConnection } from 'node:net'
import { createInterface } from 'node:readline'
import { Kafka } from 'kafkajs'
import { ClusterError } from 'trimaran'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { hostAddressVariable, startHost } from '../src/runners/host/host-process.ts'
import { HostProvider } from '../src/runners/cluster-provider.ts'
import { startFailingConsumer } from './support/failing-consumer.ts'

let endHost: () => Promise<void>
/** Two workers of a test runner. */
const [one, other] = [new HostProvider(), new HostProvider()]
beforeAll(async () => {
  endHost = await startHost({ nodes: 1 })
})
afterAll(async () => {
  await Promise.all([one.close(), other.close()])
  await endHost()
})

const options = { nodes: 1 }

async function begun(provider: HostProvider, waitMs = 10_000) {
  const lease = await provider.acquire(options)
  return { cluster: lease.begin(waitMs), end: (hasFailed = false) => lease.end(hasFailed) }
}

test('workers have clusters of their own, and names that do not collide', async () => {
  const leases = await Promise.all([begun(one), begun(other)])
  const [a, b] = leases.map(({ cluster }) => cluster)
  expect(a?.clusterId).not.toBe(b?.clusterId)
  await a?.createTopic({ name: 'orders', partitions: 1, records: [{ key: 'a' }] })
  await b?.createTopic({ name: 'orders', partitions: 2 })
  await b?.kill(1)
  expect(await a?.events.until('topic.created')).toEqual(a?.events.all({ topic: 'orders' })[0])
  expect(await a?.records('orders')).toMatchObject([{ key: 'a' }])
  await Promise.all(leases.map(lease => lease.end()))
  await using next = (await begun(one)).cluster
  expect(next.topicNames()).toEqual([])
  expect(next.logDirs.paths(1)).toEqual(['/memory/data'])
  await expect(next.logDirs.fail(1, '/memory/data')).rejects.toThrow('one log directory')
  expect(next.leaderOf('orders', 0)).toBe(null)
})

test("a remote cluster's methods are synchronous wherever a local one's are", async () => {
  await using cluster = (await begun(one)).cluster
  await cluster.createTopic({
    name: 'orders',
    partitions: 1,
    records: [{ key: 'a', value: { total: 10 } }],
  })
  expect(cluster.leaderOf('orders', 0)).toBe(1)
  expect(cluster.brokers).toHaveLength(1)
  expect(cluster.lagOf('billing', 'orders')).toBe(1)
  expect(cluster.lagOf('billing')).toBe(Infinity)
  const account = cluster.explain()
  expect(account.partitions).toMatchObject([{ topic: 'orders', leader: 1 }])
  expect(String(account)).toMatch(/^Cluster .*orders/s)
  await cluster.clock.advance(1000)
  expect(cluster.clock.nowMs()).toBeGreaterThan(Date.now() + 900)
  const [record] = await cluster.until.stored('orders', 1)
  expect(record).toMatchObject({ key: 'a', value: { total: 10 } })
  expect(record?.bytes.value).toEqual(Buffer.from('{"total":10}'))
})

test('successive waits time out before their test does', async () => {
  await using cluster = (await begun(one, 300)).cluster
  await expect(cluster.until.leader('orders', 0)).rejects.toThrow(/^waited (300|[12]\d\d) ms/)
  await expect(cluster.until.leader('orders', 0)).rejects.toThrow(/^waited 100 ms/)
  cluster.waitMs = 10
  await expect(cluster.until.leader('orders', 0)).rejects.toThrow(/^waited 10 ms/)
})

test('a failNext handle works across processes', async () => {
  await using cluster = (await begun(one)).cluster
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const producer = cluster.connect(Kafka).producer()
  await producer.connect()
  const failure = cluster.failNext({ api: 'produce', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 })
  expect(failure.left).toBe(2)
  await producer.send({ topic: 'orders', messages: [{ key: 'a', value: 'b' }] })
  await failure.happened
  expect(failure.left).toBe(0)
  const cancelled = cluster.failNext({ api: 'produce', after: 'stored', optional: true })
  cancelled.cancel()
  await expect(cancelled.happened).rejects.toThrow('cancelled')
})

test('remote errors keep their class and code, and their stack points to the caller', async () => {
  await using cluster = (await begun(one)).cluster
  const later = await cluster.kill(7).catch((error: unknown) => error)
  expect(later).toBeInstanceOf(ClusterError)
  expect(later).toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringContaining('there is no node 7'),
  })
  expect((later as ClusterError).stack?.split('\n')[1]).toContain('testkit-host.ci.test.ts')
  expect(() => cluster.pause(7)).toThrow(ClusterError)
  const read = await cluster.records('ordres').catch((error: unknown) => error)
  expect((read as ClusterError).stack?.split('\n')[1]).toContain('testkit-host.ci.test.ts')
  await cluster.createTopic({ name: 'orders' })
  await expect(cluster.createTopic({ name: 'orders' })).rejects.toMatchObject({
    kafkaError: 'TOPIC_ALREADY_EXISTS',
  })
})

test('a host that cannot start reports the reason', async () => {
  await expect(startHost({ nodes: 0 })).rejects.toMatchObject({
    code: 'BAD_CONFIG',
    message: expect.stringContaining('nodes must be a positive integer, got 0'),
  })
})

test('a released cluster rejects further calls', async () => {
  const { cluster, end } = await begun(one)
  await end()
  expect(() => cluster.controller()).toThrow('the test has ended')
})

test('a failed test gets its handler errors and pending calls, and its cluster is replaced', async () => {
  const { cluster, end } = await begun(one)
  await cluster.createTopic({ name: 'orders', records: [{ key: 'a' }] })
  const thrown = await startFailingConsumer(cluster)
  await expect(cluster.until.consumed('billing', 'orders', { timeoutMs: 0 })).rejects.toMatchObject(
    {
      message: expect.stringContaining('eachMessage of group billing threw TypeError: my bug'),
      cause: thrown,
    },
  )
  const waiting = cluster.until.leader('never', 0).catch((error: Error) => error.message)
  expect(await end(true)).toContainEqual(expect.stringContaining('waiting for until.leader'))
  expect(await waiting).toContain('the cluster was stopped')
})

test('the host rejects a connection without the secret', async () => {
  const path = process.env[hostAddressVariable]?.split('@')[1] ?? ''
  const socket = createConnection(path)
  const wrong = Buffer.alloc(68, 'x')
  wrong.writeUInt32BE(64)
  socket.write(wrong)
  socket.on('error', () => {})
  await once(socket, 'close')
  expect(socket.bytesRead).toBe(0)
})

/** A test runner that starts a host with one cluster and then waits. */
const runner = `
  import { hostAddressVariable, startHost } from '${import.meta.dirname}/../src/runners/host/host-process.ts'
  await startHost({ nodes: 1, clusters: 1 })
  console.log(process.env[hostAddressVariable])
  setInterval(() => {}, 1000)`

test('with one shared cluster, tests take turns, and the host exits when the runner is killed', async () => {
  const child = spawn(process.execPath, ['--input-type=module-typescript', '-e', runner], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  const [address] = (await once(createInterface(child.stdout), 'line')) as [string]
  const own = process.env[hostAddressVariable]
  process.env[hostAddressVariable] = address
  const [first, second] = [new HostProvider(), new HostProvider()]
  await Promise.all([first.load(), second.load()])
  process.env[hostAddressVariable] = own
  const { cluster } = await begun(first)
  const waiting = begun(second)
  expect(await Promise.race([waiting, cluster.kill(1)])).toBe(undefined)
  // The host reclaims the cluster when the worker's connection closes, as it would if the worker
  // died.
  await first.close()
  const next = await waiting
  expect(next.cluster.topicNames()).toEqual([])
  child.kill('SIGKILL')
  await expect.poll(() => existsSync(address.split('@')[1] ?? '')).toBe(false)
  await expect(next.cluster.records('orders')).rejects.toThrow('has exited')
})

test('a secured remote cluster provides its credentials and reports its denials', async () => {
  const lease = await one.acquire({ nodes: 1, security: { mechanism: 'OAUTHBEARER' } })
  await using cluster = lease.begin(10_000)
  await cluster.createTopic({ name: 'orders' })
  const admin = cluster.connect(Kafka, { as: 'bob' }).admin()
  await expect(admin.deleteTopics({ topics: ['orders'] })).rejects.toThrow(/authorized/)
  const wait = cluster.until.members('billing', 1, { timeoutMs: 0 })
  await expect(wait).rejects.toThrow('Denied: User:bob may not DELETE TOPIC orders')
})

test('repeated headers and 64-bit IDs reach the host and return unchanged', async () => {
  await using cluster = (await begun(one)).cluster
  const headerList = [0xfe, 0xff].map(byte => ({ key: 'a', value: Buffer.of(byte) }))
  const records = [{ value: { id: 2n ** 63n - 1n }, headerList }]
  await cluster.createTopic({ name: 'orders', records })
  await cluster.assert.exactlyOnce('orders', records)
  const [{ value, bytes }] = await cluster.records('orders')
  expect([String(value.id), bytes.headers]).toEqual(['9223372036854775807', headerList])
})
