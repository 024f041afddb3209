/**
 * A member of a classic group, and its conversion from JoinGroup requests and to and from records.
 */
import { emptyBytes, equalBytes, type Timer } from '@trimaran/common'
import type {
  GroupProtocol,
  JoinGroupRequest,
  JoinGroupResponse,
  SyncGroupResponse,
} from '../requests.ts'
import type { MemberRecord } from './records.ts'

export type Reply<T> = (response: T) => void

/** A JoinGroup request that is waiting for the rebalance to complete. */
export interface AwaitingJoin {
  readonly reply: Reply<JoinGroupResponse>
  /**
   * True if this response carries the client's new member ID. If it is lost, the client rejoins as
   * a different member.
   */
  readonly carriesNewMemberId: boolean
}

export interface Member {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  sessionTimeoutMs: number
  rebalanceTimeoutMs: number
  protocols: readonly GroupProtocol[]
  /** The assignment in the current generation; empty until the leader's assignment is stored. */
  assignment: Uint8Array
  awaitingJoin: AwaitingJoin | null
  /** Responds to a SyncGroup request that is waiting for the leader's assignment. */
  awaitingSync: Reply<SyncGroupResponse> | null
  /** True while the member waits for its first JoinGroup response, and cannot send heartbeats. */
  isNew: boolean
  readonly session: Timer
}

export const metadataFor = (member: Member, protocolName: string | null): Uint8Array =>
  member.protocols.find(protocol => protocol.name === protocolName)?.metadata ?? emptyBytes

/**
 * True if protocols, metadata and order are the same: the request is a retry, or a rejoin that
 * changes nothing.
 */
export function hasSameProtocols(member: Member, protocols: readonly GroupProtocol[]): boolean {
  return (
    member.protocols.length === protocols.length &&
    member.protocols.every((mine, index) => {
      const theirs = protocols[index]
      return (
        theirs !== undefined &&
        mine.name === theirs.name &&
        equalBytes(mine.metadata, theirs.metadata)
      )
    })
  )
}

/** Copies the protocols, because a request's fields are views of its connection's buffer. */
export const copyProtocols = (request: JoinGroupRequest): readonly GroupProtocol[] =>
  request.protocols.map(({ name, metadata }) => ({ name, metadata: metadata.slice() }))

export function memberFromRequest(
  request: JoinGroupRequest,
  memberId: string,
  session: Timer,
): Member {
  return {
    memberId,
    groupInstanceId: request.groupInstanceId,
    clientId: request.clientId,
    clientHost: request.clientHost,
    sessionTimeoutMs: request.sessionTimeoutMs,
    rebalanceTimeoutMs: rebalanceTimeoutOf(request),
    protocols: copyProtocols(request),
    assignment: emptyBytes,
    awaitingJoin: null,
    awaitingSync: null,
    isNew: false,
    session,
  }
}

/**
 * Only the selected protocol's metadata is stored, so a loaded member supports only that protocol.
 */
export function memberFromRecord(
  record: MemberRecord,
  protocolName: string | null,
  session: Timer,
): Member {
  return {
    memberId: record.memberId,
    groupInstanceId: record.groupInstanceId,
    clientId: record.clientId,
    clientHost: record.clientHost,
    sessionTimeoutMs: record.sessionTimeoutMs,
    rebalanceTimeoutMs:
      record.rebalanceTimeoutMs < 0 ? record.sessionTimeoutMs : record.rebalanceTimeoutMs,
    protocols: [{ name: protocolName ?? '', metadata: record.subscription }],
    assignment: record.assignment,
    awaitingJoin: null,
    awaitingSync: null,
    isNew: false,
    session,
  }
}

export function toMemberRecord(
  member: Member,
  protocolName: string | null,
  assignment: Uint8Array,
): MemberRecord {
  return {
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    sessionTimeoutMs: member.sessionTimeoutMs,
    subscription: metadataFor(member, protocolName),
    assignment,
  }
}

/** JoinGroup v0 has no rebalance timeout, and uses the session timeout. */
export const rebalanceTimeoutOf = (request: JoinGroupRequest): number =>
  request.rebalanceTimeoutMs < 0 ? request.sessionTimeoutMs : request.rebalanceTimeoutMs
