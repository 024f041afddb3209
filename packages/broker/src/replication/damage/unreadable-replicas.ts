import { backoffMs } from '@trimaran/common'
import type { ReadError } from '@trimaran/log'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import { aboutReplica } from '../replica-events.ts'

/** A repair copies the whole log, which an error that passes within this time does not justify. */
const confirmationMs = 2_000
const probeIntervalMs = 10_000
/** If no replica can read a record, leadership must not move with every retry of a consumer. */
const failoverBackoffMaxMs = 60_000

interface Failure {
  error: ReadError
  isConfirmed: boolean
  failoverCount: number
  nextFailoverMs: number
}

interface Actions {
  /** Begins the repair, if that is safe now. */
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

  all(): Partition[] {
    return [...this.#failures.keys()].filter(partition => this.has(partition))
  }

  /** Names no topic, because the reader may not be authorized to describe it. */
  get warnings(): string[] {
    const { length } = this.all()
    if (length === 0) return []
    return [
      `Node ${this.#context.brokerId} cannot read records of ${length} of its replicas; its log ` +
        'names the files. Check its disk. If no other replica has the records, restore the files ' +
        'or delete the records up to the next segment.',
    ]
  }

  stop(): void {
    this.#failures.clear()
  }

  onReadError(partition: Partition, error: ReadError): void {
    this.#context.storageErrors.onReadError(partition, error)
    if (error.unreadable !== 'records') return
    const known = this.#failures.get(partition)
    if (known === undefined) {
      const failure = { error, isConfirmed: false, failoverCount: 0, nextFailoverMs: -Infinity }
      this.#failures.set(partition, failure)
      this.#probeAfter(confirmationMs, partition, failure)
    } else if (known.isConfirmed) {
      known.error = error
      this.#failOver(partition, known)
    }
  }

  #failOver(partition: Partition, failure: Failure): void {
    const nowMs = this.#context.clock.monotonicMs()
    if (!partition.leading || nowMs < failure.nextFailoverMs) return
    if (!this.#actions.hasSuccessor(partition)) return
    failure.nextFailoverMs =
      nowMs + backoffMs(confirmationMs, failure.failoverCount++, failoverBackoffMaxMs)
    this.#actions.failOver(partition)
  }

  #probeAfter(delayMs: number, partition: Partition, failure: Failure): void {
    const { clock, timers } = this.#context
    timers.at(clock.monotonicMs() + delayMs, () => void this.#probe(partition, failure))
  }

  async #probe(partition: Partition, failure: Failure): Promise<void> {
    const { error: err } = failure
    const result = await err.probe()
    if (partition.log.isClosed || partition.failure) this.#failures.delete(partition)
    if (!this.#failures.has(partition)) return
    const { brokerId, tell } = this.#context
    const about = aboutReplica(brokerId, partition)
    if (result === 'resolved') {
      this.#failures.delete(partition)
      if (!failure.isConfirmed) return
      tell({ kind: 'replica.readable', about, facts: {} })
      this.#actions.recovered(partition)
      return
    }
    this.#probeAfter(probeIntervalMs, partition, failure)
    if (result === 'unknown') return
    if (!failure.isConfirmed) {
      failure.isConfirmed = true
      const facts = { reason: 'unreadable', code: err.systemCode } as const
      const details = { role: partition.role, isr: partition.isr, err }
      tell({ kind: 'replica.damaged', about, facts, details })
      this.#failOver(partition, failure)
    }
    this.#actions.repair(partition)
  }
}
