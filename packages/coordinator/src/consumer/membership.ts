/**
 * Adds, updates and removes consumer group members of either protocol, and manages their timeouts.
 */
import { equalBytes, must, type RebalanceReason } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type Decision, type ModernGroupContext, noDecision } from '../modern/group-type.ts'
import { Draft } from './draft.ts'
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
  draft: Draft,
  memberId: string,
  memberMetadata: MemberMetadata,
  clientReason: string | null = null,
): boolean {
  const { group, settings } = draft
  const predecessor = group.staticMemberId(memberMetadata.instanceId) ?? memberId
  const before = group.members.get(predecessor)
  if (predecessor === memberId && before !== undefined && sameMetadata(before, memberMetadata))
    return false
  const assignorBefore = group.preferredAssignor(settings.assignors)
  if (predecessor === memberId) draft.write('consumerMember', memberId, memberMetadata)
  else replaceStaticMember(draft, predecessor, memberId, memberMetadata)
  const { topicNames, pattern } = before ?? noSubscription
  releasePattern(draft, pattern)
  const hasNewNames = !sameNames(topicNames, memberMetadata.topicNames)
  const hasNewPattern = pattern !== memberMetadata.pattern
  // If the member had no pattern and its new one is not resolved yet, the group epoch is bumped
  // later, when the pattern is resolved.
  const bumpsForPattern = pattern !== '' || group.matches.has(memberMetadata.pattern)
  const bump = (reason: RebalanceReason) =>
    draft.bumpGroupEpoch({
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
      ({ name, metadata }, at) =>
        name === theirs[at]?.name && equalBytes(metadata, theirs[at].metadata),
    )
  )
}

/**
 * Handles a static member that rejoined with a new member ID. It inherits the old member's target
 * and partitions.
 */
function replaceStaticMember(
  draft: Draft,
  oldMemberId: string,
  memberId: string,
  memberMetadata: MemberMetadata,
): void {
  const { group } = draft
  if (group.members.has(memberId)) removeMember(draft, memberId, 'replaced')
  const target = group.targets.get(oldMemberId) ?? null
  const { assigned } = group.currentAssignmentOf(oldMemberId)
  writeMemberTombstones(draft, oldMemberId)
  draft.write('consumerMember', memberId, memberMetadata)
  draft.write('consumerTarget', memberId, target)
  draft.writeCurrentAssignment(memberId, { ...initialAssignment, assigned })
  draft.log('info', 'static member replaced', {
    instanceId: memberMetadata.instanceId,
    oldMemberId,
    memberId,
  })
}

function writeMemberTombstones(draft: Draft, memberId: string): void {
  draft.write('consumerCurrentAssignment', memberId, null)
  draft.write('consumerTarget', memberId, null)
  draft.write('consumerMember', memberId, null)
  draft.deadlines.push({ name: sessionName(memberId), afterMs: null })
  cancelRebalanceDeadline(draft, memberId)
}

function releasePattern(draft: Draft, pattern: string): void {
  if (pattern === '' || draft.group.usesPattern(pattern)) return
  draft.write('consumerPattern', pattern, null)
  draft.group.transient.patternResolutions.delete(pattern)
}

/**
 * Removes a member and frees its partitions. The decision must be built with `finishOrDowngrade`.
 */
export function removeMember(
  draft: Draft,
  memberId: string,
  reason: RebalanceReason,
  clientReason: string | null = null,
): void {
  const { group } = draft
  const memberMetadata = must(group.members.get(memberId), 'cannot remove an unknown member')
  writeMemberTombstones(draft, memberId)
  releasePattern(draft, memberMetadata.pattern)
  draft.bumpGroupEpoch({
    reason,
    member: { memberId, memberMetadata },
    isRemoval: true,
    clientReason,
  })
  // No heartbeat will trigger a target assignment for an empty group, so advance the target epoch
  // now. The zero timestamp lets the next member get a target without waiting for the assignment
  // interval (KAFKA-20442).
  if (group.isEmpty) {
    draft.write('consumerEpoch', '', { epoch: group.epoch, metadataHash: 0 })
    draft.write('consumerTargetEpoch', '', { epoch: group.epoch, timestampMs: 0 })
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

export const sessionName = (memberId: string): string => `session ${memberId}`
const rebalanceDeadlineName = (memberId: string): string => `rebalance ${memberId}`

function fence(
  context: ModernGroupContext,
  groupId: string,
  memberId: string,
  deadlineKind: keyof typeof reasons,
): Decision<void> {
  const group = findConsumerGroup(context, groupId)
  if (group?.members.has(memberId) !== true) return noDecision
  const draft = new Draft(context, group)
  removeMember(draft, memberId, reasons[deadlineKind])
  draft.log('info', 'member fenced', { memberId, reason: deadlineKind })
  return finishOrDowngrade(draft, undefined)
}

function armDeadline(
  draft: Draft,
  memberId: string,
  deadlineKind: keyof typeof reasons,
  afterMs: number,
): void {
  const { context } = draft
  const { groupId } = draft.group
  const expired = () => fence(context, groupId, memberId, deadlineKind)
  draft.deadlines.push({
    name: (deadlineKind === 'session' ? sessionName : rebalanceDeadlineName)(memberId),
    afterMs,
    expired,
  })
}

export function armSession(draft: Draft, memberId: string): void {
  const classic = draft.group.members.get(memberId)?.classic
  armDeadline(draft, memberId, 'session', (classic ?? draft.settings).sessionTimeoutMs)
}

/** A member has one pending action at a time, so this replaces any earlier rebalance deadline. */
export function armRebalanceDeadline(draft: Draft, memberId: string, action: PendingAction): void {
  const { rebalanceTimeoutMs } = must(
    draft.group.members.get(memberId),
    'cannot set a rebalance deadline for an unknown member',
  )
  armDeadline(draft, memberId, action, rebalanceTimeoutMs)
}

export const hasRebalanceDeadline = ({ context, group }: Draft, memberId: string): boolean =>
  context.isArmed(group.groupId, rebalanceDeadlineName(memberId))

export function cancelRebalanceDeadline(draft: Draft, memberId: string): void {
  draft.deadlines.push({ name: rebalanceDeadlineName(memberId), afterMs: null })
}

/** Starts all members' timers after a load or a conversion. */
export function armAllDeadlines(draft: Draft): void {
  const { group } = draft
  for (const [memberId, { classic }] of group.members) {
    armSession(draft, memberId)
    if (group.currentAssignmentOf(memberId).state === 'unrevoked')
      armRebalanceDeadline(draft, memberId, classic === null ? 'revocation' : 'join')
  }
}
