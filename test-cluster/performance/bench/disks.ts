/** Measures a move between log directories, and produce latency while another directory hangs. */
import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { apis } from '@trimaran/protocol'
import { runProduce } from 'trimaran/perf'
import { runOk } from '../../support/run.ts'
import { createTopic, describeTopic, poll, withConnection } from './client.ts'
import type { TrimaranCluster } from './cluster.ts'
import { logDirsOf, withDiskFaults } from './disk-fault-cluster.ts'
import { peakMegabytes, resetPeakMemory, residentMegabytes } from './processes.ts'

const moveRatioMin = 0.5
const latencyRatioMax = 2
/** More than the threads of the file I/O pool. */
const hungPartitionCount = 100

const print = (line: string): boolean => process.stdout.write(`${line}\n`)

async function elapsedMs(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

/** Moves node 1's replicas of a topic, and waits until the target directory serves them. */
function moveTopic(cluster: TrimaranCluster, name: string, count: number, path: string) {
  const partitions = Array.from({ length: count }, (_, at) => at)
  return withConnection([cluster.address(1)], async broker => {
    await poll(`${name} is in sync`, () => describeTopic(broker, name, { inSync: true }))
    await broker.request(apis.alterReplicaLogDirs, {
      dirs: [{ path, topics: [{ name, partitions }] }],
    })
    await poll(
      `${name} is in ${path}`,
      async () => {
        const topics = [{ topic: name, partitions }]
        const { results } = await broker.request(apis.describeLogDirs, { topics })
        const others = results.filter(({ logDir }) => logDir !== path)
        // The source folder is removed only once the copy is durable.
        const isGone = others.every(
          each => each.topics.length === 0 && !existsSync(`${each.logDir}/${name}-0`),
        )
        return isGone || null
      },
      10,
    )
  })
}

/** Returns the speed of a move relative to `cp` and `sync`, as the median of three rounds. */
async function measureMove(
  cluster: TrimaranCluster,
  logDirs: readonly [string, string],
  megabytes: number,
) {
  const topic = `move${megabytes}`
  const configs = { 'min.insync.replicas': '1' }
  await withConnection(cluster.addresses, admin =>
    createTopic(admin, { name: topic, replicas: [1], configs }),
  )
  let [from, to] = logDirs
  await moveTopic(cluster, topic, 1, from)
  const records = { numRecords: megabytes * 1000, recordSizeBytes: 1000, batchBytes: 256 * 1024 }
  await runProduce({ bootstrapServers: cluster.bootstrapServers, topic, ...records })
  const [pids, copy] = [[cluster.pid(1)], join(cluster.directory, 'copy')]
  const before = residentMegabytes(pids)
  resetPeakMemory(pids)
  const ratios = []
  for (let round = 0; round < 3; round++, [from, to] = [to, from]) {
    await runOk('sync', [])
    const copyMs = await elapsedMs(async () => {
      await runOk('cp', ['-r', '--reflink=never', join(from, `${topic}-0`), copy])
      await runOk('sync', [])
    })
    rmSync(copy, { recursive: true })
    await runOk('sync', [])
    ratios.push(copyMs / (await elapsedMs(() => moveTopic(cluster, topic, 1, to))))
  }
  const [, ratio = 0] = ratios.toSorted((a, b) => a - b)
  const growth = (peakMegabytes(pids) - before).toFixed(0)
  print(`Move of ${megabytes} MB: ${ratio.toFixed(2)} × cp and sync, memory growth ${growth} MB`)
  return ratio
}

/** Returns the ratio of produce p99 during and before the hang, with load on both directories. */
async function measureHang(
  cluster: TrimaranCluster,
  logDirs: readonly [string, string],
  hang: () => void,
) {
  const topics = [
    ['healthy', 6, logDirs[0]],
    ['hung', hungPartitionCount, logDirs[1]],
  ] as const
  for (const [name, partitions, path] of topics) {
    await withConnection(cluster.addresses, admin => createTopic(admin, { name, partitions }))
    await moveTopic(cluster, name, partitions, path)
  }
  const { bootstrapServers } = cluster
  const load = { bootstrapServers, throughput: 500, recordSizeBytes: 1000, durationMs: 15_000 }
  const measure = async (): Promise<number> => {
    const [healthy] = await Promise.all(topics.map(([topic]) => runProduce({ ...load, topic })))
    return healthy?.latency.p99Ms ?? NaN
  }
  await measure()
  const beforeMs = await measure()
  hang()
  const duringMs = await measure()
  print(
    `Produce p99: ${beforeMs.toFixed(1)} ms before the hang, ${duringMs.toFixed(1)} ms during it`,
  )
  return duringMs / beforeMs
}

/** Returns the exit code, which is 1 if a target is missed. */
export const runDisks = (): Promise<number> =>
  withDiskFaults(2, async (cluster, hang) => {
    const logDirs = (await logDirsOf(cluster, 1)) as [string, string]
    const moves = [
      await measureMove(cluster, logDirs, 200),
      await measureMove(cluster, logDirs, 2000),
    ]
    const latency = await measureHang(cluster, logDirs, () => hang(logDirs[1]))
    return Math.min(...moves) >= moveRatioMin && latency <= latencyRatioMax ? 0 : 1
  })
