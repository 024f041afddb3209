/** The port by which work that grows with the bytes, such as unpacking batches, leaves the event loop. */

/** What a job takes or returns. Between threads `data` is cloned, so it is plain and holds no view on a large buffer. */
export interface Parcel<T> {
  readonly data: T
  readonly bytes: readonly Uint8Array[]
}

/** A pure function, which leaves its input as it is. A thread finds it by its name in `runtime/src/threads/jobs.ts`. */
export interface Job<Input, Output> {
  readonly name: string
  run(input: Parcel<Input>): Parcel<Output>
  /** Works like `run`, but gives up after some milliseconds and returns null. A job that may take long has this. */
  runBriefly?(input: Parcel<Input>): Parcel<Output> | null
}

export interface LateResult<T> extends Parcel<T> {
  /** How long the job ran, without its wait for a thread. */
  readonly elapsedMs: number
}

export interface Threads {
  /**
   * Runs the job at once, or returns a promise if it is worth another thread. The input must stay as it is until then.
   * Jobs end in any order. The only errors are the job's own, and after a halt of the node no promise settles.
   */
  run<Input, Output>(
    job: Job<Input, Output>,
    input: Parcel<Input>,
  ): Parcel<Output> | Promise<LateResult<Output>>
}

export const noThreads: Threads = { run: (job, input) => job.run(input) }
