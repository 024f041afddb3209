/** The steps from which a scenario builds the history of an input topic. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Guarantee } from '../faults/guarantees.ts'
import { currentWatch } from '../faults/output-watch.ts'
import { channelOf } from '../faults/scenario.ts'
import type { Supervisor } from '../faults/supervisor.ts'
import type { Seed } from '../record.ts'
import type { TestCluster } from '../test-cluster.ts'
import { checkEffects } from './effects.ts'
import { isDerived, writeRecords } from './input-scenario.ts'
import type { ScenarioContext } from './scenario-context.ts'
import type { Expectation, Spec } from './spec-types.ts'
import type { Entry } from './stream.ts'

const pollIntervalMs = 100
/** The part of the scenario's timeout spent on something that a correct application may not do. */
const optionalShare = 0.25

interface Parts {
  readonly spec: Spec
  readonly cluster: TestCluster
  readonly context: ScenarioContext
  readonly supervisor: Supervisor
  readonly timeoutMs: number
  readonly start: () => Promise<void>
}

export class InputRun {
  readonly topic: string
  readonly cluster: TestCluster
  readonly timeoutMs: number
  readonly #parts: Parts
  readonly #written = new Set<Seed>()

  constructor(topic: string, parts: Parts) {
    this.topic = topic
    this.cluster = parts.cluster
    this.timeoutMs = parts.timeoutMs
    this.#parts = parts
  }

  /** Shows a step in the progress line and the timeline, and restarts the timeout. */
  async note(step: string): Promise<void> {
    this.#parts.context.signal.throwIfAborted()
    this.#parts.context.onStep(step)
    this.cluster.endWaitsIn(this.timeoutMs)
    await channelOf(this.cluster).call('note', step)
  }

  /** Reports the scenario as inapplicable, unless the final check fails. */
  async miss(reason: string): Promise<void> {
    await channelOf(this.cluster).call('miss', reason)
  }

  /** Waits for the first fetch, so that the startup time does not shorten the next step. */
  async start(): Promise<void> {
    await this.#parts.start()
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
    await this.#parts.supervisor.restartAround(whileStopped)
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

  sleep(durationMs: number): Promise<void> {
    return sleep(durationMs, undefined, { signal: this.#parts.context.signal })
  }

  /** Resolves with false after the timeout. */
  async until(
    condition: () => boolean | Promise<boolean>,
    timeoutMs: number = optionalShare * this.timeoutMs,
  ): Promise<boolean> {
    const deadlineMs = performance.now() + timeoutMs
    for (;;) {
      const startMs = performance.now()
      this.#parts.context.signal.throwIfAborted()
      this.cluster.endWaitsIn(this.timeoutMs)
      if (await condition()) return true
      if (startMs >= deadlineMs) return false
      await this.sleep(pollIntervalMs)
    }
  }

  /** Waits for the output of the records so far, or for their commit if the output is listed. */
  async untilProcessed(timeoutMs?: number): Promise<boolean> {
    const { spec } = this.#parts
    for (const expectation of spec.expectations)
      if (!(await this.#untilOutput(expectation, timeoutMs))) return false
    return isDerived(spec) || this.until(() => lowestLag(this.cluster, this.topic) === 0, timeoutMs)
  }

  async #untilOutput({ output, items }: Expectation, timeoutMs?: number): Promise<boolean> {
    const due = items.filter(({ source }) => source !== null && this.#written.has(source))
    if (due.length === 0) return true
    const isTopic = typeof output === 'string'
    const guarantee = new Guarantee(
      'atLeastOnce',
      due.map(({ item }) => item),
      { allowOthers: true },
      isTopic,
    )
    let isComplete = false
    const poll = async (read: () => Promise<readonly unknown[]>): Promise<void> => {
      // Output that is already lost is left to the final check, which explains it.
      const idleTimer =
        timeoutMs === undefined ? currentWatch(this.cluster)?.startIdleTimer() : null
      await this.until(async () => {
        isComplete = guarantee.compare(await read()).missingCount === 0
        return isComplete || idleTimer?.hasExpired() === true
      }, timeoutMs)
    }
    await (isTopic
      ? poll(() => this.cluster.records(output))
      : checkEffects(output, this.#parts.context, poll))
    return isComplete
  }
}

/** Group IDs can be random, so the group that has got furthest stands for the application. */
export const lowestLag = (cluster: TestCluster, topic: string): number =>
  Math.min(...cluster.groupIds().map(id => cluster.lagOf(id, topic)))
