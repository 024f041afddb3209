import { spawn } from 'node:child_process'
import { openSync } from 'node:fs'
import { join } from 'node:path'
import { run, until, type Outcome } from '../../support/run.ts'

export interface Terminal {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
}

const typedWithinMs = 60_000
/** After this time a program gets Ctrl-C even if it has not printed what it should. */
const printedWithinMs = 30_000
/** The grace period after Ctrl-C, in which a node transfers its leaderships. */
const endedWithinMs = 15_000

/** Runs a line to its end; `input` ends with Ctrl-D. */
export const runLine = (line: string, terminal: Terminal, input = ''): Promise<Outcome> =>
  run('bash', ['-c', line], { ...terminal, input, timeoutMs: typedWithinMs })

/** Resolves when the shell returns to its prompt. Background processes keep running. */
export async function runInBackground(line: string, { cwd, env }: Terminal): Promise<Outcome> {
  const output = openSync(join(cwd, 'terminal.out'), 'a')
  const startedMs = performance.now()
  const shell = spawn('bash', ['-c', line], { cwd, env, stdio: ['ignore', output, output] })
  const code = await new Promise<number | null>(resolve => shell.once('exit', resolve))
  return { code, stdout: '', stderr: '', elapsedMs: performance.now() - startedMs }
}

/** Runs a long-lived program and sends Ctrl-C once it has printed `expected`. */
export async function runUntilCtrlC(
  line: string,
  { cwd, env }: Terminal,
  expected: string,
  meanwhile: () => Promise<unknown>,
): Promise<Outcome> {
  const startedMs = performance.now()
  // The shell has a process group of its own, so that all its processes get the signal, as from a
  // terminal.
  const shell = spawn('bash', ['-c', line], { cwd, env, detached: true })
  let [stdout, stderr, hasEnded] = ['', '', false]
  shell.stdout.on('data', chunk => (stdout += String(chunk)))
  shell.stderr.on('data', chunk => (stderr += String(chunk)))
  const ended = new Promise<number | null>(resolve => shell.once('close', resolve))
  void ended.then(() => (hasEnded = true))
  const isOver = async (): Promise<boolean> => {
    if (hasEnded || stdout.includes(expected)) return true
    await meanwhile()
    return false
  }
  // The caller sees in the output whether the text has appeared.
  await until(expected, isOver, printedWithinMs).catch(() => {})
  const signal = (name: NodeJS.Signals): void => {
    if (!hasEnded) process.kill(-(shell.pid ?? 0), name)
  }
  signal('SIGINT')
  const late = setTimeout(() => signal('SIGKILL'), endedWithinMs)
  const code = await ended
  clearTimeout(late)
  return { code, stdout, stderr, elapsedMs: performance.now() - startedMs }
}
