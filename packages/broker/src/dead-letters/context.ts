import type { BrokerId, Clock, LogEvent, Threads, TimerQueue } from '@trimaran/common'
import type {
  ResumeDeadLettersRequest,
  SharePartitionKey,
  SharePeerChannel,
} from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import type { ControllerChannel, ReplicaManager } from '@trimaran/replication'
import type { BrokerConfig } from '../config/config.ts'
import type { BrokerMetrics } from '../metrics/metrics.ts'
import type { DeadLetterMetrics } from '../share/share-metrics.ts'

/** The parts of the broker that dead-letter queues use. */
export interface DeadLetterServices {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly threads: Threads
  readonly image: () => Image
  readonly controller: ControllerChannel
  readonly replicas: Pick<ReplicaManager, 'partition' | 'reads' | 'produces'>
  readonly peers: SharePeerChannel
  readonly shareState: { archivingPartitions(): Iterable<SharePartitionKey> }
  readonly metrics: BrokerMetrics
  readonly logEvent: LogEvent
}

export interface DeadLetterContext extends DeadLetterServices {
  readonly timers: TimerQueue
  readonly counters: DeadLetterMetrics
  readonly resumeLocally: (request: ResumeDeadLettersRequest) => void
}

/** Why an attempt failed. Every failure is retried, also one that an operator must correct. */
export interface Failure {
  /** Names no topic or group, because everyone who may describe the source topic can see it. */
  readonly problem: string
}

export const failure = (problem: string): Failure => ({ problem })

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

/** How a node of release 0.7.0 reports records that its misconfigured queue has dropped. */
export interface DeadLetterDrop extends Omit<DeadLetterStall, 'kind'> {
  readonly kind: 'deadLettersDropped'
  /** When that last happened, in Unix milliseconds. */
  readonly timeMs: number
}
