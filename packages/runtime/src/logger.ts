import type { LogEvent, LogLevel } from '@trimaran/common'
import { printableJson } from '@trimaran/common/printable'
import { LogSink } from './log-sink.ts'
import { formatTextLogLine } from './log-text.ts'

export interface Logger {
  readonly logEvent: LogEvent
  /** Writes the remaining lines synchronously, for a process that is about to exit. */
  flush(): void
  /**
   * Resolves when all lines are written or dropped, or to false if the reader stalls for a second.
   */
  drained(): Promise<boolean>
}

const silentLogger: Logger = {
  logEvent: () => {},
  flush: () => {},
  drained: () => Promise.resolve(true),
}

export interface LoggerOptions {
  readonly level: LogLevel | 'silent'
  /** Fields of every line: nodeId, roles. */
  readonly base: Readonly<Record<string, unknown>>
  /** JSON Lines by default. */
  readonly format?: 'json' | 'text'
  /** File descriptor; standard output by default. */
  readonly descriptor?: number
  /** If `descriptor` refers to the file at this path, the file is rotated when it grows large. */
  readonly path?: string | undefined
  /**
   * Loads pino only for the first event. That is for a log that is usually off, because a fatal
   * error that is flushed before pino has loaded has no stack trace.
   */
  readonly isLazy?: boolean
}

export const joinLoggers = (loggers: readonly Logger[]): Logger => ({
  logEvent: (...event) => {
    for (const logger of loggers) logger.logEvent(...event)
  },
  flush: () => {
    for (const logger of loggers) logger.flush()
  },
  drained: async () => (await Promise.all(loggers.map(logger => logger.drained()))).every(Boolean),
})

type Fields = Readonly<Record<string, unknown>> | undefined

interface Event {
  readonly level: LogLevel
  readonly message: string
  readonly fields: Fields
  readonly time: string
}

const createEvent = (level: LogLevel, message: string, fields: Fields): Event => ({
  level,
  message,
  fields,
  time: new Date().toISOString(),
})

/** pino's numeric levels, also used for lines that are written without pino. */
const levels: Readonly<Record<LogLevel, number>> = {
  trace: 10,
  debug: 20,
  info: 30,
  warn: 40,
  error: 50,
  fatal: 60,
}
/** pino writes these keys itself, and would write them twice. */
const reservedKeys = ['level', 'time', 'msg']

/**
 * Creates a pino logger that writes one JSON line per event: a constant message and flat fields.
 * Secrets are redacted by field name. The logger is usable immediately, because events are buffered
 * until pino has loaded. It never throws and never waits for its reader.
 */
export function openLogger(options: LoggerOptions): Logger {
  const { level, base, format, descriptor = 1, path, isLazy = false } = options
  if (level === 'silent') return silentLogger
  const formatLine = (json: string): string =>
    format === 'text' ? formatTextLogLine(json, Object.keys(base)) : printableJson(json)
  const reserved = new Set([...reservedKeys, ...Object.keys(base)])
  /** Formats a line without pino. Of an error it keeps only the name and message. */
  const formatWithoutPino = ({ level: eventLevel, message, fields, time }: Event): string => {
    const err = fields?.['err']
    const errorFields =
      err instanceof Error ? { err: { type: err.name, message: err.message } } : {}
    const standardFields = { level: levels[eventLevel], time, ...base }
    const line = {
      ...standardFields,
      ...omitReserved(reserved, fields),
      ...errorFields,
      msg: message,
    }
    return formatLine(`${JSON.stringify(line)}\n`)
  }
  const sink = new LogSink({
    descriptor,
    path,
    droppedLine: (count, reason) =>
      formatWithoutPino(createEvent('warn', 'log lines dropped', { count, reason })),
  })
  let buffered: Event[] = []
  /** Timestamp of the buffered event being written; null means the current time. */
  let eventTime: string | null = null
  let opened = isLazy ? undefined : open()
  let write: LogEvent = (eventLevel, message, fields) => {
    if (levels[eventLevel] < levels[level]) return
    buffered.push(createEvent(eventLevel, message, fields))
    opened ??= open()
  }
  async function open(): Promise<void> {
    const { default: pino } = await import('pino')
    const settings = {
      level,
      base,
      redact: { paths: ['password', 'token', 'saslAuthBytes', '*.password'], remove: true },
      timestamp: () => `,"time":"${eventTime ?? new Date().toISOString()}"`,
    }
    const root = pino(settings, { write: json => sink.write(formatLine(json)) })
    write = (eventLevel, message, fields) =>
      root[eventLevel](omitReserved(reserved, fields), message)
    for (const { level: eventLevel, message, fields, time } of buffered) {
      eventTime = time
      write(eventLevel, message, fields)
    }
    eventTime = null
    buffered = []
  }
  return {
    logEvent: (eventLevel, message, fields) => write(eventLevel, message, fields),
    flush: () => {
      for (const event of buffered.splice(0)) sink.write(formatWithoutPino(event))
      sink.flushNow()
    },
    drained: () => Promise.resolve(opened).then(() => sink.drained()),
  }
}

/** Removes reserved keys, because strict JSON parsers reject duplicate keys. */
function omitReserved(reserved: ReadonlySet<string>, fields: Fields): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields ?? {}).filter(([key]) => !reserved.has(key)))
}
