/**
 * Entry points for streams protocol requests. The promises never reject; errors are returned in the
 * responses.
 */
import { errorCodes } from '@trimaran/protocol'
import type { GroupCoordinator } from '../group-coordinator.ts'
import { describe } from './describe.ts'
import { heartbeat } from './heartbeat.ts'
import {
  type DescribedStreamsGroup,
  streamsGroupError,
  streamsHeartbeatError,
  type StreamsHeartbeatRequest,
  type StreamsHeartbeatResponse,
} from './requests.ts'
import { requestRejection } from './validation.ts'

/** Returns null if the request is valid. This takes little time, however large the request is. */
export function streamsRequestError(
  request: StreamsHeartbeatRequest,
): StreamsHeartbeatResponse | null {
  const rejection = requestRejection(request)
  return rejection && streamsHeartbeatError(rejection.errorCode, rejection.message)
}

/** Handles a request that has passed `streamsRequestError`. */
export const streamsHeartbeat = (
  coordinator: GroupCoordinator,
  request: StreamsHeartbeatRequest,
): Promise<StreamsHeartbeatResponse> =>
  coordinator.decide(request.groupId, streamsHeartbeatError, context => heartbeat(context, request))

export function describeStreamsGroup(
  coordinator: GroupCoordinator,
  groupId: string,
): Promise<DescribedStreamsGroup> {
  const errorResponse = (errorCode: number) => streamsGroupError(groupId, errorCode)
  if (groupId === '') return Promise.resolve(errorResponse(errorCodes.INVALID_GROUP_ID))
  return coordinator.decide(groupId, errorResponse, context => ({
    response: describe(context, groupId),
  }))
}
