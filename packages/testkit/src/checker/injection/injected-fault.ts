import { must, waitAtMost } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { CloseConnection } from '@trimaran/protocol/connection'
import { realClock } from '../../support/real-clock.ts'
import type { EncodedRecord } from '../../cluster/records/record.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import { errorResponse } from '../../cluster/requests/injected-response.ts'
import { matches, type Selector } from '../../cluster/requests/selector.ts'
import { evictWhere } from '../../cluster/actions.ts'
import { discoveryApis, type Instance } from './instances.ts'
import { Placement } from './placement.ts'
import type { ScenarioHost } from './scenario-host.ts'
import type { RestartKind } from '../scenario.ts'
import { type Fault, needsRestart } from '../plan/fault.ts'
import type { Script } from './script.ts'
import type { Step } from './timeline.ts'
import type { FaultStatus } from '../../cluster/fault-api.ts'

/** Longer than the first retry backoff of common producers, including a reconnect. */
const retryMsMax = 2000
/** The time for a restarted application to join its group and fetch. */
const restartMsMax = 15_000
/** The time to kill a crashed application before it can see an error that is not retriable. */
const killMsMax = 2000
const pollIntervalMs = 5
const reactionPollMs = 50
const writeApis = new Set(['produce', 'offsetCommit'])

/** A request of the application. */
export interface Call {
  readonly exchange: Exchange
  readonly sender: Instance | null
  readonly execute: () => Promise<Response>
  /** After `execute`, the topics that have records in the response. */
  readonly delivered: ReadonlySet<string>
}

/** Watches the application's requests for the trigger of a named fault, and runs its script. */
export class InjectedFault {
  readonly definition: Fault
  readonly host: ScenarioHost
  readonly placement: Placement
  readonly steps: Step[] = []
  state: FaultStatus['state'] = 'armed'
  problem: string | null = null
  /** Why the fault affected nothing although it fired. */
  missReason: string | null = null
  remark: string | null = null
  prolongedMs = 0
  /** Until then, an application with exponential backoff may still be waiting to retry. */
  backoffEndMs = 0
  /** Counts the exits of the application, and the errors that it has passed on. */
  endCount = 0
  isCancelled = false
  /** True if the latest `settle`, which every assertion calls, ended before the fault fired. */
  wasArmedWhenSettled = false
  /** True if the application saw no error, and therefore has nothing to retry. */
  isUnnoticed = false
  groupsWhenFired: readonly string[] = []
  /** Increases when a produce request in the fault's scope starts or completes. */
  produceCount = 0
  /** Lets a script handle the produce requests around its trigger. */
  onProduce: ((call: Call) => Promise<Response>) | null = null
  /** Lets a script handle all other requests. */
  onRequest: ((call: Call) => Promise<Response>) | null = null
  readonly #script: Script
  #continuesAfterRestart = false
  #firedMs = 0
  #commitsWhenFired = 0
  #isDisarmed = false
  #isPreparing = false
  #killDeadlineMs = Infinity
  #restartDeadlineMs = 0
  /** The topics whose delivery triggered the fault. */
  readonly #triggerTopics = new Set<string>()
  readonly #sleepers = new Set<() => void>()
  #expected: { readonly anyOf: readonly Selector[]; readonly deadlineMs: number } | null = null
  #acting: Promise<void> = Promise.resolve()

  constructor(definition: Fault, host: ScenarioHost) {
    this.definition = definition
    this.host = host
    const { scenario } = host.setup
    this.#script = must(
      definition.variants[scenario?.variant ?? 0],
      'the fault has no such variant',
    )
    this.missReason = this.#script.unconfirmed ?? null
    const triggers = scenario?.trigger === undefined ? definition.triggers : [scenario.trigger]
    this.placement = new Placement(host, triggers ?? [])
    if (this.#script.prepare === undefined) return
    this.#isPreparing = true
    void this.#reportFailure(this.#script.prepare(this)).then(() => (this.#isPreparing = false))
  }

  get isDisarmed(): boolean {
    return this.#isDisarmed
  }

  get elapsedMs(): number {
    return Math.round(realClock.monotonicMs() - this.#firedMs)
  }

  get isInProgress(): boolean {
    // A dependency's outage can outlast a restart.
    if (this.host.dependencyOutage.isInEffect) return true
    return this.state === 'active' || this.state === 'crashed'
  }

  /** True while the script, and not the application's progress, ends a stage of the input. */
  get controlsInput(): boolean {
    return this.isInProgress || this.#isPreparing
  }

  get expectsRestart(): boolean {
    return realClock.monotonicMs() < this.#restartDeadlineMs
  }

  /** True while a request that may cause duplicates is due: a retry, or a fetch after a restart. */
  get expectsRequest(): boolean {
    return this.expectsRestart || realClock.monotonicMs() < (this.#expected?.deadlineMs ?? 0)
  }

  /** Records that the fault has had an effect. */
  confirm(): void {
    this.missReason = null
  }

  /** Waits for the next trigger, because this one had no effect. */
  rearm({ entry }: Exchange): void {
    this.state = 'armed'
    this.steps.length = 0
    entry.fault = null
  }

  /** Makes `settle` wait for one of the requests. */
  expect(anyOf: readonly Selector[], withinMs: number): void {
    this.#expected = { anyOf, deadlineMs: realClock.monotonicMs() + withinMs }
  }

  note(text: string): void {
    this.steps.push({ atMs: this.host.cluster.clock.nowMs(), text })
  }

  /** Like `until`, it resolves early when the run ends. */
  async sleep(durationMs: number): Promise<void> {
    if (this.#isDisarmed || durationMs <= 0) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#sleepers.add(resolve)
    await waitAtMost(realClock, durationMs, promise)
    this.#sleepers.delete(resolve)
  }

  async until(condition: () => boolean, timeoutMs = Infinity): Promise<void> {
    const deadlineMs = realClock.monotonicMs() + timeoutMs
    while (!this.#isDisarmed && !condition() && realClock.monotonicMs() < deadlineMs)
      await this.sleep(pollIntervalMs)
  }

  /**
   * Waits for the usual duration of an outage, and then, up to the scenario's limit, until the
   * application has given up, exited or committed.
   */
  async awaitReaction(durationMs: number = this.host.setup.scenario?.outageMs ?? 0): Promise<void> {
    const { traffic, setup, dependencyOutage } = this.host
    const { outageMsMax, dependency } = setup.scenario ?? {}
    const countEnds = (): number => this.endCount + traffic.membershipChangeCount
    const [ends, earlierMs] = [countEnds(), this.prolongedMs]
    await this.sleep(durationMs)
    if (outageMsMax === undefined || (dependency && dependencyOutage.wasHit === false)) return
    // A partial commit may cover only earlier records, unless a timer has already had its turn.
    const [{ commitCount }, usualMs] = [traffic, this.elapsedMs]
    const hasReacted = (): boolean =>
      countEnds() > ends ||
      (dependency !== undefined && traffic.commitCount > commitCount) ||
      (traffic.commitCount > this.#commitsWhenFired && traffic.isCommitted())
    if (!hasReacted())
      this.note('the outage continues until the application gives up, exits or commits')
    while (!hasReacted() && !this.#isDisarmed && this.elapsedMs < outageMsMax) {
      await this.sleep(reactionPollMs)
      this.prolongedMs = earlierMs + this.elapsedMs - usualMs
    }
    if (hasReacted() || this.#isDisarmed) return
    // It retries forever, or for longer than the test may wait. Either way it has lost nothing yet.
    this.remark = `The application did not exit or commit in an outage of ${this.elapsedMs} ms. To reach a longer timeout, raise evidenceTimeoutMs.`
  }

  /** From now on the application's requests fail, so that it cannot shut down gracefully. */
  crash(): void {
    if (this.#isDisarmed || this.state === 'crashed') return
    this.state = 'crashed'
    this.#killDeadlineMs = realClock.monotonicMs() + killMsMax
    this.note('the application crashed')
    for (const instance of this.host.instances.all) instance.isFenced = true
    this.host.restart.resolve('crash')
  }

  /** Resolves when the next instance is about to start. The fault stays active. */
  async restart(kind: RestartKind): Promise<void> {
    if (this.#isDisarmed) return
    const hasStopped = (): boolean => !this.#continuesAfterRestart
    this.#continuesAfterRestart = true
    this.note(kind === 'crash' ? 'the application crashed' : 'the application is asked to stop')
    this.host.restart.resolve(kind)
    await this.until(hasStopped, 2 * restartMsMax)
    // The supervisor first waits until the instance is ready, for which it may need all its input.
    if (!hasStopped()) this.host.input.releaseAll()
    await this.until(hasStopped)
  }

  /** With exponential backoff, the next retry may be as far away as the start of the errors. */
  allowBackoff(durationMs: number = this.elapsedMs): void {
    this.backoffEndMs = realClock.monotonicMs() + durationMs
  }

  async recover(): Promise<void> {
    // This saves waiting for the sessions of the crashed members to expire.
    await this.evictMembers([...this.host.traffic.groups.keys()])
    if (!this.#continuesAfterRestart) {
      if (this.host.input.isWithholding) this.note('the rest of the input arrives')
      this.host.input.releaseAll()
      this.state = 'fired'
    }
    this.#continuesAfterRestart = false
    this.note('the application restarts')
    this.#expectRestart()
  }

  onInstanceEnded(): void {
    this.endCount++
    if (this.state === 'fired') this.note('the application exited, and restarts')
    this.#expectRestart()
  }

  /** Resolves with the number of evicted members. */
  async evictMembers(groups: readonly string[]): Promise<number> {
    const { parts, instances, isIdentified, setup } = this.host
    const { scope } = setup
    let count = 0
    for (const group of groups.filter(id => (scope.group ?? id) === id)) {
      const { length } = await evictWhere(parts, group, ({ clientId, memberId }) =>
        scope.clientId === undefined
          ? !isIdentified || instances.ownerOf(memberId) !== null
          : scope.clientId === clientId,
      )
      if (length > 0) this.note(`group ${group} lost ${length} member${length === 1 ? '' : 's'}`)
      count += length
    }
    return count
  }

  disarm(): void {
    this.#isDisarmed = true
    for (const wake of this.#sleepers) wake()
  }

  cancel(): Promise<void> {
    this.isCancelled = true
    this.disarm()
    return this.#acting
  }

  onInputAccepted(): void {
    if (this.#isArmed && this.placement.has('accepted'))
      void this.#fire(null, () => this.#script.start?.(this))
  }

  async beforeCall(): Promise<void> {
    if (this.#isArmed) void this.#fire(null, () => this.#script.start?.(this))
    await this.#script.holdInput?.(this)
  }

  /** Called before the test writes records. */
  async beforeInput(topic: string, first: EncodedRecord): Promise<void> {
    if (this.#isArmed && this.placement.matchesInput(topic))
      await this.#fire(null, () => this.#script.precede?.(this, topic, first))
  }

  async intercept(call: Call): Promise<Response> {
    const { exchange, sender } = call
    const { api } = exchange.entry
    if (this.isCancelled) return call.execute()
    // An instance is fenced by its addresses. Other clients are rejected until the restart.
    if (sender !== null) return this.#watch(call)
    // A graceful stop waits for its handlers, whose retries would use up the test's time.
    if (this.state === 'crashed' && realClock.monotonicMs() >= this.#killDeadlineMs) {
      if (discoveryApis.has(api)) return call.execute()
      if (writeApis.has(api)) return errorResponse(exchange, errorCodes.UNKNOWN_SERVER_ERROR)
    }
    const execute = async (): Promise<Response> => {
      this.#closeIfCrashed()
      return call.execute()
    }
    const response = await this.#watch({ ...call, execute })
    // Code in the test's process outlives the crash, and must not continue past its commit. After a
    // closed connection, kafkajs retries the commit, and resolves it once the consumer is stopped.
    if (this.state === 'crashed' && api === 'offsetCommit')
      return errorResponse(exchange, errorCodes.UNKNOWN_SERVER_ERROR)
    this.#closeIfCrashed()
    return response
  }

  get #isArmed(): boolean {
    const { setup, instances } = this.host
    const lacksSupervisor =
      needsRestart(this.definition) && setup.scenario !== undefined && instances.all.length === 0
    return this.state === 'armed' && !this.#isDisarmed && !lacksSupervisor
  }

  async #watch(call: Call): Promise<Response> {
    const { exchange } = call
    const { entry } = exchange
    if (!this.placement.isInScope(exchange)) return call.execute()
    if (entry.api === 'fetch') this.#restartDeadlineMs = 0
    if (entry.api === 'syncGroup' && this.state === 'fired') this.host.input.releaseAll()
    if (this.#expected?.anyOf.some(each => matches(each, entry))) this.#expected = null
    if (this.#isArmed && this.placement.matchesRequest(exchange)) {
      if (this.#script.respond !== undefined) return this.#respond(call, this.#script.respond)
      const acting = this.#act(exchange, [])
      if (this.#script.act !== undefined) return exchange.hold(acting, call.execute)
      if (this.#script.holdMs !== undefined)
        return exchange.hold(this.sleep(this.#script.holdMs), call.execute)
    }
    if (entry.api === 'produce') {
      this.produceCount++
      return (this.onProduce?.(call) ?? call.execute()).finally(() => this.produceCount++)
    }
    const response = await (this.onRequest?.(call) ?? call.execute())
    const topics = [...call.delivered].filter(topic => this.placement.hasTopic(topic))
    if (this.#isArmed && this.placement.matchesDelivery(topics)) {
      const acting = this.#act(exchange, topics)
      if (this.#script.act !== undefined) await acting
    }
    if (topics.length > 0 && this.state === 'active') await this.#script.holdInput?.(this)
    if (this.#script.checkDelivery !== undefined) await this.#checkFetch(exchange, topics)
    if (response === null || topics.length === 0) return response
    return this.#script.rewriteDelivery?.(exchange, response) ?? response
  }

  async #respond(call: Call, respond: NonNullable<Script['respond']>): Promise<Response> {
    const { api, topics } = call.exchange.entry
    const { promise, resolve } = Promise.withResolvers<void>()
    const acting = this.#fire(call.exchange, () => promise)
    try {
      return await respond(this, call)
    } finally {
      // Until the client sees the failure, a request is pipelined and cannot be the retry.
      const retries = topics.flatMap(({ topic, partitions }) =>
        partitions.map(partition => ({ api, topic, partition })),
      )
      if (api === 'produce') this.expect(retries, retryMsMax)
      resolve()
      await acting
    }
  }

  #expectRestart(): void {
    const { traffic, setup } = this.host
    if (!traffic.hasDelivered) return
    const startMs = 2 * (setup.baseline?.durationMs ?? 0)
    this.#restartDeadlineMs = realClock.monotonicMs() + restartMsMax + startMs
  }

  #closeIfCrashed(): void {
    if (this.state === 'crashed') throw new CloseConnection('the application crashed')
  }

  /** Repeats the fault for each further input topic. A test may read the output in any way. */
  async #checkFetch(exchange: Exchange, delivered: readonly string[]): Promise<void> {
    const { setup, traffic, isIdentified } = this.host
    const inputs = delivered.filter(
      topic => setup.scope.topics !== undefined || traffic.isInput(topic),
    )
    const added = inputs.filter(topic => !this.#triggerTopics.has(topic))
    if (added.length > 0 && !this.#isDisarmed) await this.#act(exchange, added)
    // The application's own topics get no copy, which a test's reader would see as a duplicate.
    // They can have aborted records only if the application writes them in transactions.
    const checked = delivered.filter(
      topic =>
        inputs.includes(topic) || (isIdentified && traffic.outputs.get(topic)?.isTransactional),
    )
    const [problem] = checked.flatMap(topic => this.#script.checkDelivery?.(exchange, topic) ?? [])
    this.problem ??= problem ?? null
  }

  #act(exchange: Exchange, topics: readonly string[]): Promise<void> {
    const { act, start } = this.#script
    for (const topic of topics) this.#triggerTopics.add(topic)
    return this.#fire(exchange, () => act?.(this, exchange, topics) ?? start?.(this))
  }

  #fire(exchange: Exchange | null, act: () => Promise<void> | undefined): Promise<void> {
    const { name } = this.definition
    this.state = 'active'
    this.#firedMs = realClock.monotonicMs()
    this.#commitsWhenFired = this.host.traffic.commitCount
    this.groupsWhenFired = [...this.host.traffic.groups.keys()]
    if (exchange !== null) exchange.entry.fault = name
    this.note(`${name} fired`)
    // The fault may still be acting on another topic.
    const acting: Promise<void> = Promise.all([this.#acting, this.#reportFailure(act())]).then(
      () => {
        if (this.state !== 'active' || this.#acting !== acting) return
        this.state = 'fired'
        if (!this.#script.causesRejoin) this.host.input.releaseAll()
      },
    )
    this.#acting = acting
    return acting
  }

  async #reportFailure(acting: Promise<void> | undefined): Promise<void> {
    try {
      await acting
    } catch (error) {
      this.note(`${this.definition.name} could not be injected: ${String(error).split('\n')[0]}`)
      this.problem = `The fault could not be injected: ${String(error)}`
    }
  }
}
