/** Describes commands and their exits in failure messages. */
import { statSync } from 'node:fs'
import { printable, printableShellQuote } from '@trimaran/common/printable'
import { isWindows } from '@trimaran/runtime/platform/system'
import { CommandError } from './command-error.ts'
import type { Exit, Invocation } from './reaper-protocol.ts'
import type { RecentOutput } from './recent-output.ts'
import type { Command } from './types.ts'

/** A class path or an inline script would hide the rest of the message. */
const commandLengthMax = 200

export function describeCommand({ command }: Command): string {
  const text =
    typeof command === 'string' ? printable(command) : command.map(printableShellQuote).join(' ')
  return `The command \`${text.slice(0, commandLengthMax)}${text.length > commandLengthMax ? '…' : ''}\``
}

export const describeExit = ({ code, signal }: Exit): string =>
  signal === null ? `exited with code ${code}` : `was killed by ${signal}`

/** Returns an error if the exit shows that the program cannot be started at all. */
export function missingCommandError(
  invocation: Invocation,
  exit: Exit,
  output: RecentOutput,
): CommandError | null {
  const prefix = `${describeCommand(invocation)} cannot be started`
  if (exit.spawnError !== undefined) {
    const reason = explainSpawnError(invocation, exit.spawnError)
    return new CommandError('missing', `${prefix}: ${printable(reason)}`)
  }
  const shellCodes = isWindows() ? [9009] : [126, 127]
  if (!shellCodes.includes(exit.code ?? 0)) return null
  const reason = `it ${describeExit(exit)}, which means that a program is missing or not executable`
  return new CommandError('missing', `${prefix}: ${reason}.\n\n${output.describe()}`, exit.code)
}

function explainSpawnError({ command, cwd }: Invocation, code: string): string {
  if (statSync(cwd, { throwIfNoEntry: false })?.isDirectory() !== true)
    return `its working directory ${cwd} does not exist.`
  const program = typeof command === 'string' ? 'the shell' : `"${command[0]}"`
  if (code === 'EACCES')
    return `${program} is not executable. Run it with its interpreter, or use chmod +x.`
  if (code !== 'ENOENT') return `spawning ${program} failed with ${code}.`
  if (command.length === 1 && program.includes(' '))
    return `${program} was not found. Pass the program and each argument separately.`
  return /[\\/]/.test(program)
    ? `${program}, or the interpreter in its #! line, was not found. The working directory is ${cwd}. A script must have LF line endings, not CRLF.`
    : `${program} is not on the PATH. Install it, or give its path.`
}
