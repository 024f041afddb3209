import { connect } from 'node:net'
import { join } from 'node:path'
import { concatBytes } from '@trimaran/common'
import { apis, encodeRequest } from '@trimaran/protocol'
import { runConsume, runProduce } from 'trimaran/perf'
import { expect, onTestFinished, test } from 'vitest'
import { ChildCluster } from '../../support/child-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'

const root = join(import.meta.dirname, '../../..')
const MiB = 1024 * 1024
/** `TRIMARAN_MEMORY_MIB=128 npm run test:extended -- bounds` tries another limit. */
const limitBytes = Number(process.env['TRIMARAN_MEMORY_MIB'] ?? 192) * MiB
const partitionCount = 12
const recordSizeBytes = 100_000
const numRecords = 3_000

/**
 * Opens connections that request the whole topic and never read, and others that send half a
 * request.
 */
function standStill(port: number): void {
  const partitions = Array.from({ length: partitionCount }, (_, partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: MiB,
  }))
  const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * MiB, isolationLevel: 0 }
  const body = { ...limits, replicaId: -1, topics: [{ topic: 'load', partitions }] }
  const fetch = concatBytes(encodeRequest(apis.fetch, 4, { correlationId: 1, clientId: '' }, body))
  const half = Buffer.alloc(MiB / 2)
  half.writeInt32BE(MiB)
  for (let at = 0; at < 30; at++) {
    const socket = connect(port, '127.0.0.1').on('error', () => {})
    socket.pause().write(at < 25 ? Buffer.concat(Array.from({ length: 8 }, () => fetch)) : half)
    onTestFinished(() => void socket.destroy())
  }
}

// The limit is only configured, not enforced, so the test checks peak RSS. That includes pages of
// the Node executable, which the kernel would evict in a container before killing the node.
test(
  'three small nodes sustain 48 producers, consumers, stalled clients and a catching-up follower',
  { timeout: 300_000 },
  async () => {
    // A node that runs from the sources holds 40 MiB more, for stripping their types.
    await runOk(process.execPath, [join(root, 'scripts/package/main.ts')], { timeoutMs: 200_000 })
    const main = join(root, 'generated/bin/trimaran')
    const settings = { 'memory.limit.bytes': String(limitBytes) }
    const cluster = new ChildCluster({ port: await allocatePorts(), settings, main })
    onTestFinished(() => cluster.down())
    await cluster.launch()
    await cluster.createTopic('load', partitionCount, { 'min.insync.replicas': '2' })
    const { bootstrapServers } = cluster
    const produce = () =>
      runProduce({
        bootstrapServers,
        topic: 'load',
        producers: 48,
        workers: 1,
        // On a busy machine the last of 240 requests of 1 MB waits longer than the default.
        requestTimeoutMs: 100_000,
        batchBytes: 1_000_000,
        partitionsPerRequest: 1,
        recordSizeBytes,
        numRecords,
      })
    const idle = cluster.nodes.map(node => node.peakBytes())
    await cluster.node(3).stop()
    await produce()
    cluster.node(3).start()
    standStill(cluster.portOf(1))
    const reading = { bootstrapServers, topics: ['load'], fromBeginning: true, workers: 1 }
    const [produced, consumed] = await Promise.all([
      produce(),
      runConsume({ ...reading, group: 'readers', members: 6, numRecords: 2 * numRecords }),
    ])
    await cluster.whenHealed()
    const peaks = cluster.nodes.map(node => node.peakBytes())
    const inMiB = (sizes: number[]) => sizes.map(bytes => Math.round(bytes / MiB)).join(', ')
    const rate = Math.round(produced.megabytesPerSecond)
    console.log(`idle ${inMiB(idle)} MiB; peaks ${inMiB(peaks)} MiB; ${rate} MB/s`, produced.errors)
    expect(consumed.totalRecords).toBeGreaterThanOrEqual(2 * numRecords)
    expect(cluster.complaints()).toEqual([])
    expect(Math.max(...peaks)).toBeLessThan(limitBytes)
  },
)
