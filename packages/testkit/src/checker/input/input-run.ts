/** The steps from which a scenario builds the history of an input topic. */
import { channelOf } from '../scenario.ts'
import type { Supervisor } from '../sweep/supervisor.ts'
import type { Seed } from '../../cluster/records/record.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { isDerived, writeRecords } from './input-scenario.ts'
import { type RunParts, ScenarioSteps } from './scenario-steps.ts'
import type { Entry } from './stream.ts'

interface Parts extends RunParts {
  readonly supervisor: Supervisor
  readonly start: () => Promise<void>
}

export class InputRun extends ScenarioSteps {
  readonly topic: string
  readonly #parts: Parts
  readonly #written = new Set<Seed>()

  constructor(topic: string, parts: Parts) {
    super(parts)
    this.topic = topic
    this.#parts = parts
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

  /** Waits for the output of the records so far, or for their commit if the output is listed. */
  async untilProcessed(timeoutMs?: number): Promise<boolean> {
    const { spec } = this.#parts
    if (!(await this.untilOutputOf(source => this.#written.has(source), timeoutMs))) return false
    return isDerived(spec) || this.until(() => lowestLag(this.cluster, this.topic) === 0, timeoutMs)
  }
}

/** Group IDs can be random, so the group that has got furthest stands for the application. */
export const lowestLag = (cluster: TestCluster, topic: string): number =>
  Math.min(...cluster.groupIds().map(id => cluster.lagOf(id, topic)))
