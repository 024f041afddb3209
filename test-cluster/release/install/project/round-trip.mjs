import { startCluster } from 'trimaran'

// On disk, the node also loads the LevelDB binary.
const cluster = await startCluster({ nodes: 1, inMemory: false, directory: 'data' })
try {
  await cluster.createTopic({ name: 'orders', records: [{ key: 'a' }, { key: 'b' }] })
  process.stdout.write(`${(await cluster.records('orders')).length} records\n`)
} finally {
  await cluster.stop()
}
