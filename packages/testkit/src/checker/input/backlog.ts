/** Gives the application as many records at once as it can process in about half a minute. */
import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { isWindows } from '@trimaran/runtime/platform/system'
import type { FaultName } from '../faults/catalog.ts'
import { Guarantee } from '../assertions/guarantees.ts'
import { currentWatch } from '../assertions/output-watch.ts'
import { channelOf, type Scenario, type Usage, type Variant } from '../scenario.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { Caller } from '../spec/caller.ts'
import { checkEffects, rejectStaleEffects } from '../spec/effects.ts'
import {
  canRepartition,
  inFirstPartition,
  type InputScenario,
  writeRecords,
} from './input-scenario.ts'
import { isOrdered, type PlacedRecord, placeRecords } from '../spec/partitioning.ts'
import { rejectRedeliveryLoop } from './rebalance-loops.ts'
import type { ScenarioContext } from '../spec/scenario-context.ts'
import type { Expectation, Input, Spec } from '../spec/spec-types.ts'

/** A burst of records outlasts the 30 s session of kafkajs and kafka-go. */
const targetMs = { records: 35_000, calls: 10_000, disrupted: 8000 }
/** Within the busy timeout of 5 s that many SQLite drivers have, so that a write only blocks. */
const blockedDependencyMs = 4000
const slowDependencyMs = 8000
const firstBurst = 30
/** During a stall, records arrive in many fetches, because a queue may count those. */
const stallWrites = { count: 20, intervalMs: 100 }
/** A small burst measures the rate only roughly. */
const growthMax = 40
const concurrentCalls = 8
const pollIntervalMs = 200
/** The scenario's usual timeout applies to a stall, and this limit to steady progress. */
const extraMs = 3_600_000
/** The time for an assertion to report output that is known to be missing. */
const reportMs = 2000
const restartFaults: readonly FaultName[] = [
  'graceful-restart',
  'crash-before-commit',
  'crash-after-commit',
  'crash-in-flight',
]
const rebalanceFaults: readonly FaultName[] = ['rebalance', 'eviction', 'redelivery']
const produceFaults: readonly FaultName[] = ['fatal-produce-error', 'produce-outage']

export interface BacklogRun {
  readonly cluster: TestCluster
  readonly context: ScenarioContext
  readonly caller: Caller
  /** Restarts the scenario's timeout. */
  readonly onProgress: () => void
  readonly untilReady: () => Promise<void>
}

const inputOf = ({ inputs }: Spec): Input => must(inputs[0], 'the spec has no input')

const duringBurst = (variant: Variant): Scenario => ({
  label: variant,
  variant,
  stall: { dependencyMs: 0 },
})

/** Resolves with false if the output stops growing before it is complete. */
async function awaitOutput(expectation: Expectation, run: BacklogRun): Promise<boolean> {
  const { cluster, context, caller, onProgress } = run
  const { output, guarantees } = expectation
  const { expected } = caller.owed(expectation)
  const guarantee = new Guarantee(
    'atLeastOnce',
    expected,
    { allowOthers: true },
    typeof output === 'string',
  )
  const watch = must(currentWatch(cluster), 'no scenario is running')
  const mayBeLate = guarantees.some(({ options }) => options.timeoutMs !== undefined)
  let missing = expected.length
  const poll = async (read: () => Promise<readonly unknown[]>): Promise<void> => {
    let idleTimer = watch.startIdleTimer()
    for (;;) {
      const hasStalled = (idleTimer.hasExpired() && !mayBeLate) || cluster.waitMs <= reportMs
      const items = await read()
      const startMs = performance.now()
      const { missingCount } = guarantee.compare(items)
      context.onStep(`${expected.length - missingCount} of ${expected.length} records processed`)
      if (missingCount < missing) {
        missing = missingCount
        idleTimer = watch.startIdleTimer()
        onProgress()
      } else if (hasStalled) return
      if (missing === 0) return
      // The comparison runs on the brokers' thread.
      await sleep(pollIntervalMs + 4 * (performance.now() - startMs), null, {
        signal: context.signal,
      })
    }
  }
  await (typeof output === 'string'
    ? poll(() => cluster.records(output))
    : checkEffects(output, context, poll))
  return missing === 0
}

async function drain({ expectations }: Spec, run: BacklogRun): Promise<boolean> {
  for (const expectation of expectations) if (!(await awaitOutput(expectation, run))) return false
  return true
}

/** A script that waits for further writes must not use up the timeout of the checks. */
async function awaitFaultEnd({ cluster, context, onProgress }: BacklogRun): Promise<void> {
  while (channelOf(cluster).progress().isFaultActive)
    await sleep(pollIntervalMs, null, { signal: context.signal })
  onProgress()
}

export class Backlog {
  readonly #extended: Spec
  readonly #ownCount: number
  /** Measured by the first scenario, for those that follow. */
  #recordsPerMs = 0
  #commitsAllInput = false

  constructor(spec: Spec, extended: Spec) {
    this.#extended = extended
    this.#ownCount = inputOf(spec).records.length
  }

  plan({ groups, inputs, commitsAllInput }: Usage): InputScenario[] {
    this.#commitsAllInput = commitsAllInput
    const { except = [], outageMs = Infinity } = this.#extended.options
    const allows = (faults: readonly FaultName[]): boolean =>
      !faults.some(name => except.includes(name))
    const dependencyMs = allows(['dependency-outage']) ? Math.min(outageMs, blockedDependencyMs) : 0
    const disruptions: Scenario[] = [{ label: 'stalled output', stall: { dependencyMs } }]
    if (dependencyMs > 0) {
      const stall = { dependencyMs: Math.min(outageMs, slowDependencyMs) }
      disruptions.push({ label: 'slow requests', failure: 'slow requests', stall })
    }
    if (allows(produceFaults)) disruptions.push(duringBurst('produce errors'))
    if (allows(restartFaults) && 'target' in inputOf(this.#extended))
      disruptions.push(duringBurst('repeated crashes'))
    const consumes = inputs.length > 0 && 'topic' in inputOf(this.#extended)
    if (consumes && allows(rebalanceFaults) && groups.some(each => each.protocol === 'classic'))
      disruptions.push({ label: 'a rebalance', trigger: 'heartbeat', phase: 'early' })
    if (consumes && allows(restartFaults)) {
      if (groups.some(({ commits }) => commits))
        disruptions.push({ label: 'a crash after the first commit', trigger: 'commit' })
      if (!isWindows()) disruptions.push({ label: 'a graceful restart', trigger: 'delivery' })
    }
    const write: InputScenario['write'] = (cluster, topic, records) =>
      writeRecords(cluster, topic, this.#skew(records))
    return [
      { scenario: { label: 'growing bursts', trigger: 'accepted', extraMs }, write },
      ...disruptions.map(scenario => ({
        scenario: { ...scenario, extraMs },
        // A key must stay in the partition that the burst uses.
        ...(scenario.stall && { write }),
      })),
    ]
  }

  /** Returns the spec whose input is written before the application starts. */
  initialSpec({ trigger, stall }: Scenario): Spec {
    return trigger === 'accepted' || stall ? this.#upTo(this.#ownCount) : this.#disruptedSpec()
  }

  /** A `reset` may remove only the effects of the records that the spec lists. */
  async rejectStaleEffects(context: ScenarioContext): Promise<void> {
    const added = new Set<unknown>(inputOf(this.#extended).records.slice(this.#ownCount))
    for (const expectation of this.#extended.expectations) {
      const items = expectation.items.filter(({ source }) => added.has(source))
      await rejectStaleEffects({ ...expectation, items }, context, { areGenerated: true })
    }
  }

  /** Resolves with the spec of all input that was sent, once the output is complete or stalls. */
  async run(scenario: Scenario, run: BacklogRun): Promise<Spec> {
    const input = inputOf(this.#extended)
    const burstMs = 'topic' in input ? targetMs.records : targetMs.calls
    let spec = this.initialSpec(scenario)
    let startMs = performance.now()
    let isDrained = await drain(spec, run)
    if (isDrained && scenario.stall) return this.#sendDuringStall(scenario, run)
    let sent = this.#ownCount
    let size = Math.min(firstBurst, Math.ceil((sent * burstMs) / (performance.now() - startMs)))
    const lastStartMs = scenario.trigger === 'accepted' ? performance.now() + burstMs / 2 : 0
    while (isDrained && sent < input.records.length && performance.now() < lastStartMs) {
      const end = Math.min(sent + size, input.records.length)
      spec = this.#upTo(end)
      startMs = performance.now()
      await this.#send({ ...input, records: input.records.slice(sent, end) }, run)
      isDrained = await drain(spec, run)
      // Fixed delays, such as a flush timer, only ever lower a measurement.
      this.#recordsPerMs = Math.max(
        this.#recordsPerMs,
        (end - sent) / (performance.now() - startMs),
      )
      size = Math.min(size * growthMax, Math.ceil(this.#recordsPerMs * burstMs))
      sent = end
    }
    if (isDrained && scenario.trigger === 'accepted' && this.#commitsAllInput && 'topic' in input)
      await rejectRedeliveryLoop(run, input.topic, performance.now() - startMs)
    return spec
  }

  #disruptedSpec(): Spec {
    const count = Math.ceil(this.#recordsPerMs * targetMs.disrupted)
    // Calls are concurrent, so even a slow service needs enough of them to overlap.
    const countMin = 'topic' in inputOf(this.#extended) ? 0 : firstBurst
    return this.#upTo(this.#ownCount + Math.max(count, countMin))
  }

  async #sendDuringStall({ variant }: Scenario, run: BacklogRun): Promise<Spec> {
    const spec = this.#disruptedSpec()
    const input = inputOf(spec)
    await channelOf(run.cluster).call('beforeCall')
    const records = input.records.slice(this.#ownCount)
    const size = Math.ceil(records.length / ('topic' in input ? stallWrites.count : 1))
    for (let at = 0; at < records.length; at += size) {
      await this.#send({ ...input, records: records.slice(at, at + size) }, run)
      await sleep(stallWrites.intervalMs, null, { signal: run.context.signal })
    }
    if ((await drain(spec, run)) && variant !== undefined) await awaitFaultEnd(run)
    return spec
  }

  /** Many clients pass the application one batch for each partition. */
  #skew(records: PlacedRecord[]): PlacedRecord[] {
    return canRepartition(this.#extended) ? inFirstPartition(records) : records
  }

  async #send(input: Input, run: BacklogRun): Promise<void> {
    const { cluster, caller, onProgress, untilReady } = run
    const spec = this.#extended
    if ('topic' in input)
      return writeRecords(cluster, input.topic, this.#skew(placeRecords(spec, input)))
    must(currentWatch(cluster), 'no scenario is running').addedCallCount += input.records.length
    const isConcurrent = 'url' in input.target && !spec.expectations.some(isOrdered)
    return caller.send(input, async (items, deliver) => {
      const queue = items.values()
      const work = async (): Promise<void> => {
        for (const item of queue) {
          await untilReady()
          await deliver(item)
          onProgress()
        }
      }
      await Promise.all(Array.from({ length: isConcurrent ? concurrentCalls : 1 }, work))
    })
  }

  #upTo(count: number): Spec {
    const spec = this.#extended
    const records = inputOf(spec).records.slice(0, count)
    const sources = new Set<unknown>(records)
    return {
      ...spec,
      inputs: [{ ...inputOf(spec), records }],
      expectations: spec.expectations.map(each => ({
        ...each,
        items: each.items.filter(({ source }) => sources.has(source)),
      })),
    }
  }
}
