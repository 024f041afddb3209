import type { BrokerId, Clock, LogEvent, Threads, TimerQueue } from '@trimaran/common'
import type {
  ResumeDeadLettersRequest,
  SharePartitionKey,
  SharePeerChannel,
} from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import type { ReplicaManager } from '@trimaran/replication'
import type { TopicAutoCreator } from '../auto-create.ts'
import type { BrokerConfig } from '../config.ts'
import type { BrokerMetrics } from '../metrics.ts'
import type { DeadLetterMetrics } from '../share/share-metrics.ts'

/** The parts of the broker that dead-letter queues use. */
export interface DeadLetterServices {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly threads: Threads
  readonly image: () => Image
  readonly replicas: Pick<ReplicaManager, 'partition' | 'reads' | 'produces'>
  readonly peers: SharePeerChannel
  readonly topicCreator: TopicAutoCreator
  readonly shareState: { archivingPartitions(): Iterable<SharePartitionKey> }
  readonly metrics: BrokerMetrics
  readonly logEvent: LogEvent
}

export interface DeadLetterContext extends DeadLetterServices {
  readonly timers: TimerQueue
  readonly counters: DeadLetterMetrics
  readonly resumeLocally: (request: ResumeDeadLettersRequest) => void
}

/**
 * Why an attempt failed. It names no topic or group, because it is shown to everyone who may
 * describe the source topic.
 */
export type Problem = string

/** A share partition whose records have been waiting too long for the dead-letter queue. */
export interface DeadLetterStall {
  readonly kind: 'deadLettersStalled'
  readonly group: string
  /** The source topic. */
  readonly topic: string
  readonly partition: number
  /** When the stall began, in Unix milliseconds. */
  readonly timeMs: number
  readonly error: string
}
