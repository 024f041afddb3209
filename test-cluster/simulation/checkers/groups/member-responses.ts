import type { NodeId } from '@trimaran/common'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import { violated } from '../violation.ts'
import type { GroupType, PartitionName, Signature } from './records.ts'
import type { Group, Member, MemberWatch } from './stored-groups.ts'
import { mayCommit, memberText, StoredGroups } from './stored-groups.ts'

/** The client-side state of a consumer, share or streams group member. */
export interface Participant {
  readonly type: GroupType
  readonly group: string
  readonly memberId: string
  readonly instanceId: string | null
  /** The partitions that it may be reading. Empty for share group members, which never revoke. */
  readonly held: readonly PartitionName[]
}

export interface HeartbeatSent {
  readonly epoch: number
  /** This is null if the request does not list partitions. */
  readonly owned: readonly PartitionName[] | null
}

export interface HeartbeatResult {
  readonly errorCode: number
  readonly epoch: number
  /** The assignment in the response or, if there is none, the member's current assignment. */
  readonly assigned: readonly PartitionName[]
}

interface Session {
  readonly participant: Participant
  /** The leader epoch and send time of the last heartbeat that a coordinator accepted. */
  heard: { readonly leaderEpoch: number; readonly atMs: number } | null
}

/** Retriable errors that carry no information about the group. */
const retriableErrors: ReadonlySet<number> = new Set([
  errorCodes.COORDINATOR_LOAD_IN_PROGRESS,
  errorCodes.COORDINATOR_NOT_AVAILABLE,
  errorCodes.NOT_COORDINATOR,
])

const isSame = (a: readonly string[], b: readonly string[]): boolean => a.join() === b.join()

/**
 * Checks the responses to consumer, share and streams group members against the committed log.
 *
 * - G9: each response matches a committed state.
 * - G11: each error is justified by a committed state.
 * - G12: a partition is not taken from a member that still holds it, unless the member is removed.
 * - G13: a member is not removed before its session times out.
 */
export class MemberResponseChecker implements MemberWatch {
  readonly stored = new StoredGroups(this)
  readonly #sessions = new Map<string, Session>()
  readonly #sessionTimeoutMs: number
  readonly #nowMs: () => number

  constructor(sessionTimeoutMs: number, nowMs: () => number) {
    this.#sessionTimeoutMs = sessionTimeoutMs
    this.#nowMs = nowMs
  }

  changed(change: Parameters<MemberWatch['changed']>[0]): void {
    const { memberId, before, after, leaderEpoch } = change
    const session = this.#sessions.get(memberId)
    if (session === undefined) return
    if (after !== null) {
      const isTaken = (one: string): boolean => before.owned.has(one) && !after.owned.has(one)
      const taken = session.participant.held.find(isTaken)
      if (taken !== undefined) violated('G12', `${memberId} lost ${taken} while still reading it`)
      return
    }
    const { heard } = session
    session.heard = null
    if (heard?.leaderEpoch !== leaderEpoch || before.revoking.length > 0) return
    const idleMs = this.#nowMs() - heard.atMs
    if (before.instanceId === null && idleMs < this.#sessionTimeoutMs)
      violated('G13', `${memberId} is removed ${idleMs} ms after it sent a heartbeat`)
  }

  /**
   * Called when a member sends a heartbeat. The returned function checks the response and returns
   * false for a stale assignment. As in Kafka, a deposed coordinator returns those until it
   * discovers its successor.
   */
  heartbeat(
    nodeId: NodeId,
    participant: Participant,
    sent: HeartbeatSent,
  ): (reported: HeartbeatResult) => boolean {
    const { group, memberId } = participant
    const session = this.#sessions.get(memberId) ?? { participant, heard: null }
    this.#sessions.set(memberId, session)
    if (sent.epoch < 0) session.heard = null
    const validStates = this.stored.beginRequest(nodeId, group)
    const heard = { leaderEpoch: this.stored.leaderEpochOf(nodeId, group), atMs: this.#nowMs() }
    return reported => {
      const { errorCode } = reported
      if (retriableErrors.has(errorCode) || (errorCode === errorCodes.NONE && sent.epoch === -1))
        return true
      const explains = (state: Group): boolean => isExplained(state, participant, sent, reported)
      if (!validStates.known().some(explains)) {
        const what =
          errorCode === errorCodes.NONE
            ? `epoch ${reported.epoch} with [${reported.assigned.join(' ')}]`
            : errorInfo(errorCode).name
        const states = new Set(
          validStates.known().map(one => memberText(one.members.get(memberId))),
        )
        violated(
          errorCode === errorCodes.NONE ? 'G9' : 'G11',
          `node ${nodeId} responded to epoch ${sent.epoch} of ${memberId} in ${group} with ${what}, but the log has ${[...states].join(', then ')}`,
        )
      }
      if (errorCode !== errorCodes.NONE || sent.epoch < 0) return true
      session.heard = this.stored.get(group).members.has(memberId) ? heard : null
      return validStates.current().some(explains)
    }
  }

  /** Called when a member commits offsets. The returned function checks each partition's error. */
  commit(
    nodeId: NodeId,
    group: string,
    by: Signature,
    topic: string,
    partitions: readonly number[],
  ): (errorCode: number) => void {
    const validStates = this.stored.beginRequest(nodeId, group)
    return errorCode => {
      if (errorCode !== errorCodes.STALE_MEMBER_EPOCH && errorCode !== errorCodes.UNKNOWN_MEMBER_ID)
        return
      if (
        validStates.known().some(state => partitions.some(one => !mayCommit(state, by, topic, one)))
      )
        return
      violated(
        'G11',
        `node ${nodeId} rejected a valid commit by ${by.memberId} in epoch ${by.epoch} with ${errorInfo(errorCode).name}`,
      )
    }
  }

  /** Called when a group is described. The returned function checks the group and member epochs. */
  describing(
    nodeId: NodeId,
    group: string,
  ): (reported: {
    readonly groupEpoch: number
    readonly members: readonly { readonly memberId: string; readonly memberEpoch: number }[]
  }) => void {
    const validStates = this.stored.beginRequest(nodeId, group)
    return ({ groupEpoch, members }) => {
      const explains = (state: Group): boolean =>
        state.epoch === groupEpoch &&
        state.members.size === members.length &&
        members.every(one => state.members.get(one.memberId)?.epoch === one.memberEpoch)
      if (validStates.known().some(explains)) return
      const reportedMembers = members.map(
        ({ memberId, memberEpoch }) => `${memberId} at ${memberEpoch}`,
      )
      violated(
        'G9',
        `node ${nodeId} describes ${group} at ${groupEpoch} with ${reportedMembers.join(', ')}`,
      )
    }
  }
}

function isExplained(
  state: Group,
  { type, memberId, instanceId }: Participant,
  sent: HeartbeatSent,
  reported: HeartbeatResult,
): boolean {
  const member = state.members.get(memberId)
  switch (reported.errorCode) {
    case errorCodes.NONE:
      // A static member that leaves temporarily stays in the group.
      if (sent.epoch < 0) return member?.epoch === sent.epoch
      return member?.epoch === reported.epoch && isSame(member.assigned, reported.assigned)
    case errorCodes.FENCED_MEMBER_EPOCH:
      return member !== undefined && isFenced(member, sent, type)
    case errorCodes.UNKNOWN_MEMBER_ID:
      // Joining a share group waits for partition state, and the session may expire in the
      // meantime.
      return member === undefined && (sent.epoch !== 0 || type === 'share')
    case errorCodes.GROUP_ID_NOT_FOUND:
      return state.type !== type && (sent.epoch !== 0 || type === 'consumer')
    case errorCodes.GROUP_MAX_SIZE_REACHED:
      return member === undefined
    case errorCodes.FENCED_INSTANCE_ID:
    case errorCodes.UNRELEASED_INSTANCE_ID:
      return [...state.members].some(
        ([other, one]) =>
          other !== memberId && instanceId !== null && one.instanceId === instanceId,
      )
    default:
      return false
  }
}

/**
 * The previous epoch is accepted, as a response may have been lost, if the member owns only
 * assigned partitions.
 */
function isFenced(member: Member, { epoch, owned }: HeartbeatSent, type: GroupType): boolean {
  if (epoch <= 0 || epoch === member.epoch) return false
  if (epoch > member.epoch || epoch !== member.previousEpoch) return true
  return type !== 'share' && owned?.every(one => member.assigned.includes(one)) !== true
}
