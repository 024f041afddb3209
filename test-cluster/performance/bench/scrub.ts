/** Measures what the scrubber costs producers, and the speed and memory of `trimaran verify`. */
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { describeNodes } from '@trimaran/admin/nodes'
import type { VerifyReport } from '@trimaran/admin/verify'
import { withClient } from '@trimaran/client'
import { assert } from '@trimaran/common'
import { runProduce } from 'trimaran/perf'
import type { CliClusterOptions } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'
import { buildPackage, root } from './builds.ts'
import { createLoadTopic, deleteLoadTopic, TrimaranCluster } from './cluster.ts'
import { peakMegabytes, resetPeakMemory, residentMegabytes } from './processes.ts'
import { formatConditions } from './report.ts'
import { readConditions } from './results.ts'

const throughputRatioMin = 0.95
const latencyRatioMax = 1.2
const verifyRatioMin = 0.5
/** The additional memory that three nodes may use to verify five times as much data. */
const extraMegabytesMax = 30

const print = (line: string): boolean => process.stdout.write(`${line}\n`)
const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[values.length >> 1] ?? NaN

async function withCluster<T>(
  options: CliClusterOptions,
  run: (cluster: TrimaranCluster) => Promise<T>,
): Promise<T> {
  const cluster = new TrimaranCluster(options)
  try {
    await cluster.launch()
    return await run(cluster)
  } finally {
    await cluster.stop()
  }
}

const fill = ({ bootstrapServers }: TrimaranCluster, topic: string, megabytes: number) =>
  runProduce({
    bootstrapServers,
    topic,
    numRecords: megabytes * 1000,
    recordSizeBytes: 1000,
    batchBytes: 64 * 1024,
  })

async function countScrubbingNodes({ bootstrapServers }: TrimaranCluster): Promise<number> {
  const { nodes } = await withClient({ bootstrapServer: bootstrapServers }, client =>
    describeNodes(client),
  )
  return [...nodes.values()].filter(({ node }) => node?.scrub?.isRunning === true).length
}

/** Returns whether the targets are met. Passes run back to back, at the default rate. */
async function measureScrubber(options: CliClusterOptions): Promise<boolean> {
  const samples: { isEnabled: boolean; rate: number; p99Ms: number }[] = []
  // This order cancels a steady drift in the machine's speed.
  for (const isEnabled of [false, true, true, false]) {
    const settings = {
      'log.scrub.enable': String(isEnabled),
      'log.scrub.initial.delay.ms': '0',
      'log.scrub.interval.ms': '100',
    }
    await withCluster({ ...options, settings }, async cluster => {
      await fill(cluster, await createLoadTopic(cluster), 300)
      await runOk('sync', [])
      const { bootstrapServers } = cluster
      const steady = {
        bootstrapServers,
        throughput: 1000,
        recordSizeBytes: 1000,
        durationMs: 2500,
      }
      for (let round = 0; round < 5; round++) {
        const topic = await createLoadTopic(cluster)
        const { latency } = await runProduce({ ...steady, topic })
        const { recordsPerSecond: rate } = await fill(cluster, topic, 200)
        // The first round warms up the nodes.
        if (round > 0) samples.push({ isEnabled, rate, p99Ms: latency.p99Ms })
        await deleteLoadTopic(cluster, topic)
      }
      assert((await countScrubbingNodes(cluster)) === (isEnabled ? 3 : 0), 'wrong scrubber state')
    })
  }
  const compare = (label: string, key: 'rate' | 'p99Ms'): number => {
    const [on = NaN, off = NaN] = [true, false].map(isEnabled =>
      median(samples.filter(each => each.isEnabled === isEnabled).map(each => each[key])),
    )
    print(
      `${label}: ${on.toFixed(1)} scrubbing, ${off.toFixed(1)} without (${(on / off).toFixed(2)} ×)`,
    )
    return on / off
  }
  const throughput = compare('Records per second', 'rate')
  return (
    compare('Produce p99 in ms', 'p99Ms') <= latencyRatioMax && throughput >= throughputRatioMin
  )
}

/** Returns the speed relative to one `cat` of all replicas' segments, as a median of three. */
async function compareWithCat(
  cluster: TrimaranCluster,
  topic: string,
  isCached: boolean,
): Promise<number> {
  const files = cluster.nodeIds.flatMap(id =>
    globSync(join(cluster.dataDirectory(id), `${topic}-*/*.log`)),
  )
  const evict = async (): Promise<void> => {
    for (const file of isCached ? [] : files)
      await runOk('dd', [`if=${file}`, 'iflag=nocache', 'count=0'])
  }
  const [catTimes, verifyTimes]: [number[], number[]] = [[], []]
  for (let round = 0; round < 3; round++) {
    await evict()
    const startMs = performance.now()
    await runOk('sh', ['-c', 'cat "$@" > /dev/null', 'sh', ...files])
    catTimes.push(performance.now() - startMs)
    await evict()
    const report: VerifyReport = JSON.parse(await cluster.trimaran('verify', topic, '--json'))
    verifyTimes.push(report.elapsedMs)
  }
  const [catMs, verifyMs] = [median(catTimes), median(verifyTimes)]
  const times = `${verifyMs} ms, cat ${catMs.toFixed(0)} ms`
  print(
    `  from ${isCached ? 'the page cache' : 'disk'}: ${(catMs / verifyMs).toFixed(2)} × cat (${times})`,
  )
  return catMs / verifyMs
}

/** Returns whether the targets are met. The times exclude the startup of the command. */
const measureVerify = (options: CliClusterOptions): Promise<boolean> =>
  withCluster(options, async cluster => {
    const measure = async (megabytes: number) => {
      const topic = await createLoadTopic(cluster)
      await fill(cluster, topic, megabytes)
      await runOk('sync', [])
      const before = residentMegabytes(cluster.pids)
      resetPeakMemory(cluster.pids)
      print(`Verify of 3 × ${megabytes} MB`)
      const ratios = [
        await compareWithCat(cluster, topic, true),
        await compareWithCat(cluster, topic, false),
      ]
      const growth = peakMegabytes(cluster.pids) - before
      print(`  memory growth of all nodes: ${growth.toFixed(0)} MB`)
      await deleteLoadTopic(cluster, topic)
      return { ratio: Math.min(...ratios), growth }
    }
    const [small, large] = [await measure(160), await measure(800)]
    return large.ratio >= verifyRatioMin && large.growth - small.growth <= extraMegabytesMax
  })

/** Returns the exit code, which is 1 if a target is missed. */
export async function runScrub(): Promise<number> {
  const conditions = formatConditions(readConditions())
  const options = {
    main: join(await buildPackage(root), 'bin/trimaran'),
    port: await allocatePorts(),
  }
  const results = [await measureScrubber(options), await measureVerify(options)]
  print(conditions)
  return results.includes(false) ? 1 : 0
}
