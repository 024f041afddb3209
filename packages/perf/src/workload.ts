import type { ClientProblem } from '@trimaran/client'
import type { LoadStatsSnapshot, ProgressSample } from './load-stats.ts'

/**
 * The workload of one load generator thread. `WorkerPool` opens all of them, then starts them
 * together.
 */
export interface Workload {
  open(): Promise<void>
  start(): void
  /** Stops sending new requests. */
  stop(): void
  /** Called when every group member has its assignment. */
  onGroupFormed(): void
  /** Called once a second to check for request timeouts. */
  tick(nowMs: number): void
  sample(): ProgressSample
  /** Resolves when the work is complete, and rejects on a fatal error. */
  readonly done: Promise<void>
  close(): Promise<void>
  outcome(): WorkloadResult
}

export interface WorkloadResult {
  readonly stats: LoadStatsSnapshot
  /** The consumer-side counters of an end-to-end test, otherwise null. */
  readonly consumerStats: LoadStatsSnapshot | null
}

/** Reports that a group member has joined a generation, and how many partitions it was assigned. */
export interface Membership {
  readonly member: number
  readonly generationId: number
  readonly partitions: number
  /** The time in milliseconds since 1970. */
  readonly atMs: number
}

export type WorkerMessage =
  | { readonly type: 'ready' }
  | { readonly type: 'sample'; readonly sample: ProgressSample }
  | { readonly type: 'joined'; readonly membership: Membership }
  | { readonly type: 'failed'; readonly message: string; readonly problem: ClientProblem | null }
  | {
      readonly type: 'done'
      readonly outcome: WorkloadResult
      readonly sample: ProgressSample
      readonly cpuMs: number
    }

export type WorkerCommand = 'start' | 'sample' | 'formed' | 'stop' | 'abort'

/** Identifies a thread's share of the work: `index` out of `count`. */
export interface WorkShare {
  readonly index: number
  readonly count: number
  /** The number of records that all threads have read, or null if this thread counts alone. */
  readonly sharedReadCount: BigInt64Array | null
}

export const assignedIndexes = (total: number, { index, count }: WorkShare): number[] =>
  Array.from({ length: total }, (_, item) => item).filter(item => item % count === index)
