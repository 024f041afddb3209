import type { ClusterReport, FailNextOptions, Failure, StartClusterOptions } from './index.ts'
import {
  type Credentials,
  credentialsOf,
  type Login,
} from '@trimaran/local-cluster/secure/credentials'
import { warnOfExtraArguments } from './warnings.ts'
import { Clients, type Connect } from './clients.ts'
import type { Caller, HostLink } from './host-link.ts'
import { testHasEnded } from './messages.ts'
import { encodeSeed, type RawRecord, type Seed, type StoredRecord, toStored } from './record.ts'
import type { RecordsOptions, TestCluster, TopicOptions, Until } from './test-cluster.ts'
import type { plainVerbs } from './verbs.ts'

type PlainVerb = (typeof plainVerbs)[number]
/** The type of a member of a cluster by its path, such as `clock.advance`. */
type TypeOf<Verb extends string, Owner = TestCluster> = Verb extends `${infer Name}.${infer Rest}`
  ? TypeOf<Rest, Owner[Name & keyof Owner]>
  : Owner[Verb & keyof Owner]

interface Taken {
  readonly id: number
  readonly clusterId: string
}

/**
 * A proxy for a cluster leased from the host process. Its clients run in this process and connect
 * to the brokers directly.
 */
export class RemoteCluster implements TestCluster {
  readonly clusterId: string
  readonly #link: HostLink
  readonly #id: number
  readonly #clients: Clients = new Clients(this)
  #isOver = false

  private constructor(link: HostLink, { id, clusterId }: Taken) {
    this.#link = link
    this.#id = id
    this.clusterId = clusterId
  }

  static {
    const counts = { explain: 0, failNext: 1, createTopic: 1, reset: 0, records: 2, credentials: 1 }
    warnOfExtraArguments(RemoteCluster.prototype, counts)
  }

  static async take(link: HostLink, options: StartClusterOptions): Promise<RemoteCluster> {
    return new RemoteCluster(link, (await link.ask(0, 'take', [options])) as Taken)
  }

  /** Sets a shared deadline for all subsequent waits. */
  begin(waitMs: number): void {
    this.#askNow('begin', waitMs)
  }

  /**
   * Ends the lease, after which calls fail. For a failed test, resolves with diagnostics that were
   * not yet reported.
   */
  async release(hasFailed = false): Promise<string[]> {
    if (this.#isOver) return []
    const { untold } = this.#clients.errors
    const unfinished = hasFailed ? (this.#askNow('unfinished') as string[]) : []
    this.#isOver = true
    await this.#clients.close()
    await this.#link.ask(this.#id, 'release', [hasFailed])
    return hasFailed ? [...untold, ...unfinished] : []
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.release()
  }

  get waitMs(): number {
    return this.#askNow('waitMs') as number
  }

  set waitMs(waitMs: number) {
    this.#askNow('setWaitMs', waitMs)
  }

  // Synchronous members, as on a local cluster

  get brokers(): string[] {
    return this.#askNow('brokers') as string[]
  }

  get bootstrapServers(): string {
    return this.brokers.join(',')
  }

  get nodeIds(): readonly number[] {
    return this.#askNow('nodeIds') as number[]
  }

  readonly pause = this.#now('pause')
  readonly resume = this.#now('resume')
  readonly partition = this.#now('partition')
  readonly partitionOneWay = this.#now('partitionOneWay')
  readonly heal = this.#now('heal')
  readonly leaderOf = this.#now('leaderOf')
  readonly controller = this.#now('controller')
  readonly coordinatorOf = this.#now('coordinatorOf')
  readonly transactionCoordinatorOf = this.#now('transactionCoordinatorOf')
  readonly topicNames = this.#now('topicNames')
  readonly groupIds = this.#now('groupIds')
  readonly membersOf = this.#now('membersOf')
  readonly lagOf = this.#now('lagOf')

  credentials(user?: Parameters<TestCluster['credentials']>[0]): Credentials {
    return credentialsOf(this.#askNow('credentials', user) as Login)
  }

  explain(): ClusterReport {
    const { report, text } = this.#askNow('explain') as {
      readonly report: Omit<ClusterReport, 'toString'>
      readonly text: string
    }
    return { ...report, toString: () => text }
  }

  failNext(options: FailNextOptions): Failure {
    const at = this.#askNow('failNext', options)
    const left = (): number => this.#askNow('failure.left', at) as number
    const happened = this.#ask(this.failNext, 'failure.happened', at) as Promise<void>
    // A test need not await `happened`, so avoid an unhandled rejection.
    happened.catch(() => {})
    return {
      get left() {
        return left()
      },
      happened,
      cancel: () => void this.#askNow('failure.cancel', at),
    }
  }

  // Asynchronous members

  readonly kill = this.#later('kill')
  readonly restart = this.#later('restart')
  readonly stop = this.#later('stop')
  readonly addNode = this.#later('addNode')
  readonly addVoter = this.#later('addVoter')
  readonly removeVoter = this.#later('removeVoter')
  readonly deleteTopic = this.#later('deleteTopic')
  readonly compact = this.#later('compact')
  readonly expire = this.#later('expire')
  readonly configureGroup = this.#later('configureGroup')
  readonly deleteGroup = this.#later('deleteGroup')

  readonly clock: TestCluster['clock'] = {
    advance: this.#later('clock.advance'),
    jump: this.#later('clock.jump'),
    nowMs: this.#now('clock.nowMs'),
  }

  readonly events: TestCluster['events'] = {
    all: this.#now('events.all'),
    until: this.#later('events.until'),
  }

  // Records are encoded and decoded in this process.

  get connect(): Connect {
    return this.#clients.connect
  }

  async createTopic(options: TopicOptions): Promise<void> {
    // Destructuring a string would hide the mistake, so pass it on to validation.
    if (typeof options !== 'object' || options === null) {
      await this.#ask(this.createTopic, 'createTopic', options)
      return
    }
    const { records = [], ...topic } = options
    await this.#ask(this.createTopic, 'createTopic', {
      ...topic,
      records: records.map(encodedSeed),
    })
  }

  async reset(): Promise<void> {
    await this.#clients.close()
    await this.#ask(this.reset, 'reset')
  }

  async produce(topic: string, ...records: readonly Seed[]): Promise<StoredRecord[]> {
    return storedIn(await this.#ask(this.produce, 'produce', topic, ...records.map(encodedSeed)))
  }

  async records<Value = unknown>(
    topic: string,
    options?: RecordsOptions,
  ): Promise<StoredRecord<Value>[]> {
    return storedIn(await this.#ask(this.records, 'records', topic, options))
  }

  readonly until: Until = {
    stored: async <Value = unknown>(...args: Parameters<Until['stored']>) =>
      storedIn<Value>(await this.#ask(this.until.stored, 'until.stored', ...args)),
    consumed: this.#later('until.consumed'),
    members: this.#later('until.members'),
    leader: this.#later('until.leader'),
  }

  #ask(caller: Caller, verb: string, ...args: readonly unknown[]): Promise<unknown> {
    if (this.#isOver) return Promise.reject(testHasEnded(verb))
    return this.#link.ask(this.#id, verb, args, caller).catch((error: unknown) => {
      throw this.#clients.errors.quoteIn(error)
    })
  }

  #askNow(verb: string, ...args: readonly unknown[]): unknown {
    if (this.#isOver) throw testHasEnded(verb)
    return this.#link.askNow(this.#id, verb, args)
  }

  #later<Verb extends PlainVerb>(verb: Verb): TypeOf<Verb> {
    const call = (...args: readonly unknown[]): unknown => this.#ask(call, verb, ...args)
    return call as TypeOf<Verb>
  }

  #now<Verb extends PlainVerb>(verb: Verb): TypeOf<Verb> {
    const call = (...args: readonly unknown[]): unknown => {
      if (this.#isOver) throw testHasEnded(verb)
      return this.#link.askNow(this.#id, verb, args, call)
    }
    return call as TypeOf<Verb>
  }
}

/**
 * Encodes the record's contents as bytes, so that validation happens here rather than in the host
 * process.
 */
function encodedSeed(seed: Seed): Seed {
  const { key, value, headers = [] } = encodeSeed(seed)
  return {
    ...seed,
    key,
    value,
    headers: Object.fromEntries(headers.map(header => [header.key, header.value])),
  }
}

const storedIn = <Value = unknown>(raw: unknown): StoredRecord<Value>[] =>
  (raw as RawRecord[]).map(toStored<Value>)
