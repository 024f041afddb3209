/** Creates the changelog and repartition topics of streams groups, on behalf of their members. */
import { waitAtMost } from '@trimaran/common'
import { type StreamsHeartbeatResponse, streamsStatusCodes } from '@trimaran/coordinator'
import { resolveGroupSettings } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import { logChange } from '../admin/audit-log.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { createPartForwarder } from '../admin/forward-change.ts'
import { creationsInFlightMax } from '../admin/auto-create.ts'
import { splitByPartitionCount } from '../admin/forward.ts'
import { metadataWaitMs } from '../metadata/image-waiters.ts'
import { reportNotReady } from './not-ready.ts'
import { listNames } from './topology-topics.ts'

type Topics = StreamsHeartbeatResponse['missingTopics']

/** A group's running or recently failed attempt. Resolves with the failures, or null. */
type Attempt = Promise<string | null>

const failuresShownMax = 3

/** A failed attempt is repeated after this long. Until then, every member receives its error. */
const retryAfterMs = 2000

/** For each broker, the attempts by group. */
const attemptsByBroker = new WeakMap<object, Map<string, Attempt>>()

/** Adds to the response's status why the topics cannot be created, if that is known. */
export async function createInternalTopics(
  context: HandlerContext,
  groupId: string,
  response: StreamsHeartbeatResponse,
): Promise<StreamsHeartbeatResponse> {
  const topics = response.missingTopics
  const problem = authorizationProblem(context, topics) ?? (await create(context, groupId, topics))
  if (problem === null) return response
  const status = (response.status ?? []).map(each => {
    if (each.statusCode !== streamsStatusCodes.missingInternalTopics) return each
    const statusDetail = `${each.statusDetail}; ${problem}.`
    reportNotReady(context, groupId, 'missingInternalTopics', statusDetail)
    return { ...each, statusDetail }
  })
  // The coordinator has shortened the interval, because it expects the topics soon.
  const { streams } = resolveGroupSettings(
    context.image(),
    context.config.properties,
    groupId,
    context.nodeId,
  )
  return { ...response, status, heartbeatIntervalMs: streams.heartbeatIntervalMs }
}

/** As in Kafka, no topic is created unless the client may create all of them. */
function authorizationProblem({ caller }: HandlerContext, topics: Topics): string | null {
  if (caller.isAllowed('create', 'cluster')) return null
  const denied = topics
    .map(({ name }) => name)
    .filter(name => caller.check('create', 'topic', name) !== errorCodes.NONE)
  return denied.length === 0 ? null : `Unauthorized to CREATE on topics ${listNames(denied)}`
}

/** Starts or joins the group's attempt, and waits briefly for its result. */
async function create(
  context: HandlerContext,
  groupId: string,
  topics: Topics,
): Promise<string | null> {
  const { groups, clock } = context
  const attempts = attemptsByBroker.get(groups) ?? new Map<string, Attempt>()
  attemptsByBroker.set(groups, attempts)
  let result = attempts.get(groupId)
  if (result === undefined) {
    if (attempts.size >= creationsInFlightMax) return null
    result = send(context, topics).then(failure => {
      if (failure === null) attempts.delete(groupId)
      else clock.wakeAt(clock.monotonicMs() + retryAfterMs, () => attempts.delete(groupId))
      return failure
    })
    attempts.set(groupId, result)
  }
  return (await waitAtMost(clock, metadataWaitMs, result)) ?? null
}

async function send(context: HandlerContext, topics: Topics): Promise<string | null> {
  const forwardPart = createPartForwarder(context, 'createTopics', context.config.requestTimeoutMs)
  const failures: string[] = []
  const created: string[] = []
  for (const part of splitByPartitionCount(topics, topic => topic.partitions)) {
    const forwarded = await forwardPart({
      validateOnly: false,
      client: context.quota?.mutatingClient(0) ?? null,
      topics: part.map(({ name, partitions, replicationFactor, topicConfigs }) => ({
        name,
        partitionCount: partitions,
        replicationFactor: replicationFactor || -1,
        assignments: [],
        configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
      })),
    })
    const results =
      forwarded.kind === 'failed'
        ? part.map(({ name }) => ({ ...forwarded, name }))
        : forwarded.response.topics
    for (const { name, errorCode, errorMessage } of results) {
      if (errorCode === errorCodes.NONE) created.push(name)
      else if (errorCode !== errorCodes.TOPIC_ALREADY_EXISTS)
        failures.push(`${name} (${errorMessage ?? `error ${errorCode}`})`)
    }
  }
  logChange(context, 'topics created', created)
  if (created.length > 0) await context.propagation.waitForAllBrokers()
  if (failures.length === 0) return null
  const more = failures.length - failuresShownMax
  return `Creation failed: ${listNames(failures.slice(0, failuresShownMax))}${more > 0 ? ` and ${more} more` : ''}`
}
