import { createServer, type AddressInfo, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'
import { ClusterClient, ConnectionError, Producer, type Delivery } from '@trimaran/client'
import type { Delay, ProducerOptions } from '@trimaran/client'

const text = (value: string) => ({ key: null, value: Buffer.from(value) })

async function openProducer(client: ClusterClient, options: Partial<ProducerOptions> = {}) {
  const deliveries: Delivery[] = []
  const onDelivery = (delivery: Delivery) => deliveries.push(delivery)
  const producer = new Producer(client, { topic: 'orders', acks: -1, onDelivery, ...options })
  await producer.open()
  return { producer, deliveries }
}

test('the batch after one with an unknown outcome is not dropped as a duplicate', async () => {
  await using cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'orders', partitions: 1, replicationFactor: 3 })
  const leader = cluster.leaderOf('orders', 0)
  const followers = cluster.nodeIds.filter(nodeId => nodeId !== leader)
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const { producer, deliveries } = await openProducer(client, {
    requestTimeoutMs: 300,
    deliveryTimeoutMs: 1000,
  })
  await producer.send(text('first'))
  await producer.flush()
  for (const nodeId of followers) cluster.pause(nodeId)
  await producer.send(text('second'))
  await producer.flush()
  for (const nodeId of followers) cluster.resume(nodeId)
  await producer.send(text('third'))
  await producer.flush()
  await producer.send(text('fourth'))
  await producer.flush()
  await client.close()
  expect(deliveries.map(({ error }) => error === null)).toEqual([true, false, true, true])
  // The second record was written without an acknowledgement. The third is not treated as its
  // duplicate.
  expect(deliveries.map(({ baseOffset }) => baseOffset)).toEqual([0, -1, 2, 3])
})

// Retried because the response must arrive within 600 ms of wall-clock time.
test(
  'metadata requests are not blocked by produce requests waiting for an unresponsive replica',
  { retry: 1 },
  async () => {
    await using cluster = await startCluster({ nodes: 3 })
    const partitions = 6
    await cluster.createTopic({ name: 'orders', partitions, replicationFactor: 3 })
    const queryTimeoutMs = 300
    const client = new ClusterClient({
      bootstrapServers: cluster.bootstrapServers,
      queryTimeoutMs,
      retryTimeoutMs: 10 * queryTimeoutMs,
    })
    const { producer, deliveries } = await openProducer(client)
    // After these records every broker has responded, so none is marked as failed.
    for (let partition = 0; partition < partitions; partition++) {
      await producer.send(text('first'), partition)
    }
    await producer.flush()
    const hangs = cluster.nodeIds.find(nodeId => nodeId !== cluster.controller()) ?? 0
    cluster.pause(hangs)
    for (let partition = 0; partition < partitions; partition++) {
      if (cluster.leaderOf('orders', partition) === hangs) continue
      await producer.send(text('second'), partition)
    }
    const flushed = producer.flush()
    const startedMs = performance.now()
    await client.metadata(['orders'])
    // The client tries the unresponsive broker once, then the next one.
    expect(performance.now() - startedMs).toBeLessThan(2 * queryTimeoutMs)
    expect(deliveries).toHaveLength(partitions)
    cluster.resume(hangs)
    await flushed
    await client.close()
    expect(deliveries.every(({ error }) => error === null)).toBe(true)
  },
)

test('a partitioned leader is not queried for metadata', async () => {
  await using cluster = await startCluster({
    nodes: 3,
    config: { 'broker.session.timeout.ms': '1500' },
  })
  await cluster.createTopic({ name: 'orders', partitions: 3, replicationFactor: 3 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const { producer, deliveries } = await openProducer(client, { requestTimeoutMs: 200 })
  // Broker 1 leads this partition, and is the client's first choice for metadata.
  const partition = [0, 1, 2].find(at => cluster.leaderOf('orders', at) === 1) ?? -1
  await producer.send(text('first'), partition)
  await producer.flush()
  cluster.partition([1])
  await producer.send(text('second'), partition)
  // Broker 1 is still reachable and believes that it leads, but the others have elected a new
  // leader.
  await producer.flush()
  expect(cluster.explain().cuts.length).toBeGreaterThan(0)
  cluster.heal()
  await client.close()
  expect(deliveries.map(({ error }) => error)).toEqual([null, null])
}, 20_000)

test('a closed client opens no connection, even for an operation in progress', async () => {
  const sockets: Socket[] = []
  const unresponsive = createServer(socket => sockets.push(socket.resume())).listen(0, '127.0.0.1')
  await expect.poll(() => unresponsive.listening).toBe(true)
  const { port } = unresponsive.address() as AddressInfo
  const client = new ClusterClient({
    bootstrapServers: `127.0.0.1:${port}`,
    queryTimeoutMs: 100,
    retryTimeoutMs: 5000,
  })
  // The client retries this error, as it would during a brief outage.
  const pending = client.retry(async () => {
    await client.anyBroker().catch(() => {})
    throw new ConnectionError('not yet')
  })
  const failed = pending.catch((error: unknown) => (error as Error).message)
  await expect.poll(() => sockets.length).toBeGreaterThan(0)
  await client.close()
  expect(await failed).toContain('closed')
  const before = sockets.length
  await sleep(300)
  expect(sockets).toHaveLength(before)
  await expect.poll(() => sockets.every(socket => socket.readableEnded)).toBe(true)
  unresponsive.close()
}, 4000)

test('a producer that is waiting for replicas reports the delay and the ISR', async () => {
  await using cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({
    name: 'orders',
    partitions: 1,
    replicationFactor: 3,
    configs: { 'min.insync.replicas': '3' },
  })
  const leader = cluster.leaderOf('orders', 0) as number
  const lost = cluster.nodeIds.find(nodeId => nodeId !== leader) as number
  await cluster.kill(lost)
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const delays: Delay[] = []
  const options = { topic: 'orders', acks: -1, deliveryTimeoutMs: 3_000 } as const
  const producer = new Producer(client, { ...options, onDelay: delay => delays.push(delay) })
  await producer.open()
  await producer.send(text('waits'))
  await producer.flush()
  await client.close()
  expect(delays).toHaveLength(1)
  expect(delays[0]).toMatchObject({
    partition: 0,
    leader,
    replicas: expect.arrayContaining([lost]),
  })
  expect(delays[0]?.inSync).not.toContain(lost)
  expect(delays[0]?.error).toContain('NOT_ENOUGH_REPLICAS')
})

test('every concurrent send resolves after the buffer was full', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const { producer, deliveries } = await openProducer(client)
  const record = { key: null, value: Buffer.alloc(100_000) }
  let resolved = 0
  for (let sent = 0; sent < 400; sent++) void producer.send(record).then(() => resolved++)
  await producer.flush()
  await client.close()
  expect(deliveries.flatMap(({ records }) => records)).toHaveLength(400)
  expect(resolved).toBe(400)
})

test('sendAll waits for a full buffer, and keeps the records before an error', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 2 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const { producer, deliveries } = await openProducer(client, { bufferBytes: 60 })
  await producer.sendAll(['a', 'b', 'c'].map(text), () => 1)
  expect(deliveries).toMatchObject([{ partition: 1, records: { length: 3 }, error: null }])
  const [valid, invalid] = [text('d'), text('e')]
  const partitionOf = (record: object): number => {
    if (record === invalid) throw new Error('no partition')
    return 0
  }
  await expect(producer.sendAll([valid, invalid], partitionOf)).rejects.toThrow('no partition')
  await producer.flush()
  await client.close()
  expect(deliveries.slice(1)).toMatchObject([{ partition: 0, records: [valid], error: null }])
})
