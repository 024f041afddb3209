/**
 * Entry points for consumer protocol requests. The promises never reject; errors are returned in
 * the responses.
 */
import { errorCodes } from '@trimaran/protocol'
import type { GroupCoordinator } from '../group-coordinator.ts'
import {
  describeConsumerGroup as describe,
  consumerHeartbeat as heartbeat,
  consumerGroupError,
  consumerHeartbeatError,
  requestProblem,
} from '../groups.lazy.ts'
import type {
  ConsumerHeartbeatRequest,
  ConsumerHeartbeatResponse,
  DescribeConsumerGroupResponse,
} from './requests.ts'

export function consumerHeartbeat(
  coordinator: GroupCoordinator,
  request: ConsumerHeartbeatRequest,
): Promise<ConsumerHeartbeatResponse> {
  const problem = requestProblem(request)
  if (problem !== null)
    return Promise.resolve(consumerHeartbeatError(errorCodes.INVALID_REQUEST, problem))
  return coordinator.decide(request.groupId, consumerHeartbeatError, context =>
    heartbeat(context, request),
  )
}

export function describeConsumerGroup(
  coordinator: GroupCoordinator,
  groupId: string,
): Promise<DescribeConsumerGroupResponse> {
  const errorResponse = (errorCode: number) => consumerGroupError(groupId, errorCode)
  if (groupId === '') return Promise.resolve(errorResponse(errorCodes.INVALID_GROUP_ID))
  return coordinator.decide(groupId, errorResponse, context => ({
    response: describe(context, groupId),
  }))
}
