import { errorCodes } from '@trimaran/protocol'
import type { OffsetValidator } from '../group/summary.ts'
import type { TopicsView } from '../modern/topics.ts'
import type { CommitOffsetsRequest } from '../requests.ts'
import { assignmentEpochOf } from './current-assignment.ts'
import type { BaseMember, ReconcilingGroup } from './reconciling-group.ts'

type Commit = Pick<CommitOffsetsRequest, 'memberId' | 'generationId' | 'topics'>

/**
 * A member may commit any partition with its current epoch. With an older epoch it may commit the
 * partitions that it has owned since then, so that a commit does not fail by racing with a
 * heartbeat (KIP-1251).
 */
function mayCommit(group: ReconcilingGroup, commit: Commit, topics: TopicsView): boolean {
  const current = group.currentAssignmentOf(commit.memberId)
  const epoch = commit.generationId
  if (epoch >= current.epoch) return epoch === current.epoch
  return commit.topics.every(({ name, topicId = topics.byName(name)?.id, partitions }) => {
    const key = group.keyOfTopic(name, topicId)
    return partitions.every(({ partition }) => {
      const since = key === undefined ? undefined : assignmentEpochOf(current, key, partition)
      return since !== undefined && since <= epoch
    })
  })
}

const staleEpochError = ({ classic }: BaseMember): number =>
  classic ? errorCodes.ILLEGAL_GENERATION : errorCodes.STALE_MEMBER_EPOCH

/** The checks of a consumer or streams group for offset commits and fetches. */
export const createOffsetValidator = (group: ReconcilingGroup): OffsetValidator => ({
  validateOffsetCommit(request, topics) {
    // Admin clients may commit only to an empty group.
    if (request.generationId < 0 && group.isEmpty) return errorCodes.NONE
    const memberMetadata = group.members.get(request.memberId)
    if (memberMetadata === undefined) return errorCodes.UNKNOWN_MEMBER_ID
    if (!memberMetadata.classic && !request.supportsMemberEpoch)
      return errorCodes.UNSUPPORTED_VERSION
    return mayCommit(group, request, topics) ? errorCodes.NONE : staleEpochError(memberMetadata)
  },

  validateTransactionalOffsetCommit(request, topics) {
    const { generationId, memberId, groupInstanceId } = request
    // Before v3 the request has no member ID, even if the group has members (KAFKA-18060).
    const hasNoMemberId = memberId === '' && groupInstanceId === null
    if (generationId < 0 && (hasNoMemberId || group.isEmpty)) return errorCodes.NONE
    const memberMetadata = group.members.get(memberId)
    if (memberMetadata === undefined) return errorCodes.UNKNOWN_MEMBER_ID
    if (mayCommit(group, request, topics)) return errorCodes.NONE
    return request.supportsMemberEpoch
      ? staleEpochError(memberMetadata)
      : errorCodes.ILLEGAL_GENERATION
  },

  validateOffsetFetch({ memberId, memberEpoch = -1 }) {
    if (!memberId && memberEpoch < 0) return errorCodes.NONE
    const memberMetadata = group.members.get(memberId ?? '')
    if (memberMetadata === undefined) return errorCodes.UNKNOWN_MEMBER_ID
    return memberEpoch === group.currentAssignmentOf(memberId ?? '').epoch
      ? errorCodes.NONE
      : staleEpochError(memberMetadata)
  },
})
