import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { OwnCluster } from '../own-cluster.ts'
import type { Cost } from './meter.ts'

/** Jobs that run one after the other on one cluster, each on what the one before has left. */
export interface Series {
  /** The name and the title of each job, in their order. */
  readonly jobs: readonly (readonly [name: string, title: string])[]
  readonly usualSize: number
  readonly nodeCount: number
  /** Properties of the nodes that only these jobs need. */
  readonly settings?: Readonly<Record<string, string>>
  /**
   * Yields the cost of each job; null for one that is left out, because it is not chosen and no later one needs it.
   * With a `warmUpSize` of 0 there is no warm-up.
   */
  run(
    cluster: OwnCluster,
    size: number,
    warmUpSize: number,
    chosen: readonly string[],
  ): AsyncGenerator<Cost | null>
}

/** A large job on a shared machine takes minutes. */
export const patienceMs = 600_000
/** Each question costs the nodes time, the more the longer a job takes. */
export const pollPauseMs = 200

export function requireNone(what: string, errorCode: number | undefined): void {
  if (errorCode === errorCodes.NONE) return
  throw new Error(`${what}: ${errorInfo(errorCode ?? errorCodes.UNKNOWN_SERVER_ERROR).name}`)
}

export const numbersBelow = (count: number): number[] =>
  Array.from({ length: count }, (_, number) => number)
