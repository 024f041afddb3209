/**
 * DeleteTopics v1–6: forwarded to the controller. The topic is removed from the metadata
 * immediately, and brokers delete the files afterwards.
 *
 * - v6 identifies topics by name or id (KIP-516). Both, neither, or a duplicate is INVALID_REQUEST.
 * - The response waits briefly until every live broker has applied the deletion.
 * - When `controller_mutation_rate` is exceeded, v5+ rejects topics, and older versions are only
 *   throttled (KIP-599).
 */
import { zeroUuid, mapInSteps } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { type Forwarded, splitByPartitionCount } from '../admin/forward.ts'
import { createPartForwarder } from '../admin/forward-change.ts'
import { findDuplicateKeys } from '../dispatch/duplicates.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'
import { schemasTopicProblem } from '../admin/schemas-topic.ts'

type Request = RequestOf<typeof apis.deleteTopics>
type TopicResponse = ResponseOf<typeof apis.deleteTopics>['responses'][number]
type Failure = Extract<Forwarded<'deleteTopics'>, { kind: 'failed' }>
interface RequestedTopic {
  readonly name: string | null
  readonly topicId: string
}

export const deleteTopics = handler({
  api: apis.deleteTopics,
  versions: { min: 1, max: 6 },
  access: (request, context) => {
    // As in Kafka, DELETE on the cluster allows the deletion of every topic.
    if (context.caller.isAllowed('delete', 'cluster')) return errorCodes.NONE
    return context.header.apiVersion >= 6
      ? authorizeEach(request, 'topics', 'responses', topic => authorizeDeletion(topic, context))
      : authorizeEach(request, 'topicNames', 'responses', name =>
          authorizeDeletion(byName(name), context),
        )
  },
  *handle(request, context: AdminContext) {
    const requested =
      context.header.apiVersion >= 6
        ? request.topics
        : yield* mapInSteps(request.topicNames, byName)
    const image = context.image()
    const duplicates = yield* findDuplicateKeys(requested, topic => resolvedId(topic, image))
    const responses: TopicResponse[] = []
    const validTopics: RequestedTopic[] = []
    const rejectedIds = new Set<string>()
    for (const topic of requested) {
      const id = resolvedId(topic, image)
      const invalid = duplicates.has(id) ? 'Duplicate topic name or id.' : validateTopic(topic)
      const name = topic.name ?? context.image().topicsById.get(id)?.name
      const problem = invalid ?? schemasTopicProblem(name, 'delete it', context)
      if (problem === null) validTopics.push(topic)
      else if (!rejectedIds.has(id)) {
        rejectedIds.add(id)
        // Before v5, the client sees only the generic text of the code.
        const errorCode =
          invalid === null ? errorCodes.POLICY_VIOLATION : errorCodes.INVALID_REQUEST
        responses.push(failed(topic, errorCode, problem))
      }
      yield
    }
    if (validTopics.length === 0) return { responses }
    const pending = remove(validTopics, request, context)
    return pending.then(removed => ({ responses: responses.concat(removed) }))
  },
  errorResponse: ({ topics, topicNames }, errorCode) => ({
    responses: [...topics, ...topicNames.map(byName)].map(topic => failed(topic, errorCode, null)),
  }),
})

const byName = (name: string): RequestedTopic => ({ name, topicId: zeroUuid })

/**
 * Returns NONE if the caller may delete the topic, or else an error. An unknown id is rejected
 * here, because the controller may know it and would delete the topic without authorization.
 */
function authorizeDeletion(
  requested: RequestedTopic,
  context: AdminContext,
): TopicResponse | number {
  const { caller } = context
  const problem = validateTopic(requested)
  if (problem !== null) return failed(requested, errorCodes.INVALID_REQUEST, problem)
  const { topicsById, topicsByName } = context.image()
  const name = requested.name ?? topicsById.get(requested.topicId)?.name
  if (name === undefined) return errorCodes.UNKNOWN_TOPIC_ID
  const errorCode = caller.check('describe', 'topic', name) || caller.check('delete', 'topic', name)
  if (errorCode === errorCodes.NONE) return errorCode
  const denied = (reported: RequestedTopic) =>
    failed(reported, errorCode, 'Topic authorization failed.')
  if (!caller.isAllowed('describe', 'topic', name)) return denied(requested)
  if (!topicsByName.has(name)) return errorCodes.UNKNOWN_TOPIC_OR_PARTITION
  return denied({ ...requested, name })
}

/** Returns the same key for a topic, whether the request has its name or its id. */
function resolvedId({ name, topicId }: RequestedTopic, image: Image): string {
  if (name === null) return topicId
  return image.topicsByName.get(name)?.id ?? `name ${name}`
}

function validateTopic({ name, topicId }: RequestedTopic): string | null {
  if (name !== null && topicId !== zeroUuid)
    return 'You may not specify both topic name and topic id.'
  return name === null && topicId === zeroUuid ? 'Neither topic name nor id were specified.' : null
}

async function remove(
  validTopics: readonly RequestedTopic[],
  { timeoutMs }: Request,
  context: AdminContext,
): Promise<TopicResponse[]> {
  const forwardPart = createPartForwarder(context, 'deleteTopics', timeoutMs)
  const responses: TopicResponse[] = []
  const client = context.quota?.mutatingClient(5) ?? null
  let failure: Failure | null = null
  for (const part of splitByPartitionCount(validTopics, topic =>
    partitionCountOf(topic, context),
  )) {
    const topics = part.map(({ name, topicId }) => ({
      name,
      topicId: name === null ? topicId : null,
    }))
    const forwarded: Forwarded<'deleteTopics'> = failure ?? (await forwardPart({ topics, client }))
    if (forwarded.kind === 'responded') {
      context.quota?.throttle(forwarded.response.throttleTimeMs)
      for (const { name, topicId, errorCode, errorMessage } of forwarded.response.topics)
        responses.push({ name, topicId, errorCode, errorMessage })
      continue
    }
    // The controller is not responding or the request has timed out, so fail the remaining parts.
    failure = forwarded
    const { errorCode, errorMessage } = forwarded
    for (const topic of part) responses.push(failed(topic, errorCode, errorMessage))
  }
  logChange(
    context,
    'topics deleted',
    successfulResults(responses).map(({ name, topicId }) => name ?? topicId ?? ''),
  )
  if (failure === null) await context.propagation.waitForAllBrokers()
  return responses
}

function partitionCountOf(topic: RequestedTopic, context: AdminContext): number {
  const { topicsById, topicsByName } = context.image()
  const topicImage = topic.name ? topicsByName.get(topic.name) : topicsById.get(topic.topicId)
  return topicImage?.partitions.length ?? 0
}

const failed = (
  { name, topicId }: RequestedTopic,
  errorCode: number,
  errorMessage: string | null,
): TopicResponse => ({
  name,
  topicId,
  errorCode,
  errorMessage,
})
