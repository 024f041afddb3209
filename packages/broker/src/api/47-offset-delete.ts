/**
 * OffsetDelete v0: deletes individual offsets of a group (KIP-496). A group with members must have
 * protocol type `consumer` (otherwise NON_EMPTY_GROUP), and no member may subscribe to the topic
 * (GROUP_SUBSCRIBED_TO_TOPIC). Unknown partitions get UNKNOWN_TOPIC_OR_PARTITION. Deleting a
 * missing offset succeeds.
 */
import { apis } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { deleteOffsets } from '../groups.lazy.ts'
import { handler } from '../dispatch/handler.ts'

export const offsetDelete = handler({
  api: apis.offsetDelete,
  versions: { min: 0, max: 0 },
  access: (request, { caller }) =>
    caller.check('delete', 'group', request.groupId) ||
    authorizeEach(request, 'topics', 'topics', ({ name, partitions }) => {
      const errorCode = caller.check('read', 'topic', name)
      return (
        errorCode && {
          name,
          partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode })),
        }
      )
    }),
  handle: (request, context) => deleteOffsets(request, context),
  errorResponse: (_request, errorCode) => ({ errorCode, topics: [] }),
})
