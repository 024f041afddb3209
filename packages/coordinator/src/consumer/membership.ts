/**
 * Adds, updates and removes consumer group members of either protocol, and manages their timeouts.
 */
import { equalBytes, must, type RebalanceReason } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Decision, type ModernGroupContext, noDecision } from '../modern/group-type.ts'
import { DecisionBuilder } from './decision-builder.ts'
import { type ConsumerGroup, findConsumerGroup } from './group.ts'
import { initialAssignment, type MemberMetadata, sameNames } from './member.ts'
import { finishOrDowngrade } from './downgrade.ts'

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
  group: ConsumerGroup,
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
  group: ConsumerGroup,
  maxSize: number,
  memberId: string,
  instanceId: string | null,
): boolean =>
  group.size < maxSize ||
  group.members.has(memberId) ||
  group.staticMemberId(instanceId) !== undefined

const noSubscription = { topicNames: [], pattern: '' }

/**
 * Stores the metadata of a new or existing member, replacing any other member with its instance ID.
 * Returns true if the subscription changed.
 */
export function upsertMember(
  builder: DecisionBuilder,
  memberId: string,
  memberMetadata: MemberMetadata,
  clientReason: string | null = null,
): boolean {
  const { group, settings } = builder
  const predecessor = group.staticMemberId(memberMetadata.instanceId) ?? memberId
  const before = group.members.get(predecessor)
  if (predecessor === memberId && before !== undefined && sameMetadata(before, memberMetadata))
    return false
  const assignorBefore = group.preferredAssignor(settings.assignors)
  if (predecessor === memberId) builder.write('consumerMember', memberId, memberMetadata)
  else replaceStaticMember(builder, predecessor, memberId, memberMetadata)
  const { topicNames, pattern } = before ?? noSubscription
  releasePattern(builder, pattern)
  const hasNewNames = !sameNames(topicNames, memberMetadata.topicNames)
  const hasNewPattern = pattern !== memberMetadata.pattern
  // If the member had no pattern and its new one is not resolved yet, the group epoch is bumped
  // later, when the pattern is resolved.
  const bumpsForPattern = pattern !== '' || group.resolvedPatterns.has(memberMetadata.pattern)
  const bump = (reason: RebalanceReason) =>
    builder.bumpGroupEpoch({
      reason: before === undefined ? 'joined' : reason,
      member: { memberId, memberMetadata },
      clientReason,
    })
  if (hasNewNames || (hasNewPattern && bumpsForPattern)) bump('subscriptionChanged')
  else if (group.preferredAssignor(settings.assignors) !== assignorBefore) bump('assignorChanged')
  return hasNewNames || hasNewPattern
}

function sameMetadata(a: MemberMetadata, b: MemberMetadata): boolean {
  const fields = [
    'instanceId',
    'rackId',
    'clientId',
    'clientHost',
    'pattern',
    'rebalanceTimeoutMs',
    'assignor',
  ] as const
  const [mine = [], theirs = []] = [a.classic?.protocols, b.classic?.protocols]
  return (
    fields.every(field => a[field] === b[field]) &&
    sameNames(a.topicNames, b.topicNames) &&
    a.classic?.sessionTimeoutMs === b.classic?.sessionTimeoutMs &&
    mine.length === theirs.length &&
    mine.every(
      ({ name, metadata }, index) =>
        name === theirs[index]?.name && equalBytes(metadata, theirs[index].metadata),
    )
  )
}

/**
 * Handles a static member that rejoined with a new member ID. It inherits the old member's target
 * and partitions.
 */
function replaceStaticMember(
  builder: DecisionBuilder,
  oldMemberId: string,
  memberId: string,
  memberMetadata: MemberMetadata,
): void {
  const { group } = builder
  if (group.members.has(memberId)) removeMember(builder, memberId, 'replaced')
  const target = group.targets.get(oldMemberId) ?? null
  const { assigned } = group.currentAssignmentOf(oldMemberId)
  writeMemberTombstones(builder, oldMemberId)
  builder.write('consumerMember', memberId, memberMetadata)
  builder.write('consumerTarget', memberId, target)
  builder.writeCurrentAssignment(memberId, { ...initialAssignment, assigned })
  builder.log('info', 'static member replaced', {
    instanceId: memberMetadata.instanceId,
    oldMemberId,
    memberId,
  })
}

function writeMemberTombstones(builder: DecisionBuilder, memberId: string): void {
  builder.write('consumerCurrentAssignment', memberId, null)
  builder.write('consumerTarget', memberId, null)
  builder.write('consumerMember', memberId, null)
  builder.deadlines.push({ name: sessionDeadlineName(memberId), afterMs: null })
  cancelRebalanceDeadline(builder, memberId)
}

function releasePattern(builder: DecisionBuilder, pattern: string): void {
  if (pattern === '' || builder.group.usesPattern(pattern)) return
  builder.write('consumerPattern', pattern, null)
  builder.group.transient.patternResolutions.delete(pattern)
}

/**
 * Removes a member and frees its partitions. The decision must be built with `finishOrDowngrade`.
 */
export function removeMember(
  builder: DecisionBuilder,
  memberId: string,
  reason: RebalanceReason,
  clientReason: string | null = null,
): void {
  const { group } = builder
  const memberMetadata = must(group.members.get(memberId), 'cannot remove an unknown member')
  writeMemberTombstones(builder, memberId)
  releasePattern(builder, memberMetadata.pattern)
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
    builder.write('consumerEpoch', '', { epoch: group.epoch, metadataHash: 0 })
    builder.write('consumerTargetEpoch', '', { epoch: group.epoch, timestampMs: 0 })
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
  context: ModernGroupContext,
  groupId: string,
  memberId: string,
  deadlineKind: keyof typeof reasons,
): Decision<void> {
  const group = findConsumerGroup(context, groupId)
  if (group?.members.has(memberId) !== true) return noDecision
  const builder = new DecisionBuilder(context, group)
  removeMember(builder, memberId, reasons[deadlineKind])
  builder.log('info', 'member fenced', { memberId, reason: deadlineKind })
  return finishOrDowngrade(builder, undefined)
}

function armDeadline(
  builder: DecisionBuilder,
  memberId: string,
  deadlineKind: keyof typeof reasons,
  afterMs: number,
): void {
  const { context } = builder
  const { groupId } = builder.group
  const expired = () => fence(context, groupId, memberId, deadlineKind)
  builder.deadlines.push({
    name: (deadlineKind === 'session' ? sessionDeadlineName : rebalanceDeadlineName)(memberId),
    afterMs,
    expired,
  })
}

export function armSessionTimer(builder: DecisionBuilder, memberId: string): void {
  const classic = builder.group.members.get(memberId)?.classic
  armDeadline(builder, memberId, 'session', (classic ?? builder.settings).sessionTimeoutMs)
}

/** A member has one pending action at a time, so this replaces any earlier rebalance deadline. */
export function armRebalanceDeadline(
  builder: DecisionBuilder,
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
  { context, group }: DecisionBuilder,
  memberId: string,
): boolean => context.isArmed(group.groupId, rebalanceDeadlineName(memberId))

export function cancelRebalanceDeadline(builder: DecisionBuilder, memberId: string): void {
  builder.deadlines.push({ name: rebalanceDeadlineName(memberId), afterMs: null })
}

/** Starts all members' timers after a load or a conversion. */
export function armAllDeadlines(builder: DecisionBuilder): void {
  const { group } = builder
  for (const [memberId, { classic }] of group.members) {
    armSessionTimer(builder, memberId)
    if (group.currentAssignmentOf(memberId).state === 'unrevoked')
      armRebalanceDeadline(builder, memberId, classic === null ? 'revocation' : 'join')
  }
}
