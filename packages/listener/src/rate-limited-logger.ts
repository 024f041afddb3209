import type { LogEvent } from '@trimaran/common'

const intervalMs = 10_000

/**
 * Rate-limits warnings that clients trigger on every retry: one line per message and listener every
 * ten seconds.
 */
export class RateLimitedLogger {
  readonly #logEvent: LogEvent
  readonly #nowMs: () => number
  readonly #last = new Map<string, { loggedMs: number; count: number }>()

  constructor(logEvent: LogEvent, nowMs: () => number) {
    this.#logEvent = logEvent
    this.#nowMs = nowMs
  }

  /** The logged `count` is the number of occurrences since the previous line. */
  warn(message: string, listener: string, fields: Readonly<Record<string, unknown>>): void {
    const key = `${listener} ${message}`
    const last = this.#last.get(key) ?? { loggedMs: Number.NEGATIVE_INFINITY, count: 0 }
    const nowMs = this.#nowMs()
    last.count++
    if (nowMs - last.loggedMs < intervalMs)
      return this.#logEvent('trace', 'log line suppressed', {
        line: message,
        listener,
        ...fields,
      })
    this.#last.set(key, { loggedMs: nowMs, count: 0 })
    this.#logEvent('warn', message, {
      ...(listener !== '' && { listener }),
      ...fields,
      count: last.count,
    })
  }
}
