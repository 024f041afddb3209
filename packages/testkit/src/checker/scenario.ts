/** What a test and its cluster, which may be in another process, exchange about one run. */
import type { PartialFailure, UsedDependency } from './dependencies/types.ts'
import type { TestCluster } from '../cluster/test-cluster.ts'
import type { FaultName, FaultScope } from '../cluster/fault-api.ts'

/** A topic or group, and the number of records that the application wrote or read with it. */
export interface Resource {
  readonly name: string
  readonly records: number
}

/** The application's use of the cluster. Resources are in the order of their first use. */
export interface Usage {
  readonly outputs: readonly (Resource & {
    readonly awaitsReplication: boolean
    /** True if the application also reads the topic. */
    readonly isConsumed: boolean
  })[]
  readonly inputs: readonly (Resource & {
    readonly partitions: number
    readonly isCommitted: boolean
    /** False for a lookup table, which the application needs in full. */
    readonly isStream: boolean
  })[]
  readonly groups: readonly (Resource & {
    /** Null for a consumer that assigns its own partitions. */
    readonly protocol: 'classic' | 'consumer' | null
    readonly commits: boolean
    readonly hasStandardAssignor: boolean
  })[]
  /** The most generations of one classic group in which the application got an assignment. */
  readonly generationCount: number
  readonly hasConnected: boolean
  readonly usesTransactions: boolean
  /** True if all fetches use read_committed. */
  readonly readsCommitted: boolean
  readonly commitsAllInput: boolean
  readonly writesAfterCommit: boolean
  /** The longest times from a delivery to its commit, and to the next write. */
  readonly commitDelayMs: number
  readonly writeDelayMs: number
}

/** The scenarios that the test body carries out itself, or why a fault has none. */
export type OfferedScenarios = Partial<Record<FaultName, Scenario[] | string>>

export interface Observation extends Usage {
  readonly offered?: OfferedScenarios
  /** False if the application has clients that `run` did not start, so that all clients count. */
  readonly isIdentified: boolean
  readonly runningGroupCount: number
  /** True if any client, including the test's, reads what the application writes. */
  readonly isOutputConsumed: boolean
}

/** The facts of the run without faults. */
export interface Baseline extends Observation {
  /** How `run` started the application, or null if the test does not call it. */
  readonly supervision: 'command' | 'in-process' | null
  readonly canStopGracefully: boolean
  readonly dependencies: readonly UsedDependency[]
  /** The largest number of items that the test passed to `send`. */
  readonly callCount: number
  /** What the test passes to `cluster.assert`: only topics, also effects, or nothing. */
  readonly asserts: 'topics' | 'effects' | null
  /** The longest time for which output was missing although all input was committed. */
  readonly outputDelayMs: number
  readonly durationMs: number
}

/**
 * A point in the application's traffic. `commit` is an offset commit or the commit of a
 * transaction, `full commit` one that covers all delivered records, and `offsets` an offset commit
 * inside or outside a transaction. They count only after the application has received records.
 * `input` precedes the test's write to a topic, and `accepted` follows its calls to a service.
 * `call` precedes one of those calls. `position` is a consumer's request for its start offset.
 * `startup` precedes the application's first start.
 */
export type Trigger =
  | 'startup'
  | 'request'
  | 'position'
  | 'produce'
  | 'offsets'
  | 'commit'
  | 'full commit'
  | 'transaction commit'
  | 'delivery'
  | 'group delivery'
  | 'heartbeat'
  | 'input'
  | 'accepted'
  | 'call'

export type Variant =
  | 'lowest partition'
  | 'highest partition'
  | 'final flush'
  | 'application restart'
  | 'repeated restarts'
  | 'repeated evictions'
  | 'all partitions move'
  | 'after a revocation'
  | 'after a write'
  | 'output topics'
  | 'produce errors'
  | 'repeated crashes'

/** One placement of a fault. */
export interface Scenario {
  readonly label: string
  /** An index into the baseline's resources. Without it, any topic or group triggers the fault. */
  readonly target?: { readonly kind: 'outputs' | 'inputs' | 'groups'; readonly index: number }
  readonly dependency?: UsedDependency
  readonly failure?: PartialFailure
  /** The dependency's responses that precede a `stalled response`. */
  readonly skip?: number
  /** What else happens while the dependency fails. */
  readonly overlap?: 'crash' | 'graceful' | 'rebalance'
  /** Replaces the fault's usual triggers. */
  readonly trigger?: Trigger
  /** Replaces the fault's usual script. */
  readonly variant?: Variant
  /** Selects how the input is staged. Without it, all input is available at once. */
  readonly phase?: 'early' | 'mid-stream' | 'commit timer' | 'rounds' | 'restarts'
  /** For `commit timer`: how long before the commit each of the last three stages arrives. */
  readonly leadsMs?: readonly number[]
  /** Extends the timeout, for a long script or a body that detects a stall itself. */
  readonly extraMs?: number
  /** Stalls the output. A dependency is blocked for `dependencyMs`, or spared if that is 0. */
  readonly stall?: { readonly dependencyMs: number }
}

export interface Setup {
  readonly fault: FaultName | null
  readonly scope: FaultScope
  /** Absent with `faults.inject`, and in a run without faults. */
  readonly scenario?: Scenario
  readonly baseline?: Baseline | undefined
  readonly outageMs?: number
  /** Withholds the input until an assertion has read the initial effects. */
  readonly awaitsAssertion?: boolean
  /** A crash suspends the timers of an in-process instance, and `stop` follows the test. */
  readonly suspendsOnCrash?: boolean
}

export interface Progress {
  readonly hasFired: boolean
  readonly wasArmedWhenSettled: boolean
  readonly isFaultActive: boolean
  /** Why the fault affected nothing although it fired, or null. */
  readonly missReason: string | null
  /** True from a restart until the new instance has sent a request. */
  readonly isRestarting: boolean
  /** True if the fault is over, all input is committed, and no write or transaction is pending. */
  readonly isIdle: boolean
  readonly hasDelivered: boolean
  /** The instances that have sent a request. 0 stands for all other clients. */
  readonly connectedIds: readonly number[]
  readonly writeCount: number
  readonly commitCount: number
  readonly redeliveryCount: number
  readonly generationCount: number
}

export type RestartKind = 'crash' | 'graceful'

/** The calls of a test to the cluster's side of its run. */
export interface ScenarioCalls {
  begin(setup: Setup): void
  openInstance(isProcess: boolean): Promise<{ readonly id: number; readonly brokers: string[] }>
  /** Fences an instance, and removes its group members. */
  retireInstance(id: number): Promise<void>
  /** Lifts or restores the fence, for an application that reuses its clients after a restart. */
  setFenced(id: number, isFenced: boolean): void
  /** Resolves with null if the run ends first. */
  awaitRestart(): Promise<RestartKind | null>
  completeRestart(): Promise<void>
  onInputAccepted(): void
  beforeCall(): Promise<void>
  /** Resolves when a dependency must fail, or with false if the run ends first. */
  awaitOutage(): Promise<boolean>
  /** Reports that the outage is in effect, and returns false when it must end. */
  continueOutage(wasHit: boolean | null): boolean
  endOutage(missReason: string | null): void
  offer(scenarios: OfferedScenarios): void
  /** Adds a step of the test body to the timeline. */
  note(text: string): void
  /** Reports why a fault that the test body carries out affected nothing. */
  miss(reason: string): void
  /** Waits, and then closes the unused connections, as `connections.max.idle.ms` does. */
  closeIdleConnections(idleMs: number): Promise<void>
  observe(): Observation
  end(): void
}

/** The members of `cluster.faults` that are not public. */
export interface ScenarioChannel {
  call<Name extends keyof ScenarioCalls>(
    name: Name,
    ...args: Parameters<ScenarioCalls[Name]>
  ): Promise<Awaited<ReturnType<ScenarioCalls[Name]>>>
  progress(): Progress
}

export const channelOf = ({ faults }: TestCluster): ScenarioChannel =>
  faults as unknown as ScenarioChannel

/**
 * Returns the index of a resource in the baseline, or -1. A name that the baseline lacks is random
 * in each run, and is matched by its order of first use.
 */
export function baselineIndexOf(
  name: string,
  baseline: readonly Resource[],
  usedNames: readonly string[],
): number {
  const index = baseline.findIndex(each => each.name === name)
  return index >= 0 ? index : usedNames.indexOf(name)
}

/** True if the baseline has no counterpart of the resource, also not under another random name. */
export function isNewResource(
  name: string,
  baseline: readonly Resource[],
  usedNames: readonly string[],
): boolean {
  const known = new Set(baseline.map(each => each.name))
  const others = usedNames.filter(each => !known.has(each))
  return others.indexOf(name) >= known.size - (usedNames.length - others.length)
}
