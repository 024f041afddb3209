/** Adds and removes the members of consumer and streams groups, and manages their timeouts. */
import { must, type RebalanceReason } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Decision, noDecision } from '../modern/group-type.ts'
import type { ReconcilingBuilder } from './reconciling-builder.ts'
import type { BaseMember, ReconcilingGroup } from './reconciling-group.ts'

export interface MemberRejection {
  readonly errorCode: number
  readonly message: string
}

export const unknownMember = (groupId: string, memberId: string): MemberRejection => ({
  errorCode: errorCodes.UNKNOWN_MEMBER_ID,
  message: `Member ${memberId} is not a member of group ${groupId}.`,
})

/** Returns null if the member exists and, for a static member, still owns its instance ID. */
export function identityRejection(
  group: ReconcilingGroup,
  memberId: string,
  instanceId: string | null,
): MemberRejection | null {
  if (instanceId === null)
    return group.members.has(memberId) ? null : unknownMember(group.groupId, memberId)
  const instanceOwner = group.staticMemberId(instanceId)
  if (instanceOwner === undefined)
    return {
      errorCode: errorCodes.UNKNOWN_MEMBER_ID,
      message: `Instance id ${instanceId} is unknown.`,
    }
  if (instanceOwner === memberId) return null
  return {
    errorCode: errorCodes.FENCED_INSTANCE_ID,
    message: `Static member ${memberId} with instance id ${instanceId} was fenced by member ${instanceOwner}.`,
  }
}

/** A full group still accepts the replacement of a static member (KAFKA-20601). */
export const hasCapacityFor = (
  group: ReconcilingGroup,
  maxSize: number,
  memberId: string,
  instanceId: string | null,
): boolean =>
  group.size < maxSize ||
  group.members.has(memberId) ||
  group.staticMemberId(instanceId) !== undefined

/** Stores the metadata of a new or existing member, replacing any other with its instance ID. */
export function storeMember<Member extends BaseMember>(
  builder: ReconcilingBuilder<string, Member>,
  memberId: string,
  memberMetadata: Member,
): void {
  const predecessor = builder.group.staticMemberId(memberMetadata.instanceId) ?? memberId
  if (predecessor === memberId) builder.writeMember(memberId, memberMetadata)
  else replaceStaticMember(builder, predecessor, memberId, memberMetadata)
}

/**
 * Handles a static member that rejoined with a new member ID. It inherits the old member's target
 * and partitions.
 */
function replaceStaticMember(
  builder: ReconcilingBuilder,
  oldMemberId: string,
  memberId: string,
  memberMetadata: BaseMember,
): void {
  const { group } = builder
  if (group.members.has(memberId)) removeMember(builder, memberId, 'replaced')
  const target = group.targets.get(oldMemberId) ?? null
  const { assigned } = group.currentAssignmentOf(oldMemberId)
  const oldMetadata = must(group.members.get(oldMemberId), 'cannot replace an unknown member')
  writeMemberTombstones(builder, oldMemberId)
  builder.writeMember(memberId, memberMetadata)
  builder.onMemberRemoved(oldMemberId, oldMetadata)
  builder.writeTarget(memberId, target)
  builder.inheritAssignment(memberId, assigned)
  builder.log('info', 'static member replaced', {
    instanceId: memberMetadata.instanceId,
    oldMemberId,
    memberId,
  })
}

function writeMemberTombstones(builder: ReconcilingBuilder, memberId: string): void {
  builder.writeCurrentAssignment(memberId, null)
  builder.writeTarget(memberId, null)
  builder.writeMember(memberId, null)
  builder.deadlines.push({ name: sessionDeadlineName(memberId), afterMs: null })
  cancelRebalanceDeadline(builder, memberId)
}

/** Removes a member and frees its partitions. The decision must be built with `finish`. */
export function removeMember(
  builder: ReconcilingBuilder,
  memberId: string,
  reason: RebalanceReason,
  clientReason: string | null = null,
): void {
  const { group } = builder
  const memberMetadata = must(group.members.get(memberId), 'cannot remove an unknown member')
  writeMemberTombstones(builder, memberId)
  builder.onMemberRemoved(memberId, memberMetadata)
  builder.bumpGroupEpoch({
    reason,
    member: { memberId, memberMetadata },
    isRemoval: true,
    clientReason,
  })
  // No heartbeat will trigger a target assignment for an empty group, so advance the target epoch
  // now. The zero timestamp lets the next member get a target without waiting for the assignment
  // interval (KAFKA-20442).
  if (group.isEmpty) {
    builder.writeEpoch({ epoch: group.epoch, metadataHash: 0 })
    builder.writeTargetEpoch({ epoch: group.epoch, timestampMs: 0 })
  }
}

// Deadlines

/**
 * An action that a member must complete within its rebalance timeout. `join` and `sync` apply to
 * classic members.
 */
type PendingAction = 'revocation' | 'join' | 'sync'

const reasons = {
  session: 'sessionExpired',
  revocation: 'revocationTimeout',
  join: 'joinTimeout',
  sync: 'syncTimeout',
} as const satisfies Record<PendingAction | 'session', RebalanceReason>

export const sessionDeadlineName = (memberId: string): string => `session ${memberId}`
const rebalanceDeadlineName = (memberId: string): string => `rebalance ${memberId}`

function fence(
  builder: ReconcilingBuilder | undefined,
  memberId: string,
  deadlineKind: keyof typeof reasons,
): Decision<void> {
  if (builder?.group.members.has(memberId) !== true) return noDecision
  removeMember(builder, memberId, reasons[deadlineKind])
  builder.log('info', 'member fenced', { memberId, reason: deadlineKind })
  return builder.finish(undefined)
}

function armDeadline(
  builder: ReconcilingBuilder,
  memberId: string,
  deadlineKind: keyof typeof reasons,
  afterMs: number,
): void {
  const { nextBuilder } = builder
  const expired = () => fence(nextBuilder(), memberId, deadlineKind)
  builder.deadlines.push({
    name: (deadlineKind === 'session' ? sessionDeadlineName : rebalanceDeadlineName)(memberId),
    afterMs,
    expired,
  })
}

export function armSessionTimer(builder: ReconcilingBuilder, memberId: string): void {
  const classic = builder.group.members.get(memberId)?.classic
  armDeadline(builder, memberId, 'session', (classic ?? builder.settings).sessionTimeoutMs)
}

/** A member has one pending action at a time, so this replaces any earlier rebalance deadline. */
export function armRebalanceDeadline(
  builder: ReconcilingBuilder,
  memberId: string,
  action: PendingAction,
): void {
  const { rebalanceTimeoutMs } = must(
    builder.group.members.get(memberId),
    'cannot set a rebalance deadline for an unknown member',
  )
  armDeadline(builder, memberId, action, rebalanceTimeoutMs)
}

export const hasRebalanceDeadline = (
  { context, group }: ReconcilingBuilder,
  memberId: string,
): boolean => context.isArmed(group.groupId, rebalanceDeadlineName(memberId))

export function cancelRebalanceDeadline(builder: ReconcilingBuilder, memberId: string): void {
  builder.deadlines.push({ name: rebalanceDeadlineName(memberId), afterMs: null })
}

/** Starts all members' timers after a load or a conversion. */
export function armAllDeadlines(builder: ReconcilingBuilder): void {
  const { group } = builder
  for (const [memberId, { classic }] of group.members) {
    armSessionTimer(builder, memberId)
    if (group.currentAssignmentOf(memberId).state === 'unrevoked')
      armRebalanceDeadline(builder, memberId, classic ? 'join' : 'revocation')
  }
}
