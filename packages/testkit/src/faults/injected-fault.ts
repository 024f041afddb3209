import { type apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { Internals } from '../in-process/internals.ts'
import { realClock } from '../in-process/real-clock.ts'
import type { Exchange, Response } from '../requests/exchange.ts'
import { injectedResponse } from '../requests/injected-response.ts'
import type { Middleware } from '../requests/interceptor.ts'
import { matches, type Selector, topicNameOf } from '../requests/selector.ts'
import type { TestCluster } from '../test-cluster.ts'
import { evictMatching } from './actions.ts'
import { memberApis, ObservedConsumers } from './observed-consumers.ts'
import { type Script, scripts, type Trigger } from './scripts.ts'
import type { Step } from './timeline.ts'
import type { FaultScope, FaultStatus, NamedFault } from './types.ts'

/** Longer than the first retry backoff of common producers, including a reconnect. */
const retryMsMax = 2000
/** The time for a restarted application to join its group and fetch. */
const restartMsMax = 15_000
/** The time to kill a crashed application before it can see an error that is not retriable. */
const killMsMax = 2000
/** A client needs these to send a write, and they change nothing. */
const discoveryApis = new Set([
  'apiVersions',
  'saslHandshake',
  'saslAuthenticate',
  'metadata',
  'findCoordinator',
])
const writeApis = new Set(['produce', 'offsetCommit'])

const fatalError = {
  selector: {},
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  executesRequest: false,
}

function deliveredTopics(exchange: Exchange, response: readonly Uint8Array[]): string[] {
  return (exchange.decode(response) as ResponseOf<typeof apis.fetch>).responses
    .filter(({ partitions }) => partitions.some(({ records }) => (records?.length ?? 0) > 0))
    .map(topic => topicNameOf(topic, exchange.metadata))
    .filter(topic => !topic.startsWith('__'))
}

/** Watches the application's requests for the trigger of a named fault, and runs its script. */
export class InjectedFault {
  readonly definition: NamedFault
  readonly cluster: TestCluster
  readonly parts: Internals
  readonly consumers: ObservedConsumers
  readonly steps: Step[] = []
  state: FaultStatus['state'] = 'armed'
  problem: string | null = null
  isCancelled = false
  /** True if the latest `settle`, which every assertion calls, ended before the fault fired. */
  wasArmedWhenSettled = false
  /** Increases when a produce request of the application starts or completes. */
  produceCount = 0
  readonly #scope: FaultScope
  readonly #script: Script
  /** The groups in which the application has members. */
  readonly #groups = new Set<string>()
  #hasDelivered = false
  #killDeadlineMs = Infinity
  /** The topics whose delivery triggered the fault. */
  readonly #triggerTopics = new Set<string>()
  #expected: { readonly anyOf: readonly Selector[]; readonly deadlineMs: number } | null = null
  #acting: Promise<void> = Promise.resolve()

  constructor(definition: NamedFault, scope: FaultScope, cluster: TestCluster, parts: Internals) {
    this.definition = definition
    this.#scope = scope
    this.#script = scripts[definition.name]
    this.cluster = cluster
    this.parts = parts
    this.consumers = new ObservedConsumers(cluster, parts, scope)
  }

  get isInProgress(): boolean {
    return this.state === 'active' || this.state === 'crashed'
  }

  /** True while a request that may cause duplicates is due: a retry, or a fetch after a restart. */
  get expectsRequest(): boolean {
    return realClock.monotonicMs() < (this.#expected?.deadlineMs ?? 0)
  }

  /** Waits for the next trigger, because this one had no effect. */
  rearm({ entry }: Exchange): void {
    this.state = 'armed'
    this.steps.length = 0
    entry.fault = null
  }

  note(text: string): void {
    this.steps.push({ atMs: this.cluster.clock.nowMs(), text })
  }

  /** From now on the application's requests fail, so that it cannot shut down gracefully. */
  crash(): void {
    this.state = 'crashed'
    this.#killDeadlineMs = realClock.monotonicMs() + killMsMax
    this.note('the application crashed')
  }

  async recover(): Promise<void> {
    // This saves waiting for the sessions of the crashed members to expire.
    await this.evictMembers()
    this.note('the application restarts')
    this.consumers.onRestart()
    this.#expect([{ api: 'fetch' }], restartMsMax)
    this.state = 'fired'
  }

  /** Resolves with the number of evicted members. */
  async evictMembers(): Promise<number> {
    let count = 0
    for (const group of this.#groups) {
      const { length } = await evictMatching(this.parts, group, this.#scope)
      this.note(`group ${group} lost ${length} ${length === 1 ? 'member' : 'members'}`)
      count += length
    }
    return count
  }

  cancel(): Promise<void> {
    this.isCancelled = true
    return this.#acting
  }

  readonly middleware: Middleware = (exchange, next) => {
    const { entry } = exchange
    let delivered: readonly string[] = []
    this.consumers.onRequest(entry, this.state === 'armed')
    const execute = async (): Promise<Response> => {
      const response = await next()
      if (entry.api === 'fetch' && response !== null)
        delivered = deliveredTopics(exchange, response)
      this.consumers.onResponse(entry, delivered)
      return response
    }
    return this.#intercept(exchange, execute, () => delivered.filter(each => this.#hasTopic(each)))
  }

  /** After `next`, `delivered` returns the topics in scope that have records in the response. */
  async #intercept(
    exchange: Exchange,
    next: () => Promise<Response>,
    delivered: () => readonly string[],
  ): Promise<Response> {
    const { api, clientId, groups } = exchange.entry
    if (this.isCancelled || (this.#scope.clientId ?? clientId) !== clientId) return next()
    // A graceful stop waits for its handlers, whose retries would use up the test's time.
    if (this.state === 'crashed' && realClock.monotonicMs() >= this.#killDeadlineMs) {
      if (discoveryApis.has(api)) return next()
      if (writeApis.has(api)) return injectedResponse(exchange, fatalError)
    }
    const proceed = async (): Promise<Response> => {
      this.#closeIfCrashed()
      return next()
    }
    if (!this.#isInScope(exchange)) return proceed()
    if (memberApis.has(api)) for (const group of groups) this.#groups.add(group)
    if (api === 'produce') this.produceCount++
    if (this.#expected?.anyOf.some(each => matches(each, exchange.entry))) this.#expected = null
    if (this.#isTriggeredBy(this.#triggersBefore(exchange))) {
      const acting = this.#fire(exchange, [])
      if (this.#script.respond === undefined) return exchange.hold(acting, proceed)
      // Until the client sees the failure, a request is pipelined and cannot be the retry.
      this.#expect([], Infinity)
      const retries = exchange.entry.topics.flatMap(({ topic, partitions }) =>
        partitions.map(partition => ({ api, topic, partition })),
      )
      return this.#script.respond(this, exchange).finally(() => this.#expect(retries, retryMsMax))
    }
    const response = await proceed()
    if (api === 'produce') this.produceCount++
    if (this.state === 'armed' && response !== null)
      await this.#onResponse(exchange, response, delivered())
    if (this.#script.checkDelivery !== undefined) await this.#checkFetch(exchange, delivered())
    // Code in the test's process outlives the crash, and must not continue past its commit. After a
    // closed connection, kafkajs retries the commit, and resolves it once the consumer is stopped.
    if (this.state === 'crashed' && api === 'offsetCommit')
      return injectedResponse(exchange, fatalError)
    this.#closeIfCrashed()
    return response
  }

  #expect(anyOf: readonly Selector[], withinMs: number): void {
    this.#expected = { anyOf, deadlineMs: realClock.monotonicMs() + withinMs }
  }

  #closeIfCrashed(): void {
    if (this.state === 'crashed') throw new CloseConnection('the application crashed')
  }

  #isInScope({ entry: { api, groups, topics } }: Exchange): boolean {
    const { group } = this.#scope
    if (group !== undefined && groups.length > 0 && !groups.includes(group)) return false
    // A fetch in a session can return topics that it does not name.
    return api === 'fetch' || topics.length === 0 || topics.some(each => this.#hasTopic(each.topic))
  }

  #hasTopic(topic: string): boolean {
    return this.#scope.topics?.includes(topic) ?? true
  }

  #isTriggeredBy(triggers: readonly Trigger[]): boolean {
    return (
      this.state === 'armed' &&
      !this.isCancelled &&
      triggers.some(each => this.#script.triggers.includes(each))
    )
  }

  #triggersBefore({ entry: { api }, body }: Exchange): Trigger[] {
    const triggers: Trigger[] = api === 'produce' ? ['request', 'produce'] : ['request']
    // Some consumers commit their initial position, where a fault would have no effect.
    if (!this.#hasDelivered) return triggers
    if (this.#groups.size > 0 && (api === 'offsetCommit' || api === 'txnOffsetCommit'))
      triggers.push('offsets')
    if (api === 'offsetCommit' || (api === 'endTxn' && body['committed'] === true))
      triggers.push('commit')
    return triggers
  }

  async #onResponse(
    exchange: Exchange,
    response: readonly Uint8Array[],
    topics: readonly string[],
  ): Promise<void> {
    const triggers: Trigger[] = []
    if (topics.length > 0) {
      this.#hasDelivered = true
      triggers.push('delivery')
      if (this.#groups.size > 0) triggers.push('group delivery')
    }
    if (
      this.#triggersBefore(exchange).includes('commit') &&
      exchange.errorsIn(response).length === 0
    )
      triggers.push('committed')
    if (this.#isTriggeredBy(triggers)) await this.#fire(exchange, topics)
  }

  /** Repeats the fault for each further input topic. A test may read the output in any way. */
  async #checkFetch(exchange: Exchange, delivered: readonly string[]): Promise<void> {
    const inputs = delivered.filter(
      topic =>
        this.#scope.topics !== undefined ||
        this.#triggerTopics.has(topic) ||
        this.consumers.isInput(topic),
    )
    const added = inputs.filter(topic => !this.#triggerTopics.has(topic))
    if (added.length > 0 && !this.isCancelled) await this.#fire(exchange, added)
    for (const topic of inputs)
      this.problem ??= this.#script.checkDelivery?.(exchange, topic) ?? null
  }

  #fire(exchange: Exchange, topics: readonly string[]): Promise<void> {
    const { name } = this.definition
    this.state = 'active'
    for (const topic of topics) this.#triggerTopics.add(topic)
    exchange.entry.fault = name
    this.note(`${name} fired`)
    const acted = Promise.resolve(this.#script.act?.(this, exchange, topics)).catch(
      (error: unknown) => {
        this.note(`${name} could not be injected: ${String(error).split('\n')[0]}`)
        this.problem = `The fault could not be injected: ${String(error)}`
      },
    )
    // The fault may still be acting on another topic.
    const acting: Promise<void> = Promise.all([this.#acting, acted]).then(() => {
      if (this.state === 'active' && this.#acting === acting) this.state = 'fired'
    })
    this.#acting = acting
    return this.#acting
  }
}
