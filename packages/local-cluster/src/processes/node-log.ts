/**
 * Reads and follows the node log files of a local cluster, whose nodes are processes started by
 * `trimaran cluster up`.
 */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs'
import { logFile } from './state.ts'

/** How much of a log's tail to read: enough for a few dozen lines, including a stack trace. */
const tailBytes = 32 * 1024

/** Returns the last lines of the node's log, or an empty string if there is no log. */
export const lastLogLines = (directory: string, id: number, lines: number): string =>
  readLogTail(directory, id, tailBytes).trimEnd().split('\n').slice(-lines).join('\n')

/** Returns the tail of the node's log, which may start in the middle of a line. */
export function readLogTail(directory: string, id: number, bytesMax: number): string {
  const path = logFile(directory, id)
  return bytesFrom(path, Math.max(0, fileSize(path) - bytesMax)).toString()
}

const fileSize = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0

function bytesFrom(path: string, position: number): Buffer {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    return Buffer.alloc(0)
  }
  try {
    const bytes = Buffer.alloc(Math.max(0, fstatSync(file).size - position))
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, position))
  } finally {
    closeSync(file)
  }
}

/** Resolves with the last lines of a log on the first call, and with new lines on later calls. */
export type LogReader = () => Promise<readonly string[]>

/**
 * Follows a node's log file. The node rotates a full log to `node.log.1`, so earlier or unread
 * lines may be there.
 */
export function followLogFile(directory: string, id: number, firstLines: number): LogReader {
  const path = logFile(directory, id)
  let position: number | null = null
  return async () => {
    if (position === null) {
      const { lines, end } = readLastLines(path, firstLines)
      position = end
      return [...readLastLines(`${path}.1`, firstLines - lines.length).lines, ...lines]
    }
    const isRotated = fileSize(path) < position
    const older = isRotated ? completeLines(`${path}.1`, position).lines : []
    const { lines, end } = completeLines(path, isRotated ? 0 : position)
    position = end
    return [...older, ...lines]
  }
}

/** Returns complete lines only, omitting a last line that is still being written. */
function completeLines(path: string, position: number): { lines: string[]; end: number } {
  const bytes = bytesFrom(path, position)
  const length = bytes.lastIndexOf('\n') + 1
  return {
    lines: bytes.toString('utf8', 0, length).split('\n').slice(0, -1),
    end: position + length,
  }
}

function readLastLines(path: string, count: number): ReturnType<typeof completeLines> {
  for (let bytes = tailBytes; ; bytes *= 8) {
    const position = Math.max(0, fileSize(path) - bytes)
    const { lines, end } = completeLines(path, position)
    // The first line may be incomplete.
    if (position === 0 || lines.length > count)
      return { lines: lines.slice(Math.max(0, lines.length - count)), end }
  }
}

/** The numeric level of a fatal entry in the JSON log. */
const fatalLevel = 60

/** Returns the fatal error that terminated a node, or null if it was stopped or killed. */
export const readFatalError = (directory: string, id: number): string | null =>
  fatalMessage(lastLogLines(directory, id, lastEventLinesMax))

/** Enough lines to include the last event in a text log, where a stack trace follows the event. */
export const lastEventLinesMax = 30

/** Returns the message of the last event in a JSON or text log tail, if that event is fatal. */
export function fatalMessage(logTail: string): string | null {
  const line = logTail.split('\n').findLast(each => /^\S/.test(each)) ?? ''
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
