import type { ClientProblem } from '@trimaran/client'
import type { TallyData, Beat } from './tally.ts'

/** What a thread does. The orchestrator opens all of them, then starts them together. */
export interface Work {
  open(): Promise<void>
  start(): void
  /** Stops sending new requests. */
  stop(): void
  /** This is called when every member of the group has its partitions. */
  formed(): void
  /** This is called once a second, to look for requests that should have been answered. */
  tick(nowMs: number): void
  beat(): Beat
  /** Resolves when all is done, rejects when it cannot be. */
  readonly done: Promise<void>
  close(): Promise<void>
  outcome(): WorkOutcome
}

export interface WorkOutcome {
  readonly tally: TallyData
  /** End-to-end latencies and what was read; null if the load does not follow its records. */
  readonly consumed: TallyData | null
}

export interface Membership {
  readonly member: number
  readonly generationId: number
  readonly partitions: number
  /** The time in milliseconds since 1970. */
  readonly atMs: number
}

export type WorkMessage =
  | { readonly type: 'ready' }
  | { readonly type: 'beat'; readonly beat: Beat }
  | { readonly type: 'joined'; readonly membership: Membership }
  | { readonly type: 'failed'; readonly message: string; readonly problem: ClientProblem | null }
  | {
      readonly type: 'done'
      readonly outcome: WorkOutcome
      readonly beat: Beat
      readonly cpuMs: number
    }

export type WorkCommand = 'start' | 'beat' | 'formed' | 'stop' | 'abort'

/** Says which of the work's equal shares a thread has. */
export interface Share {
  readonly index: number
  readonly count: number
  /** The number of records that all threads have read, or null if this thread counts alone. */
  readonly readTotal: BigInt64Array | null
}

export const sharesOf = (total: number, { index, count }: Share): number[] =>
  Array.from({ length: total }, (_, at) => at).filter(at => at % count === index)
