/**
 * Incremental fetch sessions for consumers (KIP-227). The broker caches each consumer's partitions,
 * so that requests and responses list only those that changed. A consumer of 500 partitions with
 * traffic on three sends and receives three.
 */
import { countPartitions } from '../metadata/topics.ts'
import {
  type Clock,
  Pace,
  type Principal,
  type Random,
  type Steps,
  type TopicId,
  ordinaryNameLengthMax,
} from '@trimaran/common'
import { errorCodes, type apis, type RequestOf, type ResponseOf } from '@trimaran/protocol'

type Request = RequestOf<typeof apis.fetch>
type TopicRequest = Request['topics'][number]
type PartitionRequest = TopicRequest['partitions'][number]
type TopicResponse = ResponseOf<typeof apis.fetch>['responses'][number]
type PartitionResponse = TopicResponse['partitions'][number]

/** Maximum partitions cached across all sessions: 40 MB at 200 bytes each. */
const partitionsMax = 200_000
/** Kafka's min.incremental.fetch.session.eviction.ms, which is not configurable there either. */
const idleBeforeEvictionMs = 120_000
const epochMax = 2 ** 31 - 1

interface SessionPartition {
  readonly key: string
  readonly topic: string
  readonly topicId: TopicId
  requested: PartitionRequest
  /** The last high watermark sent to the consumer. It is −1 initially and after an error. */
  highWatermark: number
  logStartOffset: number
}

/** Consecutive partitions of one topic. In a session, `cached` has the state of each. */
export interface FetchedTopic extends TopicRequest {
  readonly cached?: readonly SessionPartition[]
}

type PartitionState = Pick<
  PartitionResponse,
  'errorCode' | 'highWatermark' | 'logStartOffset' | 'records'
>

/** True if an incremental response can omit a partition that is not diverging or redirected. */
export const isUnchanged = (cached: SessionPartition, state: PartitionState): boolean =>
  state.highWatermark === cached.highWatermark &&
  state.logStartOffset === cached.logStartOffset &&
  state.errorCode === errorCodes.NONE &&
  state.records?.length === 0

/**
 * A fetch covers either the partitions in the request (full) or those in its session (incremental).
 */
export type SessionFetch =
  | { readonly kind: 'rejected'; readonly errorCode: number }
  | { readonly kind: 'full'; readonly session: ConsumerSession | null }
  | { readonly kind: 'incremental'; readonly session: ConsumerSession }

/** Remembers which partitions one consumer reads from this broker, and from which offsets. */
export class ConsumerSession {
  readonly sessionId: number
  /**
   * True from request version 13, which identifies topics by id. Fixed for the life of the session.
   */
  readonly usesTopicIds: boolean
  /**
   * The session is invisible to other principals, because its responses would reveal topic names.
   */
  readonly owner: Principal | null
  /** The session epoch expected in the next request. */
  nextEpoch = 1
  lastUsedMs: number
  /** True while only a part of a request's changes has been applied. */
  isUpdating = false
  /**
   * Partitions in serving order. A partition that returned records moves to the end, for fairness.
   */
  readonly #partitions = new Map<string, SessionPartition>()

  constructor(sessionId: number, usesTopicIds: boolean, owner: Principal | null, nowMs: number) {
    this.owner = owner
    this.sessionId = sessionId
    this.usesTopicIds = usesTopicIds
    this.lastUsedMs = nowMs
  }

  get size(): number {
    return this.#partitions.size
  }

  #toPartitionKey(topic: Pick<TopicRequest, 'topic' | 'topicId'>, partition: number): string {
    return `${this.usesTopicIds ? topic.topicId : topic.topic}/${partition}`
  }

  *update({ topics, forgottenTopicsData }: Request, clock: Clock): Steps {
    const pace = new Pace(clock, countPartitions(topics) + countPartitions(forgottenTopicsData))
    for (const topic of forgottenTopicsData) {
      for (const partition of topic.partitions) {
        this.#partitions.delete(this.#toPartitionKey(topic, partition))
        if (pace.endsStep()) yield
      }
    }
    for (const topic of topics) {
      for (const requested of topic.partitions) {
        const key = this.#toPartitionKey(topic, requested.partition)
        const cached = this.#partitions.get(key)
        if (cached !== undefined) cached.requested = requested
        else {
          const { topic: name, topicId } = topic
          this.#partitions.set(key, {
            key,
            topic: name,
            topicId: topicId as TopicId,
            requested,
            highWatermark: -1,
            logStartOffset: -1,
          })
        }
        if (pace.endsStep()) yield
      }
    }
  }

  /** Lists all partitions of the session in request format. */
  *topics(clock: Clock): Steps<FetchedTopic[]> {
    const topics: FetchedTopic[] = []
    let last:
      | (TopicRequest & { partitions: PartitionRequest[]; cached: SessionPartition[] })
      | undefined
    const partitions = this.#partitions.values()
    const pace = new Pace(clock, this.size)
    // Between two steps, a request on another connection may reorder the partitions.
    for (const cached of pace.isWide ? [...partitions] : partitions) {
      const { topic, topicId } = cached
      if (last?.topic !== topic || last.topicId !== topicId)
        topics.push((last = { topic, topicId, partitions: [], cached: [] }))
      last.partitions.push(cached.requested)
      last.cached.push(cached)
      if (pace.endsStep()) yield
    }
    return topics
  }

  find(topic: TopicRequest, partition: number): SessionPartition | undefined {
    return this.#partitions.get(this.#toPartitionKey(topic, partition))
  }

  onSent(cached: SessionPartition, state: PartitionState): void {
    // An error is reported in every response, and the partition is reported once more when it
    // clears.
    cached.highWatermark = state.errorCode === errorCodes.NONE ? state.highWatermark : -1
    cached.logStartOffset = state.logStartOffset ?? -1
    // A request on another connection may have removed the partition meanwhile.
    if (state.records?.length === 0 || this.#partitions.get(cached.key) !== cached) return
    this.#partitions.delete(cached.key)
    this.#partitions.set(cached.key, cached)
  }
}

/** No topic has such a name, and sessions would keep a copy of it in each partition's key. */
const hasLongName = ({ topics }: Request): boolean =>
  topics.some(({ topic }) => topic.length > ordinaryNameLengthMax)

interface Requester {
  readonly principal: Principal | null
}

export interface ConsumerSessionsOptions {
  readonly clock: Clock
  readonly random: Random
  /** The largest number of sessions (max.incremental.fetch.session.cache.slots). */
  readonly slots: number
}

export class ConsumerSessions {
  readonly #options: ConsumerSessionsOptions
  /** The least recently used session comes first. */
  readonly #sessions = new Map<number, ConsumerSession>()
  /**
   * The latest session created by each connection. Some clients create one per fetch and never
   * reuse it.
   */
  readonly #lastCreated = new WeakMap<object, ConsumerSession>()
  #partitionCount = 0

  constructor(options: ConsumerSessionsOptions) {
    this.#options = options
  }

  get size(): number {
    return this.#sessions.size
  }

  get partitionCount(): number {
    return this.#partitionCount
  }

  *fetch(request: Request, usesTopicIds: boolean, connection: Requester): Steps<SessionFetch> {
    const { sessionId, sessionEpoch } = request
    const cachedSession = this.#sessions.get(sessionId)
    const session = cachedSession?.owner === connection.principal ? cachedSession : undefined
    if (sessionEpoch <= 0) {
      if (session !== undefined) this.#close(session)
      const created = sessionEpoch === 0 ? this.#create(request, usesTopicIds, connection) : null
      const isOpen = created !== null && (yield* this.#update(created, request))
      return { kind: 'full', session: isOpen ? created : null }
    }
    if (session === undefined)
      return { kind: 'rejected', errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND }
    if (session.nextEpoch !== sessionEpoch || session.isUpdating)
      return { kind: 'rejected', errorCode: errorCodes.INVALID_FETCH_SESSION_EPOCH }
    if (session.usesTopicIds !== usesTopicIds)
      return { kind: 'rejected', errorCode: errorCodes.FETCH_SESSION_TOPIC_ID_ERROR }
    session.nextEpoch = sessionEpoch === epochMax ? 1 : sessionEpoch + 1
    this.#touch(session)
    const isOpen = yield* this.#update(session, request)
    if (isOpen && session.size > 0 && !hasLongName(request)) return { kind: 'incremental', session }
    // Close an empty session, as Kafka does, or one that would exceed a limit.
    this.#close(session)
    return isOpen && session.size === 0
      ? { kind: 'full', session: null }
      : { kind: 'rejected', errorCode: errorCodes.FETCH_SESSION_ID_NOT_FOUND }
  }

  #create(request: Request, usesTopicIds: boolean, connection: Requester): ConsumerSession | null {
    const last = this.#lastCreated.get(connection)
    if (last?.nextEpoch === 1) this.#close(last)
    const count = countPartitions(request.topics)
    if (count === 0 || hasLongName(request) || !this.#ensureCapacity(count)) return null
    const nowMs = this.#options.clock.monotonicMs()
    const session = new ConsumerSession(this.#newId(), usesTopicIds, connection.principal, nowMs)
    this.#sessions.set(session.sessionId, session)
    this.#lastCreated.set(connection, session)
    return session
  }

  /** Evicts long-idle sessions if necessary. Returns whether the new session fits. */
  #ensureCapacity(partitionCount: number): boolean {
    const { clock, slots } = this.#options
    const isFull = (): boolean =>
      this.#sessions.size >= slots || this.#partitionCount + partitionCount > partitionsMax
    for (const oldest of this.#sessions.values()) {
      if (!isFull() || clock.monotonicMs() - oldest.lastUsedMs <= idleBeforeEvictionMs) break
      this.#close(oldest)
    }
    return !isFull()
  }

  #newId(): number {
    for (;;) {
      const id = this.#options.random.between(1, epochMax)
      if (!this.#sessions.has(id)) return id
    }
  }

  #touch(session: ConsumerSession): void {
    session.lastUsedMs = this.#options.clock.monotonicMs()
    this.#sessions.delete(session.sessionId)
    this.#sessions.set(session.sessionId, session)
  }

  /**
   * Returns false if the session was closed between two steps, or would exceed the limit. A session
   * whose update fails or is cancelled is closed, because it differs from the client's.
   */
  *#update(session: ConsumerSession, request: Request): Steps<boolean> {
    const steps = session.update(request, this.#options.clock)
    session.isUpdating = true
    try {
      while (this.#sessions.get(session.sessionId) === session) {
        const before = session.size
        const { done } = steps.next()
        this.#partitionCount += session.size - before
        if (this.#partitionCount > partitionsMax) break
        if (done === true) {
          session.isUpdating = false
          return true
        }
        yield
      }
      return false
    } finally {
      if (session.isUpdating) this.#close(session)
    }
  }

  #close(session: ConsumerSession): void {
    if (this.#sessions.delete(session.sessionId)) this.#partitionCount -= session.size
  }
}
