import type { ClusterEvent, NodeId } from '@trimaran/common'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import { emptyImage, effectiveTopicConfig, type Image } from '@trimaran/metadata'
import { GroupChecker, type GroupWatch } from '../checkers/groups/group-checker.ts'
import type { HealthyFollowers } from '../checkers/healthy-followers.ts'
import { Histories } from '../checkers/histories.ts'
import { checkIsrCompleteness, ReplicationQuorum } from '../checkers/isr-completeness.ts'
import { JournalChecker } from '../checkers/journal.ts'
import { LastCopies } from '../checkers/last-copies.ts'
import { LeaderAcks } from '../checkers/leader-acks.ts'
import { LeaderLeases } from '../checkers/leader-leases.ts'
import { MetadataChecker } from '../checkers/metadata.ts'
import { OneDiskLoss } from '../checkers/one-disk-loss.ts'
import { QuorumProperties } from '../checkers/quorum.ts'
import { ReplicatedLogs } from '../checkers/replicated-logs.ts'
import { checkStoredSequences } from '../checkers/stored-sequences.ts'
import { TierChecker } from '../checkers/tiering/tier-checker.ts'
import { ClientResponseChecker } from '../checkers/client-responses.ts'
import {
  TransactionChecker,
  type TransactionWatch,
} from '../checkers/transactions/transaction-checker.ts'
import { AvailabilityChecker } from './availability.ts'
import { parseRecordNumber } from './clients/values.ts'
import { cleanedSuffix } from './disk.ts'
import { HealthChecker } from './health-checker.ts'
import { LogDirChecker } from './log-dirs/log-dir-checker.ts'
import type { SimNetwork } from './network.ts'
import type { SimNode } from './node-host.ts'
import { SimNodeView } from './node-view.ts'
import { createHealthyFollowers } from './rejoins.ts'
import type { Swarm } from './swarm.ts'
import type { SimObjectStore } from './tiering/object-store.ts'
import type { World } from './world.ts'

/** Runs all checkers over one simulated cluster. It draws no random numbers and changes nothing. */
export class Oracle {
  readonly quorum: QuorumProperties
  readonly histories = new Histories()
  readonly journal = new JournalChecker()
  readonly lastCopies = new LastCopies(
    () => this.#nodes.flatMap(({ disks }) => disks.all),
    () => this.tier?.chunks() ?? [],
  )
  readonly metadata: MetadataChecker
  readonly logs: ReplicatedLogs
  readonly health: HealthChecker
  readonly availability: AvailabilityChecker
  readonly clients: ClientResponseChecker
  /** This is null in a cluster without transactions. */
  readonly transactions: TransactionChecker | null
  /** This is null in a cluster without consumer, share and streams groups. */
  readonly groups: GroupChecker | null
  /** This is null if every node has one log directory. */
  readonly logDirs: LogDirChecker | null
  /** This is null in a cluster without tiered storage. */
  readonly tier: TierChecker | null = null
  /** This is null if the seed configures replication. */
  readonly oneDiskLoss: OneDiskLoss | null
  readonly #leaderAcks = new LeaderAcks({
    lossCount: (nodeId, { name }) => {
      const disks = this.#nodes[nodeId - 1]?.disks
      return (disks?.lossCount ?? 0) + (disks?.harmCounts.get(name.toLowerCase()) ?? 0)
    },
    isDamaged: (nodeId, { name, mirrors }) =>
      mirrors.get(nodeId)?.isRotten === true ||
      this.#nodes[nodeId - 1]?.disks.replicaFaults.readErrors.has(name.toLowerCase()) === true,
    hasLostFiles: (nodeId, { name }) => {
      const disks = this.#nodes[nodeId - 1]?.disks
      return disks !== undefined && (disks.wasReplaced || disks.harmCounts.has(name.toLowerCase()))
    },
    isDown: nodeId =>
      this.#nodes.some(({ id, isUp, isStopping }) => id === nodeId && (!isUp || isStopping)),
  })
  readonly #replicationQuorum = new ReplicationQuorum()
  readonly #healthyFollowers: HealthyFollowers | null
  readonly #world: World
  readonly #nodes: readonly SimNode[]
  /** The running nodes. */
  readonly #views = new Map<NodeId, SimNodeView>()
  /** The broker properties, which provide the topic defaults. */
  readonly #properties: ReadonlyMap<string, string>
  readonly #compacts: boolean
  /** The cleanup.policy of each topic, by its id. */
  readonly #policies = new Map<string, string>()
  readonly compactions = { segmentsReplaced: 0, policyChanged: 0, offsetsLoaded: 0 }
  pendingOffsetsLoaded = 0
  #isBeyondBudget = false
  #isReplaced = false

  constructor(options: {
    readonly world: World
    readonly nodes: readonly SimNode[]
    readonly network: SimNetwork
    readonly swarm: Swarm
    readonly transactions: Omit<TransactionWatch, 'newProducerId'> | null
    readonly groups: GroupWatch | null
    readonly tier: { readonly store: SimObjectStore; mark(name: string): void } | undefined
  }) {
    const { world, nodes, swarm } = options
    const { fetchTimeoutMs, properties } = swarm
    const compacts = swarm.compaction !== null
    this.#properties = properties
    this.#compacts = compacts
    const minIsr = (image: Image, topicName: string): number =>
      effectiveTopicConfig(image, properties, topicName).minInsyncReplicas
    this.logs = new ReplicatedLogs(parseRecordNumber, compacts, minIsr)
    const leases = new LeaderLeases(properties, () => world.nowMs)
    this.clients = new ClientResponseChecker(this.logs, leases, () => ({
      image: this.#isReplaced ? emptyImage : this.metadata.latest,
      nodes: this.#views,
    }))
    this.health = new HealthChecker(nodes, this)
    this.logDirs = swarm.logDirs ? new LogDirChecker(nodes, this, swarm) : null
    this.availability = new AvailabilityChecker(nodes, this, properties)
    this.logs.onStored = (mirror, batch) => this.#leaderAcks.stored(mirror, batch)
    this.clients.onLeaderAck = (log, batch) => {
      this.health.acknowledged(log, batch)
      if (this.#leaderAcks.acknowledged(log, batch)) this.logs.changed.add(log)
    }
    this.transactions =
      options.transactions &&
      new TransactionChecker(this.logs, {
        ...options.transactions,
        newProducerId: producerId => this.clients.producerId(producerId),
      })
    this.groups = options.groups && new GroupChecker(this.logs, options.groups)
    this.logs.watches.push(...[this.transactions, this.groups].filter(watch => watch !== null))
    const chosenTopics = swarm.topics.filter(topic => topic.replicationFactor !== -1)
    this.oneDiskLoss = swarm.defaultReplication
      ? new OneDiskLoss(chosenTopics.map(({ name }) => name))
      : null
    this.logs.onCommit = (replica, inSyncCount) => this.oneDiskLoss?.onCommit(replica, inSyncCount)
    this.#world = world
    this.#nodes = nodes
    this.#healthyFollowers = createHealthyFollowers(swarm, nodes, options.network)
    this.quorum = new QuorumProperties({ fetchTimeoutMs, nowMs: () => world.nowMs })
    this.metadata = new MetadataChecker(emptyImage, (image, topic) => minIsr(image, topic.name))
    if (options.tier === undefined) return
    const { store, mark } = options.tier
    const tier = new TierChecker({
      objects: store.bucket.objects,
      logs: this.logs,
      properties,
      nowMs: () => world.nowMs,
      wallPeakMs: () => Math.max(...nodes.map(node => node.wallPeakMs)),
      mark,
    })
    this.tier = tier
    this.journal.onCommitted = records => tier.committed(records)
    store.watches.push(tier)
  }

  /** Distinct states that leaders have been in. */
  get states(): ReadonlySet<string> {
    return this.#replicationQuorum.states
  }

  get counts(): Readonly<Record<string, number>> {
    return {
      quorumElections: this.quorum.elections,
      voterChanges: this.quorum.voterChanges,
      metadataEntries: this.quorum.committed,
      ...this.metadata.counts,
      ...this.journal.counts,
      ...this.health.counts,
      ...this.#leaderAcks.counts,
      ...this.tier?.counts,
      truncations: this.logs.truncations,
    }
  }

  get coveragePoints(): Readonly<Record<string, number>> {
    const { electionsFromElr, electionsFromLastKnownElr, reassignmentsDone } = this.metadata.counts
    return {
      'elected: from the ELR': electionsFromElr,
      'elected: from the last known ELR': electionsFromLastKnownElr,
      'reassignment: done': reassignmentsDone,
      'retention: batches deleted': this.logs.starts.retained,
      'offsets: pending at failover': this.pendingOffsetsLoaded,
      'acks=1: acknowledged before the commit': this.#leaderAcks.counts.uncommittedAcks,
      ...this.metadata.incompleteMarks,
      ...this.compactionMarks,
      ...Object.fromEntries([...this.#replicationQuorum.marks].map(state => [state, 1])),
    }
  }

  get views(): ReadonlyMap<NodeId, SimNodeView> {
    return this.#views
  }

  started(node: SimNode): void {
    if (node.node === null) return
    this.clients.started(node.id)
    this.logDirs?.started(node)
    if (!this.quorum.isOutside(node.id)) this.#views.set(node.id, new SimNodeView(node))
    this.quorum.started(node.id, node.node.raft)
    this.journal.started(node.id, node.node.raft)
  }

  /**
   * Checks a journal event. A node that has not joined yet may be in a second quorum, where the
   * same offsets identify different events.
   */
  onEvent(nodeId: NodeId, event: ClusterEvent): void {
    if (this.#isBeyondBudget) return
    this.groups?.rebalances.onEvent(event)
    if (!this.quorum.isOutside(nodeId)) this.journal.onEvent(event)
    else if (metadataOffsetOf(event.id) === null)
      this.journal.onEvent(
        metadataOffsetOf(event.cause ?? '') === null ? event : { ...event, cause: null },
      )
  }

  /** Records that a new leader skips offsets that its files have lost. */
  skips({ topic, partition, logEndOffset, formerEndOffset }: Record<string, unknown>): void {
    const topicId = this.metadata.latest.topicsByName.get(String(topic))?.id ?? ''
    const log = this.logs.log(topicId, Number(partition))
    log?.skipped.set(Number(formerEndOffset), Number(logEndOffset))
  }

  stopped(node: SimNode): void {
    this.#views.delete(node.id)
    this.clients.leases.endWaiver(node.id)
    this.quorum.stopped(node.id)
  }

  /** Called when a stopped node's quorum store is wiped. */
  emptied(nodeId: NodeId): void {
    this.quorum.wiped(nodeId)
    this.histories.emptied(nodeId)
  }

  storeReplaced({ id, disks }: SimNode): void {
    const isInQuorum = !this.quorum.isOutside(id)
    this.emptied(id)
    const state = disks.quorum.durable.load()
    if (isInQuorum && (state.entries.length > 0 || state.snapshot !== null))
      this.quorum.join(id, state, null)
  }

  get isBeyondBudget(): boolean {
    return this.#isBeyondBudget
  }

  /** Called before an over-budget fault. From then on only R18 is checked after each event. */
  leaveBudget(): void {
    this.#isBeyondBudget = true
    this.#views.clear()
    this.tier?.leaveBudget()
    this.quorum.end(this.#nodes.map(({ id }) => id))
  }

  /** Called before the nodes form a new cluster, to which no check of the old one applies. */
  replaceCluster(): void {
    this.leaveBudget()
    this.#isReplaced = true
  }

  checkLastCopies(invariantId?: string): void {
    const { topicsById } = this.metadata.latest
    const logs = [...this.logs.logs.values()].filter(log => topicsById.has(log.topicId))
    this.lastCopies.check(logs, invariantId)
  }

  /**
   * Checks R18, and enables the other checks for a wiped node once it has joined the original
   * quorum.
   */
  #lookAtHistory(node: SimNode): void {
    const { id } = node
    const raft = node.node?.raft
    if (raft === undefined || raft.history === null || raft.core.state.highWatermark === 0) return
    if (this.histories.committed(id, raft.history)) node.isForeign = this.histories.isForeign(id)
    if (!this.quorum.isOutside(id) || node.isForeign || this.#isBeyondBudget) return
    this.quorum.join(id, node.disks.quorum.durable.load(), raft)
    if (!this.quorum.isOutside(id)) this.#views.set(id, new SimNodeView(node))
  }

  readonly #isPaused = (id: NodeId): boolean =>
    (this.#nodes[id - 1]?.owner.pausedUntilUs ?? 0) >= this.#world.nowUs

  /** Checks the cluster after an event on this node. 0 means an event outside the nodes. */
  afterEvent(nodeId: NodeId): void {
    const simNode = this.#nodes[nodeId - 1]
    if (simNode !== undefined && !this.#isReplaced) this.#lookAtHistory(simNode)
    const view = this.#views.get(nodeId)
    this.#healthyFollowers?.afterEvent(view, this.#world.nowMs)
    if (view === undefined) return
    this.quorum.afterEvent(nodeId, this.#isPaused)
    this.journal.look(nodeId, view.image.endOffset)
    const isNews = this.metadata.look(view)
    if (isNews && this.#compacts) this.#notePolicies()
    if (isNews) this.transactions?.onImage(this.metadata.latest)
    if (isNews) this.groups?.onImage(this.metadata.latest)
    if (isNews) this.oneDiskLoss?.onImage(this.metadata.latest)
    this.tier?.look(view)
    this.logs.look(view)
    this.transactions?.stableOffsets.look(view)
    const image = this.metadata.latest
    if (isNews) {
      for (const topic of image.topicsById.values()) {
        for (const { partition } of topic.partitions) {
          const log = this.logs.log(topic.id, partition)
          if (log !== undefined) this.logs.changed.add(log)
        }
      }
      for (const node of this.#nodes) {
        const epoch = image.brokers.get(node.id)?.epoch
        if (epoch !== undefined && epoch === this.#views.get(node.id)?.brokerEpoch) {
          node.diedUncleanly = false
        }
      }
    }
    this.health.checkProgress(image, this.#world.nowMs)
    this.availability.check(this.#world.nowMs)
    if (this.logs.changed.size > 0) this.#checkCompleteness()
    if (simNode !== undefined) this.logDirs?.look(simNode, view)
    this.#replicationQuorum.look(view, image, isNews)
    if (!isNews) return
    for (const other of this.#views.values()) this.#replicationQuorum.look(other, image, true)
  }

  #checkCompleteness(): void {
    const { logs, metadata, views: nodes } = this
    checkIsrCompleteness({ image: metadata.latest, logs, nodes, leaderAcks: this.#leaderAcks })
  }

  #notePolicies(): void {
    const image = this.metadata.latest
    for (const { id, name } of image.topicsById.values()) {
      const { cleanupPolicy } = effectiveTopicConfig(image, this.#properties, name)
      if (cleanupPolicy.includes('compact')) this.logs.compacted(id)
      const policy = cleanupPolicy.join()
      const former = this.#policies.get(id) ?? policy
      this.#policies.set(id, policy)
      if (former !== policy && this.#isBeingCompacted(name)) this.compactions.policyChanged++
    }
  }

  #isBeingCompacted(topicName: string): boolean {
    return this.#nodes.some(({ disks }) =>
      disks.folders
        .filter(path => path.includes(`/${topicName}-`))
        .some(path =>
          disks
            .diskAt(path)
            .list(path)
            .some(file => file.endsWith(cleanedSuffix)),
        ),
    )
  }

  /** Called when a coordinator has loaded a `__consumer_offsets` partition. */
  offsetsLoaded(nodeId: NodeId, partition: number): void {
    for (const log of this.logs.logs.values()) {
      const isMeant = log.name === `__consumer_offsets-${partition}`
      if (isMeant && log.mirrors.get(nodeId)?.hasGaps === true) this.compactions.offsetsLoaded++
      if (isMeant && log.spans.open.size > 0) this.pendingOffsetsLoaded++
    }
  }

  /**
   * A coordinator has loaded its partition of `__transaction_state`, and has not acted on it yet.
   */
  transactionsLoaded(nodeId: NodeId, partition: number): void {
    const view = this.#views.get(nodeId)
    if (view === undefined) return
    this.transactions?.loaded(nodeId, partition, id => view.transaction(id))
  }

  /** Called when compaction replaces segments in one of the node's logs. */
  compacted(nodeId: NodeId, directory: string): void {
    this.compactions.segmentsReplaced++
    const view = this.#views.get(nodeId)
    if (view !== undefined) this.logs.cleaned(view, directory)
  }

  get compactionMarks(): Readonly<Record<string, number>> {
    const { segmentsReplaced, policyChanged, offsetsLoaded } = this.compactions
    const { gaps, logs } = this.logs
    let expired = 0
    let markers = 0
    for (const { compaction } of logs.values()) {
      expired += compaction?.expiredCount ?? 0
      markers += compaction?.expiredMarkerCount ?? 0
    }
    return {
      'compaction: segments replaced': segmentsReplaced,
      'compaction: tombstones expired': expired,
      'compaction: marker removed': markers,
      'compaction: policy changed meanwhile': policyChanged,
      'compaction: offsets loaded from what is left': offsetsLoaded,
      'compaction: gaps in a log that is opened': gaps.opened,
      'compaction: gaps copied by a follower': gaps.copied,
      'compaction: gaps copied under another policy': gaps.copiedWithoutCompaction,
    }
  }

  atEnd(): void {
    this.#checkCompleteness()
    this.oneDiskLoss?.end()
    checkStoredSequences(this.logs)
    this.health.atEnd()
    this.checkLastCopies()
    this.transactions?.atEnd()
    this.groups?.deliveries.atEnd()
  }
}
