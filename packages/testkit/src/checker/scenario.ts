/** What a test and its cluster, which may be in another process, exchange about one run. */
import type { GroupProtocol } from '../cluster/requests/membership.ts'
import type { PartialFailure, UsedDependency } from './dependencies/types.ts'
import type { TestCluster } from '../cluster/test-cluster.ts'
import type { FaultName, FaultScope } from '../cluster/fault-api.ts'

/** A topic or group, and the number of records that the application wrote or read with it. */
export interface Resource {
  readonly name: string
  readonly records: number
}

/** A key's last record in the run without faults. `key` and `value` are checksums. */
export interface LastWrite {
  readonly key: number
  readonly count: number
  /** Null if an earlier record of the key has the same value. */
  readonly value: number | null
}

/** A topic lacks its reader or writer, while the application uses another. */
export interface TopicMismatch {
  readonly text: string
  /** Otherwise it may be no mistake, because a slower client may still get to the topic. */
  readonly isTypo: boolean
  /** True if nobody reads the test's input, while the application consumes only empty topics. */
  readonly isIdle: boolean
}

/** The application's use of the cluster. Resources are in the order of their first use. */
export interface Usage {
  readonly outputs: readonly (Resource & {
    readonly awaitsReplication: boolean
    /** In ascending order. */
    readonly writtenPartitions: readonly number[]
    readonly lastWrites: readonly LastWrite[]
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
    readonly protocol: GroupProtocol | null
    readonly commits: boolean
    readonly hasStandardAssignor: boolean
    /** The time that a classic group's member has to rejoin, or -1. */
    readonly rebalanceTimeoutMs: number
  })[]
  /** The most generations of one classic group in which the application got an assignment. */
  readonly generationCount: number
  readonly hasConnected: boolean
  readonly usesTransactions: boolean
  readonly usesShareGroups: boolean
  /** True if it has received records, and has joined a group or read committed offsets. */
  readonly mayCommit: boolean
  /** The time from the first request to the first commit, or 0. */
  readonly firstCommitMs: number
  /** True if all fetches use read_committed. */
  readonly readsCommitted: boolean
  readonly commitsAllInput: boolean
  readonly writesAfterCommit: boolean
  /** The longest times from a delivery to its commit, and to the next write. */
  readonly commitDelayMs: number
  readonly writeDelayMs: number
}

export interface Observation extends Usage {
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
  /** The topics whose final values an assertion checks, and null for effects. */
  readonly finalOutputs: readonly (string | null)[]
  /** True if an assertion fails for output that is repeated or replaced later. */
  readonly countsOutput: boolean
  /** The longest time for which output was missing although all input was committed. */
  readonly outputDelayMs: number
  /** The time for which the assertions waited for missing output. */
  readonly outputWaitMs: number
  /** True if `cluster.connect` has replaced the retry settings of the application's clients. */
  readonly hasShortRetries: boolean
  /** True if the first commit came only after the body had ended. */
  readonly commitsLate: boolean
  /** True if it has no group, or committed nothing although the run waited for that. */
  readonly commitsNothing: boolean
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

/** One placement of a fault. */
export interface Scenario {
  readonly label: string
  /** An index into the baseline's resources. Without it, any topic or group triggers the fault. */
  readonly target?: { readonly kind: 'outputs' | 'inputs' | 'groups'; readonly index: number }
  /** The partitions of the target topic at which a write triggers the fault, if it comes early. */
  readonly partitions?: readonly number[]
  /** The write to the target topic that triggers the fault. */
  readonly lastWrite?: LastWrite
  readonly dependency?: UsedDependency
  readonly failure?: PartialFailure
  /** The dependency's responses that precede a `stalled response`. */
  readonly skip?: number
  /** Replaces the triggers of `faults.inject`. */
  readonly trigger?: Trigger
  /** An index into the fault's variants. The default is the first. */
  readonly variant?: number
  /** Selects how the input is staged. Without it, all input is available at once. */
  readonly phase?: 'early' | 'mid-stream' | 'last input' | 'commit timer' | 'rounds' | 'restarts'
  /** Extends the timeout, for a long script. */
  readonly extraMs?: number
  readonly outageMs?: number
  /** Until then, the outage continues while the application has not reacted to it. */
  readonly outageMsMax?: number
}

export interface Setup {
  readonly fault: FaultName | null
  readonly scope: FaultScope
  /** Absent with `faults.inject`, and in a run without faults. */
  readonly scenario?: Scenario
  readonly baseline?: Baseline | undefined
  /** The scenario's timeout, without the time for an outage to await a reaction. */
  readonly timeoutMs?: number
  /** If true, only committed input counts as lost before the timeout. */
  readonly awaitsTimeout?: boolean
  /** True if the run without faults waits for commits after its body, for up to `commitWaitMs`. */
  readonly awaitsCommits?: boolean
  readonly commitWaitMs?: number
  /** Withholds the input until an assertion has read the initial effects. */
  readonly awaitsAssertion?: boolean
  /** A crash suspends the timers of an in-process instance, and `stop` follows the test. */
  readonly suspendsOnCrash?: boolean
}

/**
 * Why an application whose fault is over, and which has no write pending, may have finished: all
 * its input is `committed`, it `never commits`, or a consumer has `stopped`.
 */
export type Idleness = 'committed' | 'never commits' | 'stopped' | 'unknown'

export interface Progress {
  readonly hasFired: boolean
  readonly wasArmedWhenSettled: boolean
  readonly isFaultActive: boolean
  /** Why the fault affected nothing although it fired, or null. */
  readonly missReason: string | null
  /** The time by which an outage has outlasted its usual duration, awaiting a reaction. */
  readonly prolongedMs: number
  readonly remark: string | null
  /** True from a restart until the new instance has sent a request. */
  readonly isRestarting: boolean
  /** Null while the application has a reason to be late. */
  readonly idleness: Idleness | null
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
  /** Reports that the application has failed a call, or that its handler or consumer has thrown. */
  onGaveUp(): void
  /** Waits for the commits of a consumer that may have a slow timer. True if the first came. */
  awaitCommits(timeoutMs: number): Promise<boolean>
  /** Resolves when a dependency must fail, or with false if the run ends first. */
  awaitOutage(): Promise<boolean>
  /** Reports that the outage is in effect, and returns false when it must end. */
  continueOutage(wasHit: boolean | null): boolean
  endOutage(missReason: string | null): void
  /** Adds a step of the test body to the timeline. */
  note(text: string): void
  /** Reports why a fault that the test body carries out affected nothing. */
  miss(reason: string): void
  /** Waits, and then closes the unused connections, as `connections.max.idle.ms` does. */
  closeIdleConnections(idleMs: number): Promise<void>
  observe(): Observation
  findTopicMismatch(outputs: readonly string[] | null): TopicMismatch | null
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
