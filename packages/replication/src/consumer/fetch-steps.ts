/** Every pass over the partitions of a fetch is a generator, which yields only in a wide fetch. */
import {
  type Clock,
  JobCancelled,
  runToCompletion,
  schedulerOf,
  type Steps,
} from '@trimaran/common'
import type { FetchPartition, FetchRequest } from '../types.ts'

/** Like `Array.some`. */
export function* somePartition(
  request: FetchRequest,
  predicate: (part: FetchPartition) => boolean,
): Steps<boolean> {
  for (const part of request.partitions) {
    if (predicate(part)) return true
    if (request.job?.pace.endsStep() === true) yield
  }
  return false
}

/**
 * Runs the pass of a small fetch at once. For a wide fetch, even the first slice is queued, because
 * one append can wake many fetches.
 */
export function runFetchPass<Result>(
  clock: Clock,
  { job }: FetchRequest,
  pass: Steps<Result | Promise<Result>>,
  resultIfCancelled: Result,
): Result | Promise<Result> {
  if (job === undefined) return runToCompletion(pass)
  return schedulerOf(clock)
    .enqueue(job, pass as Steps<Result>)
    .catch((error: unknown) => {
      if (error instanceof JobCancelled) return resultIfCancelled
      throw error
    })
}
