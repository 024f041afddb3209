/**
 * ListPartitionReassignments v0: partitions with replicas that are being added or removed (KIP-455), from this broker's
 * metadata. `kafka-topics --describe` asks for it.
 *
 * - Null topics: all. A partition that is not being moved, or does not exist, is not listed.
 * - A replica of an earlier target that is to leave again is listed with those that leave.
 */
import type { TopicImage } from '@trimaran/metadata'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { needsCluster } from '../access/rules.ts'
import { partitionsByTopic } from './duplicates.ts'
import { handler, type AdminContext } from './handler.ts'

type TopicResponse = ResponseOf<typeof apis.listPartitionReassignments>['topics'][number]

export const listPartitionReassignments = handler({
  api: apis.listPartitionReassignments,
  versions: { min: 0, max: 0 },
  access: needsCluster('describe'),
  handle: (request, context: AdminContext) => {
    const image = context.image()
    const topics: TopicResponse[] = []
    if (request.topics === null) {
      for (const topic of image.topicsByName.values()) push(topics, topic, () => true)
    } else {
      const asked = partitionsByTopic(
        request.topics.map(({ name, partitionIndexes }) => [name, partitionIndexes]),
      )
      for (const [name, partitions] of asked)
        push(topics, image.topicsByName.get(name), p => partitions.has(p))
    }
    return { errorCode: errorCodes.NONE, errorMessage: null, topics }
  },
  errorResponse: (_request, errorCode) => ({
    errorCode,
    errorMessage: null,
    topics: [],
  }),
})

function push(
  topics: TopicResponse[],
  topic: TopicImage | undefined,
  isAsked: (partition: number) => boolean,
): void {
  if (topic === undefined) return
  const partitions = topic.partitions
    .filter(p => isAsked(p.partition) && p.addingReplicas.length + p.removingReplicas.length > 0)
    .map(({ partition, replicas, addingReplicas, removingReplicas }) => ({
      partitionIndex: partition,
      replicas,
      addingReplicas: addingReplicas.filter(id => !removingReplicas.includes(id)),
      removingReplicas,
    }))
  if (partitions.length > 0) topics.push({ name: topic.name, partitions })
}
