import { assert, type LogEvent } from '@trimaran/common'
import type { ConsumerGroupSettings } from '@trimaran/metadata'
import {
  type Deadline,
  type Decision,
  type ModernGroupContext,
  noDecision,
} from '../modern/group-type.ts'
import type { TopicsView } from '../modern/topics.ts'
import { type EpochBumpCause, createRebalanceEmitter } from './events.ts'
import { type ConsumerGroup, findConsumerGroup } from './group.ts'
import { forEachOwned, type CurrentAssignment } from './member.ts'
import type { ConsumerKind, ConsumerRecord, ValueOf } from './records.ts'

/**
 * Builds a decision (records plus a response). Each step must see the previous step's result, and
 * all records must go in one batch, so the builder applies its records to the group immediately and
 * rolls them back in `build`. The group changes permanently only when the log accepts them. `build`
 * must be called within the operation that created the builder.
 */
export class DecisionBuilder {
  readonly context: ModernGroupContext
  readonly group: ConsumerGroup
  readonly topics: TopicsView
  readonly settings: ConsumerGroupSettings
  readonly deadlines: Deadline[] = []
  /** These run once the records are committed. */
  readonly effects: (() => void)[] = []
  /** The reasons for a rebalance, for the journal. */
  readonly causes: EpochBumpCause[] = []
  readonly #logLines: Parameters<LogEvent>[] = []
  readonly #records: ConsumerRecord[] = []
  readonly #overwritten: ConsumerRecord[] = []
  readonly #hadTargetsWithoutEpochRecord: boolean
  readonly #sizeBefore: number
  readonly #wasAllClassic: boolean
  #isEpochBumped = false

  constructor(context: ModernGroupContext, group: ConsumerGroup) {
    this.context = context
    this.group = group
    this.topics = context.topics()
    this.settings = context.config.settingsOf(group.groupId).consumer
    this.#hadTargetsWithoutEpochRecord = group.hasTargetsWithoutEpochRecord
    this.#sizeBefore = group.size
    this.#wasAllClassic = group.classicMemberCount === group.size
  }

  /** Skips tombstones for keys that do not exist. */
  write<Kind extends ConsumerKind>(kind: Kind, key: string, value: ValueOf<Kind>): void {
    const before = this.group.recordAt(kind, key)
    if (value === null && before.value === null) return
    const record = { ...before, value } as ConsumerRecord
    this.#overwritten.push(before)
    this.#records.push(record)
    this.group.replay(record)
  }

  /** Writes a member's current assignment, after asserting the ownership and epoch invariants. */
  writeCurrentAssignment(memberId: string, current: CurrentAssignment): void {
    const { group } = this
    const before = group.currentAssignmentOf(memberId)
    assert(
      current.epoch <= Math.max(group.targetEpoch, before.epoch),
      'a member epoch must not exceed the target epoch',
    )
    forEachOwned(current.assigned, (topicId, partition) => {
      const owner = group.ownerOf(topicId, partition)
      const isKept = before.assigned.get(topicId)?.has(partition) === true
      assert(isKept || (owner ?? memberId) === memberId, 'the partition already has another owner')
    })
    this.write('consumerCurrentAssignment', memberId, current)
  }

  /**
   * Bumps the group epoch because the assignor's input changed. The epoch increases at most once
   * per decision.
   */
  bumpGroupEpoch(cause: EpochBumpCause): void {
    const { epoch, metadataHash } = this.group
    this.causes.push(cause)
    if (!this.#isEpochBumped) this.write('consumerEpoch', '', { epoch: epoch + 1, metadataHash })
    this.#isEpochBumped = true
  }

  /** True if this decision removed the last consumer protocol member and classic members remain. */
  get hasOnlyClassicMembersLeft(): boolean {
    const { classicMemberCount, size } = this.group
    return !this.#wasAllClassic && size > 0 && classicMemberCount === size
  }

  get isEpochBumped(): boolean {
    return this.#isEpochBumped
  }

  /**
   * Queues `start` in the group's operation queue, so that it runs right after the log has accepted
   * or rejected this builder's records. It gets the stored group, and is skipped if there is none.
   */
  afterAppend(start: (group: ConsumerGroup) => void): void {
    const { context } = this
    const { groupId } = this.group
    const decide = () => {
      const group = findConsumerGroup(context, groupId)
      if (group !== undefined) start(group)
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
