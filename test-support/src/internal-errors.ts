/**
 * Collects the internal errors of every node that this process has started. `setup.ts` fails the
 * running test on them. This module does not import vitest, because programs use the same helpers.
 */
import { closeSync, fstatSync, globSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'

const found: string[] = []
const expected: RegExp[] = []
/** For each directory of a local cluster, how much of each log was read, by inode. */
const directories = new Map<string, Map<number, number>>()
/** A broken node reports thousands of errors, and the first ones explain them. */
const foundMax = 10

function add(text: string): void {
  if (found.length < foundMax && !expected.some(pattern => pattern.test(text))) found.push(text)
}

/** Allows the running test to cause internal errors whose log record matches the pattern. */
export function allowInternalErrors(pattern: RegExp): void {
  expected.push(pattern)
}

/** Takes a log record of a node in this process. */
export function checkLogRecord(phrase: string, fields?: Readonly<Record<string, unknown>>): void {
  if (fields?.['internalError'] !== true) return
  const { place = 'the process', err } = fields
  add(`${phrase} in ${String(place)}: ${(err instanceof Error && err.stack) || String(err)}`)
}

/** Takes output that may contain a node's log, in either format. */
export function checkOutput(text: string): void {
  if (!text.includes('internalError')) return
  for (const [line] of text.matchAll(/^.*("internalError":true.*"msg"| internalError=true).*$/gm))
    add(line)
}

/** Checks the `node.log` files in a directory and its children, until the test file ends. */
export function watchLogs(directory: string): void {
  if (!directories.has(directory)) directories.set(directory, new Map())
}

/** Call it before a `trimaran` command, which may start a local cluster or delete its logs. */
export function watchCommand(args: readonly string[]): void {
  const directory = args[args.indexOf('--dir') + 1]
  if (args.includes('--dir') && directory !== undefined) watchLogs(directory)
  readLogs()
}

/** Call it before deleting a watched directory. */
export function readLogs(): void {
  for (const [directory, positions] of directories) {
    for (const name of globSync(['node.log*', '*/node.log*'], { cwd: directory }))
      readLog(join(directory, name), positions)
  }
}

function readLog(path: string, positions: Map<number, number>): void {
  let file: number
  try {
    file = openSync(path, 'r')
  } catch {
    // The test or a log rotation has removed the file, or made it unreadable.
    return
  }
  try {
    const stats = fstatSync(file)
    if (!stats.isFile()) return
    const known = positions.get(stats.ino) ?? 0
    const position = known <= stats.size ? known : 0
    const bytes = Buffer.alloc(stats.size - position)
    readSync(file, bytes, 0, bytes.length, position)
    const length = bytes.lastIndexOf('\n') + 1
    positions.set(stats.ino, position + length)
    checkOutput(bytes.toString('utf8', 0, length))
  } finally {
    closeSync(file)
  }
}

/** Returns the unexpected errors since the last call, and withdraws what was allowed. */
export function takeInternalErrors(): string[] {
  readLogs()
  expected.length = 0
  return found.splice(0)
}

export function stopWatchingLogs(): void {
  directories.clear()
}
