/**
 * Graceful shutdown on Ctrl-C or SIGTERM: lets a command release its resources and exit with the
 * signal's code.
 */
export interface StopSignal {
  /** 128 plus the signal number, as in a shell. 0 if there was no signal or stdout was closed. */
  readonly exitCode: number
  readonly isStopped: boolean
  /** Resolves with the result of the work, or `stopped` if the signal arrives first. */
  race<T>(work: Promise<T>): Promise<T | 'stopped'>
}

const exitCodes = { SIGINT: 130, SIGTERM: 143 } as const

/**
 * Installs the signal handlers. A second signal of the same kind terminates the process
 * immediately.
 */
export function stopSignal(): StopSignal {
  const state = { exitCode: 0, isStopped: false }
  /**
   * Resolves the current wait. `Promise.race` against one long-lived promise would leak every race.
   */
  let resolveStopped = (): void => {}
  const stop = (exitCode: number): void => {
    if (state.isStopped) return
    Object.assign(state, { exitCode, isStopped: true })
    resolveStopped()
  }
  for (const [signal, code] of Object.entries(exitCodes)) {
    process.once(signal, () => stop(code))
  }
  // The reader of a pipe may close it early, as `| head -1` does. Kafka's tools treat that as a
  // normal exit.
  process.stdout.once('error', () => stop(0))
  return {
    get exitCode() {
      return state.exitCode
    },
    get isStopped() {
      return state.isStopped
    },
    race: work =>
      new Promise((resolve, reject) => {
        resolveStopped = () => resolve('stopped')
        work.then(resolve, reject)
        if (state.isStopped) resolveStopped()
      }),
  }
}

/** Yields the chunks of a stream until the signal arrives. */
export async function* untilStopped(
  input: AsyncIterable<Uint8Array>,
  stop: StopSignal,
): AsyncGenerator<Uint8Array> {
  const chunks = input[Symbol.asyncIterator]()
  for (;;) {
    const next = await stop.race(chunks.next())
    if (next === 'stopped' || next.done === true) return
    yield next.value
  }
}
