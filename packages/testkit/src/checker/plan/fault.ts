/** The definition of a fault. The planner, the cluster, the verdicts and the manual all read it. */
import type { FaultName, FaultScope } from '../../cluster/fault-api.ts'
import type { Script } from '../injection/script.ts'
import type { InputChange } from '../input/input-scenario.ts'
import type * as inputPlans from '../input/plans.ts'
import type { Baseline, Scenario, Trigger } from '../scenario.ts'
import type { Spec } from '../spec/spec-types.ts'

/** What an application must tolerate. To exclude a fault is to say that it does not. */
export type Kind =
  | 'crash'
  | 'graceful restart'
  | 'rebalance'
  | 'scale-out'
  | 'write error'
  | 'dependency outage'

export type InputPlans = typeof inputPlans

/** What a plan is made from: the run without faults, and the test's options. */
export interface Facts extends Baseline {
  readonly scope: FaultScope
  readonly spec: Spec | undefined
  readonly inputPlans: InputPlans | undefined
  readonly nodeCount: number
  readonly platform: NodeJS.Platform
  /** True if the test declares that the application never commits. */
  readonly deniesCommits: boolean
  readonly hasKafkaTiming: boolean
  readonly outageMs: number | undefined
  readonly evidenceTimeoutMs: number
  /** True if the test lists the fault in `faults` or `include`. */
  isRequested(name: FaultName): boolean
  /** Returns why no scenario may add this kind of disruption, or null. */
  forbids(kind: Kind): string | null
}

/**
 * Why something does not run. With a `fix`, a change to the test would let it run, so it is
 * untested. Without one, it cannot apply to the application.
 */
export interface Skip {
  readonly reason: string
  readonly fix?: string
}

export type Precondition = (facts: Facts) => Skip | null

/** Only the scenario is sent to the cluster. The body of a spec carries out its `input`. */
export interface PlannedScenario extends Scenario {
  readonly input?: InputChange
  /** True if later scenarios depend on its measurements, so that a rerun of one includes it. */
  readonly isCalibration?: boolean
}

/** One way to inject a fault: where to place it, and what happens there. */
export interface Variant extends Script {
  /** For the manual. The first variant is what the fault's description says. */
  readonly summary?: string
  readonly only?: 'command' | 'spec'
  /** The other disruptions that it causes, and that `except` can forbid. */
  readonly adds?: readonly Kind[]
  readonly plan: (facts: Facts) => readonly PlannedScenario[] | Skip
}

export interface Fault {
  readonly name: FaultName
  readonly description: string
  /** For the manual: a typical bug that it finds. */
  readonly finds: string
  /** Absent if no other scenario resembles it. */
  readonly kind?: Kind
  /** Absent for a default fault. Otherwise, what selects it besides its name. */
  readonly optIn?: '--all-faults' | 'include'
  readonly only?: 'command' | 'spec'
  readonly nodesMin?: number
  readonly requires?: readonly Precondition[]
  /** The fault also runs if this does not hold, but then counts as untested. */
  readonly prefers?: Precondition
  readonly variants: readonly Variant[]
  /** With these, `faults.inject` runs the first variant without a plan. */
  readonly triggers?: readonly Trigger[]
  /** True if it does not apply when all of its scenarios fire, but affect nothing. */
  readonly mayFindNoTarget?: boolean
  /** True if some of its scenarios run only on request, as by `--all-faults`. */
  readonly isStricterIfRequested?: boolean
  /** True if the application may pass an added record on, as to a dead-letter topic. */
  readonly addsRecords?: boolean
  readonly needsKafkaTiming?: boolean
  /** The typical duration of a command's scenarios. With `--jobs`, the longest start first. */
  readonly seconds?: number
}

export const needsRestart = ({ kind }: Fault): boolean =>
  kind === 'crash' || kind === 'graceful restart'
