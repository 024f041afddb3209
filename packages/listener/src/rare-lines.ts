import type { LogEvent } from '@trimaran/common'

const intervalMs = 10_000

/** Warnings that clients cause, and repeat with each retry: one line per phrase and listener in ten seconds. */
export class RareLines {
  readonly #logEvent: LogEvent
  readonly #nowMs: () => number
  readonly #last = new Map<string, { loggedMs: number; count: number }>()

  constructor(logEvent: LogEvent, nowMs: () => number) {
    this.#logEvent = logEvent
    this.#nowMs = nowMs
  }

  /** The line's `count` says how often it happened since the last one. */
  warn(phrase: string, listener: string, fields: Readonly<Record<string, unknown>>): void {
    const key = `${listener} ${phrase}`
    const last = this.#last.get(key) ?? { loggedMs: Number.NEGATIVE_INFINITY, count: 0 }
    const nowMs = this.#nowMs()
    last.count++
    if (nowMs - last.loggedMs < intervalMs)
      return this.#logEvent('trace', 'line left out', { line: phrase, listener, ...fields })
    this.#last.set(key, { loggedMs: nowMs, count: 0 })
    this.#logEvent('warn', phrase, {
      ...(listener !== '' && { listener }),
      ...fields,
      count: last.count,
    })
  }
}
