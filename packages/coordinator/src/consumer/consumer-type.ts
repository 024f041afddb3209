/**
 * Registers consumer groups (KIP-848) as a group type of the shard, and resumes them after a load.
 */
import {
  type Decision,
  type GroupType,
  type ModernGroupContext,
  noDecision,
} from '../modern/group-type.ts'
import { classicMembers } from './classic-members.ts'
import { DecisionBuilder } from './decision-builder.ts'
import { emitCoordinatorMoved } from './events.ts'
import { ConsumerGroup, findConsumerGroup } from './group.ts'
import { armAllDeadlines } from './membership.ts'
import {
  consumerKeyTypes,
  type ConsumerRecord,
  decodeConsumerRecord,
  encodeConsumerRecord,
} from './records.ts'

export const consumerType: GroupType<ConsumerRecord, ConsumerGroup> = {
  name: 'consumer',
  keyTypes: consumerKeyTypes,
  targetKind: 'consumerTarget',
  encode: encodeConsumerRecord,
  decode: decodeConsumerRecord,
  newGroup: groupId => new ConsumerGroup(groupId),
  onLoaded,
  classicMembers,
}

function onLoaded(context: ModernGroupContext, group: ConsumerGroup): Decision<void> {
  const builder = new DecisionBuilder(context, group)
  const eventId = group.isEmpty ? undefined : emitCoordinatorMoved(context, group)
  if (eventId !== undefined && group.state !== 'Stable')
    builder.causes.push({ reason: 'coordinatorMoved', eventId })
  armAllDeadlines(builder)
  builder.deadlines.push({
    name: 'repair',
    afterMs: 0,
    expired: () => repair(context, group.groupId),
  })
  return builder.build(undefined)
}

/**
 * Repairs a group that was loaded with missing records. A load that takes longer than
 * `delete.retention.ms` may miss tombstones, and any record may be missing from a repaired log.
 * Without the repair, a removed member could own its partitions forever, and epochs could decrease.
 */
function repair(context: ModernGroupContext, groupId: string): Decision<void> {
  const group = findConsumerGroup(context, groupId)
  if (group === undefined) return noDecision
  const builder = new DecisionBuilder(context, group)
  const orphans = group
    .tombstones()
    .filter(({ kind, key }) =>
      kind === 'consumerPattern'
        ? !group.usesPattern(key)
        : (kind === 'consumerTarget' || kind === 'consumerCurrentAssignment') &&
          !group.members.has(key),
    )
  for (const { kind, key } of orphans) builder.write(kind, key, null)
  let epoch = group.targetEpoch
  for (const memberId of group.members.keys())
    epoch = Math.max(epoch, group.currentAssignmentOf(memberId).epoch)
  if (orphans.length > 0 || epoch > group.targetEpoch || epoch > group.epoch) {
    builder.write('consumerEpoch', '', { epoch: Math.max(epoch, group.epoch) + 1, metadataHash: 0 })
    builder.write('consumerTargetEpoch', '', { epoch, timestampMs: 0 })
    builder.log('warn', 'repaired group with missing records', { leftovers: orphans.length })
  }
  return builder.build(undefined)
}
