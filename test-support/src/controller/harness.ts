import {
  assert,
  type ClusterEvent,
  must,
  Prng,
  type QuorumChange,
  runToCompletion,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/common/error-codes'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { Controller, type ControllerConfig, type MetadataLog } from '@trimaran/controller'
import { EventDeriver } from '@trimaran/journal/derive'
import {
  type ControllerRequests,
  encodeRecords,
  type Image,
  type IsrShrinkReason,
  type MetadataEntry,
  MetadataLoader,
  type MetadataRecord,
  type PartitionImage,
  type ReplicaReport,
  type AuditHeader,
  type Transition,
} from '@trimaran/metadata'
import { checkLogRecord } from '../internal-errors.ts'

/** A metadata log, as seen by its leader, that commits on demand. */
export class SimulatedLog implements MetadataLog {
  readonly entries: MetadataEntry[] = []
  isLeading = true
  nextOffset = 1
  readonly nodeId = 1
  voterIds = [1, 2, 3]
  /** The quorum changes since the last entry, as set by the test. */
  changes: QuorumChange[] = []
  /** Records that were appended since the test last emptied the list. */
  appended: MetadataRecord[] = []

  unreportedChanges(): readonly QuorumChange[] {
    return this.changes
  }

  append(
    records: readonly MetadataRecord[],
    stamp: AuditHeader,
  ): { offset: number; endOffset: number } | null {
    if (!this.isLeading) return null
    const offset = this.nextOffset++
    this.entries.push({ offset, payload: encodeRecords([{ kind: 'noOp', stamp }, ...records]) })
    this.changes = []
    this.appended.push(...records)
    return { offset, endOffset: offset + 1 }
  }
}

export const uuid = (number: number): string => `${number}`.padStart(21, 'U') + 'A'

type Requests = ControllerRequests
type Registration = Requests['registerBroker']['request']

/** One controller on simulated ports, and a loader behind its log. */
export class TestCluster {
  readonly clock: SimClock
  readonly log: SimulatedLog
  readonly loader: MetadataLoader
  readonly transitions: Transition[] = []
  readonly controller: Controller
  readonly events: string[] = []
  readonly journal: ClusterEvent[] = []
  #incarnation = 0

  constructor(
    options: {
      readonly config?: Partial<ControllerConfig>
      readonly seed?: number
      /** The new controller takes over the log and the clock of this cluster. */
      readonly after?: TestCluster
    } = {},
  ) {
    this.clock = options.after?.clock ?? new SimClock()
    // `request` expects an operation to complete at once. Tests of time slices lower this.
    this.clock.stepsPerSlice = Infinity
    this.log = options.after?.log ?? new SimulatedLog()
    this.loader = new MetadataLoader({
      publishers: [],
      onTransition: transition => this.transitions.push(transition),
      observer: new EventDeriver(event => {
        this.journal.push(event)
        this.controller.onCommittedEvent(event)
      }),
    })
    this.#incarnation = options.after === undefined ? 0 : 1000
    this.controller = new Controller({
      clock: this.clock,
      random: new Prng(options.seed ?? 1),
      log: this.log,
      config: {
        clusterId: 'cluster',
        sessionTimeoutMs: 9000,
        staticBrokerConfig: new Map(),
        autoLeaderRebalanceEnable: false,
        leaderImbalanceCheckIntervalMs: 300_000,
        deleteTopicEnable: true,
        describeQuorum: () => ({
          errorCode: 0,
          errorMessage: null,
          leaderId: 1,
          leaderEpoch: 1,
          highWatermark: 0,
          voters: [],
          observers: [],
        }),
        changeVoters: () => 'notLeading',
        formatVersions: () => new Map(),
        ...options.config,
      },
      logEvent: (_level, phrase, fields) => {
        checkLogRecord(phrase, fields)
        this.events.push(`${phrase} ${JSON.stringify(fields)}`)
      },
    })
  }

  /** A cluster whose controller is active and whose brokers are unfenced. */
  static async of(
    brokerIds: readonly number[],
    options: ConstructorParameters<typeof TestCluster>[0] = {},
  ): Promise<TestCluster> {
    const cluster = new TestCluster(options)
    cluster.activate()
    for (const brokerId of brokerIds) await cluster.start(brokerId)
    return cluster
  }

  /** Starts the brokers, and creates the topic `orders` with one partition on all of them. */
  static async withOrders(brokerIds: readonly number[]): Promise<TestCluster> {
    const cluster = await TestCluster.of(brokerIds)
    await cluster.topic('orders', [brokerIds])
    return cluster
  }

  /** Activates another controller on the same log. */
  successor(): TestCluster {
    const next = new TestCluster({ after: this })
    next.activate()
    return next
  }

  get image(): Image {
    return this.loader.image
  }

  activate(): void {
    this.load()
    this.controller.activate(1, this.image)
    this.commit()
  }

  load(): void {
    const { endOffset } = this.image
    const fresh = this.log.entries.filter(entry => entry.offset >= endOffset)
    runToCompletion(this.loader.applyInSteps(fresh, Math.max(endOffset, this.log.nextOffset)))
  }

  commit(): void {
    this.load()
    this.controller.committed(this.image)
  }

  /** Sends a request, commits what it has written, and returns the response. */
  async request<K extends keyof Requests>(
    kind: K,
    request: Requests[K]['request'],
  ): Promise<Requests[K]['response']> {
    const response = this.controller.request(kind, request)
    this.commit()
    return await response
  }

  /** A second process with this broker's ID and a different data directory. */
  twinOf(brokerId: number): Registration {
    return this.registration(brokerId, { logDirs: [uuid(1000 + brokerId)] })
  }

  registration(brokerId: number, change: Partial<Registration> = {}): Registration {
    return {
      brokerId,
      clusterId: 'cluster',
      incarnationId: uuid(++this.#incarnation),
      endpoints: [{ listener: 'PLAINTEXT', host: 'h', port: 9092, securityProtocol: 'PLAINTEXT' }],
      nodeHost: 'h',
      nodePort: 9093,
      rack: null,
      logDirs: [uuid(brokerId)],
      previousBrokerEpoch: -1,
      losses: null,
      ...change,
    }
  }

  register(brokerId: number, change: Partial<Registration> = {}) {
    return this.request('registerBroker', this.registration(brokerId, change))
  }

  /** Registers the broker, unfences it, and returns its epoch. */
  async start(brokerId: number, change: Partial<Registration> = {}): Promise<number> {
    const { brokerEpoch } = await this.register(brokerId, change)
    await this.beat(brokerId)
    return brokerEpoch
  }

  epoch(brokerId: number): number {
    return must(this.image.brokers.get(brokerId), `broker ${brokerId}`).epoch
  }

  beat(
    brokerId: number,
    change: Partial<Requests['heartbeat']['request']> = {},
  ): Promise<Requests['heartbeat']['response']> {
    return this.request('heartbeat', {
      brokerId,
      brokerEpoch: this.epoch(brokerId),
      metadataOffset: this.image.endOffset,
      wantFence: false,
      wantShutDown: false,
      handoverReports: null,
      ...change,
    })
  }

  /** Reports a broker's replicas of every offline partition. */
  report(
    brokerId: number,
    copy: Partial<ReplicaReport> = {},
  ): Promise<Requests['reportReplicas']['response']> {
    const partitions = [...this.image.topicsById.values()].flatMap(topic =>
      topic.partitions
        .filter(({ leader, replicas }) => leader === -1 && replicas.includes(brokerId))
        .map(({ partition, leaderEpoch }) => ({
          topicId: topic.id,
          partition,
          leaderEpoch,
          latestEpoch: 0,
          logStartOffset: 0,
          logEndOffset: 100,
          isCorrupt: false,
          highWatermark: 0,
          previousEndOffset: 0,
          gaps: null,
          epochStarts: [],
          ...copy,
        })),
    )
    return this.request('reportReplicas', {
      brokerId,
      brokerEpoch: this.epoch(brokerId),
      partitions,
    })
  }

  /** The processes die one after the other, and the controller notices each. */
  kill(...brokerIds: readonly number[]): void {
    for (const brokerId of brokerIds) {
      this.controller.peerDisconnected(brokerId)
      this.commit()
    }
  }

  async topic(
    name: string,
    assignments: readonly (readonly number[])[],
    configs: Readonly<Record<string, string>> = {},
  ): Promise<string> {
    const { topics } = await this.request('createTopics', {
      validateOnly: false,
      topics: [
        {
          name,
          partitionCount: -1,
          replicationFactor: -1,
          assignments: assignments.map((brokerIds, partition) => ({ partition, brokerIds })),
          configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
        },
      ],
    })
    const [response] = topics
    assert(response?.errorCode === errorCodes.NONE, `topic ${name}: ${response?.errorMessage}`)
    return response.topicId
  }

  partition(name: string, number: number): PartitionImage {
    return must(this.image.topicsByName.get(name)?.partitions[number], `${name}-${number}`)
  }

  /** Formats the partition as `leader/isr` and what is special, like `1/1,2 elr 3 recovering`. */
  describe(name: string, number = 0): string {
    const { leader, isr, elr = [], lastKnownElr = [], recovering } = this.partition(name, number)
    const eligible =
      (elr.length === 0 ? '' : ` elr ${elr.join()}`) +
      (lastKnownElr.length === 0 ? '' : ` last ${lastKnownElr.join()}`)
    return `${leader}/${isr.join()}${eligible}${recovering ? ' recovering' : ''}`
  }

  /** Requests an ISR as the partition's leader. Returns the name of the response's error. */
  async alterIsr(
    name: string,
    isr: readonly number[],
    change: {
      readonly leaderEpoch?: number
      readonly partitionEpoch?: number
      readonly brokerId?: number
      readonly memberEpoch?: number
      readonly recovering?: boolean
      readonly number?: number
      readonly successor?: number
      readonly incomplete?: readonly number[]
      readonly shrinkReason?: IsrShrinkReason
    } = {},
  ): Promise<string> {
    const image = this.partition(name, change.number ?? 0)
    const brokerId = change.brokerId ?? image.leader
    const { partitions } = await this.request('alterPartition', {
      brokerId,
      brokerEpoch: this.epoch(brokerId),
      partitions: [
        {
          topicId: must(this.image.topicsByName.get(name), name).id,
          partition: image.partition,
          leaderEpoch: change.leaderEpoch ?? image.leaderEpoch,
          partitionEpoch: change.partitionEpoch ?? image.partitionEpoch,
          newIsr: isr.map(id => ({
            brokerId: id,
            brokerEpoch: change.memberEpoch ?? this.image.brokers.get(id)?.epoch ?? 0,
          })),
          recovering: change.recovering ?? false,
          successor: change.successor ?? null,
          incomplete: change.incomplete ? { replicas: change.incomplete } : null,
          shrinkReason: change.shrinkReason ?? null,
        },
      ],
    })
    return nameOf(must(partitions[0], 'one response').errorCode)
  }

  /** Returns the name of the response's error. `replicas` null cancels the reassignment. */
  async reassign(
    name: string,
    replicas: readonly number[] | null,
    options: { readonly number?: number; readonly allowReplicationFactorChange?: boolean } = {},
  ): Promise<string> {
    const { number: partition = 0, allowReplicationFactorChange = true } = options
    const { partitions } = await this.request('alterPartitionReassignments', {
      allowReplicationFactorChange,
      partitions: [{ topic: name, partition, replicas }],
    })
    return nameOf(must(partitions[0], 'one response').errorCode)
  }

  /**
   * Puts the replicas, with those that join and leave, before `describe`: `1,2,3 +3 -2 leader/isr`.
   */
  describeReplicas(name: string, number = 0): string {
    const { replicas, addingReplicas, removingReplicas } = this.partition(name, number)
    const adding = addingReplicas.map(id => ` +${id}`).join('')
    const removing = removingReplicas.map(id => ` -${id}`).join('')
    return `${replicas.join()}${adding}${removing} ${this.describe(name, number)}`
  }
}

export const nameOf = (code: number): string =>
  Object.entries(errorCodes).find(([, each]) => each === code)?.[0] ?? `${code}`
