/**
 * DescribeProducers v0: returns a partition's active producers and the start offsets of their open
 * transactions. Any replica can respond. Duplicate partitions are returned once, since each may
 * have tens of thousands of producers.
 */
import { mapInSteps } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { authorizeEachTopic } from '../access/rules.ts'
import { partitionOf, topicNameError } from '../metadata/topics.ts'
import { partitionsByTopic } from '../dispatch/duplicates.ts'
import { handler } from '../dispatch/handler.ts'

export const describeProducers = handler({
  api: apis.describeProducers,
  versions: { min: 0, max: 0 },
  access: (request, context) => authorizeEachTopic('read', request, context),
  *handle(request, context) {
    const requested = yield* partitionsByTopic(
      request.topics.map(({ name, partitionIndexes }) => [name, partitionIndexes]),
    )
    const image = context.image()
    const topics = []
    for (const [name, partitions] of requested) {
      const topic = image.topicsByName.get(name)
      const errorMessage = topic === undefined ? topicNameError(name) : null
      const missingPartitionError =
        errorMessage === null
          ? errorCodes.UNKNOWN_TOPIC_OR_PARTITION
          : errorCodes.INVALID_TOPIC_EXCEPTION
      topics.push({
        name,
        partitions: yield* mapInSteps(partitions, partitionIndex => {
          const exists = topic !== undefined && partitionOf(topic, partitionIndex) !== undefined
          const { errorCode, producers } = exists
            ? context.replicas.reads.producers(topic.id, partitionIndex)
            : { errorCode: missingPartitionError, producers: [] }
          const activeProducers = Array.from(producers, producer => ({
            producerId: producer.producerId,
            producerEpoch: producer.producerEpoch,
            lastSequence: producer.batches.at(-1)?.lastSequence ?? -1,
            lastTimestamp: producer.lastTimestampMs,
            coordinatorEpoch: producer.coordinatorEpoch,
            currentTxnStartOffset: producer.currentTransactionFirstOffset,
          }))
          return { partitionIndex, errorCode, errorMessage, activeProducers }
        }),
      })
      yield
    }
    return { topics }
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map(partitionIndex => ({
        partitionIndex,
        errorCode,
        errorMessage: null,
        activeProducers: [],
      })),
    })),
  }),
})
