/** The steps from which scenarios build the history of a spec's input. */
import { Buffer } from 'node:buffer'
import { setTimeout as sleep } from 'node:timers/promises'
import { encodeRecord, type NewRecord } from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { Guarantee } from '../assertions/guarantees.ts'
import { currentWatch } from '../assertions/output-watch.ts'
import { readTopic } from '../assertions/read-topic.ts'
import { channelOf } from '../scenario.ts'
import type { Caller } from '../spec/caller.ts'
import { checkEffects } from '../spec/effects.ts'
import { callApplication } from '../spec/input-call.ts'
import { backOff, HelperError, type ScenarioContext } from '../spec/scenario-context.ts'
import type { CallInput, Expectation, Spec } from '../spec/spec-types.ts'
import type { Supervisor } from '../sweep/supervisor.ts'
import { isDerived, writeRecords } from './input-scenario.ts'
import type { Entry } from './stream.ts'

const pollIntervalMs = 100
/** The part of the scenario's timeout spent on something that a correct application may not do. */
const optionalShare = 0.25

interface Parts {
  readonly spec: Spec
  readonly cluster: TestCluster
  readonly context: ScenarioContext
  readonly caller: Caller
  readonly supervisor: Supervisor
  readonly timeoutMs: number
  /** The topic that the scenario writes in steps, if any. */
  readonly topic: string
  readonly start: () => Promise<void>
}

export class SpecRun {
  readonly parts: Parts
  readonly cluster: TestCluster
  readonly topic: string
  readonly timeoutMs: number
  readonly #written = new Set<NewRecord>()

  constructor(parts: Parts) {
    this.parts = parts
    this.cluster = parts.cluster
    this.topic = parts.topic
    this.timeoutMs = parts.timeoutMs
  }

  restartTimeout(): void {
    this.cluster.endWaitsIn(this.timeoutMs)
  }

  /** Group IDs can be random, so the group that has got furthest stands for the application. */
  lag(topic: string = this.topic): number {
    return Math.min(...this.cluster.groupIds().map(id => this.cluster.lagOf(id, topic)))
  }

  /** Shows a step in the progress line and the timeline, and restarts the timeout. */
  async note(step: string): Promise<void> {
    this.parts.context.signal.throwIfAborted()
    this.parts.context.onStep(step)
    this.restartTimeout()
    await channelOf(this.cluster).call('note', step)
  }

  /** The idle period does not count towards the timeout. */
  async idle(
    idleMs: number,
    { closesConnections }: { readonly closesConnections: boolean },
  ): Promise<void> {
    await this.note(`no input arrives for ${idleMs} ms`)
    this.cluster.endWaitsIn(idleMs + this.timeoutMs)
    await (closesConnections
      ? channelOf(this.cluster).call('closeIdleConnections', idleMs)
      : this.sleep(idleMs))
    this.restartTimeout()
  }

  sleep(durationMs: number): Promise<void> {
    return sleep(durationMs, undefined, { signal: this.parts.context.signal })
  }

  /** Resolves with false after the timeout. */
  async until(
    condition: () => boolean | Promise<boolean>,
    timeoutMs: number = optionalShare * this.timeoutMs,
  ): Promise<boolean> {
    const deadlineMs = performance.now() + timeoutMs
    for (;;) {
      const startMs = performance.now()
      this.parts.context.signal.throwIfAborted()
      this.restartTimeout()
      if (await condition()) return true
      if (startMs >= deadlineMs) return false
      await this.sleep(pollIntervalMs)
    }
  }

  /** Reports the scenario as untested, unless the final check fails. */
  async miss(reason: string): Promise<void> {
    await channelOf(this.cluster).call('miss', reason)
  }

  /** Waits for the first fetch, so that the startup time does not shorten the next step. */
  async start(): Promise<void> {
    await this.parts.start()
    await this.until(() => this.hasFetched())
  }

  hasFetched(selector: { readonly partition?: number } = {}): boolean {
    const requests = this.cluster.requests.all({ ...selector, topic: this.topic })
    return requests.some(({ api }) => api === 'fetch' || api === 'shareFetch')
  }

  async restart(whileStopped: () => Promise<void>): Promise<void> {
    await this.note('waiting for commits')
    await this.cluster.faults.settle()
    await this.note('the application is asked to stop')
    await this.parts.supervisor.restartAround(whileStopped)
  }

  async write(entries: readonly Entry[]): Promise<void> {
    if (entries.length === 0) return
    await this.note(
      `${this.topic} receives ${entries.length} record${entries.length > 1 ? 's' : ''}`,
    )
    await writeRecords(
      this.cluster,
      this.topic,
      entries.map(({ record }) => record),
    )
    for (const { source } of entries) if (source !== null) this.#written.add(source)
  }

  /** Delivers each record once. Any response is acceptable, and so is none. */
  async sendInvalid({ target }: CallInput, records: readonly NewRecord[]): Promise<void> {
    await this.note(`sending ${records.length} invalid call${records.length > 1 ? 's' : ''}`)
    this.parts.caller.requireRecovery()
    for (const [at, record] of records.entries()) {
      this.parts.context.onStep(`sending invalid call ${at + 1} of ${records.length}`)
      const body = encodeRecord(record).value ?? Buffer.alloc(0)
      for (let retry = 0; ; retry++) {
        const { result, description } = await callApplication(target, body, this.parts.context)
        this.parts.context.signal.throwIfAborted()
        if (result !== 'undelivered') break
        if (!(await backOff(this.parts.context, retry)))
          throw new HelperError(
            `The application is unreachable during invalid calls: ${description}`,
          )
      }
      this.restartTimeout()
    }
  }

  /** Waits for the output of the input so far, or for its commit if the output is listed. */
  async untilProcessed(timeoutMs?: number): Promise<boolean> {
    const { spec, caller } = this.parts
    for (const { output, items } of spec.expectations) {
      const due = items.flatMap(({ item, source }) =>
        source !== null && (this.#written.has(source) || caller.isAcknowledged(source))
          ? [item]
          : [],
      )
      let missing = 0
      await this.pollOutput(output, due, async countMissing => {
        // Output that is already lost is left to the final check, which explains it.
        const idleTimer =
          timeoutMs === undefined ? currentWatch(this.cluster)?.startIdleTimer() : null
        await this.until(
          async () => (missing = await countMissing()) === 0 || idleTimer?.hasExpired() === true,
          timeoutMs,
        )
      })
      if (missing > 0) return false
    }
    return isDerived(spec) || this.until(() => this.lag() === 0, timeoutMs)
  }

  async pollOutput(
    output: Expectation['output'],
    expected: readonly unknown[],
    poll: (countMissing: () => Promise<number>) => Promise<void>,
  ): Promise<void> {
    if (expected.length === 0) return
    const isTopic = typeof output === 'string'
    const guarantee = new Guarantee('atLeastOnce', expected, { allowOthers: true }, isTopic)
    const pollWith = (read: () => Promise<readonly unknown[]>): Promise<void> =>
      poll(async () => {
        const items = await read()
        const startMs = performance.now()
        const { missingCount } = guarantee.compare(items)
        // The comparison runs on the brokers' thread.
        if (missingCount > 0) await this.sleep(4 * (performance.now() - startMs))
        return missingCount
      })
    await (isTopic
      ? pollWith(() => readTopic(this.cluster, output))
      : checkEffects(output, this.parts.context, pollWith))
  }
}
