/** Resumes a consumer or streams group on a new coordinator. */
import { type Decision, noDecision } from '../modern/group-type.ts'
import { emitCoordinatorMoved } from './events.ts'
import { armAllDeadlines } from './membership.ts'
import type { ReconcilingBuilder } from './reconciling-builder.ts'

export function resumeAfterLoad(builder: ReconcilingBuilder): Decision<void> {
  const { context, group, nextBuilder } = builder
  const eventId = group.isEmpty ? undefined : emitCoordinatorMoved(context, group)
  // A group that is not ready has no rebalance to complete.
  if (eventId !== undefined && group.state !== 'Stable' && group.state !== 'NotReady')
    builder.causes.push({ reason: 'coordinatorMoved', eventId })
  armAllDeadlines(builder)
  builder.deadlines.push({
    name: 'repair',
    afterMs: 0,
    expired: () => repair(nextBuilder()),
  })
  return builder.build(undefined)
}

/**
 * Repairs a group that was loaded with missing records. A load that takes longer than
 * `delete.retention.ms` may miss tombstones, and any record may be missing from a repaired log.
 * Without the repair, a removed member could own its partitions forever, and epochs could decrease.
 */
function repair(builder: ReconcilingBuilder | undefined): Decision<void> {
  if (builder === undefined) return noDecision
  const { group } = builder
  const orphans = group.tombstones().filter(record => group.isOrphan(record))
  for (const { kind, key } of orphans) builder.write(kind, key, null)
  let epoch = group.targetEpoch
  for (const memberId of group.members.keys())
    epoch = Math.max(epoch, group.currentAssignmentOf(memberId).epoch)
  if (orphans.length > 0 || epoch > group.targetEpoch || epoch > group.epoch) {
    builder.writeEpoch({ epoch: Math.max(epoch, group.epoch) + 1, metadataHash: 0 })
    builder.writeTargetEpoch({ epoch, timestampMs: 0 })
    builder.log('warn', 'repaired group with missing records', { leftovers: orphans.length })
  }
  return builder.build(undefined)
}
