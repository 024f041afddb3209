import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { CliError, UsageError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import {
  killProcessGroup,
  ownProcessGroup,
  scriptCommand,
} from '@trimaran/runtime/platform/subprocesses'
import { faults, isDestructive, isFault, revertActionOf, type Action } from '../faults.ts'
import type { Injector } from './remote-target.ts'

export interface Hooks {
  readonly bootstrapServers: string
  /** Each action has a shell command, in which `{}` stands for the node's id. */
  readonly commands: Readonly<Partial<Record<Action, string>>>
}

/**
 * The timeout of a hook command. It must allow for stopping a container, which Docker gives ten
 * seconds before it kills the process.
 */
const commandTimeoutMs = 60_000
/** How long to keep reading a command's output after it exits. */
const outputGraceMs = 200

/** Injects faults with user-supplied shell commands. */
export function hookInjector({ bootstrapServers, commands }: Hooks): Injector {
  for (const command of Object.values(commands)) {
    if (command.includes('{}')) continue
    throw new UsageError(`"${command}" has no {} placeholder for the node ID.`)
  }
  const configuredFaults = Object.keys(commands).filter(isFault)
  return {
    bootstrapServers,
    supportedFaults: new Set(
      configuredFaults.filter(fault => commands[revertActionOf(fault)] !== undefined),
    ),
    async applyAction(action, node) {
      const command = commands[action]
      if (command === undefined) throw new CliError(`There is no command for ${action}.`)
      await runShell(command.replaceAll('{}', String(node)))
    },
  }
}

/**
 * Returns the commands of a hook script such as `deploy/chaos-hooks.sh`. `FILE can` prints the
 * supported faults, and `FILE <action> <node>` injects or reverts one fault.
 */
export async function loadHookCommands(file: string): Promise<Hooks['commands']> {
  if (!existsSync(file)) throw new UsageError(`There is no file ${file}.`)
  const command = scriptCommand(resolve(file))
  const words = (await runShell(`${command} can`)).split(/\s+/).filter(word => word !== '')
  const invalid = words.filter(word => !isFault(word) || isDestructive(word))
  if (invalid.length > 0 || words.length === 0) {
    throw new UsageError(
      `"${file} can" printed "${words.join(' ')}". It must print one or more of: ${faults.filter(fault => !isDestructive(fault)).join(' ')}.`,
    )
  }
  const actions = words.filter(isFault).flatMap(fault => [fault, revertActionOf(fault)])
  return Object.fromEntries(actions.map(action => [action, `${command} ${action} {}`]))
}

/**
 * Runs a command in its own process group, so that Ctrl-C does not interrupt it, and returns the
 * tail of its output. It waits only for the shell to exit, because a background process may keep
 * the output pipes open indefinitely.
 */
export function runShell(text: string, timeoutMs = commandTimeoutMs): Promise<string> {
  return new Promise((resolveOutput, reject) => {
    const child = spawn(text, {
      shell: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      ...ownProcessGroup(),
    })
    let stdout = ''
    let stderr = ''
    let hasTimedOut = false
    const appendTail = (output: string, chunk: Buffer): string =>
      (output + chunk.toString()).slice(-2000)
    child.stdout.on('data', (chunk: Buffer) => (stdout = appendTail(stdout, chunk)))
    child.stderr.on('data', (chunk: Buffer) => (stderr = appendTail(stderr, chunk)))
    const timer = setTimeout(() => {
      hasTimedOut = true
      // Kill the process group. Killing only the shell would leave its child running.
      killProcessGroup(child)
    }, timeoutMs)
    child.once('error', error => {
      clearTimeout(timer)
      reject(new CliError(`Cannot run "${text}": ${error.message}`))
    })
    child.once('exit', () => {
      clearTimeout(timer)
      setTimeout(() => {
        child.stdout.destroy()
        child.stderr.destroy()
      }, outputGraceMs).unref()
    })
    child.once('close', code => {
      const failure = hasTimedOut
        ? `timed out after ${formatDuration(timeoutMs)}`
        : `exited with code ${String(code)}`
      if (code === 0) resolveOutput(stdout)
      else reject(new CliError(`"${text}" ${failure}: ${stderr.trim()}`))
    })
  })
}
