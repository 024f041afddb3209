/**
 * Describes the request and response layouts for `cluster.failNext`, which injects errors into the
 * next requests of a Kafka API.
 */
import { errorResponses } from '@trimaran/broker'
import type { Image } from '@trimaran/metadata'
import { apis, type Api } from '@trimaran/protocol'

/** Locates the topic lists of an API whose errors are per topic. */
interface TopicLists {
  /** The request field that lists topics. A null value means all topics. */
  readonly requestField: string
  /** The response field that lists topics. */
  readonly responseField: string
  /** The fields of a topic that list its partitions, if errors are per partition. */
  readonly partitionFields?: readonly [inRequest: string, inResponse: string]
  /**
   * Field overrides for the request that is forwarded to the broker with the non-failing topics.
   */
  readonly forwardedFields?: object
  /**
   * True if the request is forwarded even when all topics fail, because the response needs other
   * data from the broker.
   */
  readonly alwaysForwards?: boolean
}

/** An API that `failNext` can fail, and how to build its error response. */
export interface FailNextApi {
  readonly errorResponse: (request: never, errorCode: number, image: Image) => unknown
  /** Null if errors apply to the whole request. */
  readonly topics: TopicLists | null
}

const sameNames = { requestField: 'topics', responseField: 'topics' }
const perPartition = { ...sameNames, partitionFields: ['partitions', 'partitions'] } as const
/** Bypass fetch sessions, whose state would not reflect the omitted partitions. */
const withoutSession = { sessionId: 0, sessionEpoch: -1, maxWaitMs: 0 }

const topicListsByKey = new Map<number, TopicLists>([
  [
    apis.produce.key,
    {
      requestField: 'topicData',
      responseField: 'responses',
      partitionFields: ['partitionData', 'partitionResponses'],
    },
  ],
  [
    apis.fetch.key,
    { ...perPartition, responseField: 'responses', forwardedFields: withoutSession },
  ],
  [apis.listOffsets.key, perPartition],
  // Without brokers in the response, a client would have no node to retry on.
  [apis.metadata.key, { ...sameNames, alwaysForwards: true }],
  [apis.offsetCommit.key, perPartition],
  [apis.createTopics.key, sameNames],
  [apis.deleteRecords.key, perPartition],
  [apis.offsetForLeaderEpoch.key, perPartition],
  [apis.txnOffsetCommit.key, perPartition],
  [apis.createPartitions.key, { requestField: 'topics', responseField: 'results' }],
  [
    apis.describeProducers.key,
    { ...sameNames, partitionFields: ['partitionIndexes', 'partitions'] },
  ],
  [apis.describeTopicPartitions.key, sameNames],
])

/** Returns undefined for an API that brokers do not serve. */
export function failNextApiOf(api: Api): FailNextApi | undefined {
  const errorResponse = errorResponses.get(api.key)
  return errorResponse && { errorResponse, topics: topicListsByKey.get(api.key) ?? null }
}
