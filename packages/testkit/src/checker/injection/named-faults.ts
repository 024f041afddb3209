import { ClusterError, sleepFor } from '@trimaran/common'
import { withChecks } from '../../cluster/api/checks.ts'
import { badConfig } from '../../support/arguments.ts'
import type { Internals } from '../../cluster/internals.ts'
import { realClock } from '../../support/real-clock.ts'
import type { EncodedRecord } from '../../cluster/records/record.ts'
import type { TestCluster, WaitOptions } from '../../cluster/test-cluster.ts'
import { describeFault, listFaults, requireFault } from '../faults/catalog.ts'
import { assertionError, firedLateMessage, neverFiredMessage } from '../fault-report.ts'
import type { InjectedFault } from './injected-fault.ts'
import { ScenarioHost } from './scenario-host.ts'
import type { Progress, ScenarioCalls, Setup } from '../scenario.ts'
import { commitTimeoutMs, defaultEvidenceTimeoutMs } from '../plan/timing.ts'
import { isRebalancing, stalledMs } from './stopped-groups.ts'
import { formatTimeline } from './timeline.ts'
import { findTopicMismatch } from './topic-uses.ts'
import type {
  ArmOptions,
  FaultName,
  Faults,
  FaultScope,
  FaultStatus,
  NamedFault,
} from '../../cluster/fault-api.ts'

const pollIntervalMs = 10
/** Output can follow the commit of its input, such as a send that was not awaited. */
const quietMs = 100

/** Implements `cluster.faults`, including its `ScenarioChannel`. */
export class NamedFaults implements Faults {
  readonly #cluster: TestCluster
  readonly #parts: Internals
  #host: ScenarioHost | null = null
  /** Stops the end of the test from reporting that the injected fault never fired. */
  #withdraw = (): void => {}

  static {
    withChecks(NamedFaults.prototype, 'faults.')
  }

  constructor(cluster: TestCluster, parts: Internals) {
    this.#cluster = cluster
    this.#parts = parts
  }

  get #fault(): InjectedFault | null {
    return this.#host?.fault ?? null
  }

  get needsKafkaTiming(): boolean {
    return this.#fault?.definition.needsKafkaTiming === true
  }

  /** A slow commit may still trigger the fault, or follow a flush that contains duplicates. */
  get #stallTimeoutMs(): number {
    const [fault, baseline] = [this.#fault, this.#host?.setup.baseline]
    if (fault === null) return stalledMs
    const awaitsCommit = fault.state === 'armed' && fault.placement.awaitsCommit
    if (baseline === undefined) return awaitsCommit ? defaultEvidenceTimeoutMs : stalledMs
    return Math.max(
      stalledMs,
      awaitsCommit || baseline.countsOutput ? commitTimeoutMs(baseline) : 0,
    )
  }

  list(): NamedFault[] {
    return listFaults()
  }

  inject(name: FaultName, options: FaultScope & ArmOptions = {}): void {
    const method = 'faults.inject'
    const { triggers, nodesMin = 1 } = requireFault(method, name)
    if (triggers === undefined)
      throw badConfig(method, [`${name} is available only in test.underFaults and trimaran test`])
    if (this.#cluster.nodeIds.length < nodesMin)
      throw badConfig(method, [`${name} needs at least ${nodesMin} nodes`])
    if (this.#fault !== null)
      throw badConfig(method, [
        `${this.#fault.definition.name} is already injected; call reset first`,
      ])
    const { optional: _, ...scope } = structuredClone(options)
    const host = this.#currentHost()
    host.inject({ fault: name, scope })
    this.#withdraw = this.#parts.requestFaults.armed.add(method, [name], options, {
      hasFired: () => host.fault?.state !== 'armed',
      describeIfLate: () => (host.fault?.wasArmedWhenSettled ? firedLateMessage(name) : null),
    })
  }

  async call(name: keyof ScenarioCalls, ...args: unknown[]): Promise<unknown> {
    if (name === 'begin') return void this.#begin(args[0] as Setup)
    if (name === 'findTopicMismatch')
      return findTopicMismatch(this.#parts, args[0] as string[] | null)
    if (name === 'end') return this.#host?.end()
    const host = this.#currentHost()
    return (host[name] as (...args: unknown[]) => unknown).apply(host, args)
  }

  progress(): Progress {
    return this.#currentHost().progress()
  }

  async beforeInput(topic: string, [first]: readonly EncodedRecord[]): Promise<void> {
    if (first !== undefined) await this.#fault?.beforeInput(topic, first)
  }

  #currentHost(): ScenarioHost {
    return this.#host ?? this.#begin({ fault: null, scope: {} })
  }

  #begin(setup: Setup): ScenarioHost {
    this.#parts.admin.waits.throwIfStopped()
    this.#host?.end()
    this.#host?.close()
    this.#host = new ScenarioHost(setup, this.#cluster, this.#parts)
    this.#parts.requestFaults.enable().middleware = this.#host.middleware
    return this.#host
  }

  status(): FaultStatus | null {
    if (this.#fault === null) return null
    const { definition, state, problem, steps } = this.#fault
    const timeline = formatTimeline(steps, this.#parts.requestFaults.enable().log)
    return { ...describeFault(definition), state, problem, timeline }
  }

  async recover(): Promise<void> {
    if (this.#fault?.state !== 'crashed')
      throw badConfig('faults.recover', [
        "the application has not crashed; wait for the state 'crashed'",
      ])
    await this.#fault.recover()
  }

  async settle(options: WaitOptions = {}): Promise<boolean> {
    const deadlineMs = realClock.monotonicMs() + (options.timeoutMs ?? this.#cluster.waitMs)
    const { admin, groups, requestFaults } = this.#parts
    const fault = this.#fault
    let last = { progress: '', atMs: 0 }
    for (;;) {
      admin.waits.throwIfStopped()
      const nowMs = realClock.monotonicMs()
      const ids = this.#host?.liveGroupIds ?? groups.ids
      const lags = ids.map(id => groups.lagOf(id, undefined, requestFaults.abandonedCommits(id)))
      const progress = `${fault?.produceCount} ${lags.join()}`
      // A rebalance can wait for a whole session, and then deliver records again.
      const mayRedeliver = ids.some((id, at) => lags[at] !== 0 && isRebalancing(this.#parts, id))
      if (
        progress !== last.progress ||
        mayRedeliver ||
        this.#host?.input.isWithholding ||
        fault?.isInProgress ||
        fault?.expectsRequest
      )
        last = { progress, atMs: nowMs }
      if (fault !== null) fault.wasArmedWhenSettled = fault.state === 'armed'
      const isConsumed = groups.areLoaded && lags.every(lag => lag === 0)
      if (nowMs - last.atMs >= (isConsumed ? quietMs : this.#stallTimeoutMs)) return isConsumed
      if (nowMs >= deadlineMs) break
      await sleepFor(realClock, pollIntervalMs)
    }
    if (!fault?.isInProgress) return false
    const crashAdvice =
      fault.host.setup.scenario === undefined
        ? 'stop the application and call faults.recover'
        : 'the application has not stopped yet'
    const advice = fault.state === 'crashed' ? crashAdvice : 'raise the timeout'
    throw new ClusterError(
      'RPC_TIMEOUT',
      `${fault.definition.name} is still in progress; ${advice}`,
    )
  }

  async verify(options: Parameters<Faults['verify']>[0] = {}): Promise<void> {
    const fault = this.#fault
    if (fault === null) throw badConfig('faults.verify', ['no fault was injected'])
    this.#withdraw()
    if (fault.state === 'armed') throw assertionError(neverFiredMessage(fault.definition))
    if (fault.wasArmedWhenSettled) throw assertionError(firedLateMessage(fault.definition.name))
    if (fault.isInProgress) await this.settle()
    if (fault.problem !== null) throw assertionError(fault.problem)
    const stopped = options.allowStopped ? [] : await fault.host.findStoppedGroups()
    const advice = fault.host.isIdentified
      ? ''
      : " If that is the test's own consumer, limit the fault to the application with the option group."
    if (stopped.length > 0)
      throw assertionError(
        `The application stopped consuming: group ${stopped.join(', ')} has uncommitted input and no running members.${advice}`,
      )
  }

  async verifyFired(): Promise<void> {
    const reports = this.#parts.requestFaults.takeUnfired()
    if (reports.length > 0) throw assertionError(reports.join('\n\n'))
  }

  /**
   * Resolves when the fault no longer changes the cluster. The clients close while the
   * application's addresses still work.
   */
  async cancel(closeClients: () => Promise<void>): Promise<void> {
    const host = this.#host
    this.#host = null
    host?.end()
    await host?.fault?.cancel()
    await closeClients().finally(() => host?.close())
  }
}
