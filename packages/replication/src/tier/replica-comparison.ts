/**
 * Replicas compact independently, so one may have a value whose tombstone another has removed.
 * Joining their uploads would bring that key back. Unless the metadata shows that a topic was never
 * compacted, its replicas therefore compare their sizes before the first upload.
 */
import { type BrokerId, ClusterError, type Offset } from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import { sizeBetween } from '@trimaran/log/tiering'
import type { TierContext } from '@trimaran/tiering/context'
import type { FullDisks } from '../disks/full-disks.ts'
import type { ReplicaProgress } from '../leader/replica-progress.ts'
import type { Partition } from '../partition.ts'

/** A follower that is fetching reports within a second. */
const reportTimeoutMs = 10_000
/** An out-of-sync follower that has not fetched by then is probably offline. */
const firstFetchTimeoutMs = 1_000
/** A single upload of more than this is costly enough to wait for a restart. */
const largeLogBytes = 1024 ** 3
const largeLogTimeoutMs = 600_000

/** Returns −1, which equals no other replica's size, for a compacted or unreadable log. */
async function comparableSize(log: PartitionLog, from: Offset, to: Offset): Promise<number> {
  if (log.firstDirtyOffset > from) return -1
  try {
    return await sizeBetween(log, from, to)
  } catch (error) {
    // The log reports its own read errors.
    if (error instanceof ClusterError) return -1
    throw error
  }
}

/** Measures a follower's log for its next fetch. Later records are copies of the leader's. */
export function reportExtent(partition: Partition, refetch: (partition: Partition) => void): void {
  const { following, log } = partition
  if (following === null) return
  if (partition.remoteOrEmpty.manifestKey !== null) {
    following.measurement = null
    return
  }
  const { version, logStartOffset: baseOffset, logEndOffset: endOffset } = log
  const previous = following.measurement
  if (previous?.version === version && previous.baseOffset === baseOffset) return
  const pending = (following.measurement = { version, baseOffset, extent: null })
  void comparableSize(log, baseOffset, endOffset).then(sizeBytes => {
    if (following.measurement !== pending) return
    following.measurement = { ...pending, extent: { baseOffset, endOffset, sizeBytes } }
    refetch(partition)
  })
}

/** An untiered topic may be compacted, so the leader must forget the size that it last received. */
export function withdrawExtent(
  partition: Partition,
  refetch: (partition: Partition) => void,
): void {
  const { following } = partition
  if (following === null || following.measurement === null) return
  following.measurement = null
  refetch(partition)
}

type Verdict = 'same' | 'mayDiffer' | 'pending'

/** The leader's side, for one leader epoch. */
export class ReplicaComparison {
  readonly #context: TierContext
  readonly #partition: Partition
  readonly #fullDisks: FullDisks
  /** A tiered topic is not compacted, so all replicas have the same records from this offset on. */
  readonly #initialEndOffset: Offset
  readonly #startedMs: number
  readonly #verdicts = new Map<BrokerId, Verdict>()
  #hasLoggedWait = false

  constructor(context: TierContext, partition: Partition, fullDisks: FullDisks) {
    this.#fullDisks = fullDisks
    this.#context = context
    this.#partition = partition
    this.#initialEndOffset = partition.log.logEndOffset
    this.#startedMs = context.clock.monotonicMs()
  }

  /** Returns the offset below which the replicas may differ, or null until that is known. */
  compactedEndOffset(): Offset | null {
    const { log, leading, remoteOrEmpty, topicId } = this.#partition
    // An earlier release may have uploaded only some of the compacted offsets.
    if (remoteOrEmpty.manifestKey !== null) return log.firstDirtyOffset
    if (this.#initialEndOffset <= log.logStartOffset) return 0
    if (log.firstDirtyOffset > log.logStartOffset) return this.#initialEndOffset
    if (this.#context.image().topicsById.get(topicId)?.isNeverCompacted) return 0
    const verdicts = (leading?.followerProgress ?? []).map(
      follower => this.#verdicts.get(follower.brokerId) ?? this.#compare(follower),
    )
    if (verdicts.includes('mayDiffer')) return this.#initialEndOffset
    return verdicts.includes('pending') ? null : 0
  }

  #compare(follower: Readonly<ReplicaProgress>): Verdict {
    const { brokerId, extent } = follower
    const { log } = this.#partition
    // A follower measures again after it has adopted the leader's log start offset.
    if (extent === null || extent.baseOffset < log.logStartOffset)
      return this.#shouldWaitFor(follower) ? 'pending' : 'mayDiffer'
    this.#verdicts.set(brokerId, 'pending')
    void comparableSize(log, extent.baseOffset, extent.endOffset).then(sizeBytes => {
      const isSame = sizeBytes >= 0 && sizeBytes === extent.sizeBytes
      if (extent.baseOffset < log.logStartOffset) this.#verdicts.delete(brokerId)
      else this.#verdicts.set(brokerId, isSame ? 'same' : 'mayDiffer')
    })
    return 'pending'
  }

  #shouldWaitFor({ brokerId, logEndOffset }: Readonly<ReplicaProgress>): boolean {
    const { log, isr, replicas, topicName: topic, partition } = this.#partition
    const waitedMs = this.#context.clock.monotonicMs() - this.#startedMs
    const isOnline = logEndOffset >= 0 || isr.includes(brokerId)
    if (waitedMs < (isOnline ? reportTimeoutMs : firstFetchTimeoutMs)) return true
    if (log.sizeBytes <= largeLogBytes || log.diskCapacity.isLow) return false
    if (replicas.some(id => this.#fullDisks.isFull(id, this.#partition))) return false
    if (!this.#hasLoggedWait)
      this.#context.logEvent('warn', 'the first upload is waiting for a replica', {
        topic,
        partition,
        replica: brokerId,
        hint: 'start it; after ten minutes, all records are uploaded as one segment',
      })
    this.#hasLoggedWait = true
    return waitedMs < largeLogTimeoutMs
  }
}
