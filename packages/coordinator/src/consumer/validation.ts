import { joinEpoch } from '../reconciliation/current-assignment.ts'
import {
  checkLength,
  memberFieldProblem,
  memberLengthProblem,
} from '../reconciliation/validation.ts'
import type { ConsumerHeartbeatRequest } from './requests.ts'

/**
 * A subscription must fit in one batch (max.message.bytes is 1 MiB) along with the member's other
 * records.
 */
const topicNamesLengthMax = 512 << 10

/** Validates a heartbeat independently of group state. Returns an error message, or null. */
export const requestProblem = (request: ConsumerHeartbeatRequest): string | null =>
  memberFieldProblem(request, request.choosesMemberId || request.memberEpoch !== joinEpoch) ??
  joinProblem(request) ??
  memberLengthProblem(request) ??
  lengthProblem(request)

function joinProblem(request: ConsumerHeartbeatRequest): string | null {
  if (request.memberEpoch !== joinEpoch) return null
  if (request.topicPartitions?.length !== 0)
    return 'TopicPartitions must be empty when (re-)joining.'
  if ((request.subscribedTopicNames ?? request.subscribedTopicRegex) === null)
    return 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.'
  return null
}

function lengthProblem(request: ConsumerHeartbeatRequest): string | null {
  const names = request.subscribedTopicNames ?? []
  return (
    checkLength('ServerAssignor', request.serverAssignor?.length) ??
    checkLength('SubscribedTopicRegex', request.subscribedTopicRegex?.length) ??
    checkLength(
      'A name in SubscribedTopicNames',
      names.reduce((longest, name) => Math.max(longest, name.length), 0),
    ) ??
    checkLength(
      'SubscribedTopicNames',
      names.reduce((sum, name) => sum + name.length + 1, 0),
      topicNamesLengthMax,
    )
  )
}
