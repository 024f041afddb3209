/**
 * Decides whether a PID belongs to a node. PIDs are reused, so a live PID proves nothing. The
 * evidence is the command line, from /proc or `ps`, or on Windows a file that the node holds open.
 */
import { closeSync, constants, openSync, readFileSync, readlinkSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { CliError } from '@trimaran/common/tool'

export type ProcessState = 'running' | 'paused' | 'down'

interface ProcessInfo {
  /** Empty while the program is being loaded, and while the process exits. */
  readonly commandLine: string
  /** The state letter of `ps`: T and t are stopped, and Z (zombie) and X (dead) have exited. */
  readonly state: string
  /** True for a child of this process that is not exiting. */
  readonly isLiveChild: boolean
}

export const isWindows = (): boolean => process.platform === 'win32'
export const errorCodeOf = (error: unknown): string | undefined =>
  (error as NodeJS.ErrnoException).code

/** Returns `down` unless the process is the node whose directory is `nodePath`. */
export function nodeProcessState(pid: number, nodePath: string): ProcessState {
  if (!isPidInUse(pid)) return 'down'
  if (isWindows() && isLockHeld(nodePath)) return 'running'
  const info = hasProc() ? readFromProc(pid) : isWindows() ? readFromCim(pid) : readFromPs(pid)
  if (info === null || /^[ZX]/.test(info.state) || !isNode(pid, info, nodePath)) return 'down'
  return /^[Tt]/.test(info.state) ? 'paused' : 'running'
}

function isPidInUse(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    // A node that another user started is still running.
    return errorCodeOf(error) === 'EPERM'
  }
}

/** Every release starts a node with these arguments. Windows quotes a path that has spaces. */
const nodeArguments = /[\\/]node-process\.[jt]s"? "?(.+?[\\/]server\.properties)(?:["\s]|$)/s

function isNode(pid: number, { commandLine, isLiveChild }: ProcessInfo, nodePath: string): boolean {
  // `spawn` may return before the kernel has set the command line.
  if (commandLine === '') return isLiveChild
  const configFile = nodeArguments.exec(commandLine)?.[1]
  if (configFile === undefined) return false
  return (
    isSameFile(dirname(configFile), resolve(nodePath)) ||
    // The node's output identifies it even after its directory has been moved.
    (hasProc() && isSameFile(`/proc/${pid}/fd/1`, join(nodePath, 'node.log')))
  )
}

/** Compares inodes, because links, mounts and case-insensitive names give a file several paths. */
function isSameFile(first: string, second: string): boolean {
  if (first === second) return true
  try {
    const [a, b] = [statSync(first, { bigint: true }), statSync(second, { bigint: true })]
    // Some network file systems report inode 0 for every file.
    return a.ino !== 0n && a.ino === b.ino && a.dev === b.dev
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES', 'EPERM', 'ESRCH'].includes(errorCodeOf(error) ?? ''))
      return false
    throw error
  }
}

/** True if /proc exists and uses the same PIDs as this process, which it does not under Wine. */
function hasProc(): boolean {
  try {
    return readlinkSync('/proc/self') === String(process.pid)
  } catch {
    return false
  }
}

/**
 * Returns the fields of /proc/PID/stat, starting with the state. Empty if the process or /proc does
 * not exist.
 */
export function processFields(pid: number): readonly string[] {
  const stat = readProcFile(pid, 'stat')
  return stat === null ? [] : stat.slice(stat.lastIndexOf(')') + 2).split(' ')
}

function readProcFile(pid: number, name: string): string | null {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8')
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES', 'EPERM'].includes(errorCodeOf(error) ?? '')) return null
    throw error
  }
}

/** Linux sets this flag (PF_EXITING) before it clears the command line of an exiting process. */
const exitingFlag = 0x4

function readFromProc(pid: number): ProcessInfo | null {
  const commandLine = readProcFile(pid, 'cmdline')?.replaceAll('\0', ' ')
  const [state, parent, , , , , flags] = processFields(pid)
  if (commandLine === undefined || state === undefined) return null
  const isLiveChild = Number(parent) === process.pid && (Number(flags) & exitingFlag) === 0
  return { commandLine, state, isLiveChild }
}

function readFromPs(pid: number): ProcessInfo | null {
  const columns = ['state=', 'ppid=', 'command='].flatMap(column => ['-o', column])
  const output = runQuery(pid, 'ps', ['-ww', ...columns, '-p', String(pid)], {
    // In other locales, `ps` escapes the non-ASCII characters of a path.
    LC_ALL: process.platform === 'darwin' ? 'en_US.UTF-8' : 'C.UTF-8',
  })
  const [, state, parent, command] = /^(\S+)\s+(\d+)\s+(.*)/s.exec(output) ?? []
  if (state === undefined || command === undefined) return null
  // In place of an empty command line, `ps` prints the program's name in brackets or parentheses.
  const commandLine = /^[[(]/.test(command) ? '' : command
  return { commandLine, state, isLiveChild: Number(parent) === process.pid }
}

/** PowerShell is slow to start, so it is asked only about a live PID whose lock is not held. */
function readFromCim(pid: number): ProcessInfo | null {
  const script = `[Console]::OutputEncoding = [Text.Encoding]::UTF8; (Get-CimInstance Win32_Process -Filter 'ProcessId = ${pid}').CommandLine`
  const commandLine = runQuery(pid, 'powershell.exe', ['-NoProfile', '-Command', script])
  return commandLine === '' ? null : { commandLine, state: 'R', isLiveChild: false }
}

/** Allows for PowerShell's first start on a busy machine. */
const queryTimeoutMs = 30_000

/** Throws if the query fails, because a guess could kill a program or delete a node's data. */
function runQuery(pid: number, program: string, args: string[], variables = {}): string {
  const { spawnSync } = process.getBuiltinModule('node:child_process')
  const { error, status, signal, stdout, stderr } = spawnSync(program, args, {
    encoding: 'utf8',
    env: { ...process.env, ...variables },
    timeout: queryTimeoutMs,
    windowsHide: true,
  })
  // Ctrl-C reaches the query too, and this process still has to stop its nodes.
  if (signal === 'SIGINT') return runQuery(pid, program, args, variables)
  // `ps` fails without a message if the process does not exist.
  if (error === undefined && (status === 0 || (status === 1 && stderr === ''))) return stdout.trim()
  throw new CliError(
    `Cannot tell whether process ${pid} is a node, because ${program} failed: ${error?.message ?? (stderr.trim() || (signal ?? status))}. Make sure that ${program} is installed and on the PATH.`,
  )
}

const lockFile = (nodePath: string): string => join(nodePath, 'node.lock')
/** libuv's UV_FS_O_EXLOCK on Windows: the file cannot be opened again until it is closed. */
const exclusiveFlag = 0x1000_0000

/**
 * On Windows, opens the lock file for a new node to inherit, and returns its descriptor. Windows
 * releases the lock when the node exits, however it exits.
 */
export function openLock(nodePath: string): number | null {
  if (!isWindows()) return null
  const file = lockFile(nodePath)
  // Another command or a virus scanner may have the file open for a moment.
  for (let attemptsLeft = 100; ; attemptsLeft--) {
    try {
      return openSync(file, constants.O_RDWR | constants.O_CREAT | exclusiveFlag)
    } catch (error) {
      if (errorCodeOf(error) !== 'EBUSY') throw error
      if (attemptsLeft === 0)
        throw new CliError(`${file} is locked, so the node is already running. Stop it first.`)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
    }
  }
}

function isLockHeld(nodePath: string): boolean {
  try {
    closeSync(openSync(lockFile(nodePath), 'r'))
    return false
  } catch (error) {
    if (errorCodeOf(error) === 'EBUSY') return true
    if (errorCodeOf(error) === 'ENOENT') return false
    throw error
  }
}
