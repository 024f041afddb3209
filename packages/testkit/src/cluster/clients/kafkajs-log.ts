/** Captured at load time, because tests may install fake timers. */
const { setImmediate } = globalThis

/** A healthy consumer never logs this many times in one event loop iteration. */
const callsMax = 1000

interface LogEntry {
  readonly log: { readonly message: string }
}

/**
 * A kafkajs logger that discards all output and breaks an infinite loop. A kafkajs 2.2 consumer
 * that is stopped during a leader change can fetch in a tight loop that starves the event loop. The
 * logger is the only hook into that loop: throwing from it ends the loop, and the stopping consumer
 * ignores the error.
 */
export function silentLogCreator(): (entry: LogEntry) => void {
  let calls = 0
  let isCounting = false
  return ({ log }) => {
    if (log.message !== 'consumer not running, exiting') return
    if (!isCounting) {
      isCounting = true
      setImmediate(() => {
        isCounting = false
        calls = 0
      })
    }
    if (++calls > callsMax) throw new Error('a stopped consumer is still fetching')
  }
}
