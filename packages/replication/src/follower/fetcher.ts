import {
  backoffMs,
  type BrokerId,
  TopicPartitionMap,
  ClusterError,
  freeBuffer,
  partitionKey,
  type Timer,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReplicaFetchChannel,
  ReplicaFetchPartition,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '../channels.ts'
import type { Services } from '../services.ts'
import type { Flusher } from '../flusher.ts'
import type { Partition } from '../partition.ts'
import { isThrottledReplica } from '../throttling/replication-throttle.ts'
import type { PartitionName } from '../types.ts'
import { FetchPipeline } from './fetch-pipeline.ts'
import { FollowedPartition } from './followed-partition.ts'
import type { FetchPosition, FollowerState } from './follower-state.ts'
import type { SessionContact } from './leader-contact.ts'
import { PendingWrites } from './pending-writes.ts'

export type FetcherServices = Services<
  | 'brokerEpoch'
  | 'brokerId'
  | 'clock'
  | 'config'
  | 'fullDisks'
  | 'hungDisk'
  | 'imminentFetches'
  | 'machineId'
  | 'jbod'
  | 'logEvent'
  | 'missingPrefixes'
  | 'random'
  | 'table'
  | 'throttles'
  | 'timers'
>

interface ReplicaFetcherOptions {
  readonly leader: BrokerId
  readonly peers: ReplicaFetchChannel
  readonly flusher: Flusher
  /** Appends to or truncates the partition's log according to the response. */
  readonly apply: (
    partition: Partition,
    follower: FollowerState,
    requested: FetchPosition,
    result: ReplicaFetchResult,
  ) => ApplyResult
  /** Handles a response for an outdated position, whose records are no longer valid. */
  readonly applyStale: (
    partition: Partition,
    follower: FollowerState,
    result: ReplicaFetchResult,
  ) => void
}

/**
 * What the fetcher does with a partition after a response.
 *
 * - 'again': include the partition in the next fetch.
 * - 'idle': the log has not changed, so the leader's cached position is still valid.
 * - 'flushing': include the partition only after `resume`.
 * - 'backOff': fetch the partition again after a backoff.
 * - 'stop': the log has failed, so stop fetching it.
 */
export type ApplyResult = 'again' | 'idle' | 'flushing' | 'backOff' | 'stop'

/**
 * The first backoff is short, to recover quickly from a leader change. It doubles up to
 * replica.fetch.backoff.ms.
 */
const initialBackoffMs = 20
const hungDiskRetryMs = 1_000
/**
 * How long the next fetch waits for the previous response's records to be written. A healthy disk
 * needs much less, so one fetch acknowledges all of them. With a slow disk, the other partitions
 * continue after this time.
 */
const writeWaitMaxMs = 20
/**
 * Disk writes up to this size count as quick: they take less time than waking the writer thread.
 */
const quickWriteBytesMax = 32 * 1024
/** The session epoch is an int32 on the wire. */
const sessionEpochMax = 2 ** 31 - 1
const noPartitions: ReadonlySet<FollowedPartition> = new Set()

/**
 * Fetches all partitions that this broker follows from one leader, in one incremental session. The
 * next fetch is sent as soon as a response is applied. A newly added partition does not wait for
 * the long poll: a second fetch supersedes the waiting one, which the leader then completes. On a
 * long link, `FetchPipeline` keeps more fetches in flight.
 */
export class ReplicaFetcher {
  readonly #context: FetcherServices
  readonly #options: ReplicaFetcherOptions
  readonly #followed = new TopicPartitionMap<FollowedPartition>()
  readonly #changed = new Set<FollowedPartition>()
  readonly #forgotten = new Map<string, PartitionName>()
  /** Partitions that are still writing records, with the number of that response, oldest first. */
  readonly #beingWritten = new Map<FollowedPartition, number>()
  #responseNumber = 0
  #writeTimer: Timer | null = null
  readonly #pendingWrites: PendingWrites
  /** Partitions that are fetched again once their slow directory has completed a write. */
  readonly #postponed = new Set<FollowedPartition>()
  readonly #contact: SessionContact = { lastResponseMs: 0 }
  #sessionId = 0
  #pipeline = new FetchPipeline()
  /** The latest fetch got an empty response, or was sent with the long wait that follows one. */
  #isIdle = false
  /** The last response had outdated records, which the leader sends again in the next one. */
  #expectsResend = false
  #failures = 0
  #backoffTimer: Timer | null = null
  #isStopped = false

  constructor(context: FetcherServices, options: ReplicaFetcherOptions) {
    this.#context = context
    this.#options = options
    this.#pendingWrites = new PendingWrites(context, () => {
      for (const followed of this.#postponed) this.#changed.add(followed)
      this.#postponed.clear()
    })
    this.#newSession()
  }

  get size(): number {
    return this.#followed.size
  }

  /** Starts fetching the partition, or restarts it with its new leader epoch. */
  add(partition: Partition, follower: FollowerState): void {
    this.#detach(partition)
    // A fetcher without partitions has expected no response.
    if (this.size === 0) this.#contact.lastResponseMs = this.#context.clock.monotonicMs()
    follower.contact.session = this.#contact
    const followed = new FollowedPartition(partition, follower)
    this.#followed.set(partition.topicId, partition.partition, followed)
    this.#changed.add(followed)
    this.#forgotten.delete(partitionKey(partition.topicId, partition.partition))
    // New metadata may mean that the leader is back, so cancel the backoff.
    if (this.#backoffTimer) this.#context.timers.cancel(this.#backoffTimer)
    this.#backoffTimer = null
  }

  remove(partition: Partition): void {
    const followed = this.#detach(partition)
    if (!followed?.requested) return
    const { topicId, partition: index } = partition
    this.#forgotten.set(partitionKey(topicId, index), { topicId, partition: index })
  }

  /** Includes the partition in the next fetch after a write, an fsync or a metadata change. */
  resume(partition: Partition): void {
    const followed = this.#find(partition)
    if (!followed) return
    const { isFullyDurable, durableEndOffset } = partition
    this.#pendingWrites.release(partition, isFullyDurable ? Infinity : durableEndOffset)
    if (!followed.backoffTimer && !followed.awaitsResend) this.#changed.add(followed)
    const responseNumber = this.#beingWritten.get(followed)
    if (responseNumber === undefined) return this.send()
    this.#beingWritten.delete(followed)
    // The writes of pipelined responses overlap, and one must not wait for all later ones.
    const [oldestNumber = -1] = this.#beingWritten.values()
    if (oldestNumber > responseNumber) this.#sendAfterWrites()
    this.#sendWhenWritten()
  }

  /**
   * Postpones the partition if its directory has used up its share of the limit on pending writes.
   */
  #waitsForDirectory(followed: FollowedPartition): boolean {
    if (!this.#pendingWrites.isDirectoryOverBudget(followed.partition)) return false
    this.#interrupt(followed)
    this.#changed.delete(followed)
    this.#postponed.add(followed)
    return true
  }

  /**
   * Sends the next fetch once all records of the last response are written, so that one fetch
   * acknowledges them all.
   */
  #sendWhenWritten(): void {
    const { timers, clock } = this.#context
    if (this.#beingWritten.size > 0) {
      this.#writeTimer ??= timers.scheduleAt(clock.monotonicMs() + writeWaitMaxMs, () => {
        this.#writeTimer = null
        for (const { partition } of this.#beingWritten.keys())
          this.#pendingWrites.markSlow(partition)
        this.#beingWritten.clear()
        this.#sendWhenWritten()
      })
      return
    }
    this.#sendAfterWrites()
  }

  #sendAfterWrites(): void {
    const { timers, imminentFetches } = this.#context
    if (this.#writeTimer) timers.cancel(this.#writeTimer)
    this.#writeTimer = null
    this.send()
    imminentFetches.remove(this.#options.leader)
  }

  /**
   * Returns whether the next fetch is waiting only for small writes, about as fast as a system
   * call.
   */
  #isFetchImminent(): boolean {
    if (this.#beingWritten.size === 0 || this.#pendingWrites.sizeBytes > quickWriteBytesMax)
      return false
    for (const { partition } of this.#beingWritten.keys())
      if (partition.fsyncsBeforeAck) return false
    return true
  }

  stop(): void {
    this.#isStopped = true
    this.#context.imminentFetches.remove(this.#options.leader)
    if (this.#writeTimer) this.#context.timers.cancel(this.#writeTimer)
    if (this.#backoffTimer) this.#context.timers.cancel(this.#backoffTimer)
    for (const { partition } of this.#followed.values()) this.#detach(partition)
  }

  /**
   * Sends fetches until the pipeline is full, and one more if there are updates that should
   * supersede a fetch that is waiting at the leader.
   */
  send(): void {
    while (this.#trySend());
  }

  #trySend(): boolean {
    if (this.#isStopped || this.#backoffTimer || this.#pendingWrites.freeBytes < 0) return false
    const { inFlight, isActive } = this.#pipeline
    // The leader must be notified of a full disk before it accepts records that this replica cannot
    // store.
    const hasUpdates =
      this.#changed.size > 0 ||
      (this.#isIdle && this.#context.fullDisks.isAnyLocalFull) ||
      (isActive && this.#forgotten.size > 0)
    if (!this.#pipeline.maySend(hasUpdates)) return false
    if (this.#followed.size === 0 && this.#forgotten.size === 0) return false
    const { peers, leader } = this.#options
    const expectsRecords =
      !isActive && inFlight === 1 && (this.#expectsResend || peers.isResponseArriving?.(leader))
    const deferred = expectsRecords ? this.#partitionsAwaitingRecords() : noPartitions
    if (deferred.size > 0 && deferred.size === this.#changed.size) return false
    if (this.#pipeline.nextEpoch > sessionEpochMax) this.#resetSession()
    this.#isIdle &&= !hasUpdates
    this.#sendFetch(deferred)
    return true
  }

  #sendFetch(deferred: ReadonlySet<FollowedPartition>): void {
    const { brokerId, brokerEpoch, clock, config, fullDisks, table } = this.#context
    const { peers, leader } = this.#options
    const waitMs = (this.#isIdle && config.replicaFetchIdleWaitMs) || config.replicaFetchWaitMaxMs
    const sessionId = this.#sessionId
    const sessionEpoch = this.#pipeline.nextEpoch
    const partitions = this.#takeChangedPartitions(sessionEpoch, deferred)
    const request = {
      replicaId: brokerId,
      brokerEpoch: brokerEpoch(),
      sessionId,
      sessionEpoch,
      // With no partitions left, the fetch only removes partitions from the session.
      maxWaitMs: this.#followed.size === 0 ? 0 : waitMs,
      minBytes: config.replicaFetchMinBytes,
      maxBytes: config.replicaFetchResponseMaxBytes,
      partitions,
      forgotten: [...this.#forgotten.values()],
      diskState: fullDisks.localState,
      fullLogDirs: fullDisks.fullLogDirs,
      leaderIncarnationId:
        sessionEpoch === 0 ? (table.image.brokers.get(leader)?.incarnationId ?? null) : null,
      machineId: sessionEpoch === 0 ? this.#context.machineId : null,
      pipeline: this.#pipeline.nextRequest(this.#pendingWrites.freeBytes, this.#followed.size > 0),
    }
    this.#forgotten.clear()
    const sentMs = clock.monotonicMs()
    peers.fetch(leader, request).then(
      response => {
        if (sessionId === this.#sessionId) this.#onResponse(response, sessionEpoch, sentMs)
      },
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        if (sessionId === this.#sessionId) this.#onFailure({ err: error })
      },
    )
  }

  /**
   * Returns the changed partitions whose records may be in the response being received. Including
   * them now would make that response stale, and the leader would send the same records again.
   */
  #partitionsAwaitingRecords(): ReadonlySet<FollowedPartition> {
    const isAtRequestedOffset = ({ requested, partition }: FollowedPartition): boolean =>
      requested?.fetchOffset === partition.log.logEndOffset
    return new Set([...this.#changed].filter(isAtRequestedOffset))
  }

  #takeChangedPartitions(
    sessionEpoch: number,
    deferred: ReadonlySet<FollowedPartition>,
  ): ReplicaFetchPartition[] {
    const listed: ReplicaFetchPartition[] = []
    for (const followed of this.#changed) {
      if (deferred.has(followed)) continue
      const { partition, follower } = followed
      // The flusher resumes the partition.
      if (!followed.mayAcknowledge) {
        this.#options.flusher.request(partition)
        continue
      }
      if (this.#mustStayOutOfIsr(partition) || this.#context.jbod?.isPlacementPending(partition)) {
        this.#retryAfter(hungDiskRetryMs, followed)
        continue
      }
      if (this.#waitsForDirectory(followed)) continue
      const maxBytes = this.#throttledMaxBytes(followed)
      if (maxBytes === null) continue
      const requested = followed.takePosition(sessionEpoch)
      const { measurement } = follower
      listed.push({
        topicId: partition.topicId,
        partition: partition.partition,
        partitionEpoch: partition.image.partitionEpoch,
        logStartOffset: partition.log.logStartOffset,
        remoteOffsetCount: partition.log.logStartOffset - partition.logStartOffset,
        extent: measurement?.version === partition.log.version ? measurement.extent : null,
        isDamaged: partition.health.kind !== 'healthy',
        // A missing prefix means that the log's oldest segment files were deleted manually.
        hasMissingPrefix: this.#context.missingPrefixes.get(partition.log) !== null,
        logDirIndex: this.#context.jbod?.dirOf(partition.topicId, partition.partition)?.index ?? 0,
        // A replica with a full disk would drop the records, but still needs the leader's log start
        // offset.
        maxBytes: follower.isDiskFull ? 1 : maxBytes,
        isPipelined: followed.isPipelined,
        // The fetch of a log comparison also replaces `partitionEpoch` and `maxBytes`.
        ...requested,
      })
    }
    this.#changed.clear()
    for (const followed of deferred) this.#changed.add(followed)
    return listed
  }

  /**
   * True if this replica must not fetch because its disk is hung. A fetch would add it back to the
   * ISR, where it would stall the next write.
   */
  #mustStayOutOfIsr({ image: { isr }, effectiveMinIsr }: Partition): boolean {
    const { hungDisk, brokerId } = this.#context
    return hungDisk?.isHung() === true && !isr.includes(brokerId) && isr.length >= effectiveMinIsr
  }

  /**
   * Returns null while the partition is throttled. The leader sends nothing more until a fetch
   * includes it again.
   */
  #throttledMaxBytes(followed: FollowedPartition): number | null {
    const { brokerId, config, throttles } = this.#context
    const { partition, follower } = followed
    const maxBytes = config.replicaFetchMaxBytes
    if (!throttles.follower.appliesTo(partition)) return maxBytes
    const hadCaughtUp = followed.hasCaughtUp
    followed.hasCaughtUp = follower.matchesLeaderLog === true && follower.lag === 0
    if (followed.hasCaughtUp || partition.image.isr.includes(brokerId)) return maxBytes
    // The replica was caught up, so the leader's high watermark waits for it. Send one minimal
    // fetch without throttling, so that the leader sees that it has fallen behind again.
    if (hadCaughtUp) return 1
    const wake = (): boolean => {
      if (this.#isStopped || this.#find(partition) !== followed) return false
      if (!followed.backoffTimer) this.#changed.add(followed)
      this.send()
      return true
    }
    const lagging = { partition, lag: follower.lag, maxBytes, wake }
    return throttles.follower.acquire(followed, lagging) || null
  }

  readonly #linkRoundTripMs = (): number | null =>
    this.#options.peers.roundTripMs?.(this.#options.leader) ?? null

  #onResponse(response: ReplicaFetchResponse, sessionEpoch: number, sentMs: number): void {
    if (this.#isStopped) return
    const { pipeline } = response
    if (response.sessionUnknown || pipeline === null) {
      this.#onFailure({ reason: 'session unknown' })
      return
    }
    const nowMs = this.#context.clock.monotonicMs()
    const sampleMs = nowMs - sentMs - pipeline.waitedUs / 1000
    this.#pipeline.onRoundTrip(sampleMs, response, nowMs, this.#linkRoundTripMs)
    let results: readonly ReplicaFetchResult[]
    try {
      results = this.#pipeline.receive(response, sessionEpoch)
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      return this.#onFailure({ err: error })
    }
    const { lastEpoch } = pipeline
    this.#contact.lastResponseMs = nowMs
    this.#responseNumber++
    this.#failures = 0
    this.#expectsResend = false
    this.#isIdle = response.partitions.length === 0 && lastEpoch === this.#pipeline.nextEpoch - 1
    for (const result of results) this.#apply(result, lastEpoch)
    // The log has either copied or discarded the records.
    for (const { records } of response.partitions) freeBuffer(records)
    if (this.#isFetchImminent()) this.#context.imminentFetches.add(this.#options.leader)
    this.#sendWhenWritten()
  }

  #apply(result: ReplicaFetchResult, lastEpoch: number): void {
    const followed = this.#followed.get(result.topicId, result.partition)
    if (!followed?.requested || followed.backoffTimer) return
    const { partition, follower, requested } = followed
    const { isActive } = this.#pipeline
    // A later fetch included the partition, so this response is for an outdated position.
    if (followed.requestedInEpoch > lastEpoch) {
      this.#expectsResend ||= result.records.length > 0
      if (isActive) followed.onStaleResult(result)
      if (followed.awaitsResend) this.#changed.delete(followed)
      this.#options.applyStale(partition, follower, result)
      return
    }
    const { awaitsResend } = followed
    followed.awaitsResend = false
    // Compaction leaves gaps between batches, so the records alone would not reveal skipped ones.
    if (isActive && result.fetchOffset !== requested.fetchOffset) {
      this.#interrupt(followed)
      this.#changed.add(followed)
      return
    }
    if (partition.config.throttledReplicas !== undefined)
      this.#context.throttles.follower.recordUsage(followed, result.records.length)
    if (result.records.length > 0 && this.#waitsForDirectory(followed)) return
    const applied = this.#options.apply(partition, follower, requested, result)
    // A repair has replaced the log, so this entry must not be fetched again.
    if (this.#find(partition) !== followed) return
    const isApplied = applied !== 'backOff' && applied !== 'stop'
    if (isApplied) follower.contact.onSuccess()
    else follower.contact.onFailure(this.#context.clock.monotonicMs())
    if (isActive && isApplied) {
      const mayPipeline = !this.#isThrottled(partition) && followed.tryAdvance(result)
      if (applied === 'idle' && mayPipeline !== followed.isPipelined) this.#changed.add(followed)
      if (!mayPipeline) this.#interrupt(followed)
    }
    switch (applied) {
      case 'again':
        followed.failures = 0
        this.#changed.add(followed)
        return
      case 'idle':
        followed.failures = 0
        if (awaitsResend) this.#changed.add(followed)
        return
      case 'flushing':
        followed.failures = 0
        this.#pendingWrites.add(partition, result.records.length)
        if (this.#pendingWrites.isDirectorySlow(partition)) this.#pendingWrites.markSlow(partition)
        else if (!this.#beingWritten.has(followed))
          this.#beingWritten.set(followed, this.#responseNumber)
        return
      case 'backOff':
        this.#backOffFrom(followed, result.errorCode)
        return
      case 'stop':
        this.#detach(partition)
        return
    }
  }

  /** A throttle on either side grants one result at a time. */
  #isThrottled(partition: Partition): boolean {
    const { brokerId, throttles } = this.#context
    if (!partition.config.throttledReplicas || partition.image.isr.includes(brokerId)) return false
    return (
      throttles.follower.appliesTo(partition) ||
      isThrottledReplica(partition, 'leader', this.#options.leader)
    )
  }

  #interrupt(followed: FollowedPartition): void {
    if (followed.interrupt()) this.#pipeline.pause(followed.partition)
  }

  #backOffFrom(followed: FollowedPartition, errorCode: number): void {
    const { logEvent } = this.#context
    const { partition } = followed
    logEvent('debug', 'replica fetch of a partition failed', {
      topic: partition.topicName,
      partition: partition.partition,
      leader: this.#options.leader,
      errorCode: errorCode === errorCodes.NONE ? undefined : errorCode,
    })
    this.#retryAfter(this.#delayMs(followed.failures++), followed)
  }

  #retryAfter(delayMs: number, followed: FollowedPartition): void {
    const { timers, clock } = this.#context
    this.#interrupt(followed)
    this.#changed.delete(followed)
    if (followed.backoffTimer) timers.cancel(followed.backoffTimer)
    followed.backoffTimer = timers.scheduleAt(clock.monotonicMs() + delayMs, () => {
      followed.backoffTimer = null
      this.#changed.add(followed)
      this.send()
    })
  }

  /**
   * The link or the session was lost, and with it the leader's cached positions, so start a new
   * session with all partitions.
   */
  #onFailure(fields: Record<string, unknown>): void {
    const { timers, clock, logEvent } = this.#context
    if (this.#isStopped) return
    logEvent('debug', 'replica fetch failed', { leader: this.#options.leader, ...fields })
    this.#resetSession()
    if (this.#backoffTimer) timers.cancel(this.#backoffTimer)
    this.#backoffTimer = timers.scheduleAt(
      clock.monotonicMs() + this.#delayMs(this.#failures++),
      () => {
        this.#backoffTimer = null
        this.send()
      },
    )
  }

  #delayMs(failures: number): number {
    const maxMs = this.#context.config.replicaFetchBackoffMs
    const delayMs = backoffMs(initialBackoffMs, failures, maxMs)
    return delayMs + this.#context.random.between(0, Math.ceil(delayMs / 4))
  }

  #resetSession(): void {
    this.#newSession()
    for (const followed of this.#followed.values()) {
      followed.interrupt()
      followed.requested = null
      if (!followed.backoffTimer) this.#changed.add(followed)
    }
    this.#forgotten.clear()
  }

  #newSession(): void {
    this.#sessionId = this.#context.random.between(1, sessionEpochMax)
    this.#pipeline = new FetchPipeline()
    this.#expectsResend = false
    this.#isIdle = false
  }

  #detach(partition: Partition): FollowedPartition | undefined {
    const followed = this.#find(partition)
    if (!followed) return undefined
    if (followed.backoffTimer) this.#context.timers.cancel(followed.backoffTimer)
    this.#followed.delete(partition.topicId, partition.partition)
    this.#changed.delete(followed)
    this.#postponed.delete(followed)
    this.#beingWritten.delete(followed)
    this.#pendingWrites.release(followed.partition, Infinity)
    this.#interrupt(followed)
    return followed
  }

  #find({ topicId, partition }: Partition): FollowedPartition | undefined {
    return this.#followed.get(topicId, partition)
  }
}
