import { ClusterError, type Offset, partitionKey, type TopicId } from '@trimaran/common'
import { type LogDirectory, type LogDirs, ReadError, systemCodeOf } from '@trimaran/log'
import {
  deletableOffset,
  isMigrating,
  type LocalPartition,
  type PartitionImage,
  partitionOf,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { CopyCheckChannel } from '../channels.ts'
import type { ManagerServices } from '../create-services.ts'
import type { Services } from '../services.ts'
import { roleIn } from '../isr.ts'
import type { Partition } from '../partition.ts'
import {
  aboutReplica,
  replicaOfflineEvent,
  unopenableLogEvent,
} from '../reporting/replica-events.ts'
import type { PartitionName } from '../types.ts'
import { CopyCheckServer } from './copy-check-server.ts'
import { limitPolls } from './copy-survey.ts'
import { decide, type Decision } from './decision-table.ts'
import { reportMissingPrefix, shrinkMissingPrefix } from './deleted-prefixes.ts'
import { FaultTracker, type FaultTrackerContext } from './fault-tracker.ts'
import { healthWarnings } from './health-warnings.ts'
import type { IsrRemovals, RemovalPlan } from './isr-removals.ts'
import { Rebuilds } from './rebuilds.ts'
import type { ClosedHealth } from './replica-health.ts'
import { closedSituation, hasSuccessor, openSituation } from './situations.ts'
import { UnreadableLogs } from './unreadable-logs.ts'

/** Free space, settings and the time since a rebuild change without an event. */
const reviewIntervalMs = 2_000

type Context = FaultTrackerContext &
  Services<'table' | 'emit' | 'jbod' | 'storageErrors' | 'config' | 'bulkReads' | 'rebuildSpace'> &
  Services<'logEvent'> &
  Pick<ManagerServices, 'unverifiedLogs'>

/** What the state machine needs from the replica manager. */
interface ReplicaControls {
  readonly logs: LogDirectory | LogDirs
  readonly peers: CopyCheckChannel
  readonly isrRemovals: IsrRemovals
  readonly unhost: (name: PartitionName) => void
  readonly stopFetching: (partition: Partition) => void
  /** Applies the partition's current metadata again, which calls `prepare` and `act`. */
  readonly reapply: (name: PartitionName) => void
  readonly onHealthChange: (partition: Partition) => void
  readonly onSalvaged: (name: PartitionName) => void
}

/**
 * The replica state machine. Errors from reads, writes and the scrubber become one health state per
 * replica (replica-health.ts). After every change of that state or of the metadata, the decision
 * table chooses an action, which this class carries out. It is created on a broker's first fault.
 */
export class HealthMachine {
  readonly copyChecks: CopyCheckServer
  readonly #context: Context
  readonly #controls: ReplicaControls
  readonly #peers: CopyCheckChannel
  readonly #rebuilds: Rebuilds
  readonly #unreadable: UnreadableLogs
  readonly #trackers = new Map<Partition, FaultTracker>()
  /** The closed replicas whose rebuild is deferred, by partition key. */
  readonly #deferred = new Map<string, PartitionName & { readonly decision: Decision }>()

  constructor(context: Context, controls: ReplicaControls) {
    this.#context = context
    this.#controls = controls
    this.#peers = limitPolls(controls.peers)
    this.#rebuilds = new Rebuilds(context, controls.logs)
    this.#unreadable = new UnreadableLogs({
      clock: context.clock,
      timers: context.timers,
      logs: controls.logs,
      onReadable: name => this.#onReadable(name),
      onConfirmed: controls.reapply,
    })
    this.copyChecks = new CopyCheckServer(context)
  }

  // Faults

  onReadError(partition: Partition, error: ClusterError): void {
    if (error instanceof ReadError) {
      this.#context.storageErrors.onReadError(partition, error)
      if (error.unreadable !== 'records') return
    }
    if (partition.failure) return
    this.#track(partition).onReadError(error)
    this.#review(partition)
  }

  onWriteError(partition: Partition, error: ClusterError): void {
    this.#track(partition).onWriteError(error)
    this.#review(partition)
  }

  /** A follower could not read what it must truncate. The log has reported any I/O error. */
  onTruncationError(partition: Partition, error: ClusterError, losesCommitted: boolean): void {
    const tracker = this.#track(partition)
    if (!(error instanceof ReadError)) tracker.onReadError(error)
    tracker.divergedEpoch = partition.leaderEpoch
    tracker.hasUntruncatedLoss = losesCommitted
    this.#review(partition)
  }

  // Metadata

  /**
   * Carries out the actions that replace a log, before the replica takes its role. Returns false if
   * it has to stay closed.
   */
  prepare(local: LocalPartition): boolean {
    const { topicId, topicName, image } = local
    const name = { topicId, partition: image.partition }
    const { brokerId, emit } = this.#context
    const closed = this.updateClosedState(name)
    const decision = this.#decide(name, image)
    const { action } = decision
    this.#deferred.delete(partitionKey(topicId, image.partition))
    if (closed?.kind !== 'unopenable' || !(closed.log.error instanceof ReadError))
      this.#unreadable.forget(name)
    else if (this.#unreadable.watch(name, { isRebuildDue: action === 'rebuild' })) return false
    if (closed !== null && decision.deferral !== undefined) this.#defer(name, decision)
    if (action === 'rebuild') this.#rebuild(local, closed)
    else if (action === 'salvage') this.#salvage(local)
    else if (closed?.kind === 'unopenable') {
      emit(replicaOfflineEvent(brokerId, { ...name, topicName }, closed.log.error))
      if (action === 'leaveIsr') this.#leaveIsr(name)
    }
    return this.updateClosedState(name) === null
  }

  /** Carries out the other actions, once the replica has its role. Returns true if it may fetch. */
  act(partition: Partition): boolean {
    const tracker = this.#trackers.get(partition)
    if (tracker === undefined) return true
    this.#updateState(partition, tracker)
    const { health, image, topicId } = partition
    if (health.kind === 'healthy') return true
    if (partition.leading && hasSuccessor(this.#context.table.image, topicId, image))
      tracker.considerFailover(image)
    tracker.onDecision(this.#lookUpDecision(partition, image).action)
    const { action, deferral } = this.#decide(partition, image)
    if (health.kind === 'corrupt' || health.kind === 'unreadable') {
      if (deferral !== undefined && deferral !== 'copyCheck') tracker.copies.markStale()
      tracker.copies.update({ isRebuildWaiting: deferral === 'copyCheck' })
    }
    if (action === 'salvage' && health.kind === 'deletedPrefix')
      return this.#dropPrefix(partition, tracker, health.belowOffset)
    if (action === 'serve') return true
    this.#controls.stopFetching(partition)
    if (action === 'rebuild') this.#soon(() => this.#controls.reapply(partition))
    else if (action !== 'stayOffline') this.#leaveIsr(partition)
    return false
  }

  /** Closes a replica whose directory is offline. Returns null if the replica can be open. */
  updateClosedState(name: PartitionName): ClosedHealth | null {
    const { table, jbod } = this.#context
    const { topicId, partition } = name
    let health: ClosedHealth | null = { kind: 'directoryOffline' }
    if (jbod?.isOffline(topicId, partition) === true) this.#controls.unhost(name)
    else {
      const log = this.#controls.logs.corruptLog(topicId, partition)
      health = log === undefined ? null : { kind: 'unopenable', log }
    }
    if (health === null) table.closed.delete(partitionKey(topicId, partition))
    else table.closed.set(partitionKey(topicId, partition), health)
    return health
  }

  /** An ELR member may have restarted and be able to lead. */
  onBrokersChange(): void {
    for (const partition of this.#trackers.keys()) if (partition.leading) this.#review(partition)
  }

  onUnhosted(partition: Partition): void {
    this.#trackers.get(partition)?.stop()
    this.#trackers.delete(partition)
  }

  onUnassigned(name: PartitionName): void {
    this.#context.table.closed.delete(partitionKey(name.topicId, name.partition))
    this.#deferred.delete(partitionKey(name.topicId, name.partition))
    this.#rebuilds.forget(name)
    this.#unreadable.forget(name)
  }

  stop(): void {
    for (const partition of this.#trackers.keys()) this.onUnhosted(partition)
    this.#deferred.clear()
    this.#unreadable.stop()
  }

  // Reports

  unhealthyReplicas(): Partition[] {
    return [...this.#trackers.keys()].filter(({ health }) => health.kind !== 'healthy')
  }

  warnings(): string[] {
    const { topicsByName } = this.#context.table.image
    const replicas = this.unhealthyReplicas().map(each => ({
      name: `${each.topicName}-${each.partition}`,
      health: each.health,
      deferral: this.#decide(each, each.image).deferral,
      isMigrating: isMigrating(topicsByName.get(each.topicName)),
    }))
    const closed = [...this.#deferred].flatMap(([key, { decision }]) => {
      const health = this.#context.table.closed.get(key)
      if (health?.kind !== 'unopenable') return []
      const name = `${health.log.topicName}-${health.log.partition}`
      return { name, health, deferral: decision.deferral }
    })
    return healthWarnings(this.#context.brokerId, [...replicas, ...closed])
  }

  // State

  #track(partition: Partition): FaultTracker {
    const existing = this.#trackers.get(partition)
    if (existing !== undefined) return existing
    const { brokerId, clock, timers } = this.#context
    const channel: CopyCheckChannel = {
      checkCopy: (id, request) =>
        id === brokerId ? this.copyChecks.serve(request) : this.#peers.checkCopy(id, request),
    }
    const tracker = new FaultTracker(this.#context, partition, channel, () =>
      this.#review(partition),
    )
    this.#trackers.set(partition, tracker)
    const reviewLater = (): void =>
      void timers.scheduleAt(clock.monotonicMs() + reviewIntervalMs, () => {
        if (this.#trackers.get(partition) !== tracker) return
        this.#review(partition)
        reviewLater()
      })
    reviewLater()
    return tracker
  }

  #updateState(partition: Partition, tracker: FaultTracker): void {
    const { brokerId, emit } = this.#context
    const before = partition.health.kind
    partition.health = tracker.assess()
    const { kind } = partition.health
    const { error: err } = tracker
    if (err === null) this.onUnhosted(partition)
    if (kind === before) return
    const about = aboutReplica(brokerId, partition)
    if (kind === 'healthy' || err === null) emit({ kind: 'replica.readable', about, facts: {} })
    else if (kind === 'failed') emit(replicaOfflineEvent(brokerId, partition, err))
    else {
      const reason = kind === 'corrupt' ? kind : 'unreadable'
      const facts = { reason, code: kind === 'corrupt' ? err.code : systemCodeOf(err) } as const
      const details = { role: partition.role, isr: partition.isr, err }
      emit({ kind: 'replica.damaged', about, facts, details })
    }
    this.#controls.onHealthChange(partition)
  }

  /** Applies the decision table, unless the action must wait for a successor or a probe. */
  #decide(name: PartitionName, image: PartitionImage): Decision {
    const decision = this.#lookUpDecision(name, image)
    const partition = this.#context.table.get(name.topicId, name.partition)
    const tracker = partition && this.#trackers.get(partition)
    if (tracker === undefined) return decision
    if (tracker.awaitsSuccessor(decision.action)) return { action: 'serve' }
    // A repair waits until the read has failed again, because the last probe can be seconds old.
    if (partition?.health.kind !== 'unreadable' || !tracker.awaitsProbe(decision.action))
      return decision
    // A replica that has left the ISR must not fetch meanwhile, or it would rejoin.
    return { action: decision.action === 'rebuild' ? 'stayOffline' : 'serve' }
  }

  #lookUpDecision({ topicId, partition: index }: PartitionName, image: PartitionImage): Decision {
    const { table, brokerId, config } = this.#context
    const broker = { id: brokerId, cluster: table.image, rebuilds: this.#rebuilds }
    const closed = table.closed.get(partitionKey(topicId, index))
    if (closed !== undefined) {
      const minIsrOf = (topic: string): number => config.topic(table.image, topic).minInsyncReplicas
      return decide(closedSituation(broker, closed, image, minIsrOf))
    }
    const partition = table.get(topicId, index)
    const tracker = partition && this.#trackers.get(partition)
    const situation = partition && tracker && openSituation(broker, partition, tracker, image)
    return situation ? decide(situation) : { action: 'serve' }
  }

  /** A closed replica has no tracker, so its decision is polled until it changes. */
  #defer(name: PartitionName, decision: Decision): void {
    const { clock, table, timers } = this.#context
    const key = partitionKey(name.topicId, name.partition)
    const entry = { ...name, decision }
    this.#deferred.set(key, entry)
    const reviewLater = (): void =>
      void timers.scheduleAt(clock.monotonicMs() + reviewIntervalMs, () => {
        const image = partitionOf(table.image, name.topicId, name.partition)
        if (this.#deferred.get(key) !== entry || image === undefined) return
        if (this.#decide(name, image) === decision) reviewLater()
        else this.#controls.reapply(name)
      })
    reviewLater()
  }

  /** A log that was unreadable at startup is now open, or has turned out to be corrupt. */
  #onReadable(name: PartitionName): void {
    const { brokerId, emit, unverifiedLogs } = this.#context
    const log = this.#controls.logs.log(name.topicId, name.partition)
    this.#unreadable.forget(name)
    this.updateClosedState(name)
    if (log !== undefined) {
      unverifiedLogs?.onOpenedLate(log)
      emit({ kind: 'replica.readable', about: aboutReplica(brokerId, log), facts: {} })
    }
    this.#controls.reapply(name)
  }

  /** Acts on new evidence, and resumes a follower that had stopped for a rebuild now deferred. */
  #review(partition: Partition): void {
    if (!this.#trackers.has(partition) || !this.act(partition) || partition.following) return
    if (roleIn(partition.image, this.#context.brokerId) === 'follower')
      this.#soon(() => this.#controls.reapply(partition))
  }

  /** Defers work, because a fault is reported in the middle of a read or of a fetch response. */
  #soon(work: () => void): void {
    this.#context.timers.scheduleAt(this.#context.clock.monotonicMs(), work)
  }

  // Actions

  #leaveIsr({ topicId, partition }: PartitionName): void {
    this.#controls.isrRemovals.request({
      topicId,
      partition,
      cause: 'fault',
      plan: () => this.#planRemoval(topicId, partition),
      onResult: ({ errorCode }, { successor }) => {
        const replica = this.#context.table.get(topicId, partition)
        const isRejected =
          errorCode === errorCodes.INELIGIBLE_REPLICA ||
          errorCode === errorCodes.REPLICA_NOT_AVAILABLE
        if (isRejected && replica && successor !== null)
          this.#trackers.get(replica)?.onSuccessorRejected(successor)
      },
    })
  }

  /** Decides again with the latest metadata, so that two replicas never leave on the same view. */
  #planRemoval(topicId: TopicId, index: number): RemovalPlan | null {
    const { table, jbod } = this.#context
    const image = partitionOf(table.image, topicId, index)
    // The replicas of a failed directory are closed only in the next event loop iteration.
    if (image === undefined || jbod?.isOffline(topicId, index) === true) return null
    const { action } = this.#decide({ topicId, partition: index }, image)
    if (action === 'leaveIsr') return { ...image, successor: null }
    const partition = table.get(topicId, index)
    const failover = partition && this.#trackers.get(partition)?.failoverIn(image)
    return action === 'yieldLeadership' && failover ? { ...image, ...failover } : null
  }

  #rebuild({ topicId, topicName, image }: LocalPartition, closed: ClosedHealth | null): void {
    const { table, brokerId, emit } = this.#context
    const name = { topicId, partition: image.partition }
    const replica = table.get(topicId, image.partition)
    const isLoss = replica && this.#trackers.get(replica)?.hasUntruncatedLoss
    const log = closed?.kind === 'unopenable' ? this.#rebuilds.describe(closed.log) : replica
    this.#rebuilds.onStarted(name, log?.sizeBytes ?? 0)
    if (replica !== undefined) this.#warnOfUncommittedAcks(replica)
    this.#unreadable.forget(name)
    this.#controls.unhost(name)
    this.#controls.logs.quarantine(topicId, image.partition, isLoss ? 'cut' : 'damaged')
    // The error of an open log has already been reported.
    const err = closed?.kind === 'unopenable' ? closed.log.error : undefined
    if (err !== undefined) emit(unopenableLogEvent(brokerId, { ...name, topicName }, err))
    const about = aboutReplica(brokerId, { ...name, topicName })
    emit({ kind: 'replica.reset', about, facts: {}, details: { err } })
  }

  /** A former leader that is rebuilt never truncates, which would show what its successor lacks. */
  #warnOfUncommittedAcks(replica: Partition): void {
    const { topicName: topic, partition, highWatermark, acknowledgedEndOffset } = replica
    if (acknowledgedEndOffset <= highWatermark) return
    this.#context.logEvent('warn', 'records acknowledged with acks=1 may be lost', {
      topic,
      partition,
      firstOffset: highWatermark,
      endOffset: acknowledgedEndOffset,
      hint: 'they are in the quarantined log; trimaran strays restore --all appends those that the new leader lacks',
    })
  }

  #salvage({ topicId, topicName, image }: LocalPartition): void {
    const { table, brokerId, emit } = this.#context
    const name = { topicId, partition: image.partition }
    // Dropping a prefix keeps the log open, so `act` does that.
    if (table.get(topicId, image.partition)?.health.kind === 'deletedPrefix') return
    this.#controls.unhost(name)
    this.#controls.logs.salvage(topicId, image.partition, image.leaderEpoch).then(
      isIntact => {
        if (!isIntact) return
        const about = aboutReplica(brokerId, { ...name, topicName })
        emit({ kind: 'replica.salvaged', about, facts: { reason: 'corrupt' } })
        this.#controls.onSalvaged(name)
        this.#controls.reapply(name)
      },
      (error: unknown) => {
        // A disk failure is reported through `logs.failed`, which stops the node.
        if (!(error instanceof ClusterError)) throw error
      },
    )
  }

  /**
   * Advances the log start offset past manually deleted segments, and records those offsets as a
   * missing prefix. Returns false if the log has failed.
   */
  #dropPrefix(partition: Partition, tracker: FaultTracker, offset: Offset): boolean {
    if (offset > partition.highWatermark) return true
    try {
      this.#context.missingPrefixes.dropManuallyDeleted(partition.log, offset)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      this.onWriteError(partition, error)
      return false
    }
    // Records that are in tiered storage are not missing.
    if (partition.remote !== null)
      shrinkMissingPrefix(this.#context, partition, deletableOffset(partition.remote))
    partition.hasLostPrefixSinceStartup = true
    tracker.onPrefixDropped()
    this.#updateState(partition, tracker)
    reportMissingPrefix(this.#context, partition)
    return true
  }
}
