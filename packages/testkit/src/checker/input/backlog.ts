/** Gives the application as many records at once as it can process in about half a minute. */
import { must } from '@trimaran/common'
import { splitPath, withField } from '../../cluster/records/pattern-index.ts'
import { currentWatch } from '../assertions/output-watch.ts'
import type { Facts, Skip } from '../plan/fault.ts'
import { channelOf } from '../scenario.ts'
import { hasFinalValues, keyPathOf, keysInInput } from './copy-input.ts'
import { multiplyInput } from './multiply-input.ts'
import { fieldAt } from '../spec/derive-items.ts'
import { rejectStaleEffects } from '../spec/effects.ts'
import {
  type InputChange,
  canRepartition,
  inFirstPartition,
  isDerived,
  writeRecords,
} from './input-scenario.ts'
import { isOrdered, type PlacedRecord, placeRecords } from '../spec/partitioning.ts'
import type { SpecRun } from './spec-run.ts'
import { rejectRedeliveryLoop } from './rebalance-loops.ts'
import type { ScenarioContext } from '../spec/scenario-context.ts'
import type { Expectation, Input, Spec } from '../spec/spec-types.ts'

/** A burst of records outlasts the 30 s session of kafkajs and kafka-go. */
const targetMs = { records: 35_000, calls: 10_000, disrupted: 8000 }
const firstBurst = 30
/** During a stall, records arrive in many fetches, because a queue may count those. */
const stallWrites = { count: 20, intervalMs: 100 }
/** A small burst measures the rate only roughly. */
const growthMax = 40
const concurrentCalls = 8
const pollIntervalMs = 200
/** Replaces the measurement if the scenario with growing bursts is excluded. */
const unmeasuredCount = 500
/** The time for an assertion to report output that is known to be missing. */
const reportMs = 2000

/** `growing` bursts measure the application's rate, by which the other scenarios size theirs. */
export type BurstTiming = 'growing' | 'at startup' | 'during a stall' | 'during failures'

const inputOf = ({ inputs }: Spec): Input => must(inputs[0], 'the spec has no input')

/** A cache or compaction may remove all records of a deleted key. */
const mustAppear = (expectation: Expectation, item: unknown): boolean =>
  !hasFinalValues(expectation) || fieldAt(item, 'value') !== null

/** Unless the copies have the values of the spec's own keys, their keys must only appear. */
function expectCopies(expectation: Expectation, haveSameValues: boolean): Expectation[] {
  const { items, guarantees } = expectation
  // Any retried call of a copy can change its values, not only the last one.
  if (haveSameValues)
    return [{ ...expectation, items: items.map(({ item }) => ({ item, source: null })) }]
  const path = keyPathOf(expectation)
  const keys = items
    .filter(({ item, source }) => source !== null && mustAppear(expectation, item))
    .map(({ item }) => ({
      item: withField({}, splitPath(path), fieldAt(item, path)),
      source: null,
    }))
  const { timeoutMs } = guarantees[0]?.options ?? {}
  const options = { allowOthers: true, ...(timeoutMs && { timeoutMs }) }
  return [
    { ...expectation, items: items.filter(({ source }) => source === null) },
    { ...expectation, guarantees: [{ kind: 'atLeastOnce', options }], items: keys },
  ]
}

/** Resolves with false if the output stops growing before it is complete. */
async function drain({ expectations }: Spec, run: SpecRun): Promise<boolean> {
  const { cluster, context, caller } = run.parts
  const watch = must(currentWatch(cluster), 'no scenario is running')
  for (const expectation of expectations) {
    const expected = caller.owed(expectation).expected.filter(each => mustAppear(expectation, each))
    const mayBeLate = expectation.guarantees.some(({ options }) => options.timeoutMs !== undefined)
    let missing = expected.length
    await run.pollOutput(expectation.output, expected, async countMissing => {
      for (let idleTimer = watch.startIdleTimer(); ; await run.sleep(pollIntervalMs)) {
        const hasStalled = (idleTimer.hasExpired() && !mayBeLate) || cluster.waitMs <= reportMs
        const count = await countMissing()
        context.onStep(`${expected.length - count} of ${expected.length} records processed`)
        if (count < missing) {
          missing = count
          idleTimer = watch.startIdleTimer()
          run.restartTimeout()
        } else if (hasStalled) return
        if (missing === 0) return
      }
    })
    if (missing > 0) return false
  }
  return true
}

class Backlog {
  readonly #extended: Spec
  readonly #ownCount: number
  /** Measured by the first scenario, for those that follow. */
  #recordsPerMs = 0
  #copiesHaveSameValues = false
  readonly #commitsAllInput: boolean

  constructor(spec: Spec, extended: Spec, commitsAllInput: boolean) {
    this.#extended = extended
    this.#ownCount = inputOf(spec).records.length
    this.#commitsAllInput = commitsAllInput
  }

  /** `durationMs` replaces the usual time that the burst takes to process. */
  input(timing: BurstTiming, durationMs?: number): InputChange {
    return {
      prepare: async context => {
        await this.#rejectStaleEffects(context)
        return this.#initialSpec(timing, durationMs)
      },
      // A key must stay in the partition that the burst uses.
      ...((timing !== 'at startup' || durationMs !== undefined) && {
        write: (cluster, topic, records) => writeRecords(cluster, topic, this.#skew(records)),
      }),
      finish: run => this.#run(timing, run, durationMs),
    }
  }

  #initialSpec(timing: BurstTiming, durationMs?: number): Spec {
    return timing === 'at startup' ? this.#disruptedSpec(durationMs) : this.#upTo(this.#ownCount)
  }

  /** A `reset` may remove only the effects of the records that the spec lists. */
  async #rejectStaleEffects(context: ScenarioContext): Promise<void> {
    const added = new Set<unknown>(inputOf(this.#extended).records.slice(this.#ownCount))
    for (const expectation of this.#extended.expectations) {
      const items = expectation.items.filter(({ source }) => added.has(source))
      await rejectStaleEffects({ ...expectation, items }, context, { areGenerated: true })
    }
  }

  /** Resolves with the spec of all input that was sent, once the output is complete or stalls. */
  async #run(timing: BurstTiming, run: SpecRun, durationMs?: number): Promise<Spec> {
    const input = inputOf(this.#extended)
    const burstMs = 'topic' in input ? targetMs.records : targetMs.calls
    let spec = this.#initialSpec(timing, durationMs)
    let startMs = performance.now()
    let isDrained = await drain(spec, run)
    if (isDrained && timing.startsWith('during')) return this.#sendDuringStall(timing, run)
    let sent = this.#ownCount
    let size = Math.min(firstBurst, Math.ceil((sent * burstMs) / (performance.now() - startMs)))
    const lastStartMs = timing === 'growing' ? performance.now() + burstMs / 2 : 0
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
      this.#copiesHaveSameValues ||= await this.#hasValuesOfFirstCopy(run)
      spec = this.#upTo(end)
    }
    if (isDrained && timing === 'growing' && this.#commitsAllInput && 'topic' in input)
      await rejectRedeliveryLoop(run, input.topic, performance.now() - startMs)
    return spec
  }

  /** A count is the same for each copy of the input, but a sum of IDs is not. */
  async #hasValuesOfFirstCopy(run: SpecRun): Promise<boolean> {
    const last = inputOf(this.#extended).records[2 * this.#ownCount - 1]
    let missing = 0
    for (const each of this.#extended.expectations.filter(hasFinalValues)) {
      const items = each.items.filter(
        ({ item, source }) => source === last && mustAppear(each, item),
      )
      const expected = items.map(({ item }) => item)
      await run.pollOutput(each.output, expected, async count => void (missing += await count()))
    }
    return missing === 0
  }

  #disruptedSpec(durationMs: number = targetMs.disrupted): Spec {
    const count = Math.ceil(this.#recordsPerMs * durationMs) || unmeasuredCount
    // Calls are concurrent, so even a slow service needs enough of them to overlap.
    const countMin = 'topic' in inputOf(this.#extended) ? 0 : firstBurst
    return this.#upTo(this.#ownCount + Math.max(count, countMin))
  }

  async #sendDuringStall(timing: BurstTiming, run: SpecRun): Promise<Spec> {
    const spec = this.#disruptedSpec()
    const input = inputOf(spec)
    await channelOf(run.cluster).call('beforeCall')
    const records = input.records.slice(this.#ownCount)
    const size = Math.ceil(records.length / ('topic' in input ? stallWrites.count : 1))
    for (let at = 0; at < records.length; at += size) {
      await this.#send({ ...input, records: records.slice(at, at + size) }, run)
      await run.sleep(stallWrites.intervalMs)
    }
    // A script that waits for further writes must not use up the timeout of the checks.
    if ((await drain(spec, run)) && timing === 'during failures')
      await run.until(() => !channelOf(run.cluster).progress().isFaultActive, Infinity)
    return spec
  }

  /** Many clients pass the application one batch for each partition. */
  #skew(records: PlacedRecord[]): PlacedRecord[] {
    return canRepartition(this.#extended) ? inFirstPartition(records) : records
  }

  async #send(input: Input, run: SpecRun): Promise<void> {
    const { cluster, caller, supervisor } = run.parts
    const spec = this.#extended
    if ('topic' in input)
      return writeRecords(cluster, input.topic, this.#skew(placeRecords(spec, input)))
    const isConcurrent =
      'url' in input.target && isDerived(spec) && !spec.expectations.some(isOrdered)
    return caller.send(input, async (items, deliver) => {
      const queue = items.values()
      const work = async (): Promise<void> => {
        for (const item of queue) {
          await supervisor.untilReady()
          await deliver(item)
          run.restartTimeout()
        }
      }
      await Promise.all(Array.from({ length: isConcurrent ? concurrentCalls : 1 }, work))
    })
  }

  #upTo(count: number): Spec {
    const spec = this.#extended
    const records = inputOf(spec).records.slice(0, count)
    const sources = new Set<unknown>([null, ...records])
    return {
      ...spec,
      inputs: [{ ...inputOf(spec), records }],
      expectations: spec.expectations.flatMap(each => {
        const due = { ...each, items: each.items.filter(({ source }) => sources.has(source)) }
        return hasFinalValues(each) ? expectCopies(due, this.#copiesHaveSameValues) : due
      }),
    }
  }
}

const backlogs = new WeakMap<Spec, Backlog | Skip>()

/** Returns the backlog that all scenarios of a spec share, or why there is none. */
export function backlogOf({ spec: given, commitsAllInput }: Facts): Pick<Backlog, 'input'> | Skip {
  return backlogs.getOrInsertComputed(must(given, 'there is no spec'), spec => {
    const hasNoKeys = spec.inputs.every(input => keysInInput(spec, input).size === 0)
    if (hasNoKeys && spec.expectations.every(hasFinalValues))
      return { reason: 'no expected key is in the input, so any added record may change its value' }
    const extended = multiplyInput(spec)
    const fix = 'It needs a single input with a count, and derived output or final values'
    return typeof extended === 'string'
      ? { reason: extended, fix }
      : new Backlog(spec, extended, commitsAllInput)
  })
}
