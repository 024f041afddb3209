import {
  nextRunMs,
  type Offset,
  partitionKey,
  sleepFor,
  type TopicId,
  schedulerOf,
  type Steps,
} from '@trimaran/common'
import type { Stray } from '@trimaran/log'
import { hasTieredPrefix, measureTail } from '@trimaran/log/tiering'
import {
  deletableOffset,
  hasRemoteRecords,
  type PartitionImage,
  partitionOf,
} from '@trimaran/metadata'
import { AbandonedUploads, type AuditedLeader } from '@trimaran/tiering/audit/abandoned-uploads'
import { BackupAudit } from '@trimaran/tiering/audit/backup-audit'
import { Sweeper } from '@trimaran/tiering/cleanup/sweeper'
import type { Backups } from '@trimaran/tiering/backup/backups'
import type { TierContext } from '@trimaran/tiering/context'
import { isOperationalError } from '@trimaran/tiering/operational-error'
import { contradictsLog } from '@trimaran/tiering/ownership/compare-records'
import { Ownership } from '@trimaran/tiering/ownership/ownership'
import { RemoteReader } from '@trimaran/tiering/read/remote-reader'
import type { Restores } from '@trimaran/tiering/restore/restores'
import { ObjectStoreMetrics } from '@trimaran/tiering/traffic'
import { advanceStartOffset } from '@trimaran/tiering/upload/manifest-update'
import type { Services } from '../services.ts'
import { tryCompleteDeleteRecords } from '../leader/delete-records.ts'
import type { Partition } from '../partition.ts'
import { isCompactedOrInternal, shrinkMissingPrefix } from '../repair/deleted-prefixes.ts'
import type { AppendPartition, PartitionName, TierOptions } from '../types.ts'
import { Audits } from './audits.ts'
import { createBackups, createRestores } from './backup-ports.ts'
import { Confirmations } from './confirmations.ts'
import { createTierContext, type TierContextServices } from './create-tier-context.ts'
import { RecoveredLogs } from './recovered-logs.ts'
import { deferToLongerLogs, errorBelowLogStart, shortLogWarnings } from './disabling.ts'
import { LocalRetention } from './local-retention.ts'
import { LostProducers } from './lost-producers.ts'
import { RemoteFetches } from './remote-fetches.ts'
import { RemoteLookups } from './remote-lookups.ts'
import { ReplicaBootstrap, type ReplicaBootstrapServices } from './replica-bootstrap.ts'
import { reportExtent, withdrawExtent } from './replica-comparison.ts'
import { removeWhenConfirmed } from './replica-removal.ts'
import { TierReporter } from './status.ts'
import type { TieredLeaderServices } from './tiered-leader.ts'
import { uniqueRecordWarnings } from './unique-records.ts'
import { Uploads } from './uploads.ts'

type Context = Services<'config' | 'missingPrefixes' | 'stalledDirs' | 'table'> &
  TieredLeaderServices &
  ReplicaBootstrapServices &
  TierContextServices

/**
 * The longest interval between checks for newly rolled segments. It is shorter than the default
 * `remote.log.manager.task.interval.ms`, so that a small disk does not fill in between.
 */
const checkIntervalMaxMs = 500
const deleteRetryMs = 200
/**
 * The minimum interval between retention warnings. A controller outage fails every partition's
 * retention.
 */
const warningIntervalMs = 60_000

export interface TierHooks {
  readonly wakeReaders: (partition: Partition) => void
  readonly refetch: (partition: Partition) => void
  /** Makes a leader reconsider whether another replica should lead. */
  readonly reviewLeader: (partition: Partition) => void
  /** Applies the partition's current metadata again. */
  readonly reapply: (partition: Partition) => void
}

export interface TieredPartitionStatus {
  readonly remoteBytes: number
  readonly remoteSegments: number
  readonly tieredEndOffset: Offset
  readonly localStartOffset: Offset
  /** The local bytes that are not uploaded. */
  readonly pendingBytes: number
  /** Like `pendingBytes`, without the active segment. */
  readonly lagBytes: number
  readonly lagSegments: number
  /** The offsets that the leader's audits have found missing or corrupt. */
  readonly lostOffsets: number
  /** 0 on a follower. */
  readonly pendingAgeMs: number
  readonly isExemptFromRecoveryPoint: boolean
}

/**
 * Connects tiered storage to the replicas of one broker.
 *
 * A tier is a cluster's key prefix in the bucket, and the metadata image holds its state.
 * `Ownership` checks that no other cluster writes under that prefix, and `Sweeper` deletes objects
 * that are no longer referenced.
 */
export class Tiering {
  readonly context: TierContext
  readonly ownership: Ownership
  readonly reader: RemoteReader
  readonly fetches: RemoteFetches
  readonly lookups: RemoteLookups
  readonly bootstrap: ReplicaBootstrap
  readonly recoveredLogs: RecoveredLogs
  readonly backups: Backups
  readonly restores: Restores
  readonly reporter: TierReporter
  readonly audits: Audits
  readonly #abandonedUploads: AbandonedUploads
  readonly #backupAudit: BackupAudit
  readonly #confirmations: Confirmations
  readonly lostProducers: LostProducers
  readonly #localRetention: LocalRetention
  readonly #replication: Context
  readonly #hooks: TierHooks
  readonly #uploads: Uploads
  readonly #sweeper: Sweeper
  /** Elected replicas that cannot lead yet. */
  readonly #waitingToLead = new Set<Partition>()
  readonly #retentionInProgress = new Set<Partition>()
  /** Partitions whose corrupt records were discarded, which leaves gaps in the local log. */
  readonly #salvaged = new Set<string>()
  #warnedMs = -Infinity
  #isStopped = false

  constructor(replication: Context, options: TierOptions, hooks: TierHooks) {
    const traffic = new ObjectStoreMetrics(
      createTierContext(replication, options, () => this.#isStopped),
    )
    const { context } = traffic
    this.context = context
    this.#replication = replication
    this.#hooks = hooks
    this.reporter = new TierReporter(replication, traffic, this)
    this.ownership = new Ownership(context)
    this.#sweeper = new Sweeper(context, this.ownership)
    this.#abandonedUploads = new AbandonedUploads(context, this.ownership, () =>
      this.#auditedLeaders(),
    )
    this.backups = createBackups(context, options, replication.table, this.ownership)
    this.restores = createRestores(context, options, replication.table, hooks.refetch)
    this.reader = new RemoteReader(context)
    this.fetches = new RemoteFetches(this, replication.table, hooks.wakeReaders)
    this.lookups = new RemoteLookups(context, this.reader)
    this.#uploads = new Uploads(replication, context, () => this.ownership.verify())
    this.recoveredLogs = new RecoveredLogs(replication, context, each => this.#resume(each))
    const confirmations = new Confirmations(context, () => this.ownership.verify())
    this.#confirmations = confirmations
    this.lostProducers = new LostProducers(context, confirmations.verifyOwnership)
    // Without a fetch, the leader of an idle partition would count on the deleted records.
    this.#localRetention = new LocalRetention(context, confirmations, hooks.refetch)
    this.#backupAudit = new BackupAudit(context, this.backups)
    this.audits = new Audits(
      {
        context,
        withUploadsPaused: (partition, work) => this.#uploads.whilePaused(partition, work),
        handOver: (partition, offset) => this.#deferToLongerLogs(partition, offset),
      },
      replication.table,
      this.#uploads,
      this.#backupAudit,
    )
    this.bootstrap = new ReplicaBootstrap(replication, context, confirmations, partition =>
      this.#resume(partition),
    )
  }

  #auditedLeaders(): AuditedLeader[] {
    const { table, stalledDirs } = this.#replication
    return [...table].flatMap(({ topicId, partition, log, leading, config }) => {
      if (!leading || !config.tiering) return []
      // A read from a hung directory would hold up the audits of all other partitions.
      const contradicts: AuditedLeader['contradicts'] = async (uploaded, range) =>
        stalledDirs?.isHung(log) !== true && contradictsLog(log, uploaded, range)
      return { topicId, partition, log, leaderEpoch: leading.leaderEpoch, contradicts }
    })
  }

  start(): void {
    this.reporter.start()
    this.ownership.start()
    this.#sweeper.start()
    this.backups.start()
    void this.#backupAudit.run()
    void this.#abandonedUploads.run()
    void this.#checkPeriodically()
  }

  stop(): void {
    this.#isStopped = true
    this.lookups.stop()
    for (const partition of this.#waitingToLead) this.bootstrap.cancel(partition)
  }

  /** Returns null unless this broker has a replica of the partition and its topic is tiered. */
  statusOf(name: PartitionName): TieredPartitionStatus | null {
    const partition = this.#replication.table.get(name.topicId, name.partition)
    if (partition?.config.tiering === undefined) return null
    const { remote, log } = partition
    const { isCopyDisabled, copyLag } = partition.config.tiering
    const tail = measureTail(log, remote === null ? log.logStartOffset : deletableOffset(remote))
    return {
      remoteBytes: remote?.sizeBytes ?? 0,
      remoteSegments: remote?.segmentCount ?? 0,
      tieredEndOffset: remote?.endOffset ?? 0,
      localStartOffset: log.logStartOffset,
      pendingBytes: tail.bytes,
      lagBytes: tail.sealedBytes,
      lagSegments: tail.sealedSegments,
      lostOffsets: this.audits.lostOffsetsOf(partition),
      pendingAgeMs: this.#uploads.leaderOf(partition)?.backlog.ageMs ?? 0,
      isExemptFromRecoveryPoint: isCopyDisabled || copyLag !== undefined,
    }
  }

  eligibleForMs(partition: Partition): number | null {
    const leader = this.#uploads.leaderOf(partition)
    return leader === null ? Infinity : leader.eligibleForMs
  }

  isPendingAgeUnknown(partition: Partition): boolean {
    return this.#uploads.leaderOf(partition)?.backlog.isAgeUnknown === true
  }

  onHosted(partition: Partition): void {
    const key = partitionKey(partition.topicId, partition.partition)
    partition.remote = this.context.image().remoteLogs.get(key) ?? null
    if (partition.remote !== null) void this.lostProducers.restore(partition)
    this.recoveredLogs.onHosted(partition)
    // Tiering was disabled while this broker was down.
    if (partition.remote?.manifestKey === null && hasTieredPrefix(partition.log))
      this.#deferToLongerLogs(partition, 0)
    this.#applyRemoteLog(partition)
  }

  onRemoteLogsChange(keys: Iterable<string>): void {
    const { table } = this.#replication
    for (const key of keys) {
      const remote = table.image.remoteLogs.get(key)
      const partition = remote && table.get(remote.topicId, remote.partition)
      if (remote === undefined || partition === undefined) continue
      const { logStartOffset } = partition
      this.fetches.beforeRemoteLogChange(partition, remote)
      const isDisabled = remote.manifestKey === null && partition.remoteOrEmpty.manifestKey !== null
      partition.remote = remote
      if (isDisabled) this.#deferToLongerLogs(partition, logStartOffset)
      this.#applyRemoteLog(partition)
      // DeleteRecords waits until the followers report the new start offset.
      if (partition.logStartOffset !== logStartOffset) this.#hooks.refetch(partition)
      this.#hooks.wakeReaders(partition)
      tryCompleteDeleteRecords(partition, table.image)
      this.#uploads.check(partition)
      void this.#applyRetention(partition)
    }
  }

  #deferToLongerLogs(partition: Partition, startOffset: Offset): void {
    if (partition.failure || partition.log.isClosed) return
    deferToLongerLogs(this.#replication, partition, startOffset)
    this.#hooks.reviewLeader(partition)
  }

  /**
   * Clears the missing prefix with which an audit moved leadership. An object that is repaired in
   * place does not change the remote log, so an idle partition would keep the prefix forever.
   */
  #endHandover(partition: Partition): void {
    const { remote, log, failure } = partition
    if (remote === null || failure || !this.#replication.missingPrefixes.get(log)?.isTiered) return
    if (this.audits.lostOffsetsOf(partition) > 0) return
    if (shrinkMissingPrefix(this.#replication, partition, deletableOffset(remote)))
      this.#hooks.reviewLeader(partition)
  }

  /**
   * Applies the remote log's start offset to a leader's local log. Followers advance theirs when
   * the leader sends it, once their logs match.
   */
  #applyRemoteLog(partition: Partition): void {
    const { remote, log } = partition
    if (remote === null || partition.failure) return
    // Segments that were deleted manually are not missing if they are in tiered storage.
    shrinkMissingPrefix(this.#replication, partition, deletableOffset(remote))
    if (partition.leading)
      log.incrementLogStartOffset(Math.min(remote.startOffset, partition.highWatermark))
  }

  /** True if the partition must pass `prepareLeader` before it leads in a new epoch. */
  appliesTo(partition: Partition): boolean {
    const { remote, config, log } = partition
    const { tier } = this.context.image()
    if (tier?.state === 'restoring') return true
    // After `quorum recover`, the cluster is 'adopting': its metadata is catching up with the
    // bucket, and may not show yet that a topic is tiered. If this replica led now, consumers would
    // skip ahead to the local log start offset.
    const isAdopting = tier?.state === 'adopting' && tier.inherited.length > 0
    if (isAdopting && log.logStartOffset > 0 && !isCompactedOrInternal(partition)) return true
    return config.tiering !== undefined || (remote !== null && hasRemoteRecords(remote))
  }

  /** Returns false if the elected replica cannot lead yet. It is then retried. */
  prepareLeader(partition: Partition, image: PartitionImage): boolean {
    const latest = this.context.image()
    const { log, remote } = partition
    partition.image = image
    this.#waitingToLead.add(partition)
    // The remote log comes from the latest metadata, so a later leader may have uploaded it. Only
    // the latest leader epoch may act on it.
    const isLatest =
      partitionOf(latest, log.topicId, log.partition)?.leaderEpoch === image.leaderEpoch
    if (!isLatest || latest.tier?.state !== 'active') return false
    if (!this.recoveredLogs.ensureCompared(partition)) return false
    if (!this.bootstrap.prepareLeader(partition)) return false
    // A log whose corrupt records were discarded has gaps, so serve all uploaded offsets from
    // tiered storage instead, as far as it has them.
    const key = partitionKey(log.topicId, log.partition)
    const mayHaveGaps = this.#salvaged.has(key) || image.recovering
    const { remoteOrEmpty } = partition
    const wantedStart = mayHaveGaps ? deletableOffset(remoteOrEmpty) : remoteOrEmpty.startOffset
    const startOffset = this.bootstrap.discards.limit(partition, wantedStart)
    if (startOffset === null) return false
    this.#stopWaiting(partition)
    this.#abandonedUploads.onElected()
    if (remote === null) return true
    this.#salvaged.delete(key)
    // Consumers cannot read a part of the compacted offsets locally, and no repair can use it.
    const isPartial = startOffset < remote.compactedEndOffset
    log.incrementLogStartOffset(isPartial ? remote.startOffset : startOffset)
    // If this log starts after the last uploaded record, mark the offsets in between as missing.
    // Leadership then moves to a replica that has them and can upload them.
    const { missingPrefixes } = this.#replication
    if (hasRemoteRecords(remote) && image.replicas.length > 1 && missingPrefixes.get(log) === null)
      missingPrefixes.setIntentionallyDeletedBelow(log, remote.endOffset)
    return true
  }

  /** Returns why the partition rejects writes, or null. */
  checkAppend(replica: Partition, { topicId, partition, header }: AppendPartition): string | null {
    if (this.lostProducers.mayBeDuplicate(replica, header))
      return 'The producer state of this partition is still loading. See: trimaran tier status'
    return this.ownership.rollback.rejectsWrites(topicId, partition)
      ? 'Tiered storage has later records of this partition, so the disks were probably rolled back. See: trimaran why'
      : null
  }

  errorBelowLogStart(partition: Partition, offset: Offset): number | null {
    return errorBelowLogStart(this.#replication, partition, offset)
  }

  warnings(strays: Iterable<Stray>): string[] {
    return [
      ...uniqueRecordWarnings(this.context, strays),
      ...shortLogWarnings(this.#replication),
      ...this.#abandonedUploads.warnings(this.#sweeper),
      ...this.recoveredLogs.warnings(),
      ...this.backups.recovery.warnings(),
    ]
  }

  /** Calls `remove` once it is known whether the bucket has the replica's uploaded records. */
  removeReplica(
    replica: Partition,
    remove: (action: 'delete' | 'moved' | 'unverified') => void,
  ): void {
    const { topicId, partition } = replica
    const isHosted = (): boolean => this.#replication.table.get(topicId, partition) !== undefined
    removeWhenConfirmed(this.context, this.#confirmations, { replica, isHosted, remove })
  }

  onSalvaged(topicId: TopicId, partition: number): void {
    this.#salvaged.add(partitionKey(topicId, partition))
  }

  /** Stores a DeleteRecords offset in the metadata, and retries while `isStillNeeded` is true. */
  async deleteRecords(
    partition: Partition,
    offset: Offset,
    isStillNeeded: () => boolean,
  ): Promise<void> {
    const leader = this.#uploads.leaderOf(partition)
    while (leader?.leadership.isCurrent() === true && isStillNeeded()) {
      try {
        return await advanceStartOffset(this.context, leader.leadership, offset)
      } catch (error) {
        // The client gets a timeout if no attempt succeeds.
        if (!isOperationalError(error)) throw error
        await sleepFor(this.context.clock, deleteRetryMs)
      }
    }
  }

  #resume(partition: Partition): void {
    const isElected =
      partition.leader === this.context.brokerId && !partition.leading && !partition.failure
    if (this.#waitingToLead.has(partition) && isElected && !partition.log.isClosed)
      return this.#hooks.reapply(partition)
    this.#stopWaiting(partition)
    this.#hooks.refetch(partition)
  }

  #stopWaiting(partition: Partition): void {
    if (this.#waitingToLead.delete(partition)) this.bootstrap.cancel(partition)
  }

  async #checkPeriodically(): Promise<void> {
    const { clock, config } = this.context
    let retentionAtMs = 0
    while (!this.#isStopped) {
      const { taskIntervalMs } = config()
      const nowMs = clock.monotonicMs()
      const shouldRunRetention = nowMs >= retentionAtMs
      const { retentionCheckIntervalMs } = this.#replication.config
      if (shouldRunRetention)
        retentionAtMs = nowMs + Math.min(taskIntervalMs, retentionCheckIntervalMs)
      this.restores.check()
      this.#uploads.forgetResigned()
      this.audits.forgetResigned()
      this.bootstrap.forgetFinished()
      void this.#abandonedUploads.auditNewLeaders()
      for (const partition of Array.from(this.#waitingToLead)) this.#resume(partition)
      await schedulerOf(clock).run(
        { name: 'tiering check' },
        this.#checkReplicas(shouldRunRetention),
      )
      const nextMs = nextRunMs(clock.monotonicMs(), Math.min(taskIntervalMs, checkIntervalMaxMs))
      await sleepFor(clock, nextMs - clock.monotonicMs())
    }
  }

  *#checkReplicas(shouldRunRetention: boolean): Steps {
    for (const partition of this.#replication.table) {
      if (partition.config.tiering === undefined) {
        yield withdrawExtent(partition, this.#hooks.refetch)
        continue
      }
      this.#uploads.check(partition)
      if (this.#replication.stalledDirs?.isHung(partition.log) !== true) {
        this.audits.check(partition)
        reportExtent(partition, this.#hooks.refetch)
      }
      this.#endHandover(partition)
      if (shouldRunRetention || partition.log.diskCapacity.isLow)
        void this.#applyRetention(partition)
      yield
    }
  }

  async #applyRetention(partition: Partition): Promise<void> {
    const { log } = partition
    const isUsable = (): boolean => !this.#isStopped && !log.isClosed && !partition.failure
    if (this.#retentionInProgress.has(partition) || !isUsable()) return
    if (this.#replication.stalledDirs?.isHung(log) === true) return
    // While the metadata is catching up with the bucket, after `quorum recover` or during a
    // restore, it may list objects that no longer exist.
    if (this.context.image().tier?.state !== 'active') return
    if (!this.recoveredLogs.ensureCompared(partition)) return
    this.#retentionInProgress.add(partition)
    try {
      // Local retention must not wait for the controller, which `retention.ms` and
      // `retention.bytes` need to advance the log start offset.
      await this.#localRetention
        .apply(partition)
        .finally(() => this.#retentionInProgress.delete(partition))
      if (isUsable()) await this.#uploads.leaderOf(partition)?.retention.expireLocalSegments()
    } catch (err) {
      if (!isOperationalError(err)) throw err
      const fields = { topic: log.topicName, partition: log.partition, err }
      const nowMs = this.context.clock.monotonicMs()
      if (!isUsable() || nowMs - this.#warnedMs < warningIntervalMs) return
      this.#warnedMs = nowMs
      this.context.logEvent('warn', 'retention failed and will be retried', fields)
    }
  }
}
