import type { SimNode } from '../node-host.ts'
import type { Oracle } from '../oracle.ts'
import type { Swarm } from '../swarm.ts'

/**
 * The simulation API for operator scripts. Time advances only in `runFor`, `runUntil`, `finish` and
 * `stop`.
 */
export interface Stage {
  readonly swarm: Swarm
  readonly nodes: readonly SimNode[]
  readonly oracle: Oracle
  /** The node to recover the quorum from. Its store is kept even if it withdraws from service. */
  survivor: SimNode | null
  readonly trace: (what: string) => void
  readonly mark: (what: string) => void
  runFor(forMs: number): void
  /** Fails the seed on timeout, with the unmet condition that `picture` returns. */
  runUntil(
    phase: string,
    withinMs: number,
    isDone: () => boolean,
    picture?: () => string | null,
    stepsPerLook?: number,
  ): void
  /** Runs until the task of a client has ended. */
  finish<T>(phase: string, withinMs: number, task: Promise<T>): T
  /** Runs until the node has stopped cleanly. */
  stop(node: SimNode): void
}
