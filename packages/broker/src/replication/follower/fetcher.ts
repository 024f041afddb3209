import {
  backoffMs,
  type BrokerId,
  ByPartition,
  ClusterError,
  free,
  partitionKey,
  type Timer,
} from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReplicaFetchChannel,
  ReplicaFetchPartition,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '../../channels.ts'
import type { ReplicationContext } from '../context.ts'
import type { Flusher } from '../flusher.ts'
import type { Partition } from '../partition.ts'
import type { PartitionName } from '../types.ts'
import type { FetchPosition, FollowerState } from './follower-state.ts'

interface ReplicaFetcherOptions {
  readonly leader: BrokerId
  readonly peers: ReplicaFetchChannel
  readonly flusher: Flusher
  /** Appends to or truncates the partition's log, as the answer demands. */
  readonly apply: (
    partition: Partition,
    follower: FollowerState,
    asked: FetchPosition,
    result: ReplicaFetchResult,
  ) => Applied
  /** Handles an answer to an earlier position, of which only the leader's high watermark still counts. */
  readonly applyLate: (
    partition: Partition,
    follower: FollowerState,
    result: ReplicaFetchResult,
  ) => void
}

/**
 * Tells the fetcher how to go on with a partition after an answer.
 * - 'again': the next fetch names the partition.
 * - 'idle': the log has not changed, so the leader still knows its position.
 * - 'flushing': the next fetch may name the partition only after `resume`.
 * - 'backOff': the partition is fetched again after a pause.
 * - 'stop': the log has failed, so nothing more is fetched for it.
 */
export type Applied = 'again' | 'idle' | 'flushing' | 'backOff' | 'stop'

interface Followed {
  readonly partition: Partition
  readonly follower: FollowerState
  /** The answer is judged by this position, which the last fetch named. It is null before the session's first. */
  asked: FetchPosition | null
  /** The session epoch of the last fetch that named the partition. Answers to earlier ones are out of date. */
  askedIn: number
  failures: number
  backOff: Timer | null
  /** Bytes of the last answer that may not be written yet. */
  unwrittenBytes: number
  /** The last fetch told the leader that this replica of a throttled partition has caught up. */
  hasCaughtUp: boolean
}

/** The first pause is short, so that a moved leader is found soon. It doubles up to replica.fetch.backoff.ms. */
const backOffFirstMs = 20
const hungDiskRetryMs = 1_000
/**
 * How long the next fetch waits until the records of the last answer are written. A healthy disk needs much less, and
 * then one fetch claims all of them. If a disk is slow, the other partitions go on after this time.
 */
const writeWaitMaxMs = 20
/** The kernel takes this many bytes in less time than it takes to wake the thread that writes them. */
const quickWriteBytesMax = 32 * 1024
/** While more bytes than this from one leader wait in memory for the disk, that leader gets no more fetches. */
export const unwrittenBytesMax = 16 * 1024 * 1024
/** The session epoch is an int32 on the wire. */
const sessionEpochMax = 2 ** 31 - 1
const none: ReadonlySet<Followed> = new Set()

/**
 * Fetches all partitions that this broker follows from one leader broker, in one incremental session. The next fetch
 * goes out as soon as an answer is applied. A partition that joins does not wait for the long poll: another fetch
 * overtakes the parked one, which the leader then ends. At most two fetches are in flight.
 */
export class ReplicaFetcher {
  readonly #context: ReplicationContext
  readonly #options: ReplicaFetcherOptions
  readonly #followed = new ByPartition<Followed>()
  readonly #changed = new Set<Followed>()
  readonly #forgotten = new Map<string, PartitionName>()
  /** Partitions whose records from the last answer are being written. They are claimed only after that. */
  readonly #beingWritten = new Set<Followed>()
  #writeTimer: Timer | null = null
  #unwrittenBytes = 0
  #sessionId = 0
  /** The session epoch of the next request. */
  #sessionEpoch = 0
  #inFlight = 0
  /** The latest fetch has got an empty answer, or has gone out with the long wait that follows one. */
  #isIdle = false
  /** The last response had outdated records, which the leader sends again in the next one. */
  #expectsResend = false
  #failures = 0
  #backOff: Timer | null = null
  #isStopped = false

  constructor(context: ReplicationContext, options: ReplicaFetcherOptions) {
    this.#context = context
    this.#options = options
    this.#newSession()
  }

  get size(): number {
    return this.#followed.size
  }

  /** Begins to fetch the partition. If it was fetched already, it starts again with its new leader epoch. */
  add(partition: Partition, follower: FollowerState): void {
    this.#detach(partition)
    const followed: Followed = {
      partition,
      follower,
      asked: null,
      askedIn: 0,
      failures: 0,
      backOff: null,
      unwrittenBytes: 0,
      hasCaughtUp: false,
    }
    this.#followed.set(partition.topicId, partition.partition, followed)
    this.#changed.add(followed)
    this.#forgotten.delete(partitionKey(partition.topicId, partition.partition))
    // New metadata may mean that the leader is back, so the pause after a failure ends.
    if (this.#backOff) this.#context.timers.cancel(this.#backOff)
    this.#backOff = null
  }

  remove(partition: Partition): void {
    const followed = this.#detach(partition)
    if (!followed?.asked) return
    const { topicId, partition: number } = partition
    this.#forgotten.set(partitionKey(topicId, number), { topicId, partition: number })
  }

  /** Names the partition again although no answer changed it: after a write, an fsync, or new metadata. */
  resume(partition: Partition): void {
    const followed = this.#find(partition)
    if (!followed) return
    this.#markWritten(followed)
    if (followed.backOff) return
    this.#changed.add(followed)
    if (this.#beingWritten.delete(followed)) this.#sendWhenWritten()
    else this.send()
  }

  #markWritten(followed: Followed): void {
    this.#unwrittenBytes -= followed.unwrittenBytes
    followed.unwrittenBytes = 0
  }

  /** Sends the next fetch when all records of the last answer are written, so that one fetch claims them all. */
  #sendWhenWritten(): void {
    const { timers, clock, dueFetches } = this.#context
    if (this.#beingWritten.size > 0) {
      this.#writeTimer ??= timers.at(clock.monotonicMs() + writeWaitMaxMs, () => {
        this.#writeTimer = null
        this.#beingWritten.clear()
        this.#sendWhenWritten()
      })
      return
    }
    if (this.#writeTimer) timers.cancel(this.#writeTimer)
    this.#writeTimer = null
    this.send()
    dueFetches.settle(this.#options.leader)
  }

  /** Returns whether the next fetch waits only for writes that take as long as a system call does. */
  #isFetchDue(): boolean {
    if (this.#beingWritten.size === 0 || this.#unwrittenBytes > quickWriteBytesMax) return false
    for (const { partition } of this.#beingWritten) if (partition.fsyncsBeforeAck) return false
    return true
  }

  stop(): void {
    this.#isStopped = true
    this.#context.dueFetches.settle(this.#options.leader)
    if (this.#writeTimer) this.#context.timers.cancel(this.#writeTimer)
    if (this.#backOff) this.#context.timers.cancel(this.#backOff)
    for (const { partition } of this.#followed.values()) this.#detach(partition)
  }

  /** Sends the next fetch if none is in flight, or if there is news for a leader that has parked one. */
  send(): void {
    if (
      this.#isStopped ||
      this.#backOff ||
      this.#unwrittenBytes > (this.#context.config.unwrittenBytesMax ?? unwrittenBytesMax)
    )
      return
    const { brokerId, brokerEpoch, config, disks } = this.#context
    // The leader must hear of a full disk before it takes records that this replica cannot.
    const hasNews = this.#changed.size > 0 || (this.#isIdle && disks.own.state !== 'hasRoom')
    if (this.#inFlight > 1 || (this.#inFlight === 1 && !hasNews)) return
    if (this.#followed.size === 0 && (this.#forgotten.size === 0 || this.#inFlight > 0)) return
    const { peers, leader } = this.#options
    const expectsRecords =
      this.#inFlight === 1 && (this.#expectsResend || peers.isResponseArriving?.(leader))
    const held = expectsRecords ? this.#unmoved() : none
    if (held.size > 0 && held.size === this.#changed.size) return
    if (this.#sessionEpoch > sessionEpochMax) this.#beginAnew()
    this.#isIdle &&= !hasNews
    const waitMs = (this.#isIdle && config.replicaFetchIdleWaitMs) || config.replicaFetchWaitMaxMs
    const sessionId = this.#sessionId
    const sessionEpoch = this.#sessionEpoch++
    const partitions = this.#nameChanged(sessionEpoch, held)
    const request = {
      replicaId: brokerId,
      brokerEpoch: brokerEpoch(),
      sessionId,
      sessionEpoch,
      // If nothing is followed, the fetch only tells the leader what to forget.
      maxWaitMs: this.#followed.size === 0 ? 0 : waitMs,
      minBytes: config.replicaFetchMinBytes,
      maxBytes: config.replicaFetchResponseMaxBytes,
      partitions,
      forgotten: [...this.#forgotten.values()],
      diskState: disks.own.state,
    }
    this.#forgotten.clear()
    this.#inFlight++
    peers.fetch(leader, request).then(
      response => {
        if (sessionId === this.#sessionId) this.#onResponse(response, sessionEpoch)
      },
      (error: unknown) => {
        if (!(error instanceof ClusterError)) throw error
        if (sessionId === this.#sessionId) this.#onFailure({ err: error })
      },
    )
  }

  /**
   * Returns the changed partitions whose records may be in the response that is arriving. Naming them now would make
   * that response out of date, and the leader would send the same records again.
   */
  #unmoved(): ReadonlySet<Followed> {
    const isUnmoved = ({ asked, partition }: Followed): boolean =>
      asked?.fetchOffset === partition.log.logEndOffset
    return new Set([...this.#changed].filter(isUnmoved))
  }

  #nameChanged(sessionEpoch: number, held: ReadonlySet<Followed>): ReplicaFetchPartition[] {
    const named: ReplicaFetchPartition[] = []
    for (const followed of this.#changed) {
      if (held.has(followed)) continue
      const { partition, follower } = followed
      // Only durable records may be claimed, whichever process wrote them. The flusher resumes the partition.
      if (!partition.mayClaimAll) {
        this.#options.flusher.request(partition)
        continue
      }
      if (this.#mustStayOutOfIsr(partition)) {
        this.#retryAfter(hungDiskRetryMs, followed)
        continue
      }
      const maxBytes = this.#maxBytesOf(followed)
      if (maxBytes === null) continue
      const asked = follower.nextFetch(partition.log)
      followed.asked = asked
      followed.askedIn = sessionEpoch
      named.push({
        topicId: partition.topicId,
        partition: partition.partition,
        ...asked,
        partitionEpoch: partition.image.partitionEpoch,
        logStartOffset: partition.log.logStartOffset,
        lacksPrefix: this.#context.missingPrefixes.of(partition.log) !== null,
        // A replica that would drop the records asks for few. It still has to learn where its leader's log starts.
        maxBytes: follower.lacksRoom ? 1 : maxBytes,
      })
    }
    this.#changed.clear()
    for (const followed of held) this.#changed.add(followed)
    return named
  }

  /** A fetch would bring a hung disk back into the ISR, where it stalls the next write. */
  #mustStayOutOfIsr({ image: { isr }, effectiveMinIsr }: Partition): boolean {
    const { hungDisk, brokerId } = this.#context
    return hungDisk?.isHung() === true && !isr.includes(brokerId) && isr.length >= effectiveMinIsr
  }

  /** Returns null while the partition waits for the throttle. The leader sends nothing more until it is named again. */
  #maxBytesOf(followed: Followed): number | null {
    const { brokerId, config, throttles } = this.#context
    const { partition, follower } = followed
    const maxBytes = config.replicaFetchMaxBytes
    if (!throttles.follower.appliesTo(partition)) return maxBytes
    const hadCaughtUp = followed.hasCaughtUp
    followed.hasCaughtUp = follower.agreesWithLeader === true && follower.lag === 0
    if (followed.hasCaughtUp || partition.image.isr.includes(brokerId)) return maxBytes
    // The high watermark waits for this replica until the leader hears that it has fallen behind again.
    if (hadCaughtUp) return 1
    const wake = (): boolean => {
      if (this.#isStopped || this.#find(partition) !== followed) return false
      if (!followed.backOff) this.#changed.add(followed)
      this.send()
      return true
    }
    const copy = { partition, lag: follower.lag, maxBytes, wake }
    return throttles.follower.ask(followed, copy) || null
  }

  #onResponse(response: ReplicaFetchResponse, sessionEpoch: number): void {
    this.#inFlight--
    if (this.#isStopped) return
    if (response.sessionUnknown) {
      this.#onFailure({ reason: 'session unknown' })
      return
    }
    this.#failures = 0
    this.#expectsResend = false
    this.#isIdle = response.partitions.length === 0 && sessionEpoch === this.#sessionEpoch - 1
    for (const result of response.partitions) this.#apply(result, sessionEpoch)
    // The log has taken the records, or does not want them.
    for (const { records } of response.partitions) free(records)
    if (this.#isFetchDue()) this.#context.dueFetches.announce(this.#options.leader)
    this.#sendWhenWritten()
  }

  #apply(result: ReplicaFetchResult, sessionEpoch: number): void {
    const followed = this.#followed.get(result.topicId, result.partition)
    if (!followed?.asked || followed.backOff) return
    const { partition, follower, asked } = followed
    // A later fetch has named the partition, so this answer is to an earlier position.
    if (followed.askedIn > sessionEpoch) {
      this.#expectsResend ||= result.records.length > 0
      this.#options.applyLate(partition, follower, result)
      return
    }
    if (partition.config.throttledReplicas !== undefined)
      this.#context.throttles.follower.used(followed, result.records.length)
    const applied = this.#options.apply(partition, follower, asked, result)
    switch (applied) {
      case 'again':
        followed.failures = 0
        this.#changed.add(followed)
        return
      case 'idle':
        followed.failures = 0
        return
      case 'flushing':
        followed.failures = 0
        this.#beingWritten.add(followed)
        this.#markWritten(followed)
        followed.unwrittenBytes = result.records.length
        this.#unwrittenBytes += result.records.length
        return
      case 'backOff':
        this.#backOffFrom(followed, result.errorCode)
        return
      case 'stop':
        this.#detach(partition)
        return
    }
  }

  #backOffFrom(followed: Followed, errorCode: number): void {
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

  #retryAfter(delayMs: number, followed: Followed): void {
    const { timers, clock } = this.#context
    if (followed.backOff) timers.cancel(followed.backOff)
    followed.backOff = timers.at(clock.monotonicMs() + delayMs, () => {
      followed.backOff = null
      this.#changed.add(followed)
      this.send()
    })
  }

  /** The link or the session is gone, and with it what the leader knew, so a new session names every partition. */
  #onFailure(fields: Record<string, unknown>): void {
    const { timers, clock, logEvent } = this.#context
    if (this.#isStopped) return
    logEvent('debug', 'replica fetch failed', { leader: this.#options.leader, ...fields })
    this.#beginAnew()
    if (this.#backOff) timers.cancel(this.#backOff)
    this.#backOff = timers.at(clock.monotonicMs() + this.#delayMs(this.#failures++), () => {
      this.#backOff = null
      this.send()
    })
  }

  #delayMs(failures: number): number {
    const maxMs = this.#context.config.replicaFetchBackoffMs
    const delayMs = backoffMs(backOffFirstMs, failures, maxMs)
    return delayMs + this.#context.random.between(0, Math.ceil(delayMs / 4))
  }

  #beginAnew(): void {
    this.#newSession()
    for (const followed of this.#followed.values()) {
      followed.asked = null
      if (!followed.backOff) this.#changed.add(followed)
    }
    this.#forgotten.clear()
  }

  #newSession(): void {
    this.#sessionId = this.#context.random.between(1, sessionEpochMax)
    this.#sessionEpoch = 0
    this.#inFlight = 0
    this.#expectsResend = false
    this.#isIdle = false
  }

  #detach(partition: Partition): Followed | undefined {
    const followed = this.#find(partition)
    if (!followed) return undefined
    if (followed.backOff) this.#context.timers.cancel(followed.backOff)
    this.#followed.delete(partition.topicId, partition.partition)
    this.#changed.delete(followed)
    this.#beingWritten.delete(followed)
    this.#markWritten(followed)
    return followed
  }

  #find({ topicId, partition }: Partition): Followed | undefined {
    return this.#followed.get(topicId, partition)
  }
}
