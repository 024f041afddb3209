// Produces and consumes with every codec across a leader failover, with data on disk.
import assert from 'node:assert/strict'
import { mkdtempSync } from 'node:fs'
import { resolve } from 'node:path'
import { startCluster } from 'trimaran'
import { ClusterClient, Producer } from 'trimaran/client'

const cluster = await startCluster({ inMemory: false, directory: mkdtempSync(resolve('data-')) })
cluster.waitMs = 30_000
await cluster.createTopic({ name: 'orders', partitions: 1 })
const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd']
for (const compression of codecs) {
  const producer = new Producer(client, { topic: 'orders', acks: -1, compression })
  await producer.open()
  await producer.send({ key: Buffer.from(compression), value: Buffer.alloc(500_000, 'tea') })
  await producer.flush()
}
await client.close()
const leader = cluster.leaderOf('orders', 0)
await cluster.kill(leader)
await cluster.produce('orders', { key: 'after' })
await cluster.restart(leader)
const keys = (await cluster.records('orders')).map(({ key }) => key)
assert.deepEqual(keys, [...codecs, 'after'])
await cluster.stop()
console.log('ok')
