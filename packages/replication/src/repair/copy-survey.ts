import { backoffMs, type BrokerId, ClusterError, type Offset, Semaphore } from '@trimaran/common'
import type { CopyCheckChannel, OffsetRange } from '../channels.ts'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import type { OtherCopies } from './decision-table.ts'

/** A check reads a whole log, so repeating it backs off from 10 seconds to six hours. */
const recheckMinMs = 10_000
const recheckMaxMs = 6 * 3_600_000
/** After a check without a result. */
const retryMinMs = 1_000
const retryMaxMs = 60_000
/** A quarter of the transport's limit on the pending requests to one peer. */
const pollsPerPeerMax = 1_024

type Context = Services<'brokerId' | 'clock' | 'random'>

interface Copy {
  /** Null until a check has completed. */
  badRanges: readonly OffsetRange[] | null
  /** When that check began. */
  checkedAtMs: number
  /** The result is good enough to choose a leader, but too old to give up the local log. */
  isStale: boolean
  isChecking: boolean
  checkCount: number
  failureCount: number
  nextCheckMs: number
}

const intersect = (a: readonly OffsetRange[], b: readonly OffsetRange[]): OffsetRange[] =>
  a.flatMap(first =>
    b
      .map(second => ({
        fromOffset: Math.max(first.fromOffset, second.fromOffset),
        toOffset: Math.min(first.toOffset, second.toOffset),
      }))
      .filter(({ fromOffset, toOffset }) => fromOffset < toOffset),
  )

const offsetCount = (ranges: readonly OffsetRange[]): number =>
  ranges.reduce((sum, { fromOffset, toOffset }) => sum + toOffset - fromOffset, 0)

/**
 * Queues excess polls. A failing disk can damage thousands of replicas, whose polls would otherwise
 * make the transport reject heartbeats and fetches.
 */
export function limitPolls(peers: CopyCheckChannel): CopyCheckChannel {
  const limits = new Map<BrokerId, Semaphore>()
  return {
    checkCopy(id, request) {
      const limit = limits.get(id) ?? new Semaphore(pollsPerPeerMax)
      limits.set(id, limit)
      return limit.run(() => peers.checkCopy(id, request))
    },
  }
}

/**
 * Finds out which offsets a damaged replica and the in-sync replicas cannot read. Membership of the
 * ISR shows only that a replica once wrote the records.
 */
export class CopySurvey {
  readonly #context: Context
  readonly #partition: Partition
  readonly #channel: CopyCheckChannel
  readonly #onResult: () => void
  readonly #copies = new Map<BrokerId, Copy>()

  constructor(
    context: Context,
    partition: Partition,
    channel: CopyCheckChannel,
    onResult: () => void,
  ) {
    this.#context = context
    this.#partition = partition
    this.#channel = channel
    this.#onResult = onResult
  }

  /** Starts the checks that are due. An intact copy is checked again only for a rebuild. */
  update({ isRebuildWaiting }: { readonly isRebuildWaiting: boolean }): void {
    const { brokerId, clock } = this.#context
    const ids = new Set([brokerId, ...this.#partition.image.isr])
    // A replica that has left the ISR may have lost or replaced its log.
    for (const id of this.#copies.keys()) if (!ids.has(id)) this.forget(id)
    for (const id of ids) {
      const copy = this.#copies.get(id) ?? this.#add(id)
      if (copy.isChecking) continue
      const isDue = clock.monotonicMs() >= copy.nextCheckMs
      const isIntactPeer = id !== brokerId && copy.badRanges?.length === 0
      if ((isDue && !isIntactPeer) || (isRebuildWaiting && copy.isStale)) void this.#check(id, copy)
    }
  }

  /** Discards a replica's result. A check in progress continues. */
  forget(id: BrokerId): void {
    const copy = this.#copies.get(id)
    if (copy?.isChecking === true) copy.badRanges = null
    else this.#copies.delete(id)
  }

  /** Called while the rebuild waits for something else, during which the copies can decay. */
  markStale(): void {
    for (const [id, copy] of this.#copies)
      copy.isStale = id !== this.#context.brokerId && copy.badRanges !== null
  }

  stop(): void {
    this.#copies.clear()
  }

  otherCopies(isr: readonly BrokerId[]): OtherCopies {
    const others = this.#others(isr)
    const fresh = others.filter(id => this.#copies.get(id)?.isStale === false)
    if (this.#badOnAll(fresh).length === 0) return 'complete'
    return this.#haveCommonBadRange(others) ? 'incomplete' : 'unknown'
  }

  /** True if some records are bad on this replica and on every in-sync one. */
  hasNoIntactCopy(isr: readonly BrokerId[]): boolean {
    return this.#haveCommonBadRange([this.#context.brokerId, ...this.#others(isr)])
  }

  /** Returns a damaged in-sync replica whose bad offsets are a proper subset of the local ones. */
  lessDamagedReplica(isr: readonly BrokerId[]): BrokerId | null {
    const isSubset = (id: BrokerId): boolean => {
      const badCount = offsetCount(this.#badOnAll([id]))
      return badCount > 0 && badCount === offsetCount(this.#badOnAll([this.#context.brokerId, id]))
    }
    return this.replicasWithMore(isr)?.find(isSubset) ?? null
  }

  intactReplica(isr: readonly BrokerId[]): BrokerId | null {
    return this.#others(isr).find(id => this.#badOnAll([id]).length === 0) ?? null
  }

  /** Returns the in-sync replicas that have records which are bad here, or null if unknown. */
  replicasWithMore(isr: readonly BrokerId[]): BrokerId[] | null {
    const { brokerId } = this.#context
    const others = this.#others(isr)
    if (others.length === 0 || !this.#areKnown([brokerId, ...others])) return null
    const badCount = offsetCount(this.#badOnAll([brokerId]))
    if (badCount === 0) return null
    return others.filter(id => offsetCount(this.#badOnAll([brokerId, id])) < badCount)
  }

  /** If the local log has no known bad records, returns when it was checked. Otherwise null. */
  get locallyIntactAtMs(): number | null {
    const { brokerId } = this.#context
    if (this.#badOnAll([brokerId]).length > 0) return null
    return this.#copies.get(brokerId)?.checkedAtMs ?? null
  }

  /** Returns 0 if the local log has no bad records, and null until it has been checked. */
  get localBadEndOffset(): Offset | null {
    const ranges = this.#copies.get(this.#context.brokerId)?.badRanges
    return ranges?.reduce((end, each) => Math.max(end, each.toOffset), 0) ?? null
  }

  #others(isr: readonly BrokerId[]): BrokerId[] {
    return isr.filter(id => id !== this.#context.brokerId)
  }

  #areKnown(ids: readonly BrokerId[]): boolean {
    return ids.every(id => (this.#copies.get(id)?.badRanges ?? null) !== null)
  }

  #haveCommonBadRange(ids: readonly BrokerId[]): boolean {
    return this.#areKnown(ids) && this.#badOnAll(ids).length > 0
  }

  /** Returns the offsets that none of these replicas is known to have intact. */
  #badOnAll(ids: readonly BrokerId[]): readonly OffsetRange[] {
    let bad = [{ fromOffset: this.#partition.log.logStartOffset, toOffset: Infinity }]
    for (const id of ids) bad = intersect(bad, this.#copies.get(id)?.badRanges ?? bad)
    return bad
  }

  #add(id: BrokerId): Copy {
    const copy = {
      badRanges: null,
      checkedAtMs: -Infinity,
      isStale: false,
      isChecking: false,
      checkCount: 0,
      failureCount: 0,
      nextCheckMs: -Infinity,
    }
    this.#copies.set(id, copy)
    return copy
  }

  async #check(id: BrokerId, copy: Copy): Promise<void> {
    const { clock } = this.#context
    const startedMs = clock.monotonicMs()
    copy.isChecking = true
    copy.badRanges = await this.#poll(id, copy)
    copy.checkedAtMs = startedMs
    copy.isChecking = copy.isStale = false
    copy.nextCheckMs =
      clock.monotonicMs() +
      (copy.badRanges === null
        ? backoffMs(retryMinMs, copy.failureCount++, retryMaxMs)
        : backoffMs(recheckMinMs, copy.checkCount++, recheckMaxMs))
    if (this.#copies.get(id) === copy) this.#onResult()
  }

  async #poll(id: BrokerId, copy: Copy): Promise<Copy['badRanges']> {
    const { brokerId: replicaId, random } = this.#context
    const { topicId, partition } = this.#partition
    const request = { replicaId, topicId, partition, checkId: random.between(1, 2 ** 31 - 1) }
    try {
      while (this.#copies.get(id) === copy) {
        const { status, badRanges } = await this.#channel.checkCopy(id, request)
        if (status !== 'pending') return status === 'done' ? badRanges : null
      }
    } catch (error) {
      // The rebuild stays deferred with a warning, and the check is retried.
      if (!(error instanceof ClusterError)) throw error
    }
    return null
  }
}
