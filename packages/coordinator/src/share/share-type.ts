import type { GroupType } from '../modern/group-type.ts'
import { deleteAllState, dropDeletedTopics } from './deletion.ts'
import { emitCoordinatorMoved } from './events.ts'
import { sessionDeadline } from './membership.ts'
import { decodeShareRecord, encodeShareRecord, type ShareRecord } from './records.ts'
import { ShareGroup } from './share-group.ts'
import { runInGroupQueue } from './state-changes.ts'

/** Registers share groups (KIP-932) as a group type of the shard. */
export const shareType: GroupType<ShareRecord, ShareGroup> = {
  name: 'share',
  targetKind: 'shareTarget',
  encode: encodeShareRecord,
  decode: decodeShareRecord,
  newGroup: groupId => new ShareGroup(groupId),
  onLoaded: (context, group) => ({
    response: undefined,
    deadlines: Array.from(group.members.keys(), memberId =>
      sessionDeadline(context, group.groupId, memberId),
    ),
    effects: () => {
      emitCoordinatorMoved(context, group)
      // Use a separate decision, so that the sessions are started even if the log rejects this
      // write.
      void runInGroupQueue(context, group.groupId, loaded => dropDeletedTopics(context, loaded))
    },
  }),
  onTopicDeleted: dropDeletedTopics,
  deletion: { prepare: deleteAllState, isPrepared: group => group.topics.size === 0 },
}
