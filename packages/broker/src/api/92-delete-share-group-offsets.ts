/**
 * DeleteShareGroupOffsets v0: deletes an empty share group's state for some topics. An unknown
 * topic, or one for which the group has no state, is UNKNOWN_TOPIC_OR_PARTITION.
 */
import { zeroUuid } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'
import { handler } from '../dispatch/handler.ts'

export const deleteShareGroupOffsets = handler({
  api: apis.deleteShareGroupOffsets,
  versions: { min: 0, max: 0 },
  access: (request, { caller }) =>
    caller.check('delete', 'group', request.groupId) ||
    authorizeEach(request, 'topics', 'responses', ({ topicName }) => {
      const errorCode = caller.check('read', 'topic', topicName)
      return errorCode && { topicName, topicId: zeroUuid, errorCode, errorMessage: null }
    }),
  handle: async (request, context) => {
    const response = await context.shareGroups.deleteOffsets(request)
    const deleted = successfulResults(response.responses)
    logChange(
      context,
      'share offsets deleted',
      deleted.map(({ topicName }) => `${request.groupId} ${topicName}`),
    )
    return response
  },
  errorResponse: (_request, errorCode) => ({ errorCode, errorMessage: null, responses: [] }),
})
