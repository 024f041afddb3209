import { spawn, type ChildProcess } from 'node:child_process'
import { join } from 'node:path'
import { checkOutput, watchCommand } from '../internal-errors.ts'

const main =
  process.env['TRIMARAN_TEST_CLI'] ?? join(import.meta.dirname, '../../../packages/cli/src/main.ts')

export interface Outcome {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export interface Running {
  readonly child: ChildProcess
  readonly output: () => string
  readonly errors: () => string
  readonly ended: Promise<Outcome>
}

export interface RunOptions {
  readonly environment?: NodeJS.ProcessEnv
  /** The standard input of the program; empty by default. */
  readonly input?: string
  readonly cwd?: string
}

/** Starts the real program in a process of its own, as a person or a script runs it. */
export function startTrimaran(args: readonly string[], options: RunOptions = {}): Running {
  watchCommand(args)
  const child = spawn(process.execPath, [main, ...args], {
    env: { ...process.env, NO_COLOR: '1', ...options.environment },
    cwd: options.cwd,
  })
  let stdout = ''
  let stderr = ''
  child.stdout.on('data', chunk => (stdout += String(chunk)))
  child.stderr.on('data', chunk => (stderr += String(chunk)))
  child.stdin.end(options.input ?? '')
  const ended = new Promise<Outcome>((settle, fail) => {
    child.on('error', fail)
    child.on('close', () => checkOutput(stdout))
    child.on('close', code => settle({ code: code ?? -1, stdout, stderr }))
  })
  return { child, output: () => stdout, errors: () => stderr, ended }
}

export const trimaran = (...args: readonly string[]): Promise<Outcome> => startTrimaran(args).ended
