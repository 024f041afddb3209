/** Measures startup, idle memory and failover. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { must } from '@trimaran/common'
import { runOk } from '../../support/run.ts'
import { seedTopic, untilHealthy } from './client.ts'
import { measureFailover } from './failover.ts'
import { residentMegabytes } from './processes.ts'
import type { Side } from './results.ts'
import { roundsMin, type WorkloadRun } from './runner.ts'

/** Kafka takes over ten seconds to start or fail over, with little relative variance. */
const kafkaRounds = roundsMin
/** Long enough for V8 to shrink an idle heap, for which it waits 30 s. */
const idleMs = 35_000
/** A JVM with a fixed heap size does not shrink it. */
const kafkaIdleMs = 5_000

export async function startup(run: WorkloadRun): Promise<void> {
  const { testbed } = run
  await testbed.fillCompileCaches()
  await run.interleave(async side => {
    const cluster = await testbed.create(side, 'replicated')
    const startMs = performance.now()
    const [, acknowledgedMs] = await Promise.all([
      cluster.launch(),
      seedTopic(cluster.addresses, { name: 'first' }).then(() => performance.now()),
    ])
    await testbed.stop(side)
    return { value: acknowledgedMs - startMs }
  }, kafkaRounds)
}

/** Plain JavaScript, so that the process loads nothing but the package. */
export const inProcessScript = (options: object): string => `
const startMs = performance.now()
import(process.argv[2]).then(async ({ startCluster }) => {
  const cluster = await startCluster(${JSON.stringify(options)})
  process.stdout.write(String(performance.now() - startMs))
  await cluster.stop()
})`

export async function inProcessStartup(run: WorkloadRun): Promise<void> {
  const { testbed } = run
  await testbed.stopAll()
  const script = join(testbed.directory, 'start-cluster.cjs')
  writeFileSync(script, inProcessScript({ nodes: 3 }))
  const measure = async (side: Side) => {
    const entry = pathToFileURL(join(must(testbed.packages.get(side), side), 'index.js'))
    const { stdout } = await runOk(process.execPath, [script, entry.href])
    return { value: JSON.parse(stdout) as number }
  }
  for (const side of testbed.packages.keys()) await measure(side)
  await run.interleave(measure, 0)
}

/** To save time, the Trimaran clusters idle while Kafka starts. */
export async function idleMemory(run: WorkloadRun): Promise<void> {
  const { testbed } = run
  await testbed.fillCompileCaches()
  for (let round = 1; round <= run.rounds; round++) {
    await run.sampleBackground()
    const readings: Promise<void>[] = []
    for (const side of testbed.sides.toReversed()) {
      const cluster = await testbed.create(side, 'replicated')
      await cluster.launch()
      await seedTopic(cluster.addresses, { name: 'idle', partitions: 100 })
      const delayMs = side === 'kafka' ? kafkaIdleMs : idleMs
      const read = (): void => run.record(side, { value: residentMegabytes(cluster.pids) })
      readings.push(sleep(run.isSmoke ? 0 : delayMs).then(read))
    }
    await Promise.all(readings)
    await testbed.stopAll()
  }
}

export async function failover(run: WorkloadRun): Promise<void> {
  const { testbed } = run
  await testbed.stopAll()
  await testbed.use('replicated')
  await run.interleave(async (side, round) => {
    const cluster = testbed.cluster(side)
    const { killedId, elapsedMs } = await measureFailover(cluster, round)
    if (round === run.rounds || (side === 'kafka' && round === kafkaRounds))
      await testbed.stop(side)
    else {
      await cluster.restart(killedId)
      await untilHealthy(cluster.addresses)
    }
    return { value: elapsedMs }
  }, kafkaRounds)
  await testbed.stopAll()
}
