/** The steps that scenarios share, whether their input is a topic or calls. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Guarantee } from '../assertions/guarantees.ts'
import { currentWatch } from '../assertions/output-watch.ts'
import { readTopic } from '../assertions/read-topic.ts'
import { channelOf } from '../scenario.ts'
import type { Seed } from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { checkEffects } from '../spec/effects.ts'
import type { ScenarioContext } from '../spec/scenario-context.ts'
import type { Expectation, Spec } from '../spec/spec-types.ts'

const pollIntervalMs = 100
/** The part of the scenario's timeout spent on something that a correct application may not do. */
const optionalShare = 0.25

export interface RunParts {
  readonly spec: Spec
  readonly cluster: TestCluster
  readonly context: ScenarioContext
  readonly timeoutMs: number
}

export class ScenarioSteps {
  readonly cluster: TestCluster
  readonly timeoutMs: number
  readonly #parts: RunParts

  constructor(parts: RunParts) {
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
    this.cluster.endWaitsIn(this.timeoutMs)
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

  protected async untilOutputOf(
    isDue: (source: Seed) => boolean,
    timeoutMs?: number,
  ): Promise<boolean> {
    for (const { output, items } of this.#parts.spec.expectations) {
      const due = items.filter(({ source }) => source !== null && isDue(source))
      if (due.length > 0 && !(await this.#untilOutput(output, due, timeoutMs))) return false
    }
    return true
  }

  async #untilOutput(
    output: Expectation['output'],
    due: Expectation['items'],
    timeoutMs?: number,
  ): Promise<boolean> {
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
      ? poll(() => readTopic(this.cluster, output))
      : checkEffects(output, this.#parts.context, poll))
    return isComplete
  }
}
