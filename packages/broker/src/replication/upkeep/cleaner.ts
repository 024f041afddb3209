import { ClusterError, type Timer } from '@trimaran/common'
import type { CompactionPass } from '@trimaran/log'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'

/**
 * Compacts the logs of topics with `cleanup.policy=compact`: one log at a time, so that there is one table of keys, and
 * one step per turn of the event loop, so that requests go on in between. Every replica compacts on its own.
 */
export class Cleaner {
  readonly #context: ReplicationContext
  #timer: Timer | null = null
  #isStopped = false

  constructor(context: ReplicationContext) {
    this.#context = context
  }

  /** Schedules the next round over all logs, unless the cleaner is switched off. */
  start(): void {
    const { config, table } = this.#context
    if (config.cleanerBackoffMs === null) return
    this.#after(config.cleanerBackoffMs, () => this.#clean([...table], 0))
  }

  stop(): void {
    this.#isStopped = true
    if (this.#timer !== null) this.#context.timers.cancel(this.#timer)
  }

  #clean(partitions: readonly Partition[], from: number): void {
    for (let at = from; at < partitions.length; at++) {
      const partition = partitions[at] as Partition
      const pass = this.#guarded(partition, () => this.#begin(partition))
      if (pass === null) continue
      this.#after(0, () => this.#step(pass, partition, () => this.#clean(partitions, at + 1)))
      return
    }
    this.start()
  }

  #begin(partition: Partition): CompactionPass | null {
    const { clock } = this.#context
    const { isr, replicas } = partition.image
    const areAllInSync = isr.length === replicas.length
    return partition.log.startCompaction(partition.highWatermark, clock.wallMs(), areAllInSync)
  }

  #step(pass: CompactionPass, partition: Partition, next: () => void): void {
    const hasMore = this.#guarded(partition, () => pass.step()) ?? false
    const goOn = hasMore ? () => this.#step(pass, partition, next) : next
    // On a slow disk the copies would otherwise pile up in memory, and the appends of the log would wait behind them.
    void pass.written().then(() => this.#after(0, goOn))
  }

  /**
   * A failed write takes only this replica offline. Damage ends the pass: the log still serves its undamaged batches,
   * and no damaged one is copied.
   */
  #guarded<T>(partition: Partition, work: () => T): T | null {
    if (partition.failure) return null
    try {
      return work()
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (error.code !== 'CORRUPT') this.#context.takeOffline(partition, error)
      else {
        this.#context.logEvent('error', 'damaged log is not compacted', {
          topic: partition.topicName,
          partition: partition.partition,
          err: error,
        })
      }
      return null
    }
  }

  #after(delayMs: number, run: () => void): void {
    if (this.#isStopped) return
    const { clock, timers } = this.#context
    this.#timer = timers.at(clock.monotonicMs() + delayMs, run)
  }
}
