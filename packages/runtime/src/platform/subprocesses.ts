/** Runs other programs and the user's scripts. */
import { type ChildProcess, execFile, type SpawnOptions } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, extname, isAbsolute, join } from 'node:path'
import { shellQuote } from '@trimaran/common'
import { UsageError } from '@trimaran/common/tool'
import { sendSignal } from './process-control.ts'
import { isWindows, windowsDirectory } from './system.ts'

/**
 * Returns the options that keep Ctrl-C from reaching a child whose output is piped. On Windows the
 * child gets a hidden console. A detached one has none, so its children would open windows.
 */
export const ownProcessGroup = (): Pick<SpawnOptions, 'detached' | 'windowsHide'> =>
  isWindows() ? { windowsHide: true } : { detached: true }

/** Kills a child that was started with `ownProcessGroup`, and its descendants. */
export function killProcessGroup(child: ChildProcess): void {
  if (child.pid === undefined) return
  if (!isWindows()) return sendSignal(-child.pid, 'SIGKILL')
  const taskkill = join(windowsDirectory(), 'System32', 'taskkill.exe')
  execFile(taskkill, ['/f', '/t', '/pid', String(child.pid)], { windowsHide: true }, error => {
    if (error !== null && child.kill('SIGKILL'))
      process.stderr.write(`warning: child processes may still be running: ${error.message}\n`)
  })
}

/** Returns the shell command that runs a script. Windows ignores `#!` lines. */
export function scriptCommand(path: string): string {
  if (!isWindows()) return shellQuote(path)
  if (/%.+%/.test(path))
    throw new UsageError(`cmd.exe would expand a variable in ${path}. Use a path without "%".`)
  const extension = extname(path).toLowerCase()
  if (['.bat', '.cmd', '.exe'].includes(extension)) return `"${path}"`
  if (/^\.[cm]?[jt]s$/.test(extension)) return `"${process.execPath}" "${path}"`
  if (extension === '.ps1') return `powershell.exe -NoProfile -File "${path}"`
  const shell = findPosixShell()
  if (shell !== undefined) return `"${shell}" "${path.replaceAll('\\', '/')}"`
  throw new UsageError(
    `Windows cannot run ${path} without sh.exe. Install Git for Windows, or use a .cmd, .ps1 or .js script.`,
  )
}

/** By default, Git for Windows adds its `cmd` directory to the PATH, but not its `bin`. */
const findPosixShell = (): string | undefined =>
  (process.env['PATH'] ?? '')
    .split(delimiter)
    .filter(directory => isAbsolute(directory))
    .flatMap(directory => [
      join(directory, 'sh.exe'),
      ...(existsSync(join(directory, 'git.exe')) ? [join(directory, '../bin/sh.exe')] : []),
    ])
    .find(path => existsSync(path))
