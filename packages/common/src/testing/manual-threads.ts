import type { Job, OffloadedResult, JobPayload, Threads } from '../ports/threads.ts'

declare function structuredClone<T>(value: T): T

const clonePayload = <T>({ data, bytes }: JobPayload<T>): JobPayload<T> => ({
  data: structuredClone(data),
  bytes: bytes.map(part => new Uint8Array(part)),
})

/**
 * Runs a job as a worker thread would, on a copy of the input and returning a copy of the result.
 */
export function runOnClones<Input, Output>(
  job: Job<Input, Output>,
  input: JobPayload<Input>,
  elapsedMs: number,
): OffloadedResult<Output> {
  return { ...clonePayload(job.run(clonePayload(input))), elapsedMs }
}

/** Fake threads whose jobs complete only when the test calls `finish`. */
export class ManualThreads implements Threads {
  /** While false, jobs run immediately. */
  isManual = true
  readonly #pending: ((elapsedMs: number) => void)[] = []

  get pendingCount(): number {
    return this.#pending.length
  }

  run<Input, Output>(
    job: Job<Input, Output>,
    input: JobPayload<Input>,
  ): JobPayload<Output> | Promise<OffloadedResult<Output>> {
    if (!this.isManual) return job.run(input)
    return new Promise<number>(resolve => this.#pending.push(resolve)).then(elapsedMs =>
      runOnClones(job, input, elapsedMs),
    )
  }

  /** Completes the pending job at this index. */
  finish(index = 0, elapsedMs = 0): void {
    const [finish] = this.#pending.splice(index, 1)
    if (finish === undefined) throw new Error(`no job is pending at index ${index}`)
    finish(elapsedMs)
  }
}
