import type { GroupType } from '../modern/group-type.ts'
import { deleteAllState, forgetDeletedTopics } from './deletion.ts'
import { emitMoved } from './events.ts'
import { sessionOf } from './membership.ts'
import { decodeShareRecord, encodeShareRecord, shareKeyTypes, type ShareRecord } from './records.ts'
import { ShareGroup } from './share-group.ts'
import { step } from './state-changes.ts'

/** Registers share groups (KIP-932) as a group type of the shard. */
export const shareType: GroupType<ShareRecord, ShareGroup> = {
  name: 'share',
  keyTypes: shareKeyTypes,
  targetKind: 'shareTarget',
  encode: encodeShareRecord,
  decode: decodeShareRecord,
  newGroup: groupId => new ShareGroup(groupId),
  onLoaded: (host, group) => ({
    response: undefined,
    deadlines: Array.from(group.members.keys(), memberId =>
      sessionOf(host, group.groupId, memberId),
    ),
    effects: () => {
      emitMoved(host, group)
      // Use a separate decision, so that the sessions are started even if the log rejects this
      // write.
      void step(host, group.groupId, loaded => forgetDeletedTopics(host, loaded))
    },
  }),
  onTopicDeleted: forgetDeletedTopics,
  deletion: { prepare: deleteAllState, isPrepared: group => group.topics.size === 0 },
}
