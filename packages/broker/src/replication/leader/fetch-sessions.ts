import { type BrokerId, EndOfTurn, partitionKey } from '@trimaran/common'
import { offsetAfter } from '@trimaran/log'
import { errorCodes } from '@trimaran/protocol'
import type {
  ReplicaFetchPartition,
  ReplicaFetchRequest,
  ReplicaFetchResponse,
  ReplicaFetchResult,
} from '../../channels.ts'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'
import type { PartitionName } from '../types.ts'
import { type FetchSession, FollowerPosition, type ReadPosition } from './follower-position.ts'

/**
 * A new high watermark waits this long for records to travel with, which saves most of the answers and fetches that it
 * would cause. Only consumers that read from followers notice the delay.
 */
export const highWatermarkLingerMs = 50
/**
 * One answer has at most this many bytes of records, unless a single batch is larger. Nodes cut messages above 1 MiB
 * and join them again, and a large answer keeps the follower's event loop busy. A follower that is behind fetches again
 * at once.
 */
export const responseBytesMax = 960 * 1024
/** So many reads of files are kept for one follower, each of at most one answer's size, or of one batch. */
export const readingFilesMax = 8
/** Each other broker needs one session. This leaves room for brokers that have restarted under another id. */
const sessionsMax = 2048

interface Found {
  readonly position: FollowerPosition
  readonly result: ReplicaFetchResult
}

/**
 * The leader's side of incremental fetches (after KIP-227). A session remembers what the follower asked for. A fetch
 * names only what changed at the follower, an answer only what changed here. Appends and new high watermarks queue the
 * positions of their partition, so a fetch costs O(changed partitions), and an idle pair of brokers one message per
 * `maxWaitMs`.
 *
 * A fetch is answered at the end of the turn in which there is something to say, so that all appends of a turn travel
 * together, or a moment later with a fetch that is due (`DueFetches`). There is one session per follower: a new one
 * replaces the old.
 */
export class FetchSessions {
  readonly #context: ReplicationContext
  readonly #sessions = new Map<BrokerId, FetchSession>()
  /** Positions in partitions that are not hosted here (yet). */
  readonly #unhosted = new Map<string, Set<FollowerPosition>>()
  readonly #ready = new Set<FetchSession>()
  readonly #endOfTurn: EndOfTurn

  constructor(context: ReplicationContext) {
    this.#context = context
    this.#endOfTurn = new EndOfTurn(context.clock, () => this.#answerReady())
  }

  get size(): number {
    return this.#sessions.size
  }

  /** Finds or begins the session of a fetch. Returns null if the follower has to begin a new one. */
  open(request: ReplicaFetchRequest): FetchSession | null {
    const session = this.#sessionFor(request)
    if (!session) return null
    session.brokerEpoch = request.brokerEpoch
    session.epoch = request.sessionEpoch
    // A fetch overtakes a parked one if it has news that cannot wait. The parked one is answered without partitions.
    this.#finish(session, [])
    for (const name of request.forgotten) this.#forget(session, name)
    return session
  }

  /** Stores the position that a fetch names, and queues it for the answer. */
  updatePosition(
    session: FetchSession,
    named: ReplicaFetchPartition,
    hosted: Partition | undefined,
  ): FollowerPosition {
    let position = this.#find(session, named, hosted)
    if (position) {
      position.update(named)
    } else {
      // The position shares the partition's id string, because the decoded message holds a copy of its own.
      position = new FollowerPosition(session, named, hosted?.topicId ?? named.topicId)
      session.positions.add(position)
      this.#attach(position)
    }
    this.#enqueue(position)
    return position
  }

  /** Holds the fetch until `read` finds enough for an answer among the queued positions, or until its deadline. */
  park(
    session: FetchSession,
    request: ReplicaFetchRequest,
    read: ReadPosition,
  ): Promise<ReplicaFetchResponse> {
    return new Promise(answer => {
      const { clock, timers } = this.#context
      const deadlineTimer = timers.at(clock.monotonicMs() + request.maxWaitMs, () =>
        this.#tryAnswer(session, 'deadline'),
      )
      session.parked = { request, read, answer, deadlineTimer, lingerTimer: null }
      if (session.queue.length > 0 || mayBeginRead(session)) this.#answerAtEndOfTurn(session)
    })
  }

  /** Records were appended, or the role or log start changed: parked fetches are answered at the end of this turn. */
  wake(positions: readonly FollowerPosition[]): void {
    for (const position of positions) {
      this.#enqueue(position)
      if (position.isQueued) this.#answerAtEndOfTurn(position.session)
    }
  }

  /** Only the high watermark has moved: parked fetches are answered within `highWatermarkLingerMs`. */
  wakeSoon(positions: readonly FollowerPosition[]): void {
    for (const position of positions) {
      this.#enqueue(position)
      if (position.isQueued) this.#linger(position.session)
    }
  }

  /** Answers the follower at once, if it would be answered at the end of this turn or has waited for a due fetch. */
  answerIfReady(replicaId: BrokerId): void {
    const session = this.#sessions.get(replicaId)
    if (session && this.#ready.delete(session)) this.#tryAnswer(session, 'endOfTurn')
  }

  /** This broker hosts the partition from now on. The partition takes the positions that waited for it. */
  onHosted(partition: Partition): void {
    const key = partitionKey(partition.topicId, partition.partition)
    const waiting = this.#unhosted.get(key)
    if (!waiting) return
    this.#unhosted.delete(key)
    for (const position of waiting) partition.addPosition(position)
    this.wake(partition.positions)
  }

  /** This broker stops hosting the partition. Its followers are told, and their positions wait in case it comes back. */
  onUnhosted(partition: Partition): void {
    const positions = partition.takePositions()
    for (const position of positions) position.dropFromFile()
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
    this.#endOfTurn.stop()
    for (const session of this.#sessions.values()) this.#close(session)
  }

  #sessionFor(request: ReplicaFetchRequest): FetchSession | null {
    const known = this.#sessions.get(request.replicaId)
    if (request.sessionEpoch !== 0) {
      const follows =
        known?.sessionId === request.sessionId && request.sessionEpoch === known.epoch + 1
      return known && follows ? known : null
    }
    // The first fetch of an earlier incarnation may arrive late. It must not end the session of the present one.
    if (known && request.brokerEpoch < known.brokerEpoch) return null
    if (known) this.#close(known)
    if (this.#sessions.size >= sessionsMax) return null
    const session: FetchSession = {
      replicaId: request.replicaId,
      sessionId: request.sessionId,
      brokerEpoch: request.brokerEpoch,
      epoch: 0,
      positions: new Set(),
      queue: [],
      awaitingMetadata: new Set(),
      readingFiles: new Set(),
      awaitingRead: new Set(),
      parked: null,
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
    const among =
      hosted?.positions ?? this.#unhosted.get(partitionKey(name.topicId, name.partition)) ?? []
    for (const position of among) if (position.session === session) return position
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
    position.dropFromFile()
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
    session.awaitingRead.delete(position)
    // The position may still be queued. It is marked as answered, so that it is skipped there.
    position.isAnswered = true
    this.#detach(position)
  }

  #close(session: FetchSession): void {
    this.#finish(session, [])
    this.#ready.delete(session)
    for (const position of session.positions) this.#detach(position)
    session.positions.clear()
    session.queue = []
    this.#sessions.delete(session.replicaId)
  }

  #enqueue(position: FollowerPosition): void {
    if (position.isQueued || position.isAnswered) return
    position.isQueued = true
    position.session.queue.push(position)
  }

  #answerAtEndOfTurn(session: FetchSession): void {
    if (!session.parked) return
    this.#ready.add(session)
    if (!this.#context.dueFetches.has(session.replicaId)) this.#endOfTurn.request()
  }

  #answerReady(): void {
    const { dueFetches } = this.#context
    const ready = [...this.#ready].filter(({ replicaId }) => !dueFetches.has(replicaId))
    for (const session of ready) this.#ready.delete(session)
    for (const session of ready) this.#tryAnswer(session, 'endOfTurn')
  }

  #linger(session: FetchSession): void {
    const { parked } = session
    if (!parked || parked.lingerTimer) return
    const { clock, timers } = this.#context
    parked.lingerTimer = timers.at(clock.monotonicMs() + highWatermarkLingerMs, () => {
      parked.lingerTimer = null
      this.#tryAnswer(session, 'lingered')
    })
  }

  /** A follower with a backlog does not wait for `minBytes`, which whole batches within its limits may never reach. */
  readonly #hasMore = ({ position, result }: Found): boolean => {
    const partition = this.#context.table.get(position.topicId, position.partition)
    return offsetAfter(result.records, position.fetchOffset) < (partition?.logEndOffset ?? 0)
  }

  /**
   * Reads the queued positions, and answers the parked fetch if that is worth a message. At the end of a turn it takes
   * `minBytes` of records, an error or a divergence. After lingering, a high watermark is enough. At the deadline even
   * an empty answer goes out.
   */
  #tryAnswer(session: FetchSession, occasion: 'endOfTurn' | 'lingered' | 'deadline'): void {
    const parked = session.parked
    if (!parked) return
    const isDeadline = occasion === 'deadline'
    if (isDeadline) for (const position of session.awaitingMetadata) this.#enqueue(position)
    const { request } = parked
    const queue = [...takeNextToRead(session), ...session.queue]
    session.queue = []
    const found: Found[] = []
    const roomBytes = Math.min(request.maxBytes, responseBytesMax)
    let sizeBytes = 0
    let isUrgent = isDeadline
    for (const position of queue) {
      position.isQueued = false
      if (position.isAnswered) continue
      const maxBytes = roomBytes - sizeBytes
      if (maxBytes <= 0) {
        this.#enqueue(position)
        continue
      }
      const result = parked.read(position, { maxBytes, minOneBatch: sizeBytes === 0, isDeadline })
      if (result === 'awaitsMetadata') session.awaitingMetadata.add(position)
      else session.awaitingMetadata.delete(position)
      if (result === 'awaitsRead') session.awaitingRead.add(position)
      else session.awaitingRead.delete(position)
      if (result === 'noRoom') this.#enqueue(position)
      if (typeof result === 'string') continue
      found.push({ position, result })
      sizeBytes += result.records.length
      if (result.errorCode !== errorCodes.NONE || result.diverging) isUrgent = true
      else if (occasion === 'lingered' && result.records.length === 0) isUrgent = true
    }
    const isEnough = sizeBytes > 0 && (sizeBytes >= request.minBytes || found.some(this.#hasMore))
    if (!isUrgent && !isEnough) {
      for (const { position } of found) this.#enqueue(position)
      if (found.length > 0) this.#linger(session)
      if (mayBeginRead(session)) this.#answerAtEndOfTurn(session)
      return
    }
    for (const { position, result } of found) position.markSent(result)
    this.#context.metrics.followerFetchBytes.record(sizeBytes)
    this.#context.metrics.bytesOut.add(sizeBytes)
    this.#finish(
      session,
      found.map(({ result }) => result),
    )
  }

  #finish(session: FetchSession, partitions: readonly ReplicaFetchResult[]): void {
    const parked = session.parked
    if (!parked) return
    session.parked = null
    const { timers } = this.#context
    timers.cancel(parked.deadlineTimer)
    if (parked.lingerTimer) timers.cancel(parked.lingerTimer)
    parked.answer({ sessionUnknown: false, partitions })
  }
}

const mayBeginRead = ({ awaitingRead, readingFiles }: FetchSession): boolean =>
  awaitingRead.size > 0 && readingFiles.size < readingFilesMax

/** Takes as many waiting positions as may begin a read. A look at all of them for each answer would be quadratic. */
function takeNextToRead({ awaitingRead, readingFiles }: FetchSession): FollowerPosition[] {
  const taken: FollowerPosition[] = []
  for (const position of awaitingRead) {
    if (readingFiles.size + taken.length >= readingFilesMax) break
    awaitingRead.delete(position)
    if (!position.isQueued) taken.push(position)
  }
  return taken
}
