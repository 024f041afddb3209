import { expect, test } from 'vitest'
import { apis, encodeBatch, errorCodes } from '@trimaran/protocol'
import { startCluster } from 'trimaran'
import { ClusterClient, listOffsets, PartitionReader, Producer } from '../src/index.ts'

test('partitions that have a leader are read while another one of the topic has none', async () => {
  await using cluster = await startCluster({ nodes: 3 })
  await cluster.createTopic({ name: 'orders', partitions: 3, replicationFactor: 1 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const producer = new Producer(client, { topic: 'orders', acks: -1 })
  await producer.open()
  for (const partition of [0, 1, 2]) {
    await producer.send({ key: null, value: Buffer.from(`in ${partition}`) }, partition)
  }
  await producer.flush()
  await cluster.kill(cluster.leaderOf('orders', 2) as number)
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign(
    [0, 1, 2].map(partition => ({ topic: 'orders', partition, nextOffset: 0, highWatermark: -1 })),
  )
  const seen = new Set<string>()
  while (seen.size < 2) {
    for (const { value } of await reader.poll()) seen.add(Buffer.from(value ?? []).toString())
  }
  expect([...seen].toSorted()).toEqual(['in 0', 'in 1'])
  await client.close()
})

test('deleted records are skipped, unless their offset was requested explicitly', async () => {
  await using cluster = await startCluster({ nodes: 1 })
  await cluster.createTopic({ name: 'orders', partitions: 1 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const producer = new Producer(client, { topic: 'orders', acks: -1 })
  await producer.open()
  for (const value of ['a', 'b', 'c'])
    await producer.send({ key: null, value: Buffer.from(value) }, 0)
  await producer.flush()
  const partitions = [{ partitionIndex: 0, offset: 2 }]
  await client.request(apis.deleteRecords, {
    topics: [{ name: 'orders', partitions }],
    timeoutMs: 1000,
  })
  const emitted: string[] = []
  const emit = (position: { readonly nextOffset: number }, to: number): void => {
    emitted.push(`${position.nextOffset} to ${to}`)
  }
  const positionAt = (nextOffset: number) => [
    { topic: 'orders', partition: 0, nextOffset, highWatermark: -1 },
  ]
  const reader = new PartitionReader(client, {
    readCommitted: false,
    whenGone: { to: -1, tell: emit },
  })
  reader.assign(positionAt(0))
  const seen: string[] = []
  while (seen.length < 1) {
    for (const { value } of await reader.poll()) seen.push(Buffer.from(value ?? []).toString())
  }
  expect(seen).toEqual(['c'])
  // A reader has an offset beyond the end of the log after a topic was deleted and created again.
  reader.assign(positionAt(100))
  while (emitted.length < 2) await reader.poll()
  expect(emitted).toEqual(['0 to 2', '100 to 3'])
  const strict = new PartitionReader(client, { readCommitted: false })
  strict.assign(positionAt(0))
  await expect(strict.poll()).rejects.toThrow('Offset 0 of orders-0 is out of range')
  await client.close()
})

test.each([1, 2])('a failed poll skips no record of another partition (%i nodes)', async nodes => {
  await using cluster = await startCluster({ nodes })
  await cluster.createTopic({ name: 'orders', partitions: 2, replicationFactor: 1 })
  const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
  const producer = new Producer(client, { topic: 'orders', acks: -1 })
  await producer.open()
  await producer.send({ key: null, value: Buffer.from('a') }, 0)
  await producer.flush()
  const healthy = { topic: 'orders', partition: 0, nextOffset: 0, highWatermark: -1 }
  const failing = { ...healthy, partition: 1, nextOffset: 100 }
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign([healthy, failing])
  await expect(reader.poll()).rejects.toThrow('Offset 100 of orders-1 is out of range')
  // Requests on a connection are ordered, so the first leader's fetch has completed after this.
  await listOffsets(client, 'orders', [0], -1)
  failing.nextOffset = 0
  expect(await reader.poll(0)).toMatchObject([{ partition: 0, offset: 0 }])
  await client.close()
})

test('a leader that withholds records, as during a download, is not polled in a busy loop', async () => {
  const waitsMs = new Map<number, number>()
  const client = {
    topic: async () => ({ partitions: [0, 1].map(id => ({ partitionIndex: id, leaderId: id })) }),
    broker: async (id: number) => ({
      async request(_api, { maxWaitMs }) {
        waitsMs.set(id, maxWaitMs)
        return { errorCode: 0, responses: [] }
      },
    }),
  }
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign([
    { topic: 'orders', partition: 0, nextOffset: 0, highWatermark: 5 },
    { topic: 'orders', partition: 1, nextOffset: 5, highWatermark: 5 },
  ])
  await reader.poll()
  expect(waitsMs.get(0)).toBeGreaterThan(0)
  expect(waitsMs.get(1)).toBe(0)
})

test.each(['KAFKA_STORAGE_ERROR', 'REQUEST_TIMED_OUT'])(
  'a lookup that fails with %s does not report a missing leader',
  async name => {
    const partitions = [{ partitionIndex: 0, leaderId: 1, errorCode: errorCodes[name] }]
    const client = {
      retry: attempt => attempt(),
      topic: async () => ({ partitions }),
      broker: async () => ({ request: async () => ({ topics: [{ name: 'orders', partitions }] }) }),
    }
    await expect(listOffsets(client, 'orders', [0], 1000)).rejects.toThrow(name)
  },
)

test('a reader backs off after a partition error', async () => {
  const partitions = [{ partitionIndex: 0, leaderId: 1, errorCode: errorCodes.KAFKA_STORAGE_ERROR }]
  const request = async () => ({ errorCode: 0, responses: [{ topic: 'orders', partitions }] })
  const client = { topic: async () => ({ partitions }), broker: async () => ({ request }) }
  const reader = new PartitionReader(client, { readCommitted: false })
  reader.assign([{ topic: 'orders', partition: 0, nextOffset: 0, highWatermark: -1 }])
  const startMs = performance.now()
  expect(await reader.poll()).toEqual([])
  expect(performance.now() - startMs).toBeGreaterThan(25)
})

test('a fetch is returned over several polls, and its rest is dropped after a seek', async () => {
  const records = [0, 1].map(() => ({ value: Buffer.from('a'), timestampMs: 0 }))
  const fetchOffsets: number[] = []
  async function request(_api, { topics }) {
    const { fetchOffset } = topics[0].partitions[0]
    fetchOffsets.push(fetchOffset)
    const batches = [0, 2, 4]
      .filter(baseOffset => baseOffset + 2 > fetchOffset)
      .map(baseOffset => encodeBatch({ baseOffset, records }))
    const data = { partitionIndex: 0, errorCode: 0, highWatermark: 6 }
    const partitions = [{ ...data, records: Buffer.concat(batches) }]
    return { errorCode: 0, responses: [{ topic: 'orders', partitions }] }
  }
  const client = {
    topic: async () => ({ partitions: [{ partitionIndex: 0, leaderId: 1 }] }),
    broker: async () => ({ request }),
  }
  const reader = new PartitionReader(client, { readCommitted: false, pollRecordsTarget: 1 })
  const position = { topic: 'orders', partition: 0, nextOffset: 1, highWatermark: -1 }
  const poll = async () => (await reader.poll()).map(({ offset }) => offset)
  reader.assign([position])
  expect([await poll(), await poll()]).toEqual([[1], [2, 3]])
  expect([position.nextOffset, reader.isAtEnd]).toEqual([4, false])
  position.nextOffset = 0
  expect([await poll(), await poll()]).toEqual([[], [0, 1]])
  reader.assign([position])
  expect([await poll(), await poll()]).toEqual([
    [2, 3],
    [4, 5],
  ])
  expect([fetchOffsets, reader.isAtEnd]).toEqual([[1, 0, 2], true])
})
