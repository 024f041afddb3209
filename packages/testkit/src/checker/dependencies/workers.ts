/** Kills the child processes of an application, as the out-of-memory killer may. */
import { sendSignal } from '@trimaran/runtime/platform/process-control'
import { listProcesses } from '@trimaran/runtime/platform/process-list'
import { isWindows } from '@trimaran/runtime/platform/system'
import type { Outage } from './types.ts'

type Process = Pick<
  Awaited<ReturnType<typeof listProcesses>>[number],
  'pid' | 'parentPid' | 'readProgram'
>

/** An unlisted wrapper exits with its child, which makes the fault an ordinary crash. */
const wrapper = /^((ba|da|a|k|z)?sh|np[mx]|pnpm|yarn|go|uvx?|make|time(out)?|tini|dumb-init)$/

/** Returns the PIDs of each worker and its descendants, given all processes of a command. */
export function findWorkers(processes: readonly Process[]): number[][] {
  const children = Map.groupBy(processes, each => each.parentPid)
  const childrenOf = ({ pid }: Process): Process[] => children.get(pid) ?? []
  const treeOf = (each: Process): number[] => [each.pid, ...childrenOf(each).flatMap(treeOf)]
  const workersOf = (each: Process): Process[] =>
    wrapper.test(each.readProgram()) ? childrenOf(each).flatMap(workersOf) : childrenOf(each)
  const pids = new Set(processes.map(({ pid }) => pid))
  return processes
    .filter(({ parentPid }) => !pids.has(parentPid))
    .flatMap(workersOf)
    .map(treeOf)
}

/** Keeps looking until it finds a worker, which may live for only one record. */
export function killWorkers(listPids: () => Promise<number[]>, onlyOne: boolean): Outage | string {
  if (isWindows()) return 'it needs Linux or macOS'
  let wasHit = false
  return {
    poll: async () => {
      if (wasHit) return true
      const pids = new Set(await listPids())
      if (pids.size < 2) return false
      const workers = findWorkers((await listProcesses()).filter(({ pid }) => pids.has(pid)))
      // A runtime's own helpers, such as Python's resource tracker, start before the workers.
      for (const pid of workers.slice(onlyOne ? -1 : 0).flat()) sendSignal(pid, 'SIGKILL')
      return (wasHit = workers.length > 0)
    },
    end: async () => (wasHit ? null : 'no child process of the application was found'),
  }
}
