/**
 * A shard holds the groups of one partition of `__consumer_offsets` while this broker leads that partition.
 *
 * 1. How a write takes effect. An operation runs in the mailbox of its group and decides on records, which the shard
 *    appends to the log. When the high watermark has passed them, the shard replays them into `stored`, in the order of
 *    the log, and only then answers the request. So reads see committed offsets and generations only. A write that
 *    changes the group blocks its mailbox until then; an offset commit does not. If the log takes longer than
 *    `offsets.commit.timeout.ms`, the write is stalled: its requests get an error, but its records still count if they
 *    are committed later.
 *
 * 2. What a load waits for. A new leader has every acknowledged record, but its high watermark may be behind. So the
 *    shard notes the log end offset when it begins to load, and serves no group until the high watermark has reached
 *    that offset and everything below is replayed (shard-loader.ts). When the leadership ends, or the outcome of an
 *    append is unknown, the shard drops everything, and the next shard loads it from the log.
 */
import {
  assert,
  type Clock,
  type LeaderEpoch,
  type LogEvent,
  type Random,
  Timer,
  TimerQueue,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import { type GroupConfig, pendingCommitsMax } from './config.ts'
import { ClassicGroup } from './group/group.ts'
import type { GroupHost, WriteOutcome } from './group/host.ts'
import { expiredRecords, topicTombstones } from './group/offsets.ts'
import {
  armSession,
  joinError,
  onJoinDeadline,
  onSyncDeadline,
  syncError,
} from './group/rebalance.ts'
import { encodeGroupRecords, type GroupRecord } from './group/records.ts'
import { restoreGroup } from './group/restore.ts'
import { StoredGroups } from './group/stored-groups.ts'
import type { AppendOutcome, OffsetsLog } from './offsets-log.ts'
import { type LoadOptions, ShardLoader } from './shard-loader.ts'

/**
 * A write that may be split goes into batches of this many records. The key of a tombstone has a group id, a topic name
 * of at most 249 bytes and 8 bytes more. 1000 of them with usual names are below 300 kB, and max.message.bytes is 1
 * MiB.
 */
const recordsPerBatchMax = 1000

/** The pause before the offsets of a deleted topic are deleted again if the log refused that. */
const tombstoneRetryMs = 1000

interface Operation {
  run(group: ClassicGroup): void
  /** This replaces `run` if the group cannot be served. It is null if `run` must happen anyway, as for a deadline. */
  readonly refuse: ((errorCode: number) => void) | null
  /** The operation waits until no offset commit of the group is on its way into the log. */
  readonly waitsForCommits?: boolean
}

/**
 * A group and its mailbox: operations run one at a time and in order, and none runs while the log decides on the last
 * write.
 */
interface Mailbox {
  readonly group: ClassicGroup
  readonly queue: Operation[]
  isWriting: boolean
  isStalled: boolean
  isPumping: boolean
  commitsInFlight: number
}

interface PendingAppend {
  readonly records: readonly GroupRecord[]
  readonly stallsAtMs: number
  isStalled: boolean
  outcome: AppendOutcome | null
  /** With NONE, the records are committed and replayed. */
  settle(errorCode: number): void
  /** The log has not decided in time. `settle` still follows. */
  stall(errorCode: number): void
}

interface ShardOptions extends LoadOptions {
  readonly random: Random
  readonly logEvent: LogEvent
  /** Leadership was lost during an append, so the state in memory may differ from the log. */
  readonly onLost: () => void
}

export class Shard implements GroupHost {
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly config: GroupConfig
  readonly random: Random
  readonly logEvent: LogEvent
  readonly timers: TimerQueue
  readonly stored: StoredGroups = new StoredGroups()
  readonly #clock: Clock
  readonly #log: OffsetsLog
  readonly #onLost: () => void
  readonly #loader: ShardLoader
  readonly #mailboxes = new Map<string, Mailbox>()
  /** Appends that the log has not decided on, in the order of the log. They are answered in that order. */
  readonly #pending: PendingAppend[] = []
  readonly #stallTimer: Timer
  readonly #retentionTimer: Timer
  readonly #topicsDeletedDuringLoad = new Set<string>()
  #phase: 'loading' | 'active' | 'failed' | 'closed' = 'loading'

  constructor(options: ShardOptions) {
    this.partition = options.partition
    this.leaderEpoch = options.leaderEpoch
    this.config = options.config
    this.random = options.random
    this.logEvent = options.logEvent
    this.timers = new TimerQueue(options.clock)
    this.#clock = options.clock
    this.#log = options.log
    this.#onLost = options.onLost
    this.#stallTimer = new Timer(() => this.#onStallDeadline())
    this.#retentionTimer = new Timer(() => this.#onRetentionCheck())
    this.#loader = new ShardLoader(options, this.stored)
  }

  /** Returns NONE, or the error code that every request gets. */
  get availability(): number {
    switch (this.#phase) {
      case 'loading':
        return errorCodes.COORDINATOR_LOAD_IN_PROGRESS
      case 'active':
        return errorCodes.NONE
      case 'failed':
      case 'closed':
        return errorCodes.NOT_COORDINATOR
      default:
        return this.#phase satisfies never
    }
  }

  async load(): Promise<void> {
    const fields = { partition: this.partition, leaderEpoch: this.leaderEpoch }
    const startedMs = this.#clock.monotonicMs()
    const result = await this.#loader.load()
    if (this.#phase !== 'loading') return
    switch (result.kind) {
      case 'cancelled':
        break
      case 'corrupt':
        // The shard serves nothing, because consumers whose offsets were not loaded would start over.
        this.#phase = 'failed'
        this.logEvent('error', 'group coordinator cannot load its partition', {
          ...fields,
          ...result,
        })
        break
      case 'loaded': {
        this.#phase = 'active'
        const { records, skipped } = result
        const latencyMs = Math.round(this.#clock.monotonicMs() - startedMs)
        this.logEvent('info', 'group coordinator loaded', {
          ...fields,
          records,
          skipped,
          latencyMs,
        })
        this.#activate()
        break
      }
      default:
        result satisfies never
    }
  }

  /** Answers all waiting requests with NOT_COORDINATOR and forgets everything. */
  close(): void {
    if (this.#phase === 'closed') return
    this.#phase = 'closed'
    this.#loader.cancel()
    this.timers.stop()
    for (const pending of this.#pending.splice(0)) pending.settle(errorCodes.NOT_COORDINATOR)
    for (const mailbox of this.#mailboxes.values()) {
      answerParked(mailbox.group, errorCodes.NOT_COORDINATOR)
      for (const operation of mailbox.queue.splice(0))
        operation.refuse?.(errorCodes.NOT_COORDINATOR)
      mailbox.group.transitionTo('Dead')
    }
    this.#mailboxes.clear()
  }

  // Groups and their mailboxes

  /** Runs the operation in its group when its turn comes; at once if nothing is ahead of it. */
  enqueue(groupId: string, operation: Operation): void {
    if (this.availability !== errorCodes.NONE) {
      operation.refuse?.(this.availability)
      return
    }
    const mailbox = this.#mailboxOf(groupId)
    if (mailbox.isStalled && operation.refuse !== null) {
      operation.refuse(errorCodes.COORDINATOR_NOT_AVAILABLE)
      return
    }
    mailbox.queue.push(operation)
    this.#pump(mailbox)
  }

  /** The group as it is at this moment. The caller must neither change nor keep it. */
  peek(groupId: string): ClassicGroup {
    return (this.#mailboxes.get(groupId) ?? this.#newMailbox(groupId)).group
  }

  *groups(): Generator<ClassicGroup> {
    for (const { group } of this.#mailboxes.values()) yield group
    for (const groupId of this.stored.groupIds()) {
      if (!this.#mailboxes.has(groupId)) yield this.#newMailbox(groupId).group
    }
  }

  isUnstable(groupId: string, topic: string, partition: number): boolean {
    for (const records of this.#loader.openTransactions.values()) {
      for (const record of records) {
        if (
          record.kind === 'offset' &&
          record.groupId === groupId &&
          record.topic === topic &&
          record.partition === partition
        ) {
          return true
        }
      }
    }
    return false
  }

  #mailboxOf(groupId: string): Mailbox {
    let mailbox = this.#mailboxes.get(groupId)
    if (mailbox === undefined) {
      mailbox = this.#newMailbox(groupId)
      this.#mailboxes.set(groupId, mailbox)
    }
    return mailbox
  }

  /** An empty group needs no mailbox between two operations, because everything about it is in `stored`. */
  #newMailbox(groupId: string): Mailbox {
    const group: ClassicGroup = new ClassicGroup(groupId, {
      stored: this.stored,
      joinTimer: this.#timer(groupId, () => onJoinDeadline(this, group)),
      syncTimer: this.#timer(groupId, () => onSyncDeadline(this, group)),
    })
    group.protocolType = group.stored.metadata?.protocolType || null
    return {
      group,
      queue: [],
      isWriting: false,
      isStalled: false,
      isPumping: false,
      commitsInFlight: 0,
    }
  }

  #pump(mailbox: Mailbox): void {
    if (mailbox.isPumping || this.#phase !== 'active') return
    mailbox.isPumping = true
    for (
      let head = mailbox.queue[0];
      head !== undefined && !mailbox.isWriting;
      head = mailbox.queue[0]
    ) {
      if (head.waitsForCommits === true && mailbox.commitsInFlight > 0) break
      mailbox.queue.shift()
      head.run(mailbox.group)
    }
    mailbox.isPumping = false
    this.#prune(mailbox)
  }

  #prune(mailbox: Mailbox): void {
    const { group } = mailbox
    const isIdle = !mailbox.isWriting && mailbox.commitsInFlight === 0 && mailbox.queue.length === 0
    if (isIdle && group.state === 'Empty' && group.size === 0 && group.pendingMembers.size === 0) {
      this.#mailboxes.delete(group.groupId)
    }
  }

  // GroupHost

  wallMs(): number {
    return this.#clock.wallMs()
  }

  timer(group: ClassicGroup, expired: () => void): Timer {
    return this.#timer(group.groupId, expired)
  }

  #timer(groupId: string, expired: () => void): Timer {
    const timer: Timer = new Timer(() => {
      // An earlier operation in the mailbox may have armed the timer again. Then its deadline has not passed.
      const run = () => {
        if (!timer.isArmed) expired()
      }
      this.enqueue(groupId, { run, refuse: null })
    })
    return timer
  }

  write(group: ClassicGroup, records: readonly GroupRecord[], outcome: WriteOutcome): void {
    const mailbox = this.#mailboxes.get(group.groupId)
    if (mailbox === undefined || this.#phase === 'closed') {
      outcome.settled(errorCodes.NOT_COORDINATOR)
      return
    }
    assert(!mailbox.isWriting, `group ${group.groupId} writes one thing at a time`)
    mailbox.isWriting = true
    let batchesLeft = Math.ceil(records.length / recordsPerBatchMax)
    let firstError: number = errorCodes.NONE
    const settle = (errorCode: number) => {
      if (firstError === errorCodes.NONE) firstError = errorCode
      if (--batchesLeft > 0) return
      mailbox.isWriting = false
      mailbox.isStalled = false
      outcome.settled(firstError)
      this.#pump(mailbox)
    }
    const stall = (errorCode: number) => {
      mailbox.isStalled = true
      outcome.stalled?.(errorCode)
      this.#refuseAll(mailbox, errorCode)
    }
    for (let from = 0; from < records.length; from += recordsPerBatchMax) {
      this.#append(records.slice(from, from + recordsPerBatchMax), { settle, stall })
    }
  }

  afterWrite(group: ClassicGroup, settled: (errorCode: number) => void): void {
    const mailbox = this.#mailboxes.get(group.groupId)
    if (mailbox === undefined || !mailbox.isWriting) settled(errorCodes.NONE)
    else mailbox.queue.unshift({ run: () => settled(errorCodes.NONE), refuse: settled })
  }

  /** Writes offset commits. Any number may be under way at once, since none depends on another. */
  writeOffsets(
    group: ClassicGroup,
    records: readonly GroupRecord[],
    settled: (errorCode: number) => void,
  ): void {
    if (this.#pending.length >= pendingCommitsMax) {
      settled(errorCodes.COORDINATOR_NOT_AVAILABLE)
      return
    }
    const mailbox = this.#mailboxOf(group.groupId)
    mailbox.commitsInFlight++
    this.#append(records, {
      settle: errorCode => {
        mailbox.commitsInFlight--
        settled(errorCode)
        this.#pump(mailbox)
      },
      stall: settled,
    })
  }

  // The log

  #append(
    records: readonly GroupRecord[],
    handlers: Pick<PendingAppend, 'settle' | 'stall'>,
  ): void {
    const nowMs = this.#clock.monotonicMs()
    const timeoutMs = this.config.offsetsCommitTimeoutMs
    const pending: PendingAppend = {
      records,
      stallsAtMs: nowMs + timeoutMs,
      isStalled: false,
      outcome: null,
      ...handlers,
    }
    this.#pending.push(pending)
    if (!this.#stallTimer.isArmed) this.timers.arm(this.#stallTimer, timeoutMs)
    const batch = encodeGroupRecords(records, this.#clock.wallMs())
    void this.#log.append(this.partition, this.leaderEpoch, batch).then(outcome => {
      pending.outcome = outcome
      this.#settlePending()
    })
  }

  #settlePending(): void {
    for (
      let head = this.#pending[0];
      head !== undefined && this.#phase === 'active';
      head = this.#pending[0]
    ) {
      const { outcome } = head
      if (outcome === null) return
      if (outcome.kind === 'lost') {
        this.logEvent('warn', 'group coordinator lost its partition', { partition: this.partition })
        this.close()
        this.#onLost()
        return
      }
      this.#pending.shift()
      if (outcome.kind === 'committed') {
        for (const record of head.records) this.stored.replay(record)
        head.settle(errorCodes.NONE)
      } else {
        head.settle(outcome.errorCode)
      }
    }
  }

  /**
   * The log has not decided in time, for instance because too few replicas are in sync. The records are in the log and
   * will count, but their requests do not wait for that.
   */
  #onStallDeadline(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const pending of this.#pending) {
      if (pending.isStalled) continue
      if (pending.stallsAtMs > nowMs) {
        this.timers.arm(this.#stallTimer, pending.stallsAtMs - nowMs)
        return
      }
      pending.isStalled = true
      pending.stall(errorCodes.COORDINATOR_NOT_AVAILABLE)
    }
  }

  #refuseAll(mailbox: Mailbox, errorCode: number): void {
    for (const member of mailbox.group.members()) {
      if (member.parkedJoin !== null || member.parkedSync !== null) armSession(this, member)
    }
    answerParked(mailbox.group, errorCode)
    const kept: Operation[] = []
    for (const operation of mailbox.queue.splice(0)) {
      if (operation.refuse === null) kept.push(operation)
      else operation.refuse(errorCode)
    }
    for (const operation of kept) mailbox.queue.push(operation)
  }

  // Upkeep

  #activate(): void {
    for (const groupId of this.stored.groupIds()) {
      const metadata = this.stored.get(groupId).metadata
      if (metadata !== null && metadata.members.length > 0)
        restoreGroup(this, this.#mailboxOf(groupId).group, metadata)
    }
    for (const topic of this.#topicsDeletedDuringLoad) this.topicDeleted(topic)
    this.#topicsDeletedDuringLoad.clear()
    this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs)
  }

  topicDeleted(topic: string): void {
    if (this.#phase === 'loading') this.#topicsDeletedDuringLoad.add(topic)
    if (this.#phase !== 'active') return
    for (const groupId of this.stored.groupIds()) {
      if (this.stored.get(groupId).offsets.has(topic)) this.#deleteTopicOffsets(groupId, topic)
    }
  }

  #deleteTopicOffsets(groupId: string, topic: string): void {
    this.enqueue(groupId, {
      waitsForCommits: true,
      refuse: null,
      run: group => {
        const currentId = this.config.topicIdOf(topic)
        const records = topicTombstones(groupId, group.stored, { name: topic, currentId })
        if (records.length === 0) return
        const settled = (errorCode: number) => {
          if (errorCode === errorCodes.NONE) return
          this.timers.arm(
            new Timer(() => this.#deleteTopicOffsets(groupId, topic)),
            tombstoneRetryMs,
          )
        }
        this.write(group, records, { settled })
      },
    })
  }

  #onRetentionCheck(): void {
    this.timers.arm(this.#retentionTimer, this.config.offsetsRetentionCheckIntervalMs)
    const retentionMs = this.config.offsetsRetentionMs
    for (const groupId of this.stored.groupIds()) {
      this.enqueue(groupId, {
        waitsForCommits: true,
        refuse: null,
        run: group => {
          const records = expiredRecords(group, { nowMs: this.#clock.wallMs(), retentionMs })
          if (records.length === 0) return
          this.logEvent('info', 'offsets expired', { groupId, records: records.length })
          // The next check finds again whatever the log refuses.
          this.write(group, records, { settled: () => {} })
        },
      })
    }
  }
}

function answerParked(group: ClassicGroup, errorCode: number): void {
  for (const member of group.members()) {
    group.takeParkedJoin(member)?.reply(joinError(errorCode, member.memberId))
    member.parkedSync?.(syncError(errorCode))
    member.parkedSync = null
  }
}
