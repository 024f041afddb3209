import type { BrokerId, EventId, LocalFacts } from '@trimaran/common'
import { toPartitionRanges } from '@trimaran/journal/partition-ranges'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'

export type RejectedWritesServices = Services<
  'brokerId' | 'clock' | 'emit' | 'fullDisks' | 'timers'
>

type ResumeReason = LocalFacts['writes.resumed']['reason']

/** The partitions of one topic that are rejecting writes for the same reason. */
interface RejectionPeriod {
  readonly topicName: string
  /**
   * The broker whose full disk causes the rejections, or null if the cause is too few in-sync
   * replicas.
   */
  readonly fullNode: BrokerId | null
  readonly sinceMs: number
  readonly partitions: Set<Partition>
  eventId: EventId | null
  unreportedCount: number
  /** The ISR size and the required minimum at the last rejection. */
  inSync: number
  required: number
}

const checkIntervalMs = 1000

/**
 * Emits events when a leader starts and stops rejecting writes. Individual rejections are only
 * counted, because clients retry at full speed.
 */
export class RejectedWrites {
  readonly #context: RejectedWritesServices
  readonly #periods = new Map<string, RejectionPeriod>()
  #isCheckScheduled = false

  constructor(context: RejectedWritesServices) {
    this.#context = context
  }

  record(partition: Partition, fullNode: BrokerId | null): void {
    const { topicName } = partition
    const key = `${topicName} ${fullNode}`
    const period = this.#periods.get(key) ?? {
      topicName,
      fullNode,
      sinceMs: this.#context.clock.monotonicMs(),
      partitions: new Set(),
      eventId: null,
      unreportedCount: 0,
      inSync: 0,
      required: 0,
    }
    this.#periods.set(key, period)
    period.partitions.add(partition)
    period.unreportedCount++
    period.inSync = partition.leading?.isrState.isr.size ?? 0
    period.required = partition.effectiveMinIsr
    // A leader learns of an ISR shrink from the controller's response, before the metadata has it.
    // Wait for the metadata, so that the event can name the ISR change as its cause.
    const isCauseKnown = fullNode !== null || partition.image.isr.length < partition.effectiveMinIsr
    if (period.eventId === null && isCauseKnown) this.#emitRejections(period)
    this.#scheduleCheck()
  }

  #scheduleCheck(): void {
    if (this.#isCheckScheduled || this.#periods.size === 0) return
    this.#isCheckScheduled = true
    const { clock, timers } = this.#context
    timers.scheduleAt(clock.monotonicMs() + checkIntervalMs, () => {
      this.#isCheckScheduled = false
      for (const [key, period] of this.#periods) {
        if (period.unreportedCount > 0) this.#emitRejections(period)
        this.#emitResumed(period)
        if (period.partitions.size === 0) this.#periods.delete(key)
      }
      this.#scheduleCheck()
    })
  }

  #emitRejections(period: RejectionPeriod): void {
    const { fullNode, eventId, unreportedCount, inSync, required } = period
    period.unreportedCount = 0
    period.eventId = this.#context.emit({
      kind: 'writes.refused',
      ...(eventId !== null && { continues: eventId }),
      about: this.#eventSubject(period, [...period.partitions]),
      facts: {
        reason: fullNode === null ? 'tooFewInSync' : 'diskFull',
        inSync,
        required,
        fullNode,
      },
      cost: { refusedRequests: unreportedCount },
    })
  }

  #emitResumed(period: RejectionPeriod): void {
    const pauseMs = Math.round(this.#context.clock.monotonicMs() - period.sinceMs)
    const byReason = Map.groupBy(period.partitions, each => this.#resumeReason(each, period))
    for (const [reason, ended] of byReason) {
      if (reason === null) continue
      for (const partition of ended) period.partitions.delete(partition)
      const about = this.#eventSubject(period, ended)
      this.#context.emit({ kind: 'writes.resumed', about, facts: { reason }, cost: { pauseMs } })
      // Start a new event for the remaining partitions, because the current one lists those that
      // have resumed.
      period.eventId = null
    }
  }

  #resumeReason(partition: Partition, { fullNode }: RejectionPeriod): ResumeReason | null {
    const { fullDisks, brokerId } = this.#context
    if (!partition.leading) return 'leaderMoved'
    // Another cause may still block writes after the original one has ended.
    const { image, effectiveMinIsr, leading, isr } = partition
    if (image.isr.length < effectiveMinIsr || !leading.hasEnoughReplicas) return null
    const needed = [brokerId, ...isr]
    if (needed.some(id => fullDisks.isFull(id, partition))) return null
    return fullNode !== null && needed.includes(fullNode) ? 'diskFreed' : 'enoughInSync'
  }

  #eventSubject({ topicName: name }: RejectionPeriod, partitions: readonly Partition[]) {
    const ranges = toPartitionRanges(partitions.map(({ partition }) => partition))
    return { nodes: [this.#context.brokerId], topics: [{ name, partitions: ranges }] }
  }
}
