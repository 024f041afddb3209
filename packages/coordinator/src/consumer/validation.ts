import { instanceIdLengthMax, storedStringLengthMax } from '../config.ts'
import { staticLeaveEpoch, joinEpoch } from './member.ts'
import type { ConsumerHeartbeatRequest } from './requests.ts'

/** The member ID is part of three record keys. Clients send 22 or 36 characters. */
const memberIdLengthMax = 1000

/**
 * A subscription must fit in one batch (max.message.bytes is 1 MiB) along with the member's other
 * records.
 */
const topicNamesLengthMax = 512 << 10

/** Validates a heartbeat independently of group state. Returns an error message, or null. */
export const requestProblem = (request: ConsumerHeartbeatRequest): string | null =>
  fieldProblem(request) ?? lengthProblem(request)

const isBlank = (text: string | null): boolean => text?.trim() === ''

function fieldProblem(request: ConsumerHeartbeatRequest): string | null {
  const { memberEpoch, rebalanceTimeoutMs } = request
  const needsMemberId = request.choosesMemberId || memberEpoch !== joinEpoch
  if (needsMemberId && isBlank(request.memberId)) return "MemberId can't be empty."
  if (isBlank(request.groupId)) return "GroupId can't be empty."
  if (isBlank(request.instanceId)) return "InstanceId can't be empty."
  if (isBlank(request.rackId)) return "RackId can't be empty."
  if (memberEpoch < staticLeaveEpoch) return 'MemberEpoch is invalid.'
  if (memberEpoch === staticLeaveEpoch && request.instanceId === null)
    return "InstanceId can't be null."
  if (rebalanceTimeoutMs < -1) return "RebalanceTimeoutMs can't be negative."
  if (memberEpoch !== joinEpoch) return null
  if (rebalanceTimeoutMs === -1) return 'RebalanceTimeoutMs must be provided in first request.'
  if (request.topicPartitions?.length !== 0)
    return 'TopicPartitions must be empty when (re-)joining.'
  if ((request.subscribedTopicNames ?? request.subscribedTopicRegex) === null)
    return 'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.'
  return null
}

function lengthProblem(request: ConsumerHeartbeatRequest): string | null {
  const names = request.subscribedTopicNames ?? []
  const checkLength = (field: string, length = 0, max = storedStringLengthMax) =>
    length > max ? `${field} has ${length} characters, and at most ${max} can be stored.` : null
  return (
    checkLength('GroupId', request.groupId.length) ??
    checkLength('MemberId', request.memberId.length, memberIdLengthMax) ??
    checkLength('InstanceId', request.instanceId?.length, instanceIdLengthMax) ??
    checkLength('RackId', request.rackId?.length) ??
    checkLength('ServerAssignor', request.serverAssignor?.length) ??
    checkLength('ClientId', request.clientId.length) ??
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
