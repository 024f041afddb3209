import type { BrokerId, Clock, LogEvent, Threads, TimerQueue } from '@trimaran/common'
import type {
  ResumeDeadLettersRequest,
  SharePartitionKey,
  SharePeerChannel,
} from '@trimaran/coordinator'
import type { Image } from '@trimaran/metadata'
import type { ControllerChannel, LeaderLease, ReplicaManager } from '@trimaran/replication'
import type { BrokerConfig } from '../config.ts'
import type { ImageWaiters } from '../image-waiters.ts'
import type { BrokerMetrics } from '../metrics.ts'
import type { DeadLetterMetrics } from '../share/share-metrics.ts'

/** The parts of the broker that dead-letter queues use. */
export interface DeadLetterServices {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly clock: Clock
  readonly threads: Threads
  readonly image: () => Image
  readonly imageWaiters: ImageWaiters
  readonly controller: ControllerChannel
  readonly leaderLease: LeaderLease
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

/** Why an attempt failed. */
export interface Failure {
  /** Names no topic or group, because everyone who may describe the source topic can see it. */
  readonly problem: string
  /** True for a configuration error, which no retry can resolve. */
  readonly isPermanent: boolean
}

export const transient = (problem: string): Failure => ({ problem, isPermanent: false })
export const permanent = (problem: string): Failure => ({ problem, isPermanent: true })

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

/** A share partition that has recently archived records without a dead-letter record. */
export interface DeadLetterDrop extends Omit<DeadLetterStall, 'kind'> {
  readonly kind: 'deadLettersDropped'
  /** When that last happened, in Unix milliseconds. */
  readonly timeMs: number
}
