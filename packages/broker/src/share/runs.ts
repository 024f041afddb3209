/**
 * Represents a share partition's records as runs of offsets, so that no time or memory is spent per
 * record.
 */
import type { Offset } from '@trimaran/common'
import { deliveryStates, isArchivingState } from '@trimaran/coordinator'

const { available, acknowledged, archived } = deliveryStates

/** An inclusive range of consecutive offsets with the same state. */
export interface Run {
  readonly first: Offset
  readonly last: Offset
  readonly state: number
  readonly deliveryCount: number
  /** The member that holds the lock, or that has accepted or rejected the records. */
  readonly memberId: string | null
  /** When the lock expires, on the monotonic clock. Infinity if there is no lock. */
  readonly lockedUntilMs: number
  /** The size, in records, of the last delivery that included this run. */
  readonly deliverySize: number
  /**
   * The last change has not been sent to the share coordinator. Acquiring a lock does not count as
   * a change.
   */
  readonly isChanged: boolean
}

/** Replaces the runs within a range. `change` receives each of them, clipped to the range. */
export interface Edit {
  readonly first: Offset
  last: Offset
  readonly change: (run: Run) => Run
}

/** Returns a run of records that have never been delivered. */
export const undeliveredRun = (first: Offset, last: Offset): Run => ({
  first,
  last,
  state: available,
  deliveryCount: 0,
  memberId: null,
  lockedUntilMs: Infinity,
  deliverySize: 0,
  isChanged: false,
})

export const isTerminal = ({ state }: Run): boolean => state === acknowledged || state === archived

/** True for records that wait to be written to the dead-letter queue. */
export const isArchiving = ({ state }: Run): boolean => isArchivingState(state)

/**
 * True for offsets without a record for consumers: markers, aborted records, and what compaction
 * has removed.
 */
export const isGap = (run: Run): boolean => run.state === archived && run.deliveryCount === 0

/**
 * Returns the index of the run that contains `offset`, searching from `fromIndex`. There always is
 * one, because the last run extends to infinity.
 */
export function findRunIndex(runs: readonly Run[], offset: Offset, fromIndex: number): number {
  let index = fromIndex
  while ((runs[index] as Run).last < offset) index++
  return index
}

const clip = (run: Run, first: Offset, last: Offset): Run =>
  first === run.first && last === run.last ? run : { ...run, first, last }

/**
 * Applies ascending, non-overlapping edits, and merges adjacent runs that end up with the same
 * state.
 */
export function applyEdits(runs: readonly Run[], edits: readonly Edit[]): Run[] {
  const result: Run[] = []
  let next = 0
  for (const run of runs) {
    let { first } = run
    for (let edit = edits[next]; edit !== undefined && edit.first <= run.last; edit = edits[next]) {
      if (edit.first > first) append(result, clip(run, first, edit.first - 1))
      const last = Math.min(edit.last, run.last)
      append(result, edit.change(clip(run, Math.max(first, edit.first), last)))
      first = last + 1
      if (edit.last > run.last) break
      next++
    }
    if (first <= run.last) append(result, clip(run, first, run.last))
  }
  return result
}

export function append(runs: Run[], run: Run): void {
  const before = runs.at(-1)
  if (before === undefined || !canMerge(before, run)) runs.push(run)
  else
    runs[runs.length - 1] = {
      ...before,
      last: run.last,
      isChanged: before.isChanged || run.isChanged,
    }
}

const canMerge = (a: Run, b: Run): boolean =>
  a.state === b.state &&
  a.deliveryCount === b.deliveryCount &&
  a.memberId === b.memberId &&
  a.lockedUntilMs === b.lockedUntilMs &&
  a.deliverySize === b.deliverySize
