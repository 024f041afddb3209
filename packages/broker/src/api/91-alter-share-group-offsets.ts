/**
 * AlterShareGroupOffsets v0: resets the start offsets of an empty share group and discards its
 * delivery state for those partitions. A missing group is created. Offset −1 reapplies
 * `share.auto.offset.reset`.
 *
 * If a share coordinator does not respond, all partitions of the topic report the error, although
 * some may have been reset.
 */
import { zeroUuid } from '@trimaran/common'
import type { AlterShareOffsetsRequest } from '@trimaran/coordinator'
import { apis, errorCodes } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

export const alterShareGroupOffsets = handler({
  api: apis.alterShareGroupOffsets,
  versions: { min: 0, max: 0 },
  access: (request, { caller }) =>
    caller.check('read', 'group', request.groupId) ||
    authorizeEach(request, 'topics', 'responses', ({ topicName, partitions }) => {
      const errorCode = caller.check('read', 'topic', topicName)
      const denied = partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode,
        errorMessage: null,
      }))
      return errorCode === errorCodes.NONE
        ? errorCode
        : { topicName, topicId: zeroUuid, partitions: denied }
    }),
  handle: async (request, context) => {
    const response = await context.shareGroups.alterOffsets(await withCheckpoints(request, context))
    const altered = response.responses.filter(
      ({ partitions }) => successfulResults(partitions).length > 0,
    )
    logChange(
      context,
      'share offsets altered',
      altered.map(({ topicName }) => `${request.groupId} ${topicName}`),
    )
    return response
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, responses: [] }),
})

/**
 * Adds each partition's log checkpoint (its high watermark and recent leader epochs) to the
 * request. A leader uses it to detect a log truncation between this reset and the group's next
 * fetch.
 */
export async function withCheckpoints(
  { groupId, topics }: AlterShareOffsetsRequest,
  context: HandlerContext,
): Promise<AlterShareOffsetsRequest> {
  const { topicsByName } = context.image()
  const logEnds = await context.shareState.fetchLogEnds(
    topics.flatMap(({ topicName, partitions }) => {
      const topicId = topicsByName.get(topicName)?.id ?? zeroUuid
      return partitions.map(each => ({ topicId, partition: each.partitionIndex, checkpoint: null }))
    }),
  )
  let index = 0
  return {
    groupId,
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(each => ({
        ...each,
        checkpoint: logEnds[index++]?.checkpoint ?? null,
      })),
    })),
  }
}
