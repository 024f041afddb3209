/** Measures a move between log directories, and produce latency while another directory hangs. */
import { existsSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assert } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { runProduce } from 'trimaran/perf'
import { buildDiskFaults } from '../differential/disk-faults.ts'
import { allocatePorts } from '../support/ports.ts'
import { runOk } from '../support/run.ts'
import { buildPackage, root } from './builds.ts'
import { createTopic, describeTopic, poll, withConnection } from './client.ts'
import { TrimaranCluster } from './cluster.ts'
import { peakMegabytes, resetPeakMemory, residentMegabytes } from './processes.ts'
import { formatConditions } from './report.ts'
import { readConditions } from './results.ts'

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
export async function runDisks(): Promise<number> {
  const conditions = formatConditions(readConditions())
  const parent = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-bench-')))
  const env = {
    ...process.env,
    LD_PRELOAD: await buildDiskFaults(parent),
    FAULT_HUNG: join(parent, 'hung'),
    FAULT_UNREADABLE: join(parent, 'unreadable'),
    FAULT_TRIGGERED: join(parent, 'triggered'),
  }
  const main = join(await buildPackage(root), 'bin/trimaran')
  const port = await allocatePorts()
  const cluster = new TrimaranCluster({ main, parent, env, port, logDirCount: 2 })
  try {
    await cluster.launch()
    const { results } = await withConnection([cluster.address(1)], broker =>
      broker.request(apis.describeLogDirs, { topics: [] }),
    )
    const logDirs = results.map(({ logDir }) => logDir) as [string, string]
    const moves = [
      await measureMove(cluster, logDirs, 200),
      await measureMove(cluster, logDirs, 2000),
    ]
    const latency = await measureHang(cluster, logDirs, () =>
      symlinkSync(logDirs[1], env.FAULT_HUNG),
    )
    assert(existsSync(env.FAULT_TRIGGERED), 'no write to the second directory has hung')
    print(conditions)
    return Math.min(...moves) >= moveRatioMin && latency <= latencyRatioMax ? 0 : 1
  } finally {
    await cluster.stop()
    rmSync(parent, { recursive: true, force: true, maxRetries: 5 })
  }
}
