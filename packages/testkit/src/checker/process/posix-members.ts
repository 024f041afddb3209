/** Finds the processes that belong to a command on Linux and macOS. */
import { listProcesses } from '@trimaran/runtime/platform/process-list'

export interface Member {
  readonly pid: number
  readonly parentPid: number
}

/**
 * Descendants inherit this variable, even if they start their own session and lose their parent.
 * The ID is in the name, so that a command that runs tests itself does not overwrite it.
 */
export const markerVariable = (id: string): string => `TRIMARAN_COMMAND_${id}`

/**
 * Returns a function that lists the live members: the processes with the marker, those in the
 * command's process group, those of the previous scan, and the descendants of all these.
 */
export function trackPosixTree(
  id: string,
  processGroupId: number | null,
): () => Promise<readonly Member[]> {
  let groupId = processGroupId
  let startTimes = new Map<number, string>()
  return async () => {
    const processes = await listProcesses()
    // The system can reuse the ID of an empty group.
    if (!processes.some(each => each.groupId === groupId)) groupId = null
    const members = new Set(
      processes.filter(
        each =>
          each.groupId === groupId ||
          startTimes.get(each.pid) === each.startedAt ||
          each.hasVariable(markerVariable(id)),
      ),
    )
    const children = Map.groupBy(processes, each => each.parentPid)
    for (const { pid } of members) for (const child of children.get(pid) ?? []) members.add(child)
    startTimes = new Map([...members].map(each => [each.pid, each.startedAt]))
    return [...members]
  }
}
