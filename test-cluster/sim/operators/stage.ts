import type { SimNode } from '../node-host.ts'
import type { Oracle } from '../oracle.ts'
import type { Swarm } from '../swarm.ts'

/** The simulation, as the scripts of operators see it. Time passes only within the calls that say so. */
export interface Stage {
  readonly swarm: Swarm
  readonly nodes: readonly SimNode[]
  readonly oracle: Oracle
  /** The operator keeps the store of this node even if it stands aside, to found the quorum anew from it. */
  survivor: SimNode | null
  readonly trace: (what: string) => void
  readonly mark: (what: string) => void
  runFor(forMs: number): void
  /** Fails the seed if the time is not enough. `picture` says what is missing then. */
  runUntil(
    phase: string,
    withinMs: number,
    isDone: () => boolean,
    picture?: () => string | null,
  ): void
  /** Runs until the task of a client has ended. */
  finish<T>(phase: string, withinMs: number, task: Promise<T>): T
  /** Runs until the node has stopped cleanly. */
  stop(node: SimNode): void
}
