import type { ConnectionContext } from '@trimaran/broker'
import { type Clock, ClusterError, type NodeId, pause } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { apis, Reader } from '@trimaran/protocol'
import type { PendingResponse, HandlesRequests } from '@trimaran/server/node-host'
import { answerOnCommand, decode, splitOf } from './answer-on-command.ts'
import type { FailingRule } from './failing-rule.ts'
import type { PauseGate } from './pause-gate.ts'

/**
 * Client id of the test kit, which fills and reads topics. `failNext` lets its requests pass: they are not under test.
 */
export const testkitClientId = 'trimaran-testkit'

const loginKeys = [apis.apiVersions, apis.saslHandshake, apis.saslAuthenticate].map(
  ({ key }) => key,
)

/** A `failNext` that is under way. */
export interface Failure {
  readonly left: number
  /** Resolves when the last of its requests has been answered; rejects if it is cancelled before. */
  readonly happened: Promise<void>
  /** Ends the failure: no further request fails. */
  cancel(): void
}

export interface Passing {
  readonly nodeId: NodeId
  readonly gate: PauseGate
  readonly connection: ConnectionContext
  readonly frame: Uint8Array
  readonly node: HandlesRequests
  readonly image: () => Image | undefined
}

interface Rule extends FailingRule {
  left: number
  /** Requests whose response is done. */
  answered: number
  readonly happened: PromiseWithResolvers<void>
}

/** Makes requests fail, by one rule after the other, and lets requests to a paused node wait. */
export class RequestFaults {
  readonly #clock: Clock
  #rules: Rule[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get rules(): readonly Readonly<Rule>[] {
    return this.#rules
  }

  failNext(what: FailingRule): Failure {
    const happened = Promise.withResolvers<void>()
    // A caller that does not wait for the promise must not cause an unhandled rejection.
    happened.promise.catch(() => {})
    const rule: Rule = { ...what, left: what.times, answered: 0, happened }
    this.#rules.push(rule)
    return {
      get left() {
        return rule.left
      },
      happened: happened.promise,
      cancel: () => this.#cancel(rule),
    }
  }

  cancelAll(): void {
    for (const rule of this.#rules) this.#cancel(rule)
  }

  #cancel(rule: Rule): void {
    if (rule.left === 0) return
    const text = `failNext: cancelled when ${rule.left} of its requests had not come yet`
    rule.left = 0
    rule.happened.reject(new ClusterError('STOPPING', text))
    this.#rules = this.#rules.filter(other => other !== rule)
  }

  handle(passing: Passing): PendingResponse {
    const { gate } = passing
    if (!gate.isPaused) return gate.passOut(this.#answer(passing))
    return new Promise((resolve, reject) => {
      gate.run(() => {
        gate.passOut(this.#answer(passing)).then(resolve, reject)
      })
    })
  }

  #answer(passing: Passing): PendingResponse {
    return this.#failed(passing) ?? passing.node.handle(passing.connection, passing.frame)
  }

  #failed({ nodeId, connection, frame, node, image }: Passing): PendingResponse | null {
    if (this.#rules.length === 0 || frame.length < 2) return null
    const apiKey = new Reader(frame).int16()
    // Before its login a client gets no other answer, not even a made-up one.
    if (connection.principal === null && !loginKeys.includes(apiKey)) return null
    const rules = this.#rules.filter(
      rule => rule.failing.api.key === apiKey && (rule.nodeId ?? nodeId) === nodeId,
    )
    const metadata = image()
    const request = rules.length === 0 ? null : decode(frame)
    if (request === null || metadata === undefined) return null
    if (request.header.clientId === testkitClientId) return null
    for (const rule of rules) {
      const split = splitOf(rule, request.body, metadata)
      if (split === null) continue
      rule.left--
      if (rule.left === 0) this.#rules = this.#rules.filter(other => other !== rule)
      return answerOnCommand({
        rule,
        request,
        split,
        metadata,
        ask: (other = frame) => node.handle(connection, other),
        sleep: delayMs => pause(this.#clock, delayMs),
      }).finally(() => {
        rule.answered++
        if (rule.answered === rule.times) rule.happened.resolve()
      })
    }
    return null
  }
}
