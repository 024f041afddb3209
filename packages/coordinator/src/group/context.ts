import type { LogEvent, Random, Timer, TimerQueue, EmitEvent } from '@trimaran/common'
import type { GroupConfig } from '../config.ts'
import type { WriteCallbacks } from '../shard/append-queue.ts'
import type { ClassicGroup } from './group.ts'
import type { GroupRecord } from './records.ts'

/**
 * The services that a classic group gets from its shard, which holds all groups of one
 * `__consumer_offsets` partition. Each group has a queue that runs its operations one at a time.
 */
export interface ClassicGroupContext {
  readonly config: GroupConfig
  readonly random: Random
  readonly timers: TimerQueue
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  /** The partition of `__consumer_offsets`. */
  readonly partition: number
  wallMs(): number
  monotonicMs(): number
  /**
   * Creates a timer for this group. `expired` runs in the group's operation queue, unless the timer
   * was re-armed meanwhile.
   */
  timer(group: ClassicGroup, expired: () => void): Timer
  /**
   * Appends group records and blocks the group's operation queue until the write completes. The
   * records are replayed before `onComplete(NONE)`. With any other code they were not appended.
   */
  write(groupId: string, records: readonly GroupRecord[], callbacks: WriteCallbacks): void
  /** Calls `onComplete` once the current operation's write, if any, has completed. */
  afterWrite(groupId: string, onComplete: (errorCode: number) => void): void
}
