/** Lets a script end in order on Ctrl-C or SIGTERM: it can close what it holds, and its exit code names the signal. */
export interface StopSignal {
  /** 128 plus the number of the signal, as in a shell; 0 without a signal, or if the reader of the output is gone. */
  readonly exitCode: number
  readonly isStopped: boolean
  /** Resolves with the outcome of the work, or `stopped` if the signal comes first. */
  orDone<T>(work: Promise<T>): Promise<T | 'stopped'>
}

const exitCodes = { SIGINT: 130, SIGTERM: 143 } as const

/** Listens from now on. A second signal of the same kind ends the process at once. */
export function stopSignal(): StopSignal {
  const state = { exitCode: 0, isStopped: false }
  /** Ends the current wait. `Promise.race` with one promise that lives for days would keep every race in memory. */
  let resolveStopped = (): void => {}
  const stop = (exitCode: number): void => {
    if (state.isStopped) return
    Object.assign(state, { exitCode, isStopped: true })
    resolveStopped()
  }
  for (const [signal, code] of Object.entries(exitCodes)) {
    process.once(signal, () => stop(code))
  }
  // The reader of a pipe may close it early, as `| head -1` does. For Kafka's tools that is a normal end.
  process.stdout.once('error', () => stop(0))
  return {
    get exitCode() {
      return state.exitCode
    },
    get isStopped() {
      return state.isStopped
    },
    orDone: work =>
      new Promise((settle, fail) => {
        resolveStopped = () => settle('stopped')
        work.then(settle, fail)
        if (state.isStopped) resolveStopped()
      }),
  }
}

/** Yields the chunks of a stream until the signal comes. */
export async function* untilStopped(
  input: AsyncIterable<Uint8Array>,
  stop: StopSignal,
): AsyncGenerator<Uint8Array> {
  const chunks = input[Symbol.asyncIterator]()
  for (;;) {
    const next = await stop.orDone(chunks.next())
    if (next === 'stopped' || next.done === true) return
    yield next.value
  }
}
