/**
 * CreateTopics v2–7: any broker forwards the request to the controller (KIP-590).
 *
 * - A partition count or replication factor of −1 selects the cluster default (KIP-464).
 *   validateOnly creates nothing.
 * - A duplicate name is INVALID_REQUEST, and the other topics are still created. The cluster
 *   metadata topic cannot be created.
 * - v5+ returns the topic configs (KIP-525) if the caller has DESCRIBE_CONFIGS, and v7+ the topic
 *   id (KIP-516). Only the first 10,000 topics get their configs.
 * - The response waits briefly until every live broker has the topics, including existing ones.
 * - When `controller_mutation_rate` is exceeded, v6+ rejects topics, and older versions are only
 *   throttled (KIP-599).
 */
import {
  configSources,
  type ControllerRequests,
  describeTopicConfigs,
  clusterMetadataTopic,
  minIsrKey,
} from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { type Forwarded, splitByPartitionCount } from '../admin/forward.ts'
import { asInternalTopic } from '../admin/internal-topic-request.ts'
import { createPartForwarder } from '../admin/forward-change.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { logChange } from '../admin/audit-log.ts'

type Request = RequestOf<typeof apis.createTopics>
type TopicRequest = Request['topics'][number]
type Failure = Extract<Forwarded<'createTopics'>, { kind: 'failed' }>
type ControllerResponse = Extract<Forwarded<'createTopics'>, { kind: 'responded' }>
type TopicResponse = ResponseOf<typeof apis.createTopics>['topics'][number]

/**
 * A topic's configs are about 60 times the size of its request. Kafka creates at most this many
 * topics per request, so no client expects the configs of more.
 */
const describedTopicsMax = 10_000

export const createTopics = handler({
  api: apis.createTopics,
  versions: { min: 2, max: 7 },
  access: (request, { caller }) =>
    caller.isAllowed('create', 'cluster')
      ? errorCodes.NONE
      : authorizeEach(request, 'topics', 'topics', ({ name }) => {
          const errorCode = caller.check('create', 'topic', name)
          return errorCode && failed(name, errorCode, 'Authorization failed.')
        }),
  *handle(request, context: AdminContext) {
    const duplicates = yield* findDuplicateKeys(request.topics, topic => topic.name)
    const responses = new Map<string, TopicResponse>()
    const validTopics: TopicRequest[] = []
    for (const topic of request.topics) {
      if (duplicates.has(topic.name)) {
        responses.set(
          topic.name,
          failed(topic.name, errorCodes.INVALID_REQUEST, 'Duplicate topic name.'),
        )
      } else if (topic.name === clusterMetadataTopic) {
        const message = `Creation of internal topic ${clusterMetadataTopic} is prohibited.`
        responses.set(topic.name, failed(topic.name, errorCodes.INVALID_REQUEST, message))
      } else validTopics.push(topic)
      yield
    }
    const respond = () => ({ topics: [...responses.values()] })
    if (validTopics.length === 0) return respond()
    return create(validTopics, request, responses, context).then(respond)
  },
  errorResponse: ({ topics }, errorCode) => ({
    topics: topics.map(({ name }) => failed(name, errorCode, null)),
  }),
})

async function create(
  validTopics: readonly TopicRequest[],
  request: Request,
  responses: Map<string, TopicResponse>,
  context: AdminContext,
): Promise<void> {
  const forwardPart = createPartForwarder(context, 'createTopics', request.timeoutMs)
  const created: string[] = []
  let failure: Failure | null = null
  // Topics of one request are created independently of each other, as in Kafka.
  for (const part of splitByPartitionCount(validTopics, partitionCountOf)) {
    const forwarded: Forwarded<'createTopics'> =
      failure ?? (await forwardPart(toControllerRequest(part, request, context)))
    if (forwarded.kind === 'responded') {
      context.quota?.throttle(forwarded.response.throttleTimeMs)
      collectResults(forwarded.response.topics, part, created, responses, context)
      continue
    }
    // The controller is not responding or the request has timed out, so fail the remaining parts.
    failure = forwarded
    const { errorCode, errorMessage } = forwarded
    for (const { name } of part) responses.set(name, failed(name, errorCode, errorMessage))
  }
  if (request.validateOnly) return
  logChange(context, 'topics created', created)
  if (failure === null) await context.propagation.waitForAllBrokers()
}

/**
 * The size of a topic, for splitting a large request. `numPartitions` −1 selects the cluster
 * default, which is assumed to be small.
 */
const partitionCountOf = (topic: TopicRequest): number =>
  Math.max(topic.numPartitions, topic.assignments.length)

function toControllerRequest(
  part: readonly TopicRequest[],
  { validateOnly }: Request,
  context: AdminContext,
): ControllerRequests['createTopics']['request'] {
  const requested = part.map(topic => ({
    name: topic.name,
    partitionCount: topic.numPartitions,
    replicationFactor: topic.replicationFactor,
    assignments: topic.assignments.map(({ partitionIndex, brokerIds }) => ({
      partition: partitionIndex,
      brokerIds,
    })),
    configs: topic.configs,
  }))
  const { schemasTopic, properties } = context.config
  const topics = requested.map(topic => {
    const leavesReplicationOpen =
      topic.replicationFactor === -1 &&
      topic.assignments.length === 0 &&
      !topic.configs.some(({ name }) => name === minIsrKey)
    return topic.name === schemasTopic && leavesReplicationOpen
      ? asInternalTopic(topic, context.image(), properties)
      : topic
  })
  const client = context.quota?.mutatingClient(6) ?? null
  return { validateOnly, topics, client }
}

function collectResults(
  topics: ControllerResponse['response']['topics'],
  part: readonly TopicRequest[],
  created: string[],
  responses: Map<string, TopicResponse>,
  context: AdminContext,
): void {
  const configsByName = new Map(part.map(topic => [topic.name, topic.configs]))
  const defaultsFor = (factor: number) =>
    describeTopicConfigs(context.image(), context.config.properties, '', context.nodeId, factor)
  for (const topic of topics) {
    if (topic.errorCode !== errorCodes.NONE) {
      responses.set(topic.name, failed(topic.name, topic.errorCode, topic.errorMessage))
      continue
    }
    created.push(topic.name)
    const success = { ...failed(topic.name, errorCodes.NONE, null), topicId: topic.topicId }
    if (!context.caller.isAllowed('describeConfigs', 'topic', topic.name)) {
      responses.set(topic.name, {
        ...success,
        topicConfigErrorCode: errorCodes.TOPIC_AUTHORIZATION_FAILED,
      })
      continue
    }
    if (created.length > describedTopicsMax) {
      responses.set(topic.name, { ...success, topicConfigErrorCode: errorCodes.POLICY_VIOLATION })
      continue
    }
    responses.set(topic.name, {
      ...success,
      numPartitions: topic.partitionCount,
      replicationFactor: topic.replicationFactor,
      configs: newTopicConfigs(
        configsByName.get(topic.name) ?? [],
        defaultsFor(topic.replicationFactor),
      ),
    })
  }
}

const failed = (name: string, errorCode: number, errorMessage: string | null): TopicResponse => ({
  name,
  errorCode,
  errorMessage,
  configs: [],
})

/**
 * Computes the configs from the request, because this node's metadata may not have the topic yet.
 */
function newTopicConfigs(
  overrides: TopicRequest['configs'],
  defaults: ReturnType<typeof describeTopicConfigs>,
): NonNullable<TopicResponse['configs']> {
  const overridesByName = new Map(overrides.map(({ name, value }) => [name, value]))
  return defaults.map(({ name, value, readOnly, source, isSensitive }) => {
    const override = overridesByName.get(name) ?? null
    return {
      name,
      value: override ?? value,
      readOnly,
      configSource: override === null ? source : configSources.DYNAMIC_TOPIC_CONFIG,
      isSensitive,
    }
  })
}
