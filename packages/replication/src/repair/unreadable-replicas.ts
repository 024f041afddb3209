import { ClusterError, type Offset } from '@trimaran/common'
import type { ReadError } from '@trimaran/log'
import { deletableOffset } from '@trimaran/metadata'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../replica-events.ts'
import { reportMissingPrefix, shrinkMissingPrefix } from './deleted-prefixes.ts'
import { FailoverBackoff } from './failover-backoff.ts'

/** A repair replicates the entire log, so an error must persist for this long first. */
const confirmationMs = 2_000
const probeIntervalMs = 10_000

interface Failure {
  error: ReadError
  isConfirmed: boolean
  readonly backoff: FailoverBackoff
  /** Where the remaining files start, if the oldest segments were deleted. */
  deletedBelow: Offset | null
}

interface Actions {
  /** Starts the repair, if that is safe now. */
  readonly repair: (partition: Partition) => void
  readonly hasSuccessor: (partition: Partition) => boolean
  /** Moves leadership to another replica, and keeps the log. */
  readonly failOver: (partition: Partition) => void
  readonly recovered: (partition: Partition) => void
}

/** Tracks replicas with unreadable records, and repeats the failed read until it succeeds. */
export class UnreadableReplicas {
  readonly #context: ReplicationContext
  readonly #actions: Actions
  readonly #failures = new Map<Partition, Failure>()

  constructor(context: ReplicationContext, actions: Actions) {
    this.#context = context
    this.#actions = actions
  }

  has(partition: Partition): boolean {
    return this.#failures.get(partition)?.isConfirmed === true && !partition.log.isClosed
  }

  /**
   * True if the log must be replicated again. It need not be if only its oldest segments were
   * deleted, because copying them back would refill the disk space that the operator just freed.
   */
  needsRepair(partition: Partition): boolean {
    return this.has(partition) && this.#failures.get(partition)?.deletedBelow === null
  }

  all(): Partition[] {
    return [...this.#failures.keys()].filter(partition => this.has(partition))
  }

  /**
   * The health warning about unreadable replicas. It names no topic, because its reader may not be
   * authorized to describe the topic.
   */
  get warnings(): string[] {
    const { length } = this.all()
    if (length === 0) return []
    return [
      `Node ${this.#context.brokerId} cannot read records of ${length} of its replicas. Its log ` +
        'output lists the unreadable files. Check its disk. If no other replica has the records, ' +
        'restore the files from a backup, or run kafka-delete-records to permanently delete all ' +
        'records before the first segment after the unreadable one.',
    ]
  }

  stop(): void {
    this.#failures.clear()
  }

  onReadError(partition: Partition, error: ReadError): void {
    this.#context.storageErrors.onReadError(partition, error)
    if (error.unreadable !== 'records') return
    const existing = this.#failures.get(partition)
    if (existing === undefined) {
      const failure = {
        error,
        isConfirmed: false,
        backoff: new FailoverBackoff(),
        deletedBelow: null,
      }
      this.#failures.set(partition, failure)
      this.#probeAfter(confirmationMs, partition, failure)
    } else if (existing.isConfirmed) {
      existing.error = error
      this.#failOver(partition, existing)
    }
  }

  /**
   * If the reads fail because the oldest segment files were deleted manually, advances the log
   * start offset past them, records those offsets as missing (deleted-prefixes.ts) and returns
   * true. A leader fails over first if it can, or consumers would skip records that another replica
   * has.
   */
  dropDeletedPrefix(partition: Partition): boolean {
    const offset = this.#failures.get(partition)?.deletedBelow ?? null
    if (offset === null || offset > partition.highWatermark || partition.failure) return false
    if (partition.leading && this.#actions.hasSuccessor(partition)) return false
    try {
      this.#context.missingPrefixes.dropManuallyDeleted(partition.log, offset)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.#context.takeOffline(partition, error)
      return false
    }
    // Records that are in tiered storage are not missing.
    if (partition.remote !== null)
      shrinkMissingPrefix(this.#context, partition, deletableOffset(partition.remote))
    partition.hasLostPrefixSinceStartup = true
    this.#resolve(partition)
    reportMissingPrefix(this.#context, partition)
    return true
  }

  #resolve(partition: Partition): void {
    const { brokerId, emit } = this.#context
    if (this.has(partition))
      emit({ kind: 'replica.readable', about: aboutReplica(brokerId, partition), facts: {} })
    this.#failures.delete(partition)
  }

  #failOver(partition: Partition, { backoff, error }: Failure): void {
    if (!partition.leading || !this.#actions.hasSuccessor(partition)) return
    if (backoff.tryFailover(error.message, this.#context.clock.monotonicMs()))
      this.#actions.failOver(partition)
  }

  #probeAfter(delayMs: number, partition: Partition, failure: Failure): void {
    const { clock, timers } = this.#context
    timers.scheduleAt(clock.monotonicMs() + delayMs, () => void this.#probe(partition, failure))
  }

  async #probe(partition: Partition, failure: Failure): Promise<void> {
    const { error: err } = failure
    const { brokerId, missingPrefixes, emit } = this.#context
    const result = await err.probe()
    const isMissing = result === 'persists' && err.systemCode === 'ENOENT'
    failure.deletedBelow = isMissing
      ? await missingPrefixes.findManuallyDeleted(partition.log)
      : null
    if (partition.log.isClosed || partition.failure) this.#failures.delete(partition)
    if (this.#failures.get(partition) !== failure) return
    if (result === 'resolved') {
      this.#resolve(partition)
      if (failure.isConfirmed) this.#actions.recovered(partition)
      return
    }
    this.#probeAfter(probeIntervalMs, partition, failure)
    if (result === 'unknown') return
    if (!failure.isConfirmed) {
      failure.isConfirmed = true
      const facts = { reason: 'unreadable', code: err.systemCode } as const
      const details = { role: partition.role, isr: partition.isr, err }
      emit({ kind: 'replica.damaged', about: aboutReplica(brokerId, partition), facts, details })
      this.#failOver(partition, failure)
    }
    if (this.dropDeletedPrefix(partition)) this.#actions.recovered(partition)
    else this.#actions.repair(partition)
  }
}
