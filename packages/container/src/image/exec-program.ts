/** Runs a container command that is not Trimaran, such as `bash`. */
import { accessSync, constants, statSync } from 'node:fs'
import { delimiter, join, resolve } from 'node:path'
import type { EnvironmentVariables } from './environment.ts'

/** Returns null if there is no program of that name. */
export function findProgram(name: string, path = ''): string | null {
  const candidates = name.includes('/')
    ? [resolve(name)]
    : path.split(delimiter).map(directory => join(directory, name))
  return candidates.find(isProgram) ?? null
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK)
    return statSync(file).isFile()
  } catch {
    return false
  }
}

/**
 * Replaces this process with the program, which keeps the process id and receives signals. The
 * program would inherit Node's ignored SIGPIPE, so `env` restores the default to make `… | head`
 * work.
 */
export function execProgram(
  program: string,
  args: readonly string[],
  variables: EnvironmentVariables,
): never {
  const environment = Object.fromEntries(
    Object.entries(variables).filter((entry): entry is [string, string] => entry[1] !== undefined),
  )
  process.execve?.('/usr/bin/env', ['env', '--default-signal=PIPE', program, ...args], environment)
  throw new Error(`Cannot run ${program}: execve is not available on this platform`)
}
