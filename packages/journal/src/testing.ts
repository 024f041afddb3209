import type { LogEvent, NewEvent, EmitEvent } from '@trimaran/common'
import { buildLogLine } from './log-lines.ts'

/**
 * An `EmitEvent` implementation for testing a component without a node. It logs each event and
 * appends it to the array.
 */
export const emitToLog =
  (logEvent: LogEvent, emitted: NewEvent[] = []): EmitEvent =>
  event => {
    const id = `0.0.${emitted.push(event)}`
    if (event.continues !== undefined) return event.continues
    const line = buildLogLine(event, event.details)
    if (line !== null) logEvent(line.level, line.phrase, line.fields)
    return id
  }
