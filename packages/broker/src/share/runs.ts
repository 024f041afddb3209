/** The records of a share partition as runs of offsets, so that no work and no memory is spent on single records. */
import type { Offset } from '@trimaran/common'
import { deliveryStates } from '@trimaran/coordinator'

const { available, acknowledged, archived } = deliveryStates

/** Consecutive offsets, both ends included, that are alike. */
export interface Run {
  readonly first: Offset
  readonly last: Offset
  readonly state: number
  readonly deliveryCount: number
  /** The member that holds the lock, or that has accepted or rejected the records. */
  readonly memberId: string | null
  /** The lock ends at this time of the monotonic clock. It is Infinity without a lock. */
  readonly lockedUntilMs: number
  /** The number of records in the last delivery that had these. */
  readonly deliverySize: number
  /** The share coordinator has not been sent the last change. A lock is no change. */
  readonly isChanged: boolean
}

/** Replaces the runs within a range. `change` gets each of them, cut to the range. */
export interface Edit {
  readonly first: Offset
  last: Offset
  readonly change: (run: Run) => Run
}

/** Returns records that have never been delivered. */
export const freshRun = (first: Offset, last: Offset): Run => ({
  first,
  last,
  state: available,
  deliveryCount: 0,
  memberId: null,
  lockedUntilMs: Infinity,
  deliverySize: 0,
  isChanged: false,
})

export const lengthOf = ({ first, last }: Pick<Run, 'first' | 'last'>): number => last - first + 1

export const isDone = ({ state }: Run): boolean => state === acknowledged || state === archived

/** True for offsets without a record for consumers: markers, aborted records, and what compaction has removed. */
export const isGap = (run: Run): boolean => run.state === archived && run.deliveryCount === 0

/** Returns the index of the run that has `offset`, searching from `at` on. The last run has no end. */
export function indexOf(runs: readonly Run[], offset: Offset, at: number): number {
  let index = at
  while ((runs[index] as Run).last < offset) index++
  return index
}

const cut = (run: Run, first: Offset, last: Offset): Run =>
  first === run.first && last === run.last ? run : { ...run, first, last }

/** Applies edits that ascend and do not overlap. Neighbours that are alike afterwards become one run. */
export function edited(runs: readonly Run[], edits: readonly Edit[]): Run[] {
  const result: Run[] = []
  let next = 0
  for (const run of runs) {
    let { first } = run
    for (let edit = edits[next]; edit !== undefined && edit.first <= run.last; edit = edits[next]) {
      if (edit.first > first) append(result, cut(run, first, edit.first - 1))
      const last = Math.min(edit.last, run.last)
      append(result, edit.change(cut(run, Math.max(first, edit.first), last)))
      first = last + 1
      if (edit.last > run.last) break
      next++
    }
    if (first <= run.last) append(result, cut(run, first, run.last))
  }
  return result
}

export function append(runs: Run[], run: Run): void {
  const before = runs.at(-1)
  if (before === undefined || !areAlike(before, run)) runs.push(run)
  else
    runs[runs.length - 1] = {
      ...before,
      last: run.last,
      isChanged: before.isChanged || run.isChanged,
    }
}

const areAlike = (a: Run, b: Run): boolean =>
  a.state === b.state &&
  a.deliveryCount === b.deliveryCount &&
  a.memberId === b.memberId &&
  a.lockedUntilMs === b.lockedUntilMs &&
  a.deliverySize === b.deliverySize
