/**
 * Measures the overhead of a cluster without fault rules, and the time to report a lost record.
 * Usage: node test-cluster/features/applications/bench-overhead.ts [RELEASE]
 */
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { Kafka } from 'kafkajs'
import type { FaultName, LocalCluster } from 'trimaran'
import { type Billing, swallowedSendError } from '../../../examples/bugs/billing.ts'
import { invoicesEveryOrder } from '../../../examples/bugs/contracts.ts'
import { buildPackage, buildRelease, findRelease, root } from '../../performance/bench/builds.ts'

const faultRounds = 3
const lossSecondsMax = 6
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

/** Runs the README's test as a runner would, and returns each test's duration and error. */
async function sweep(
  directory: string,
  service: Billing,
  faults: FaultName[],
): Promise<{ readonly ms: number; readonly error: unknown }[]> {
  const { testsFor } = (await import(
    pathToFileURL(join(directory, 'runner.js')).href
  )) as typeof import('trimaran/runner')
  const steps: Record<'before' | 'tests' | 'after', (() => Promise<void>)[]> = {
    before: [],
    tests: [],
    after: [],
  }
  const define = (_name: string, body: () => Promise<void>): number => steps.tests.push(body)
  const { test } = testsFor({
    test: Object.assign(define, { only: define, skip: define }),
    beforeAll: hook => steps.before.push(hook),
    afterAll: hook => steps.after.push(hook),
  })
  test.underFaults('billing', { faults }, invoicesEveryOrder(service))
  for (const hook of steps.before) await hook()
  const results = []
  for (const run of steps.tests) {
    const startMs = performance.now()
    const error = await run().catch((thrown: unknown) => thrown)
    results.push({ ms: Math.round(performance.now() - startMs), error })
  }
  for (const hook of steps.after) await hook()
  return results
}

async function lossSeconds(directory: string): Promise<number> {
  const [, result] = await sweep(directory, swallowedSendError, ['fatal-produce-error'])
  return result !== undefined && String(result.error).includes('Missing') ? result.ms / 1000 : NaN
}

/** Returns the duration that `trimaran test` prints for the failing fault. */
async function uncommittedLossSeconds(directory: string, behavior: string): Promise<number> {
  const spec = join(import.meta.dirname, '../frameworks/billing.yaml')
  const command = [process.execPath, join(import.meta.dirname, 'uncommitted-process.ts'), behavior]
  const args = [join(directory, 'main.js'), 'test', spec, '--fault', 'fatal-produce-error']
  const stdout = await text(spawn(process.execPath, [...args, '--', ...command]).stdout)
  console.log(`${behavior}: ${stdout.match(/(passed|failed) .*\(.* s\)/g)?.join('; ')}`)
  return Number(/failed +fatal-produce-error \(.*, ([\d.]+) s\)/.exec(stdout)?.[1])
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

const [name = '86d13bf'] = process.argv.slice(2)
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
} finally {
  await Promise.all([released.stop(), current.stop()])
}
const losses: number[] = []
for (let round = 0; round < faultRounds; round++) losses.push(await lossSeconds(currentPackage))
report('Seconds to report a lost record', losses, lossSecondsMax)
// These runs only wait, so they can overlap.
await Promise.all(
  ['never commits', 'stops'].map(async behavior => {
    const [before, after] = await Promise.all([
      uncommittedLossSeconds(releasedPackage, behavior),
      uncommittedLossSeconds(currentPackage, behavior),
    ])
    report(
      `A loss if the consumer ${behavior}, relative to ${release.commit}`,
      [after / before],
      0.33,
    )
  }),
)
