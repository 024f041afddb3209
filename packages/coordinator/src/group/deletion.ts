/** DeleteGroups and OffsetDelete. Both run in the group's operation queue. */
import { errorCodes } from '@trimaran/protocol'
import { groupTypeByName } from '../modern/group-types.ts'
import type { DeleteOffsetsRequest, DeleteOffsetsResponse } from '../requests.ts'
import { coordinatorError } from '../shard/coordinator-log.ts'
import type { ClassicGroup } from './group.ts'
import type { GroupShard } from './group-shard.ts'
import { removePendingMember } from './join.ts'
import type { Reply } from './member.ts'
import type { GroupRecord } from './records.ts'
import { deleteOffsetsDecision, groupTombstones } from './tombstones.ts'

export function deleteGroup(
  shard: GroupShard,
  group: ClassicGroup,
  reply: Reply<{ readonly errorCode: number }>,
): void {
  const {
    groupId,
    stored: { modernGroup },
  } = group
  const isPrepared =
    modernGroup === null ||
    (groupTypeByName(modernGroup.type).deletion?.isPrepared(modernGroup) ?? true)
  if (group.isNonexistent) {
    reply({ errorCode: errorCodes.GROUP_ID_NOT_FOUND })
  } else if (!group.summary.isEmpty) {
    reply({ errorCode: errorCodes.NON_EMPTY_GROUP })
  } else if (!isPrepared) {
    // The group was used again after its deletion started, so the client must retry.
    reply({ errorCode: errorCodes.COORDINATOR_NOT_AVAILABLE })
  } else {
    for (const memberId of group.pendingMembers.keys()) removePendingMember(shard, group, memberId)
    const onComplete = (errorCode: number) => {
      shard.decisionExecutor.onDeleted(groupId)
      reply({ errorCode: coordinatorError(errorCode) })
    }
    const write = (records: readonly GroupRecord[]) => {
      if (records.length === 0) onComplete(errorCodes.NONE)
      else shard.write(groupId, records, { onComplete, onTimeout: onComplete })
    }
    shard.blockKeyDuringSteps(groupId, groupTombstones(group), write, onComplete)
  }
}

export function deleteOffsets(
  shard: GroupShard,
  group: ClassicGroup,
  request: DeleteOffsetsRequest,
  reply: Reply<DeleteOffsetsResponse>,
): void {
  const reject = (code: number) => reply({ errorCode: coordinatorError(code), topics: [] })
  shard.blockKeyDuringSteps(
    group.groupId,
    deleteOffsetsDecision(group, request),
    ({ errorCode, records, topics }) => {
      const onComplete = (code: number) =>
        code === errorCodes.NONE ? reply({ errorCode, topics }) : reject(code)
      if (records.length === 0) onComplete(errorCodes.NONE)
      else shard.write(group.groupId, records, { onComplete, onTimeout: onComplete })
    },
    reject,
  )
}
