/** Measures the latency of a light producer while another client repeats an expensive job. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import { formatBootstrap } from '../client.ts'
import { TrimaranCluster } from '../cluster.ts'
import { CpuMeter, runFranzGo } from '../load-client.ts'
import type { Sample, Side } from '../results.ts'
import { warmJitPercent } from '../rounds.ts'
import type { Workload, WorkloadRun } from '../runner.ts'
import { type Clients, type Dataset, httpUrls, populate, startClients } from './clients.ts'
import { jobs } from './jobs.ts'
import { watchStalls } from './stalls.ts'

const variants = {
  bystander: { topology: 'single', size: 500, title: 'one node' },
  'replicated-bystander': { topology: 'replicated', size: 500, title: 'three nodes' },
  'large-bystander': { topology: 'single', size: 5000, title: 'one node, 50,000 partitions' },
} as const
type Suite = keyof typeof variants

const fullTimesMs = { alone: 300, round: 1_500, warmUp: 1_500 }
const smokeTimesMs = { alone: 0, round: 200, warmUp: 0 }
const smokeSizeDivisor = 25
const produceWarmUpMs = { kafka: 20_000, current: 4_000, release: 4_000 }
const kafkaWarmUpMs = { allJobs: 20_000, eachJobMax: 4_000 }
const profileSeconds = 5

const timesOf = ({ isSmoke }: WorkloadRun) => (isSmoke ? smokeTimesMs : fullTimesMs)

function urlsOf({ testbed }: WorkloadRun, side: Side): string[] {
  const cluster = testbed.cluster(side)
  return cluster instanceof TrimaranCluster ? httpUrls(cluster) : []
}

async function metered<T>(run: WorkloadRun, side: Side, work: () => Promise<T>) {
  const meter = new CpuMeter({ run, side })
  meter.mark('start')
  const result = await work()
  meter.mark('stop')
  return { result, meter }
}

/** Runs one round on Trimaran, and on Kafka as many as its JIT compilers need. */
async function warmUp(run: WorkloadRun, side: Side, clients: Clients) {
  const startMs = performance.now()
  for (let isWarm = false; !isWarm;) {
    const { meter } = await metered(run, side, () => clients.runWithBystander(timesOf(run).warmUp))
    const { jitPercent = 0 } = meter.costs(1, 0)
    isWarm =
      run.isSmoke ||
      jitPercent < warmJitPercent ||
      performance.now() - startMs > kafkaWarmUpMs.eachJobMax
  }
}

async function prepare(run: WorkloadRun, side: Side, size: number): Promise<Dataset> {
  run.log(`  creating ${size} topics and groups on ${side}`)
  const servers = formatBootstrap(run.testbed.cluster(side).addresses)
  const dataset = await populate({ servers, urls: urlsOf(run, side).join(), size })
  if (run.isSmoke) return dataset
  // At its own rate, the bystander would need minutes to get the produce path compiled.
  const durationMs = produceWarmUpMs[side]
  await runFranzGo(
    { run, side, topic: 'bystander', durationMs },
    { mode: 'sync', clients: 8, bytes: 100 },
  )
  if (side === 'kafka') {
    // Without `write`, so that all sides have the same data.
    const names = jobs.flatMap(({ name, isHttp }) => (isHttp || name === 'write' ? [] : name))
    const clients = await startClients(dataset, names)
    await clients.runWithBystander(kafkaWarmUpMs.allJobs).finally(() => clients.stop())
  }
  run.testbed.startWriteback()
  return dataset
}

async function measureRound(run: WorkloadRun, side: Side, clients: Clients, job: string) {
  const { testbed } = run
  const times = timesOf(run)
  const stopWatching =
    side === 'kafka' ? null : await watchStalls(testbed.directory, testbed.cluster(side).pids)
  const { result, meter } = await metered(run, side, () => clients.runWithBystander(times.round))
  const { jitPercent } = meter.costs(1, 0)
  const sample: Sample = {
    value: result.latency.p99Ms,
    ...(await stopWatching?.()),
    ...(jitPercent === undefined ? {} : { jitPercent }),
  }
  if (job === 'idle') return sample
  // The bystander and the stall probe would add to the job's CPU time.
  const alone = await metered(run, side, () => clients.runAlone(times.alone))
  const { cpu } = alone.meter.costs(must(alone.result[0], job).count, 0)
  return { ...sample, job: must(result.durations[0], job).p50Ms, jobCpu: must(cpu, 'CPU time') }
}

async function saveProfiles(run: WorkloadRun, clients: Clients, prefix: string): Promise<void> {
  const downloads = urlsOf(run, 'current').map(async (url, index) => {
    const response = await fetch(`${url}/profile?seconds=${profileSeconds}`)
    if (!response.ok) throw new Error(`${url}/profile failed: ${await response.text()}`)
    const file = `${prefix}-${index + 1}.cpuprofile`
    writeFileSync(file, await response.text())
    run.log(`  wrote ${file}`)
  })
  await Promise.all([...downloads, clients.runWithBystander(profileSeconds * 1000)])
}

async function measure(run: WorkloadRun, suite: Suite, job: string): Promise<void> {
  const { testbed, profileDirectory } = run
  const variant = variants[suite]
  const size = variant.size / (run.isSmoke ? smokeSizeDivisor : 1)
  await testbed.useProbed(variant, run.sides)
  const started = new Map<Side, Clients>()
  const clientsOf = (side: Side): Clients => must(started.get(side), `the clients of ${side}`)
  try {
    for (const side of run.sides) {
      const dataset = await testbed.once(side, variant, () => prepare(run, side, size))
      started.set(side, await startClients(dataset, [job]))
    }
    for (const side of run.sides) await warmUp(run, side, clientsOf(side))
    await run.interleave(side => measureRound(run, side, clientsOf(side), job))
    if (profileDirectory === undefined) return
    mkdirSync(profileDirectory, { recursive: true })
    await saveProfiles(run, clientsOf('current'), join(profileDirectory, `${suite}-${job}`))
  } finally {
    await Promise.all([...started.values()].map(clients => clients.stop()))
  }
}

export const bystanderWorkloads: readonly Workload[] = (Object.keys(variants) as Suite[]).flatMap(
  suite =>
    jobs.map(({ name, title, isHttp }) => ({
      name: `${suite}-${name}`,
      suite,
      title: `${variants[suite].title}, producer p99 beside ${title}`,
      unit: 'ms',
      rounds: 3,
      isOptional: suite !== 'bystander',
      // Three JVMs with 15,000 replicas are starved of CPU time even without a job. Kafka also
      // keeps a file descriptor for each partition, and 50,000 exceed common limits.
      skipsKafka: isHttp || suite !== 'bystander',
      comparesRelease: true,
      measure: run => measure(run, suite, name),
    })),
)
