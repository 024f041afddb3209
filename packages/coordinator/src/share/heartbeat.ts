/** Handles ShareGroupHeartbeat: joins, leaves and assignment updates. */
import { assert, keyLengthMax } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { Decision, ModernGroupContext } from '../modern/group-type.ts'
import { noPartitions, type Partitions, samePartitions, computeInline } from '../modern/target.ts'
import { metadataHash } from '../modern/topics.ts'
import {
  computeTarget,
  finishTarget,
  nextTargetInMs,
  sameNames,
  storeTarget,
  filterToSubscribed,
  type ComputedTarget,
} from './assignment.ts'
import { createChangeEmitter } from './events.ts'
import {
  initializationRetryMs,
  initialize,
  isStateConfirmed,
  hasUninitializedPartitions,
} from './initialization.ts'
import { removeMember, sessionDeadline } from './membership.ts'
import {
  type CurrentAssignment,
  toTopicPartitions,
  type ShareMember,
  type ShareRecord,
  sortedNames,
} from './records.ts'
import type { ShareHeartbeatRequest, ShareHeartbeatResponse } from './requests.ts'
import { notFoundMessage, ShareGroup, findShareGroup } from './share-group.ts'

const joinEpoch = 0
const leaveEpoch = -1
/** Clients use a UUID as their member ID. */
const memberIdLengthMax = 36
/** The heartbeat interval while the group's target assignment is computed in the background. */
const backgroundTargetIntervalMs = 100

/**
 * Marks a heartbeat that is processed again once its partitions' share state is initialized, or
 * after a timeout.
 */
export interface DeferredHeartbeat {
  readonly deferredOn: ModernGroupContext
}

export const heartbeatError = (
  errorCode: number,
  errorMessage: string | null = null,
): ShareHeartbeatResponse => ({
  errorCode,
  errorMessage,
  memberId: null,
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  assignment: null,
})

/** Validates a heartbeat independently of group state. Returns an error message, or null. */
export function validateRequest(request: ShareHeartbeatRequest): string | null {
  const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames } = request
  if (groupId.trim() === '') return "GroupId can't be empty."
  if (memberId.trim() === '' || memberId.length > memberIdLengthMax)
    return `MemberId must have 1 to ${memberIdLengthMax} characters.`
  if (rackId?.trim() === '') return "RackId can't be empty."
  if (memberEpoch < leaveEpoch) return 'MemberEpoch is invalid.'
  if (memberEpoch === joinEpoch && (subscribedTopicNames ?? []).length === 0)
    return 'SubscribedTopicNames must be set in first request.'
  if (subscribedTopicNames?.some(name => name.length > keyLengthMax) === true)
    return `A name in SubscribedTopicNames has more than ${keyLengthMax} characters.`
  return null
}

export function heartbeat(
  context: ModernGroupContext,
  request: ShareHeartbeatRequest,
): Decision<ShareHeartbeatResponse | DeferredHeartbeat> {
  const { groupId, memberId, memberEpoch } = request
  const isNew = memberEpoch === joinEpoch && context.summaryOf(groupId) === null
  const group = isNew ? new ShareGroup(groupId) : findShareGroup(context, groupId)
  if (group === undefined)
    return {
      response: heartbeatError(errorCodes.GROUP_ID_NOT_FOUND, notFoundMessage(context, groupId)),
    }
  const rejection = memberRejection(context, group, request)
  if (rejection !== null) return { response: rejection }
  if (memberEpoch === leaveEpoch) {
    const response = { ...heartbeatError(errorCodes.NONE), memberId, memberEpoch }
    return { ...removeMember(context, group, memberId, 'left'), response }
  }
  const decision = new HeartbeatDecision(context, group, request, updatedMember(group, request))
  return decision.mustWait ? decision.defer() : decision.respond()
}

/**
 * Completes a deferred heartbeat. It uses the stored member, which a later heartbeat may have
 * updated.
 */
export function resumeHeartbeat(
  context: ModernGroupContext,
  request: ShareHeartbeatRequest,
): Decision<ShareHeartbeatResponse> {
  const group = findShareGroup(context, request.groupId)
  const member = group?.members.get(request.memberId)
  if (group === undefined || member === undefined) return { response: unknownMember(request) }
  return new HeartbeatDecision(context, group, request, member).respond()
}

/** True if some of the group's subscribed partitions still have no share state. */
export function isStateMissing(context: ModernGroupContext, groupId: string): boolean {
  const group = findShareGroup(context, groupId)
  return (
    group !== undefined &&
    hasUninitializedPartitions(context, group, group.subscribedTopics().keys())
  )
}

const unknownMember = ({ groupId, memberId }: ShareHeartbeatRequest): ShareHeartbeatResponse =>
  heartbeatError(
    errorCodes.UNKNOWN_MEMBER_ID,
    `Member ${memberId} is not a member of group ${groupId}.`,
  )

const unassigned: CurrentAssignment = {
  memberEpoch: joinEpoch,
  previousMemberEpoch: joinEpoch,
  assigned: noPartitions,
}

function memberRejection(
  context: ModernGroupContext,
  group: ShareGroup,
  request: ShareHeartbeatRequest,
): ShareHeartbeatResponse | null {
  const { groupId, memberId, memberEpoch: epoch } = request
  if (!group.members.has(memberId)) {
    if (epoch !== joinEpoch) return unknownMember(request)
    const { maxSize } = context.config.settingsOf(groupId).share
    const message = `Group ${groupId} has ${group.size} members, and group.share.max.size is ${maxSize}.`
    return group.size < maxSize ? null : heartbeatError(errorCodes.GROUP_MAX_SIZE_REACHED, message)
  }
  const { memberEpoch, previousMemberEpoch } = group.currentAssignments.get(memberId) ?? unassigned
  // The member may have missed any of the responses since its previous epoch.
  const oldestValidEpoch =
    previousMemberEpoch > joinEpoch ? Math.min(previousMemberEpoch, memberEpoch) : memberEpoch
  if (epoch <= joinEpoch || (epoch >= oldestValidEpoch && epoch <= memberEpoch)) return null
  return heartbeatError(
    errorCodes.FENCED_MEMBER_EPOCH,
    `Member ${memberId} sent epoch ${epoch}, but its current epoch is ${memberEpoch}. It must rejoin.`,
  )
}

/** Returns the stored object if nothing changes. */
function updatedMember(group: ShareGroup, request: ShareHeartbeatRequest): ShareMember {
  const { clientId, clientHost } = request
  const stored = group.members.get(request.memberId)
  const rackId = request.rackId ?? stored?.rackId ?? null
  const subscribedTopicNames =
    request.subscribedTopicNames === null
      ? (stored?.subscribedTopicNames ?? [])
      : sortedNames(request.subscribedTopicNames)
  const isSame =
    stored?.rackId === rackId &&
    stored.clientId === clientId &&
    stored.clientHost === clientHost &&
    sameNames(stored.subscribedTopicNames, subscribedTopicNames)
  return isSame ? stored : { rackId, clientId, clientHost, subscribedTopicNames }
}

/**
 * Builds the decision for a validated heartbeat. One that changes nothing does not scan other
 * members or topics.
 */
class HeartbeatDecision {
  readonly #context: ModernGroupContext
  readonly #group: ShareGroup
  readonly #request: ShareHeartbeatRequest
  readonly #member: ShareMember
  readonly #records: ShareRecord[] = []
  readonly #effects: (() => void)[] = []
  #groupEpoch: number
  #heartbeatIntervalMs: number
  #isEpochNew = false
  #hasUninitialized = false

  constructor(
    context: ModernGroupContext,
    group: ShareGroup,
    request: ShareHeartbeatRequest,
    member: ShareMember,
  ) {
    this.#context = context
    this.#group = group
    this.#request = request
    this.#member = member
    this.#groupEpoch = group.epoch
    const { groupId, memberId } = request
    this.#heartbeatIntervalMs = context.config.settingsOf(groupId).share.heartbeatIntervalMs
    const stored = group.members.get(memberId)
    if (member !== stored)
      this.#records.push({ kind: 'shareMember', groupId, memberId, value: member })
    if (member !== stored || group.transient.verifiedTopicsVersion !== context.topics().version)
      this.#checkSubscriptions(stored)
  }

  /**
   * True if the response should wait for share state. Otherwise the member would get its partitions
   * only a heartbeat interval later.
   */
  get mustWait(): boolean {
    const { transient } = this.#group
    const isJoining = this.#request.memberEpoch === joinEpoch
    const isNeeded =
      this.#hasUninitialized || (isJoining && !isStateConfirmed(this.#context, this.#group))
    return isNeeded && this.#context.monotonicMs() >= transient.initializationRetryAtMs
  }

  defer(): Decision<DeferredHeartbeat> {
    return this.#decision({ deferredOn: this.#context })
  }

  respond(): Decision<ShareHeartbeatResponse> {
    const context = this.#context
    const { groupId, memberId, memberEpoch: knownEpoch, subscribedTopicNames } = this.#request
    const before = this.#group.currentAssignments.get(memberId) ?? unassigned
    const target = this.#refreshTarget()
    const current =
      target === null
        ? this.#reconcile(before, this.#group.assignmentEpoch, this.#group.targets.get(memberId))
        : this.#reconcile(before, target.epoch, target.byMember.get(memberId))
    if (this.#hasUninitialized) this.#shortenInterval(initializationRetryMs)
    if (this.#hasUninitialized || !isStateConfirmed(context, this.#group))
      this.#effects.push(() => void initialize(context, groupId))
    // A member with an old epoch may have missed the response with its assignment.
    const sendsAssignment =
      knownEpoch !== before.memberEpoch ||
      knownEpoch === joinEpoch ||
      subscribedTopicNames !== null ||
      current.assigned !== before.assigned
    return this.#decision({
      errorCode: errorCodes.NONE,
      errorMessage: null,
      memberId,
      memberEpoch: current.memberEpoch,
      heartbeatIntervalMs: this.#heartbeatIntervalMs,
      assignment: sendsAssignment ? { topicPartitions: toTopicPartitions(current.assigned) } : null,
    })
  }

  #checkSubscriptions(stored: ShareMember | undefined): void {
    const context = this.#context
    const group = this.#group
    const member = this.#member
    const { memberId } = this.#request
    const names = group.subscribedTopicsWith(memberId, member.subscribedTopicNames)
    const hash = metadataHash(names, context.topics())
    const hasNewSubscription =
      stored === undefined || !sameNames(stored.subscribedTopicNames, member.subscribedTopicNames)
    this.#hasUninitialized = hasUninitializedPartitions(context, group, names)
    if (hasNewSubscription || hash !== group.metadataHash) {
      this.#records.push(group.epochBumpRecord(hash))
      this.#groupEpoch++
      this.#isEpochNew = true
      const reason = stored === undefined ? 'joined' : 'subscriptionChanged'
      this.#effects.push(
        createChangeEmitter(
          context,
          group,
          hasNewSubscription
            ? { reason, member: { ...member, memberId } }
            : { reason: 'topicsChanged' },
        ),
      )
    } else if (!this.#hasUninitialized)
      group.transient.verifiedTopicsVersion = context.topics().version
  }

  /** Returns the new target, or null if the stored one stays for now. */
  #refreshTarget(): ComputedTarget | null {
    const context = this.#context
    const group = this.#group
    const { groupId, memberId } = this.#request
    if (group.assignmentEpoch === this.#groupEpoch) return null
    const nowMs = context.monotonicMs()
    const delayMs =
      nowMs < group.transient.nextTargetMs
        ? backgroundTargetIntervalMs
        : nextTargetInMs(context, group)
    if (delayMs > 0) {
      this.#shortenInterval(Math.ceil(delayMs))
      if (this.#isEpochNew)
        this.#effects.push(() => context.logEvent('debug', 'target delayed', { groupId, delayMs }))
      return null
    }
    const members = new Map(group.members).set(memberId, this.#member)
    const work = computeTarget(context, group, members, this.#groupEpoch)
    const first = computeInline(work)
    if (first.done !== true) {
      // Continue only after the new epoch is committed, because the log may still reject it.
      group.transient.nextTargetMs = nowMs + backgroundTargetIntervalMs
      this.#shortenInterval(backgroundTargetIntervalMs)
      this.#effects.push(() => void finishTarget(context, groupId, work))
      return null
    }
    const { records, effects } = storeTarget(context, group, first.value)
    this.#records.push(...records)
    this.#effects.push(effects)
    return first.value
  }

  /** Shortens the heartbeat interval for a member that is waiting for a change. */
  #shortenInterval(waitMs: number): void {
    this.#heartbeatIntervalMs = Math.min(this.#heartbeatIntervalMs, waitMs)
  }

  /**
   * Returns `before` if nothing changes. `assigned` keeps its identity if the partitions are the
   * same.
   */
  #reconcile(
    before: CurrentAssignment,
    memberEpoch: number,
    target: Partitions = noPartitions,
  ): CurrentAssignment {
    assert(memberEpoch <= this.#groupEpoch, 'a member epoch must not exceed the share group epoch')
    const mayDiffer = this.#isEpochNew || this.#request.subscribedTopicNames !== null
    if (memberEpoch === before.memberEpoch && !mayDiffer) return before
    const subscribed = filterToSubscribed(target, this.#member, this.#context.topics())
    const assigned = samePartitions(subscribed, before.assigned) ? before.assigned : subscribed
    if (memberEpoch === before.memberEpoch && assigned === before.assigned) return before
    const { groupId, memberId, memberEpoch: knownEpoch } = this.#request
    const previousMemberEpoch = knownEpoch === joinEpoch ? before.memberEpoch : knownEpoch
    const value = { memberEpoch, previousMemberEpoch, assigned }
    this.#records.push({ kind: 'shareCurrent', groupId, memberId, value })
    return value
  }

  #decision<Response>(response: Response): Decision<Response> {
    const { groupId, memberId } = this.#request
    const effects = this.#effects
    return {
      response,
      deadlines: [sessionDeadline(this.#context, groupId, memberId)],
      ...(this.#records.length > 0 && { records: this.#records }),
      ...(effects.length > 0 && { effects: () => effects.forEach(effect => effect()) }),
    }
  }
}
