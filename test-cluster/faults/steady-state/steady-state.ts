import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient } from '@trimaran/client'
import type { ChildCluster } from '../../support/child-cluster.ts'
import { readOffsets } from '../../support/tiering.ts'
import type { Bucket } from './bucket.ts'
import { type ClusterAccess, type ClusterOptions, createCluster, secure } from './cluster.ts'
import { analyzeTrends, type Sample, toCheck } from './flatness.ts'
import { RecordChecker } from './record-checker.ts'
import { type Check, writeVerdict } from './report.ts'
import { measure, probe } from './sampler.ts'
import {
  activities,
  prepareWorkload,
  readRange,
  type Round,
  uniqueName,
  verifiedTopic,
} from './workload.ts'

interface Options extends ClusterOptions {
  readonly durationMs: number
  readonly roundIntervalMs: number
  readonly bucket: Bucket
}

/** Expiry times and background work slow down with the rounds, so a slow run needs little CPU. */
const timeScaleOf = ({ roundIntervalMs }: Options): number => Math.ceil(roundIntervalMs / 2000)
/** By this age, a record is normally in tiered storage only. */
const verifyDelayMs = 60_000
/** Long enough for a topic's first upload. */
const cleanupDelayMs = 6_000
/** Rounds overlap, so that their rate does not depend on the latency. */
const concurrentRounds = 4
/** A pause can fail a request, but a workload that keeps failing exercises nothing. */
const failureRatioMax = 0.05

class Run {
  readonly #options: Options
  readonly #cluster: ChildCluster
  readonly #access: ClusterAccess
  readonly #admin: ClusterClient
  readonly #checker = new RecordChecker()
  readonly #samples: Sample[] = []
  readonly #counts: Record<string, { succeeded: number; failed: number }> = {}
  /** The time at which each cleanup is due. */
  readonly #cleanups = new Map<() => Promise<unknown>, number>()
  readonly #startMs = performance.now()
  #roundCount = 0
  #remoteReadCount = 0

  constructor(
    options: Options,
    cluster: ChildCluster,
    access: ClusterAccess,
    admin: ClusterClient,
  ) {
    this.#options = options
    this.#cluster = cluster
    this.#access = access
    this.#admin = admin
  }

  async execute(): Promise<void> {
    const { roundIntervalMs, durationMs } = this.#options
    const sampleIntervalMs = Math.max(15_000, durationMs / 72)
    const timeScale = timeScaleOf(this.#options)
    await Promise.all([
      ...Array.from({ length: concurrentRounds }, async (_, at) => {
        await sleep(at * roundIntervalMs)
        await this.#repeat(concurrentRounds * roundIntervalMs, () => this.#runRound())
      }),
      this.#repeat(1000, () => this.#cleanUp()),
      this.#repeat(15_000 * timeScale, () =>
        this.#verify(performance.now() - verifyDelayMs * timeScale),
      ),
      this.#repeat(sampleIntervalMs, () => this.#attempt('sample', () => this.#sample())),
    ])
    await this.#verify(Infinity)
  }

  report(): Check[] {
    const { violation, verifiedCount, pendingCount } = this.#checker
    const errors = this.#cluster.complaints()
    const checks: Check[] = [
      [violation === null, violation ?? `${verifiedCount} records verified`],
      [pendingCount === 0, `${pendingCount} records could not be read`],
      [this.#remoteReadCount > 0, `${this.#remoteReadCount} reads from tiered storage`],
      [errors.length === 0, `${errors.length} errors logged ${errors[0] ?? ''}`],
      ...this.#cluster.nodes.map(node => [node.isAlive, `node ${node.nodeId} liveness`] as const),
    ]
    for (const [name, { succeeded, failed }] of Object.entries(this.#counts))
      checks.push([
        failed <= succeeded * failureRatioMax,
        `${name}: ${succeeded} succeeded, ${failed} failed`,
      ])
    const series = Object.keys(this.#samples.at(-1)?.values ?? {})
    checks.push([series.some(name => name.endsWith('registry heap')), 'worker heaps were sampled'])
    return [...checks, ...analyzeTrends(this.#samples).map(toCheck)]
  }

  async #repeat(intervalMs: number, action: () => Promise<unknown>): Promise<void> {
    const endMs = this.#startMs + this.#options.durationMs
    const isHealthy = (): boolean =>
      this.#checker.violation === null && this.#cluster.nodes.every(node => node.isAlive)
    while (performance.now() < endMs && isHealthy())
      await Promise.all([action(), sleep(Math.min(intervalMs, endMs - performance.now() + 1))])
  }

  async #attempt(name: string, action: () => Promise<unknown>): Promise<boolean> {
    const counts = (this.#counts[name] ??= { succeeded: 0, failed: 0 })
    try {
      await action()
      counts.succeeded++
      return true
    } catch (error) {
      counts.failed++
      this.#append('client-errors.log', `${new Date().toISOString()} ${name}: ${String(error)}`)
      return false
    }
  }

  async #runRound(): Promise<void> {
    const index = this.#roundCount++
    const cleanups: (() => Promise<unknown>)[] = []
    const round: Round = {
      index,
      access: this.#access,
      client: new ClusterClient({ ...this.#access.user, clientId: uniqueName('client', index) }),
      admin: this.#admin,
      checker: this.#checker,
      defer: cleanup => cleanups.push(cleanup),
    }
    for (const [name, activity] of Object.entries(activities))
      await this.#attempt(name, () => activity(round))
    await round.client.close()
    const dueMs = performance.now() + cleanupDelayMs * timeScaleOf(this.#options)
    for (const cleanup of cleanups) this.#cleanups.set(cleanup, dueMs)
  }

  async #cleanUp(): Promise<void> {
    for (const [cleanup, dueMs] of this.#cleanups) {
      if (dueMs > performance.now()) continue
      if (await this.#attempt('cleanup', cleanup)) this.#cleanups.delete(cleanup)
      else this.#cleanups.set(cleanup, performance.now() + cleanupDelayMs)
    }
  }

  #verify(writtenBeforeMs: number): Promise<boolean> {
    return this.#attempt('verify', async () => {
      const localStarts = await readOffsets(this.#admin, verifiedTopic, 'localStart')
      await this.#checker.verify(writtenBeforeMs, (partition, first, last) => {
        if (first < (localStarts[partition] ?? 0)) this.#remoteReadCount++
        return readRange(this.#admin, partition, first, last)
      })
    })
  }

  async #sample(): Promise<void> {
    const values = await measure(this.#cluster.nodes, await this.#options.bucket.objectSizes())
    const sample = { elapsedMs: Math.round(performance.now() - this.#startMs), values }
    this.#samples.push(sample)
    const progress = { rounds: this.#roundCount, verified: this.#checker.verifiedCount }
    this.#append('samples.jsonl', JSON.stringify({ ...progress, ...sample }))
  }

  #append(file: string, line: string): void {
    appendFileSync(join(this.#options.directory, file), `${line}\n`)
  }
}

/** Writes `verdict.txt`, and returns the checks that failed. */
export async function runSteadyState(options: Options): Promise<string[]> {
  const { directory, bucket } = options
  mkdirSync(directory, { recursive: true })
  // Fails if the directory holds the results of another run.
  writeFileSync(join(directory, 'samples.jsonl'), '', { flag: 'wx' })
  const cluster = createCluster(options, bucket.settings, timeScaleOf(options))
  let admin: ClusterClient | undefined
  try {
    const { access, start } = await secure(cluster)
    for (const node of cluster.nodes) start(node)
    await cluster.whenHealed()
    admin = new ClusterClient(access.admin)
    await prepareWorkload(admin, timeScaleOf(options))
    const run = new Run(options, cluster, access, admin)
    await run.execute()
    const failures = writeVerdict(directory, run.report())
    for (const node of cluster.nodes)
      if (failures.length > 0 && node.isAlive) await probe(node, 'snapshot')
    return failures
  } finally {
    await admin?.close()
    await Promise.all(cluster.nodes.map(node => node.kill()))
  }
}
