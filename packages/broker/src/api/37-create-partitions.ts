/**
 * CreatePartitions v0–3: increases a topic's partition count (KIP-195). Forwarded to the
 * controller.
 *
 * - A duplicate topic is INVALID_REQUEST. validateOnly changes nothing.
 * - The response waits briefly until every live broker has the new partitions.
 * - When `controller_mutation_rate` is exceeded, v3 rejects topics, and older versions are only
 *   throttled (KIP-599).
 */
import { groupInSteps } from '@trimaran/common'
import { apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { authorizeEach } from '../access/rules.ts'
import { forwardChange } from '../admin/forward-change.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'
import { successfulResults, logChange } from '../admin/audit-log.ts'
import { schemasTopicProblem } from '../admin/schemas-topic.ts'

type Request = RequestOf<typeof apis.createPartitions>
type TopicRequest = Request['topics'][number]
type TopicResponse = ResponseOf<typeof apis.createPartitions>['results'][number]

export const createPartitions = handler({
  api: apis.createPartitions,
  versions: { min: 0, max: 3 },
  access: (request, { caller }) =>
    authorizeEach(request, 'topics', 'results', ({ name }) => caller.check('alter', 'topic', name)),
  *handle(request, context: AdminContext) {
    const validTopics: TopicRequest[] = []
    const rejected: TopicResponse[] = []
    for (const [name, topics] of yield* groupInSteps(request.topics, topic => topic.name)) {
      const errorMessage =
        topics.length > 1
          ? 'Duplicate topic in request.'
          : schemasTopicProblem(name, 'add partitions', context)
      if (errorMessage === null) validTopics.push(...topics)
      else rejected.push({ name, errorCode: errorCodes.INVALID_REQUEST, errorMessage })
      yield
    }
    if (validTopics.length === 0) return { results: rejected }
    const pending = addPartitions(validTopics, request, context)
    return pending.then(results => ({ results: rejected.concat(results) }))
  },
  errorResponse: ({ topics }, errorCode) => ({
    results: topics.map(({ name }) => ({ name, errorCode, errorMessage: null })),
  }),
})

async function addPartitions(
  validTopics: readonly TopicRequest[],
  { timeoutMs, validateOnly }: Request,
  context: AdminContext,
): Promise<readonly TopicResponse[]> {
  const topics = validTopics.map(({ name, count, assignments }) => ({
    name,
    count,
    assignments: assignments?.map(({ brokerIds }) => brokerIds) ?? null,
  }))
  const forwarded = await forwardChange(
    context,
    'createPartitions',
    { validateOnly, topics, client: context.quota?.mutatingClient(3) ?? null },
    timeoutMs,
  )
  if (forwarded.kind === 'failed') {
    const { errorCode, errorMessage } = forwarded
    return validTopics.map(({ name }) => ({ name, errorCode, errorMessage }))
  }
  context.quota?.throttle(forwarded.response.throttleTimeMs)
  const results = forwarded.response.topics
  if (!validateOnly) {
    const succeeded = new Set(successfulResults(results).map(({ name }) => name))
    const expanded = topics.filter(({ name }) => succeeded.has(name))
    logChange(
      context,
      'partitions added',
      expanded.map(({ name, count }) => `${name} to ${count}`),
    )
    await context.propagation.waitForAllBrokers()
  }
  return results.map(({ name, errorCode, errorMessage }) => ({ name, errorCode, errorMessage }))
}
