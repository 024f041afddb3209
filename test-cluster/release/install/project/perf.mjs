import { startCluster } from 'trimaran'
import { runProduce } from 'trimaran/perf'

const cluster = await startCluster({ nodes: 1 })
try {
  await cluster.createTopic({ name: 'load' })
  const { bootstrapServers } = cluster
  const { records, cpuMs } = await runProduce({
    bootstrapServers,
    topic: 'load',
    numRecords: 20,
    recordSizeBytes: 100,
  })
  console.log(process.versions.node, records, cpuMs > 0)
} finally {
  await cluster.stop()
}
