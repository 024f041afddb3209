/** Every pass over the partitions of a fetch is a generator, which yields only in a wide fetch. */
import {
  type Clock,
  JobCancelled,
  runToCompletion,
  schedulerOf,
  type Steps,
  type Task,
} from '@trimaran/common'
import type { FetchPartition, FetchRequest } from '../types.ts'

/** True if a pass must yield after `count` partitions. */
export const endsStep = ({ job }: FetchRequest, count: number): boolean =>
  job !== undefined && count % job.partitionsPerStep === 0

/** Like `Array.some`. */
export function* somePartition(
  request: FetchRequest,
  predicate: (part: FetchPartition, index: number) => boolean,
): Steps<boolean> {
  let count = 0
  for (const part of request.partitions) {
    if (predicate(part, count)) return true
    if (endsStep(request, ++count)) yield
  }
  return false
}

/**
 * Returns a promise only for a wide fetch. Its first slice is queued too, because one append can
 * wake many fetches.
 */
export function runFetchPass<Result>(
  clock: Clock,
  { job }: FetchRequest,
  pass: Task<Result>,
  resultIfCancelled: Result,
): Result | Promise<Result> {
  if (job === undefined) return runToCompletion(pass as Steps<Result>)
  return schedulerOf(clock)
    .enqueue(job, pass)
    .catch((error: unknown) => {
      if (error instanceof JobCancelled) return resultIfCancelled
      throw error
    })
}
