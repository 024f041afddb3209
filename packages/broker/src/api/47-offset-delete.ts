/**
 * OffsetDelete v0: deletes individual offsets of a group (KIP-496). A group with members must have
 * protocol type `consumer` (otherwise NON_EMPTY_GROUP), and no member may subscribe to the topic
 * (GROUP_SUBSCRIBED_TO_TOPIC). Unknown partitions get UNKNOWN_TOPIC_OR_PARTITION. Deleting a
 * missing offset succeeds.
 */
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { handler } from './handler.ts'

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
  handle: async (request, context) => {
    const image = context.image()
    const requested = request.topics.map(({ name, partitions }) => {
      const partitionCount = image.topicsByName.get(name)?.partitions.length ?? 0
      const partitionExists = (index: number) => index >= 0 && index < partitionCount
      return {
        name,
        indexes: partitions.map(each => each.partitionIndex),
        partitionExists,
      }
    })
    const deleted = await context.groups.deleteOffsets({
      groupId: request.groupId,
      topics: requested.map(({ name, indexes, partitionExists }) => ({
        name,
        partitions: indexes.filter(partitionExists),
      })),
    })
    const { errorCode } = deleted
    if (errorCode !== errorCodes.NONE) return failed(request, errorCode)
    return {
      errorCode,
      topics: requested.map(({ name, indexes, partitionExists }, index) => {
        const results = deleted.topics[index]?.partitions.values()
        return {
          name,
          partitions: indexes.map(partitionIndex => ({
            partitionIndex,
            errorCode: partitionExists(partitionIndex)
              ? (results?.next().value?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR)
              : errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
          })),
        }
      }),
    }
  },
  errorResponse: failed,
})

function failed(_request: unknown, errorCode: number): ResponseOf<typeof apis.offsetDelete> {
  return { errorCode, topics: [] }
}
