/**
 * OffsetCommit v2–10: stores a group's committed offsets.
 *
 * - v2–4 may carry a retention time. v6 adds the leader epoch (KIP-320), v7 static members
 *   (KIP-345), and v9 GROUP_ID_NOT_FOUND.
 * - v10 uses topic ids (KIP-848) and returns UNKNOWN_TOPIC_ID for unknown ones.
 * - Unknown topics and partitions fail individually with UNKNOWN_TOPIC_OR_PARTITION.
 * - As in Kafka, any offset is accepted, even a negative one.
 */
import { apis } from '@trimaran/protocol'
import { checkTopicId, authorizeEach } from '../access/rules.ts'
import { handler } from './handler.ts'
import { commitResponse, existingOffsets } from './offset-commits.ts'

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
  handle: async (request, context) => {
    const { apiVersion } = context.header
    const image = context.image()
    const topicImages = request.topics.map(topic =>
      apiVersion >= firstVersionWithTopicIds
        ? image.topicsById.get(topic.topicId)
        : image.topicsByName.get(topic.name),
    )
    const committed = await context.groups.commitOffsets({
      groupId: request.groupId,
      generationId: request.generationIdOrMemberEpoch,
      memberId: request.memberId,
      groupInstanceId: request.groupInstanceId,
      retentionTimeMs: request.retentionTimeMs,
      supportsMemberEpoch: apiVersion >= firstVersionWithGroupIdNotFound,
      topics: request.topics.map((topic, index) => existingOffsets(topic, topicImages[index])),
    })
    return commitResponse(
      request.topics,
      topicImages,
      (topic, partition) => committed.topics[topic]?.partitions[partition]?.errorCode,
    )
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
    })),
  }),
})
