/**
 * OffsetForLeaderEpoch v2–4: the leader returns the end offset of a leader epoch, which lets
 * consumers detect log truncation (KIP-320). An unknown epoch returns −1/−1.
 *
 * The replica id is ignored, because followers detect divergence through their fetches. In a topic
 * that is or was a mirror, the epochs of its source are valid too.
 */
import { mapInSteps } from '@trimaran/common'
import { apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { findMirroredEpochEnd } from '../mirror.lazy.ts'
import { partitionOf } from '../metadata/topics.ts'
import { handler } from '../dispatch/handler.ts'

type PartitionResponse = ResponseOf<
  typeof apis.offsetForLeaderEpoch
>['topics'][number]['partitions'][number]

export const offsetForLeaderEpoch = handler({
  api: apis.offsetForLeaderEpoch,
  versions: { min: 2, max: 4 },
  access: (request, { caller }) =>
    caller.isAllowed('clusterAction', 'cluster')
      ? errorCodes.NONE
      : authorizeEach(request, 'topics', 'topics', ({ topic }) =>
          caller.check('describe', 'topic', topic),
        ),
  *handle(request, context) {
    const image = context.image()
    const topics = []
    for (const { topic: name, partitions } of request.topics) {
      const topic = image.topicsByName.get(name)
      topics.push({
        topic: name,
        partitions: yield* mapInSteps(
          partitions,
          ({ partition, currentLeaderEpoch, leaderEpoch }): PartitionResponse => {
            if (topic === undefined || partitionOf(topic, partition) === undefined) {
              return failed(partition, errorCodes.UNKNOWN_TOPIC_OR_PARTITION)
            }
            const requested = { topicId: topic.id, partition, currentLeaderEpoch, leaderEpoch }
            const end = topic.mirror
              ? findMirroredEpochEnd(context.replicas, topic.mirror, requested)
              : context.replicas.reads.offsetForLeaderEpoch(requested)
            return { partition, ...end }
          },
        ),
      })
      yield
    }
    return { topics }
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition }) => failed(partition, errorCode)),
    })),
  }),
})

const failed = (partition: number, errorCode: number): PartitionResponse => ({
  partition,
  errorCode,
  leaderEpoch: -1,
  endOffset: -1,
})
