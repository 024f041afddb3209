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
  type NewRecord,
  type StoredRecord,
  toStored,
} from '../../cluster/records/record.ts'
import type {
  RecordsOptions,
  TestCluster,
  TopicOptions,
  Until,
} from '../../cluster/test-cluster.ts'
import { asyncMethods, syncMethods } from '../cluster-methods.ts'
import { createAssertions } from '../../assertions.lazy.ts'
import type {
  ClusterAssertions,
  CutOffOptions,
  Hold,
  HoldOptions,
} from '../../cluster/fault-api.ts'
import type { Progress, ScenarioChannel } from '../../checker/scenario.ts'
import { instanceBrokers } from '../../cluster/clients/instance-context.ts'
import { UnawaitedAssertions } from '../unawaited-assertions.ts'

type PlainMethod = (typeof syncMethods | typeof asyncMethods)[number]
type NameAfter<Prefix extends string, Method> = Method extends `${Prefix}${infer Name}`
  ? Name
  : never
/** The plain methods of a member such as `clock`. */
type MethodsOf<Owner extends keyof TestCluster & string> = Pick<
  TestCluster[Owner],
  NameAfter<`${Owner}.`, PlainMethod> & keyof TestCluster[Owner]
>

// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- the constructor adds them
export interface RemoteCluster extends Pick<TestCluster, PlainMethod & keyof TestCluster> {}

interface LeaseInfo {
  readonly id: number
  readonly clusterId: string
}

/**
 * A proxy for a cluster leased from the host process, which runs the clusters of a test run. Its
 * clients run in this process and connect to the brokers directly.
 */
// oxlint-disable-next-line typescript/no-unsafe-declaration-merging -- see the interface above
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
    Object.assign(this, this.#plainMethods(''))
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

  // Groups of methods

  readonly requests = this.#methodsOf('requests')
  readonly logDirs = this.#methodsOf('logDirs')
  readonly clock = this.#methodsOf('clock')
  readonly events = this.#methodsOf('events')

  readonly #channel: ScenarioChannel = {
    call: (...args) => this.#request(this.#channel.call, 'faults.call', ...args) as Promise<never>,
    progress: () => this.#requestSync('faults.progress') as Progress,
  }

  readonly faults: TestCluster['faults'] = { ...this.#channel, ...this.#methodsOf('faults') }

  get assert(): ClusterAssertions {
    return this.unawaited.watch(createAssertions(this, this.#clients.errors))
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
    ...this.#methodsOf('until'),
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

  #methodsOf<Owner extends keyof TestCluster & string>(owner: Owner): MethodsOf<Owner> {
    return this.#plainMethods(`${owner}.`) as MethodsOf<Owner>
  }

  #plainMethods(prefix: string): object {
    const methods: Record<string, Caller> = {}
    for (const method of [...syncMethods, ...asyncMethods]) {
      const name = method.slice(prefix.length)
      if (!method.startsWith(prefix) || name.includes('.')) continue
      const isSync = (syncMethods as readonly string[]).includes(method)
      const call = (...args: readonly unknown[]): unknown => {
        if (!isSync) return this.#request(call, method, ...args)
        if (this.#isReleased) throw testEndedError(method)
        return this.#connection.requestSync(this.#id, method, args, call)
      }
      methods[name] = call
    }
    return methods
  }
}

/**
 * Encodes the record's contents as bytes, so that validation happens here rather than in the host
 * process.
 */
function encodeForHost(newRecord: NewRecord): NewRecord {
  const { key, value, headers: headerList } = encodeRecord(newRecord)
  const { headers: _, ...fields } = newRecord
  return { ...fields, key, value, headerList }
}

const toStoredRecords = <Value = unknown>(raw: unknown): StoredRecord<Value>[] =>
  (raw as RawRecord[]).map(toStored<Value>)
