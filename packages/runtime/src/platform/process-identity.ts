/**
 * Decides whether a PID belongs to a node. PIDs are reused, so a live PID proves nothing. The
 * evidence is the command line, from /proc or `ps`, or on Windows a file that the node holds open.
 */
import { dirname, join, resolve } from 'node:path'
import {
  hasProc,
  inspectProcess,
  inspectProcessSync,
  isExiting,
  isPidInUse,
  type ProcessInfo,
} from './process-info.ts'
import { isLockHeld } from './process-lock.ts'
import { isSameFile } from './links.ts'
import { isWindows } from './system.ts'

export type ProcessState = 'running' | 'paused' | 'down'

export const nodeLockFile = (nodePath: string): string => join(nodePath, 'node.lock')

/** Returns `down` unless the process is the node whose directory is `nodePath`. */
export const nodeProcessState = (pid: number, nodePath: string): ProcessState =>
  knownState(pid, nodeLockFile(nodePath)) ?? stateOf(pid, inspectProcessSync(pid), nodePath)

/** Like `nodeProcessState`, but does not block the event loop. */
export const nodeProcessStateAsync = async (pid: number, nodePath: string): Promise<ProcessState> =>
  knownState(pid, nodeLockFile(nodePath)) ?? stateOf(pid, await inspectProcess(pid), nodePath)

/** An exit frees the PID, so inspection is needed only to detect a zombie or a reused PID. */
const inspectIntervalMs = 1_000

/**
 * Returns a function that tells whether a running node has exited, and is cheap enough to poll. Its
 * result can be out of date, so identify the process again before signaling it.
 */
export function watchExit(pid: number, nodePath: string): () => Promise<boolean> {
  let inspectedAtMs = performance.now()
  return async () => {
    if (!hasProc() && performance.now() - inspectedAtMs < inspectIntervalMs) return !isPidInUse(pid)
    if ((await nodeProcessStateAsync(pid, nodePath)) === 'down') return !isExiting(pid)
    inspectedAtMs = performance.now()
    return false
  }
}

/** Identifies a process that has no node directory in its command line. */
export interface ProcessIdentity {
  readonly pid: number
  /** Empty on Windows, and if an earlier release recorded it without /proc. */
  readonly startedAt: string
}

export async function ownIdentity(): Promise<ProcessIdentity> {
  const info = isWindows() ? null : await inspectProcess(process.pid)
  return { pid: process.pid, startedAt: info?.startedAt ?? '' }
}

/**
 * True if the recorded process is still running. Only /proc has a start time that is precise enough
 * on its own. Elsewhere the process must hold `lockFile`, or its command line must match too.
 */
export async function isSameProcess(
  { pid, startedAt }: ProcessIdentity,
  lockFile: string,
  commandLine: RegExp,
): Promise<boolean> {
  // Zero and negative numbers address groups of processes.
  if (!Number.isInteger(pid) || pid <= 0) return false
  const known = knownState(pid, lockFile)
  if (known !== null) return known === 'running'
  const info = await inspectProcess(pid)
  if (info === null || hasExited(info)) return false
  if (startedAt === '') return commandLine.test(info.commandLine)
  return startedAt === info.startedAt && (hasProc() || commandLine.test(info.commandLine))
}

/** Returns null if the process has to be inspected, which is slow with PowerShell. */
function knownState(pid: number, lockFile: string): ProcessState | null {
  if (!isPidInUse(pid)) return 'down'
  return isLockHeld(lockFile) ? 'running' : null
}

const hasExited = ({ state }: ProcessInfo): boolean => /^[ZX]/.test(state)

function stateOf(pid: number, info: ProcessInfo | null, nodePath: string): ProcessState {
  if (info === null || hasExited(info) || !isNode(pid, info, nodePath)) return 'down'
  return /^[Tt]/.test(info.state) ? 'paused' : 'running'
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
