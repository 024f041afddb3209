import type { Assignment } from '../assignors/assignor.ts'

/** Partitions in the form of an assignor's result: a target, or what a member owns. */
export type Partitions = Assignment

export const noPartitions: Partitions = new Map()

export function samePartitions(a: Partitions, b: Partitions): boolean {
  if (a === b) return true
  if (a.size !== b.size) return false
  for (const [topicId, mine] of a) {
    const theirs = b.get(topicId)
    if (theirs?.length !== mine.length || mine.some((each, at) => each !== theirs[at])) return false
  }
  return true
}

/** The members of `next` whose target must be written: it differs from the stored one, or none is stored. */
export function* changedTargets(
  next: Iterable<readonly [memberId: string, target: Partitions]>,
  storedOf: (memberId: string) => Partitions | undefined,
): Generator<readonly [memberId: string, target: Partitions]> {
  for (const entry of next) {
    const stored = storedOf(entry[0])
    if (stored === undefined || !samePartitions(stored, entry[1])) yield entry
  }
}

/**
 * How long the next target must wait after the one of `timestampMs` (KIP-1263); 0 if it is due. The last target may
 * be from a coordinator whose clock was ahead, which must not keep a group waiting.
 */
export function targetDelayMs(timestampMs: number, intervalMs: number, nowMs: number): number {
  if (timestampMs <= 0 || timestampMs > nowMs) return 0
  return Math.max(0, timestampMs + intervalMs - nowMs)
}
