import type { Job, OffloadedResult, JobPayload, Prng, Threads } from '@trimaran/common'
import { runOnClones } from '@trimaran/common/testing/manual-threads'
import type { Owner, World } from './world.ts'

export interface ThreadProfile {
  /** One in this many jobs runs in a thread; the rest run on the event loop. */
  readonly lateOneIn: number
  readonly delayMaxUs: number
}

/**
 * The worker threads of one process. Jobs can finish out of order, wait while the process is
 * paused, and die with it.
 */
export function simThreads(
  world: World,
  owner: Owner,
  random: Prng,
  { lateOneIn, delayMaxUs }: ThreadProfile,
): Threads {
  return {
    run<Input, Output>(job: Job<Input, Output>, input: JobPayload<Input>) {
      if (!random.chance(1, lateOneIn)) return job.run(input)
      const delayUs = random.between(50, delayMaxUs)
      const due = new Promise<void>(resolve => void world.after(delayUs, owner, resolve))
      // Read the input late, to detect a caller that frees or modifies it too early.
      return due.then((): OffloadedResult<Output> => runOnClones(job, input, delayUs / 1000))
    },
  }
}
