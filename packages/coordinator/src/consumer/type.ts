import type { Decision, GroupType, ModernHost } from '../modern/group-type.ts'
import { classicMembers } from './classic-members.ts'
import { Draft } from './draft.ts'
import { tellMoved } from './events.ts'
import { ConsumerGroup } from './group.ts'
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
  const eventId = group.isEmpty ? undefined : tellMoved(host, group)
  if (eventId !== undefined && group.state !== 'Stable')
    draft.causes.push({ reason: 'coordinatorMoved', eventId })
  armAllDeadlines(draft)
  return draft.end(undefined)
}
