/**
 * The API for testing applications under faults. Apart from handles and effect callbacks, arguments
 * and results are JSON, so that other processes can call the same methods.
 */
import type { NodeId } from '@trimaran/common'
import type { ApiName } from '@trimaran/protocol'
import type { Failure } from './request-faults.ts'
import type { NewRecord, StoredRecord } from './records/record.ts'
import type { WaitOptions } from './test-cluster.ts'
import type { FaultName, NamedFault } from './fault-names.ts'

export type { FaultName, NamedFault } from './fault-names.ts'

/** Selects client requests. A request must match every field that is set. */
export interface RequestSelector {
  /** The API name, such as `produce`, or its numeric key. */
  readonly api?: ApiName | number
  /** The node that receives the request. */
  readonly nodeId?: NodeId
  readonly topic?: string
  /** A partition of `topic`. */
  readonly partition?: number
  readonly group?: string
  readonly clientId?: string
  readonly transactionalId?: string
}

/** A client request in the request log. */
export interface LoggedRequest {
  /** The arrival time, by the cluster's clock. */
  readonly atMs: number
  readonly nodeId: NodeId
  readonly api: ApiName
  readonly version: number
  readonly clientId: string | null
  readonly groups: readonly string[]
  readonly transactionalIds: readonly string[]
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
  /** `closed` means that the connection was closed without a response. */
  readonly outcome: 'pending' | 'completed' | 'closed'
  /** The names of the errors in the response. */
  readonly errors: readonly string[]
  /** The injected fault that affected the request, if any. */
  readonly fault: string | null
}

/** The log of the latest client requests. It omits those of the test kit. */
export interface Requests {
  /** Starts logging, until the next `reset`. A named fault also starts it. */
  record(): void
  /** Returns the matching requests, oldest first. */
  all(selector?: RequestSelector): LoggedRequest[]
}

/** The option that all methods for arming a fault share. */
export interface ArmOptions {
  /** Lets the test pass although the fault never fires. */
  readonly optional?: boolean
}

/** The options of `holdNext`. */
export interface HoldOptions extends RequestSelector, ArmOptions {
  readonly api: ApiName | number
  /** The number of matching requests to let through first. */
  readonly skip?: number
  /** Executes the request, and holds its response instead. */
  readonly after?: 'stored'
}

/** The handle returned by `holdNext`. */
export interface Hold {
  /** Resolves when a request is held. Rejects if the hold ends first. */
  readonly arrived: Promise<LoggedRequest>
  /** Lets the request continue. */
  release(): void
  /** Closes the request's connection without a response. */
  drop(): void
}

/** The options of `cutOff`. */
export interface CutOffOptions extends ArmOptions {
  readonly clientId: string
  /** Cuts the client off from this node only. */
  readonly nodeId?: NodeId
  /** The duration, from the first affected request. The default is until `cancel` or `heal`. */
  readonly forMs?: number
}

/** Selects the members for `evict`. The default is all members. */
export interface EvictOptions {
  readonly clientId?: string
  readonly memberId?: string
}

/** The options of `kill`. */
export interface KillOptions {
  /**
   * The delay until the other nodes detect the crash, up to `broker.session.timeout.ms`. The
   * default is 0, unless the cluster has `timing: 'kafka'`.
   */
  readonly detectAfterMs?: number
}

/** Restricts a named fault. Requests that name only other topics, groups or clients are ignored. */
export interface FaultScope {
  readonly topics?: readonly string[]
  readonly group?: string
  readonly clientId?: string
}

/** The progress of a named fault. */
export interface FaultStatus extends NamedFault {
  /**
   * A fault is `armed` until a request triggers it, `active` while it lasts, and then `fired`. In
   * the state `crashed`, stop the application, call `faults.recover`, and start it again.
   */
  readonly state: 'armed' | 'active' | 'crashed' | 'fired'
  /** Why the test must fail regardless of its assertions, or null. */
  readonly problem: string | null
  /** The fault's steps and the requests around them, one line each. */
  readonly timeline: readonly string[]
}

/** Standard faults that the application's own requests trigger. A cluster has one at a time. */
export interface Faults {
  list(): NamedFault[]
  /** Arms a fault. Call it before the application starts. */
  inject(name: FaultName, options?: FaultScope & ArmOptions): void
  /** Returns null if no fault was injected since the last `reset`. */
  status(): FaultStatus | null
  /** Ends a crash: removes the stopped application's group members, and accepts clients again. */
  recover(): Promise<void>
  /**
   * Waits until the fault is over and all groups have consumed their input. Resolves with false if
   * a group stops making progress or the wait times out, but rejects if the fault is still active.
   */
  settle(options?: WaitOptions): Promise<boolean>
  /**
   * Rejects if the fault has not fired or has a `problem`. Without `allowStopped`, it also rejects
   * if a group of the application has stopped consuming its input. Call it after the assertions.
   */
  verify(options?: { readonly allowStopped?: boolean }): Promise<void>
  /**
   * Rejects if a fault from `inject`, `failNext`, `holdNext` or `cutOff` has not fired in time,
   * unless it is optional. The fixtures check this after each test.
   */
  verifyFired(): Promise<void>
}

/** A topic name, an array that the application appends to, or a function that reads its effects. */
export type Output =
  | string
  | readonly unknown[]
  | (() => readonly unknown[] | Promise<readonly unknown[]>)

/** The options of the assertions. */
export interface AssertOptions extends WaitOptions {
  /** Accepts output that matches no expected item. */
  readonly allowOthers?: boolean
  /** Items whose send had an unknown result. Each entry permits one more optional copy. */
  readonly uncertain?: readonly unknown[]
}

/** The options of `assert.orderedByKey` and `assert.finalValues`. */
export interface OrderOptions extends AssertOptions {
  /** The path of the key in an output item, such as `value.account`. Defaults to `key`. */
  readonly key?: string
}

/**
 * Checks delivery guarantees. Each assertion waits for the expected items and for `faults.settle`.
 * An expected object needs only the fields that identify it, such as `{ value: { id: 1 } }`.
 */
export interface Assertions {
  atLeastOnce(output: Output, expected: readonly unknown[], options?: AssertOptions): Promise<void>
  exactlyOnce(output: Output, expected: readonly unknown[], options?: AssertOptions): Promise<void>
  /** Like `atLeastOnce`, and the items of each key must first appear in the expected order. */
  orderedByKey(output: Output, expected: readonly unknown[], options?: OrderOptions): Promise<void>
}

/** All methods of `cluster.assert`. `Assertions` stays smaller, as tests may implement it. */
export interface ClusterAssertions extends Assertions {
  /** The last item of each key must match the expected one. Earlier items are ignored. */
  finalValues(output: Output, expected: readonly unknown[], options?: OrderOptions): Promise<void>
}

/** The members of a test cluster that inject faults into an application and check its output. */
export interface ApplicationFaults {
  /** Holds the next matching request, and later ones on its connection, while the test acts. */
  holdNext(options: HoldOptions): Hold
  /** Closes a client's connections whenever it sends a request. */
  cutOff(options: CutOffOptions): Failure
  /** Removes members from a group as if their sessions had expired. Resolves with their IDs. */
  evict(group: string, options?: EvictOptions): Promise<string[]>
  /** Makes another in-sync replica the leader and preferred leader. Resolves with its ID. */
  moveLeader(topic: string, partition: number, to?: NodeId): Promise<NodeId>
  /** Like `produce`, in a transaction that is aborted. */
  produceAborted(topic: string, ...records: readonly NewRecord[]): Promise<StoredRecord[]>
  /** Like `produce`, and then repeats the records, as a retry without idempotence does. */
  produceTwice(topic: string, ...records: readonly NewRecord[]): Promise<StoredRecord[]>
  readonly requests: Requests
  readonly faults: Faults
  readonly assert: Assertions
}
