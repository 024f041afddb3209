import type { LogEvent, NewEvent, Tell } from '@trimaran/common'
import { logLineOf } from './log-lines.ts'

/** The port for the test of a part without its node: it writes the log's lines, and keeps the events in `told`. */
export const tellTo =
  (logEvent: LogEvent, told: NewEvent[] = []): Tell =>
  event => {
    const id = `0.0.${told.push(event)}`
    if (event.continues !== undefined) return event.continues
    const line = logLineOf(event, event.details)
    if (line !== null) logEvent(line.level, line.phrase, line.fields)
    return id
  }
