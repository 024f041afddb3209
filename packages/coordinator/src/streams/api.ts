/**
 * Entry points for StreamsGroupHeartbeat. The promise never rejects; errors are in the response.
 */
import type { GroupCoordinator } from '../group-coordinator.ts'
import { heartbeat } from './heartbeat.ts'
import {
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
