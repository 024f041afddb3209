/** Helpers for the target assignments of all modern group types. */
import { inSlices, type Steps, type TopicId } from '@trimaran/common'

/**
 * Sorted partition numbers: a member's target, or the partitions that it owns. The key is a topic
 * ID, or in a streams group a subtopology and a task role.
 */
export type Partitions<Key extends string = TopicId> = ReadonlyMap<Key, readonly number[]>

export const noPartitions: Partitions<never> = new Map<never, number[]>()

export function samePartitions(a: Partitions<string>, b: Partitions<string>): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, mine] of a) {
    const theirs = b.get(topicId)
    if (theirs?.length !== mine.length || mine.some((each, index) => each !== theirs[index]))
      return false
  }
  return true
}

/** Yields the members of `next` whose target is new or differs from the stored one. */
export function* changedTargets<Key extends string>(
  next: Iterable<readonly [memberId: string, target: Partitions<Key>]>,
  storedOf: (memberId: string) => Partitions<Key> | undefined,
): Generator<readonly [memberId: string, target: Partitions<Key>]> {
  for (const entry of next) {
    const stored = storedOf(entry[0])
    if (stored === undefined || !samePartitions(stored, entry[1])) yield entry
  }
}

/**
 * Returns the time until the next target assignment is allowed (KIP-1263), or 0 if it is due. A
 * future timestamp, from a coordinator whose clock was ahead, causes no delay.
 */
export function targetDelayMs(timestampMs: number, intervalMs: number, nowMs: number): number {
  if (timestampMs <= 0 || timestampMs > nowMs) return 0
  return Math.max(0, timestampMs + intervalMs - nowMs)
}

/** A heartbeat spends about a millisecond on a target assignment. A longer one becomes a job. */
const inlineStepsMax = 5

export const computeInline = <Result>(steps: Steps<Result>): IteratorResult<void, Result> =>
  inSlices(steps, inlineStepsMax).next()
