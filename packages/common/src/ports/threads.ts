/** The port for moving CPU-heavy work, such as decompressing batches, off the event loop. */

/**
 * A job's input or output. `data` is cloned between threads, so it must be plain and hold no views
 * of large buffers.
 */
export interface JobPayload<T> {
  readonly data: T
  readonly bytes: readonly Uint8Array[]
}

/**
 * A pure function that does not modify its input. Workers look it up by name in
 * `runtime/src/threads/jobs.ts`.
 */
export interface Job<Input, Output> {
  readonly name: string
  run(input: JobPayload<Input>): JobPayload<Output>
  /**
   * A time-limited `run` for the event loop: it gives up and returns null after a few milliseconds,
   * so that the job can move to a worker. Provided by jobs that can take long.
   */
  runBriefly?(input: JobPayload<Input>): JobPayload<Output> | null
}

export interface OffloadedResult<T> extends JobPayload<T> {
  /** How long the job ran, excluding the wait for a thread. */
  readonly elapsedMs: number
}

export interface Threads {
  /**
   * Runs the job inline, or returns a promise if it is worth offloading. The input must not change
   * until the job completes. Jobs complete in any order and fail only with their own errors. After
   * the node halts, no promise settles.
   */
  run<Input, Output>(
    job: Job<Input, Output>,
    input: JobPayload<Input>,
  ): JobPayload<Output> | Promise<OffloadedResult<Output>>
}

export const inlineThreads: Threads = { run: (job, input) => job.run(input) }
