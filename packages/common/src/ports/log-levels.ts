/** A node's loggers and their levels, which can change while it runs (KIP-412). */
import type { LogEvent, LoggerName, LogLevel } from './ports.ts'

export type LogThreshold = LogLevel | 'silent'

const ranks: Readonly<Record<LogThreshold, number>> = {
  trace: 0,
  debug: 1,
  info: 2,
  warn: 3,
  error: 4,
  fatal: 5,
  silent: 6,
}

/** Returns a `LogEvent` whose lines belong to the logger, unless they already name another one. */
export const namedLogger =
  (logEvent: LogEvent, name: LoggerName): LogEvent =>
  (level, phrase, fields, logger = name) =>
    logEvent(level, phrase, fields, logger)

/** Returns a copy of a component's dependencies that writes to the logger. */
export const withLogger = <T extends { readonly logEvent: LogEvent }>(
  ports: T,
  name: LoggerName,
): T => ({ ...ports, logEvent: namedLogger(ports.logEvent, name) })

/** A logger without a level of its own has the level of `root`. Levels are kept only in memory. */
export class LogLevels {
  #root: LogThreshold
  readonly #own = new Map<LoggerName, LogLevel>()
  #changeCount = 0

  constructor(root: LogThreshold) {
    this.#root = root
  }

  /** For callers that cache a result which would be logged. */
  get changeCount(): number {
    return this.#changeCount
  }

  levelOf(logger: LoggerName): LogThreshold {
    const own = this.#own.get(logger)
    if (own !== undefined) return own
    // As in Kafka's default configuration, lowering `root` does not log every request.
    return logger === 'requests' && ranks[this.#root] < ranks.info ? 'info' : this.#root
  }

  isEnabled(level: LogLevel, logger: LoggerName = 'root'): boolean {
    return ranks[level] >= ranks[this.levelOf(logger)]
  }

  set(logger: LoggerName, level: LogLevel): void {
    if (logger === 'root') this.#root = level
    else this.#own.set(logger, level)
    this.#changeCount++
  }

  /** Makes the logger follow `root` again. */
  unset(logger: LoggerName): void {
    this.#own.delete(logger)
    this.#changeCount++
  }

  /** Returns a `LogEvent` that passes on the lines which are enabled at the time of the call. */
  filter(logEvent: LogEvent): LogEvent {
    return (level, phrase, fields, logger) => {
      if (this.isEnabled(level, logger)) logEvent(level, phrase, fields)
    }
  }
}
