/**
 * OffsetCommit v2–10: stores a group's committed offsets.
 *
 * - v2–4 may carry a retention time. v6 adds the leader epoch (KIP-320), v7 static members
 *   (KIP-345), and v9 GROUP_ID_NOT_FOUND.
 * - v10 uses topic ids (KIP-848) and returns UNKNOWN_TOPIC_ID for unknown ones.
 * - Unknown topics and partitions fail individually with UNKNOWN_TOPIC_OR_PARTITION.
 * - As in Kafka, any offset is accepted, even a negative one.
 */
import type { CommitOffsetsRequest } from '@trimaran/coordinator'
import { apis, type RequestOf } from '@trimaran/protocol'
import { checkTopicId, authorizeEach } from '../access/rules.ts'
import { commitOffsets } from '../groups.lazy.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import type { Commit } from '../groups/offset-commits.ts'

type Request = RequestOf<typeof apis.offsetCommit>

const firstVersionWithGroupIdNotFound = 9
const firstVersionWithTopicIds = 10

export const offsetCommit = handler({
  api: apis.offsetCommit,
  versions: { min: 2, max: 10 },
  access: (request, context) =>
    context.caller.check('read', 'group', request.groupId) ||
    authorizeEach(request, 'topics', 'topics', ({ name, topicId }) =>
      context.header.apiVersion >= firstVersionWithTopicIds
        ? checkTopicId('read', topicId, context)
        : context.caller.check('read', 'topic', name),
    ),
  handle: (request, context) => {
    const commit: Commit = {
      topics: request.topics,
      hasIds: context.header.apiVersion >= firstVersionWithTopicIds,
      toRequest: offsets => toCommitRequest(request, offsets, context),
    }
    return commitOffsets(commit, context)
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
})

const toCommitRequest = (
  request: Request,
  topics: CommitOffsetsRequest['topics'],
  { header, arrivedMs }: HandlerContext,
): CommitOffsetsRequest => ({
  groupId: request.groupId,
  arrivedMs,
  generationId: request.generationIdOrMemberEpoch,
  memberId: request.memberId,
  groupInstanceId: request.groupInstanceId,
  retentionTimeMs: request.retentionTimeMs,
  supportsMemberEpoch: header.apiVersion >= firstVersionWithGroupIdNotFound,
  topics,
})
