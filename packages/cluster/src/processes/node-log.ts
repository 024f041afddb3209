import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { logFile } from './state.ts'

/** The end of a log that is read: it holds some dozens of lines, a stack trace among them. */
const tailBytes = 32 * 1024

/** Returns the last lines, the newest at the end; empty means that there is no log. */
export const lastLogLines = (directory: string, id: number, lines: number): string =>
  endOfLog(directory, id, tailBytes).trimEnd().split('\n').slice(-lines).join('\n')

/** Returns the last bytes of a log, which may begin in the middle of a line. */
export function endOfLog(directory: string, id: number, bytesMax: number): string {
  let file: number
  try {
    file = openSync(logFile(directory, id), 'r')
  } catch {
    return ''
  }
  try {
    const { size } = fstatSync(file)
    const bytes = Buffer.alloc(Math.min(size, bytesMax))
    const length = readSync(file, bytes, 0, bytes.length, size - bytes.length)
    return bytes.toString('utf8', 0, length)
  } finally {
    closeSync(file)
  }
}

const fatalLevel = 60

/** Returns why a node has ended, or null if it was stopped, or was killed and could say nothing. */
export const lastWords = (directory: string, id: number): string | null =>
  fatalMessage(lastLogLines(directory, id, lastEventLinesMax))

/** In a log of text, the stack of an error follows its event on lines of their own. */
export const lastEventLinesMax = 30

/** Returns the message of the last event in the end of a log, JSON or text, if the node has ended with it. */
export function fatalMessage(endOfItsLog: string): string | null {
  const line = endOfItsLog.split('\n').findLast(each => /^\S/.test(each)) ?? ''
  const [, text] = /^(?:error:|[\d:.]+ FATAL(?: node stops at once:)?) (.*)/.exec(line) ?? []
  if (text !== undefined) return text
  try {
    const { level, msg, err } = JSON.parse(line) as {
      readonly level?: unknown
      readonly msg?: string
      readonly err?: { readonly message?: string }
    }
    return level === fatalLevel ? (err?.message ?? msg ?? null) : null
  } catch {
    return null
  }
}
