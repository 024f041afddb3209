import { spawn, type ChildProcess } from 'node:child_process'
import { closeSync, mkdirSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Turn } from './plan.ts'

const root = join(import.meta.dirname, '../..')
/**
 * Exit codes of the simulator that mean a violation. Any other code means that the run did not
 * work.
 */
const violations: ReadonlySet<number> = new Set([127, 128, 129])
/** What `trimaran chaos run` prints for a violation. It also exits with 1 for other failures. */
const brokenWords = 'A promise was broken.'
/** The grace period before SIGKILL. */
const graceMs = 10_000
const lastLines = 40
/** All runs share this cache, although each has its own temporary directory. */
const compileCache = join(tmpdir(), 'node-compile-cache')

export interface Soak {
  readonly turns: Iterable<Turn>
  readonly durationMs: number
  readonly directory: string
  /** Stops the soak early. The current run is terminated and is not a finding. */
  readonly signal: AbortSignal
  readonly say: (line: string) => void
}

/** Executes the plan. Returns the first violation and the location of its evidence, or null. */
export async function soak({
  turns,
  durationMs,
  directory,
  signal,
  say,
}: Soak): Promise<string | null> {
  mkdirSync(directory, { recursive: true })
  const startedMs = performance.now()
  let done = 0
  for (const turn of turns) {
    const place = join(directory, turn.name)
    const turnStartedMs = performance.now()
    const { code, isLate } = await take(turn, place, signal)
    if (signal.aborted) {
      rmSync(place, { recursive: true, force: true })
      break
    }
    const finding = isLate ? lateWords(turn) : describeFinding(turn, code, place)
    if (finding !== null) return `${finding}\n${tail(place)}\nAll of it is in ${place}.`
    rmSync(place, { recursive: true, force: true })
    done++
    const took = Math.round((performance.now() - turnStartedMs) / 1000)
    say(`${clock(performance.now() - startedMs)}  ${turn.name} ${turn.expects} (${took} s)`)
    if (performance.now() - startedMs >= durationMs) break
  }
  say(
    `${clock(performance.now() - startedMs)}  ${done} ${done === 1 ? 'turn' : 'turns'}, nothing found`,
  )
  return null
}

function describeFinding(
  { name, args, expects }: Turn,
  code: number,
  place: string,
): string | null {
  const command = `node ${args.join(' ')}`
  if (expects === 'lost') {
    const found = code === 1 && /lost +[1-9]/.test(readFileSync(outputPath(place), 'utf8'))
    return found
      ? null
      : `${name} must lose records, and no loss was found (exit code ${code}):\n  ${command}`
  }
  if (code === 0) return null
  const isBroken =
    violations.has(code) || readFileSync(outputPath(place), 'utf8').includes(brokenWords)
  const what = isBroken ? 'A promise was broken in' : 'Nothing can be said of'
  return `${what} ${name} (exit code ${code}):\n  ${command}`
}

const lateWords = ({ name, args, limitMs }: Turn): string =>
  `${name} hangs: it did not end within ${limitMs / 1000} s:\n  node ${args.join(' ')}`

const outputPath = (place: string): string => join(place, 'output.txt')

/**
 * Executes one run in its own directory, including temporary files, to keep its evidence together.
 */
async function take(turn: Turn, place: string, signal: AbortSignal): Promise<End> {
  rmSync(place, { recursive: true, force: true })
  mkdirSync(place, { recursive: true })
  const output = openSync(outputPath(place), 'w')
  const history = turn.args.includes('chaos') ? ['--history', join(place, 'history.jsonl')] : []
  try {
    const child = spawn(process.execPath, [...turn.args, ...history], {
      cwd: root,
      stdio: ['ignore', output, output],
      env: { NODE_COMPILE_CACHE: compileCache, ...process.env, NO_COLOR: '1', TMPDIR: place },
    })
    return await waitForExit(child, signal, turn.limitMs)
  } finally {
    closeSync(output)
  }
}

interface End {
  readonly code: number
  readonly isLate: boolean
}

function waitForExit(child: ChildProcess, signal: AbortSignal, limitMs: number): Promise<End> {
  return new Promise((settle, fail) => {
    let isLate = false
    let grace: NodeJS.Timeout | undefined
    // Two signals are needed: after the first, a chaos run still heals its cluster and checks its
    // history.
    const stop = (): void => {
      child.kill('SIGINT')
      child.kill('SIGTERM')
      grace ??= setTimeout(() => child.kill('SIGKILL'), graceMs)
    }
    const limit = setTimeout(() => {
      isLate = true
      stop()
    }, limitMs)
    signal.addEventListener('abort', stop, { once: true })
    child.once('error', fail)
    child.once('close', code => {
      clearTimeout(limit)
      clearTimeout(grace)
      signal.removeEventListener('abort', stop)
      settle({ code: code ?? -1, isLate })
    })
  })
}

function tail(place: string): string {
  const lines = readFileSync(outputPath(place), 'utf8').trimEnd().split('\n')
  return lines.slice(-lastLines).join('\n')
}

/** Formats a time as hh:mm:ss. */
function clock(ms: number): string {
  const seconds = Math.floor(ms / 1000)
  const parts = [seconds / 3600, (seconds / 60) % 60, seconds % 60]
  return parts.map(part => String(Math.floor(part)).padStart(2, '0')).join(':')
}
