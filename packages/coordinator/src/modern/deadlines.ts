import { Timer, type TimerQueue } from '@trimaran/common'
import type { Deadline, Decision } from './group-type.ts'

/** The backoff before an expired deadline is handled again after the log rejected its records. */
const retryMs = 1000

interface Entry {
  readonly timer: Timer
  afterMs: number
  expired: () => Decision<void>
}

interface DeadlinesOptions {
  readonly timers: TimerQueue
  /** Runs the function in the group's operation queue, after the requests already queued. */
  readonly enqueue: (groupId: string, run: () => void) => void
  /** Returns false if the log rejected the decision. */
  readonly execute: (groupId: string, decision: Decision<void>) => boolean
}

/** The session and rebalance timers of a shard's consumer, share and streams groups. */
export class Deadlines {
  readonly #options: DeadlinesOptions
  readonly #byGroup = new Map<string, Map<string, Entry>>()

  constructor(options: DeadlinesOptions) {
    this.#options = options
  }

  has(groupId: string, name: string): boolean {
    return this.#byGroup.get(groupId)?.has(name) === true
  }

  /** Returns the monotonic time of the deadline, or Infinity if there is none. */
  timeOf(groupId: string, name: string): number {
    return this.#byGroup.get(groupId)?.get(name)?.timer.deadlineMs ?? Infinity
  }

  set(groupId: string, deadline: Deadline): void {
    const { name } = deadline
    if (deadline.afterMs === null) {
      this.#remove(groupId, name)
      return
    }
    const entry = this.#byGroup.get(groupId)?.get(name) ?? this.#add(groupId, name, deadline)
    entry.afterMs = deadline.afterMs
    entry.expired = deadline.expired
    this.#options.timers.arm(entry.timer, deadline.afterMs)
  }

  /**
   * Restarts an armed deadline after a log failure, which either dropped the decision that would
   * have renewed it or delayed the response. A member must not be removed because of a log failure.
   */
  restart(groupId: string, { name }: Deadline): void {
    const entry = this.#byGroup.get(groupId)?.get(name)
    if (entry !== undefined) this.#options.timers.arm(entry.timer, entry.afterMs)
  }

  cancelAll(groupId: string): void {
    for (const { timer } of this.#byGroup.get(groupId)?.values() ?? [])
      this.#options.timers.cancel(timer)
    this.#byGroup.delete(groupId)
  }

  #add(groupId: string, name: string, settings: Omit<Entry, 'timer'>): Entry {
    const timer = new Timer(() =>
      this.#options.enqueue(groupId, () => this.#expire(groupId, name, entry)),
    )
    const entry: Entry = { timer, afterMs: settings.afterMs, expired: settings.expired }
    const entries = this.#byGroup.get(groupId) ?? new Map<string, Entry>()
    this.#byGroup.set(groupId, entries.set(name, entry))
    return entry
  }

  #remove(groupId: string, name: string): void {
    const entries = this.#byGroup.get(groupId)
    const entry = entries?.get(name)
    if (entries === undefined || entry === undefined) return
    this.#options.timers.cancel(entry.timer)
    entries.delete(name)
    if (entries.size === 0) this.#byGroup.delete(groupId)
  }

  #expire(groupId: string, name: string, entry: Entry): void {
    // An earlier operation in the operation queue may have renewed or cancelled the deadline.
    if (entry.timer.isArmed || this.#byGroup.get(groupId)?.get(name) !== entry) return
    this.#remove(groupId, name)
    const { afterMs, expired } = entry
    if (this.#options.execute(groupId, expired())) return
    this.#options.timers.arm(this.#add(groupId, name, { afterMs, expired }).timer, retryMs)
  }
}
