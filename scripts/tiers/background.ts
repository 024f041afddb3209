/** Lets a process use only the CPU time that the tests leave idle. */
import type { ChildProcess } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { constants, setPriority } from 'node:os'

/**
 * Linux divides the CPU equally among sessions, and every node of a local cluster has its own. A
 * priority applies only within a session, so the process needs a session whose priority is low.
 */
export const needsOwnSession = process.platform === 'linux'

/** Without root, Linux accepts one change in this interval, for the whole machine. */
const changeIntervalMs = 100

function setSessionPriority(pid: number, priority: number, attemptsLeft = 10): void {
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(priority))
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EAGAIN' && attemptsLeft > 0)
      setTimeout(() => setSessionPriority(pid, priority, attemptsLeft - 1), changeIntervalMs)
    // A kernel without this file does not group processes by session.
    else if (code !== 'ENOENT')
      process.stderr.write(`warning: cannot lower the priority of a stage: ${String(error)}\n`)
  }
}

function signalGroup(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-pid, signal)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error
  }
}

export function lowerPriority(child: ChildProcess): void {
  const { pid } = child
  if (pid === undefined) return
  const { PRIORITY_LOW: priority } = constants.priority
  setPriority(pid, priority)
  if (!needsOwnSession) return
  setSessionPriority(pid, priority)
  // The terminal's signals do not reach another session.
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const) {
    const forward = (): void => {
      signalGroup(pid, signal)
      process.kill(process.pid, signal)
    }
    process.once(signal, forward)
    child.once('exit', () => process.off(signal, forward))
  }
  const kill = (): void => signalGroup(pid, 'SIGKILL')
  process.once('exit', kill)
  child.once('exit', () => process.off('exit', kill))
}
