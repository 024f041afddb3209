import {
  noLeader,
  type Offset,
  type TopicId,
  runToCompletion,
  type Steps,
  SerialJob,
} from '@trimaran/common'
import type { PartitionLog } from '@trimaran/log'
import {
  type ElectionBlocker,
  type Image,
  type LocalChanges,
  type LocalPartition,
  partitionOf,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { BulkReadScheduler } from './throttling/bulk-read-scheduler.ts'
import type { CheckCopyRequest, CheckCopyResponse } from './channels.ts'
import { ConsumerReads } from './consumer/consumer-reads.ts'
import { HealthMachine } from './repair.lazy.ts'
import { missingPrefixWarnings } from './repair/deleted-prefixes.ts'
import { LeaderlessReplicas } from './repair/leaderless-replicas.ts'
import { MissingRecords } from './repair/missing-records.ts'
import { checkRecoveredEpoch } from './repair/recovered-epoch.ts'
import { Flusher } from './flusher.ts'
import { FollowerSide } from './follower/follower-side.ts'
import { UnverifiedLogs } from './follower/unverified-logs.ts'
import { ImminentFetches } from './imminent-fetches.ts'
import { createServices, type ManagerServices, startTieringIfUsed } from './create-services.ts'
import { connectLogDirs } from './jbod.lazy.ts'
import { RecordDeletions } from './leader/delete-records.ts'
import { LastCopies, type LastCopyCounts } from './leader/last-copies.ts'
import { LeaderSide } from './leader/leader-side.ts'
import { Markers } from './leader/markers.ts'
import { Produces } from './leader/produce.ts'
import { ReplicaFetches } from './leader/replica-fetch.ts'
import { LogDirRequests } from './disks/log-dir-requests.ts'
import { PartitionTable } from './partition-table.ts'
import { Partition } from './partition.ts'
import { configureThrottles, reconfigureReplicas } from './reconfigure.ts'
import { removalAction, removeLog } from './removal.ts'
import { type StrayStatus, strayStatuses } from './disks/strays.ts'
import type { Tiering } from './tier/tiering.ts'
import type {
  DeleteRecordsResult,
  HostedPartition,
  IncompleteReplica,
  LeadershipListener,
  ReplicaManagerOptions,
  ReplicationStatus,
} from './types.ts'
import { DeletedTopics } from './maintenance/deleted-topics.ts'
import { Housekeeping } from './maintenance/housekeeping.ts'
import { compactNow, expireNow } from './maintenance/on-demand.ts'
import {
  findAllReplicas,
  findOneReplica,
  findReplicaChanges,
  type ReplicaDelta,
} from './replica-changes.ts'

/**
 * This many replicas change together with the metadata, at about 20 µs each. A client that learns
 * of a new leader would otherwise arrive too early, and back off.
 */
const immediateReplicasMax = 250
/**
 * The metadata may show this broker's registration before the registration response delivers its
 * epoch. This is the interval for comparing the two epochs again.
 */
const registrationCheckMs = 20

/**
 * Manages this broker's replicas. It applies the assignments and leaderships in the metadata, and
 * wires the replication components together. Requests go directly to the components in the public
 * fields.
 *
 * The broker neither leads nor follows until the metadata has its current incarnation. The log may
 * have been longer before a restart, so a leadership from then must not continue in the same epoch.
 */
export class ReplicaManager {
  readonly produces: Produces
  readonly markers: Markers
  readonly reads: ConsumerReads
  readonly replicaFetches: ReplicaFetches
  readonly recordDeletions: RecordDeletions
  readonly lastCopies: LastCopies
  /** Serves DescribeLogDirs and AlterReplicaLogDirs. */
  readonly logDirs: () => LogDirRequests
  readonly #options: ReplicaManagerOptions
  readonly #context: ManagerServices
  readonly #table = new PartitionTable()
  readonly #leaderSide: LeaderSide
  readonly #followerSide: FollowerSide
  readonly #housekeeping: Housekeeping
  readonly #deletedTopics: DeletedTopics
  readonly #leaderless: LeaderlessReplicas
  readonly #missing: MissingRecords
  readonly #listeners = new Set<LeadershipListener>()
  readonly #changes: SerialJob
  /** Null until the first fault. */
  #health: HealthMachine | null = null
  #healthListener: (() => void) | null = null
  #isStarted = false
  #isStopped = false
  #cancelRegistrationCheck: (() => void) | null = null

  constructor(options: ReplicaManagerOptions) {
    this.#options = options
    const { clock, logs } = options
    const context = createServices(options, {
      table: this.#table,
      imminentFetches: new ImminentFetches(leader =>
        this.#leaderSide.sessions.respondIfReady(leader),
      ),
      takeOffline: (partition, error) => {
        // A write can fail after its replica was removed or replaced.
        if (this.#table.get(partition.topicId, partition.partition) === partition)
          this.#healthMachine().onWriteError(partition, error)
      },
      onTruncationError: (...fault) => this.#healthMachine().onTruncationError(...fault),
    })
    this.#context = context
    const flusher = new Flusher({
      onWrittenOrSynced: (partition, wasAwaited) => {
        if (partition.leading) this.#leaderSide.onWrittenOrSynced(partition)
        else this.#followerSide.onWrittenOrSynced(partition, wasAwaited)
      },
      onFailure: context.takeOffline,
    })
    this.reads = new ConsumerReads(context)
    this.#leaderSide = new LeaderSide(context, this.reads.purgatory, flusher)
    this.#followerSide = new FollowerSide(context, this.reads.purgatory, flusher, {
      peers: options.peers,
      isrRemovals: this.#leaderSide.isrRemovals,
    })
    this.produces = new Produces(context, this.#leaderSide)
    this.markers = new Markers(context, this.produces)
    this.replicaFetches = new ReplicaFetches(context, this.#leaderSide)
    this.recordDeletions = new RecordDeletions(context, this.#leaderSide)
    this.#housekeeping = new Housekeeping({ context, logs, leaderSide: this.#leaderSide, flusher })
    this.#changes = new SerialJob(clock, {
      name: 'replica changes',
      isUrgent: true,
      untimedSteps: immediateReplicasMax,
      sliceStepsMax: options.replicasPerTurn ?? Infinity,
      onSliceEnd: () => void this.#followerSide.send(),
    })
    this.lastCopies = new LastCopies(context, this.#leaderSide.acks)
    this.#deletedTopics = new DeletedTopics(context, logs)
    this.#missing = new MissingRecords(context, logs)
    this.#leaderless = new LeaderlessReplicas(context, logs)
    logs.onCorruption((topicId, index, error) => {
      const partition = this.#table.get(topicId, index)
      if (partition && !this.#isStopped) this.#healthMachine().onReadError(partition, error)
    })
    this.logDirs = () => new LogDirRequests(context, logs, () => this.incompleteReplicas())
    if (context.jbod === null) return
    connectLogDirs(context, context.jbod, {
      flusher,
      refetch: partition => this.#followerSide.refetch(partition),
      resumeServing: (topicId, partition) => this.#reapplyPartition(topicId, partition),
      stopServing: partition => this.#healthMachine().updateClosedState(partition),
    })
  }

  #healthMachine(): HealthMachine {
    return (this.#health ??= new HealthMachine(this.#context, {
      logs: this.#options.logs,
      peers: this.#options.peers,
      isrRemovals: this.#leaderSide.isrRemovals,
      unhost: ({ topicId, partition }) => this.#unhost(topicId, partition),
      stopFetching: partition => this.#followerSide.unfollow(partition),
      reapply: ({ topicId, partition }) => this.#reapplyPartition(topicId, partition),
      onHealthChange: partition => this.#onHealthChange(partition),
      onSalvaged: ({ topicId, partition }) => this.tiering?.onSalvaged(topicId, partition),
    }))
  }

  #onHealthChange(partition: Partition): void {
    const { storageErrors, clock, timers } = this.#context
    if (partition.failure) this.#dropRole(partition, storageErrors.codeForOffline(partition))
    this.#leaderless.onMetadata(partition.topicId, partition.image)
    this.#healthListener?.()
    // Deferred, because a read or a fetch response is being processed.
    timers.scheduleAt(clock.monotonicMs(), () => {
      this.#options.onDamagedReplicasChange?.()
      this.#leaderSide.wakeReaders(partition)
      this.#followerSide.refetch(partition)
    })
  }

  // Metadata

  onMetadata(delta: ReplicaDelta, image: Image): void {
    if (this.#isStopped) return
    this.#table.image = image
    if (!this.#isStarted) return this.#startWhenRegistered()
    this.#startTieringIfUsed()
    this.tiering?.onRemoteLogsChange(delta.changedRemoteLogs)
    this.#changes.run(this.#applyDelta(delta))
  }

  /** A snapshot without enough lineage does not show whether it continues the local metadata. */
  onRemoteSnapshot(): void {
    const marker = this.#options.unverifiedMarker
    if (!this.#isStarted && marker?.cause === null) marker.set('snapshot')
  }

  #startTieringIfUsed(): void {
    startTieringIfUsed(this.#context, this.#options, {
      reviewLeader: partition => this.#leaderSide.applyDecisions(partition),
      wakeReaders: partition => this.#leaderSide.wakeReaders(partition),
      refetch: partition => this.#followerSide.refetch(partition),
      reapply: each => this.#reapplyPartition(each.topicId, each.partition),
    })
  }

  *#applyDelta(delta: ReplicaDelta): Generator<void> {
    const changes = yield* findReplicaChanges(delta, this.#context.brokerId)
    yield* this.#apply(changes, delta.changedConfigs, delta.changedBrokers.size > 0)
  }

  #startWhenRegistered(): void {
    const { brokerId, clock, brokerEpoch } = this.#context
    const { image } = this.#table
    this.#cancelRegistrationCheck?.()
    this.#cancelRegistrationCheck = null
    const registered = image.brokers.get(brokerId)?.epoch
    if (registered === undefined) return
    if (registered !== brokerEpoch()) {
      this.#cancelRegistrationCheck = clock.wakeAt(clock.monotonicMs() + registrationCheckMs, () =>
        this.#startWhenRegistered(),
      )
      return
    }
    this.#isStarted = true
    this.#startTieringIfUsed()
    this.#changes.run(this.#start(image))
  }

  *#start(image: Image): Generator<void> {
    const changes = yield* findAllReplicas(image, this.#context.brokerId)
    // Apply topic deletions first, so that only logs unknown to the metadata are quarantined.
    for (const { topicId, partitions } of changes.deletions) {
      for (const partition of partitions) yield this.#delete(topicId, partition)
    }
    const isAssigned = (topicId: TopicId, partition: number): boolean =>
      partitionOf(image, topicId, partition)?.replicas.includes(this.#context.brokerId) === true
    const { logs, unverifiedMarker } = this.#options
    this.#missing.forgetUnassigned(isAssigned)
    const stored = this.#context.jbod?.placements() ?? [...logs.logs(), ...logs.corruptLogs()]
    for (const { topicId, partition } of stored) {
      if (!isAssigned(topicId, partition)) yield this.#delete(topicId, partition)
    }
    if (unverifiedMarker?.cause)
      this.#context.unverifiedLogs = new UnverifiedLogs(logs, unverifiedMarker)
    this.#housekeeping.start()
    configureThrottles(this.#context)
    yield* this.#apply(changes, new Set(), false)
    this.#leaderless.onStarted()
    // Any earlier, a start that fails would leave a marker that seems to cover the process before.
    this.#context.syncMarker?.create()
  }

  /** Each step changes one replica. Deltas are applied in order, one at a time. */
  *#apply(
    changes: LocalChanges,
    changedConfigs: ReadonlySet<string>,
    areBrokersChanged: boolean,
  ): Generator<void> {
    // Delete first, because the delta may also create a topic with the same directory names.
    for (const { topicId, partition } of changes.deletes) yield this.#delete(topicId, partition)
    for (const { topicId, partitions } of changes.deletions) {
      for (const partition of partitions) yield this.#delete(topicId, partition)
      this.#deletedTopics.acknowledge(topicId)
    }
    for (const local of changes.leaders) yield this.#lead(local)
    for (const local of changes.followers) yield this.#follow(local)
    if (changedConfigs.size > 0) {
      yield* reconfigureReplicas(
        this.#context,
        this.#leaderSide,
        this.#followerSide,
        changedConfigs,
      )
      this.#housekeeping.reconfigure()
      configureThrottles(this.#context)
    }
    if (!areBrokersChanged) return
    this.#leaderSide.onBrokersChange()
    this.#health?.onBrokersChange()
  }

  #lead(local: LocalPartition): void {
    const { topicName, image } = local
    const partition = this.#host(local)
    this.#leaderless.onMetadata(local.topicId, image)
    if (!partition) return
    const isNewEpoch = partition.leading?.leaderEpoch !== image.leaderEpoch
    const tiering = isNewEpoch && this.tiering?.appliesTo(partition) === true ? this.tiering : null
    if (tiering !== null && !partition.failure) {
      this.#dropRole(partition)
      if (!tiering.prepareLeader(partition, image)) return
    }
    const hasLostRecords = this.#missing.beforeRole(partition, image)
    const hasNewMarkers = tiering?.bootstrap.completeTieredTransactions(partition) === true
    if (partition.failure) {
      partition.image = image
      this.#health?.act(partition)
      return
    }
    this.#context.unverifiedLogs?.onLeading(partition, image)
    if (!isNewEpoch) {
      this.#leaderSide.onMetadata(partition, image)
      this.#health?.act(partition)
      return
    }
    this.#dropRole(partition)
    this.#leaderSide.lead(partition, image)
    if (hasLostRecords || hasNewMarkers)
      this.#leaderSide.onAppend(partition, this.#context.clock.monotonicMs())
    this.#health?.act(partition)
    this.#context.partitionLogger.log('partition leader', partition, () => ({
      leaderEpoch: image.leaderEpoch,
      partitionEpoch: image.partitionEpoch,
      logEndOffset: partition.logEndOffset,
      highWatermark: partition.highWatermark,
      isr: image.isr,
    }))
    this.#leaderSide.deletedPrefixes.whenServing(partition, () => {
      for (const listener of this.#listeners)
        listener.onElected(topicName, image.partition, image.leaderEpoch)
    })
  }

  #follow(local: LocalPartition): void {
    const { image } = local
    const partition = this.#host(local)
    this.#leaderless.onMetadata(local.topicId, image)
    if (!partition) return
    const before = partition.following
    const { partitionEpoch } = partition.image
    this.#resign(partition, errorCodes.NOT_LEADER_OR_FOLLOWER)
    partition.image = image
    this.#missing.beforeRole(partition, image)
    if (this.#health?.act(partition) === false) return
    const isSame = before?.leader === image.leader && before.leaderEpoch === image.leaderEpoch
    if (isSame) {
      // Fetch again: only a fetch sent after leaving the ISR lets this replica rejoin it.
      const isOutOfSync = !image.isr.includes(this.#context.brokerId)
      if (isOutOfSync && image.partitionEpoch > partitionEpoch)
        this.#followerSide.refetch(partition)
      return
    }
    this.#followerSide.unfollow(partition)
    if (image.leader !== noLeader) this.#followerSide.follow(partition)
    // Wake the delayed fetches of consumers and followers that have another leader epoch.
    this.reads.purgatory.wake(partition)
    this.#leaderSide.sessions.wake(partition.followerPositions)
  }

  /** Finds or creates the replica. Returns null if its log is corrupt or offline. */
  #host(local: LocalPartition): Partition | null {
    const { topicId, topicName, image } = local
    const { logs } = this.#options
    const index = image.partition
    if (!this.#table.get(topicId, index)) checkRecoveredEpoch(logs, topicId, image)
    const isClosed =
      this.#context.jbod?.isOffline(topicId, index) === true ||
      logs.corruptLog(topicId, index) !== undefined
    if ((isClosed ? this.#healthMachine() : this.#health)?.prepare(local) === false) return null
    const existing = this.#table.get(topicId, index)
    if (existing) return existing
    const config = this.#context.config.topic(this.#table.image, topicName)
    const log: PartitionLog =
      logs.log(topicId, index) ??
      logs.create({ topicId, topicName, partition: index, config: config.log })
    log.config = config.log
    const partition = new Partition({
      awaitingCheckpoint: this.#table.awaitingCheckpoint,
      log,
      image,
      config,
      highWatermark: logs.highWatermark(topicName, index, topicId) ?? 0,
    })
    this.#table.add(partition)
    this.tiering?.onHosted(partition)
    this.#leaderSide.sessions.onHosted(partition)
    this.#missing.onHosted(partition)
    return partition
  }

  #reapplyPartition(topicId: TopicId, index: number): void {
    const changes = findOneReplica(this.#table.image, this.#context.brokerId, topicId, index)
    // Queued behind the deltas that led to the current metadata.
    if (changes !== null) this.#changes.run(this.#apply(changes, new Set(), false))
  }

  #unhost(topicId: TopicId, index: number): void {
    const partition = this.#table.get(topicId, index)
    if (!partition) return
    this.#dropRole(partition)
    this.#table.remove(partition)
    this.#health?.onUnhosted(partition)
    if (partition.health.kind !== 'healthy') this.#options.onDamagedReplicasChange?.()
    this.#leaderSide.sessions.onUnhosted(partition)
    this.reads.purgatory.onUnhosted(partition)
  }

  #delete(topicId: TopicId, index: number): void {
    const { brokerId, jbod } = this.#context
    const context = { image: this.#table.image, brokerId, jbod }
    const replica = this.#table.get(topicId, index)
    const action = removalAction(context, topicId, replica)
    this.#leaderless.forget(topicId, index)
    this.#health?.onUnassigned({ topicId, partition: index })
    this.#unhost(topicId, index)
    const remove = (finalAction: typeof action): void => {
      removeLog(this.#options.logs, topicId, index, finalAction)
      jbod?.forget(topicId, index, finalAction)
    }
    if (action === 'delete' && replica && this.tiering) this.tiering.removeReplica(replica, remove)
    else remove(action)
  }

  /** Delayed produces fail even if this broker leads again, because their outcome is unknown. */
  #dropRole(partition: Partition, errorCode: number = errorCodes.NOT_LEADER_OR_FOLLOWER): void {
    this.#followerSide.unfollow(partition)
    this.#resign(partition, errorCode)
  }

  #resign(partition: Partition, errorCode: number): void {
    if (!partition.leading) return
    this.#leaderSide.resign(partition, errorCode)
    for (const listener of this.#listeners) {
      listener.onResigned(partition.topicName, partition.partition)
    }
  }

  // Queries and commands for the rest of the broker

  partition(topicId: TopicId, partition: number): HostedPartition | undefined {
    return this.#table.get(topicId, partition)
  }

  /** Stops a hosted log's compaction, also a pass in progress, until the result is called. */
  holdCompaction(topicId: TopicId, partition: number): (() => void) | undefined {
    return this.#context.table.get(topicId, partition)?.log.holdCompaction('all')
  }

  get bulkReads(): BulkReadScheduler {
    return this.#context.bulkReads
  }

  get tiering(): Tiering | null {
    return this.#context.tiering
  }

  partitions(): Iterable<HostedPartition> {
    return this.#table
  }

  electionBlocker(topicId: TopicId, partition: number): ElectionBlocker | undefined {
    return this.#leaderless.blockerOf(topicId, partition)
  }

  strays(): StrayStatus[] {
    return strayStatuses(this.#options.logs, this.#table.image)
  }

  /** Warns of replicas that await repair, lack their oldest segments, or have no successor. */
  warnings(): string[] {
    return this.warningsWith(runToCompletion(this.lastCopies.count()))
  }

  warningsWith(lastCopies: LastCopyCounts): string[] {
    const { brokerId, missingPrefixes } = this.#context
    return missingPrefixWarnings(brokerId, missingPrefixes).concat(
      this.#health?.warnings() ?? [],
      this.lastCopies.warnings(lastCopies),
      this.tiering?.warnings(this.#options.logs.strayDirectories()) ?? [],
    )
  }

  incompleteReplicas(): IncompleteReplica[] {
    return this.#missing.all(this.#health?.unhealthyReplicas() ?? [])
  }

  /** The open replicas that would fail over again if they were elected. */
  damagedReplicas(): HostedPartition[] {
    const unhealthy = this.#health?.unhealthyReplicas() ?? []
    return unhealthy.filter(({ health }) => ['corrupt', 'unreadable'].includes(health.kind))
  }

  checkCopy(request: CheckCopyRequest): Promise<CheckCopyResponse> {
    return this.#healthMachine().copyChecks.serve(request)
  }

  /** Applies retention now, as the next periodic check would. */
  applyRetention(): void {
    if (this.#isStarted && !this.#isStopped) this.#housekeeping.runRetention()
  }

  /** Applies retention to single records instead of whole segments, on all replicas. */
  expire(topicId: TopicId, partition: number, timeoutMs: number): Promise<DeleteRecordsResult> {
    return expireNow(this.#context, this, { topicId, partition, timeoutMs })
  }

  /** Compacts the local replica at least up to `upTo`, ignoring the compaction thresholds. */
  async compact(topicId: TopicId, index: number, upTo: Offset): Promise<void> {
    const partition = this.#table.get(topicId, index)
    if (partition) await compactNow(this.#context, partition, upTo)
  }

  /** Sets the function that is called when the health of an open replica changes. */
  onHealthChange(listener: () => void): void {
    this.#healthListener = listener
  }

  /** Returns a function that removes the listener. */
  onLeadership(listener: LeadershipListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  *statusInSteps(): Steps<ReplicationStatus> {
    const { isrChanges, sessions } = this.#leaderSide
    return {
      ...isrChanges.counts,
      parkedProduces: this.produces.delayedCount,
      parkedFetches: this.reads.purgatory.size,
      fetchSessions: sessions.size,
      ...(yield* this.#table.count()),
    }
  }

  get isrChangeCounts() {
    return this.#leaderSide.isrChanges.counts
  }

  /** Completes delayed requests, stops fetching and checkpoints. The logs stay open. */
  shutdown(): Promise<void> {
    if (this.#isStopped) return Promise.resolve()
    this.#isStopped = true
    this.#cancelRegistrationCheck?.()
    this.#changes.stop()
    this.tiering?.stop()
    this.#context.jbod?.moves.stop()
    this.#housekeeping.stop()
    this.#deletedTopics.stop()
    this.#health?.stop()
    this.#leaderless.stop()
    this.#followerSide.stop()
    for (const partition of this.#table) this.#resign(partition, errorCodes.NOT_LEADER_OR_FOLLOWER)
    this.reads.purgatory.stop()
    this.#leaderSide.stop()
    if (this.#isStarted) this.#housekeeping.checkpoint()
    this.#context.timers.stop()
    this.#context.partitionLogger.stop()
    return Promise.resolve()
  }
}
