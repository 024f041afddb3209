import type { Action, Fault } from '../faults.ts'

/**
 * The cluster that a chaos run tests: local processes, containers, or any cluster that is
 * controlled by user-supplied shell commands.
 */
export interface Target {
  readonly nodes: readonly number[]
  /** The supported faults. The target must also support the actions that revert them. */
  readonly supportedFaults: ReadonlySet<Fault>
  /** How long to wait for a leader or controller election. */
  readonly electionTimeoutMs: number
  /**
   * Resolves when the action has taken effect: a started node is ready, a killed one has exited.
   * Starting a running node does nothing.
   */
  applyAction(action: Action, node: number): Promise<void>
  /**
   * Resolves when every node is ready and every replica is in sync. Until then, `onWait` is called
   * with the pending condition.
   */
  awaitRecovery(onWait?: (awaited: string) => void): Promise<void>
  /** Returns the current leaders, with -1 where there is none or no node responds. */
  currentLeaders(): Promise<Leaders>
}

export interface Leaders {
  /** The leaders of the workload's first topic, indexed by partition. */
  readonly leaders: readonly number[]
  readonly controller: number
}
