import { assert, must, type Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupProtocol } from '../requests.ts'
import type { GroupSummary } from './summary.ts'
import type { Rebalance } from './group-events.ts'
import type { Member } from './member.ts'
import type { GroupPendingOffsets } from './pending-offsets.ts'
import { type GroupState, legalPreviousStates } from './states.ts'
import type { StoredGroup, StoredGroups } from './stored-groups.ts'
import { subscribedTopics } from './subscription.ts'

/**
 * The in-memory state of a classic group: its members, timers, and the JoinGroup and SyncGroup
 * requests that await a response. State that must survive a coordinator failover is in `stored`,
 * which changes only when committed records are replayed. After a load the group is rebuilt from
 * it.
 *
 * The shard creates an instance for a group ID of any type. It has no members while the ID belongs
 * to a consumer or share group.
 */
export class ClassicGroup implements GroupSummary {
  readonly type = 'classic'
  readonly groupId: string
  readonly #stored: StoredGroups
  readonly #members = new Map<string, Member>()
  readonly #memberIdByInstance = new Map<string, string>()
  /** How many members offer each protocol. */
  readonly #protocolSupportCounts = new Map<string, number>()
  #awaitingJoinCount = 0
  #state: GroupState = 'Empty'

  /** Member IDs that were issued but have not joined yet (KIP-394), with their timers. */
  readonly pendingMembers: Map<string, Timer> = new Map()
  /** Members of the current generation that have not sent SyncGroup yet. */
  readonly pendingSync: Set<string> = new Set()
  /** The timeout for members to join in PreparingRebalance. */
  readonly joinTimer: Timer
  /** The timeout for SyncGroup requests, from the start of CompletingRebalance. */
  readonly syncTimer: Timer
  protocolType: string | null = null
  leaderId: string | null = null
  /**
   * The time by which the initial rebalance delay can still be extended. Null outside that delay.
   */
  initialDelayLeftMs: number | null = null
  /** True if a member joined during the current delay period. */
  joinedDuringDelay = false
  /** Null while the group is stable or empty. */
  rebalance: Rebalance | null = null

  constructor(
    groupId: string,
    options: {
      readonly stored: StoredGroups
      readonly joinTimer: Timer
      readonly syncTimer: Timer
    },
  ) {
    this.groupId = groupId
    this.#stored = options.stored
    this.joinTimer = options.joinTimer
    this.syncTimer = options.syncTimer
  }

  get stored(): StoredGroup {
    return this.#stored.get(this.groupId)
  }

  /** The consumer or share group with this ID if there is one; otherwise this group. */
  get summary(): GroupSummary {
    return this.stored.modernGroup ?? this
  }

  get pendingOffsets(): GroupPendingOffsets {
    return this.#stored.pendingOffsetsOf(this.groupId)
  }

  /** 0 before the first generation. */
  get generation(): number {
    return this.stored.metadata?.generation ?? 0
  }

  get protocolName(): string | null {
    return this.stored.metadata?.protocolName ?? null
  }

  get state(): GroupState {
    return this.#state
  }

  get size(): number {
    return this.#members.size
  }

  get isEmpty(): boolean {
    return this.#state === 'Empty'
  }

  get awaitingJoinCount(): number {
    return this.#awaitingJoinCount
  }

  /** True if the group has no members, no pending ones, and nothing stored. */
  get isNonexistent(): boolean {
    return this.size === 0 && this.pendingMembers.size === 0 && !this.#stored.has(this.groupId)
  }

  subscribedTopics(): ReadonlySet<string> | null {
    return subscribedTopics(this)
  }

  transitionTo(next: GroupState): void {
    assert(
      legalPreviousStates[next].has(this.#state),
      `group ${this.groupId} cannot go from ${this.#state} to ${next}`,
    )
    this.#state = next
  }

  /** Sets the state after a load, without validating the transition. */
  restore(state: GroupState): void {
    this.#state = state
  }

  memberIds(): Iterable<string> {
    return this.#members.keys()
  }

  members(): IterableIterator<Member> {
    return this.#members.values()
  }

  member(memberId: string): Member | undefined {
    return this.#members.get(memberId)
  }

  mustMember(memberId: string): Member {
    return must(this.#members.get(memberId), `no member ${memberId} in group ${this.groupId}`)
  }

  staticMemberId(groupInstanceId: string): string | undefined {
    return this.#memberIdByInstance.get(groupInstanceId)
  }

  add(member: Member): void {
    assert(!this.#members.has(member.memberId), `member ${member.memberId} has already joined`)
    if (member.groupInstanceId !== null) {
      // A static instance has at most one live member (invariant G8 in
      // docs/internals/invariants.md).
      assert(
        !this.#memberIdByInstance.has(member.groupInstanceId),
        `instance ${member.groupInstanceId} has already joined`,
      )
      this.#memberIdByInstance.set(member.groupInstanceId, member.memberId)
    }
    this.leaderId ??= member.memberId
    this.#members.set(member.memberId, member)
    this.#countProtocols(member.protocols, 1)
    if (member.awaitingJoin !== null) this.#awaitingJoinCount++
  }

  remove(memberId: string): Member {
    const member = this.mustMember(memberId)
    this.#members.delete(memberId)
    this.pendingSync.delete(memberId)
    if (member.groupInstanceId !== null) this.#memberIdByInstance.delete(member.groupInstanceId)
    this.#countProtocols(member.protocols, -1)
    if (member.awaitingJoin !== null) this.#awaitingJoinCount--
    if (this.leaderId === memberId) this.leaderId = this.#members.keys().next().value ?? null
    return member
  }

  /**
   * Replaces a static member that rejoined with a new ID. The replacement inherits group leadership
   * (KIP-345).
   */
  replace(oldMemberId: string, successor: Member): Member {
    const wasLeader = this.leaderId === oldMemberId
    const old = this.remove(oldMemberId)
    this.add(successor)
    if (wasLeader) this.leaderId = successor.memberId
    return old
  }

  setProtocols(member: Member, protocols: readonly GroupProtocol[]): void {
    this.#countProtocols(member.protocols, -1)
    member.protocols = protocols
    this.#countProtocols(protocols, 1)
  }

  setAwaitingJoin(member: Member, join: NonNullable<Member['awaitingJoin']>): void {
    if (member.awaitingJoin === null) this.#awaitingJoinCount++
    member.awaitingJoin = join
  }

  takeAwaitingJoin(member: Member): Member['awaitingJoin'] {
    const join = member.awaitingJoin
    if (join !== null) this.#awaitingJoinCount--
    member.awaitingJoin = null
    return join
  }

  get hasAllMembersJoined(): boolean {
    return this.#awaitingJoinCount === this.size && this.pendingMembers.size === 0
  }

  /**
   * The longest rebalance timeout of any member, so that none is removed before its own timeout.
   */
  get rebalanceTimeoutMs(): number {
    let longest = 0
    for (const member of this.#members.values())
      longest = Math.max(longest, member.rebalanceTimeoutMs)
    return longest
  }

  /** Returns true if a member with these protocols is compatible with the current members. */
  supports(protocolType: string, protocols: readonly GroupProtocol[]): boolean {
    if (protocolType === '' || protocols.length === 0) return false
    if (this.size === 0) return true
    return (
      protocolType === this.protocolType &&
      protocols.some(protocol => this.#protocolSupportCounts.get(protocol.name) === this.size)
    )
  }

  /**
   * Selects the protocol that most members prefer, among those that all support. Ties go to the
   * earlier member's choice. `replacing` evaluates the vote as if a member had already been
   * replaced.
   */
  selectProtocol(replacing?: { readonly memberId: string; readonly by: Member }): string {
    const members = [...this.#members.values()].map(member =>
      member.memberId === replacing?.memberId ? replacing.by : member,
    )
    const supportCounts = new Map<string, number>()
    for (const member of members) {
      for (const { name } of member.protocols)
        supportCounts.set(name, (supportCounts.get(name) ?? 0) + 1)
    }
    const votes = new Map<string, number>()
    for (const member of members) {
      const preferred = member.protocols.find(
        ({ name }) => supportCounts.get(name) === members.length,
      )?.name
      if (preferred !== undefined) votes.set(preferred, (votes.get(preferred) ?? 0) + 1)
    }
    let selected: string | undefined
    for (const [name, count] of votes) {
      if (
        selected === undefined ||
        count > must(votes.get(selected), 'the selected protocol has no votes')
      )
        selected = name
    }
    return must(selected, `members of group ${this.groupId} have no protocol in common`)
  }

  /** Returns NONE for a current member; otherwise UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID. */
  checkMember(memberId: string, groupInstanceId: string | null): number {
    if (groupInstanceId !== null) {
      const current = this.#memberIdByInstance.get(groupInstanceId)
      if (current === undefined) return errorCodes.UNKNOWN_MEMBER_ID
      if (current !== memberId) return errorCodes.FENCED_INSTANCE_ID
    }
    return this.#members.has(memberId) ? errorCodes.NONE : errorCodes.UNKNOWN_MEMBER_ID
  }

  /** Like `checkMember`, but also checks the request's generation. */
  checkGeneration(request: {
    readonly memberId: string
    readonly groupInstanceId: string | null
    readonly generationId: number
  }): number {
    const errorCode = this.checkMember(request.memberId, request.groupInstanceId)
    if (errorCode !== errorCodes.NONE) return errorCode
    return request.generationId === this.generation
      ? errorCodes.NONE
      : errorCodes.ILLEGAL_GENERATION
  }

  #countProtocols(protocols: readonly GroupProtocol[], by: number): void {
    for (const name of new Set(protocols.map(protocol => protocol.name))) {
      const count = (this.#protocolSupportCounts.get(name) ?? 0) + by
      if (count === 0) this.#protocolSupportCounts.delete(name)
      else this.#protocolSupportCounts.set(name, count)
    }
  }
}
