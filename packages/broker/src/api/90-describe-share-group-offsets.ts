/**
 * DescribeShareGroupOffsets v0–1: returns the start offsets of share groups. v1 adds the lag: the
 * number of records below the high watermark that are neither acknowledged nor archived (KIP-1226).
 * The lag is −1 if the partition leader does not respond.
 *
 * A group, topic or partition without state returns offset −1 and no error. A request for all
 * topics returns those that the client may describe. For a duplicate group, the last topic list
 * wins.
 */
import { zeroUuid } from '@trimaran/common'
import type { DescribeShareOffsetsRequest } from '@trimaran/coordinator'
import { apis, errorCodes } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { mapInRounds } from '../dispatch/concurrent-items.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

const firstVersionWithLag = 1

export const describeShareGroupOffsets = handler({
  api: apis.describeShareGroupOffsets,
  versions: { min: 0, max: 1 },
  access: (request, { caller }) =>
    authorizeEach(request, 'groups', 'groups', ({ groupId }) =>
      caller.check('describe', 'group', groupId),
    ),
  *handle(request, context) {
    const distinct = new Map<string, DescribeShareOffsetsRequest>()
    for (const group of request.groups) {
      distinct.set(group.groupId, group)
      yield
    }
    const described = yield* mapInRounds(distinct.values(), group => describe(group, context))
    return described.then(groups => ({ groups }))
  },
  errorResponse: ({ groups }, errorCode) => ({
    groups: groups.map(({ groupId }) => ({ groupId, topics: [], errorCode, errorMessage: null })),
  }),
})

async function describe(
  { groupId, topics: requestedTopics }: DescribeShareOffsetsRequest,
  context: HandlerContext,
) {
  const { caller, header, shareGroups, shareState } = context
  const { allowed = [], denied = [] } = Object.groupBy(requestedTopics ?? [], ({ topicName }) =>
    caller.check('describe', 'topic', topicName) === errorCodes.NONE ? 'allowed' : 'denied',
  )
  const described = await shareGroups.describeOffsets({
    groupId,
    topics: requestedTopics && allowed,
  })
  if (described.errorCode !== errorCodes.NONE) return { ...described, groupId, topics: [] }
  const visible = described.topics.filter(({ topicName }) =>
    caller.isAllowed('describe', 'topic', topicName),
  )
  const initializedPartitions = visible.flatMap(({ topicId, partitions }) =>
    partitions
      .filter(({ startOffset }) => startOffset >= 0 && header.apiVersion >= firstVersionWithLag)
      .map(offset => ({
        topicId,
        partition: offset.partitionIndex,
        checkpoint: offset.checkpoint,
        offset,
      })),
  )
  const logEnds = await shareState.fetchLogEnds(initializedPartitions)
  const lagLookups = initializedPartitions.map(async ({ topicId, partition, offset }, index) => {
    const { offset: end = -1, truncation } = logEnds[index] ?? {}
    // After a log truncation, the stored state is rewound only when a member fetches. The group may
    // have no members, so compute the rewound state here.
    const { errorCode, startOffset, deliveryCompleteCount } = truncation
      ? await shareState.persister.preview({ groupId, topicId, partition }, truncation)
      : offset
    if (end < 0 || errorCode !== errorCodes.NONE) return [offset, null] as const
    // An administrator may have set the start offset beyond the end of the log.
    const lag = Math.max(0, end - startOffset - deliveryCompleteCount)
    return [offset, { startOffset, lag }] as const
  })
  const positions = new Map<object, { startOffset: number; lag: number } | null>(
    await Promise.all(lagLookups),
  )
  const topics = visible.map(topic => ({
    ...topic,
    partitions: topic.partitions.map(offset => ({ ...offset, lag: -1, ...positions.get(offset) })),
  }))
  const deniedTopics = denied.map(({ topicName, partitions }) => ({
    topicName,
    topicId: zeroUuid,
    partitions: partitions.map(partitionIndex => ({
      partitionIndex,
      startOffset: -1,
      leaderEpoch: 0,
      lag: -1,
      errorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
      errorMessage: null,
    })),
  }))
  return { ...described, groupId, topics: [...topics, ...deniedTopics] }
}
