import { assert, type LogEvent, type Steps } from '@trimaran/common'
import type { MembershipSettings } from '@trimaran/metadata'
import {
  type Deadline,
  type Decision,
  type ModernGroupContext,
  noDecision,
} from '../modern/group-type.ts'
import type { Partitions } from '../modern/target.ts'
import type { TopicsView } from '../modern/topics.ts'
import {
  type CurrentAssignment,
  forEachOwned,
  initialAssignment,
  type OwnedPartitions,
} from './current-assignment.ts'
import { type EpochBumpCause, createRebalanceEmitter } from './events.ts'
import type {
  BaseMember,
  GroupEpoch,
  KeyedRecord,
  ReconcilingGroup,
  TargetEpoch,
} from './reconciling-group.ts'

export interface ComputedTarget<Key extends string = string> {
  readonly epoch: number
  readonly metadataHash: number
  readonly assignor: string
  readonly members: readonly { readonly memberId: string; readonly instanceId: string | null }[]
  readonly targets: ReadonlyMap<string, Partitions<Key>>
}

/**
 * Builds a decision (records plus a response). Each step must see the previous step's result, and
 * all records must go in one batch, so the builder applies its records to the group immediately and
 * rolls them back in `build`. The group changes permanently only when the log accepts them. `build`
 * must be called within the operation that created the builder.
 */
export abstract class ReconcilingBuilder<
  Key extends string = string,
  Member extends BaseMember = BaseMember,
  Group extends ReconcilingGroup<Key, Member> = ReconcilingGroup<Key, Member>,
> {
  readonly context: ModernGroupContext
  readonly group: Group
  readonly topics: TopicsView
  abstract readonly settings: MembershipSettings
  /**
   * Starts a later decision on the stored group, or returns undefined if the ID has no
   * group of this type. It does not retain this builder.
   */
  abstract readonly nextBuilder: () => ReconcilingBuilder<Key, Member, Group> | undefined
  readonly deadlines: Deadline[] = []
  /** These run once the records are committed. */
  readonly effects: (() => void)[] = []
  /** The reasons for a rebalance, for the journal. */
  readonly causes: EpochBumpCause[] = []
  readonly #logLines: Parameters<LogEvent>[] = []
  readonly #records: KeyedRecord[] = []
  readonly #overwritten: KeyedRecord[] = []
  readonly #hadTargetsWithoutEpochRecord: boolean
  readonly #sizeBefore: number
  #isEpochBumped = false

  constructor(context: ModernGroupContext, group: Group) {
    this.context = context
    this.group = group
    this.topics = context.topics()
    this.#hadTargetsWithoutEpochRecord = group.hasTargetsWithoutEpochRecord
    this.#sizeBefore = group.size
  }

  /**
   * Runs the assignor. It must copy the group's state before its first yield, because the state may
   * change while the computation continues.
   */
  abstract computeTarget(): Steps<ComputedTarget<Key>>

  /** Removes what only this member used. */
  abstract onMemberRemoved(memberId: string, member: Member): void

  /** Builds a decision that may have removed a member. */
  finish<Response>(response: Response): Decision<Response> {
    return this.build(response)
  }

  /** Skips tombstones for keys that do not exist. */
  write(kind: KeyedRecord['kind'], key: string, value: unknown): void {
    const before = this.group.recordAt(kind, key)
    if (value === null && before.value === null) return
    const record = { ...before, value }
    this.#overwritten.push(before)
    this.#records.push(record)
    this.group.replay(record)
  }

  /** Keeps any other fields that the group's type has in this record. */
  writeEpoch(value: GroupEpoch): void {
    this.write(this.group.kinds.epoch, '', { ...this.group.epochRecord, ...value })
  }

  writeTargetEpoch(value: TargetEpoch): void {
    this.write(this.group.kinds.targetEpoch, '', value)
  }

  writeMember(memberId: string, member: Member | null): void {
    this.write(this.group.kinds.member, memberId, member)
  }

  writeTarget(memberId: string, target: Partitions<Key> | null): void {
    this.write(this.group.kinds.target, memberId, target)
  }

  /** Gives a joining member the partitions that it or its static predecessor had. */
  inheritAssignment(memberId: string, assigned: OwnedPartitions<Key>): void {
    this.writeCurrentAssignment(memberId, { ...initialAssignment, assigned })
  }

  /** Writes a member's current assignment, after asserting the ownership and epoch invariants. */
  writeCurrentAssignment(memberId: string, current: CurrentAssignment<Key> | null): void {
    if (current !== null) this.#assertAllowed(memberId, current)
    this.write(this.group.kinds.currentAssignment, memberId, current)
  }

  #assertAllowed(memberId: string, current: CurrentAssignment<Key>): void {
    const { group } = this
    const before = group.currentAssignmentOf(memberId)
    assert(
      current.epoch <= Math.max(group.targetEpoch, before.epoch),
      'a member epoch must not exceed the target epoch',
    )
    forEachOwned(current.assigned, (key, partition) => {
      const isKept = before.assigned.get(key)?.has(partition) === true
      assert(
        isKept || group.isFreeFor(memberId, key, partition),
        'the partition already has another owner',
      )
    })
  }

  /**
   * Bumps the group epoch because the assignor's input changed. The epoch increases at most once
   * per decision.
   */
  bumpGroupEpoch(cause: EpochBumpCause): void {
    const { epoch, metadataHash } = this.group
    this.causes.push(cause)
    if (!this.#isEpochBumped) this.writeEpoch({ epoch: epoch + 1, metadataHash })
    this.#isEpochBumped = true
  }

  get isEpochBumped(): boolean {
    return this.#isEpochBumped
  }

  /**
   * Queues `start` in the group's operation queue, so that it runs right after the log has accepted
   * or rejected this builder's records. It gets a builder for reading the stored group, and is
   * skipped if there is none.
   */
  afterAppend(start: (stored: ReconcilingBuilder<Key, Member, Group>) => void): void {
    const { context, nextBuilder } = this
    const { groupId } = this.group
    const decide = () => {
      const stored = nextBuilder()
      if (stored !== undefined) start(stored)
      return noDecision
    }
    void context.run(groupId, () => {}, decide)
  }

  /** Queues a log line to be written once the records are committed. */
  log(
    level: 'debug' | 'info' | 'warn',
    message: string,
    fields: Readonly<Record<string, string | number | null>> = {},
  ): void {
    this.#logLines.push([level, message, { groupId: this.group.groupId, ...fields }])
  }

  writeLog(): void {
    for (const line of this.#logLines) this.context.logEvent(...line)
  }

  /** Rolls the records back from the group, and returns them in a decision for the shard. */
  build<Response>(response: Response): Decision<Response> {
    const { group, deadlines, effects } = this
    const records = this.#records
    const isChanged = records.length > 0
    if (this.#logLines.length > 0) effects.push(() => this.writeLog())
    if (isChanged || this.causes.length > 0)
      effects.push(createRebalanceEmitter(this.context, group, this.causes, this.#sizeBefore))
    for (const record of this.#overwritten.toReversed()) group.replay(record)
    group.hasTargetsWithoutEpochRecord = this.#hadTargetsWithoutEpochRecord
    return {
      response,
      deadlines,
      ...(isChanged && { records }),
      ...(effects.length > 0 && { effects: () => effects.forEach(effect => effect()) }),
    }
  }
}
