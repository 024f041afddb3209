/** The interface of a `trimaran chaos` scenario, for built-in and user-written scenarios. */
import type { Prng } from '@trimaran/common'
import type { Nemesis } from '../nemesis.ts'
import type { Fault } from '../faults.ts'

/** The context passed to each round of a scenario. */
export interface ScenarioContext {
  /** Injects and reverts faults. */
  readonly nemesis: Nemesis
  /** The source of all random choices, so that one seed gives one order of events. */
  readonly random: Prng
  /** The number of partitions that the workload writes to. */
  readonly partitions: number
  /** Waits for a random time in the given range. Rejects immediately if the run is interrupted. */
  wait(minMs: number, maxMs: number): Promise<void>
}

type Settings = Readonly<Record<string, string>>

/** A repeatable failure pattern: the steps of one round, and the faults that they require. */
export interface Scenario {
  readonly name: string
  /** The scenario's description, shown in `--help` and in the report. */
  readonly words: string
  /** The faults that the target must support. */
  readonly needs: readonly Fault[]
  /** Optional faults. A round may use them only if the target supports them (`nemesis.can`). */
  readonly wants?: readonly Fault[]
  /**
   * The minimum cluster size. With fewer nodes, the scenario would destroy the only replica or the
   * quorum.
   */
  readonly nodesMin?: number
  /** The default number of log directories per node of a temporary cluster. */
  readonly logDirs?: number
  /** Broker configs for each node of a temporary cluster. */
  readonly settings?: Settings
  /** Configs for all topics. */
  readonly topicConfigs?: Settings
  /**
   * Adds topics so that a third of all topics are compacted, with small segments that keep the log
   * cleaner busy.
   */
  readonly compacts?: boolean
  /**
   * Called repeatedly until the run ends. Faults that are still active after a round are reverted.
   */
  round(context: ScenarioContext): Promise<void>
}
