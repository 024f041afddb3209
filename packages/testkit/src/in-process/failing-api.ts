import { errorResponses } from '@trimaran/broker'
import type { Image } from '@trimaran/metadata'
import { apis, type Api } from '@trimaran/protocol'

/** Says where an api lists its topics, if its errors are per topic. */
interface TopicLists {
  /** The field of the request that lists topics. If its value is null, all topics are meant. */
  readonly asked: string
  /** The field of the response that lists topics. */
  readonly answered: string
  /** These fields replace the client's in the request for the topics that do not fail. */
  readonly restFields?: object
  /** This is true if the response needs data of the broker even when all topics fail. */
  readonly needsRest?: boolean
}

export interface FailingApi {
  readonly api: Api
  readonly errorResponse: (request: never, errorCode: number, image: Image) => unknown
  /** The lists are null if an error concerns the whole request. */
  readonly topics: TopicLists | null
}

const sameNames = { asked: 'topics', answered: 'topics' }
/** A fetch session would not know that the partitions that fail were left out. */
const withoutSession = { sessionId: 0, sessionEpoch: -1, maxWaitMs: 0 }

const topicListsByKey = new Map<number, TopicLists>([
  [apis.produce.key, { asked: 'topicData', answered: 'responses' }],
  [apis.fetch.key, { asked: 'topics', answered: 'responses', restFields: withoutSession }],
  [apis.listOffsets.key, sameNames],
  // Without brokers in the response, a client would have no node left to ask.
  [apis.metadata.key, { ...sameNames, needsRest: true }],
  [apis.offsetCommit.key, sameNames],
  [apis.createTopics.key, sameNames],
  [apis.deleteRecords.key, sameNames],
  [apis.offsetForLeaderEpoch.key, sameNames],
  [apis.txnOffsetCommit.key, sameNames],
  [apis.createPartitions.key, { asked: 'topics', answered: 'results' }],
  [apis.describeProducers.key, sameNames],
  [apis.describeTopicPartitions.key, sameNames],
])

/** Returns undefined for an api that brokers do not serve. */
export function failingApi(api: Api): FailingApi | undefined {
  const errorResponse = errorResponses.get(api.key)
  return errorResponse && { api, errorResponse, topics: topicListsByKey.get(api.key) ?? null }
}
