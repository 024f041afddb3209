/** A consumer that dies after it has processed a short input passes all checks of its output. */
import { sleepFor } from '@trimaran/common'
import type { Internals } from '../../cluster/internals.ts'
import { realClock } from '../../support/real-clock.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import type { ObservedGroup } from './traffic.ts'

/** Longer than the 5 s for which most clients delay a commit, or a heartbeat and a rejoin. */
export const stalledMs = 10_000
const pollIntervalMs = 10

export const isRebalancing = ({ groups }: Internals, id: string): boolean =>
  groups.coordinator(id)?.summaryOf(id)?.state.includes('Rebalance') === true

interface Expectation {
  readonly groups: () => readonly ObservedGroup[]
  /** Groups are counted instead of named, because a restart may replace a random group ID. */
  readonly runningMin: number
  readonly timeoutMs: number
}

/** If too few groups run, resolves with those that have uncommitted input and no consumer. */
export async function findStoppedGroups(
  cluster: TestCluster,
  parts: Internals,
  { groups, runningMin, timeoutMs }: Expectation,
): Promise<string[]> {
  const counts = new Map(groups().map(group => [group, group.responseCount]))
  const hasLag = ({ id, topics }: ObservedGroup): boolean =>
    topics.size === 0 ||
    cluster.topicNames().some(topic => topics.has(topic) && cluster.lagOf(id, topic) > 0)
  // A killed consumer remains a member until its session expires.
  const isUnresponsive = (group: ObservedGroup, sinceMs: number): boolean =>
    group.responseCount === counts.get(group) &&
    group.lastResponseMs <= sinceMs &&
    !isRebalancing(parts, group.id)
  const stoppedSince = (sinceMs: number): string[] => {
    const stopped = groups().filter(
      group =>
        (cluster.membersOf(group.id) === 0 || isUnresponsive(group, sinceMs)) && hasLag(group),
    )
    return groups().length - stopped.length < runningMin ? stopped.map(({ id }) => id) : []
  }
  const deadlineMs = realClock.monotonicMs() + Math.min(cluster.waitMs, timeoutMs)
  while (stoppedSince(Infinity).length > 0) {
    parts.admin.waits.throwIfStopped()
    if (realClock.monotonicMs() >= deadlineMs)
      return stoppedSince(cluster.clock.nowMs() - stalledMs)
    await sleepFor(realClock, pollIntervalMs)
  }
  return []
}
