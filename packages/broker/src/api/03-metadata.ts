/**
 * Metadata v0–13: returns the live brokers and partition leaders from this broker's metadata image.
 *
 * - In v0, an empty array requests all topics. From v1, null requests all and an empty array none.
 * - v0–3 always allow automatic topic creation, and v4+ have a flag. `auto.create.topics.enable`
 *   must also be on. From v9, a topic being created gets UNKNOWN_TOPIC_OR_PARTITION immediately, as
 *   with KRaft. Older clients such as kafkajs do not retry that error, so their response waits
 *   briefly for the topic and then falls back to LEADER_NOT_AVAILABLE.
 * - v0 omits offline brokers from the replicas and ISR (REPLICA_NOT_AVAILABLE). v5+ lists them as
 *   offline.
 * - A live leader without the client's listener is LISTENER_NOT_FOUND from v6, and
 *   LEADER_NOT_AVAILABLE before.
 * - On request, v8–10 return the authorized operations for the cluster, and v8+ for topics
 *   (KIP-430). v10+ returns topic ids, and v12+ can query by id (KIP-516).
 * - Endpoints belong to the connection's listener. Fenced brokers are omitted, except as described
 *   in `recently-fenced.ts`. The controller id is that of a live broker, which forwards the admin
 *   requests that clients send to it.
 * - Duplicate topics are returned once.
 * - A topic requires DESCRIBE. Otherwise it is omitted from the full list, and denied by name
 *   whether or not it exists. Automatic creation requires CREATE on the cluster or the topic.
 * - The full list may mark the schema registry's topic as internal: see `schemas-topic.ts`.
 *
 * REBOOTSTRAP_REQUIRED (v13, KIP-1102) is never returned, because a node cannot detect that clients
 * should rebootstrap.
 */
import { filterInSteps, mapInSteps, type Steps, zeroUuid } from '@trimaran/common'
import { type TopicImage, clusterMetadataTopic, internalTopics } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { checkedByHandler } from '../access/rules.ts'
import { authorizedOperations, operationsNotRequested } from '../access/caller.ts'
import { failedTopic, PartitionViews, type PartitionView } from '../metadata/partition-views.ts'
import { needsRecentlyFenced } from '../metadata/recently-fenced.ts'
import { creationsInFlightMax } from '../admin/auto-create.ts'
import { brokerEndpoint, clusterView, topicNameError } from '../metadata/topics.ts'
import { buildChangeOrigin } from '../admin/forward-change.ts'
import { type HandlerContext, withFixedImage } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { isListedAsInternal, protectedSchemasTopics } from '../admin/schemas-topic.ts'

type Request = RequestOf<typeof apis.metadata>
type Response = ResponseOf<typeof apis.metadata>
type TopicResponse = Response['topics'][number]
/** For each topic being auto-created, the error to return if it is still unknown. */
type CreationErrors = ReadonlyMap<string, number>

const noErrors: CreationErrors = new Map()
/**
 * Requests up to this version wait for an automatically created topic. Later versions do not,
 * because applications with newer clients use Metadata to test whether a topic exists, and expect
 * an error if it did not exist before the request.
 */
const lastVersionThatWaits = 8

export const metadata = handler({
  api: apis.metadata,
  versions: { min: 0, max: 13 },
  access: checkedByHandler,
  *handle(request, context) {
    const names = yield* namesToCreate(request, context)
    // The others would be rejected, and a promise for each would stall the event loop.
    const creations = names
      .slice(0, creationsInFlightMax)
      .map(
        async name =>
          [
            name,
            await context.topicCreator.create(
              name,
              buildChangeOrigin(context, true),
              context.quota?.mutatingClient(0),
            ),
          ] as const,
      )
    if (names.length === 0 || context.header.apiVersion > lastVersionThatWaits)
      return yield* buildResponse(request, noErrors, withFixedImage(context))
    return Promise.all(creations).then(function* (results) {
      const errors = new Map(results)
      for (const name of names.slice(creationsInFlightMax)) {
        errors.set(name, errorCodes.LEADER_NOT_AVAILABLE)
        yield
      }
      return yield* buildResponse(request, errors, withFixedImage(context))
    })
  },
  errorResponse: ({ topics }, errorCode, image) => ({
    brokers: [],
    topics: (topics ?? []).map(({ name: rawName, topicId }) => {
      const name = requestedName(rawName, topicId)
      const topic = name === null ? image.topicsById.get(topicId) : image.topicsByName.get(name)
      return failedTopic(errorCode, name ?? topic?.name ?? null, topic?.id ?? topicId)
    }),
  }),
})

const mayCreate = (request: Request, { config }: HandlerContext): boolean =>
  config.autoCreateTopicsEnable && request.allowAutoTopicCreation

function* namesToCreate(request: Request, context: HandlerContext): Steps<string[]> {
  if (request.topics === null || !mayCreate(request, context)) return []
  const { topicsByName } = context.image()
  const names = new Set<string>()
  for (const { name, topicId } of request.topics) {
    yield
    if (name === null || topicsByName.has(name) || isUnsupportedIdLookup(name, topicId, context))
      continue
    if (topicNameError(name) === null && name !== clusterMetadataTopic) names.add(name)
  }
  const { caller } = context
  return yield* filterInSteps(
    names,
    name =>
      caller.isAllowed('describe', 'topic', name) &&
      (caller.isAllowed('create', 'cluster') || caller.isAllowed('create', 'topic', name)),
  )
}

/**
 * Returns null for a topic requested by id. The Java admin client sends an empty name with the id.
 */
const requestedName = (name: string | null, topicId: string): string | null =>
  name === '' && topicId !== zeroUuid ? null : name

/** Querying by id is supported from v12, although the field was added in v10. */
const isUnsupportedIdLookup = (
  name: string | null,
  topicId: string,
  { header }: HandlerContext,
): boolean => header.apiVersion < 12 && (name === null || topicId !== zeroUuid)

function* buildResponse(
  request: Request,
  errors: CreationErrors,
  context: HandlerContext,
): Steps<Response> {
  const { brokers, controllerId } = clusterView(context)
  const fencedIds = needsRecentlyFenced(request, context) ? context.recentlyFenced.ids() : []
  const fenced = fencedIds.flatMap(
    id => brokerEndpoint(context.image(), id, context.connection.listenerName) ?? [],
  )
  const withClusterOperations = request.includeClusterAuthorizedOperations
  return {
    brokers: [...brokers, ...fenced].sort((a, b) => a.nodeId - b.nodeId),
    clusterId: context.clusterId,
    controllerId,
    topics: yield* topicResponses(request, errors, context),
    clusterAuthorizedOperations: withClusterOperations
      ? authorizedOperations(context.caller, 'cluster')
      : operationsNotRequested,
    errorCode: errorCodes.NONE,
  }
}

function* topicResponses(
  request: Request,
  errors: CreationErrors,
  context: HandlerContext,
): Steps<TopicResponse[]> {
  const image = context.image()
  const { caller } = context
  const topicOperations = ({ name }: TopicImage): number =>
    request.includeTopicAuthorizedOperations
      ? authorizedOperations(caller, 'topic', name)
      : operationsNotRequested
  const views = new PartitionViews(image, context.connection.listenerName)
  const describe = (topic: TopicImage): Steps<TopicResponse> =>
    describeTopic(topic, views, topicOperations(topic), context.header.apiVersion)
  const { topics } = request
  const responses: TopicResponse[] = []
  if (topics === null || (context.header.apiVersion === 0 && topics.length === 0)) {
    const schemasTopics = protectedSchemasTopics(context)
    for (const topic of image.topicsByName.values()) {
      yield
      if (!caller.isAllowed('describe', 'topic', topic.name)) continue
      const described = yield* describe(topic)
      const isMarked = schemasTopics.has(topic.name) && isListedAsInternal(topic.name, context)
      responses.push(isMarked ? { ...described, isInternal: true } : described)
    }
    return responses
  }
  const seen = new Set<string>()
  for (const { name: rawName, topicId } of topics) {
    yield
    const name = requestedName(rawName, topicId)
    const requested = name ?? topicId
    if (seen.has(requested)) continue
    seen.add(requested)
    if (isUnsupportedIdLookup(name, topicId, context)) {
      responses.push(failedTopic(errorCodes.INVALID_REQUEST, name ?? '', topicId))
      continue
    }
    const topic = name === null ? image.topicsById.get(topicId) : image.topicsByName.get(name)
    const nameToAuthorize = name ?? topic?.name
    const denial =
      nameToAuthorize === undefined
        ? errorCodes.NONE
        : caller.check('describe', 'topic', nameToAuthorize)
    if (denial !== errorCodes.NONE)
      responses.push(failedTopic(denial, name, name === null ? topicId : zeroUuid))
    else if (topic !== undefined) responses.push(yield* describe(topic))
    else if (name === null) responses.push(failedTopic(errorCodes.UNKNOWN_TOPIC_ID, null, topicId))
    else
      responses.push(
        failedTopic(errors.get(name) ?? missingTopicError(name, request, context), name, zeroUuid),
      )
  }
  return responses
}

function missingTopicError(name: string, request: Request, context: HandlerContext): number {
  const { caller } = context
  if (mayCreate(request, context) && !caller.isAllowed('create', 'cluster')) {
    const denial = caller.check('create', 'topic', name)
    if (denial !== errorCodes.NONE) return denial
  }
  const isReserved = name === clusterMetadataTopic && mayCreate(request, context)
  return isReserved || topicNameError(name) !== null
    ? errorCodes.INVALID_TOPIC_EXCEPTION
    : errorCodes.UNKNOWN_TOPIC_OR_PARTITION
}

function* describeTopic(
  topic: TopicImage,
  views: PartitionViews,
  operations: number,
  apiVersion: number,
): Steps<TopicResponse> {
  return {
    errorCode: errorCodes.NONE,
    name: topic.name,
    topicId: topic.id,
    isInternal: internalTopics.has(topic.name),
    partitions: yield* mapInSteps(topic.partitions, partition => {
      const view = views.describe(topic.id, partition)
      return apiVersion === 0 ? withoutOffline(view) : view
    }),
    topicAuthorizedOperations: operations,
  }
}

/** Omits offline replicas, because v0 clients assume that every listed broker is alive. */
function withoutOffline(response: PartitionView): PartitionView {
  const offline = new Set(response.offlineReplicas)
  if (offline.size === 0) return response
  const online = (id: number): boolean => !offline.has(id)
  return {
    ...response,
    errorCode:
      response.errorCode === errorCodes.NONE
        ? errorCodes.REPLICA_NOT_AVAILABLE
        : response.errorCode,
    replicaNodes: response.replicaNodes.filter(online),
    isrNodes: response.isrNodes.filter(online),
  }
}
