/** The timer is saved when the module loads, since tests may replace the global one by a fake. */
const { setImmediate } = globalThis

/** A consumer that works never logs this often in one turn of the event loop. */
const callsMax = 1000

interface LogEntry {
  readonly log: { readonly message: string }
}

/**
 * A log for kafkajs that writes nothing and ends an endless loop. A consumer of kafkajs 2.2 that is stopped while
 * leaders move may fetch again and again without a wait, so that nothing else ever runs in its process. The loop can
 * only be reached through what it logs: an error that is thrown there ends it, and the consumer, which is stopping,
 * ignores the error.
 */
export function silentLog(): (entry: LogEntry) => void {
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
    if (++calls > callsMax) throw new Error('a consumer that is stopped still fetches')
  }
}
