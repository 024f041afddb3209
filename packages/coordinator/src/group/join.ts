/** Handles JoinGroup for a classic group. */
import { assert } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  instanceIdLengthMax,
  memberMetadataBytesMax,
  newMemberJoinTimeoutMs,
  pendingMembersMax,
  protocolsPerMemberMax,
  storedStringLengthMax,
} from '../config.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../requests.ts'
import { coordinatorError } from '../shard/coordinator-log.ts'
import type { ClassicGroup } from './group.ts'
import type { ClassicGroupContext } from './context.ts'
import {
  type Member,
  memberFromRequest,
  hasSameProtocols,
  copyProtocols,
  rebalanceTimeoutOf,
  type Reply,
} from './member.ts'
import {
  armSessionTimer,
  generationRecord,
  joinError,
  joinResponse,
  maybeCompleteJoin,
  maybePrepareRebalance,
  membersForLeader,
  onPendingDeadline,
  onSessionDeadline,
  prepareRebalance,
  removeMember,
  syncError,
} from './rebalance.ts'

/** Validates a JoinGroup request independently of group state. Returns an error code. */
export function joinRequestError(
  request: JoinGroupRequest,
  limits: { readonly minSessionTimeoutMs: number; readonly maxSessionTimeoutMs: number },
): number {
  const { sessionTimeoutMs, protocols } = request
  if (
    sessionTimeoutMs < limits.minSessionTimeoutMs ||
    sessionTimeoutMs > limits.maxSessionTimeoutMs
  ) {
    return errorCodes.INVALID_SESSION_TIMEOUT
  }
  let metadataBytes = 0
  for (const protocol of protocols) metadataBytes += protocol.metadata.length
  if (protocols.length > protocolsPerMemberMax || metadataBytes > memberMetadataBytesMax) {
    return errorCodes.INVALID_REQUEST
  }
  // As in Kafka, the subscription is not validated, because only the group leader reads it.
  return isStorable(request) ? errorCodes.NONE : errorCodes.INVALID_REQUEST
}

/** Returns true if every string in the request fits in the group's record. */
function isStorable(request: JoinGroupRequest): boolean {
  const { clientId, clientHost, groupInstanceId, protocolType, protocols } = request
  const names = [clientId, clientHost, protocolType, ...protocols.map(protocol => protocol.name)]
  return (
    (groupInstanceId?.length ?? 0) <= instanceIdLengthMax &&
    names.every(name => name.length <= storedStringLengthMax)
  )
}

interface JoinCall {
  readonly request: JoinGroupRequest
  readonly reply: Reply<JoinGroupResponse>
}

export function join(
  context: ClassicGroupContext,
  group: ClassicGroup,
  request: JoinGroupRequest,
  reply: Reply<JoinGroupResponse>,
): void {
  const { memberId } = request
  const joining = { request, reply }
  if (!hasCapacityFor(context, group, memberId)) {
    reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, ''))
    removeExcessMember(context, group, memberId)
  } else if (!group.supports(request.protocolType, request.protocols)) {
    reply(joinError(errorCodes.INCONSISTENT_GROUP_PROTOCOL, memberId))
  } else if (memberId === '') {
    joinNew(context, group, joining)
  } else if (request.groupInstanceId === null && removePendingMember(context, group, memberId)) {
    addMember(context, group, joining, memberId)
  } else {
    joinExisting(context, group, joining)
  }
}

/** Removes an existing or pending member that does not fit in a full group. */
function removeExcessMember(
  context: ClassicGroupContext,
  group: ClassicGroup,
  memberId: string,
): void {
  const member = group.member(memberId)
  if (member !== undefined) removeMember(context, group, member, 'groupFull')
  else if (removePendingMember(context, group, memberId)) maybeCompleteJoin(context, group)
}

/** Removes a pending member ID. Returns false if it was not pending. */
export function removePendingMember(
  context: ClassicGroupContext,
  group: ClassicGroup,
  memberId: string,
): boolean {
  const timer = group.pendingMembers.get(memberId)
  if (timer === undefined) return false
  context.timers.cancel(timer)
  return group.pendingMembers.delete(memberId)
}

function hasCapacityFor(
  context: ClassicGroupContext,
  group: ClassicGroup,
  memberId: string,
): boolean {
  const { maxSize } = context.config
  switch (group.state) {
    case 'Empty':
    case 'Dead':
      return true
    case 'PreparingRebalance': {
      const member = group.member(memberId)
      return (
        (member !== undefined && member.awaitingJoin !== null) || group.awaitingJoinCount < maxSize
      )
    }
    case 'CompletingRebalance':
    case 'Stable':
      return group.member(memberId) !== undefined || group.size < maxSize
    default:
      return group.state satisfies never
  }
}

function joinNew(context: ClassicGroupContext, group: ClassicGroup, joining: JoinCall): void {
  const { request, reply } = joining
  const memberId = newMemberId(context, request)
  if (request.groupInstanceId !== null) {
    const oldMemberId = group.staticMemberId(request.groupInstanceId)
    if (oldMemberId === undefined) {
      addMember(context, group, joining, memberId)
    } else {
      rejoinStatic(context, group, joining, { oldMemberId, memberId })
    }
  } else if (request.requireKnownMemberId) {
    if (group.pendingMembers.size >= pendingMembersMax) {
      reply(joinError(errorCodes.GROUP_MAX_SIZE_REACHED, ''))
      return
    }
    const timer = context.timer(group, () => onPendingDeadline(context, group, memberId))
    group.pendingMembers.set(memberId, timer)
    context.timers.arm(timer, request.sessionTimeoutMs)
    reply(joinError(errorCodes.MEMBER_ID_REQUIRED, memberId))
  } else {
    addMember(context, group, joining, memberId)
  }
}

/**
 * Generates a member ID: the instance or client ID, which is useful in tools, followed by a random
 * UUID.
 */
export function newMemberId(
  context: Pick<ClassicGroupContext, 'random'>,
  request: JoinGroupRequest,
): string {
  const bytes = context.random.bytes(16)
  // These bits make it a version 4 UUID (RFC 9562), like those of Java.
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x40
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  const hex = [...bytes].map(byte => byte.toString(16).padStart(2, '0')).join('')
  const uuid = [
    hex.slice(0, 8),
    hex.slice(8, 12),
    hex.slice(12, 16),
    hex.slice(16, 20),
    hex.slice(20),
  ]
  return `${request.groupInstanceId ?? request.clientId}-${uuid.join('-')}`
}

function newSession(
  context: ClassicGroupContext,
  group: ClassicGroup,
  memberId: string,
): Member['session'] {
  return context.timer(group, () => onSessionDeadline(context, group, memberId))
}

function addMember(
  context: ClassicGroupContext,
  group: ClassicGroup,
  joining: JoinCall,
  memberId: string,
): void {
  const { request, reply } = joining
  const member = memberFromRequest(request, memberId, newSession(context, group, memberId))
  member.isNew = true
  member.awaitingJoin = { reply, carriesNewMemberId: request.memberId === '' }
  if (group.size === 0) group.protocolType = request.protocolType
  group.add(member)
  if (group.initialDelayLeftMs !== null) group.joinedDuringDelay = true
  context.timers.arm(member.session, newMemberJoinTimeoutMs)
  maybePrepareRebalance(context, group, { reason: 'joined', member, clientReason: request.reason })
}

function joinExisting(context: ClassicGroupContext, group: ClassicGroup, joining: JoinCall): void {
  const { request, reply } = joining
  const { memberId } = request
  const errorCode = group.checkMember(memberId, request.groupInstanceId)
  if (errorCode !== errorCodes.NONE) {
    reply(joinError(errorCode, memberId))
    return
  }
  const member = group.mustMember(memberId)
  const rejoined = { reason: 'rejoined', member, clientReason: request.reason } as const
  switch (group.state) {
    case 'PreparingRebalance':
      updateMemberAndAwaitJoin(group, member, joining)
      maybeCompleteJoin(context, group)
      break
    case 'CompletingRebalance':
      if (hasSameProtocols(member, request.protocols)) {
        // The member is retrying because it missed the first response.
        reply(joinResponse(group, member))
      } else {
        updateMemberAndAwaitJoin(group, member, joining)
        prepareRebalance(context, group, rejoined)
      }
      break
    case 'Stable':
      if (group.leaderId === memberId || !hasSameProtocols(member, request.protocols)) {
        // A leader rejoins to trigger a rebalance when it sees the topic metadata change.
        updateMemberAndAwaitJoin(group, member, joining)
        prepareRebalance(context, group, rejoined)
      } else {
        reply(joinResponse(group, member))
      }
      break
    case 'Empty':
    case 'Dead':
      reply(joinError(errorCodes.UNKNOWN_MEMBER_ID, memberId))
      break
    default:
      group.state satisfies never
  }
}

/**
 * Updates the member and delays its response until the join completes. Fails an earlier request.
 */
function updateMemberAndAwaitJoin(
  group: ClassicGroup,
  member: Member,
  { request, reply }: JoinCall,
): void {
  const earlier = group.takeAwaitingJoin(member)
  earlier?.reply(joinError(errorCodes.REBALANCE_IN_PROGRESS, member.memberId))
  group.setProtocols(member, copyProtocols(request))
  member.sessionTimeoutMs = request.sessionTimeoutMs
  member.rebalanceTimeoutMs = rebalanceTimeoutOf(request)
  group.setAwaitingJoin(member, { reply, carriesNewMemberId: false })
}

/**
 * Handles a static member that rejoins without its member ID, by issuing a new one (KIP-345). If
 * the group is stable and the selected protocol would not change, the member inherits the
 * assignment without a rebalance.
 */
function rejoinStatic(
  context: ClassicGroupContext,
  group: ClassicGroup,
  joining: JoinCall,
  { oldMemberId, memberId }: { readonly oldMemberId: string; readonly memberId: string },
): void {
  const { request, reply } = joining
  const successor = memberFromRequest(request, memberId, newSession(context, group, memberId))
  successor.assignment = group.mustMember(oldMemberId).assignment
  if (
    group.state === 'Stable' &&
    group.selectProtocol({ memberId: oldMemberId, by: successor }) === group.protocolName
  ) {
    takeOverAssignment(context, group, joining, { oldMemberId, successor })
    return
  }
  assert(group.state !== 'Empty', 'an empty group must not have a static member')
  fenceAndReplace(context, group, oldMemberId, successor)
  group.setAwaitingJoin(successor, { reply, carriesNewMemberId: true })
  armSessionTimer(context, successor)
  // In CompletingRebalance the leader may be assigning partitions to the old ID, so rebalance
  // again.
  maybePrepareRebalance(context, group, { reason: 'replaced', member: successor })
}

/** Replaces a static member without a rebalance, once the new member ID is committed. */
function takeOverAssignment(
  context: ClassicGroupContext,
  group: ClassicGroup,
  { request, reply }: JoinCall,
  { oldMemberId, successor }: { readonly oldMemberId: string; readonly successor: Member },
): void {
  const oldLeaderId = group.leaderId ?? ''
  const isLeader = oldLeaderId === oldMemberId
  const members = [...group.members()].map(each =>
    each.memberId === oldMemberId ? successor : each,
  )
  const record = generationRecord(context, group, {
    generation: group.generation,
    protocolName: group.protocolName,
    assignments: new Map(members.map(each => [each.memberId, each.assignment])),
    members,
    leader: isLeader ? successor.memberId : oldLeaderId,
  })
  context.write(group.groupId, [record], {
    onTimeout: errorCode => reply(joinError(errorCode, successor.memberId)),
    onComplete: errorCode => {
      if (errorCode !== errorCodes.NONE) {
        reply(joinError(coordinatorError(errorCode), successor.memberId))
        return
      }
      fenceAndReplace(context, group, oldMemberId, successor)
      armSessionTimer(context, successor)
      const skipAssignment = request.supportsSkippingAssignment && isLeader
      reply({
        ...joinResponse(group, successor),
        // A client that cannot skip the assignment must not see itself as leader, because it would
        // then compute a new assignment.
        leader: request.supportsSkippingAssignment ? (group.leaderId ?? '') : oldLeaderId,
        skipAssignment,
        members: skipAssignment ? membersForLeader(group) : [],
      })
    },
  })
}

function fenceAndReplace(
  context: ClassicGroupContext,
  group: ClassicGroup,
  oldMemberId: string,
  successor: Member,
): void {
  const old = group.mustMember(oldMemberId)
  context.timers.cancel(old.session)
  group.takeAwaitingJoin(old)?.reply(joinError(errorCodes.FENCED_INSTANCE_ID, oldMemberId))
  old.awaitingSync?.(syncError(errorCodes.FENCED_INSTANCE_ID))
  old.awaitingSync = null
  const wasPendingSync = group.pendingSync.has(oldMemberId)
  group.replace(oldMemberId, successor)
  if (wasPendingSync) group.pendingSync.add(successor.memberId)
  context.logEvent('info', 'static group member replaced', {
    groupId: group.groupId,
    groupInstanceId: successor.groupInstanceId,
    oldMemberId,
    memberId: successor.memberId,
  })
}
