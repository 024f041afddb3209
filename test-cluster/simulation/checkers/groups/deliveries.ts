import type { NodeId, Offset, TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { CommittedLog } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import { violated } from '../violation.ts'
import { DeadLetters } from './dead-letters.ts'
import { parsePartitionName, type PartitionName } from './records.ts'
import { ShareStates, type ShareWatch, type StoredShare } from './share-states.ts'

export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

export interface ShareRules {
  readonly lockMs: number
  readonly deliveryLimit: number
  readonly readsCommitted: boolean
  /** What the records of the group's dead-letter queue contain, if it has one. */
  readonly deadLetters?: 'copies' | 'headers'
}

/** A share session of one member at one node. */
export interface Holder {
  readonly name: string
  readonly nodeId: NodeId
  /** False once the client abandons the session or its connection. */
  readonly isOpen: boolean
}

interface Lock {
  readonly holder: Holder
  readonly lockGeneration: string
  readonly reportedAtMs: number
  /** The earliest time at which the lock can expire. */
  untilMs: number
}

/** The delivery and acknowledgement history of one record, as observed by clients. */
interface DeliveryHistory {
  /** The highest delivery count, and the send time of the fetch that returned it. */
  count: number
  countedAtMs: number
  lock: Lock | null
  /** True once a member has sent an accept, a reject or a gap for it. */
  isEnded: boolean
  /** When a member received confirmation of that acknowledgement. */
  confirmedAtMs: number
  /** True once a member has sent an accept or a gap for it. */
  mayBeAccepted?: boolean
  /** True once it has been stored as waiting for the dead-letter queue. */
  wasArchiving?: boolean
}

/** How long after a client abandons a fetch the leader may still process it. */
const lateMs = 1_000

/**
 * Checks the records that share group members receive and acknowledge.
 *
 * - Q1: at most one member holds a record's lock, and only that member can acknowledge it.
 * - Q2: a confirmed acknowledgement is committed, and the record is never redelivered.
 * - Q3: a record is never completed without a valid reason.
 * - Q4: the delivery count exceeds the stored count and is within the limit, and a leader persists
 *   its epoch before delivering.
 * - Q5: see `unfinished`.
 */
export class Deliveries implements ShareWatch {
  readonly states: ShareStates
  readonly deadLetters = new DeadLetters()
  readonly counts = { shareDeliveries: 0, shareRedeliveries: 0, shareConfirmed: 0 }
  readonly isDeleted: (topicId: TopicId) => boolean
  readonly #logs: ReplicatedLogs
  readonly #rules: ShareRules
  readonly #nowMs: () => number
  readonly #mark: (name: string) => void
  readonly #fates = new Map<StoredShare, Map<Offset, DeliveryHistory>>()
  /**
   * Records completed without a known acknowledgement. A response in flight may still explain them.
   */
  readonly #unexplained = new Map<DeliveryHistory, readonly [StoredShare, Offset]>()
  /** When fetches were abandoned, by partition. Each may have incremented delivery counts. */
  readonly #lostFetches = new Map<PartitionName, number[]>()
  /** The leaders observed by fetches, keyed by `partition epoch`. */
  readonly #leaders = new Map<string, NodeId>()
  /** How many times each node has loaded a share partition. Loading discards the locks. */
  readonly #loads = new Map<NodeId, number>()

  constructor(options: {
    readonly logs: ReplicatedLogs
    readonly rules: ShareRules
    readonly nowMs: () => number
    readonly mark: (name: string) => void
    readonly isDeleted: (topicId: TopicId) => boolean
  }) {
    this.#logs = options.logs
    this.#rules = options.rules
    this.#nowMs = options.nowMs
    this.#mark = options.mark
    this.isDeleted = options.isDeleted
    this.states = new ShareStates(options.rules.deliveryLimit, this)
  }

  loaded(nodeId: NodeId): void {
    this.#loads.set(nodeId, (this.#loads.get(nodeId) ?? 0) + 1)
  }

  done(share: StoredShare, offset: Offset): void {
    const fate = this.#fate(share, offset)
    if (!fate.isEnded) this.#unexplained.set(fate, [share, offset])
    const log = this.#log(share.name)
    if (this.#rules.deadLetters === undefined || log === undefined) return
    // Around a reset, an acceptance may be recorded for the previous state.
    const hasFailed =
      !fate.mayBeAccepted && !this.states.mayBeReset && !this.#isNotDue(share.name, offset)
    if (fate.wasArchiving || hasFailed)
      this.deadLetters.archived(log, offset, this.#rules.deadLetters === 'copies')
  }

  archiving(share: StoredShare, offset: Offset): void {
    this.#fate(share, offset).wasArchiving = true
    const log = this.#log(share.name)
    if (log !== undefined) this.deadLetters.archiving(log, offset)
  }

  undone(share: StoredShare, offset: Offset): void {
    if (this.#fate(share, offset).wasArchiving)
      violated('Q6', `${this.#text(share, offset)} was archiving but is stored as available`)
    if (this.#fate(share, offset).confirmedAtMs < Infinity)
      violated('Q2', `${this.#text(share, offset)} was acknowledged but is stored as available`)
  }

  /** Called when a member sends a ShareFetch that may return records from this partition. */
  fetching(holder: Holder, name: PartitionName) {
    const sentAtMs = this.#nowMs()
    const share = this.states.get(name)
    const lockGeneration = this.#lockGeneration(holder.nodeId, name)
    const leaderEpoch = this.#leaderEpoch(holder.nodeId, name)
    if (leaderEpoch >= 0) this.#leaders.set(`${name} ${leaderEpoch}`, holder.nodeId)
    return {
      lost: (): void => {
        this.#lostFetches.set(name, [...(this.#lostFetches.get(name) ?? []), this.#nowMs()])
      },
      acquired: (first: Offset, last: Offset, count: number): void => {
        const now = this.states.get(name)
        if (now === undefined) return
        // A deposed leader keeps serving from memory until it discovers the new leader.
        const isCurrent =
          now === share &&
          leaderEpoch === this.#leaderEpoch(holder.nodeId, name) &&
          leaderEpoch >= Math.max(0, now.leaderEpoch)
        // A node that has remained the leader may keep using its stored epoch.
        const storedBy = this.#leaders.get(`${name} ${now.leaderEpoch}`) ?? holder.nodeId
        const isUnfenced = now.leaderEpoch < 0 || storedBy !== holder.nodeId
        if (isCurrent && isUnfenced && !this.states.mayBeReset)
          violated(
            'Q4',
            `${name} is served in leader epoch ${leaderEpoch}, but the stored epoch is ${now.leaderEpoch}`,
          )
        const untilMs = sentAtMs + this.#rules.lockMs
        for (let offset = first; offset <= last; offset++) {
          const lock = { holder, lockGeneration, reportedAtMs: this.#nowMs(), untilMs }
          this.#deliver(now, offset, { count, lock, sentAtMs, isCurrent })
        }
      },
    }
  }

  #deliver(
    share: StoredShare,
    offset: Offset,
    delivery: { count: number; lock: Lock; sentAtMs: number; isCurrent: boolean },
  ): void {
    const { count, lock, sentAtMs, isCurrent } = delivery
    const fate = this.#fate(share, offset)
    const wrong = (id: string, why: string): never =>
      violated(
        id,
        `${lock.holder.name} received ${this.#text(share, offset)} with delivery count ${count}, ${why}`,
      )
    this.counts[count === 1 ? 'shareDeliveries' : 'shareRedeliveries']++
    if (count < 1 || count > this.#rules.deliveryLimit) wrong('Q4', 'which is outside the limit')
    if (isCurrent && fate.confirmedAtMs <= sentAtMs) wrong('Q2', 'but it was already acknowledged')
    const stored = share.records.get(offset)
    // A response that arrives after its lock expired may be older than the stored state.
    const isFresh = isCurrent && this.#nowMs() < lock.untilMs
    if (isFresh && stored !== undefined && count <= stored.count)
      wrong('Q4', `but the stored count is ${stored.count}`)
    const other = fate.lock
    if (
      this.#holds(other, share.name) &&
      other.lockGeneration === lock.lockGeneration &&
      lock.untilMs > other.reportedAtMs
    )
      wrong('Q1', `while ${other.holder.name} holds its lock`)
    if (other !== null && other.holder.nodeId !== lock.holder.nodeId)
      this.#mark('share: leader lost with locks held')
    if (other === null || other.untilMs <= lock.untilMs) fate.lock = lock
    if (count > fate.count) Object.assign(fate, { count, countedAtMs: sentAtMs })
  }

  /** Called when a member sends acknowledgements. Returns a function that checks the response. */
  acknowledging(
    holder: Holder,
    name: PartitionName,
    types: ReadonlyMap<Offset, number>,
  ): (errorCode: number) => void {
    const share = this.states.get(name)
    if (share === undefined) return () => {}
    const sentAtMs = this.#nowMs()
    const sent = [...types].map(([offset, type]) => {
      const fate = this.#fate(share, offset)
      const { lock } = fate
      const ends = type !== acknowledgeTypes.release && type !== acknowledgeTypes.renew
      if (type !== acknowledgeTypes.renew && lock?.holder === holder) fate.lock = null
      fate.isEnded ||= ends
      fate.mayBeAccepted ||= ends && type !== acknowledgeTypes.reject
      return { offset, type, fate, lock, ends }
    })
    return errorCode => {
      if (this.states.get(name) !== share) return
      const isHeldByMember = (lock: Lock | null): boolean =>
        this.#holds(lock, name) && lock.holder === holder
      if (
        errorCode === errorCodes.INVALID_RECORD_STATE &&
        sent.every(({ lock }) => isHeldByMember(lock))
      )
        violated(
          'Q1',
          `${holder.name} holds its locks in ${name}, but its acknowledgement was rejected`,
        )
      if (errorCode !== errorCodes.NONE) return
      for (const { offset, type, fate, lock, ends } of sent) {
        if (this.#log(name)?.mayLack(offset) !== false) continue
        const isOthers = lock === fate.lock && !isHeldByMember(lock) && this.#holds(lock, name)
        if (isOthers && lock.holder.nodeId === holder.nodeId)
          violated(
            'Q1',
            `${holder.name} acknowledged ${this.#text(share, offset)}, which is locked by ${lock.holder.name}`,
          )
        if (type === acknowledgeTypes.renew && lock?.holder === holder && isHeldByMember(lock))
          lock.untilMs = sentAtMs + this.#rules.lockMs
        if (ends) this.#confirmed(share, offset, fate)
      }
    }
  }

  #confirmed(share: StoredShare, offset: Offset, fate: DeliveryHistory): void {
    this.counts.shareConfirmed++
    if (share.isDone(offset) || fate.wasArchiving)
      fate.confirmedAtMs = Math.min(fate.confirmedAtMs, this.#nowMs())
    // The leader ignores offsets below its start offset, which moves past a poison record even if
    // persisting that fails.
    else if (!this.#mayBePoison(share.name, fate) && !this.states.mayBeReset)
      violated(
        'Q2',
        `the acknowledgement of ${this.#text(share, offset)} was confirmed but not persisted`,
      )
  }

  /** Q5: describes a record that is neither acknowledged nor archived, or returns null. */
  unfinished(name: PartitionName): string | null {
    const share = this.states.get(name)
    if (share === undefined) return `${name} has no state`
    const end = this.#log(name)?.end ?? 0
    for (let offset = Math.max(0, share.startOffset); offset < end; offset++) {
      if (share.isDone(offset)) continue
      const fate = this.#fate(share, offset)
      if (fate.wasArchiving) return `${this.#text(share, offset)} waits for the dead-letter queue`
      if (this.#isNotDue(name, offset)) continue
      // A lock expiry takes effect even if persisting it fails.
      if (fate.count > 0 && this.#mayBePoison(name, fate)) continue
      return `${this.#text(share, offset)} is not done after ${fate.count} deliveries`
    }
    return null
  }

  atEnd(): void {
    for (const [fate, [share, offset]] of this.#unexplained) {
      const { name } = share
      if (fate.isEnded || this.#isNotDue(name, offset) || this.#mayBePoison(name, fate)) continue
      violated(
        'Q3',
        `${this.#text(share, offset)} was archived after only ${fate.count} deliveries`,
      )
    }
  }

  /** True if the record does not have to be delivered to the group. */
  #isNotDue(name: PartitionName, offset: Offset): boolean {
    const log = this.#log(name)
    const batch = log?.batches[log.indexOf(offset)]
    if (log === undefined || batch === undefined) return false
    if (log.mayLack(offset) || batch.marker !== null) return true
    return this.#rules.readsCommitted && !log.spans.isVisible(batch)
  }

  #mayBePoison(name: PartitionName, { count, countedAtMs }: DeliveryHistory): boolean {
    const lost = this.#lostFetches.get(name)?.filter(atMs => atMs >= countedAtMs - lateMs) ?? []
    return count + lost.length >= this.#rules.deliveryLimit
  }

  /** True if the lock is certainly still held. */
  #holds(lock: Lock | null, name: PartitionName): lock is Lock {
    if (lock === null || !lock.holder.isOpen || this.#nowMs() >= lock.untilMs) return false
    return lock.lockGeneration === this.#lockGeneration(lock.holder.nodeId, name)
  }

  /** Returns a token that changes whenever the node may have discarded the partition's locks. */
  #lockGeneration(nodeId: NodeId, name: PartitionName): string {
    const incarnation = this.#log(name)?.mirrors.get(nodeId)?.incarnation
    return [nodeId, incarnation, this.#leaderEpoch(nodeId, name), this.#loads.get(nodeId)].join()
  }

  #leaderEpoch(nodeId: NodeId, name: PartitionName): number {
    return this.#log(name)?.mirrors.get(nodeId)?.leading?.leaderEpoch ?? -1
  }

  #log(name: PartitionName): CommittedLog | undefined {
    const { topicId, partition } = parsePartitionName(name)
    return this.#logs.log(topicId, partition)
  }

  #text({ name }: StoredShare, offset: Offset): string {
    return `${this.#log(name)?.name ?? name}@${offset}`
  }

  #fate(share: StoredShare, offset: Offset): DeliveryHistory {
    const fates = this.#fates.get(share) ?? new Map<Offset, DeliveryHistory>()
    this.#fates.set(share, fates)
    let fate = fates.get(offset)
    if (fate === undefined) {
      fate = { count: 0, countedAtMs: 0, lock: null, isEnded: false, confirmedAtMs: Infinity }
      fates.set(offset, fate)
    }
    return fate
  }
}
