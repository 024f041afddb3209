import { must, sleepFor } from '@trimaran/common'
import { CloseConnection } from '@trimaran/protocol/connection'
import type { Internals } from '../../cluster/internals.ts'
import { realClock } from '../../support/real-clock.ts'
import { collectTransactions } from '../../cluster/transactions.ts'
import type { Exchange, Response } from '../../cluster/requests/exchange.ts'
import type { Middleware } from '../../cluster/requests/interceptor.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { warn } from '../../support/warnings.ts'
import { deliveriesIn } from './batches.ts'
import { requireFault } from '../faults/catalog.ts'
import { OutageHandshake } from './outage-handshake.ts'
import { needsRestart } from '../plan/fault.ts'
import { InjectedFault } from './injected-fault.ts'
import { type Instance, Instances } from './instances.ts'
import { commitTimeoutMs, writeTimeoutMs } from '../plan/timing.ts'
import type {
  Observation,
  Idleness,
  Progress,
  RestartKind,
  ScenarioCalls,
  Setup,
} from '../scenario.ts'
import { type Stage, StagedInput } from './staged-input.ts'
import { findStoppedGroups, isRebalancing, stalledMs } from './stopped-groups.ts'
import { memberApis } from '../../cluster/requests/membership.ts'
import { type ObservedGroup, Traffic } from './traffic.ts'

const tickMs = 10
/** The scenarios of a command mostly wait for its timers, with no stage of the input to end. */
const idleTickMs = 50
const closeNoticeMs = 500
const startMsMin = 1000
/** The default of the Java client and librdkafka. Others wait for 5 s or more. */
const emptyFetchWaitMs = 500
const sharedFetchWaitMs = 5
/** A test may wait for its application's progress before it asserts anything. */
const assertionTimeoutMs = 500
/** A process may need a restart, a reconnect backoff and a rebalance to resume. */
const processResumeMs = 45_000

function limitFetchWait(exchange: Exchange, maxWaitMs: number): void {
  if (Number(exchange.body['maxWaitMs']) > maxWaitMs)
    exchange.body = { ...exchange.body, maxWaitMs }
}

const third: Stage = records => Math.max(1, Math.round(records / 3))
const sixth: Stage = records => Math.floor(records / 6)
const stagesByPhase: Readonly<Record<string, readonly Stage[]>> = {
  early: [records => Math.max(1, records - third(records))],
  'mid-stream': [third, third],
  'last input': [records => records - third(records)],
  rounds: [records => Math.ceil(records / 4), sixth, sixth, sixth],
  restarts: [third, () => 1],
  // Two records measure the timer. The others arrive shortly before it expires.
  'commit timer': [() => 1, () => 1, records => (records > 4 ? 1 : 0), third],
}

/** The only input of a consumer that keeps its own checkpoints is a stream, without any group. */
function inputsToStage({ baseline, scenario }: Setup): Observation['inputs'] {
  const { inputs = [], callCount } = baseline ?? {}
  const hasRounds = scenario?.phase === 'rounds' || scenario?.phase === 'restarts'
  const isOnlyInput = inputs.length === 1 && callCount === 0
  return hasRounds && isOnlyInput ? inputs.map(each => ({ ...each, isStream: true })) : inputs
}

/** The cluster's side of one run: it observes the application, stages input and hosts the fault. */
export class ScenarioHost implements Omit<ScenarioCalls, 'begin' | 'findTopicMismatch'> {
  readonly cluster: TestCluster
  readonly parts: Internals
  readonly instances: Instances
  readonly input: StagedInput
  restart = Promise.withResolvers<RestartKind | null>()
  readonly dependencyOutage = new OutageHandshake()
  setup: Setup
  fault: InjectedFault | null = null
  readonly #allTraffic: Traffic
  readonly #identifiedTraffic: Traffic
  readonly #memberConnections = new WeakSet<object>()
  #hasOtherClients = false
  /** An instance that takes much longer to start than the whole baseline took is stuck. */
  #startDeadlineMs = 0
  #hasEnded = false
  #isOutage = false
  #activity = { state: '', atMs: 0 }
  #cancelTick = (): void => {}

  constructor(setup: Setup, cluster: TestCluster, parts: Internals) {
    this.setup = setup
    this.cluster = cluster
    this.parts = parts
    this.#allTraffic = new Traffic(parts)
    this.#identifiedTraffic = new Traffic(parts)
    this.instances = new Instances(parts, error =>
      warn(`run: an address of the application is unavailable: ${error.message}`),
    )
    const stages = setup.awaitsAssertion ? [() => 0] : stagesByPhase[setup.scenario?.phase ?? '']
    this.input = new StagedInput(stages ?? [], inputsToStage(setup), topic =>
      this.traffic.isInput(topic),
    )
    this.inject(setup)
    this.#tick()
  }

  inject(setup: Setup): void {
    this.setup = setup
    if (setup.fault === null) return
    this.fault = new InjectedFault(requireFault('faults.inject', setup.fault), this)
    this.parts.requestFaults.enable().record()
  }

  get isIdentified(): boolean {
    const { scope, baseline } = this.setup
    if (scope.clientId !== undefined) return true
    if (baseline !== undefined) return baseline.isIdentified
    const [own, all] = [this.#identifiedTraffic, this.#allTraffic]
    // Code in the test's process may share a producer or consumer that was created before `start`.
    const hasAllRoles =
      (own.outputs.size > 0 || all.outputs.size === 0) &&
      (own.hasDelivered || all.inputNames.every(topic => own.outputs.has(topic)))
    return own.hasConnected && (hasAllRoles || this.instances.all.every(each => each.isProcess))
  }

  /** The application's traffic. */
  get traffic(): Traffic {
    return this.isIdentified ? this.#identifiedTraffic : this.#allTraffic
  }

  /** The groups whose lag matters. A restart abandons a group that has a random ID. */
  get liveGroupIds(): string[] {
    const [fenced, running] = [true, false].map(
      isFenced =>
        new Set(
          this.instances.all.flatMap(each => (each.isFenced === isFenced ? [...each.groups] : [])),
        ),
    ) as [Set<string>, Set<string>]
    const isReplaced = [...running].some(id => !fenced.has(id))
    return this.parts.groups.ids.filter(id => !isReplaced || running.has(id) || !fenced.has(id))
  }

  setOutage(isOutage: boolean): void {
    this.#isOutage = isOutage
    this.instances.updateGateways(isOutage)
  }

  readonly middleware: Middleware = async (exchange, next) => {
    const sender = this.instances.senderOf(exchange)
    this.instances.record(sender, exchange)
    this.#hasOtherClients ||= sender === null
    const response = await (sender?.isFenced
      ? sender.respondFenced(exchange)
      : this.#handle(sender, exchange, next))
    return sender === null ? response : sender.advertise(exchange, response)
  }

  async #handle(
    sender: Instance | null,
    exchange: Exchange,
    next: () => Promise<Response>,
  ): Promise<Response> {
    const { clientId } = this.setup.scope
    const isOwn = clientId === undefined ? sender !== null : clientId === exchange.entry.clientId
    const traffics = isOwn ? [this.#allTraffic, this.#identifiedTraffic] : [this.#allTraffic]
    for (const traffic of traffics) traffic.onRequest(exchange)
    const isApplication = isOwn || !this.isIdentified
    if (sender !== null) this.#shortenEmptyFetch(exchange)
    if (this.setup.scenario?.phase === 'commit timer') this.#keepCommitsPrompt(exchange)
    const delivered = new Set<string>()
    const execute = async (): Promise<Response> => {
      if (isApplication && this.#isOutage) throw new CloseConnection('the cluster is down')
      if (sender?.isFenced) return null
      const isStaged = isApplication && exchange.entry.api === 'fetch'
      const response = await (isStaged ? this.input.fetch(exchange, next) : next())
      for (const each of traffics) each.onExecuted(exchange, response, this.cluster.clock.nowMs())
      for (const delivery of sender?.isFenced ? [] : deliveriesIn(exchange, response)) {
        for (const traffic of traffics) traffic.onDelivery(delivery)
        if (isStaged) this.input.deliveredStage = this.input.stage
        delivered.add(delivery.topic)
      }
      return response
    }
    try {
      const response = await (isApplication && this.fault !== null
        ? this.fault.intercept({ exchange, sender, execute, delivered })
        : execute())
      return sender?.isFenced ? await sender.respondFenced(exchange) : response
    } finally {
      for (const traffic of traffics) traffic.onCompleted(exchange)
    }
  }

  /**
   * kafkajs stops or rejoins only once its fetches return, which would dominate a scenario. A
   * fetch for one byte waits only while there is no record, so it returns the same batches.
   */
  #shortenEmptyFetch(exchange: Exchange): void {
    if (exchange.entry.api !== 'fetch' || Number(exchange.body['minBytes']) > 1) return
    // These runs show whether the client's own timeouts outlast its fetches, as on an idle topic.
    if (this.cluster.timing === 'kafka' || this.setup.scenario?.trigger === 'accepted') return
    limitFetchWait(exchange, emptyFetchWaitMs)
  }

  /** sarama fetches and commits on one connection, where a waiting fetch delays the commit. */
  #keepCommitsPrompt(exchange: Exchange): void {
    const { entry, connection } = exchange
    if (memberApis.has(entry.api)) this.#memberConnections.add(connection)
    const isBlocking = entry.api === 'fetch' && this.#memberConnections.has(connection)
    if (isBlocking && this.fault?.state === 'armed') limitFetchWait(exchange, sharedFetchWaitMs)
  }

  async openInstance(isProcess: boolean): ReturnType<ScenarioCalls['openInstance']> {
    const startMs = startMsMin + 2 * (this.setup.baseline?.durationMs ?? 0)
    this.#startDeadlineMs = realClock.monotonicMs() + startMs
    const { id, brokers } = await this.instances.open(isProcess)
    this.instances.updateGateways(this.#isOutage)
    return { id, brokers }
  }

  async retireInstance(id: number): Promise<void> {
    this.fault?.onInstanceEnded()
    await this.instances.retire(this.#instance(id))
  }

  setFenced(id: number, isFenced: boolean): void {
    this.#instance(id).isFenced = isFenced
  }

  awaitRestart(): Promise<RestartKind | null> {
    return this.restart.promise
  }

  async completeRestart(): Promise<void> {
    this.#startDeadlineMs = Infinity
    this.restart = Promise.withResolvers()
    await this.fault?.recover()
  }

  onInputAccepted(): void {
    if (this.setup.awaitsAssertion) this.input.releaseAll()
    this.fault?.onInputAccepted()
  }

  async beforeCall(): Promise<void> {
    await this.fault?.beforeCall()
  }

  onGaveUp(): void {
    if (this.fault !== null) this.fault.endCount++
  }

  async awaitCommits(timeoutMs: number): Promise<boolean> {
    const { traffic } = this
    const { commitCount, lastDeliveryMs } = traffic
    // Two commits show the interval, even if the application leaves some records uncommitted.
    const isPending = (): boolean =>
      traffic.mayCommit &&
      (this.fault !== null || traffic.commitCount < 2) &&
      !traffic.isCommitted()
    const isConsuming = (): boolean =>
      this.#runningGroupCount > 0 || realClock.monotonicMs() < traffic.lastFetchMs + stalledMs
    while (
      !this.#hasEnded &&
      isPending() &&
      isConsuming() &&
      realClock.monotonicMs() < lastDeliveryMs + timeoutMs
    )
      await sleepFor(realClock, idleTickMs)
    return commitCount === 0 && traffic.commitCount > 0
  }

  awaitOutage(): Promise<boolean> {
    return this.dependencyOutage.requested.promise
  }

  continueOutage(wasHit: boolean | null): boolean {
    const outage = this.dependencyOutage
    outage.wasHit = wasHit
    if (outage.state === 'pending') outage.state = 'active'
    return outage.state === 'active'
  }

  endOutage(missReason: string | null): void {
    this.dependencyOutage.state = 'ended'
    if (this.fault !== null) this.fault.missReason ??= missReason
  }

  note(text: string): void {
    this.fault?.note(text)
  }

  miss(reason: string): void {
    if (this.fault !== null) this.fault.missReason = reason
  }

  async closeIdleConnections(idleMs: number): Promise<void> {
    // The first half lets the application finish its writes.
    await this.fault?.sleep(idleMs / 2)
    const gateways = this.instances.all.flatMap(each => [...each.gateways.values()])
    const closers = gateways.map(each => each.watchIdle())
    await this.fault?.sleep(idleMs / 2)
    for (const close of closers) close()
    this.note('the brokers close the idle connections')
    // A request that races with the close would be a lost write, which other faults cover.
    await this.fault?.sleep(closeNoticeMs)
  }

  observe(): Observation {
    return {
      ...this.traffic.summarize(),
      isIdentified: this.isIdentified,
      runningGroupCount: this.#runningGroupCount,
      isOutputConsumed: [...this.traffic.outputs.keys()].some(topic =>
        this.#allTraffic.fetched.has(topic),
      ),
    }
  }

  progress(): Progress {
    const { fault, traffic, instances } = this
    const connected = instances.all.filter(each => each.hasConnected).map(({ id }) => id)
    return {
      hasFired: fault !== null && fault.state !== 'armed',
      wasArmedWhenSettled: fault?.wasArmedWhenSettled ?? false,
      isFaultActive: fault?.isInProgress ?? false,
      missReason: fault?.missReason ?? null,
      isRestarting:
        realClock.monotonicMs() < this.#startDeadlineMs &&
        instances.all.some(each => each.isFenced) &&
        !instances.all.some(each => !each.isFenced && (each.hasConnected || !this.isIdentified)),
      prolongedMs: fault?.prolongedMs ?? 0,
      remark: fault?.remark ?? null,
      idleness: this.#idleness(),
      hasDelivered: traffic.hasDelivered,
      connectedIds: this.#hasOtherClients ? [0, ...connected] : connected,
      writeCount: this.#allTraffic.writeCount,
      commitCount: traffic.commitCount,
      generationCount: traffic.generationCount,
      redeliveryCount: traffic.redeliveryCount,
    }
  }

  findStoppedGroups(): Promise<string[]> {
    const { fault, traffic, isIdentified } = this
    const initial = this.#checkedGroups().filter(
      ({ id, topics }) =>
        fault?.groupsWhenFired.includes(id) && [...topics].some(topic => traffic.isInput(topic)),
    )
    // Without identification, a later group may be the test's, unless a restart explains it.
    const hasLaterGroups =
      isIdentified || initial.length === 0 || (fault && needsRestart(fault.definition))
    const groups = (): ObservedGroup[] => (hasLaterGroups ? this.#checkedGroups() : initial)
    const baseline = isIdentified ? this.setup.baseline : undefined
    return findStoppedGroups(this.cluster, this.parts, {
      groups,
      runningMin: Math.max(1, baseline?.runningGroupCount ?? initial.length),
      timeoutMs: this.instances.all.some(each => each.isProcess) ? processResumeMs : stalledMs,
    })
  }

  /** Lets the application shut down undisturbed. */
  end(): void {
    this.#hasEnded = true
    this.restart.resolve(null)
    this.dependencyOutage.requested.resolve(false)
    this.input.releaseAll()
    this.setOutage(false)
    this.fault?.disarm()
  }

  close(): void {
    this.#cancelTick()
    this.instances.close()
  }

  #instance(id: number): Instance {
    return must(this.instances.all[id - 1], 'the cluster was reset while an application ran')
  }

  /** A scope that matches no group, such as the ID of a producer, does not disable the check. */
  #checkedGroups(): ObservedGroup[] {
    const { group, clientId } = this.setup.scope
    const isUnmatched = clientId !== undefined && this.traffic.groups.size === 0
    const { groups } = isUnmatched ? this.#allTraffic : this.traffic
    const all = [...groups.values()].filter(({ protocol }) => protocol !== null)
    const named = all.filter(({ id }) => id === group)
    return named.length > 0 ? named : all
  }

  get #runningGroupCount(): number {
    return this.#checkedGroups().filter(({ id }) => this.cluster.membersOf(id) > 0).length
  }

  #idleness(): Idleness | null {
    const { fault, traffic, parts } = this
    const { baseline } = this.setup
    if (fault?.isInProgress || fault?.expectsRestart || this.input.isWithholding) return null
    if (this.#allTraffic.pendingWrites > 0) return null
    if (realClock.monotonicMs() < (fault?.backoffEndMs ?? 0)) return null
    if (collectTransactions(parts.admin.nodes).length > 0) return 'unknown'
    // Without commits, only a producer that has seen no error is known to have finished.
    const hasFinished = traffic.hasDelivered
      ? traffic.commitCount > 0
      : traffic.writeCount > 0 && (fault?.isUnnoticed ?? true)
    if (hasFinished && this.liveGroupIds.every(id => parts.groups.lagOf(id) === 0))
      return 'committed'
    if (baseline === undefined || this.liveGroupIds.some(id => isRebalancing(parts, id)))
      return 'unknown'
    const hasRestarted = this.instances.all.some(each => each.isFenced)
    if (hasRestarted && realClock.monotonicMs() < this.#startDeadlineMs) return 'unknown'
    if (this.#runningGroupCount < baseline.runningGroupCount) return 'stopped'
    // A share consumer gets an unacknowledged record again when its lock expires.
    return baseline.commitsNothing && !baseline.usesShareGroups ? 'never commits' : 'unknown'
  }

  #tick(): void {
    this.instances.updateGateways(this.#isOutage)
    if (this.#isStageOver()) this.input.advance()
    const mayAdvance = this.input.isWithholding && !this.fault?.controlsInput
    const delayMs =
      this.setup.baseline?.supervision === 'command' && !mayAdvance ? idleTickMs : tickMs
    this.#cancelTick = realClock.wakeAt(realClock.monotonicMs() + delayMs, () => this.#tick())
  }

  /** A stage also ends without a commit, because an application may wait for a full batch. */
  #isStageOver(): boolean {
    const { input, traffic, fault } = this
    const { baseline, scenario, awaitsAssertion } = this.setup
    const nowMs = realClock.monotonicMs()
    const state = [input.stage, input.isWithholding, traffic.writeCount, traffic.commitCount].join()
    if (state !== this.#activity.state) this.#activity = { state, atMs: nowMs }
    if (baseline === undefined || !input.isWithholding || fault?.controlsInput) return false
    const quietMs = nowMs - this.#activity.atMs
    if (awaitsAssertion) return quietMs >= assertionTimeoutMs
    const awaitsCommit = scenario?.trigger !== 'produce' && baseline.commitDelayMs > 0
    return (
      (input.deliveredStage === input.stage && traffic.isCommitted()) ||
      quietMs >= (awaitsCommit ? commitTimeoutMs(baseline) : writeTimeoutMs(baseline))
    )
  }
}
