import { ClusterError, sleepFor } from '@trimaran/common'
import {
  badConfig,
  checkOptionsStrictly,
  durationRule,
  mustBe,
  optional,
} from '../in-process/arguments.ts'
import type { Internals } from '../in-process/internals.ts'
import { realClock } from '../in-process/real-clock.ts'
import type { TestCluster, WaitOptions } from '../test-cluster.ts'
import { listFaults, requireFault } from './catalog.ts'
import { assertionError, neverFiredMessage } from './fault-report.ts'
import { InjectedFault } from './injected-fault.ts'
import { stalledMs } from './observed-consumers.ts'
import { formatTimeline } from './timeline.ts'
import type { FaultName, Faults, FaultScope, FaultStatus, NamedFault } from './types.ts'
import { scopeRules } from './scope.ts'

const pollIntervalMs = 10
/** Output can follow the commit of its input, such as a send that was not awaited. */
const quietMs = 100

/** Implements `cluster.faults`. */
export class NamedFaults implements Faults {
  readonly #cluster: TestCluster
  readonly #parts: Internals
  #fault: InjectedFault | null = null

  constructor(cluster: TestCluster, parts: Internals) {
    this.#cluster = cluster
    this.#parts = parts
  }

  get needsKafkaTiming(): boolean {
    return this.#fault?.definition.name === 'slow-failover'
  }

  list(): NamedFault[] {
    return listFaults()
  }

  inject(name: FaultName, scope: FaultScope = {}): void {
    const method = 'faults.inject'
    const definition = requireFault(method, name)
    checkOptionsStrictly<FaultScope>(method, scopeRules, scope, { groupId: 'group' })
    if (this.#cluster.nodeIds.length < definition.nodesMin)
      throw badConfig(method, [`${name} needs at least ${definition.nodesMin} nodes`])
    if (this.#fault !== null)
      throw badConfig(method, [
        `${this.#fault.definition.name} is already injected; call reset first`,
      ])
    this.#fault = new InjectedFault(definition, structuredClone(scope), this.#cluster, this.#parts)
    const interceptor = this.#parts.requestFaults.enable()
    interceptor.record()
    interceptor.middleware = this.#fault.middleware
  }

  status(): FaultStatus | null {
    if (this.#fault === null) return null
    const { definition, state, problem, steps } = this.#fault
    const timeline = formatTimeline(steps, this.#parts.requestFaults.enable().log)
    return { ...definition, state, problem, timeline }
  }

  async recover(): Promise<void> {
    if (this.#fault?.state !== 'crashed')
      throw badConfig('faults.recover', [
        "the application has not crashed; wait for the state 'crashed'",
      ])
    await this.#fault.recover()
  }

  async settle(options: WaitOptions = {}): Promise<boolean> {
    checkOptionsStrictly<WaitOptions>(
      'faults.settle',
      { timeoutMs: optional(durationRule) },
      options,
    )
    const deadlineMs = realClock.monotonicMs() + (options.timeoutMs ?? this.#cluster.waitMs)
    const { admin, groups, requestFaults } = this.#parts
    const fault = this.#fault
    let last = { progress: '', atMs: 0 }
    for (;;) {
      admin.waits.throwIfStopped()
      const nowMs = realClock.monotonicMs()
      const lags = groups.ids.map(id =>
        groups.lagOf(id, undefined, requestFaults.abandonedCommits(id)),
      )
      const progress = `${fault?.produceCount} ${lags.join()}`
      // A rebalance can wait for a whole session, and then deliver records again.
      const isRebalancing = groups.ids.some(
        (id, at) =>
          lags[at] !== 0 && groups.coordinator(id)?.summaryOf(id)?.state.includes('Rebalance'),
      )
      if (
        progress !== last.progress ||
        isRebalancing ||
        fault?.isInProgress ||
        fault?.expectsRequest
      )
        last = { progress, atMs: nowMs }
      if (fault !== null) fault.wasArmedWhenSettled = fault.state === 'armed'
      const isConsumed = groups.areLoaded && lags.every(lag => lag === 0)
      if (nowMs - last.atMs >= (isConsumed ? quietMs : stalledMs)) return isConsumed
      if (nowMs >= deadlineMs) break
      await sleepFor(realClock, pollIntervalMs)
    }
    if (!fault?.isInProgress) return false
    const advice =
      fault.state === 'crashed'
        ? 'stop the application and call faults.recover'
        : 'raise the timeout'
    throw new ClusterError(
      'RPC_TIMEOUT',
      `${fault.definition.name} is still in progress; ${advice}`,
    )
  }

  async verify(options: Parameters<Faults['verify']>[0] = {}): Promise<void> {
    const allowStopped = optional(mustBe('true or false', value => typeof value === 'boolean'))
    checkOptionsStrictly<typeof options>('faults.verify', { allowStopped }, options)
    const fault = this.#fault
    if (fault === null) throw badConfig('faults.verify', ['no fault was injected'])
    if (fault.state === 'armed') throw assertionError(neverFiredMessage(fault.definition))
    if (fault.wasArmedWhenSettled)
      throw assertionError(
        `The fault ${fault.definition.name} fired only after the last assertion. End the test with an assertion, or call faults.settle before your own checks.`,
      )
    if (fault.isInProgress) await this.settle()
    if (fault.problem !== null) throw assertionError(fault.problem)
    const stopped = options.allowStopped ? [] : await fault.consumers.findStopped()
    if (stopped.length > 0)
      throw assertionError(
        `The application stopped consuming: group ${stopped.join(', ')} has uncommitted input and no running members. If that is the test's own consumer, limit the fault to the application with the option group.`,
      )
  }

  /** Resolves when the fault no longer changes the cluster. */
  async cancel(): Promise<void> {
    const fault = this.#fault
    this.#fault = null
    await fault?.cancel()
  }
}
