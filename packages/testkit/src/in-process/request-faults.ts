import type { ConnectionContext } from '@trimaran/broker'
import { type Clock, ClusterError, type NodeId, sleepFor, registryClientId } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { apis, Reader } from '@trimaran/protocol'
import type { PendingResponse, HandlesRequests } from '@trimaran/server/node-host'
import { injectedResponse, decodeRequest, splitRequest } from './injected-response.ts'
import type { FailNextRule } from './fail-next-rule.ts'
import type { PauseGate } from './pause-gate.ts'

/**
 * The client ID that the test kit uses to produce and read records. `failNext` ignores these
 * requests, because they are not under test.
 */
export const testkitClientId = 'trimaran-testkit'

const authenticationKeys = [apis.apiVersions, apis.saslHandshake, apis.saslAuthenticate].map(
  ({ key }) => key,
)

/** The handle returned by `failNext`. */
export interface Failure {
  /** The number of requests that remain to be failed. */
  readonly left: number
  /**
   * Resolves when the last affected request has been handled. Rejects if the failure is cancelled
   * first.
   */
  readonly happened: Promise<void>
  /** Cancels the failure, so that no further requests fail. */
  cancel(): void
}

export interface IncomingRequest {
  readonly nodeId: NodeId
  /** Queues the node's inputs while it is paused. */
  readonly gate: PauseGate
  readonly connection: ConnectionContext
  readonly frame: Uint8Array
  readonly node: HandlesRequests
  readonly image: () => Image | undefined
}

interface Rule extends FailNextRule {
  left: number
  /** The number of affected requests that have completed. */
  completed: number
  readonly happened: PromiseWithResolvers<void>
}

/**
 * Injects errors into client requests as the rules of `cluster.failNext` specify, in order, and
 * holds requests to a paused node.
 */
export class RequestFaults {
  readonly #clock: Clock
  #rules: Rule[] = []

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get rules(): readonly Readonly<Rule>[] {
    return this.#rules
  }

  failNext(definition: FailNextRule): Failure {
    const happened = Promise.withResolvers<void>()
    // A caller that does not wait for the promise must not cause an unhandled rejection.
    happened.promise.catch(() => {})
    const rule: Rule = { ...definition, left: definition.times, completed: 0, happened }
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
    const text = `failNext: cancelled while still waiting for ${rule.left} of its requests`
    rule.left = 0
    rule.happened.reject(new ClusterError('STOPPING', text))
    this.#rules = this.#rules.filter(other => other !== rule)
  }

  handle(incoming: IncomingRequest): PendingResponse {
    const { gate } = incoming
    if (!gate.isPaused) return gate.deferResult(this.#respond(incoming))
    return new Promise((resolve, reject) => {
      gate.run(() => {
        gate.deferResult(this.#respond(incoming)).then(resolve, reject)
      })
    })
  }

  #respond(incoming: IncomingRequest): PendingResponse {
    return (
      this.#injectFailure(incoming) ?? incoming.node.handle(incoming.connection, incoming.frame)
    )
  }

  #injectFailure({
    nodeId,
    connection,
    frame,
    node,
    image,
  }: IncomingRequest): PendingResponse | null {
    if (this.#rules.length === 0 || frame.length < 2) return null
    const apiKey = new Reader(frame).int16()
    // An unauthenticated client must not get a response to any other API, even an injected one.
    if (connection.principal === null && !authenticationKeys.includes(apiKey)) return null
    const rules = this.#rules.filter(
      rule => rule.target.api.key === apiKey && (rule.nodeId ?? nodeId) === nodeId,
    )
    const metadata = image()
    const request = rules.length === 0 ? null : decodeRequest(frame)
    if (request === null || metadata === undefined) return null
    if (request.header.clientId === testkitClientId) return null
    for (const rule of rules) {
      // The schema registry polls its topic, and its requests must not use up the failures that are
      // meant for the test's clients.
      if (request.header.clientId === registryClientId && rule.topic === undefined) continue
      const split = splitRequest(rule, request.body, metadata)
      if (split === null) continue
      rule.left--
      if (rule.left === 0) this.#rules = this.#rules.filter(other => other !== rule)
      return injectedResponse({
        rule,
        request,
        split,
        metadata,
        callNode: (other = frame) => node.handle(connection, other),
        sleep: delayMs => sleepFor(this.#clock, delayMs),
      }).finally(() => {
        rule.completed++
        if (rule.completed === rule.times) rule.happened.resolve()
      })
    }
    return null
  }
}
