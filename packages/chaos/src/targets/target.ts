import type { Action, Fault } from '../faults.ts'

/** The cluster that faults are injected into: processes of this machine, containers, or any cluster behind commands. */
export interface Target {
  readonly nodes: readonly number[]
  /** The cluster supports these faults and their remedies. */
  readonly can: ReadonlySet<Fault>
  /** An election of a leader or a controller may take this long. */
  readonly electionTimeoutMs: number
  /** Resolves when a started node serves, or a killed one is dead. Starting a node that runs is no error. */
  act(action: Action, node: number): Promise<void>
  /** Resolves when every node serves and every replica is in sync. Until then `onWait` hears what is missing. */
  healed(onWait?: (awaited: string) => void): Promise<void>
  /** Returns the leaders at this moment: -1 where there is none or no node answers. */
  view(): Promise<Leaders>
}

export interface Leaders {
  readonly leaders: readonly number[]
  readonly controller: number
}
