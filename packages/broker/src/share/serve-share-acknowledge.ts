/** Handles ShareAcknowledge. `79-share-acknowledge.ts` describes its behavior. */
import { Pace, type Steps, type TopicId } from '@trimaran/common'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { closingEpoch, openingEpoch } from './share-leader.ts'
import { LeaderHints } from '../metadata/topics.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import type { Sliced } from '../dispatch/handler.ts'
import { failedRequest } from './share-access.ts'
import {
  type Acknowledged,
  acknowledgeInSteps,
  currentLeaderOf,
  hasMemberId,
  isSuperseded,
  missingMemberResponse,
  requestedPartitions,
  type SessionStep,
} from './share-requests.ts'

type Response = ResponseOf<typeof apis.shareAcknowledge>
type PartitionResponse = Response['responses'][number]['partitions'][number]

export function* serveShareAcknowledge(
  request: RequestOf<typeof apis.shareAcknowledge>,
  context: HandlerContext,
): Sliced<Response> {
  const { shares, connection, clock } = context
  if (!hasMemberId(request)) return missingMemberResponse
  if (request.shareSessionEpoch === openingEpoch)
    return failedRequest(errorCodes.INVALID_SHARE_SESSION_EPOCH, 'Only ShareFetch opens a session.')
  const session = shares.openOrContinueSession(request, connection)
  if (typeof session === 'number') return failedRequest(session)
  const current = { session, generation: session.generation, clock }
  const requested = yield* requestedPartitions(request, clock)
  const pendingAcks = yield* acknowledgeInSteps(current, requested, request.isRenewAck, context)
  // Only a part of the request may have been applied, so the member has to open a new session.
  if (isSuperseded(current)) return failedRequest(errorCodes.INVALID_SHARE_SESSION_EPOCH)
  if (request.shareSessionEpoch === closingEpoch) shares.close(session)
  else yield* session.leaveForgottenPartitions()
  return Promise.all(pendingAcks).then(each => buildResponse(current, each.flat(), context))
}

function* buildResponse(
  { session, clock }: SessionStep,
  acknowledged: readonly Acknowledged[],
  { image, connection, shares }: HandlerContext,
): Steps<Response> {
  const hints = new LeaderHints(image(), connection.listenerName)
  const responses: { topicId: TopicId; partitions: PartitionResponse[] }[] = []
  const pace = new Pace(clock, acknowledged.length)
  // The partitions of a topic are consecutive, because `requestedPartitions` groups them.
  for (const each of acknowledged) {
    let topic = responses.at(-1)
    if (topic?.topicId !== each.topicId)
      responses.push((topic = { topicId: each.topicId, partitions: [] }))
    topic.partitions.push({
      partitionIndex: each.partition,
      ...each.outcome,
      currentLeader: currentLeaderOf(each, each.outcome.errorCode, hints),
    })
    if (pace.endsStep()) yield
  }
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    acquisitionLockTimeoutMs: shares.settingsOf(session.groupId).recordLockDurationMs,
    responses,
    nodeEndpoints: hints.nodes,
  }
}
