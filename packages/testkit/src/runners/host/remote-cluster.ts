import type { ClusterReport, FailNextOptions, Failure, StartClusterOptions } from '../../index.ts'
import {
  type Credentials,
  buildCredentials,
  type Login,
} from '@trimaran/local-cluster/secure/credentials'
import { warnAboutExtraArguments } from '../../support/warnings.ts'
import { Clients, type Connect } from '../../cluster/clients/clients.ts'
import type { Caller, HostConnection } from './host-connection.ts'
import { testEndedError } from './host-protocol.ts'
import {
  encodeRecord,
  type RawRecord,
  type Seed,
  type StoredRecord,
  toStored,
} from '../../cluster/records/record.ts'
import type {
  RecordsOptions,
  TestCluster,
  TopicOptions,
  Until,
} from '../../cluster/test-cluster.ts'
import type { passThroughMethods } from './remote-methods.ts'
import { createAssertions } from '../../assertions.lazy.ts'
import type { Assertions, CutOffOptions, Hold, HoldOptions } from '../../cluster/fault-api.ts'
import type { Progress, ScenarioChannel } from '../../checker/scenario.ts'
import { instanceBrokers } from '../../cluster/clients/instance-context.ts'
import { UnawaitedAssertions } from '../unawaited-assertions.ts'

type PlainMethod = (typeof passThroughMethods)[number]
/** The type of a member of a cluster by its path, such as `clock.advance`. */
type TypeOf<
  Method extends string,
  Owner = TestCluster,
> = Method extends `${infer Name}.${infer Rest}`
  ? TypeOf<Rest, Owner[Name & keyof Owner]>
  : Owner[Method & keyof Owner]

interface LeaseInfo {
  readonly id: number
  readonly clusterId: string
}

/**
 * A proxy for a cluster leased from the host process, which runs the clusters of a test run. Its
 * clients run in this process and connect to the brokers directly.
 */
export class RemoteCluster implements TestCluster {
  readonly clusterId: string
  readonly unawaited = new UnawaitedAssertions()
  readonly #connection: HostConnection
  readonly #id: number
  readonly #clients: Clients = new Clients(this)
  #isReleased = false

  private constructor(connection: HostConnection, { id, clusterId }: LeaseInfo) {
    this.#connection = connection
    this.#id = id
    this.clusterId = clusterId
  }

  static {
    const counts = { explain: 0, failNext: 1, createTopic: 1, reset: 0, records: 2, credentials: 1 }
    warnAboutExtraArguments(RemoteCluster.prototype, counts)
  }

  static async acquire(
    connection: HostConnection,
    options: StartClusterOptions,
  ): Promise<RemoteCluster> {
    return new RemoteCluster(
      connection,
      (await connection.request(0, 'acquire', [options])) as LeaseInfo,
    )
  }

  /** Sets a shared deadline for all subsequent waits. */
  endWaitsIn(waitMs: number): void {
    this.#requestSync('begin', waitMs)
  }

  /**
   * Ends the lease, after which calls fail. For a failed test, resolves with diagnostics that were
   * not yet reported.
   */
  async release(hasFailed = false): Promise<string[]> {
    if (this.#isReleased) return []
    const { unreported } = this.#clients.errors
    const pendingCalls = hasFailed ? (this.#requestSync('pendingCalls') as string[]) : []
    this.#isReleased = true
    await this.#clients.close()
    await this.#connection.request(this.#id, 'release', [hasFailed])
    return hasFailed ? [...unreported, ...pendingCalls] : []
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release()
  }

  get waitMs(): number {
    return this.#requestSync('waitMs') as number
  }

  set waitMs(waitMs: number) {
    this.#requestSync('setWaitMs', waitMs)
  }

  // Synchronous members, as on a local cluster

  get brokers(): string[] {
    return instanceBrokers(this.clusterId) ?? (this.#requestSync('brokers') as string[])
  }

  get bootstrapServers(): string {
    return this.brokers.join(',')
  }

  get registryUrl(): string {
    return this.#requestSync('registryUrl') as string
  }

  get registryUrls(): string[] {
    return this.#requestSync('registryUrls') as string[]
  }

  get nodeIds(): readonly number[] {
    return this.#requestSync('nodeIds') as number[]
  }

  get timing(): TestCluster['timing'] {
    return this.#requestSync('timing') as TestCluster['timing']
  }

  readonly pause = this.#syncMethod('pause')
  readonly resume = this.#syncMethod('resume')
  readonly partition = this.#syncMethod('partition')
  readonly partitionOneWay = this.#syncMethod('partitionOneWay')
  readonly heal = this.#syncMethod('heal')
  readonly leaderOf = this.#syncMethod('leaderOf')
  readonly controller = this.#syncMethod('controller')
  readonly coordinatorOf = this.#syncMethod('coordinatorOf')
  readonly transactionCoordinatorOf = this.#syncMethod('transactionCoordinatorOf')
  readonly topicNames = this.#syncMethod('topicNames')
  readonly groupIds = this.#syncMethod('groupIds')
  readonly membersOf = this.#syncMethod('membersOf')
  readonly lagOf = this.#syncMethod('lagOf')

  credentials(user?: Parameters<TestCluster['credentials']>[0]): Credentials {
    return buildCredentials(this.#requestSync('credentials', user) as Login)
  }

  explain(): ClusterReport {
    const { report, text } = this.#requestSync('explain') as {
      readonly report: Omit<ClusterReport, 'toString'>
      readonly text: string
    }
    return { ...report, toString: () => text }
  }

  failNext(options: FailNextOptions): Failure {
    return this.#failure(this.failNext, this.#requestSync('failNext', options))
  }

  cutOff(options: CutOffOptions): Failure {
    return this.#failure(this.cutOff, this.#requestSync('cutOff', options))
  }

  holdNext(options: HoldOptions): Hold {
    const holdIndex = this.#requestSync('holdNext', options)
    const arrived = this.#request(this.holdNext, 'hold.arrived', holdIndex) as Hold['arrived']
    // A test need not await `arrived`, so avoid an unhandled rejection.
    arrived.catch(() => {})
    return {
      arrived,
      release: () => void this.#requestSync('hold.release', holdIndex),
      drop: () => void this.#requestSync('hold.drop', holdIndex),
    }
  }

  #failure(caller: Caller, failureIndex: unknown): Failure {
    const count = (method: string): number => this.#requestSync(method, failureIndex) as number
    const happened = this.#request(caller, 'failure.happened', failureIndex) as Promise<void>
    // A test need not await `happened`, so avoid an unhandled rejection.
    happened.catch(() => {})
    return {
      get left() {
        return count('failure.left')
      },
      get hits() {
        return count('failure.hits')
      },
      happened,
      cancel: () => void this.#requestSync('failure.cancel', failureIndex),
    }
  }

  // Asynchronous members

  readonly kill = this.#asyncMethod('kill')
  readonly restart = this.#asyncMethod('restart')
  readonly stop = this.#asyncMethod('stop')
  readonly addNode = this.#asyncMethod('addNode')
  readonly addVoter = this.#asyncMethod('addVoter')
  readonly removeVoter = this.#asyncMethod('removeVoter')
  readonly deleteTopic = this.#asyncMethod('deleteTopic')
  readonly compact = this.#asyncMethod('compact')
  readonly expire = this.#asyncMethod('expire')
  readonly configureGroup = this.#asyncMethod('configureGroup')
  readonly deleteGroup = this.#asyncMethod('deleteGroup')
  readonly evict = this.#asyncMethod('evict')
  readonly moveLeader = this.#asyncMethod('moveLeader')

  readonly requests: TestCluster['requests'] = {
    record: this.#syncMethod('requests.record'),
    all: this.#syncMethod('requests.all'),
  }

  readonly #channel: ScenarioChannel = {
    call: (...args) => this.#request(this.#channel.call, 'faults.call', ...args) as Promise<never>,
    progress: () => this.#requestSync('faults.progress') as Progress,
  }

  readonly faults: TestCluster['faults'] = {
    ...this.#channel,
    list: this.#syncMethod('faults.list'),
    inject: this.#syncMethod('faults.inject'),
    status: this.#syncMethod('faults.status'),
    recover: this.#asyncMethod('faults.recover'),
    settle: this.#asyncMethod('faults.settle'),
    verify: this.#asyncMethod('faults.verify'),
  }

  get assert(): Assertions {
    return this.unawaited.watch(createAssertions(this, this.#clients.errors))
  }

  readonly logDirs: TestCluster['logDirs'] = {
    paths: this.#syncMethod('logDirs.paths'),
    fail: this.#asyncMethod('logDirs.fail'),
    repair: this.#asyncMethod('logDirs.repair'),
    replace: this.#asyncMethod('logDirs.replace'),
  }

  readonly clock: TestCluster['clock'] = {
    advance: this.#asyncMethod('clock.advance'),
    jump: this.#asyncMethod('clock.jump'),
    nowMs: this.#syncMethod('clock.nowMs'),
  }

  readonly events: TestCluster['events'] = {
    all: this.#syncMethod('events.all'),
    until: this.#asyncMethod('events.until'),
  }

  // Records are encoded and decoded in this process.

  get connect(): Connect {
    return this.#clients.connect
  }

  async createTopic(options: TopicOptions): Promise<void> {
    // Destructuring a string would hide the mistake, so pass it on to validation.
    if (typeof options !== 'object' || options === null) {
      await this.#request(this.createTopic, 'createTopic', options)
      return
    }
    const { records = [], ...topic } = options
    await this.#request(this.createTopic, 'createTopic', {
      ...topic,
      records: records.map(encodeForHost),
    })
  }

  async reset(): Promise<void> {
    await this.#clients.close()
    await this.#request(this.reset, 'reset')
  }

  readonly produce = this.#produceMethod('produce')
  readonly produceAborted = this.#produceMethod('produceAborted')
  readonly produceTwice = this.#produceMethod('produceTwice')

  #produceMethod(method: string): TestCluster['produce'] {
    const call: TestCluster['produce'] = async (topic, ...records) =>
      toStoredRecords(await this.#request(call, method, topic, ...records.map(encodeForHost)))
    return call
  }

  async records<Value = unknown>(
    topic: string,
    options?: RecordsOptions,
  ): Promise<StoredRecord<Value>[]> {
    return toStoredRecords(await this.#request(this.records, 'records', topic, options))
  }

  readonly until: Until = {
    stored: async <Value = unknown>(...args: Parameters<Until['stored']>) =>
      toStoredRecords<Value>(await this.#request(this.until.stored, 'until.stored', ...args)),
    consumed: this.#asyncMethod('until.consumed'),
    members: this.#asyncMethod('until.members'),
    leader: this.#asyncMethod('until.leader'),
  }

  #request(caller: Caller, method: string, ...args: readonly unknown[]): Promise<unknown> {
    if (this.#isReleased) return Promise.reject(testEndedError(method))
    return this.#connection.request(this.#id, method, args, caller).catch((error: unknown) => {
      throw this.#clients.errors.attachTo(error)
    })
  }

  #requestSync(method: string, ...args: readonly unknown[]): unknown {
    if (this.#isReleased) throw testEndedError(method)
    return this.#connection.requestSync(this.#id, method, args)
  }

  #asyncMethod<Method extends PlainMethod>(method: Method): TypeOf<Method> {
    const call = (...args: readonly unknown[]): unknown => this.#request(call, method, ...args)
    return call as TypeOf<Method>
  }

  #syncMethod<Method extends PlainMethod>(method: Method): TypeOf<Method> {
    const call = (...args: readonly unknown[]): unknown => {
      if (this.#isReleased) throw testEndedError(method)
      return this.#connection.requestSync(this.#id, method, args, call)
    }
    return call as TypeOf<Method>
  }
}

/**
 * Encodes the record's contents as bytes, so that validation happens here rather than in the host
 * process.
 */
function encodeForHost(newRecord: Seed): Seed {
  const { key, value, headers: headerList } = encodeRecord(newRecord)
  const { headers: _, ...fields } = newRecord
  return { ...fields, key, value, headerList }
}

const toStoredRecords = <Value = unknown>(raw: unknown): StoredRecord<Value>[] =>
  (raw as RawRecord[]).map(toStored<Value>)
