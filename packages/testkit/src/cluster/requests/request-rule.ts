import { type Clock, ClusterError } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import type { FailingReport } from '../explain.ts'
import type { Failure } from '../request-faults.ts'
import type { Exchange, Response } from './exchange.ts'
import type { Selector } from './selector.ts'

export interface RuleDefinition {
  readonly method: 'failNext' | 'holdNext' | 'cutOff'
  readonly selector: Selector
  /** Describes the effect in `explain()` and in the request log. */
  readonly effect: string
  readonly times: number
  readonly skip?: number | undefined
  readonly forMs?: number | undefined
  /** True if the effect is an error for each topic, so a request must name one. */
  readonly failsTopics?: boolean
  readonly respond: (exchange: Exchange) => Promise<Response>
}

/** Applies an effect to a number of requests, or for a duration. */
export class RequestRule {
  readonly definition: RuleDefinition
  readonly #clock: Clock
  readonly #happened = Promise.withResolvers<void>()
  #left: number
  #skipped = 0
  #hits = 0
  #inFlight = 0
  #cancelTimer = (): void => {}

  constructor(definition: RuleDefinition, clock: Clock) {
    this.definition = definition
    this.#clock = clock
    this.#left = definition.times
    // A caller that does not wait for the promise must not cause an unhandled rejection.
    this.#happened.promise.catch(() => {})
  }

  get hasFired(): boolean {
    return this.#hits > 0
  }

  get isActive(): boolean {
    return this.#left > 0
  }

  createHandle(): Failure {
    const counts = () => ({ left: this.#left, hits: this.#hits })
    return {
      get left() {
        return counts().left
      },
      get hits() {
        return counts().hits
      },
      happened: this.#happened.promise,
      cancel: () => this.cancel(),
    }
  }

  get report(): FailingReport {
    const { selector, effect } = this.definition
    const conditions = (['partition', 'group', 'clientId', 'transactionalId'] as const).flatMap(
      key => (selector[key] === undefined ? [] : `for ${key} ${selector[key]}`),
    )
    return {
      api: selector.api === undefined ? 'client' : apis[selector.api].name,
      error: [effect, ...conditions].join(', '),
      left: this.#left,
      nodeId: selector.nodeId ?? null,
      topic: selector.topic ?? null,
    }
  }

  /** Counts a matching request. Returns false if it is one of those to skip. */
  count(): boolean {
    return this.#skipped++ >= (this.definition.skip ?? 0)
  }

  async apply(exchange: Exchange): Promise<Response> {
    const { forMs, effect, respond } = this.definition
    if (this.#hits++ === 0 && forMs !== undefined)
      this.#cancelTimer = this.#clock.wakeAt(this.#clock.monotonicMs() + forMs, () => this.#end())
    this.#inFlight++
    if (--this.#left === 0) this.#end()
    exchange.entry.fault = effect
    try {
      return await respond(exchange)
    } finally {
      this.#inFlight--
      if (this.#left === 0) this.#end()
      // Without a limit, there is no last request to wait for.
      if (this.#left === Infinity && forMs === undefined) this.#happened.resolve()
    }
  }

  cancel(): void {
    if (this.#left === 0) return
    const count = this.#left === Infinity ? '' : `${this.#left} of `
    const text = `${this.definition.method}: cancelled while still waiting for ${count}its requests`
    this.#happened.reject(new ClusterError('STOPPING', text))
    this.#end()
  }

  #end(): void {
    this.#left = 0
    this.#cancelTimer()
    if (this.#inFlight === 0) this.#happened.resolve()
  }
}
