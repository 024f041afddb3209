/** Finds the processes that belong to a command on Windows, which has no process groups. */
import { listWindowsProcesses, type WindowsProcess } from '@trimaran/runtime/platform/process-list'
import type { Member } from './posix-members.ts'

/** A period in which a PID is known to have belonged to a member. */
interface Lifetime {
  readonly pid: number
  readonly fromMs: number
  readonly toMs: number
}

/**
 * Returns a function that lists the live members. Windows keeps a process's parent ID after the
 * parent has exited, and reuses IDs quickly. A process is therefore a member's child only if it was
 * created in that member's lifetime.
 */
export function trackWindowsTree(
  rootPid: number,
  spawnedAtMs: number,
  exited: Promise<unknown>,
  list: () => Promise<readonly WindowsProcess[]> = listWindowsProcesses,
): () => Promise<readonly Member[]> {
  // Until the exit is reported, Node's handle of the process prevents the reuse of its ID.
  const root = { pid: rootPid, fromMs: spawnedAtMs, toMs: Infinity }
  void exited.then(() => (root.toMs = Date.now()))
  let previous: readonly WindowsProcess[] = []
  let previousAtMs = spawnedAtMs
  return async () => {
    const processes = await list()
    const childrenOf = ({ pid, fromMs, toMs }: Lifetime): WindowsProcess[] =>
      processes.filter(
        ({ parentPid, createdAtMs = fromMs }) =>
          parentPid === pid && createdAtMs >= fromMs && createdAtMs <= toMs,
      )
    const childrenUntil = (toMs: number, parent: WindowsProcess): WindowsProcess[] =>
      childrenOf({ pid: parent.pid, fromMs: parent.createdAtMs ?? spawnedAtMs, toMs })
    const members = new Set([
      ...processes.filter(({ pid }) => pid === rootPid && root.toMs === Infinity),
      ...processes.filter(each => previous.some(member => isSameProcess(member, each))),
      ...childrenOf(root),
      ...previous.flatMap(member => childrenUntil(previousAtMs, member)),
    ])
    for (const member of members)
      for (const child of childrenUntil(Infinity, member)) members.add(child)
    previous = [...members]
    previousAtMs = Date.now()
    return previous
  }
}

const isSameProcess = (a: WindowsProcess, b: WindowsProcess): boolean =>
  a.pid === b.pid && a.parentPid === b.parentPid && a.createdAtMs === b.createdAtMs
