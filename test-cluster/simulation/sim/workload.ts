import type { Prng } from '@trimaran/common'
import { deadLetterTopic, shareStateTopic } from '../checkers/groups/records.ts'
import { offsetsTopic, stateTopic } from '../checkers/transactions/records.ts'
import type { Operation } from './client-progress.ts'
import { Admin, churnTopic } from './clients/admin.ts'
import { Consumer } from './clients/consumer.ts'
import { GiantProducer } from './clients/giant-producer.ts'
import { GroupMember } from './clients/group-member.ts'
import { breakQueue } from './clients/groups/queue-breaker.ts'
import { type ClientWorld, KafkaClient } from './clients/kafka-client.ts'
import { Producer } from './clients/producer.ts'
import { RecordDeleter } from './clients/record-deleter.ts'
import { Reader } from './clients/reader.ts'
import { ReplicaMover } from './clients/replica-mover.ts'
import { SchemaRegistries } from './clients/schema-registries.ts'
import { copiesTopic } from './clients/transactions/copier.ts'
import { Values } from './clients/values.ts'
import { Witness } from './clients/witness.ts'
import { type GroupSetting, GroupWorkload } from './group-workload.ts'
import { votersOf } from './operators/bootstrap.ts'
import { shuffled } from './shuffled.ts'
import { cleanupPolicies, type Swarm } from './swarm.ts'
import { changeTiering, readHistory } from './tiering/clients.ts'
import { drawTieredConfigs } from './tiering/profile.ts'
import { type TransactionSetting, TransactionWorkload } from './transaction-workload.ts'

/**
 * The min.insync.replicas of all topics. With fewer replicas, one broker's lost writes lose data.
 */
const replicasMin = 2
const replicasMax = 4
const easeEveryMs = 7_500
/** Some load always remains, because a replica must be able to join while records arrive. */
const pauseFactorMax = 16
const compressions = ['none', 'none', 'none', 'none', 'none', 'none', 'snappy', 'snappy'] as const
const mostlyCompressed = ['none', 'snappy', 'snappy', 'snappy'] as const

/** Random stream numbers for optional clients. Producers and consumers are numbered from 1. */
const streams = {
  history: 87,
  tiering: 88,
  witness: 89,
  policies: 90,
  giant: 91,
  deleter: 92,
  voterClient: 95,
  voterChanges: 96,
  reassigner: 97,
  reassignments: 98,
  admin: 99,
  movers: 100,
}

export class Workload {
  readonly producers: Producer[] = []
  readonly consumers: Consumer[] = []
  readonly members: GroupMember[] = []
  readonly admin: Admin
  readonly topics: readonly string[]
  readonly groups: GroupWorkload | null
  /** True once all topics exist and the clients have started. */
  isReady = false
  /** True while all brokers but the first are kept from getting replicas. */
  hasCordonedBrokers = false
  readonly #shared: ClientWorld
  readonly #swarm: Swarm
  readonly #random: Prng
  readonly #values: Values
  readonly #adminClient: KafkaClient
  readonly #transactions: TransactionWorkload | null
  readonly #running = new Set<string>()
  /** True until the topics that were created on one broker have gained their replicas. */
  #isGrowing = false

  constructor(
    shared: ClientWorld,
    swarm: Swarm,
    random: Prng,
    transactions: TransactionSetting | null,
    groups: GroupSetting | null,
  ) {
    this.#shared = shared
    this.#swarm = swarm
    this.#random = random
    this.#values = new Values(swarm.compaction?.keys ?? null)
    this.topics = swarm.topics.map(({ name }) => name)
    this.#adminClient = this.#client('admin')
    this.admin = new Admin(this.#adminClient)
    this.groups = groups && new GroupWorkload(shared, this.#writtenTopics, groups)
    this.#transactions =
      transactions &&
      new TransactionWorkload(
        shared,
        this.#values,
        this.#writtenTopics,
        transactions,
        this.groups?.scene ?? null,
      )
  }

  get #writtenTopics(): readonly string[] {
    return this.#swarm.hasAdmin ? [...this.topics, churnTopic] : this.topics
  }

  get #replicationFactor(): number {
    return this.#swarm.defaultReplication ? -1 : 3
  }

  /** The names of clients that still have operations in progress. */
  get busy(): readonly string[] {
    const producers = this.producers.filter(({ isIdle }) => !isIdle)
    return [...this.#running, ...producers.map(({ name }) => `${name}'s batches`)]
  }

  get isIdle(): boolean {
    return this.#running.size === 0 && this.producers.every(producer => producer.isIdle)
  }

  /**
   * Periodically halves the load while replicas catch up. Some seeds write faster than a follower
   * can replicate with small fetches, each of which waits for a slow read and a slow fsync.
   */
  reduceLoad(waitedMs: number): void {
    this.#shared.pauseFactor = Math.min(pauseFactorMax, 2 ** Math.floor(waitedMs / easeEveryMs))
  }

  ease(sinceHealMs: number): void {
    this.#shared.isHealed = true
    this.reduceLoad(sinceHealMs)
  }

  /** Restores the full load, and lets the operator cancel reassignments. */
  endGrowth(): void {
    this.#isGrowing = false
    this.reduceLoad(0)
  }

  progressProblem(): string | null {
    return this.#shared.progress.problem()
  }

  /** Stops starting new operations and lets those in progress finish. */
  drain(): void {
    this.#shared.isDraining = true
  }

  start(): void {
    this.#spawn('beginning', this.#begin())
  }

  async #begin(): Promise<void> {
    await this.#adminClient.negotiateVersions()
    this.#isGrowing = this.#swarm.defaultReplication?.startsWithOneBroker === true
    if (this.#isGrowing) await this.#cordonOthers(true)
    // Configure the share group first, so that any leader that knows a topic also has these
    // configs.
    if (this.groups !== null) await this.groups.admin.configure()
    for (const topic of this.#swarm.topics) await this.admin.create(topic)
    if (this.#swarm.groups?.deadLetters !== undefined) {
      const configs = [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }]
      await this.admin.create({
        name: deadLetterTopic,
        partitionCount: 2,
        replicationFactor: this.#replicationFactor,
        configs,
      })
    }
    if ((this.#swarm.operators?.bootstrapMode ?? 'together') !== 'together') {
      for (const nodeId of votersOf(this.#swarm)) await this.admin.makeVoter(nodeId)
    }
    if (this.#transactions !== null) {
      const configs = this.#swarm.compaction ? [{ name: 'cleanup.policy', value: 'compact' }] : []
      await this.admin.create({
        name: copiesTopic,
        partitionCount: 1,
        replicationFactor: this.#replicationFactor,
        configs,
      })
      for (const [name, client] of this.#transactions.clients) this.#spawn(name, client.run())
    }
    this.isReady = true
    if (this.hasCordonedBrokers) this.#spawn('growth', this.#addBrokers())
    for (let at = 0; at < this.#swarm.producers; at++) this.#produce(at, -1, true)
    for (let at = 0; at < this.#swarm.plainProducers; at++) {
      const acks = this.#swarm.keepsAcksOne ? 1 : this.#random.pick([-1, 1, 1, 1, 0] as const)
      this.#produce(this.#swarm.producers + at, acks, false)
    }
    for (let at = 0; at < this.#swarm.consumers; at++) {
      const consumer = new Consumer(
        this.#client(`consumer-${at}`),
        this.#random.pick(this.topics),
        {
          maxWaitMs: this.#random.pick([0, 100, 300]),
          maxBytes: this.#random.pick([500, 100_000]),
          fromFollowers: this.#random.chance(1, 2),
        },
      )
      this.consumers.push(consumer)
      this.#start(`consumer-${at}`, 'fetch', consumer.run())
    }
    for (let at = 0; at < this.#swarm.members; at++) {
      const member = new GroupMember(this.#client(`member-${at}`), {
        group: 'group-1',
        topic: this.topics[0] ?? '',
        sessionTimeoutMs: this.#random.pick([800, 2_000]),
        heartbeatIntervalMs: 200,
        lifeMs: this.#swarm.memberLifeMs === 0 ? 0 : this.#swarm.memberLifeMs + 700 * at,
      })
      this.members.push(member)
      this.#spawn(`member-${at}`, member.run())
    }
    this.#shared.progress.expect('offset commit', ...this.members.map((_, at) => `member-${at}`))
    this.groups?.start()
    if (this.#swarm.groups?.deadLetters !== undefined)
      this.#spawn('queue-breaker', breakQueue(this.#client('queue-breaker')))
    if (this.#swarm.hasAdmin) this.#start('admin', 'admin request', this.#administer())
    if (this.#swarm.hasReassignments) this.#start('reassigner', 'admin request', this.#reassign())
    if (this.#swarm.deletesRecords) this.#start('deleter', 'admin request', this.#deleteRecords())
    if (this.#swarm.compaction?.changesPolicies)
      this.#start('policies', 'admin request', this.#changePolicies())
    // On narrow links, these batches time out before they are replicated.
    if (this.#swarm.giantBytes > 0) this.#start('giant', 'stored write', this.#produceGiants())
    if (this.#swarm.logDirs) this.#moveReplicas(this.#swarm.logDirs.pauseMaxMs)
    if (this.#swarm.tiering) this.#startTieringClients()
    if (this.#swarm.registries)
      this.#spawn('registries', this.#runRegistries(this.#swarm.registries))
    // Two uncoordinated operators change the voters.
    for (let at = 0; at < (this.#swarm.hasVoterChanges ? 2 : 0); at++) {
      this.#start(`voters-${at}`, 'admin request', this.#changeVoters(at))
    }
  }

  async #cordonOthers(isCordoned: boolean): Promise<void> {
    for (const nodeId of [...this.#shared.nodes.keys()].slice(1)) {
      await this.admin.cordon(nodeId, isCordoned)
      await this.#adminClient.sleep(this.#random.pick([0, 300]))
    }
    this.hasCordonedBrokers = isCordoned
  }

  /** To the controller, this is like brokers that join once the topics have records. */
  async #addBrokers(): Promise<void> {
    await this.#adminClient.sleep(this.#random.between(200, 1_500))
    await this.#cordonOthers(false)
  }

  #produce(at: number, acks: -1 | 0 | 1, isIdempotent: boolean): void {
    // Two names can only collide if both topics have records.
    const twins = this.#swarm.operators?.ignoresCase ? [this.topics[0], this.topics.at(-1)] : []
    const topic = twins[at] ?? this.#random.pick(this.#writtenTopics)
    const producer = new Producer(
      this.#client(`producer-${at}`),
      {
        topic,
        isByTopicId: topic === churnTopic,
        acks,
        isIdempotent,
        inFlightMax: this.#random.between(1, 5),
        pauseMinMs: 3,
        pauseMaxMs: this.#swarm.pauseMaxMs,
        recordsMax: this.#random.pick([1, 5, 20]),
        fillerBytesMax: this.#random.pick([10, 200]),
        compression: this.#random.pick(this.#swarm.threads ? mostlyCompressed : compressions),
        deliveryTimeoutMs: this.#random.pick([4_000, 15_000]),
      },
      this.#values,
    )
    this.producers.push(producer)
    this.#start(
      `producer-${at}`,
      acks === 0 ? 'stored write' : 'acknowledged write',
      producer.run(),
    )
  }

  async #administer(): Promise<void> {
    const random = this.#random.fork(streams.admin)
    const { admin, topics } = this
    while (!this.#shared.isDraining) {
      await this.#adminClient.sleep(random.between(100, 1_200))
      if (this.#shared.isDraining) return
      switch (random.between(0, 5)) {
        case 0:
        case 1:
          await admin.create({
            name: churnTopic,
            partitionCount: random.between(1, 3),
            replicationFactor: this.#replicationFactor,
            configs: this.#swarm.tiering ? drawTieredConfigs(random) : [],
          })
          break
        case 2:
          await admin.delete(churnTopic)
          break
        case 3:
          await admin.addPartition(random.pick(topics))
          break
        case 4:
          await admin.electPreferred()
          break
        default:
          await admin.setRetention(random.pick(topics))
      }
    }
  }

  /**
   * The minimum replica count after a reassignment, so that a corrupt replica can be replaced. With
   * only min.insync.replicas replicas, the corrupt one would stay in the ELR because no other could
   * join the ISR, and the controller must be able to trust ELR members. The default minimum ISR
   * also needs three replicas.
   */
  get #replicasKept(): number {
    const rots = this.#swarm.faults.some(
      ({ kinds }) => kinds.includes('rot-records') || kinds.includes('fail-reads'),
    )
    const { operators, defaultReplication } = this.#swarm
    return rots || operators?.zeroes === true || defaultReplication ? replicasMin + 1 : 0
  }

  async #reassign(): Promise<void> {
    const random = this.#random.fork(streams.reassignments)
    const client = this.#client('reassigner', streams.reassigner)
    const topics = [...this.topics, ...this.topics, churnTopic, offsetsTopic]
    if (this.#transactions !== null) topics.push(stateTopic, stateTopic)
    if (this.groups !== null) topics.push(shareStateTopic)
    const nodeIds = [...this.#shared.nodes.keys()]
    while (!this.#shared.isDraining) {
      // On slow links a reassignment takes seconds, so back off or recovery would never see a full
      // ISR.
      await client.sleep(random.between(50, 800) * this.#shared.pauseFactor)
      const [topic, partition] = [random.pick(topics), random.between(0, 2)]
      // Most reassignments complete. Some are retargeted or canceled midway.
      const steps = random.pick([1, 1, 2, 3])
      for (let step = 0; step < steps; step++) {
        if (this.#shared.isDraining) return
        const count = Math.max(random.between(replicasMin, replicasMax), this.#replicasKept)
        // Canceling the addition of default replicas would opt the partition out of P32.
        const isCalledOff = random.chance(step === 0 ? 1 : 4, 8) && !this.#isGrowing
        const replicas = isCalledOff ? null : shuffled(nodeIds, random).slice(0, count)
        await this.admin.reassign(client, { topic, partition }, replicas)
        await client.sleep(random.pick([0, 0, 5, 60]))
      }
    }
  }

  #moveReplicas(pauseMaxMs: number): void {
    for (const id of this.#shared.nodes.keys()) {
      const client = this.#client(`mover-${id}`, streams.movers + id)
      this.#start(client.name, 'admin request', new ReplicaMover(client, id).run(pauseMaxMs))
    }
  }

  #startTieringClients(): void {
    this.#start(
      'history',
      'fetch',
      readHistory(this.#client('history', streams.history), this.topics),
    )
    if (this.#swarm.tiering?.changesConfigs !== true) return
    const client = this.#client('tiering', streams.tiering)
    this.#start(client.name, 'admin request', changeTiering(client, this.admin, this.topics))
  }

  #runRegistries(count: number): Promise<void> {
    const clients = Array.from({ length: count }, (_, at) => this.#client(`registry-${at}`))
    for (const { name } of clients) this.#shared.progress.expect('registration', name)
    return new SchemaRegistries(clients).run()
  }

  #deleteRecords(): Promise<void> {
    const client = this.#client('deleter', streams.deleter)
    return new RecordDeleter(client, this.topics).run()
  }

  async #changePolicies(): Promise<void> {
    const client = this.#client('policies', streams.policies)
    const { random } = client
    while (!this.#shared.isDraining) {
      await client.sleep(random.between(50, 1_500))
      if (this.#shared.isDraining) return
      const [topic, policy] = [random.pick(this.topics), random.pick(cleanupPolicies)]
      await this.admin.setConfig(client, topic, { name: 'cleanup.policy', value: policy })
    }
  }

  #produceGiants(): Promise<void> {
    const client = this.#client('giant', streams.giant)
    const topic = this.topics[0] ?? ''
    return new GiantProducer(client, topic, this.#swarm.giantBytes, this.#values).run()
  }

  async #changeVoters(at: number): Promise<void> {
    const random = this.#random.fork(streams.voterChanges - 2 * at)
    const client = this.#client(`voters-${at}`, streams.voterClient - 2 * at)
    const nodeIds = Array.from({ length: this.#swarm.nodeCount }, (_, index) => index + 1)
    // No disk is lost while a change is under way, so these operators leave some time for that.
    const pausesMs = this.#swarm.operators === null ? [5, 100, 1_500] : [100, 1_500, 4_000]
    while (!this.#shared.isDraining) {
      await client.sleep(random.pick(pausesMs))
      if (this.#shared.isDraining) return
      await this.admin.changeVoter(client, random.pick(nodeIds))
    }
  }

  /** Reads all partitions from start to end, after all other clients have finished. */
  async readAll(endOf: (topicId: string, partition: number) => number): Promise<void> {
    const client = this.#client('final')
    if (this.#transactions !== null) await this.#transactions.fetchOffsets()
    await client.refresh([...this.#writtenTopics, ...(this.#transactions ? [copiesTopic] : [])])
    const reader = new Reader(client, { maxWaitMs: 0, maxBytes: 1_000_000, fromFollowers: false })
    const addresses = [...client.topics.values()].flatMap(topic => topic.partitions)
    const positions = [...client.topics.values()].flatMap(topic =>
      topic.partitions.map(({ topicId, partition }) => ({
        topic: topic.name,
        topicId,
        partition,
        offset: 0,
        lastEpoch: -1,
      })),
    )
    reader.seek(positions)
    while (positions.some(one => one.offset < endOf(one.topicId, one.partition))) {
      await reader.poll()
      await client.sleep(5)
    }
    for (const { topicId, partition } of addresses) {
      const name = `${topicId}/${partition}`
      this.#shared.history.finallyRead.add(name)
      this.#shared.history.finalStreams.set(name, reader.stream)
    }
  }

  newClient(name: string): KafkaClient {
    return this.#client(name)
  }

  newWitness(topic?: string): Witness {
    return new Witness(this.#client('witness', streams.witness), topic)
  }

  #client(name: string, stream = this.#nextStream++): KafkaClient {
    return new KafkaClient(this.#shared, name, this.#random.fork(stream))
  }

  #nextStream = 1

  /** Runs a client that must complete this operation at least once (W1). */
  #start(name: string, operation: Operation, task: Promise<void>): void {
    this.#shared.progress.expect(operation, name)
    this.#spawn(name, task)
  }

  #spawn(name: string, task: Promise<void>): void {
    this.#running.add(name)
    task.then(
      () => {
        this.#running.delete(name)
      },
      (error: unknown) => this.#shared.fail(error),
    )
  }
}
