import type { NodeId, Offset, TopicId } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type { CommittedLog } from '../committed-log.ts'
import type { ReplicatedLogs } from '../replicated-logs.ts'
import { violated } from '../violation.ts'
import { partitionOf, type PartitionName } from './records.ts'
import { ShareStates, type ShareWatch, type StoredShare } from './share-states.ts'

export const acknowledgeTypes = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

export interface ShareRules {
  readonly lockMs: number
  readonly deliveryLimit: number
  readonly readsCommitted: boolean
}

/** A share session of one member at one node. */
export interface Holder {
  readonly name: string
  readonly nodeId: NodeId
  /** False from the moment that the client gives up the session or its connection. */
  readonly isOpen: boolean
}

interface Lock {
  readonly holder: Holder
  readonly reign: string
  readonly toldAtMs: number
  /** The lock holds at least until then. */
  untilMs: number
}

/** What clients have seen and done of one record. */
interface Fate {
  /** The highest delivery count, and when the fetch that brought it was sent. */
  count: number
  countedAtMs: number
  lock: Lock | null
  /** True once a member has sent an accept, a reject or a gap for it. */
  isEnded: boolean
  /** The time at which a member was told that such an acknowledgement stands. */
  confirmedAtMs: number
}

/** The leader may have seen a fetch that was given up this long before it served another. */
const lateMs = 1_000

/**
 * Checks what the members of the share group get and acknowledge.
 *
 * Q1: one member at a time has the lock of a record, and only it can acknowledge. Q2: a confirmed acknowledgement is
 * committed, and its record never comes again. Q3: a record is done only for a reason. Q4: the delivery count is above
 * the stored one and within the limit, and a leader has stored its epoch before it delivers. Q5: see `unfinished`.
 */
export class Deliveries implements ShareWatch {
  readonly states: ShareStates
  readonly counts = { shareDeliveries: 0, shareRedeliveries: 0, shareConfirmed: 0 }
  readonly isDeleted: (topicId: TopicId) => boolean
  readonly #logs: ReplicatedLogs
  readonly #rules: ShareRules
  readonly #nowMs: () => number
  readonly #mark: (name: string) => void
  readonly #fates = new Map<StoredShare, Map<Offset, Fate>>()
  /** Records that were done before any member ended them. A response that explains it may be on its way. */
  readonly #unexplained = new Map<Fate, readonly [StoredShare, Offset]>()
  /** The times at which fetches of each partition were given up. Each may have raised delivery counts. */
  readonly #lostFetches = new Map<PartitionName, number[]>()
  /** The node that led a partition in an epoch, by `partition epoch`, as far as fetches have met it. */
  readonly #leaders = new Map<string, NodeId>()
  /** How often each node has loaded a share partition, which forgets the locks. */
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
  }

  undone(share: StoredShare, offset: Offset): void {
    if (this.#fate(share, offset).confirmedAtMs < Infinity)
      violated('Q2', `${this.#text(share, offset)} was acknowledged, and is stored as available`)
  }

  /** A member sends a ShareFetch that may bring records of this partition. */
  fetching(holder: Holder, name: PartitionName) {
    const sentAtMs = this.#nowMs()
    const share = this.states.get(name)
    const reign = this.#reign(holder.nodeId, name)
    const leaderEpoch = this.#leaderEpoch(holder.nodeId, name)
    if (leaderEpoch >= 0) this.#leaders.set(`${name} ${leaderEpoch}`, holder.nodeId)
    return {
      lost: (): void => {
        this.#lostFetches.set(name, [...(this.#lostFetches.get(name) ?? []), this.#nowMs()])
      },
      acquired: (first: Offset, last: Offset, count: number): void => {
        const now = this.states.get(name)
        if (now === undefined) return
        // A deposed leader goes on with what it has in memory until it learns of its successor.
        const isCurrent =
          now === share &&
          leaderEpoch === this.#leaderEpoch(holder.nodeId, name) &&
          leaderEpoch >= Math.max(0, now.leaderEpoch)
        // A node that has led all the time may go on with the epoch that it has stored.
        const storedBy = this.#leaders.get(`${name} ${now.leaderEpoch}`) ?? holder.nodeId
        const isUnfenced = now.leaderEpoch < 0 || storedBy !== holder.nodeId
        if (isCurrent && isUnfenced && !this.states.mayBeReset)
          violated(
            'Q4',
            `${name} is served in epoch ${leaderEpoch}, and ${now.leaderEpoch} is stored`,
          )
        const untilMs = sentAtMs + this.#rules.lockMs
        for (let offset = first; offset <= last; offset++) {
          const lock = { holder, reign, toldAtMs: this.#nowMs(), untilMs }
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
        `${lock.holder.name} gets ${this.#text(share, offset)} in delivery ${count}, ${why}`,
      )
    this.counts[count === 1 ? 'shareDeliveries' : 'shareRedeliveries']++
    if (count < 1 || count > this.#rules.deliveryLimit) wrong('Q4', 'beyond the limit')
    if (isCurrent && fate.confirmedAtMs <= sentAtMs) wrong('Q2', 'and it was acknowledged')
    const stored = share.records.get(offset)
    // A response that has taken longer than its lock may be older than what is stored by now.
    const isFresh = isCurrent && this.#nowMs() < lock.untilMs
    if (isFresh && stored !== undefined && count <= stored.count)
      wrong('Q4', `and ${stored.count} are stored`)
    const other = fate.lock
    if (
      this.#holds(other, share.name) &&
      other.reign === lock.reign &&
      lock.untilMs > other.toldAtMs
    )
      wrong('Q1', `while ${other.holder.name} has its lock`)
    if (other !== null && other.holder.nodeId !== lock.holder.nodeId)
      this.#mark('share: leader lost with locks held')
    if (other === null || other.untilMs <= lock.untilMs) fate.lock = lock
    if (count > fate.count) Object.assign(fate, { count, countedAtMs: sentAtMs })
  }

  /** A member sends acknowledgements, by offset. The returned function checks the response. */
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
      return { offset, type, fate, lock, ends }
    })
    return errorCode => {
      if (this.states.get(name) !== share) return
      const isOwn = (lock: Lock | null): boolean =>
        this.#holds(lock, name) && lock.holder === holder
      if (errorCode === errorCodes.INVALID_RECORD_STATE && sent.every(({ lock }) => isOwn(lock)))
        violated('Q1', `${holder.name} has its locks in ${name}, and may not acknowledge`)
      if (errorCode !== errorCodes.NONE) return
      for (const { offset, type, fate, lock, ends } of sent) {
        if (this.#log(name)?.mayLack(offset) !== false) continue
        const isOthers = lock === fate.lock && !isOwn(lock) && this.#holds(lock, name)
        if (isOthers && lock.holder.nodeId === holder.nodeId)
          violated(
            'Q1',
            `${holder.name} acknowledges ${this.#text(share, offset)}, which ${lock.holder.name} has`,
          )
        if (type === acknowledgeTypes.renew && lock?.holder === holder && isOwn(lock))
          lock.untilMs = sentAtMs + this.#rules.lockMs
        if (ends) this.#confirmed(share, offset, fate)
      }
    }
  }

  #confirmed(share: StoredShare, offset: Offset, fate: Fate): void {
    this.counts.shareConfirmed++
    if (share.isDone(offset)) fate.confirmedAtMs = Math.min(fate.confirmedAtMs, this.#nowMs())
    // A leader ignores what is below its start offset, which passes a poison record even if that write has failed.
    else if (!this.#mayBePoison(share.name, fate) && !this.states.mayBeReset)
      violated('Q2', `${this.#text(share, offset)} is confirmed, and not stored so`)
  }

  /** Q5: names a record of the partition that is neither acknowledged nor archived, or returns null. */
  unfinished(name: PartitionName): string | null {
    const share = this.states.get(name)
    if (share === undefined) return `${name} has no state`
    const end = this.#log(name)?.end ?? 0
    for (let offset = Math.max(0, share.startOffset); offset < end; offset++) {
      if (share.isDone(offset) || this.#isNotDue(name, offset)) continue
      const fate = this.#fate(share, offset)
      // A lock that has run out stands even if its write has failed.
      if (fate.count > 0 && this.#mayBePoison(name, fate)) continue
      return `${this.#text(share, offset)} is not done after ${fate.count} deliveries`
    }
    return null
  }

  atEnd(): void {
    for (const [fate, [share, offset]] of this.#unexplained) {
      const { name } = share
      if (fate.isEnded || this.#isNotDue(name, offset) || this.#mayBePoison(name, fate)) continue
      violated('Q3', `${this.#text(share, offset)} is given up after ${fate.count} deliveries`)
    }
  }

  /** True if the group need not get the record. */
  #isNotDue(name: PartitionName, offset: Offset): boolean {
    const log = this.#log(name)
    const batch = log?.batches[log.indexOf(offset)]
    if (log === undefined || batch === undefined) return false
    if (log.mayLack(offset) || batch.marker !== null) return true
    return this.#rules.readsCommitted && !log.spans.isVisible(batch)
  }

  #mayBePoison(name: PartitionName, { count, countedAtMs }: Fate): boolean {
    const lost = this.#lostFetches.get(name)?.filter(atMs => atMs >= countedAtMs - lateMs) ?? []
    return count + lost.length >= this.#rules.deliveryLimit
  }

  /** True if nothing can have ended the lock by now. */
  #holds(lock: Lock | null, name: PartitionName): lock is Lock {
    if (lock === null || !lock.holder.isOpen || this.#nowMs() >= lock.untilMs) return false
    return lock.reign === this.#reign(lock.holder.nodeId, name)
  }

  /** Changes whenever the node may have forgotten the locks of the partition. */
  #reign(nodeId: NodeId, name: PartitionName): string {
    const incarnation = this.#log(name)?.mirrors.get(nodeId)?.incarnation
    return [nodeId, incarnation, this.#leaderEpoch(nodeId, name), this.#loads.get(nodeId)].join()
  }

  #leaderEpoch(nodeId: NodeId, name: PartitionName): number {
    return this.#log(name)?.mirrors.get(nodeId)?.leading?.leaderEpoch ?? -1
  }

  #log(name: PartitionName): CommittedLog | undefined {
    const { topicId, partition } = partitionOf(name)
    return this.#logs.log(topicId, partition)
  }

  #text({ name }: StoredShare, offset: Offset): string {
    return `${this.#log(name)?.name ?? name}@${offset}`
  }

  #fate(share: StoredShare, offset: Offset): Fate {
    const fates = this.#fates.get(share) ?? new Map<Offset, Fate>()
    this.#fates.set(share, fates)
    let fate = fates.get(offset)
    if (fate === undefined) {
      fate = { count: 0, countedAtMs: 0, lock: null, isEnded: false, confirmedAtMs: Infinity }
      fates.set(offset, fate)
    }
    return fate
  }
}
