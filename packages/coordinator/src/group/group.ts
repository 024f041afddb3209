import { assert, must, type Timer } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupProtocol } from '../requests.ts'
import type { GroupFace } from './face.ts'
import type { Rebalance } from './group-events.ts'
import type { Member } from './member.ts'
import type { PendingOfGroup } from './pending-offsets.ts'
import { type GroupState, legalPreviousStates } from './states.ts'
import type { StoredGroup, StoredGroups } from './stored-groups.ts'
import { subscribedTopics } from './subscription.ts'

/**
 * One classic group: its members, and what it waits for. Whatever must survive the coordinator is in `stored` instead,
 * which changes only when committed records are replayed. After a load the group is rebuilt from there.
 *
 * Every mailbox has one. It has no members while a modern group has the id.
 */
export class ClassicGroup implements GroupFace {
  readonly type = 'classic'
  readonly groupId: string
  readonly #stored: StoredGroups
  readonly #members = new Map<string, Member>()
  readonly #memberIdByInstance = new Map<string, string>()
  /** How many members offer each protocol. */
  readonly #offers = new Map<string, number>()
  #parkedJoins = 0
  #state: GroupState = 'Empty'

  /** Member ids that were given out and have not joined yet (KIP-394), with their deadlines. */
  readonly pendingMembers: Map<string, Timer> = new Map()
  /** Members of the current generation that have not asked for their assignment yet. */
  readonly pendingSync: Set<string> = new Set()
  /** Ends the wait for members in PreparingRebalance. */
  readonly joinTimer: Timer
  /** Ends the wait for SyncGroup requests, which begins with CompletingRebalance. */
  readonly syncTimer: Timer
  protocolType: string | null = null
  leaderId: string | null = null
  /** Set while the first rebalance of an empty group waits for more members: what is left of the longest wait. */
  initialDelayLeftMs: number | null = null
  /** A member has joined during the current step of that wait. */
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

  /** The group that has this id: a modern one, or else this one. */
  get face(): GroupFace {
    return this.stored.modern ?? this
  }

  get pendingOffsets(): PendingOfGroup {
    return this.#stored.pendingOf(this.groupId)
  }

  /** The number is 0 before the first generation. */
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

  get parkedJoins(): number {
    return this.#parkedJoins
  }

  /** True if the group has no members, no pending ones, and nothing stored. */
  get isVacant(): boolean {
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

  /** After a load the state is what the records say, so no transition is checked. */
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
    assert(!this.#members.has(member.memberId), `member ${member.memberId} joins twice`)
    if (member.groupInstanceId !== null) {
      // An instance has at most one live member (docs/internals/invariants.md, G8).
      assert(
        !this.#memberIdByInstance.has(member.groupInstanceId),
        `instance ${member.groupInstanceId} joins twice`,
      )
      this.#memberIdByInstance.set(member.groupInstanceId, member.memberId)
    }
    this.leaderId ??= member.memberId
    this.#members.set(member.memberId, member)
    this.#count(member.protocols, 1)
    if (member.parkedJoin !== null) this.#parkedJoins++
  }

  remove(memberId: string): Member {
    const member = this.mustMember(memberId)
    this.#members.delete(memberId)
    this.pendingSync.delete(memberId)
    if (member.groupInstanceId !== null) this.#memberIdByInstance.delete(member.groupInstanceId)
    this.#count(member.protocols, -1)
    if (member.parkedJoin !== null) this.#parkedJoins--
    if (this.leaderId === memberId) this.leaderId = this.#members.keys().next().value ?? null
    return member
  }

  /**
   * A static member has come back under a new id. It takes the place of the old one, its leadership included (KIP-345).
   */
  replace(oldMemberId: string, successor: Member): Member {
    const wasLeader = this.leaderId === oldMemberId
    const old = this.remove(oldMemberId)
    this.add(successor)
    if (wasLeader) this.leaderId = successor.memberId
    return old
  }

  setProtocols(member: Member, protocols: readonly GroupProtocol[]): void {
    this.#count(member.protocols, -1)
    member.protocols = protocols
    this.#count(protocols, 1)
  }

  parkJoin(member: Member, join: NonNullable<Member['parkedJoin']>): void {
    if (member.parkedJoin === null) this.#parkedJoins++
    member.parkedJoin = join
  }

  takeParkedJoin(member: Member): Member['parkedJoin'] {
    const join = member.parkedJoin
    if (join !== null) this.#parkedJoins--
    member.parkedJoin = null
    return join
  }

  get everyoneJoined(): boolean {
    return this.#parkedJoins === this.size && this.pendingMembers.size === 0
  }

  /** The longest rebalance timeout of all members, so that no member is dropped before its own. */
  get rebalanceTimeoutMs(): number {
    let longest = 0
    for (const member of this.#members.values())
      longest = Math.max(longest, member.rebalanceTimeoutMs)
    return longest
  }

  /** Tells whether a member with these protocols can be in the group together with the present ones. */
  supports(protocolType: string, protocols: readonly GroupProtocol[]): boolean {
    if (protocolType === '' || protocols.length === 0) return false
    if (this.size === 0) return true
    return (
      protocolType === this.protocolType &&
      protocols.some(protocol => this.#offers.get(protocol.name) === this.size)
    )
  }

  /**
   * Among the protocols that all members offer, selects the one that most members prefer. A tie goes to the favourite
   * of the earlier member. `replacing` decides as if one member were another already.
   */
  selectProtocol(replacing?: { readonly memberId: string; readonly by: Member }): string {
    const members = [...this.#members.values()].map(member =>
      member.memberId === replacing?.memberId ? replacing.by : member,
    )
    const offers = new Map<string, number>()
    for (const member of members) {
      for (const { name } of member.protocols) offers.set(name, (offers.get(name) ?? 0) + 1)
    }
    const votes = new Map<string, number>()
    for (const member of members) {
      const favourite = member.protocols.find(
        ({ name }) => offers.get(name) === members.length,
      )?.name
      if (favourite !== undefined) votes.set(favourite, (votes.get(favourite) ?? 0) + 1)
    }
    let selected: string | undefined
    for (const [name, count] of votes) {
      if (selected === undefined || count > must(votes.get(selected), 'a vote')) selected = name
    }
    return must(selected, `members of group ${this.groupId} have no protocol in common`)
  }

  /** Returns NONE for a present member, or else UNKNOWN_MEMBER_ID or FENCED_INSTANCE_ID. */
  checkMember(memberId: string, groupInstanceId: string | null): number {
    if (groupInstanceId !== null) {
      const current = this.#memberIdByInstance.get(groupInstanceId)
      if (current === undefined) return errorCodes.UNKNOWN_MEMBER_ID
      if (current !== memberId) return errorCodes.FENCED_INSTANCE_ID
    }
    return this.#members.has(memberId) ? errorCodes.NONE : errorCodes.UNKNOWN_MEMBER_ID
  }

  /** Does what `checkMember` does, and checks that the request names the present generation. */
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

  #count(protocols: readonly GroupProtocol[], by: number): void {
    for (const name of new Set(protocols.map(protocol => protocol.name))) {
      const count = (this.#offers.get(name) ?? 0) + by
      if (count === 0) this.#offers.delete(name)
      else this.#offers.set(name, count)
    }
  }
}
