/** The steps that a scenario takes between the calls of an HTTP or command input. */
import { Buffer } from 'node:buffer'
import { encodeRecord, type Seed } from '../../cluster/records/record.ts'
import type { Caller } from '../spec/caller.ts'
import { callApplication } from '../spec/input-call.ts'
import { backOff, HelperError, type ScenarioContext } from '../spec/scenario-context.ts'
import { type RunParts, ScenarioSteps } from './scenario-steps.ts'
import type { CallInput, Spec } from '../spec/spec-types.ts'

/** Other calls may only prepare the application, as by registering a subscriber. */
export function findCallStream({ inputs, expectations }: Spec): CallInput | undefined {
  const sources = new Set(expectations.flatMap(({ items }) => items.map(each => each.source)))
  return inputs
    .filter(each => 'target' in each)
    .filter(({ records }) => records.length > 1)
    .find(({ records }) => inputs.length === 1 || records.some(each => sources.has(each)))
}

export class CallRun extends ScenarioSteps {
  readonly #caller: Caller
  readonly #context: ScenarioContext

  constructor(caller: Caller, parts: RunParts) {
    super(parts)
    this.#caller = caller
    this.#context = parts.context
  }

  /** Delivers each record once. Any response is acceptable, and so is none. */
  async sendInvalid({ target }: CallInput, records: readonly Seed[]): Promise<void> {
    await this.note(`sending ${records.length} invalid call${records.length > 1 ? 's' : ''}`)
    this.#caller.requireRecovery()
    for (const [at, record] of records.entries()) {
      this.#context.onStep(`sending invalid call ${at + 1} of ${records.length}`)
      const body = encodeRecord(record).value ?? Buffer.alloc(0)
      for (let retry = 0; ; retry++) {
        const { result, description } = await callApplication(target, body, this.#context)
        this.#context.signal.throwIfAborted()
        if (result !== 'undelivered') break
        if (!(await backOff(this.#context, retry)))
          throw new HelperError(
            `The application is unreachable during invalid calls: ${description}`,
          )
      }
      this.cluster.endWaitsIn(this.timeoutMs)
    }
  }

  /** Waits for the output of the calls that have been acknowledged so far. */
  untilProcessed(timeoutMs: number): Promise<boolean> {
    return this.untilOutputOf(source => this.#caller.isAcknowledged(source), timeoutMs)
  }
}
