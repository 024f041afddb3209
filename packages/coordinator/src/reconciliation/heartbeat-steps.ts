/** The parts of a heartbeat that are the same in consumer groups and streams groups. */
import { errorCodes } from '@trimaran/protocol'
import type { Decision } from '../modern/group-type.ts'
import {
  assignmentEpochOf,
  type CurrentAssignment,
  forEachOwned,
  joinEpoch,
  leaveEpoch,
  noOwnedPartitions,
  OwnedPartitionsBuilder,
  type ReportedPartitions,
  sameOwned,
  staticLeaveEpoch,
} from './current-assignment.ts'
import {
  armRebalanceDeadline,
  armSessionTimer,
  cancelRebalanceDeadline,
  hasCapacityFor,
  identityRejection,
  type MemberRejection,
  removeMember,
  unknownMember,
} from './membership.ts'
import { mayOwnAny, reconcile } from './reconcile.ts'
import type { ReconcilingBuilder } from './reconciling-builder.ts'
import type { ReconcilingGroup } from './reconciling-group.ts'
import { nextTargetInMs } from './targets.ts'

interface Sender {
  readonly memberId: string
  readonly memberEpoch: number
  readonly instanceId: string | null
  readonly mayFollowFailure?: boolean
}

/**
 * The heartbeat interval during a rebalance is 1 ms per member, and at least 100 ms. A rebalancing
 * group thus sends at most 1,000 heartbeats per second, unless its configured interval is shorter.
 */
const fastIntervalMinMs = 100
const fastIntervalMsPerMember = 1

/** Returns null if the sender may join the group, or is a member with a valid epoch. */
export function memberRejection(
  { group, settings }: ReconcilingBuilder,
  sender: Sender,
  reported: ReportedPartitions | null,
): MemberRejection | null {
  const { memberId, instanceId } = sender
  if (sender.memberEpoch !== joinEpoch)
    return identityRejection(group, memberId, instanceId) ?? epochRejection(group, sender, reported)
  if (!hasCapacityFor(group, settings.maxSize, memberId, instanceId)) {
    const message = `Group ${group.groupId} has reached its maximum of ${settings.maxSize} members (group.${group.type}.max.size).`
    return { errorCode: errorCodes.GROUP_MAX_SIZE_REACHED, message }
  }
  const instanceOwner = group.staticMemberId(instanceId) ?? memberId
  // A classic static member cannot release its instance ID, so it can always be replaced.
  if (
    instanceOwner === memberId ||
    group.currentAssignmentOf(instanceOwner).epoch === staticLeaveEpoch ||
    group.members.get(instanceOwner)?.classic
  )
    return null
  const message = `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by member ${instanceOwner}.`
  return { errorCode: errorCodes.UNRELEASED_INSTANCE_ID, message }
}

export const fenced = (reason: string): MemberRejection => ({
  errorCode: errorCodes.FENCED_MEMBER_EPOCH,
  message: `${reason} The member must abandon all its partitions and rejoin.`,
})

function epochRejection(
  group: ReconcilingGroup,
  { memberId, memberEpoch }: Sender,
  reported: ReportedPartitions | null,
): MemberRejection | null {
  if (group.members.get(memberId)?.classic) return unknownMember(group.groupId, memberId)
  const current = group.currentAssignmentOf(memberId)
  if (current.state === 'unknown' && reported?.length !== 0)
    return fenced('The member is in a state that this release does not support.')
  if (memberEpoch === current.epoch) return null
  const hasMissedResponse =
    memberEpoch < current.epoch &&
    memberEpoch === current.previousEpoch &&
    (reported ?? []).every(([key, partitions]) =>
      partitions.every(partition => assignmentEpochOf(current, key, partition) !== undefined),
    )
  if (hasMissedResponse) return null
  const relation = memberEpoch > current.epoch ? 'greater' : 'smaller'
  return fenced(
    `The member has a ${relation} epoch (${memberEpoch}) than the one known by the group coordinator (${current.epoch}).`,
  )
}

export function leave<Response>(
  builder: ReconcilingBuilder,
  { memberId, memberEpoch }: Sender,
  response: Response,
): Decision<Response> {
  if (memberEpoch === leaveEpoch) {
    removeMember(builder, memberId, 'left')
    return builder.finish(response)
  }
  const before = builder.group.currentAssignmentOf(memberId)
  if (before.epoch === staticLeaveEpoch) return builder.build(response)
  // A static member is leaving temporarily. Its partitions stay reserved until its session expires.
  // Their assignment epochs are reset to 0, the epoch at which its replacement starts.
  const assigned = new OwnedPartitionsBuilder<string>()
  forEachOwned(before.assigned, (key, partition) => assigned.put(key, partition, joinEpoch))
  builder.writeCurrentAssignment(memberId, {
    epoch: staticLeaveEpoch,
    previousEpoch: before.epoch,
    state: 'stable',
    assigned,
    revoking: noOwnedPartitions,
  })
  cancelRebalanceDeadline(builder, memberId)
  return builder.build(response)
}

export interface MemberStep<Key extends string = string> {
  readonly current: CurrentAssignment<Key>
  /** True if the client missed a response, or may have. */
  readonly isBehind: boolean
  /** True if the client may not have its current assignment. */
  readonly needsAssignment: boolean
}

const resendCounts = new WeakMap<CurrentAssignment<string>, number>()
/** Bounds the delay from a client that reconnects for every heartbeat and ignores a partition. */
const resendsMax = 50

/**
 * A client that missed the response which gave it partitions sees no change when they are revoked,
 * so it would never acknowledge that. Returns true if it should first get them again. That ends
 * once a repetition has arrived, because a client may also ignore a partition of a deleted topic.
 */
function needsGrantResent(
  before: CurrentAssignment<string>,
  next: CurrentAssignment<string> | null,
  reported: ReportedPartitions | null,
  mayFollowFailure: boolean,
): boolean {
  if (next?.state !== 'unrevoked' || mayOwnAny(reported, next.revoking)) return false
  const count = resendCounts.get(before) ?? 0
  if (count >= (mayFollowFailure ? resendsMax : 1)) return false
  resendCounts.set(before, count + 1)
  return true
}

/** Reconciles a member whose metadata is stored, and renews its deadlines. */
export function advanceMember<Key extends string>(
  builder: ReconcilingBuilder<Key>,
  { memberId, memberEpoch, mayFollowFailure = false }: Sender,
  reported: ReportedPartitions | null,
  hasNewSubscription = false,
): MemberStep<Key> {
  const { group, topics } = builder
  const before = group.currentAssignmentOf(memberId)
  // If the client missed a response, resend the current epoch and assignment without reconciling.
  // Otherwise a second lost response would leave the client two epochs behind, and it would be
  // fenced.
  const hasOldEpoch = memberEpoch !== joinEpoch && memberEpoch !== before.epoch
  const mayOwnUnreported = memberEpoch !== joinEpoch
  const planned = hasOldEpoch
    ? null
    : reconcile(group, { memberId, reported, mayOwnUnreported, hasNewSubscription }, topics)
  const isBehind =
    hasOldEpoch ||
    (!hasNewSubscription && needsGrantResent(before, planned, reported, mayFollowFailure))
  const next = isBehind ? null : planned
  if (next !== null) builder.writeCurrentAssignment(memberId, next)
  if (next?.state === 'unrevoked') armRebalanceDeadline(builder, memberId, 'revocation')
  else if (next !== null || memberEpoch === joinEpoch) cancelRebalanceDeadline(builder, memberId)
  if (next?.state === 'unreleased' && before.state !== 'unreleased')
    builder.log('debug', 'member waiting for a partition', { memberId })
  armSessionTimer(builder, memberId)
  const current = next ?? before
  // Resend the assignment while the member reports partitions but has not revoked. It may have
  // missed the response that asked it to, and librdkafka does not always follow a lost response
  // with a full request.
  const mayHaveMissed = current.state === 'unrevoked' && reported !== null
  const hasChanged = next !== null && !sameOwned(before.assigned, current.assigned)
  return { current, isBehind, needsAssignment: hasChanged || isBehind || mayHaveMissed }
}

/**
 * Computes the next heartbeat interval. Members see changes only when they heartbeat, so the
 * configured interval is used for stable groups, and a member that is waiting for a change gets a
 * short one. The others back off as the last target assignment ages, because members tend to join
 * in bursts.
 */
export function nextHeartbeatIntervalMs(
  builder: ReconcilingBuilder,
  { current, isBehind }: MemberStep,
  { minMs, awaitsCoordinator }: { readonly minMs: number; readonly awaitsCoordinator: boolean },
): number {
  const { context, group, settings } = builder
  const configuredMs = settings.heartbeatIntervalMs
  const fastMs = Math.max(fastIntervalMinMs, minMs, group.size * fastIntervalMsPerMember)
  const clamp = (ms: number) => Math.min(configuredMs, Math.ceil(Math.max(fastMs, ms)))
  const targetAgeMs = Math.abs(context.wallMs() - group.targetTimestampMs)
  // A member that waits for another member's partition polls fast, but only for two intervals. The
  // owner is asked to revoke within one interval, so after two it is probably stuck.
  const awaitsOwner = current.state === 'unreleased' && targetAgeMs < 2 * configuredMs
  if (awaitsCoordinator || isBehind || awaitsOwner) return clamp(0)
  if (group.needsTarget) return clamp(nextTargetInMs(builder))
  return group.size === 1 ? configuredMs : clamp(targetAgeMs / 2)
}
