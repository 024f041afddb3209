import { type Clock, type Offset, type EmitEvent, Timer, type TimerQueue } from '@trimaran/common'
import type { Counter } from '@trimaran/common/metrics'
import type { SharePartitionKey } from '@trimaran/coordinator'
import type { Run } from './runs.ts'
import { lengthOf } from './range-length.ts'

/**
 * A consumer that fails on every record archives thousands per second, so each share partition
 * emits at most one event per interval.
 */
const intervalMs = 1000

interface Options {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly emit: EmitEvent
  readonly records: Counter
}

interface UnreportedRecords {
  readonly topicName: string
  readonly offset: Offset
  readonly deliveryCount: number
  records: number
}

/**
 * Emits journal events for records that reached the delivery count limit without being accepted.
 */
export class PoisonEvents {
  readonly #options: Options
  readonly #unreported = new Map<SharePartitionKey, UnreportedRecords>()
  readonly #timer = new Timer(() => this.flush())
  #reportedMs = -Infinity

  constructor(options: Options) {
    this.#options = options
  }

  add(key: SharePartitionKey, topicName: string, run: Run): void {
    const { clock, timers, records } = this.#options
    const { first: offset, deliveryCount } = run
    const unreported = this.#unreported.get(key) ?? { topicName, offset, deliveryCount, records: 0 }
    this.#unreported.set(key, unreported)
    unreported.records += lengthOf(run)
    records.add(lengthOf(run))
    if (this.#timer.isArmed) return
    timers.arm(this.#timer, Math.max(this.#reportedMs + intervalMs - clock.monotonicMs(), 0))
  }

  flush(): void {
    this.#reportedMs = this.#options.clock.monotonicMs()
    for (const [{ groupId, partition }, { topicName: name, ...facts }] of this.#unreported) {
      this.#options.emit({
        kind: 'share.archived',
        about: { group: groupId, topics: [{ name, partitions: [[partition, partition]] }] },
        facts: { partition, ...facts },
      })
    }
    this.#unreported.clear()
  }
}
