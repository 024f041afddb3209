import { ClusterError, must, noEpoch, partitionKey } from '@trimaran/common'
import type { BrokerEpoch, LeaderEpoch, Offset, Steps, TopicId } from '@trimaran/common'
import type { BrokerLogs, HighWatermarkEntry } from '../broker-logs.ts'
import type { LogDirectoryOptions, LogIdentity, LogDescriptor } from '../directory/context.ts'
import { placementFileName } from '../directory/file-names.ts'
import type { CorruptionListener, LogDirectory } from '../directory/log-directory.ts'
import { listLostPartitions } from '../directory/losses.ts'
import type { CorruptLog, DataLoss, LostPartitions, ResumeOptions } from '../directory/losses.ts'
import type { PartitionLog } from '../partition-log.ts'
import type { Stray } from '../quarantine/stray-directories.ts'
import type { StrayReason } from '../quarantine/stray-metadata.ts'
import { failureMarkerPath, removeFailureMarkers, writeFailureMarker } from './failure-markers.ts'
import { LogDir, type LogDirOptions } from './log-dir.ts'
import { hasSpaceForMove, LogMoves } from './log-moves.ts'
import { parsePlacementFile, type Removal } from './placement-file.ts'
import { type Placement, Placements } from './placements.ts'
import { reconcile } from './reconcile.ts'
import { shareTopicNames } from './topic-names.ts'

/** Bounds the remembered destinations of replicas that have not arrived, at about 150 B each. */
const preferredDirsMax = 100_000

export interface LogDirsOptions {
  readonly primary: LogDirOptions & { readonly logs: LogDirectoryOptions }
  /**
   * The other entries of `log.dirs`. A directory that held replicas and is no longer listed is
   * treated as a replaced disk.
   */
  readonly secondaries: readonly LogDirOptions[]
  readonly isCordoned: (path: string) => boolean
  /**
   * False until the cluster supports multiple log directories, because a controller of an earlier
   * release would ignore the failure of a secondary directory.
   */
  readonly mayUseSecondaries: () => boolean
}

type ReplicaId = Pick<LogIdentity, 'topicId' | 'partition'>

/**
 * The logs of a broker with several log directories (docs/internals/log-directories.md). It routes
 * each call to the replica's directory. A replica in an offline directory has no log, and must not
 * be created again. A replica's placement is the record of which directory holds it.
 */
export class LogDirs implements BrokerLogs {
  readonly dirs: readonly LogDir[]
  readonly moves: LogMoves
  readonly wasCleanShutdown: boolean
  readonly previousBrokerEpoch: BrokerEpoch
  readonly lostPartitions: LostPartitions | null
  readonly #options: LogDirsOptions
  readonly #primary: LogDirectory
  readonly #placements: Placements
  readonly #preferredDirs = new Map<string, LogDir>()
  readonly #failureListeners: ((dir: LogDir) => void)[] = []

  /** @throws ClusterError if the primary directory cannot be opened, or as `reconcile` does */
  constructor(options: LogDirsOptions) {
    this.#options = options
    const { primary, secondaries } = options
    const { disk } = primary.logs
    const path = `${primary.path}/${placementFileName}`
    const stored = disk.exists(path)
      ? parsePlacementFile(disk.readFile(path), primary.id, path)
      : null
    this.dirs = shareTopicNames([primary, ...secondaries]).map((each, index) => {
      const hasFailed =
        stored?.directories.find(({ id }) => id === each.id)?.hasFailed === true ||
        disk.exists(failureMarkerPath(primary.path, each.id))
      return new LogDir(each, index, hasFailed)
    })
    const first = must(this.dirs[0], 'there is no primary directory')
    if (first.logs === null) throw first.failure
    this.#primary = first.logs
    this.wasCleanShutdown = this.#primary.wasCleanShutdown
    this.#placements = new Placements(this.#primary.context, this.dirs, stored)
    reconcile(this.dirs, this.#placements, this.#primary.completeBrokerEpoch)
    // Without the placement file, any replica could have been in a directory that is now missing.
    const isFileLost =
      stored === null && this.dirs.some(dir => dir !== first && dir.replicaCount > 0)
    const brokerEpoch = isFileLost ? noEpoch : this.#primary.completeBrokerEpoch
    const incomplete = this.#findIncomplete()
    this.previousBrokerEpoch = incomplete.length === 0 ? brokerEpoch : noEpoch
    this.lostPartitions = listLostPartitions(brokerEpoch, incomplete)
    this.moves = new LogMoves(primary.logs, this.dirs, this.#placements)
    for (const dir of this.dirs) this.#attachObserver(dir)
  }

  #findIncomplete(): Parameters<typeof listLostPartitions>[1] {
    const served = this.dirs.flatMap(
      dir =>
        dir.logs?.incompleteAtStartup.filter(
          ({ topicId, partition }) => topicId !== null && this.dirOf(topicId, partition) === dir,
        ) ?? [],
    )
    const possiblyIncomplete = this.#placements
      .all()
      .filter(({ mayHaveLostRecords }) => mayHaveLostRecords)
    return [
      ...served,
      ...this.losses().filter(({ topicId }) => topicId === null),
      // The controller needs a name only for a partition without a topic id.
      ...possiblyIncomplete.map(({ topicId, partition }) => ({
        topicId,
        partition,
        topicName: '',
      })),
    ]
  }

  #attachObserver(dir: LogDir): void {
    if (dir.logs === null) {
      // An outdated copy says nothing about the page cache of the current disk.
      if (dir.failure?.code !== 'WRONG_DIRECTORY') writeFailureMarker(this.#primary.context, dir.id)
      return
    }
    dir.logs.context.observer = {
      failed: () => {
        if (dir.index > 0) {
          writeFailureMarker(this.#primary.context, dir.id)
          this.#placements.markChanged()
          void this.#placements.save()
        }
        for (const listener of this.#failureListeners) listener(dir)
      },
      beforeFirstAppend: ({ topicId, partition }) => {
        const placement = must(this.#placements.get(topicId, partition), 'a log has no placement')
        this.#placements.commit(placement)
        return this.#placements.save()
      },
    }
  }

  get #online(): LogDirectory[] {
    return this.dirs.flatMap(dir => dir.logs ?? [])
  }

  // Directories and placement

  /** `listener` is called in the middle of the failed operation, so it must not modify logs. */
  onFailure(listener: (dir: LogDir) => void): void {
    this.#failureListeners.push(listener)
  }

  dirOf(topicId: TopicId, partition: number): LogDir | null {
    return this.#placements.get(topicId, partition)?.dir ?? null
  }

  isOffline(topicId: TopicId, partition: number): boolean {
    return this.dirOf(topicId, partition)?.logs === null
  }

  placements(): readonly Readonly<Placement>[] {
    return this.#placements.all()
  }

  /** The partition has a leader, so an election no longer depends on what this replica has lost. */
  onLeaderKnown({ topicId, partition }: ReplicaId): void {
    const placement = this.#placements.get(topicId, partition)
    if (placement === undefined) return
    placement.mayHaveLostRecords = false
    this.#placements.forgetDeletion(topicId)
    if (!placement.isDiskLost && !placement.isRediscovered) return
    this.#placements.commit(placement)
    // A new log waits for its placement to be durable at its first append. A log that was found in
    // another directory already has files, so delay its acknowledgements here instead.
    const state = this.log(topicId, partition)?.fileState
    const saved = state && this.#placements.save()
    placement.isRediscovered = Boolean(saved)
    if (!saved) return
    state.writtenOffset.delayWrittenOffsetUntil(saved)
    void saved.then(() => (placement.isRediscovered = false))
  }

  /** While true, a restart may not use the replica's log, so it must not join the ISR. */
  isPlacementPending({ topicId, partition }: ReplicaId): boolean {
    return this.#placements.get(topicId, partition)?.isRediscovered === true
  }

  /** Returns why this broker dropped replicas of a topic that the metadata no longer has. */
  removalOf(topicId: TopicId): Removal | undefined {
    return this.#placements.removalOf(topicId)
  }

  /** Call this for a deleted topic, of which an absent directory may still have folders. */
  rememberDeletion(topicId: TopicId): void {
    this.#placements.rememberRemoval(topicId, 'delete')
  }

  /** The replica is no longer assigned to this broker, and its log was deleted or quarantined. */
  forget(topicId: TopicId, partition: number, action: 'delete' | StrayReason): void {
    const placement = this.#placements.get(topicId, partition)
    if (action === 'moved' && this.isOffline(topicId, partition))
      this.#placements.rememberRemoval(topicId, action)
    if (placement === undefined) return
    this.moves.forget(placement)
    this.#placements.remove(placement)
  }

  /** If the replica is not on this broker, it is created in `target` when it arrives. */
  requestMove(
    { topicId, partition }: ReplicaId,
    target: LogDir,
  ): 'accepted' | 'notHosted' | 'offline' | 'noSpace' {
    const placement = this.#placements.get(topicId, partition)
    if (target.logs === null || placement?.dir?.logs === null) return 'offline'
    if (!placement?.dir) {
      if (this.#preferredDirs.size >= preferredDirsMax) this.#preferredDirs.clear()
      this.#preferredDirs.set(partitionKey(topicId, partition), target)
      return 'notHosted'
    }
    const isNew = target !== placement.dir && target.id !== placement.targetId
    if (isNew && !hasSpaceForMove(target.logs, this.log(topicId, partition)?.sizeBytes ?? 0))
      return 'noSpace'
    this.moves.request(placement, target)
    return 'accepted'
  }

  /** Resolves when the requested moves and remembered deletions would survive a crash. */
  async saveRequests(): Promise<void> {
    await this.#placements.save()
  }

  /**
   * A secondary directory may be hung or offline, so this does not wait for it. The remembered
   * deletions identify any log that remains there.
   */
  syncRemovals(): Promise<void> {
    return this.saveRequests()
  }

  /**
   * Chooses the directory for a new replica. Prefers the one with the fewest replicas, as Kafka
   * does. A cordoned or full one is the last resort, because the controller has already assigned
   * the replica to this broker.
   */
  #chooseDir({ topicId, partition }: ReplicaId): LogDir {
    const key = partitionKey(topicId, partition)
    const preferred = this.#preferredDirs.get(key)
    this.#preferredDirs.delete(key)
    const penalty = (dir: LogDir): number => {
      if (dir.index > 0 && !this.#options.mayUseSecondaries()) return 5
      if (!dir.isAvailable) return dir.index === 0 ? 4 : 5
      if (dir.logs?.diskCapacity.state !== 'hasRoom') return 3
      if (this.#options.isCordoned(dir.path)) return 2
      return dir === preferred ? 0 : 1
    }
    return this.dirs.reduce((best, dir) =>
      (penalty(dir) - penalty(best) || dir.replicaCount - best.replicaCount) < 0 ? dir : best,
    )
  }

  // BrokerLogs

  readonly missingPrefixes: BrokerLogs['missingPrefixes'] = {
    get: log => this.#logsOf(log)?.missingPrefixes.get(log) ?? null,
    all: () => this.#online.flatMap(logs => logs.missingPrefixes.all()),
    setIntentionallyDeletedBelow: (log, ...args) =>
      this.#logsOf(log)?.missingPrefixes.setIntentionallyDeletedBelow(log, ...args),
    findManuallyDeleted: async log =>
      this.#logsOf(log)?.missingPrefixes.findManuallyDeleted(log) ?? null,
    dropManuallyDeleted: (log, offset) =>
      this.#logsOf(log)?.missingPrefixes.dropManuallyDeleted(log, offset),
  }

  #logsOf({ topicId, partition }: ReplicaId): LogDirectory | null {
    return this.dirOf(topicId, partition)?.logs ?? null
  }

  #updateOnlineDirs(change: (logs: LogDirectory) => void): void {
    for (const dir of this.dirs) dir.runIfOnline(change)
  }

  /** Periodic writes skip a hung directory, where they would pile up in memory. */
  *#responsiveDirs(): Generator<LogDir> {
    for (const dir of this.dirs) if (!dir.isHung()) yield dir
  }

  create(log: LogDescriptor): PartitionLog {
    const { topicId, partition } = log
    const placement =
      this.#placements.get(topicId, partition) ??
      this.#placements.add(topicId, partition, this.#chooseDir(log))
    const dir = placement.dir ?? this.#chooseDir(log)
    this.#placements.serveFrom(placement, dir)
    if (dir.logs === null) throw dir.failure
    return dir.logs.create(log)
  }

  log(topicId: TopicId, partition: number): PartitionLog | undefined {
    return this.dirOf(topicId, partition)?.logs?.log(topicId, partition)
  }

  corruptLog(topicId: TopicId, partition: number): CorruptLog | undefined {
    return this.dirOf(topicId, partition)?.logs?.corruptLog(topicId, partition)
  }

  logs(): PartitionLog[] {
    return this.#online.flatMap(logs => [...logs.logs()].filter(log => this.#logsOf(log) === logs))
  }

  corruptLogs(): CorruptLog[] {
    return this.#online.flatMap(logs =>
      [...logs.corruptLogs()].filter(log => this.#logsOf(log) === logs),
    )
  }

  losses(): DataLoss[] {
    return this.#online.flatMap(logs => [...logs.losses()])
  }

  /** The loss of a partition that was moved by hand is recorded in its former log directory. */
  lossOf(log: LogIdentity): DataLoss | undefined {
    return this.dirs.find(dir => dir.logs?.lossOf(log))?.logs?.lossOf(log)
  }

  acceptLoss(loss: DataLoss): void {
    this.#updateOnlineDirs(logs => logs.lossOf(loss) === loss && logs.acceptLoss(loss))
  }

  resumeAfterLoss(log: PartitionLog, options: ResumeOptions): void {
    for (const logs of this.#online) logs.resumeAfterLoss(log, options)
  }

  /**
   * The log must be known to be empty in every directory, because it may have moved after losing
   * its first write. Returns false while the replica may have lost records, as after its disk was
   * replaced.
   */
  isKnownEmpty(log: PartitionLog): boolean {
    return (
      this.#placements.get(log.topicId, log.partition)?.mayHaveLostRecords === false &&
      this.#online.every(logs => logs.isKnownEmpty(log))
    )
  }

  closeCorruptLog(topicId: TopicId, partition: number, err?: ClusterError): CorruptLog | undefined {
    return this.dirOf(topicId, partition)?.logs?.closeCorruptLog(topicId, partition, err)
  }

  async retryUnreadable(topicId: TopicId, partition: number): Promise<boolean> {
    return this.#logsOf({ topicId, partition })?.retryUnreadable(topicId, partition) ?? false
  }

  async salvage(topicId: TopicId, partition: number, leaderEpoch: LeaderEpoch): Promise<boolean> {
    return this.dirOf(topicId, partition)?.logs?.salvage(topicId, partition, leaderEpoch) ?? false
  }

  delete(topicId: TopicId, partition: number): void {
    this.dirOf(topicId, partition)?.runIfOnline(logs => logs.delete(topicId, partition))
  }

  /**
   * Also quarantines the replica's copies in other directories, which were kept because its own
   * directory is offline.
   */
  quarantine(topicId: TopicId, partition: number, reason?: StrayReason): void {
    const served = this.#logsOf({ topicId, partition })
    this.#updateOnlineDirs(logs =>
      logs.quarantine(topicId, partition, logs === served ? reason : 'replaced'),
    )
  }

  strayDirectories(): Stray[] {
    return this.#online.flatMap(logs => [...logs.strayDirectories()])
  }

  onCorruption(listener: CorruptionListener): void {
    for (const logs of this.#online)
      logs.onCorruption((topicId, partition, error) => {
        if (logs.failed === null) listener(topicId, partition, error)
      })
  }

  highWatermark(topicName: string, partition: number, topicId: TopicId): Offset {
    return this.dirOf(topicId, partition)?.logs?.highWatermark(topicName, partition) ?? 0
  }

  setHighWatermark(entry: HighWatermarkEntry): void {
    this.#logsOf(entry)?.setHighWatermark(entry)
  }

  *checkpointHighWatermarksInSteps(): Steps {
    for (const logs of this.#online) yield* logs.checkpointHighWatermarksInSteps()
  }

  *checkpointRecoveryPointsInSteps(): Steps {
    for (const { logs } of this.#responsiveDirs())
      if (logs !== null) yield* logs.checkpointRecoveryPointsInSteps()
  }

  reclaimSpace(): void {
    for (const dir of this.#responsiveDirs())
      dir.runIfOnline(logs => logs.diskCapacity.isLow && logs.reclaimSpace())
  }

  trackFirstWrites(): void {
    this.#updateOnlineDirs(logs => logs.trackFirstWrites())
  }

  beginIncarnation(brokerEpoch: BrokerEpoch): void {
    this.#placements.enableWrites()
    this.#updateOnlineDirs(logs => logs.beginIncarnation(brokerEpoch))
    const offlineIds = this.dirs.filter(({ logs }) => logs === null).map(({ id }) => id)
    removeFailureMarkers(this.#primary.context, offlineIds)
  }

  /** The primary directory has failed, and the node stops. */
  invalidateIncarnationMarker(): void {
    this.#primary.invalidateIncarnationMarker()
    const error = new ClusterError('DISK_FAILED', 'a write to the primary log directory failed')
    this.#primary.context.fail(error, this.#primary.directory)
  }

  async close(options: { readonly brokerEpoch: BrokerEpoch }): Promise<void> {
    this.moves.stop()
    void this.#placements.save()
    await Promise.all(
      this.dirs.map(async dir => (dir.logs ? dir.logs.close(options) : dir.abandon())),
    )
  }
}
