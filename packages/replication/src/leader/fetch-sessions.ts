import { type BrokerId, EndOfIterationTask, partitionKey, Timer } from '@trimaran/common'
import { offsetAfter } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '../channels.ts'
import { fetchSpacingMs, pendingWriteBytesMax } from '../fetch-limits.ts'
import type { Services } from '../services.ts'
import type { Partition } from '../partition.ts'
import type { PartitionName } from '../types.ts'
import { FileReadSlots } from './file-read-slots.ts'
import { type FetchSession, FollowerPosition, type ReadPosition } from './follower-position.ts'
import { type PositionResult, ResponseDraft } from './response-draft.ts'
import { ResponseWindow } from './response-window.ts'
import { chunkSizeOf } from './wide-produce.ts'

export type FetchSessionsServices = Services<
  'clock' | 'config' | 'imminentFetches' | 'links' | 'metrics' | 'table' | 'timers'
>

/**
 * A high watermark update waits this long to piggyback on records, which saves most of the round
 * trips that it would cause. Only consumers that fetch from followers notice the delay. At 100
 * records/s, a delay of 5 ms would cost a third of the CPU time.
 */
export const highWatermarkLingerMs = 50
/**
 * Once half of a deep pipeline's fetches are used, responses are this far apart. Otherwise a burst
 * of small writes would use all of them, and the next write would wait a round trip for another.
 */
const pacingMs = 2 * fetchSpacingMs
/** With a shorter round trip, pacing would save little latency and limit the throughput. */
const pacedDepthMin = 8
/**
 * A busy follower fetches rarely. At one chunk per fetch, a wide produce could make it leave
 * the ISR, so positions that have waited this long get larger chunks.
 */
const deferralMaxMs = 1_000
/** A follower appends a response without interruption, which takes up to 50 ms for this many. */
const overdueChunksMax = 8
/** Each peer needs one session. The limit allows for brokers that restarted with a different id. */
const sessionsMax = 2048

/**
 * The leader side of incremental replica fetches, modelled on KIP-227. A session caches the
 * follower's positions, so requests and responses list only the partitions that changed. Appends
 * and high watermark changes queue their partition's positions, so a fetch costs O(changed
 * partitions), and an idle pair of brokers exchanges one message per `maxWaitMs`.
 *
 * A fetch is completed at the end of the event loop iteration in which data became available, so
 * that all appends of that iteration are sent together, or slightly later if this broker is about
 * to send that follower a fetch of its own, so that both share a socket write (`ImminentFetches`).
 * Each follower has one session, and a new one replaces the old.
 *
 * On a long link the follower keeps several fetches waiting here, so that records can be sent while
 * earlier responses are in flight. `ResponseWindow` limits their bytes.
 */
export class FetchSessions {
  readonly #context: FetchSessionsServices
  readonly #sessions = new Map<BrokerId, FetchSession>()
  /** Positions in partitions that are not hosted here (yet). */
  readonly #unhosted = new Map<string, Set<FollowerPosition>>()
  readonly #ready = new Set<FetchSession>()
  readonly #endOfIteration: EndOfIterationTask

  constructor(context: FetchSessionsServices) {
    this.#context = context
    this.#endOfIteration = new EndOfIterationTask(context.clock, () => this.#respondToReady())
  }

  get size(): number {
    return this.#sessions.size
  }

  get #budgetBytes(): number {
    return this.#context.config.pendingWriteBytesMax ?? pendingWriteBytesMax
  }

  /** Finds or creates the session of a fetch. Returns null if the follower must start a new one. */
  open(request: ReplicaFetchRequest): FetchSession | null {
    const session = this.#sessionFor(request)
    if (!session) return null
    session.brokerEpoch = request.brokerEpoch
    const { links, table } = this.#context
    const linkBytes = links.sendWindowBytes?.(request.replicaId) ?? Infinity
    session.window.onFetch(request.pipeline, linkBytes, this.#budgetBytes)
    // A follower with urgent updates supersedes its oldest fetch, which gets an empty response.
    while (session.delayedFetches.length >= session.window.depth) this.#finish(session, [])
    session.epoch = request.sessionEpoch
    session.lastFetchMs = this.#context.clock.monotonicMs()
    for (const name of request.pipeline.paused) {
      const position = this.#find(session, name, table.get(name.topicId, name.partition))
      if (!position) continue
      position.rewind()
      position.awaitsNextFetch = true
    }
    for (const name of request.forgotten) this.#forget(session, name)
    return session
  }

  /** Stores a fetch position and queues it for the response. */
  updatePosition(
    session: FetchSession,
    requested: ReplicaFetchPartition,
    hosted: Partition | undefined,
  ): FollowerPosition {
    let position = this.#find(session, requested, hosted)
    if (position) {
      position.update(requested)
    } else {
      // Reuse the partition's topic id string, to avoid retaining the copy in the decoded message.
      position = new FollowerPosition(session, requested, hosted?.topicId ?? requested.topicId)
      session.positions.add(position)
      this.#attach(position)
    }
    position.enqueue()
    return position
  }

  /**
   * Delays the fetch until `read` finds enough data among the queued positions, or until its
   * deadline.
   */
  delayFetch(
    session: FetchSession,
    request: ReplicaFetchRequest,
    read: ReadPosition,
  ): Promise<ReplicaFetchResponse> {
    return new Promise(respond => {
      const arrivedMs = this.#context.clock.monotonicMs()
      session.delayedFetches.push({ request, read, respond, arrivedMs })
      this.#armDeadline(session)
      if (hasWork(session)) this.#scheduleResponse(session)
    })
  }

  /**
   * Records were appended, or the role or log start changed. Delayed fetches complete at the end of
   * this event loop iteration.
   */
  wake(positions: readonly FollowerPosition[]): void {
    for (const position of positions) {
      position.enqueue()
      if (position.isQueued) this.#scheduleResponse(position.session)
    }
  }

  /**
   * Like `wake`, for the appends of a wide produce. A follower writes a whole response before it
   * fetches again, so thousands of them in one response would delay every other partition.
   */
  wakeInChunks(positions: readonly FollowerPosition[], nowMs: number): void {
    for (const position of positions) {
      if (position.awaitsNextFetch) continue
      const { session } = position
      session.deferred ??= new Map()
      if (!session.deferred.has(position)) session.deferred.set(position, nowMs)
      this.#scheduleResponse(session)
    }
  }

  /**
   * Only the high watermark has advanced. Delayed fetches complete within `highWatermarkLingerMs`.
   */
  wakeSoon(positions: readonly FollowerPosition[]): void {
    for (const position of positions) {
      position.enqueue()
      if (position.isQueued) this.#linger(position.session)
    }
  }

  /**
   * Responds immediately if the follower's response is scheduled, or was waiting for an outgoing
   * fetch.
   */
  respondIfReady(replicaId: BrokerId): void {
    const session = this.#sessions.get(replicaId)
    if (session && this.#ready.delete(session)) this.#tryRespond(session, 'endOfIteration')
  }

  /** Attaches the positions that were waiting for this broker to host the partition. */
  onHosted(partition: Partition): void {
    const key = partitionKey(partition.topicId, partition.partition)
    const waiting = this.#unhosted.get(key)
    if (!waiting) return
    this.#unhosted.delete(key)
    for (const position of waiting) partition.addPosition(position)
    this.wake(partition.followerPositions)
  }

  /**
   * This broker no longer hosts the partition. Followers are notified, and their positions are kept
   * in case it returns.
   */
  onUnhosted(partition: Partition): void {
    const positions = partition.takePositions()
    for (const position of positions) position.rewind()
    this.wake(positions)
    for (const position of positions) this.#attach(position)
  }

  /** Closes the sessions of brokers that have left the cluster. */
  closeDeparted(): void {
    const { brokers } = this.#context.table.image
    for (const [replicaId, session] of this.#sessions)
      if (!brokers.has(replicaId)) this.#close(session)
  }

  stop(): void {
    this.#endOfIteration.stop()
    for (const session of this.#sessions.values()) this.#close(session)
  }

  #sessionFor(request: ReplicaFetchRequest): FetchSession | null {
    const existing = this.#sessions.get(request.replicaId)
    if (request.sessionEpoch !== 0) {
      const isNextEpoch =
        existing?.sessionId === request.sessionId && request.sessionEpoch === existing.epoch + 1
      return existing && isNextEpoch ? existing : null
    }
    // A delayed first fetch from an earlier incarnation must not close the current incarnation's
    // session.
    if (existing && request.brokerEpoch < existing.brokerEpoch) return null
    if (existing) this.#close(existing)
    if (this.#sessions.size >= sessionsMax) return null
    const window = new ResponseWindow()
    const session: FetchSession = {
      replicaId: request.replicaId,
      sessionId: request.sessionId,
      brokerEpoch: request.brokerEpoch,
      epoch: 0,
      lastFetchMs: 0,
      positions: new Set(),
      queue: [],
      awaitingMetadata: new Set(),
      fileReads: new FileReadSlots(window),
      delayedFetches: [],
      deadlineTimer: new Timer(() => this.#tryRespond(session, 'deadline')),
      lingerTimer: new Timer(() => this.#tryRespond(session, 'lingered')),
      pacingTimer: new Timer(() => this.#tryRespond(session, 'endOfIteration')),
      window,
      turn: 0,
      fragmented: null,
    }
    this.#sessions.set(request.replicaId, session)
    return session
  }

  /** Searches the positions of all followers of the partition, which are few. */
  #find(
    session: FetchSession,
    name: PartitionName,
    hosted: Partition | undefined,
  ): FollowerPosition | undefined {
    const candidates =
      hosted?.followerPositions ??
      this.#unhosted.get(partitionKey(name.topicId, name.partition)) ??
      []
    for (const position of candidates) if (position.session === session) return position
    return undefined
  }

  #attach(position: FollowerPosition): void {
    const { topicId, partition } = position
    const hosted = this.#context.table.get(topicId, partition)
    if (hosted) return hosted.addPosition(position)
    const key = partitionKey(topicId, partition)
    const waiting = this.#unhosted.get(key)
    if (waiting) waiting.add(position)
    else this.#unhosted.set(key, new Set([position]))
  }

  #detach(position: FollowerPosition): void {
    position.rewind()
    const hosted = this.#context.table.get(position.topicId, position.partition)
    if (hosted) return hosted.removePosition(position)
    const key = partitionKey(position.topicId, position.partition)
    const waiting = this.#unhosted.get(key)
    waiting?.delete(position)
    if (waiting?.size === 0) this.#unhosted.delete(key)
  }

  #forget(session: FetchSession, name: PartitionName): void {
    const position = this.#find(
      session,
      name,
      this.#context.table.get(name.topicId, name.partition),
    )
    if (!position) return
    session.positions.delete(position)
    session.awaitingMetadata.delete(position)
    session.deferred?.delete(position)
    session.fileReads.cancelWait(position)
    // The position may still be queued. This flag makes the queue skip it.
    position.awaitsNextFetch = true
    this.#detach(position)
  }

  #close(session: FetchSession): void {
    while (session.delayedFetches.length > 0) this.#finish(session, [])
    this.#context.timers.cancel(session.pacingTimer)
    this.#ready.delete(session)
    for (const position of session.positions) this.#detach(position)
    session.positions.clear()
    session.queue = []
    session.deferred?.clear()
    this.#sessions.delete(session.replicaId)
  }

  /** The newest fetch can shorten the wait, because the follower is no longer idle. */
  #armDeadline({ delayedFetches, deadlineTimer }: FetchSession): void {
    const oldest = delayedFetches[0]
    const newest = delayedFetches.at(-1)
    if (!oldest || !newest) return
    const { clock, timers } = this.#context
    const waitMs = Math.min(oldest.request.maxWaitMs, newest.request.maxWaitMs)
    if (!deadlineTimer.isArmed || clock.monotonicMs() + waitMs < deadlineTimer.deadlineMs)
      timers.arm(deadlineTimer, waitMs)
  }

  #scheduleResponse(session: FetchSession): void {
    if (session.delayedFetches.length === 0 || session.pacingTimer.isArmed) return
    this.#ready.add(session)
    if (!this.#context.imminentFetches.has(session.replicaId)) this.#endOfIteration.request()
  }

  #respondToReady(): void {
    const { imminentFetches } = this.#context
    const ready = [...this.#ready].filter(({ replicaId }) => !imminentFetches.has(replicaId))
    for (const session of ready) this.#ready.delete(session)
    for (const session of ready) this.#tryRespond(session, 'endOfIteration')
  }

  #linger({ delayedFetches, lingerTimer }: FetchSession): void {
    if (delayedFetches.length > 0 && !lingerTimer.isArmed)
      this.#context.timers.arm(lingerTimer, highWatermarkLingerMs)
  }

  #logEndOffset({ topicId, partition }: FollowerPosition): number {
    return this.#context.table.get(topicId, partition)?.logEndOffset ?? 0
  }

  /**
   * True if the log has more records after this result. A follower with such a backlog does not
   * wait for `minBytes`, because batches are not split, and those that fit its size limits may
   * never add up to it.
   */
  readonly #hasMore = ({ position, result }: PositionResult): boolean =>
    result.fragment !== null ||
    offsetAfter(result.records, position.sendOffset) < this.#logEndOffset(position)

  /** A long link gets larger chunks, so that a wide produce does not take many round trips. */
  #enqueueChunk({ deferred, window }: FetchSession, nowMs: number): void {
    if (!deferred?.size) return
    const chunkSize = chunkSizeOf(this.#context.clock)
    let count = 0
    for (const [position, sinceMs] of deferred) {
      const chunksMax = nowMs - sinceMs < deferralMaxMs ? 1 : overdueChunksMax
      if (count++ >= Math.max(chunksMax, window.depth) * chunkSize) return
      deferred.delete(position)
      position.enqueue()
    }
  }

  /**
   * Reads the queued positions and completes the oldest fetch if there is enough to send. At the
   * end of an event loop iteration, that requires `minBytes` of records, an error or a divergence.
   * After lingering, a high watermark update is enough. At the deadline, even an empty response is
   * sent.
   */
  #tryRespond(session: FetchSession, trigger: 'endOfIteration' | 'lingered' | 'deadline'): void {
    const { delayedFetches, window } = session
    const delayedFetch = delayedFetches[0]
    if (!delayedFetch) return
    const isDeadline = trigger === 'deadline'
    if (isDeadline) for (const position of session.awaitingMetadata) position.enqueue()
    const nowMs = this.#context.clock.monotonicMs()
    this.#enqueueChunk(session, nowMs)
    const { minBytes, sessionEpoch } = delayedFetch.request
    const draft = new ResponseDraft(session, delayedFetch, {
      nowMs,
      isDeadline,
      budgetBytes: this.#budgetBytes,
    })
    const { results, sizeBytes, bytesByClass, isFull } = draft
    const isUrgent = ({ position, result }: PositionResult): boolean =>
      result.errorCode !== errorCodes.NONE ||
      result.diverging !== null ||
      (result.records.length === 0 &&
        (trigger === 'lingered' || result.syncEndOffset > position.sentSyncEndOffset))
    const isEnough =
      sizeBytes > 0 && (sizeBytes >= minBytes || isFull || results.some(this.#hasMore))
    if (!isDeadline && !isEnough && !results.some(isUrgent)) {
      for (const { position } of results) position.enqueue()
      if (results.length > 0) this.#linger(session)
      if (session.fileReads.canStart || hasDeferred(session) || draft.hasReclassified)
        this.#scheduleResponse(session)
      return
    }
    for (const { position, result } of results)
      position.markSent(result, this.#logEndOffset(position), nowMs)
    const { metrics, timers } = this.#context
    metrics.followerFetchBytes.record(sizeBytes)
    metrics.bytesOut.add(sizeBytes)
    if (sizeBytes > 0) {
      window.onResponse(sessionEpoch, bytesByClass)
      session.turn++
    }
    this.#finish(
      session,
      results.map(({ result }) => result),
    )
    if (window.depth >= pacedDepthMin && 2 * delayedFetches.length < window.depth)
      timers.arm(session.pacingTimer, pacingMs)
    if (hasWork(session)) this.#scheduleResponse(session)
  }

  #finish(session: FetchSession, partitions: readonly ReplicaFetchResult[]): void {
    const delayedFetch = session.delayedFetches.shift()
    if (!delayedFetch) return
    const { clock, timers } = this.#context
    timers.cancel(session.deadlineTimer)
    timers.cancel(session.lingerTimer)
    this.#armDeadline(session)
    const waitedUs = Math.round((clock.monotonicMs() - delayedFetch.arrivedMs) * 1000)
    const pipeline = { lastEpoch: session.epoch, waitedUs }
    delayedFetch.respond({ sessionUnknown: false, partitions, pipeline })
  }
}

const hasDeferred = ({ deferred }: FetchSession): boolean => (deferred?.size ?? 0) > 0

const hasWork = (session: FetchSession): boolean =>
  hasDeferred(session) ||
  session.queue.length > 0 ||
  session.fragmented !== null ||
  session.fileReads.canStart
