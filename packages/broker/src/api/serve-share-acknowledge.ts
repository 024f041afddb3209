/** Handles ShareAcknowledge. `79-share-acknowledge.ts` describes its behavior. */
import { runToCompletion } from '@trimaran/common'
import { type apis, errorCodes, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { FetchPace } from '../fetch-job.ts'
import { closingEpoch, openingEpoch } from '../share/share-leader.ts'
import { LeaderHints } from '../topics.ts'
import type { HandlerContext } from './context.ts'
import { failedRequest } from './share-access.ts'
import {
  acknowledge,
  byTopic,
  currentLeaderOf,
  requestedPartitions,
  hasMemberId,
  missingMemberResponse,
} from './share-requests.ts'

export async function serveShareAcknowledge(
  request: RequestOf<typeof apis.shareAcknowledge>,
  context: HandlerContext,
): Promise<ResponseOf<typeof apis.shareAcknowledge>> {
  const { shares, connection } = context
  if (!hasMemberId(request)) return missingMemberResponse
  if (request.shareSessionEpoch === openingEpoch)
    return failedRequest(errorCodes.INVALID_SHARE_SESSION_EPOCH, 'Only ShareFetch opens a session.')
  const session = shares.openOrContinueSession(request, connection)
  if (typeof session === 'number') return failedRequest(session)
  const pace = new FetchPace(context.clock)
  const pendingAcks = acknowledge(
    session,
    runToCompletion(requestedPartitions(request, pace)),
    request.isRenewAck,
    context,
  )
  if (request.shareSessionEpoch === closingEpoch) shares.close(session)
  else runToCompletion(session.leaveForgottenPartitions(pace))
  const acknowledged = await pendingAcks
  const hints = new LeaderHints(context.image(), connection.listenerName)
  const responses = byTopic(acknowledged, each => ({
    partitionIndex: each.partition,
    ...each.outcome,
    currentLeader: currentLeaderOf(each, each.outcome.errorCode, hints),
  }))
  return {
    errorCode: errorCodes.NONE,
    errorMessage: null,
    acquisitionLockTimeoutMs: shares.settingsOf(session.groupId).recordLockDurationMs,
    responses,
    nodeEndpoints: hints.nodes,
  }
}
