/** Stops what a test file or a tool has left running, such as the children of a failed test. */
const stops: (() => void)[] = []

/** Calls `stop` when the test file or this process ends. */
export function stopAtEnd(stop: () => void): void {
  if (stops.length === 0) process.on('exit', stopLeftovers)
  stops.push(stop)
}

/** A worker that runs many test files calls this after each. */
export function stopLeftovers(): void {
  process.off('exit', stopLeftovers)
  const errors: unknown[] = []
  for (const stop of stops.splice(0)) {
    try {
      stop()
    } catch (error) {
      errors.push(error)
    }
  }
  if (errors.length > 0) throw new AggregateError(errors, 'cannot stop all leftover processes')
}
