import type { BrokerEpoch, BrokerId, Clock } from '@trimaran/common'
import type { UnfinishedChange } from './cluster.ts'

/**
 * A deduplicated queue of changes that affect too many partitions for one event loop iteration,
 * such as fencing a large broker. One step is written per iteration.
 */
export class UnfinishedChanges {
  readonly #clock: Clock
  readonly #writeNextStep: (change: UnfinishedChange) => void
  readonly #enqueue: (operation: () => void) => void
  readonly #queue = new Map<string, UnfinishedChange>()
  /** Cancels the next step; null if none is scheduled. */
  #cancelStep: (() => void) | null = null

  /** `writeNextStep` re-adds the remainder of the change, which moves it to the back. */
  constructor(
    clock: Clock,
    enqueue: (operation: () => void) => void,
    writeNextStep: (change: UnfinishedChange) => void,
  ) {
    this.#clock = clock
    this.#enqueue = enqueue
    this.#writeNextStep = writeNextStep
  }

  get isEmpty(): boolean {
    return this.#queue.size === 0
  }

  add(change: UnfinishedChange): void {
    if (change.kind === 'elect') {
      const queued = this.#queue.get(change.kind)
      const earlier = queued?.kind === 'elect' ? queued.remainingSteps : []
      this.#queue.set(change.kind, {
        ...change,
        remainingSteps: [...earlier, ...change.remainingSteps],
      })
    } else this.#queue.set(toChangeKey(change.kind, change.brokerId, change.brokerEpoch), change)
    this.#scheduleStep()
  }

  isBeingRemovedFromIsrs(brokerId: BrokerId, epoch: BrokerEpoch | undefined): boolean {
    if (this.#queue.size === 0 || epoch === undefined) return false
    return ['fence', 'shutdown'].some(kind => this.#queue.has(toChangeKey(kind, brokerId, epoch)))
  }

  clear(): void {
    this.#queue.clear()
    this.#cancelStep?.()
    this.#cancelStep = null
  }

  #scheduleStep(): void {
    if (this.#queue.size === 0) return
    this.#cancelStep ??= this.#clock.wakeAt(this.#clock.monotonicMs(), () =>
      this.#enqueue(() => this.#step()),
    )
  }

  #step(): void {
    this.#cancelStep = null
    const [first] = this.#queue
    if (first === undefined) return
    const [key, change] = first
    this.#queue.delete(key)
    this.#writeNextStep(change)
    this.#scheduleStep()
  }
}

const toChangeKey = (kind: string, brokerId: BrokerId, epoch: BrokerEpoch): string =>
  `${kind}/${brokerId}/${epoch}`
