/** Polls consumer groups and their offsets for the console, and records their lag history. */
import { setTimeout as sleep } from 'node:timers/promises'
import { describeAllGroups, type GroupsSnapshot } from '@trimaran/admin/group-snapshot'
import { RequestRound } from '@trimaran/admin/request-round'
import type { ClusterClient } from '@trimaran/client'
import type { Scope } from '../route.ts'
import { LagHistory } from './lag-history.ts'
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
  readonly history = new LagHistory()
  readonly #ages = new WeakMap<ClusterClient, TimeLagCache>()
  readonly #snapshots = new Map<ClusterClient, Promise<GroupSnapshot>>()
  readonly #nowMs: () => number

  constructor(nowMs = Date.now) {
    this.#nowMs = nowMs
  }

  getTimeLagCache(client: ClusterClient): TimeLagCache {
    const ages = this.#ages.get(client) ?? new TimeLagCache()
    this.#ages.set(client, ages)
    return ages
  }

  snapshotAll(client: ClusterClient): Promise<GroupSnapshot> {
    const cached = this.#snapshots.get(client)
    if (cached !== undefined) return cached
    const pending = this.takeSnapshot(client)
    this.#snapshots.set(client, pending)
    const evict = (): void => {
      if (this.#snapshots.get(client) === pending) this.#snapshots.delete(client)
    }
    pending.then(({ groups }) => {
      const cacheMs = Math.min(5000, groups.length * cacheMsPerGroup)
      return cacheMs < 50 ? evict() : void setTimeout(evict, cacheMs).unref()
    }, evict)
    return pending
  }

  async takeSnapshot(client: ClusterClient, groupId?: string): Promise<GroupSnapshot> {
    const round = new RequestRound(client)
    const described = await describeAllGroups(round, groupId)
    const atMs = this.#nowMs()
    this.history.record(described.groups, atMs)
    return { ...described, atMs, round }
  }

  /**
   * Clears the cached snapshots, so that the next group list reflects an offset reset or deletion.
   */
  clearSnapshots(): void {
    this.#snapshots.clear()
  }
}

/**
 * Creates a monitor that also samples lag in the background, so that the history grows while no
 * page requests groups. Call it as `context.shared(startGroupMonitor)` to get the one instance.
 */
export function startGroupMonitor({ client, signal }: Scope): GroupMonitor {
  const monitor = new GroupMonitor()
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
