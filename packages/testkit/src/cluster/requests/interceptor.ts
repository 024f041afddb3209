import { type Clock, ClusterError, type NodeId, registryClientId, sleepFor } from '@trimaran/common'
import { apis, errorCodes, errorInfo } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { PendingResponse } from '@trimaran/server/node-host'
import type {
  ArmOptions,
  CutOffOptions,
  Hold,
  HoldOptions,
  LoggedRequest,
  RequestSelector,
} from '../fault-api.ts'
import { badConfig } from '../../support/arguments.ts'
import type { FailingReport } from '../explain.ts'
import type { Failure, IncomingRequest } from '../request-faults.ts'
import type { ArmedFaults } from './armed-faults.ts'
import { Exchange, inConnectionOrder, type Response } from './exchange.ts'
import { failNextApiOf } from './fail-next-apis.ts'
import { describeEffect, type FailNextOptions, parseFailNextRule } from './fail-next-rule.ts'
import { FailedCommits } from './failed-commits.ts'
import { injectedResponse } from './injected-response.ts'
import { RequestRule, type RuleDefinition } from './request-rule.ts'
import { matches, matchesHeader, resolveSelector } from './selector.ts'

/** About 5 MB, and a few minutes of an idle consumer's fetches. */
const logEntriesMax = 10_000
/**
 * Apache's consumer retries a failed fetch without backoff. It would use up a fault's count within
 * seconds, and starve the test that shares the cluster's event loop.
 */
const fetchErrorDelayMs = 10

/** Sees each request before the rules do. `next` applies the rules and executes the request. */
export type Middleware = (exchange: Exchange, next: () => Promise<Response>) => Promise<Response>

/**
 * Applies fault rules to client requests, in the order of their creation, and logs the requests.
 */
export class Interceptor {
  readonly failedCommits = new FailedCommits()
  middleware: Middleware | null = null
  readonly #clock: Clock
  readonly #requireNode: (nodeId: NodeId) => void
  readonly #armed: ArmedFaults
  /** Each function drops a hold. */
  readonly #holds = new Set<() => void>()
  #rules: RequestRule[] = []
  #log: LoggedRequest[] | null = null

  constructor(clock: Clock, requireNode: (nodeId: NodeId) => void, armed: ArmedFaults) {
    this.#clock = clock
    this.#requireNode = requireNode
    this.#armed = armed
  }

  get reports(): FailingReport[] {
    return this.#activeRules().map(rule => rule.report)
  }

  get log(): readonly LoggedRequest[] {
    return this.#log ?? []
  }

  failNext(options: FailNextOptions): Failure {
    const rule = parseFailNextRule(options)
    const { errorCode, selector } = rule
    const isFetchError = selector.api === 'fetch' && errorCode !== null
    const delayMs = Math.max(rule.delayMs, isFetchError ? fetchErrorDelayMs : 0)
    const error = errorCode === null ? null : errorInfo(errorCode)
    const hasTopics =
      selector.api !== undefined && failNextApiOf(apis[selector.api])?.topics !== null
    return this.#add(options, {
      ...rule,
      method: 'failNext',
      effect: describeEffect(rule),
      failsTopics: hasTopics && error !== null && !error.name.includes('FETCH_SESSION'),
      respond: exchange => {
        if (selector.api === 'offsetCommit' && error?.retriable) this.failedCommits.add(exchange)
        const response = injectedResponse(exchange, rule)
        return delayMs === 0 ? response : response.finally(() => sleepFor(this.#clock, delayMs))
      },
    })
  }

  holdNext(options: HoldOptions): Hold {
    const arrived = Promise.withResolvers<LoggedRequest>()
    const ended = Promise.withResolvers<void>()
    // Neither promise is awaited if no request arrives.
    for (const { promise } of [arrived, ended]) promise.catch(() => {})
    const isStored = options.after === 'stored'
    const failure = this.#add(options, {
      method: 'holdNext',
      selector: resolveSelector('holdNext', options),
      effect: isStored ? 'stored, response held' : 'held',
      times: 1,
      skip: options.skip,
      respond: exchange => {
        const stored = isStored ? exchange.forward() : null
        const wait = Promise.resolve(stored).finally(() => arrived.resolve({ ...exchange.entry }))
        return exchange.hold(
          wait.then(() => ended.promise),
          () => stored ?? exchange.forward(),
        )
      },
    })
    const end = (settle: () => void): void => {
      this.#holds.delete(drop)
      arrived.reject(new ClusterError('STOPPING', 'holdNext: ended before a request arrived'))
      settle()
    }
    const drop = (): void => end(() => ended.reject(new CloseConnection('held request dropped')))
    this.#holds.add(drop)
    const cancelling = (action: () => void) => (): void => {
      failure.cancel()
      action()
    }
    return {
      arrived: arrived.promise,
      release: cancelling(() => end(ended.resolve)),
      drop: cancelling(drop),
    }
  }

  cutOff(options: CutOffOptions): Failure {
    return this.#add(options, {
      method: 'cutOff',
      selector: { ...options },
      effect: 'connection closed',
      times: Infinity,
      forMs: options.forMs,
      respond: () => Promise.reject(new CloseConnection('client cut off')),
    })
  }

  heal(): void {
    for (const rule of this.#cutOffs()) rule.cancel()
  }

  cancelAll(): void {
    for (const rule of this.#rules) rule.cancel()
    for (const drop of this.#holds) drop()
  }

  record(): void {
    this.#log ??= []
  }

  logged(given: RequestSelector = {}): LoggedRequest[] {
    const selector = resolveSelector('requests.all', given)
    if (this.#log === null)
      throw badConfig('requests.all', ['the request log is off; call requests.record() first'])
    return structuredClone(this.#log.filter(entry => matches(selector, entry)))
  }

  handle(incoming: IncomingRequest): PendingResponse {
    return inConnectionOrder(incoming.connection, () => {
      const isIdle =
        this.#log === null &&
        this.middleware === null &&
        this.failedCommits.isEmpty &&
        this.#activeRules().length === 0
      const exchange = isIdle ? null : Exchange.of(incoming, this.#clock.wallMs())
      return exchange === null
        ? incoming.node.handle(incoming.connection, incoming.frame)
        : this.#intercept(exchange)
    })
  }

  /** Rejects if the client was cut off while its fetch was waiting for records. */
  async checkStillConnected(incoming: IncomingRequest): Promise<void> {
    const cutOffs = this.#cutOffs()
    const exchange = cutOffs.length === 0 ? null : Exchange.of(incoming, this.#clock.wallMs())
    if (exchange === null) return
    await cutOffs.find(rule => matches(rule.definition.selector, exchange.entry))?.apply(exchange)
  }

  async #intercept(exchange: Exchange): Promise<Response> {
    const { entry } = exchange
    const next = (): Promise<Response> => this.#applyRules(exchange)
    if (entry.clientId === registryClientId) return next()
    if ((this.#log?.push(entry) ?? 0) > logEntriesMax) this.#log?.shift()
    this.#armed.onRequest(entry)
    this.failedCommits.onRequest(exchange)
    try {
      const response = await (this.middleware?.(exchange, next) ?? next())
      if (this.#log !== null) entry.errors = exchange.errorsIn(response)
      entry.outcome = 'completed'
      return response
    } catch (error) {
      entry.outcome = 'closed'
      throw error
    }
  }

  async #applyRules(exchange: Exchange): Promise<Response> {
    const { entry, body } = exchange
    // The schema registry polls its topic, and must not use up the faults meant for the test.
    const rules = this.#activeRules().filter(
      ({ definition: { selector } }) =>
        matchesHeader(selector, entry) &&
        (entry.clientId !== registryClientId || selector.topic !== undefined),
    )
    const needsTopics = rules.some(
      ({ definition }) =>
        definition.failsTopics === true || definition.selector.topic !== undefined,
    )
    if (entry.api === 'fetch' && needsTopics) {
      // An incremental fetch omits the partitions that have not changed. A broker may evict or
      // decline a session at any time, and the client then sends full fetches.
      if (Number(body['sessionEpoch']) > 0)
        return exchange.encode({
          errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND,
          sessionId: 0,
          responses: [],
        })
      if (body['sessionEpoch'] === 0) exchange.body = { ...body, sessionEpoch: -1 }
    }
    // Every matching rule counts the request, so that `skip` does not depend on other rules.
    const [rule] = rules.filter(each => {
      const { selector, failsTopics = false } = each.definition
      return matches(selector, entry) && (!failsTopics || entry.topics.length > 0) && each.count()
    })
    return rule === undefined ? exchange.forward() : rule.apply(exchange)
  }

  #add(options: ArmOptions, definition: RuleDefinition): Failure {
    if (definition.selector.nodeId !== undefined) this.#requireNode(definition.selector.nodeId)
    const rule = new RequestRule(definition, this.#clock)
    // No request of a client that is cut off may reach another rule, which could execute it.
    if (definition.method === 'cutOff') this.#rules.unshift(rule)
    else this.#rules.push(rule)
    this.#armed.add(definition.method, [], options, { hasFired: () => rule.hasFired })
    return rule.createHandle()
  }

  #activeRules(): RequestRule[] {
    return (this.#rules = this.#rules.filter(rule => rule.isActive))
  }

  #cutOffs(): RequestRule[] {
    return this.#activeRules().filter(({ definition }) => definition.method === 'cutOff')
  }
}
