/**
 * ShareAcknowledge v1–2: a share group member accepts, releases or rejects records that it has
 * acquired (KIP-932). From v2 it can also renew their locks (KIP-1222).
 *
 * - A partition's acknowledgements are applied atomically, and the response waits until they are
 *   persisted.
 * - The request continues a session opened by ShareFetch. Epoch −1 closes the session and releases
 *   its locks.
 */
import { runToCompletion } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { FetchPace } from '../fetch-job.ts'
import { closingEpoch, openingEpoch } from '../share/share-leader.ts'
import { LeaderHints } from '../topics.ts'
import { handler } from './handler.ts'
import {
  acknowledge,
  byTopic,
  currentLeaderOf,
  failedRequest,
  requestedPartitions,
  hasMemberId,
  requireShareGroupAccess,
  missingMemberResponse,
} from './share-requests.ts'

export const shareAcknowledge = handler({
  api: apis.shareAcknowledge,
  versions: { min: 1, max: 2 },
  access: requireShareGroupAccess,
  handle: async (request, context) => {
    const { shares, connection } = context
    if (!hasMemberId(request)) return missingMemberResponse
    if (request.shareSessionEpoch === openingEpoch)
      return failedRequest(
        errorCodes.INVALID_SHARE_SESSION_EPOCH,
        'Only ShareFetch opens a session.',
      )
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
  },
  errorResponse: (_request, errorCode) => failedRequest(errorCode),
})
