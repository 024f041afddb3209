import type { GroupPartition } from '@trimaran/admin/group-survey'
import type { NodeRound } from '@trimaran/admin/node-round'
import { queryLeaders, firstRecordTime, type RecordTime } from '@trimaran/admin/partition-survey'
import { nameOf } from '@trimaran/client/partition-name'

/** The age of the first unread record in milliseconds, or the reason why it is unavailable. */
export type Age = RecordTime

export interface Unread extends GroupPartition {
  readonly groupId: string
}

/**
 * Each lookup fetches a whole batch, so one request reads at most this much per leader and defers
 * the rest.
 */
const bytesPerLeaderMax = 2 * 1024 * 1024
const lookUpMsMax = 200
/** An advancing group would need a lookup for every request, so its age is cached for this long. */
const movingValidMs = 3000
const stalledValidMs = 30_000

const keyOf = (place: GroupPartition, groupId: string): string => `${nameOf(place)} ${groupId}`
const nextOffsetOf = ({ offset, start }: GroupPartition): number =>
  Math.max(offset ?? 0, start ?? 0)

/**
 * Caches time lag, the age of the first unread record. Fetching it requires READ, so each user has
 * a separate instance.
 */
export class UnreadAges {
  readonly #found = new Map<string, { offset: number; time: RecordTime; atMs: number }>()

  ageOf(groupId: string, place: GroupPartition, nowMs: number): Age {
    const found = this.#found.get(keyOf(place, groupId))
    if (found === undefined) return 'unknown'
    const hasMoved = found.offset !== nextOffsetOf(place)
    if (typeof found.time !== 'number') return found.time
    return Math.max(0, (hasMoved ? found.atMs : nowMs) - found.time)
  }

  /** Refreshes expired ages, least recently fetched first. Ties keep their input order. */
  async lookUp(round: NodeRound, places: readonly Unread[], nowMs: number): Promise<void> {
    for (const [key, { atMs }] of this.#found)
      if (atMs < nowMs - 2 * stalledValidMs) this.#found.delete(key)
    const seenMs = (place: Unread): number =>
      this.#found.get(keyOf(place, place.groupId))?.atMs ?? 0
    const due = places.filter(each => this.#isDue(each, nowMs))
    const untilMs = performance.now() + lookUpMsMax
    const deniedTopics = new Set<string>()
    await queryLeaders(
      due.toSorted((a, b) => seenMs(a) - seenMs(b)),
      async (_leaderId, own) => {
        let bytes = 0
        for (const place of own) {
          if (bytes >= bytesPerLeaderMax || performance.now() > untilMs) return
          const offset = nextOffsetOf(place)
          const read = deniedTopics.has(place.topic)
            ? { time: 'denied' as const, bytes: 0 }
            : await firstRecordTime(round, place, offset)
          if (read.time === 'denied') deniedTopics.add(place.topic)
          bytes += read.bytes
          this.#found.set(keyOf(place, place.groupId), { offset, time: read.time, atMs: nowMs })
        }
      },
    )
  }

  #isDue(place: Unread, nowMs: number): boolean {
    const found = this.#found.get(keyOf(place, place.groupId))
    if (found === undefined) return true
    const isSettled = found.offset === nextOffsetOf(place) && found.time !== 'none'
    return nowMs - found.atMs >= (isSettled ? stalledValidMs : movingValidMs)
  }
}
