/**
 * ListPartitionReassignments v0: lists ongoing reassignments (KIP-455) from this broker's metadata.
 * `kafka-topics --describe` uses it.
 *
 * - Null topics means all topics. Unknown partitions and those without a reassignment are omitted.
 * - A replica added by a superseded reassignment and no longer in the target is listed as removing.
 */
import type { TopicImage } from '@trimaran/metadata'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { requireClusterAccess } from '../access/rules.ts'
import { partitionsByTopic } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

type TopicResponse = ResponseOf<typeof apis.listPartitionReassignments>['topics'][number]

export const listPartitionReassignments = handler({
  api: apis.listPartitionReassignments,
  versions: { min: 0, max: 0 },
  access: requireClusterAccess('describe'),
  *handle(request, context: AdminContext) {
    const image = context.image()
    const topics: TopicResponse[] = []
    if (request.topics === null) {
      for (const topic of image.topicsByName.values()) {
        addReassignments(topics, topic, () => true)
        yield
      }
    } else {
      const requested = yield* partitionsByTopic(
        request.topics.map(({ name, partitionIndexes }) => [name, partitionIndexes]),
      )
      for (const [name, partitions] of requested) {
        addReassignments(topics, image.topicsByName.get(name), p => partitions.has(p))
        yield
      }
    }
    return { errorCode: errorCodes.NONE, errorMessage: null, topics }
  },
  errorResponse: (_request, errorCode) => ({
    errorCode,
    errorMessage: null,
    topics: [],
  }),
})

function addReassignments(
  topics: TopicResponse[],
  topic: TopicImage | undefined,
  isRequested: (partition: number) => boolean,
): void {
  if (topic === undefined) return
  const partitions = topic.partitions
    .filter(
      p => isRequested(p.partition) && p.addingReplicas.length + p.removingReplicas.length > 0,
    )
    .map(({ partition, replicas, addingReplicas, removingReplicas }) => ({
      partitionIndex: partition,
      replicas,
      addingReplicas: addingReplicas.filter(id => !removingReplicas.includes(id)),
      removingReplicas,
    }))
  if (partitions.length > 0) topics.push({ name: topic.name, partitions })
}
