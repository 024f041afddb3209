import type { Prng } from '@trimaran/common'
import type { Nemesis } from '../nemesis.ts'
import type { Fault } from '../faults.ts'

/** Says what a scenario sees of a run. */
export interface Scene {
  /** The nemesis injects faults and ends them. */
  readonly torture: Nemesis
  /** The source of all random choices, so that one seed gives one order of events. */
  readonly random: Prng
  /** The load writes to partitions 0 to this − 1. */
  readonly partitions: number
  /** Waits for a random time between the two. Throws at once when the run is interrupted. */
  wait(minMs: number, maxMs: number): Promise<void>
}

type Settings = Readonly<Record<string, string>>

/** A way to make a cluster fail again and again: what happens in a round, and which faults that takes. */
export interface Scenario {
  readonly name: string
  /** Describes the scenario in `--help` and in the report. */
  readonly words: string
  readonly needs: readonly Fault[]
  /** Faults that it uses only if the cluster supports them; it asks `torture.can`. */
  readonly wants?: readonly Fault[]
  /** With fewer nodes the scenario would destroy the only copy, or the majority. */
  readonly nodesMin?: number
  /** Settings that each node of a temporary cluster gets. */
  readonly settings?: Settings
  /** Settings that all topics get. */
  readonly topicConfigs?: Settings
  /** Adds topics, so that a third of all are compacted, with segments so small that they are always being cleaned. */
  readonly compacts?: boolean
  /** This is called again and again while the run lasts. The run takes back the faults that a round leaves in place. */
  round(scene: Scene): Promise<void>
}
