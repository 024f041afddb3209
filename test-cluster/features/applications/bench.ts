/**
 * Measures the cost of faults. Usage: node test-cluster/features/applications/bench.ts [RELEASE]
 */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Kafka } from 'kafkajs'
import type { LocalCluster } from 'trimaran'
import { startBilling } from '../../../examples/bugs/billing.ts'
import { invoicesEveryOrder } from '../../../examples/bugs/contracts.ts'
import { faultTests } from '../../../packages/testkit/src/faults/under-faults.ts'
import { buildPackage, buildRelease, findRelease, root } from '../../performance/bench/builds.ts'

const faultRounds = 3
const loadRounds = 21
const recordsPerRound = 300

const median = (values: number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN

async function startBuilt(directory: string): Promise<LocalCluster> {
  const built = (await import(
    pathToFileURL(join(directory, 'index.js')).href
  )) as typeof import('trimaran')
  return built.startCluster()
}

function report(name: string, ratios: number[], target: number): void {
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`
  console.log(`${name}: ${median(ratios).toFixed(2)} (range ${range}; target at most ${target})`)
  if (!(median(ratios) <= target)) process.exitCode = 1
}

/** Returns the time of all faults, less the failover, relative to the test without faults. */
async function faultRatio(cluster: LocalCluster): Promise<number> {
  const times: number[] = []
  for (const { run } of faultTests(['billing', invoicesEveryOrder(startBilling)], {}, String)) {
    const startMs = performance.now()
    await run(cluster)
    const detected = cluster.faults.status()?.timeline.find(line => line.includes('was detected'))
    await cluster.reset()
    times.push(performance.now() - startMs - Number.parseInt(detected ?? '0'))
  }
  const [plainMs = NaN, ...faultsMs] = times
  console.log(`${Math.round(plainMs)} ms without faults; ${faultsMs.map(Math.round).join(', ')} ms`)
  return faultsMs.reduce((sum, ms) => sum + ms) / plainMs
}

/** Sends one record per request, so that any cost per request shows. */
async function loadMs(cluster: LocalCluster): Promise<number> {
  await cluster.createTopic({ name: 'load' })
  const kafka = cluster.connect(Kafka)
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'load' })]
  await Promise.all([
    producer.connect(),
    consumer.subscribe({ topic: 'load', fromBeginning: true }),
  ])
  await consumer.run({ eachMessage: async () => {} })
  const startMs = performance.now()
  for (let sent = 0; sent < recordsPerRound; sent++)
    await producer.send({ topic: 'load', messages: [{ value: 'record' }] })
  await cluster.until.consumed('load')
  const elapsedMs = performance.now() - startMs
  await cluster.reset()
  return elapsedMs
}

const [name = '62c014b'] = process.argv.slice(2)
const release = findRelease(name)
if (release === null) throw new Error(`${name} is neither a checkout nor a commit`)
const [releasedPackage, currentPackage] = [await buildRelease(release), await buildPackage(root)]
const [released, current] = [await startBuilt(releasedPackage), await startBuilt(currentPackage)]
try {
  const loadRatios: number[] = []
  // The first rounds warm up, and the order alternates so that a trend favors neither build.
  for (let round = -4; round < loadRounds; round++) {
    const before = round % 2 === 0 ? await loadMs(released) : null
    const ratio = (await loadMs(current)) / (before ?? (await loadMs(released)))
    if (round >= 0) loadRatios.push(ratio)
  }
  report(`Without fault rules, relative to ${release.commit}`, loadRatios, 1.05)
  await released.stop()
  const faultRatios: number[] = []
  while (faultRatios.length < faultRounds) faultRatios.push(await faultRatio(current))
  report('All faults, relative to the plain test', faultRatios, 15)
} finally {
  await Promise.all([released.stop(), current.stop()])
}
