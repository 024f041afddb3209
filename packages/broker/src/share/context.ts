import type { Clock, LogEvent, EmitEvent, TimerQueue } from '@trimaran/common'
import type { ShareGroupSettings } from '@trimaran/metadata'
import type { ReplicaManager } from '@trimaran/replication'
import type { ShareStateChannel } from '../channels.ts'
import type { DeadLetterQueues } from '../dead-letters/queues.ts'
import type { PoisonEvents } from './poison-events.ts'
import type { ShareMetrics } from './share-metrics.ts'

/** Shared by all share partitions and share sessions of one broker. */
export interface ShareContext {
  readonly clock: Clock
  readonly timers: TimerQueue
  readonly replicas: Pick<ReplicaManager, 'partition' | 'reads'>
  /** Reads and writes the state that the share coordinator persists. */
  readonly state: ShareStateChannel
  readonly settingsOf: (groupId: string) => ShareGroupSettings
  readonly hasDeadLetterQueue: (groupId: string) => boolean
  /** Loads the dead-letter code on first use. */
  readonly deadLetters: () => DeadLetterQueues
  readonly logEvent: LogEvent
  readonly emit: EmitEvent
  readonly metrics: ShareMetrics
  /** Reports records that were archived at the delivery count limit. */
  readonly poisonEvents: PoisonEvents
}
