import type { LogEvent, Random, Timer, TimerQueue, Tell } from '@trimaran/common'
import type { GroupConfig } from '../config.ts'
import type { WriteOutcome } from '../shard/append-queue.ts'
import type { ClassicGroup } from './group.ts'
import type { GroupRecord } from './records.ts'

/** A group needs these services of the shard that it lives in. */
export interface GroupHost {
  readonly config: GroupConfig
  readonly random: Random
  readonly timers: TimerQueue
  readonly logEvent: LogEvent
  readonly tell: Tell
  /** The partition of `__consumer_offsets`. */
  readonly partition: number
  wallMs(): number
  monotonicMs(): number
  /** A deadline of this group. `expired` runs in the group's mailbox, unless the timer was armed again meanwhile. */
  timer(group: ClassicGroup, expired: () => void): Timer
  /**
   * Appends records that change the group itself. Until they are settled, nothing else happens in the group. They are
   * replayed before `settled(NONE)`. With any other code they are not in the log, and never will be.
   */
  write(groupId: string, records: readonly GroupRecord[], outcome: WriteOutcome): void
  /** Calls `settled` once the write that this operation began, if any, is settled. */
  afterWrite(groupId: string, settled: (errorCode: number) => void): void
}
