/** Registers consumer groups (KIP-848) as a group type of the shard. */
import type { GroupType } from '../modern/group-type.ts'
import { resumeAfterLoad } from '../reconciliation/load.ts'
import { classicMembers } from './classic-members.ts'
import { DecisionBuilder } from './decision-builder.ts'
import { ConsumerGroup } from './group.ts'
import { type ConsumerRecord, decodeConsumerRecord, encodeConsumerRecord } from './records.ts'

export const consumerType: GroupType<ConsumerRecord, ConsumerGroup> = {
  name: 'consumer',
  targetKind: 'consumerTarget',
  encode: encodeConsumerRecord,
  decode: decodeConsumerRecord,
  newGroup: groupId => new ConsumerGroup(groupId),
  onLoaded: (context, group) => resumeAfterLoad(new DecisionBuilder(context, group)),
  classicMembers,
}
