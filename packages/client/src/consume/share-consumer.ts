import { setTimeout as sleep } from 'node:timers/promises'
import { apis } from '@trimaran/protocol'
import { type ClientOptions, ClusterClient } from '../cluster-client.ts'
import { ClientError, ConnectionError } from '../errors.ts'
import {
  HeartbeatManager,
  resolveAssignment,
  type ResolvedPartition,
  type TopicPartitions,
} from '../groups/heartbeats.ts'
import { toPartitionName } from '../partition-name.ts'
import {
  type AcknowledgeFailure,
  acknowledgeTypes,
  type AcquiredRecord,
  ShareSession,
} from './share-session.ts'

/**
 * The group, topics and fetch limits of a `ShareConsumer`. The group config
 * `share.auto.offset.reset` determines where a new group starts.
 */
export interface ShareConsumerOptions extends ClientOptions {
  readonly groupId: string
  readonly topics: readonly string[]
  /**
   * The maximum number of records acquired per fetch. By default a fetch acquires complete batches,
   * up to about 500 records.
   */
  readonly maxRecords?: number | undefined
  /**
   * How long a fetch waits for records (default 500). Acknowledgements to the same leader can be
   * delayed by this much.
   */
  readonly maxWaitMs?: number | undefined
}

/**
 * How a share consumer acknowledges a record.
 *
 * - `accept`: the record was processed.
 * - `release`: redeliver it, up to the group's delivery limit.
 * - `reject`: never redeliver it.
 * - `renew`: extend its acquisition lock, because processing is taking longer.
 */
export type AcknowledgeType = 'accept' | 'release' | 'reject' | 'renew'

const defaultWaitMs = 500
/**
 * The maximum values of the options. Heartbeats can queue behind a fetch, so `maxWaitMs` must be
 * well below the session and request timeouts.
 */
const limits = { maxRecords: 2 ** 31 - 1, maxWaitMs: 5000 }
/** The backoff after a failed fetch, and between metadata refreshes for a leaderless partition. */
const backoffMs = 50

/**
 * A member of a share group (KIP-932), which consumes topics as a queue. Each record that `poll`
 * returns is locked for this member until it is acknowledged, the lock expires or the consumer
 * closes. Each consumer has its own connections, because leaders tie the locks to them.
 */
export class ShareConsumer {
  readonly #client: ClusterClient
  readonly #options: ShareConsumerOptions
  readonly #heartbeats: HeartbeatManager
  /** Share sessions by leader id. */
  readonly #sessions = new Map<number, ShareSession>()
  /**
   * Sessions with pending acknowledgements. A session that has closed stays here, so that `commit`
   * reports its acknowledgements as failed.
   */
  readonly #uncommitted = new Set<ShareSession>()
  /** In-flight acknowledgement requests. */
  readonly #sending = new Set<Promise<void>>()
  /** Each partition's last acknowledgement failure that `commit` has not reported yet. */
  readonly #failures = new Map<string, AcknowledgeFailure>()
  /** The session and partition through which each record must be acknowledged. */
  readonly #origins = new WeakMap<AcquiredRecord, readonly [ShareSession, ResolvedPartition]>()
  /**
   * Leaders with a fetch in flight. Fetches outlive a poll, so that an idle leader does not delay
   * the others.
   */
  readonly #fetching = new Set<number>()
  readonly #waitingPolls = new Set<() => void>()
  #fetched: AcquiredRecord[] = []
  /** Failed fetches by leader id. A leader is not fetched from until a poll throws its error. */
  readonly #errors = new Map<number, unknown>()
  #partitions: readonly ResolvedPartition[] = []
  /**
   * The assignment from which `#partitions` was resolved, or null if metadata must be refreshed.
   */
  #resolvedAssignment: readonly TopicPartitions[] | null = null
  #closing: Promise<AcknowledgeFailure[]> | null = null

  constructor(options: ShareConsumerOptions) {
    const { groupId, topics } = options
    if (typeof groupId !== 'string' || groupId === '')
      throw badOption('A share consumer needs a groupId.')
    if (!Array.isArray(topics) || topics.length === 0)
      throw badOption("A share consumer needs topics, as in topics: ['jobs'].")
    for (const [name, max] of Object.entries(limits)) {
      const value = options[name as keyof typeof limits] ?? 1
      if (!Number.isInteger(value) || value < 1 || value > max)
        throw badOption(`${name} must be an integer from 1 to ${max}, not ${value}.`)
    }
    this.#options = options
    this.#client = new ClusterClient(options)
    this.#heartbeats = new HeartbeatManager(this.#client, {
      groupId,
      api: apis.shareGroupHeartbeat,
      send: (coordinator, member) =>
        coordinator.request(apis.shareGroupHeartbeat, {
          ...member,
          rackId: null,
          subscribedTopicNames: topics,
        }),
      onAssignment: () => this.#wake(),
    })
  }

  get isClosed(): boolean {
    return this.#closing !== null
  }

  /**
   * Sends pending acknowledgements and resolves as soon as records arrive. Returns no records after
   * `waitMs` or once closed. Each failed fetch rejects one poll, which may be a later one.
   */
  async poll(waitMs: number = defaultWaitMs): Promise<AcquiredRecord[]> {
    const deadlineMs = performance.now() + waitMs
    try {
      await this.#sendAllAcknowledgements(false)
      while (this.#fetched.length === 0 && !this.isClosed) {
        await this.#startFetches()
        await this.#waitForChange(deadlineMs)
        this.#throwOldestError()
        if (performance.now() >= deadlineMs) break
      }
    } catch (error) {
      if (!this.isClosed) throw error
    }
    const records = this.#fetched
    this.#fetched = []
    return this.isClosed ? [] : records
  }

  /**
   * Acknowledges a record returned by `poll`. The next `commit`, `poll` or `close` sends the
   * acknowledgement.
   */
  acknowledge(record: AcquiredRecord, type: AcknowledgeType = 'accept'): void {
    const origin = this.#origins.get(record)
    if (origin === undefined)
      throw badOption("acknowledge requires a record object returned by this consumer's poll.")
    if (!Object.hasOwn(acknowledgeTypes, type) || String(type) === 'gap')
      throw badOption(
        `The acknowledgement type must be accept, release, reject or renew, not ${type}.`,
      )
    const [session, topicPartition] = origin
    const { offset } = record
    session.acknowledge(topicPartition, {
      firstOffset: offset,
      lastOffset: offset,
      type: acknowledgeTypes[type],
    })
    this.#uncommitted.add(session)
  }

  /**
   * Sends pending acknowledgements and returns the failures since the last `commit`, per partition.
   */
  async commit(): Promise<AcknowledgeFailure[]> {
    await this.#sendAllAcknowledgements(false)
    const failures = [...this.#failures.values()]
    this.#failures.clear()
    return failures
  }

  /**
   * Commits, releases the records that are still locked, and leaves the group. Resolves as `commit`
   * does.
   */
  close(): Promise<AcknowledgeFailure[]> {
    this.#closing ??= this.#close()
    this.#wake()
    return this.#closing
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close()
  }

  async #close(): Promise<AcknowledgeFailure[]> {
    // Mark the client as shutting down, so that requests fail fast if no broker is reachable.
    this.#client.leave()
    try {
      for (const session of this.#sessions.values()) this.#uncommitted.add(session)
      await this.#sendAllAcknowledgements(true)
      await this.#heartbeats.leave()
      return await this.commit()
    } finally {
      await this.#client.close()
    }
  }

  async #sendAllAcknowledgements(closesSession: boolean): Promise<void> {
    const started = [...this.#uncommitted].map(session =>
      this.#sendAcknowledgements(session, closesSession),
    )
    await Promise.all([...started, ...this.#sending])
  }

  async #sendAcknowledgements(session: ShareSession, closesSession: boolean): Promise<void> {
    this.#uncommitted.delete(session)
    const sending = session.commit(closesSession).then(failures => {
      for (const failure of failures) this.#failures.set(toPartitionName(failure), failure)
    })
    this.#sending.add(sending)
    await sending.finally(() => this.#sending.delete(sending))
  }

  async #startFetches(): Promise<void> {
    const heartbeats = this.#heartbeats
    if (!heartbeats.isMember) await heartbeats.join()
    const { assignment } = heartbeats
    if (this.#resolvedAssignment !== assignment) {
      const { resolved, isComplete } = await resolveAssignment(
        this.#client,
        this.#options.topics,
        assignment,
      )
      this.#partitions = resolved.filter(({ leaderId }) => leaderId >= 0)
      this.#resolvedAssignment =
        isComplete && this.#partitions.length === resolved.length ? assignment : null
    }
    for (const [leaderId, partitions] of Map.groupBy(this.#partitions, each => each.leaderId)) {
      if (this.#fetching.has(leaderId) || this.#fetched.length > 0) continue
      if (this.#errors.has(leaderId)) continue
      this.#fetching.add(leaderId)
      void this.#fetch(leaderId, partitions)
        .catch(error => this.#errors.set(leaderId, error))
        .finally(() => {
          this.#fetching.delete(leaderId)
          this.#wake()
        })
    }
  }

  #throwOldestError(): void {
    const [oldest] = this.#errors
    if (oldest === undefined) return
    const [leaderId, error] = oldest
    this.#errors.delete(leaderId)
    throw error
  }

  /** Waits until a fetch ends or the assignment changes. */
  async #waitForChange(deadlineMs: number): Promise<void> {
    if (this.#fetched.length > 0 || this.#errors.size > 0 || this.isClosed) return
    const isResolved = this.#resolvedAssignment === this.#heartbeats.assignment
    const waitMs = Math.min(isResolved ? defaultWaitMs : backoffMs, deadlineMs - performance.now())
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, Math.max(0, waitMs))
    this.#waitingPolls.add(resolve)
    await promise
    this.#waitingPolls.delete(resolve)
    clearTimeout(timer)
  }

  #wake(): void {
    for (const wake of this.#waitingPolls) wake()
  }

  async #fetch(leaderId: number, partitions: readonly ResolvedPartition[]): Promise<void> {
    try {
      const session = await this.#getOrOpenSession(leaderId)
      // Acknowledge gaps (acquired offsets without a record) now. If the last response had only
      // gaps, the caller has nothing to acknowledge, and they would hold back the group's start
      // offset.
      await this.#sendAcknowledgements(session, false)
      if (this.isClosed) return
      const { maxWaitMs = defaultWaitMs, maxRecords } = this.#options
      const fetched = await session.fetch(partitions, maxWaitMs, maxRecords)
      for (const [topicPartition, records] of fetched.acquired) {
        for (const record of records) this.#origins.set(record, [session, topicPartition])
        this.#fetched = this.#fetched.concat(records)
      }
      if (fetched.errors.length > 0) throw fetched.errors[0]
      if (!fetched.needsMetadataRefresh) return
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      // Mark the broker as suspect, so that metadata requests try it last.
      this.#client.doubt(leaderId)
    }
    await sleep(backoffMs)
    this.#resolvedAssignment = null
  }

  async #getOrOpenSession(leaderId: number): Promise<ShareSession> {
    const existing = this.#sessions.get(leaderId)
    if (existing?.isOpen === true) return existing
    const member = { groupId: this.#options.groupId, memberId: this.#heartbeats.memberId }
    const session = new ShareSession(await this.#client.broker(leaderId, 'fetch'), member)
    this.#sessions.set(leaderId, session)
    return session
  }
}

const badOption = (text: string): ClientError => new ClientError(text, { kind: 'badOption' })
