import type { Job, LateResult, Parcel, Prng, Threads } from '@trimaran/common'
import { runOnClones } from '@trimaran/common/testing/held-threads'
import type { Owner, World } from './world.ts'

export interface ThreadProfile {
  /** One job in so many runs in a thread, and the others on the loop. */
  readonly lateOneIn: number
  readonly delayMaxUs: number
}

/** The threads of one process. Jobs overtake each other, wait while the process is paused, and end with it. */
export function simThreads(
  world: World,
  owner: Owner,
  random: Prng,
  { lateOneIn, delayMaxUs }: ThreadProfile,
): Threads {
  return {
    run<Input, Output>(job: Job<Input, Output>, input: Parcel<Input>) {
      if (!random.chance(1, lateOneIn)) return job.run(input)
      const delayUs = random.between(50, delayMaxUs)
      const due = new Promise<void>(resolve => void world.after(delayUs, owner, resolve))
      // The input is read late, so that a caller that frees or changes it too early is noticed.
      return due.then((): LateResult<Output> => runOnClones(job, input, delayUs / 1000))
    },
  }
}
