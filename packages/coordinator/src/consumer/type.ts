import { type Decision, type GroupType, type ModernHost, noDecision } from '../modern/group-type.ts'
import { classicMembers } from './classic-members.ts'
import { Draft } from './draft.ts'
import { emitMoved } from './events.ts'
import { ConsumerGroup, consumerGroupOf } from './group.ts'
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

function onLoaded(host: ModernHost, group: ConsumerGroup): Decision<void> {
  const draft = new Draft(host, group)
  const eventId = group.isEmpty ? undefined : emitMoved(host, group)
  if (eventId !== undefined && group.state !== 'Stable')
    draft.causes.push({ reason: 'coordinatorMoved', eventId })
  armAllDeadlines(draft)
  draft.deadlines.push({ name: 'mend', afterMs: 0, expired: () => repair(host, group.groupId) })
  return draft.end(undefined)
}

/**
 * Repairs a group that was loaded with missing records. A load that takes longer than
 * `delete.retention.ms` may miss tombstones, and any record may be missing from a repaired log.
 * Without the repair, a removed member could own its partitions forever, and epochs could decrease.
 */
function repair(host: ModernHost, groupId: string): Decision<void> {
  const group = consumerGroupOf(host, groupId)
  if (group === undefined) return noDecision
  const draft = new Draft(host, group)
  const leftovers = group
    .tombstones()
    .filter(({ kind, key }) =>
      kind === 'consumerPattern'
        ? !group.usesPattern(key)
        : (kind === 'consumerTarget' || kind === 'consumerProgress') && !group.profiles.has(key),
    )
  for (const { kind, key } of leftovers) draft.write(kind, key, null)
  let epoch = group.targetEpoch
  for (const memberId of group.profiles.keys())
    epoch = Math.max(epoch, group.progressOf(memberId).epoch)
  if (leftovers.length > 0 || epoch > group.targetEpoch || epoch > group.epoch) {
    draft.write('consumerEpoch', '', { epoch: Math.max(epoch, group.epoch) + 1, metadataHash: 0 })
    draft.write('consumerTargetEpoch', '', { epoch, timestampMs: 0 })
    draft.log('warn', 'repaired group with missing records', { leftovers: leftovers.length })
  }
  return draft.end(undefined)
}
