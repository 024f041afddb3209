/** Checks of a heartbeat that need no group state. Each returns an error message, or null. */
import { instanceIdLengthMax, storedStringLengthMax } from '../config.ts'
import { joinEpoch, staticLeaveEpoch } from './current-assignment.ts'

interface Heartbeat {
  readonly groupId: string
  readonly memberId: string
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly clientId: string
  readonly rebalanceTimeoutMs: number
}

/** The member ID is part of three record keys. Clients send 22 or 36 characters. */
const memberIdLengthMax = 1000

const isBlank = (text: string | null): boolean => text?.trim() === ''

export function memberFieldProblem(request: Heartbeat, needsMemberId: boolean): string | null {
  const { memberEpoch, rebalanceTimeoutMs } = request
  if (needsMemberId && isBlank(request.memberId)) return "MemberId can't be empty."
  if (isBlank(request.groupId)) return "GroupId can't be empty."
  if (isBlank(request.instanceId)) return "InstanceId can't be empty."
  if (isBlank(request.rackId)) return "RackId can't be empty."
  if (memberEpoch < staticLeaveEpoch) return 'MemberEpoch is invalid.'
  if (memberEpoch === staticLeaveEpoch && request.instanceId === null)
    return "InstanceId can't be null."
  if (rebalanceTimeoutMs < -1) return "RebalanceTimeoutMs can't be negative."
  if (memberEpoch === joinEpoch && rebalanceTimeoutMs === -1)
    return 'RebalanceTimeoutMs must be provided in first request.'
  return null
}

export const checkLength = (
  field: string,
  length = 0,
  max: number = storedStringLengthMax,
): string | null =>
  length > max ? `${field} has ${length} characters, and at most ${max} can be stored.` : null

export const memberLengthProblem = (request: Heartbeat): string | null =>
  checkLength('GroupId', request.groupId.length) ??
  checkLength('MemberId', request.memberId.length, memberIdLengthMax) ??
  checkLength('InstanceId', request.instanceId?.length, instanceIdLengthMax) ??
  checkLength('RackId', request.rackId?.length) ??
  checkLength('ClientId', request.clientId.length)
