import { writeSync } from 'node:fs'
import type { LogEvent, LogLevel } from '@trimaran/common'
import { logText } from './log-text.ts'

export interface Logger {
  readonly logEvent: LogEvent
  flush(): void
}

const silentLogger: Logger = { logEvent: () => {}, flush: () => {} }

export interface LoggerOptions {
  readonly level: LogLevel | 'silent'
  /** Fields of every line: nodeId, roles. */
  readonly base: Readonly<Record<string, unknown>>
  /** JSON Lines by default. */
  readonly format?: 'json' | 'text'
  /** File descriptor; standard output by default. */
  readonly descriptor?: number
}

export const joinLoggers = (loggers: readonly Logger[]): Logger => ({
  logEvent: (...event) => {
    for (const logger of loggers) logger.logEvent(...event)
  },
  flush: () => {
    for (const logger of loggers) logger.flush()
  },
})

type Fields = Readonly<Record<string, unknown>> | undefined

/** pino's numbers of the levels, which lines that are written without pino have as well. */
const levels: Readonly<Record<LogLevel, number>> = {
  trace: 10,
  debug: 20,
  info: 30,
  warn: 40,
  error: 50,
  fatal: 60,
}
/** pino writes these keys itself, and would write them twice. */
const ownKeys = ['level', 'time', 'msg']
/** Each try takes 0.1 s, so a reader that has stopped reading delays the end of the process by 2 s at most. */
const lastTriesMax = 20

/**
 * Logs with pino, one JSON line per event: a constant phrase and flat fields. Secrets are left out by their names. The
 * logger can be used at once: events wait until pino is loaded.
 */
export function openLogger({ level, base, format, descriptor = 1 }: LoggerOptions): Logger {
  if (level === 'silent') return silentLogger
  const streamWrite = (json: string): string =>
    format === 'text' ? logText(json, Object.keys(base)) : json
  const reserved = new Set([...ownKeys, ...Object.keys(base)])
  let early: { level: LogLevel; phrase: string; fields: Fields; time: string }[] | null = []
  /** The time of the event that is being written; null for now. */
  let eventTime: string | null = null
  let write: LogEvent = (eventLevel, phrase, fields) => {
    early?.push({ level: eventLevel, phrase, fields, time: new Date().toISOString() })
  }
  let flush = (): void => {
    // The process ends before pino is loaded. So these are plain lines, with only the name and message of errors.
    for (const { level: eventLevel, phrase, fields, time } of early ?? []) {
      if (levels[eventLevel] < levels[level]) continue
      const err = fields?.['err']
      const words = err instanceof Error ? { err: { type: err.name, message: err.message } } : {}
      const own = { level: levels[eventLevel], time, ...base }
      const line = { ...own, ...without(reserved, fields), ...words, msg: phrase }
      writeSync(descriptor, streamWrite(`${JSON.stringify(line)}\n`))
    }
    early = null
  }
  void import('pino').then(({ default: pino }) => {
    const options = {
      level,
      base,
      hooks: { streamWrite },
      redact: { paths: ['password', 'token', 'saslAuthBytes', '*.password'], remove: true },
      timestamp: () => `,"time":"${eventTime ?? new Date().toISOString()}"`,
    }
    let triesLeft = Infinity
    const to = { dest: descriptor, minLength: 0, retryEAGAIN: () => triesLeft-- > 0 }
    const destination = pino.destination({ ...to, sync: false })
    const root = pino(options, destination)
    // If the process is killed, lines that the asynchronous destination has handed to the thread pool are lost. So the
    // last lines are written synchronously.
    const lastDestination = pino.destination({ ...to, sync: true })
    lastDestination.on('error', () => {
      // The process ends for another reason, and there is no other place to report this error.
    })
    const lastWords = pino(options, lastDestination)
    const withinLimit = (writeNow: () => void): void => {
      triesLeft = lastTriesMax
      writeNow()
      // In a test, the process lives on after one of its nodes has logged a fatal event.
      triesLeft = Infinity
    }
    flush = () => withinLimit(() => flushNow(destination))
    write = (eventLevel, phrase, fields) => {
      if (eventLevel !== 'fatal') {
        root[eventLevel](without(reserved, fields), phrase)
        return
      }
      flush()
      withinLimit(() => lastWords.fatal(without(reserved, fields), phrase))
    }
    for (const { level: eventLevel, phrase, fields, time } of early ?? []) {
      eventTime = time
      write(eventLevel, phrase, fields)
    }
    eventTime = null
    early = null
  })
  return {
    logEvent: (eventLevel, phrase, fields) => write(eventLevel, phrase, fields),
    flush: () => flush(),
  }
}

/** JSON lines must not name a key twice: strict readers refuse such a line. */
function without(reserved: ReadonlySet<string>, fields: Fields): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields ?? {}).filter(([key]) => !reserved.has(key)))
}

function flushNow(destination: { flushSync(): void }): void {
  try {
    destination.flushSync()
  } catch {
    // The destination is not open yet, or its reader is gone.
  }
}
