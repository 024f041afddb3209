import { startGroupMonitor } from '../groups/group-monitor.ts'
import type { RequestContext } from '../route.ts'
import type { RecordLocation } from './one-record.ts'

/** A list of consumer groups. */
export interface GroupNames {
  /** The first few groups by name; `total` counts all of them. */
  readonly groups: readonly string[]
  readonly total: number
}

const groupsMax = 5

/** Returns the groups that have committed past a record, and those that have not reached it. */
export async function groupsByProgress(
  context: RequestContext,
  { topic, partition, offset }: RecordLocation,
): Promise<{ readonly past: GroupNames; readonly before: GroupNames }> {
  const { groups } = await context.shared(startGroupMonitor).snapshotAll(context.client)
  const readers = (isWanted: (committed: number) => boolean): GroupNames => {
    const matching = groups.filter(group =>
      group.partitions?.some(
        each =>
          each.topic === topic &&
          each.partition === partition &&
          each.offset !== null &&
          isWanted(each.offset),
      ),
    )
    return {
      groups: matching
        .map(group => group.groupId)
        .sort()
        .slice(0, groupsMax),
      total: matching.length,
    }
  }
  return {
    past: readers(committed => committed > offset),
    before: readers(committed => committed <= offset),
  }
}
