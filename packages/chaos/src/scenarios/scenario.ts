/** The interface of a `trimaran chaos` scenario, for built-in and user-written scenarios. */
import type { Prng } from '@trimaran/common'
import type { Nemesis } from '../nemesis.ts'
import type { Fault } from '../faults.ts'

/** Takes from `Shape` whether a member is optional. Unlike `?`, this keeps `Value` as it is. */
type Member<Shape, Key extends keyof Shape, Value> = { readonly [K in Key]: Value }

/**
 * The compiler relates two instances of a generic interface by their type arguments, and ignores
 * `Shape`, on which no member's type depends. A `Scene` is therefore a valid `ScenarioContext`, as
 * it was in 0.4, although it may omit `nemesis`, as it did until 0.3.
 */
interface RoundContext<Shape extends { nemesis?: unknown }, Value> extends Member<
  Shape,
  'nemesis',
  Value
> {
  /** @deprecated Use `nemesis`. */
  readonly torture: Nemesis
  /** The source of all random choices, so that one seed gives one order of events. */
  readonly random: Prng
  /** The number of partitions that the workload writes to. */
  readonly partitions: number
  /** Waits for a random time in the given range. Rejects immediately if the run is interrupted. */
  wait(minMs: number, maxMs: number): Promise<void>
}

/** The context passed to each round of a scenario. */
export type ScenarioContext = RoundContext<
  {
    /** Injects and reverts faults. */
    nemesis: unknown
  },
  Nemesis
>

/**
 * The compiler adds `undefined` to the type of an optional member unless that mentions `void`.
 * Programs of 0.4 use `nemesis` without checking for it.
 */
type UncheckedNemesis = Nemesis | (Nemesis & void)

/**
 * A `ScenarioContext` in which `nemesis` is optional. The built-in rounds then use `torture`.
 * @deprecated Use `ScenarioContext`.
 */
export type Scene = RoundContext<{ nemesis?: unknown }, UncheckedNemesis>

/**
 * A caller of `round` may pass a `Scene`, while its implementation sees a `ScenarioContext`: a call
 * uses the default of the type parameter, and an implementation its constraint. A plain union would
 * make `nemesis` optional in every scenario.
 */
type RoundContexts = { readonly caller: Scene } & Readonly<Record<string, ScenarioContext>>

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
  round<Side extends string = 'caller'>(context: RoundContexts[Side]): Promise<void>
}

/** A built-in scenario. A custom scenario may call its round with a modified context. */
export interface BuiltInScenario extends Scenario {
  round(context: ScenarioContext | Scene): Promise<void>
}
