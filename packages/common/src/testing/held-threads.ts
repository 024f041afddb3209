import type { Job, LateResult, Parcel, Threads } from '../threads.ts'

declare function structuredClone<T>(value: T): T

const cloneOf = <T>({ data, bytes }: Parcel<T>): Parcel<T> => ({
  data: structuredClone(data),
  bytes: bytes.map(part => new Uint8Array(part)),
})

/** Runs a job as another thread would: it shares neither input nor result with its caller. */
export function runOnClones<Input, Output>(
  job: Job<Input, Output>,
  input: Parcel<Input>,
  elapsedMs: number,
): LateResult<Output> {
  return { ...cloneOf(job.run(cloneOf(input))), elapsedMs }
}

/** Threads whose jobs end when a test says so. */
export class HeldThreads implements Threads {
  /** While this is false, jobs run at once. */
  isHolding = true
  readonly #held: ((elapsedMs: number) => void)[] = []

  get heldCount(): number {
    return this.#held.length
  }

  run<Input, Output>(
    job: Job<Input, Output>,
    input: Parcel<Input>,
  ): Parcel<Output> | Promise<LateResult<Output>> {
    if (!this.isHolding) return job.run(input)
    return new Promise<number>(resolve => this.#held.push(resolve)).then(elapsedMs =>
      runOnClones(job, input, elapsedMs),
    )
  }

  /** Ends the job at this place among those that are held. */
  finish(index = 0, elapsedMs = 0): void {
    const [finish] = this.#held.splice(index, 1)
    if (finish === undefined) throw new Error(`no job is held at ${index}`)
    finish(elapsedMs)
  }
}
