/** The production test: real clients on the built package, under a seeded schedule of faults. */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fetchGroupOffsets } from '@trimaran/admin/offset-reset'
import { ClusterClient } from '@trimaran/client'
import { readOffsets } from '../../support/tiering.ts'
import {
  type Application,
  type BuiltApplications,
  compactedTopic,
  groups,
  partitionCounts,
  prepareTopics,
  startApplication,
} from './applications.ts'
import type { Bucket } from './bucket.ts'
import { logPathOf } from './cluster.ts'
import { type FaultTarget, inject, recoveryTimeoutMs } from './faults.ts'
import { HttpClients } from './http-clients.ts'
import {
  type CommittedOffsets,
  Ledger,
  type LoggedRecord,
  offsetRegressions,
  SchemaIds,
} from './ledger.ts'
import { LoggedErrors } from './logged-errors.ts'
import { runMonitors } from './monitors.ts'
import { deploy, type Deployment, type Profile } from './profiles.ts'
import { Progress } from './progress.ts'
import { readLog } from './read-logs.ts'
import { type Check, checkEmpty, writeVerdict } from './report.ts'
import { type Fault, isCleanRestart, schedule } from './schedule.ts'
import {
  readVerdict,
  requireVerdict,
  untilWritesStop,
  type Verdict,
  watchStall,
} from './verdicts.ts'
import { describeCounts, startVerifiedLoad, type VerifiedLoad } from './verified-load.ts'

export interface ProductionOptions {
  readonly profile: Profile
  readonly seed: number
  /** No fault begins after this time, once `faultCountMin` have run. */
  readonly durationMs: number
  readonly directory: string
  readonly port: number
  readonly bucket: Bucket
  readonly applications: BuiltApplications
  /** Only for the `secured` profile. This process must run on the client host. */
  readonly usesTestNetwork?: boolean
  /** Receives each line of the timeline. */
  readonly onProgress?: (line: string) => void
}

export const faultCountMin = 3
/** `request.stalled.after.ms` is the longest that a health rule may wait. */
const outageGraceMs = 10_000
/** Some rules last for a minute after their last evidence. */
const recoveryGraceMs = 75_000
/** The first success after a fault may belong to a request from before it. */
const resumedSuccessCount = 2
/** Enough polls for a consumer to reread a few records and commit them. */
const catchUpSuccessCount = 5
/** Longer than the session timeout (45 s) and the transaction timeout (60 s) of the clients. */
const stallGraceMs = 75_000

class ProductionRun implements FaultTarget {
  readonly deployment: Deployment
  readonly admin: ClusterClient
  readonly #options: ProductionOptions
  readonly #ledger = new Ledger()
  readonly #schemaIds = new SchemaIds()
  readonly #progress = new Progress(line => this.#append('client-errors.log', line))
  readonly #httpClients: HttpClients
  readonly #loggedErrors: LoggedErrors
  readonly #stop = new AbortController()
  readonly #checks: Check[] = []
  readonly #startMs = performance.now()
  #applications: Application[] = []
  #committedOffsets: CommittedOffsets = new Map()
  #polling: Promise<unknown> = Promise.resolve()

  constructor(options: ProductionOptions, deployment: Deployment) {
    this.#options = options
    this.deployment = deployment
    this.admin = new ClusterClient(deployment.access.admin)
    this.#loggedErrors = new LoggedErrors(deployment.cluster.nodes.map(logPathOf))
    this.#httpClients = new HttpClients(deployment.access, this.#schemaIds, this.#progress)
  }

  async execute(): Promise<Check[]> {
    let phase = 'startup'
    try {
      await this.#start()
      const endMs = performance.now() + this.#options.durationMs
      let count = 0
      for (const fault of schedule(this.#options.seed)) {
        if (count >= faultCountMin && performance.now() >= endMs) break
        phase = `fault ${++count} (${fault.kind})`
        await this.#survive(phase, fault)
      }
      this.#checks.push([true, `clients resumed and the verdict was right in ${count} faults`])
      phase = 'verification'
      await this.#verify()
    } catch (error) {
      const problem = `${phase}: ${error instanceof Error ? error.message : String(error)}`
      this.#log(problem)
      const { status, text } = await this.#readVerdict()
      this.#checks.push([false, `${problem}\n     The verdict is now ${status}. ${text}`])
    }
    return [...this.#checks, ...this.#invariants(), ...this.#activityCounts()]
  }

  async close(): Promise<void> {
    this.#stop.abort()
    await Promise.all(this.#applications.map(application => application.kill()))
    await this.admin.close()
    await Promise.all(this.deployment.cluster.nodes.map(node => node.kill()))
    await this.#polling
  }

  async waitFor(description: string, problem: () => Promise<string | null>): Promise<void> {
    const deadlineMs = performance.now() + recoveryTimeoutMs
    for (;;) {
      const dead = this.deployment.cluster.nodes.find(node => !node.isAlive)
      if (dead !== undefined) throw new Error(`node ${dead.nodeId} exited; see its node.log`)
      const isLate = performance.now() > deadlineMs
      const current = await problem()
      if (current === null) return
      if (isLate) throw new Error(`timed out waiting for ${description}: ${current}`)
      await sleep(1000)
      this.#requireInvariants()
    }
  }

  async untilHealthy(): Promise<void> {
    await this.#untilInSync()
    await this.#requireVerdict('healthy', recoveryGraceMs)
  }

  async checkOutage(): Promise<void> {
    const acknowledged = (): number =>
      this.#ledger.writes.filter(({ outcome }) => outcome === 'acknowledged').length
    // Responses that were sent before the outage may still be on their way.
    await untilWritesStop(acknowledged, { graceMs: 30_000, intervalMs: 2000 })
    this.#log('writes are blocked')
    await this.#requireVerdict('unhealthy', outageGraceMs)
    // The verdict must not return to healthy while the outage lasts.
    for (const pauseMs of [2000, 4000]) {
      await sleep(pauseMs)
      await this.#requireVerdict('unhealthy', 0)
    }
  }

  async #start(): Promise<void> {
    const { deployment } = this
    for (const node of deployment.cluster.nodes) deployment.start(node)
    await this.#untilInSync()
    await prepareTopics(this.admin, deployment.isTiered)
    await this.#untilInSync()
    const { directory, applications } = this.#options
    const sinks = { directory, ledger: this.#ledger, progress: this.#progress }
    this.#applications = applications.programs.map(each =>
      startApplication(each, deployment, sinks),
    )
    this.#polling = Promise.all([
      this.#httpClients.run(this.#stop.signal),
      runMonitors(deployment.access, this.#progress, this.#stop.signal),
    ])
    await this.#untilRecovered()
  }

  async #survive(name: string, fault: Fault): Promise<void> {
    const details = JSON.stringify(fault, (key, value) =>
      key === 'holds' ? (value as unknown[]).length : (value as unknown),
    )
    this.#log(`${name}: ${details}`)
    // The acks=1 load also requires that no write fails, which only a clean restart ensures.
    if (isCleanRestart(fault)) return this.#restartUnderLoad(fault)
    await inject(this, fault)
    await this.#untilRecovered()
  }

  async #restartUnderLoad(fault: Fault): Promise<void> {
    const { cluster, access } = this.deployment
    const program = [this.#options.applications.verifiedLoad]
    const load = await startVerifiedLoad(program, cluster.bootstrapServers, access.login)
    try {
      await inject(this, fault)
      await this.#untilInSync()
      await Promise.all([this.#untilRecovered(), this.#verifyLoad(load)])
    } finally {
      await load.kill()
    }
  }

  async #verifyLoad(load: VerifiedLoad): Promise<void> {
    for (const counts of await load.verify()) {
      this.#log(describeCounts(counts))
      this.#checks.push([counts.lost === 0 && counts.failed === 0, describeCounts(counts)])
    }
  }

  #untilInSync(): Promise<void> {
    return this.waitFor('full ISRs', () => this.deployment.cluster.problem())
  }

  /** A client has resumed when it succeeds again, and a group when it has read its backlog. */
  async #untilRecovered(): Promise<void> {
    await this.#untilInSync()
    this.#log('all replicas are in sync')
    const mark = this.#progress.mark()
    const writeCount = this.#ledger.writes.length
    const findProblems = (): string[] => {
      const backlogs = groups.flatMap(({ id, topics }) => {
        const unread = this.#ledger.unread(id, topics, writeCount)
        return unread.length === 0 ? [] : `${id} lacks ${unread.length} records, from ${unread[0]}`
      })
      return [...this.#progress.stuckSince(mark, resumedSuccessCount), ...backlogs]
    }
    const checkStall = watchStall(() => this.#readVerdict(), stallGraceMs)
    let slowest = ''
    await this.waitFor('the clients to resume', async () => {
      const problem = await checkStall(findProblems)
      slowest = problem ?? slowest
      return problem
    })
    this.#log(`all clients have resumed; the last to wait: ${slowest}`)
    await this.#checkCommittedOffsets()
    await this.#requireVerdict('healthy', recoveryGraceMs)
    this.#requireInvariants()
  }

  /**
   * A partition's new owner can overwrite a late commit of the previous owner with a lower offset.
   * It then rereads those records and commits again, so only a regression that lasts is a loss.
   */
  async #checkCommittedOffsets(): Promise<void> {
    const before = this.#committedOffsets
    let after = await this.#readCommittedOffsets()
    if (offsetRegressions(before, after).length > 0) {
      this.#log(`committed offsets: ${offsetRegressions(before, after).join('; ')}`)
      const mark = this.#progress.mark()
      await this.waitFor(
        'further commits',
        async () => this.#progress.stuckSince(mark, catchUpSuccessCount).join('; ') || null,
      )
      after = await this.#readCommittedOffsets()
      const lost = offsetRegressions(before, after)
      if (lost.length > 0) throw new Error(`committed offsets are lost: ${lost.join('; ')}`)
    }
    this.#committedOffsets = after
  }

  async #readCommittedOffsets(): Promise<CommittedOffsets> {
    const offsets = new Map<string, number>()
    const read = async (): Promise<null> => {
      for (const { id } of groups.filter(({ protocol }) => protocol !== 'share'))
        for (const [name, offset] of await fetchGroupOffsets(this.admin, id, 'classic'))
          offsets.set(`${id} ${name}`, offset)
      return null
    }
    await this.waitFor('the committed offsets', () => read().catch(String))
    return offsets
  }

  #requireVerdict(expected: 'healthy' | 'unhealthy', graceMs: number): Promise<void> {
    return requireVerdict(() => this.#readVerdict(), expected, { graceMs, intervalMs: 2000 })
  }

  async #readVerdict(): Promise<Verdict> {
    const verdict = await readVerdict(this.deployment.connectionArguments)
    this.#log(`why: ${verdict.status}, ${verdict.text}`)
    return verdict
  }

  /** A run in which compaction or tiering did nothing would prove nothing about them. */
  async #verify(): Promise<void> {
    await this.waitFor('compaction', async () => {
      const log = await readLog(this.admin, compactedTopic, recoveryTimeoutMs)
      const first = log.filter(({ partition }) => partition === 0)
      return first.some(({ offset }, at) => offset > at) ? null : 'no record was removed'
    })
    if (this.deployment.isTiered)
      await this.waitFor('tiering', async () => {
        const starts = await readOffsets(this.admin, 'transfers', 'localStart')
        return starts.some(offset => offset > 0) ? null : 'no record has left the local disks'
      })
    const writeCount = this.#ledger.writes.length
    const logs: LoggedRecord[][] = []
    for (const topic of Object.keys(partitionCounts))
      logs.push(await readLog(this.admin, topic, recoveryTimeoutMs))
    const result = this.#ledger.checkLog(logs.flat(), writeCount, compactedTopic)
    const { violations, verifiedCount, compactedCount } = result
    this.#checks.push(
      checkEmpty(violations, `${verifiedCount} records verified, ${compactedCount} compacted`),
    )
    await this.waitFor('the schemas', () => this.#httpClients.lookUpAll().then(() => null, String))
    await this.untilHealthy()
  }

  #invariants(): Check[] {
    const schemaCount = this.#schemaIds.schemaById.size
    const exits = this.#applications.flatMap(application => application.exitProblem() ?? [])
    return [
      checkEmpty(this.#loggedErrors.read(), 'no node logged an error'),
      checkEmpty(this.#ledger.abortedReads(), 'no group read an aborted record'),
      checkEmpty(this.#schemaIds.violations, `${schemaCount} schema IDs are stable`),
      checkEmpty(this.#progress.invalidResponses, 'no scrape was invalid'),
      checkEmpty(exits, 'no application exited'),
    ]
  }

  #requireInvariants(): void {
    if (this.#invariants().some(([isOk]) => !isOk)) throw new Error('a check below has failed')
  }

  #activityCounts(): Check[] {
    return [...this.#progress.activities].map(([name, { succeeded, failed }]) => [
      succeeded > 0,
      `${name}: ${succeeded} succeeded, ${failed} failed`,
    ])
  }

  #log(text: string): void {
    const seconds = Math.round((performance.now() - this.#startMs) / 1000)
    this.#append('timeline.log', `${new Date().toISOString()} ${seconds} s ${text}`)
    this.#options.onProgress?.(`${String(seconds).padStart(4)} s  ${text}`)
  }

  #append(file: string, line: string): void {
    appendFileSync(join(this.#options.directory, file), `${line}\n`)
  }
}

/** Writes `verdict.txt`, and returns the checks that failed. */
export async function runProduction(options: ProductionOptions): Promise<string[]> {
  const { directory, profile, seed } = options
  mkdirSync(directory, { recursive: true })
  // Fails if the directory holds the results of another run.
  writeFileSync(join(directory, 'timeline.log'), `${profile}, seed ${seed}\n`, { flag: 'wx' })
  const run = new ProductionRun(options, await deploy(profile, options))
  try {
    return writeVerdict(directory, await run.execute())
  } finally {
    await run.close()
  }
}
