import { mapChunksInSteps, type Steps } from '@trimaran/common'
import type { DeleteOffsetsResponse } from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { partitionOf } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'

type Request = RequestOf<typeof apis.offsetDelete>
type Response = ResponseOf<typeof apis.offsetDelete>

/** Queues the deletion without yielding, so that its client's next commit cannot overtake it. */
export async function deleteOffsets(
  request: Request,
  context: HandlerContext,
): Promise<Steps<Response>> {
  const image = context.image()
  const topics = request.topics.map(({ name, partitions }) => {
    const topic = image.topicsByName.get(name)
    const indexes = partitions.map(each => each.partitionIndex)
    return { name, partitions: indexes.filter(index => partitionOf(topic, index) !== undefined) }
  })
  const deleted = await context.groups.deleteOffsets({ groupId: request.groupId, topics })
  return responseInSteps(request, image, deleted)
}

function* responseInSteps(
  request: Request,
  image: Image,
  deleted: DeleteOffsetsResponse,
): Steps<Response> {
  const { errorCode } = deleted
  if (errorCode !== errorCodes.NONE) return { errorCode, topics: [] }
  const topics = []
  for (const [index, { name, partitions }] of request.topics.entries()) {
    const topic = image.topicsByName.get(name)
    const results = deleted.topics[index]?.partitions.values()
    const responses = yield* mapChunksInSteps(partitions, chunk =>
      chunk.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode:
          partitionOf(topic, partitionIndex) === undefined
            ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
            : (results?.next().value?.errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR),
      })),
    )
    topics.push({ name, partitions: responses })
  }
  return { errorCode, topics }
}
