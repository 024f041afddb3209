/** Polls consumer groups and their offsets for the console, and records their lag history. */
import { setTimeout as sleep } from 'node:timers/promises'
import {
  describeAllGroups,
  type GroupSelection,
  type GroupsSnapshot,
} from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import type { ClusterClient } from '@trimaran/client'
import { historyFraction } from '../history-budget.ts'
import type { Scope } from '../route.ts'
import { defaultLimits, LagHistory } from './lag-history.ts'
import { TimeLagCache } from './time-lag.ts'

export interface GroupSnapshot extends GroupsSnapshot {
  readonly atMs: number
  readonly round: RequestRound
}

/**
 * Describing all groups takes longer the more there are, so the cache time and the sampling
 * interval scale with the group count. With 10,000 groups, a snapshot is cached for 5 s, and the
 * lag history is sampled every 30 s.
 */
const cacheMsPerGroup = 0.5
const intervalMsPerGroup = 3
const intervalMinMs = 3000

/**
 * Takes snapshots of the groups and their offsets, and keeps the lag history between them. Each
 * snapshot uses the requesting user's own client, so that the brokers apply that user's ACLs.
 */
export class GroupMonitor {
  readonly history: LagHistory
  readonly #ages = new WeakMap<ClusterClient, TimeLagCache>()
  /** Each user's recent snapshots by topic. That of all topics has the key `undefined`. */
  #snapshots = new WeakMap<ClusterClient, Map<string | undefined, Promise<GroupSnapshot>>>()
  readonly #nowMs: () => number

  constructor(nowMs = Date.now, history = new LagHistory()) {
    this.history = history
    this.#nowMs = nowMs
  }

  getTimeLagCache(client: ClusterClient): TimeLagCache {
    const ages = this.#ages.get(client) ?? new TimeLagCache()
    this.#ages.set(client, ages)
    return ages
  }

  /** Describes all groups. With `topic`, the partitions of other topics are left out. */
  snapshotAll(client: ClusterClient, topic?: string): Promise<GroupSnapshot> {
    const byTopic = this.#snapshots.get(client) ?? new Map<typeof topic, Promise<GroupSnapshot>>()
    this.#snapshots.set(client, byTopic)
    const cached = byTopic.get(topic)
    if (cached !== undefined) return cached
    const pending = this.takeSnapshot(client, { topic })
    byTopic.set(topic, pending)
    const evict = (): void => void byTopic.delete(topic)
    pending.then(({ groups }) => {
      const cacheMs = Math.min(5000, groups.length * cacheMsPerGroup)
      return cacheMs < 50 ? evict() : void setTimeout(evict, cacheMs).unref()
    }, evict)
    return pending
  }

  async takeSnapshot(client: ClusterClient, selection: GroupSelection): Promise<GroupSnapshot> {
    const round = new RequestRound(client)
    const described = await describeAllGroups(round, selection)
    const atMs = this.#nowMs()
    this.history.record(described.groups, atMs)
    return { ...described, atMs, round }
  }

  /**
   * Clears the cached snapshots, so that the next group list reflects an offset reset or deletion.
   */
  clearSnapshots(): void {
    this.#snapshots = new WeakMap()
  }
}

/**
 * Creates a monitor that also samples lag in the background, so that the history grows while no
 * page requests groups. Call it as `context.shared(startGroupMonitor)` to get the one instance.
 */
export function startGroupMonitor(scope: Scope): GroupMonitor {
  const { client, signal } = scope
  // Only the resolution is reduced, because a group without a series would never appear stalled.
  const pointsMax = defaultLimits.pointsMax * historyFraction(scope)
  const monitor = new GroupMonitor(Date.now, new LagHistory({ ...defaultLimits, pointsMax }))
  void (async () => {
    for (let groupCount = 0; !signal.aborted;) {
      const intervalMs = Math.max(intervalMinMs, groupCount * intervalMsPerGroup)
      try {
        await sleep(intervalMs, undefined, { signal, ref: false })
        groupCount = (await monitor.snapshotAll(client)).groups.length
      } catch {
        // The history gets a gap. A user's own request hits the same error and reports it.
      }
    }
  })()
  return monitor
}
