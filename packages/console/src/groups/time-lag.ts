/** Fetches and caches time lag: the age of the first record that a group has not consumed. */
import type { GroupPartition } from '@trimaran/admin/group-snapshot'
import type { RequestRound } from '@trimaran/admin/request-round'
import { queryLeaders, firstRecordTime, type RecordTime } from '@trimaran/admin/leader-queries'
import { toPartitionName } from '@trimaran/client/partition-name'

/** The age of the first unread record in milliseconds, or the reason why it is unavailable. */
export type TimeLag = RecordTime

export interface UnreadPartition extends GroupPartition {
  readonly groupId: string
}

/**
 * Each lookup fetches a whole batch, so one request reads at most this much per leader and defers
 * the rest.
 */
const bytesPerLeaderMax = 2 * 1024 * 1024
/** One request starts no further lookups after this long. */
const lookupTimeoutMs = 200
/**
 * How long an age is cached for a group whose committed offset advances. Without caching, such a
 * group would need a new lookup for every request.
 */
const advancingTtlMs = 3000
/** How long an age is cached while the committed offset stays the same. */
const stalledTtlMs = 30_000

const toCacheKey = (groupPartition: GroupPartition, groupId: string): string =>
  `${toPartitionName(groupPartition)} ${groupId}`
const nextOffsetOf = ({ offset, start }: GroupPartition): number =>
  Math.max(offset ?? 0, start ?? 0)

/**
 * Caches time lag, the age of the first unread record. Fetching it requires READ, so each user has
 * a separate instance.
 */
export class TimeLagCache {
  readonly #entries = new Map<string, { offset: number; time: RecordTime; atMs: number }>()

  ageOf(groupId: string, groupPartition: GroupPartition, nowMs: number): TimeLag {
    const entry = this.#entries.get(toCacheKey(groupPartition, groupId))
    if (entry === undefined) return 'unknown'
    const hasAdvanced = entry.offset !== nextOffsetOf(groupPartition)
    if (typeof entry.time !== 'number') return entry.time
    return Math.max(0, (hasAdvanced ? entry.atMs : nowMs) - entry.time)
  }

  /** Refreshes expired ages, least recently fetched first. Ties keep their input order. */
  async lookUp(
    round: RequestRound,
    groupPartitions: readonly UnreadPartition[],
    nowMs: number,
  ): Promise<void> {
    for (const [key, { atMs }] of this.#entries)
      if (atMs < nowMs - 2 * stalledTtlMs) this.#entries.delete(key)
    const fetchedAtMs = (groupPartition: UnreadPartition): number =>
      this.#entries.get(toCacheKey(groupPartition, groupPartition.groupId))?.atMs ?? 0
    const expired = groupPartitions.filter(each => this.#isExpired(each, nowMs))
    const untilMs = performance.now() + lookupTimeoutMs
    const deniedTopics = new Set<string>()
    await queryLeaders(
      expired.toSorted((a, b) => fetchedAtMs(a) - fetchedAtMs(b)),
      async (_leaderId, leaderPartitions) => {
        let bytes = 0
        for (const groupPartition of leaderPartitions) {
          if (bytes >= bytesPerLeaderMax || performance.now() > untilMs) return
          const offset = nextOffsetOf(groupPartition)
          const read = deniedTopics.has(groupPartition.topic)
            ? { time: 'denied' as const, bytes: 0 }
            : await firstRecordTime(round, groupPartition, offset)
          if (read.time === 'denied') deniedTopics.add(groupPartition.topic)
          bytes += read.bytes
          this.#entries.set(toCacheKey(groupPartition, groupPartition.groupId), {
            offset,
            time: read.time,
            atMs: nowMs,
          })
        }
      },
    )
  }

  #isExpired(groupPartition: UnreadPartition, nowMs: number): boolean {
    const entry = this.#entries.get(toCacheKey(groupPartition, groupPartition.groupId))
    if (entry === undefined) return true
    const isStalled = entry.offset === nextOffsetOf(groupPartition) && entry.time !== 'none'
    return nowMs - entry.atMs >= (isStalled ? stalledTtlMs : advancingTtlMs)
  }
}
