/** Serves DescribeMirrors and AlterMirrors. */
import { type MirrorState, mirrorStates } from '@trimaran/metadata'
import { errorCodes, type privateApis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { logChange } from '../admin/audit-log.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { forwardChange } from '../admin/forward-change.ts'
import { catchUpMetadata } from '../metadata/stale-reads.ts'
import { recordHeartbeat } from './cutovers.ts'

type Describe = typeof privateApis.describeMirrors
type Alter = typeof privateApis.alterMirrors

/** Long enough for a controller failover. The client retries after a timeout. */
const forwardTimeoutMs = 10_000

export async function describeStates(
  request: RequestOf<Describe>,
  context: HandlerContext,
): Promise<ResponseOf<Describe>> {
  if (!(await catchUpMetadata(context))) {
    const errorMessage = 'The broker cannot confirm its metadata with the controller.'
    return { errorCode: errorCodes.REQUEST_TIMED_OUT, errorMessage, topics: [] }
  }
  const { topicsByName } = context.image()
  const topics = [...new Set(request.topics ?? topicsByName.keys())].toSorted().flatMap(name => {
    const topic = topicsByName.get(name)
    if (topic?.mirror === undefined || topic.mirror.state === 'none') return []
    if (!context.caller.isAllowed('describe', 'topic', name)) return []
    const { id: topicId, partitions, mirror } = topic
    return { ...mirror, name, topicId, partitionCount: partitions.length }
  })
  return { errorCode: errorCodes.NONE, errorMessage: null, topics }
}

const failed = (errorCode: number, errorMessage: string) => ({
  errorCode,
  errorMessage,
  revisions: [],
})

export async function alterStates(
  request: RequestOf<Alter>,
  context: HandlerContext,
): Promise<ResponseOf<Alter>> {
  if (request.topics.length === 0 && request.heartbeatTopicIds.length > 0) {
    recordHeartbeat(context, context.connection, request.heartbeatTopicIds)
    return { errorCode: errorCodes.NONE, errorMessage: null, revisions: [] }
  }
  const topics = request.topics.map(topic => ({ ...topic, state: topic.state as MirrorState }))
  if (topics.some(({ state }) => !mirrorStates.includes(state)))
    return failed(errorCodes.INVALID_REQUEST, `The states are ${mirrorStates.join(', ')}.`)
  const forwarded = await forwardChange(
    context,
    'alterMirrors',
    { validateOnly: request.validateOnly, topics, leaderEpochs: request.leaderEpochs },
    forwardTimeoutMs,
  )
  if (forwarded.kind === 'failed') return failed(forwarded.errorCode, forwarded.errorMessage)
  if (forwarded.response.errorCode === errorCodes.NONE && !request.validateOnly) {
    await context.propagation.waitForAllBrokers()
    const { topicsById } = context.image()
    const names = topics.map(
      ({ topicId, state }) => `${topicsById.get(topicId)?.name ?? topicId} ${state}`,
    )
    logChange(context, 'mirror states changed', names)
  }
  return forwarded.response
}
