import { sleepFor } from '@trimaran/common'
import type { Internals } from '../in-process/internals.ts'
import { realClock } from '../in-process/real-clock.ts'
import type { TestCluster } from '../test-cluster.ts'
import type { FaultScope, LoggedRequest } from './types.ts'

/** Longer than the 5 s for which most clients delay a commit, or a heartbeat and a rejoin. */
export const stalledMs = 10_000
export const memberApis = new Set(['joinGroup', 'heartbeat', 'consumerGroupHeartbeat'])
/** A consumer sends these after its assignment, when the coordinator knows its topics. */
const assignedApis = new Set(['syncGroup', 'offsetFetch', 'offsetCommit'])
const pollIntervalMs = 10

interface ObservedGroup {
  readonly id: string
  readonly clientIds: Set<string | null>
  /** The coordinator forgets the topics of an empty group that has committed nothing. */
  readonly topics: Set<string>
  readonly hasJoinedBeforeFault: boolean
  /** A group that is new since a restart may replace an earlier one, whose ID was random. */
  readonly hasJoinedAfterRestart: boolean
  responseCount: number
  /** By the cluster's clock, which also expires sessions. */
  lastResponseMs: number
}

/**
 * Tracks the groups and topics that clients use under a fault, in order to distinguish the
 * application's consumers from the test's own. The request log is bounded, so it cannot serve.
 */
export class ObservedConsumers {
  readonly #cluster: TestCluster
  readonly #parts: Internals
  readonly #scope: FaultScope
  readonly #groups = new Map<string, ObservedGroup>()
  /** True for a topic whose first use was a write that followed the delivery of some input. */
  readonly #isOutput = new Map<string, boolean>()
  #hasDelivered = false
  #hasRestarted = false
  #unusedSinceRestart = new Set<string>()

  constructor(cluster: TestCluster, parts: Internals, scope: FaultScope) {
    this.#cluster = cluster
    this.#parts = parts
    this.#scope = scope
  }

  isInput(topic: string): boolean {
    return this.#isOutput.get(topic) !== true
  }

  onRestart(): void {
    this.#hasRestarted = true
    this.#unusedSinceRestart = new Set(this.#groups.keys())
  }

  onRequest({ api, groups, topics, clientId }: LoggedRequest, isArmed: boolean): void {
    if (api === 'produce') for (const { topic } of topics) this.#classify(topic, this.#hasDelivered)
    if (!memberApis.has(api)) return
    for (const id of groups) {
      // A consumer that a reset has closed may still retry its last heartbeat.
      if (api === 'heartbeat' && !this.#parts.groups.coordinator(id)?.summaryOf(id)?.size) continue
      const group = this.#groups.get(id) ?? {
        id,
        clientIds: new Set(),
        topics: new Set(),
        hasJoinedBeforeFault: isArmed,
        hasJoinedAfterRestart: this.#hasRestarted,
        responseCount: 0,
        lastResponseMs: this.#cluster.clock.nowMs(),
      }
      group.clientIds.add(clientId)
      if (api !== 'heartbeat') this.#unusedSinceRestart.delete(id)
      this.#groups.set(id, group)
    }
  }

  onResponse({ api, groups }: LoggedRequest, deliveredTopics: readonly string[]): void {
    for (const topic of deliveredTopics) this.#classify(topic, false)
    this.#hasDelivered ||= deliveredTopics.length > 0
    if (!memberApis.has(api) && !assignedApis.has(api)) return
    for (const group of groups.flatMap(id => this.#groups.get(id) ?? [])) {
      for (const topic of this.#parts.groups.coordinator(group.id)?.topicsOf(group.id) ?? [])
        group.topics.add(topic)
      // The test may read a dead group's offsets.
      if (api === 'offsetFetch') continue
      group.responseCount++
      group.lastResponseMs = this.#cluster.clock.nowMs()
    }
  }

  /**
   * Resolves with the application's groups that have uncommitted input and no running consumer. A
   * consumer that dies after it has processed a short input passes all assertions on its output.
   */
  async findStopped(): Promise<string[]> {
    const groups = this.#groupsInScope()
    const counts = new Map(groups.map(group => [group, group.responseCount]))
    const isEmpty = ({ id }: ObservedGroup): boolean => this.#cluster.membersOf(id) === 0
    // A killed consumer remains a member until its session expires.
    const isSilent = (group: ObservedGroup): boolean =>
      group.responseCount === counts.get(group) &&
      !this.#parts.groups.coordinator(group.id)?.summaryOf(group.id)?.state.includes('Rebalance')
    const deadlineMs = realClock.monotonicMs() + Math.min(this.#cluster.waitMs, stalledMs)
    for (;;) {
      this.#parts.admin.waits.throwIfStopped()
      const suspects = this.#ofApplication(groups, each => isEmpty(each) || isSilent(each))
      if (suspects.length === 0) return []
      if (realClock.monotonicMs() >= deadlineMs) break
      await sleepFor(realClock, pollIntervalMs)
    }
    const silentSinceMs = this.#cluster.clock.nowMs() - stalledMs
    return this.#ofApplication(
      groups,
      each => isEmpty(each) || (isSilent(each) && each.lastResponseMs <= silentSinceMs),
    ).map(({ id }) => id)
  }

  #classify(topic: string, isOutput: boolean): void {
    if (!this.#isOutput.has(topic)) this.#isOutput.set(topic, isOutput)
  }

  /** A scope that matches no group, such as the ID of a producer, does not disable the check. */
  #groupsInScope(): ObservedGroup[] {
    const { group, clientId } = this.#scope
    const all = [...this.#groups.values()]
    const named = all.filter(({ id, clientIds }) =>
      group === undefined ? clientId !== undefined && clientIds.has(clientId) : id === group,
    )
    return named.length > 0 ? named : all
  }

  /** Returns the groups that are down with lag, except those that appear to be the test's. */
  #ofApplication(
    groups: readonly ObservedGroup[],
    isDown: (group: ObservedGroup) => boolean,
  ): ObservedGroup[] {
    const down = groups.filter(isDown)
    const stopped = down.filter(each => each.topics.size === 0 || this.#lagging(each).length > 0)
    if (stopped.length === groups.length) return stopped
    // A test's consumer reads the output, or inspects the application's input after the fault.
    const isCoveredBy = (group: ObservedGroup, other: ObservedGroup): boolean =>
      !group.hasJoinedBeforeFault ||
      (this.#unusedSinceRestart.has(group.id) && other.hasJoinedAfterRestart)
    const running = groups.filter(each => !down.includes(each))
    return stopped.filter(group =>
      this.#lagging(group).some(
        topic =>
          this.isInput(topic) &&
          !running.some(other => other.topics.has(topic) && isCoveredBy(group, other)),
      ),
    )
  }

  #lagging({ id, topics }: ObservedGroup): string[] {
    const existing = this.#cluster.topicNames()
    return [...topics].filter(
      topic => existing.includes(topic) && this.#cluster.lagOf(id, topic) > 0,
    )
  }
}
