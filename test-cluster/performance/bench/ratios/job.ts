import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { TrimaranCluster } from '../cluster.ts'
import type { Cost } from './meter.ts'

/** Jobs that run sequentially on one cluster, each using the state that the previous one left. */
export interface Series {
  /** The name and the title of each job, in their order. */
  readonly jobs: readonly (readonly [name: string, title: string])[]
  readonly baseSize: number
  readonly nodeCount: number
  /** Properties of the nodes that only these jobs need. */
  readonly settings?: Readonly<Record<string, string>>
  /**
   * Yields each job's cost, or null if it is skipped because it was not selected and no later job
   * needs it. A `warmUpSize` of 0 disables the warm-up.
   */
  run(
    cluster: TrimaranCluster,
    size: number,
    warmUpSize: number,
    chosen: readonly string[],
  ): AsyncGenerator<Cost | null>
}

/** A large job on a shared machine takes minutes. */
export const jobTimeoutMs = 600_000
/** Polling costs the nodes CPU time, in proportion to the job's duration. */
export const pollIntervalMs = 200

export function requireNone(what: string, errorCode: number | undefined): void {
  if (errorCode === errorCodes.NONE) return
  throw new Error(`${what}: ${errorInfo(errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR).name}`)
}

export const numbersBelow = (count: number): number[] =>
  Array.from({ length: count }, (_, number) => number)
