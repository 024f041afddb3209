import type { LeaderEpoch, LogEvent, Random, EmitEvent, Scheduler } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { GroupConfig } from '../config.ts'
import type { GroupSummary } from '../group/summary.ts'
import type { ClassicGroup } from '../group/group.ts'
import type { GroupShard } from '../group/group-shard.ts'
import type { Reply } from '../group/member.ts'
import { prepareRebalance } from '../group/rebalance.ts'
import type { GroupRecord } from '../group/records.ts'
import { clearConvertedGroup, restoreConverted } from '../group/restore.ts'
import { coordinatorError } from '../shard/coordinator-log.ts'
import { Deadlines } from './deadlines.ts'
import type { Decision, ModernGroupContext } from './group-type.ts'
import { isModernRecord, typeOfRecord } from './group-types.ts'
import type { TopicsView } from './topics.ts'

/** True between two members' target records, the only place where a write may be split. */
const isBetweenTargets = (before: GroupRecord, after: GroupRecord): boolean =>
  before.kind === after.kind &&
  isModernRecord(before) &&
  before.kind === typeOfRecord(before).targetKind &&
  before.value !== null &&
  after.value !== null

/**
 * Larger groups linger longer to batch their writes. In a rebalance every member writes at its next
 * heartbeat, and a replicated batch costs ten times as much as a record in it. With this formula a
 * rebalance takes about as many batches for 5,000 members as for 500, and the delay stays far below
 * the heartbeat interval.
 */
const computeLingerMs = (size: number): number => Math.min(100, Math.floor(size / 50))

/**
 * Executes the decisions of a shard's consumer, share and streams groups. A decision is the
 * result of one operation: this class writes its records, sets its deadlines, runs its effects and
 * sends its response, in that order.
 */
export class DecisionExecutor implements ModernGroupContext {
  readonly config: GroupConfig
  readonly random: Random
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  readonly partition: number
  readonly leaderEpoch: LeaderEpoch
  readonly scheduler: Scheduler
  readonly #shard: GroupShard
  readonly #deadlines: Deadlines

  constructor(shard: GroupShard) {
    this.#shard = shard
    this.config = shard.config
    this.random = shard.random
    this.logEvent = shard.logEvent
    this.emit = shard.emit
    this.partition = shard.partition
    this.leaderEpoch = shard.leaderEpoch
    this.scheduler = shard.scheduler
    this.#deadlines = new Deadlines({
      timers: shard.timers,
      enqueue: (groupId, run) => shard.enqueue(groupId, { run, reject: null }),
      execute: (groupId, decision) => this.executeInBackground(groupId, decision),
    })
  }

  get isActive(): boolean {
    return this.#shard.availabilityErrorCode === errorCodes.NONE
  }

  wallMs(): number {
    return this.#shard.wallMs()
  }

  monotonicMs(): number {
    return this.#shard.monotonicMs()
  }

  topics(): TopicsView {
    return this.config.topics()
  }

  summaryOf(groupId: string): GroupSummary | null {
    return this.#shard.stored.get(groupId).modernGroup ?? this.findClassicGroup(groupId) ?? null
  }

  findClassicGroup(groupId: string): ClassicGroup | undefined {
    const group = this.#shard.peek(groupId)
    return group.isNonexistent || group.stored.modernGroup !== null ? undefined : group
  }

  deadlineMs(groupId: string, deadlineName: string): number {
    return this.#deadlines.timeOf(groupId, deadlineName)
  }

  isArmed(groupId: string, deadlineName: string): boolean {
    return this.#deadlines.has(groupId, deadlineName)
  }

  run<Response>(
    groupId: string,
    errorResponse: (errorCode: number) => Response,
    decide: () => Decision<Response>,
  ): Promise<Response> {
    return new Promise(resolve => {
      const reject = (errorCode: number) => resolve(errorResponse(errorCode))
      this.#shard.enqueue(groupId, {
        run: () => this.execute(groupId, decide(), resolve, reject),
        reject,
      })
    })
  }

  apply(groupId: string, records: readonly GroupRecord[]): number {
    const shard = this.#shard
    const before = shard.stored.get(groupId).modernGroup
    const superseded = shard.stored.supersededBy(groupId, records)
    const all = superseded.length === 0 ? records : [...superseded, ...records]
    if (all.length === 0) return errorCodes.NONE
    const errorCode = shard.writePipelined(
      groupId,
      all,
      isBetweenTargets,
      computeLingerMs(before?.size ?? 0),
    )
    const { modernGroup, metadata } = shard.stored.get(groupId)
    if (modernGroup !== before) {
      if (before !== null) this.#deadlines.cancelAll(groupId)
      if (modernGroup !== null) clearConvertedGroup(shard, shard.peek(groupId))
      else if (metadata !== null) restoreConverted(shard, shard.peek(groupId), metadata)
    }
    return coordinatorError(errorCode)
  }

  /** Executes the current operation's decision. Returns false if the log rejected it. */
  execute<Response>(
    groupId: string,
    decision: Decision<Response>,
    reply: Reply<Response>,
    reject: (errorCode: number) => void,
  ): boolean {
    const { records, deadlines = [], effects } = decision
    const errorCode = records === undefined ? errorCodes.NONE : this.apply(groupId, records)
    if (errorCode !== errorCodes.NONE) {
      for (const deadline of deadlines) this.#deadlines.restart(groupId, deadline)
      reject(errorCode)
      return false
    }
    const shard = this.#shard
    const isModern = shard.stored.get(groupId).modernGroup !== null
    if (isModern) for (const deadline of deadlines) this.#deadlines.set(groupId, deadline)
    let hasTimedOut = false
    const onTimeout = (code: number) => {
      hasTimedOut = true
      reject(code)
    }
    const onComplete = (code: number) => {
      if (code !== errorCodes.NONE) {
        reject(code)
        return
      }
      if (hasTimedOut) for (const deadline of deadlines) this.#deadlines.restart(groupId, deadline)
      effects?.()
      reply(decision.response)
    }
    if (isModern || !shard.hasUncommittedWrites(groupId)) {
      shard.whenCommitted(groupId, { onComplete, onTimeout }, effects !== undefined)
      return true
    }
    // The decision downgraded the group. A classic group responds without waiting for the log, so
    // block its requests until the downgrade is committed.
    shard.blockKeyUntilCommitted(groupId, {
      onTimeout,
      onComplete: code => {
        onComplete(code)
        const group = shard.peek(groupId)
        const cause = decision.classicRebalance
        if (code === errorCodes.NONE && cause !== undefined && group.state === 'Stable')
          prepareRebalance(shard, group, cause)
      },
    })
    return true
  }

  /** Executes a decision that no request is waiting for. Returns false if the log rejected it. */
  executeInBackground(groupId: string, decision: Decision<void>): boolean {
    return this.execute(groupId, decision, ignore, ignore)
  }

  /** Cancels the deadlines of a group that was deleted outside a decision. */
  onDeleted(groupId: string): void {
    if (this.#shard.stored.get(groupId).modernGroup === null) this.#deadlines.cancelAll(groupId)
  }
}

function ignore(): void {}
