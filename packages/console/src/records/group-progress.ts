import type { GroupPartition } from '@trimaran/admin/group-snapshot'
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

const hasAcknowledgedAhead = ({ shareLag, end }: GroupPartition, startOffset: number): boolean =>
  (shareLag ?? Infinity) < (end ?? Infinity) - startOffset

/** Returns the groups that have committed past a record, and those that have not reached it. */
export async function groupsByProgress(
  context: RequestContext,
  { topic, partition, offset }: RecordLocation,
): Promise<{ readonly past: GroupNames; readonly before: GroupNames }> {
  const { groups } = await context.shared(startGroupMonitor).snapshotAll(context.client, topic)
  const readers = (isWanted: (each: GroupPartition, committed: number) => boolean): GroupNames => {
    const matching = groups.filter(group =>
      group.partitions?.some(
        each =>
          each.topic === topic &&
          each.partition === partition &&
          each.offset !== null &&
          isWanted(each, each.offset),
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
    past: readers((_, committed) => committed > offset),
    // A share group can acknowledge records after its start offset, and does not report which.
    before: readers(
      (each, committed) => committed <= offset && !hasAcknowledgedAhead(each, committed),
    ),
  }
}
