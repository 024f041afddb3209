import {
  isWide,
  TopicPartitionMap,
  type EmitEvent,
  must,
  TimerQueue,
  schedulerOf,
  type Steps,
} from '@trimaran/common'
import type {
  AppendDeadLettersRequest,
  AppendDeadLettersResponse,
  ResumeDeadLettersRequest,
} from '@trimaran/coordinator'
import {
  areDeadLettersEnabled,
  hasDeadLetterQueue,
  resolveGroupSettings,
  type ShareGroupSettings,
} from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { PartitionName, Requester } from '@trimaran/replication'
import type { DeadLetterServices, DeadLetterStall } from '../dead-letters/context.ts'
import { DeadLetterQueues } from '../dead-letters.lazy.ts'
import type { ShareState } from '../share-state/share-state.ts'
import type { ShareContext } from './context.ts'
import { PoisonEvents } from './poison-events.ts'
import { ShareMetrics, type ShareStatus } from './share-metrics.ts'
import { SharePartition, ShareSession } from '../share-groups.lazy.ts'

/**
 * Maximum partitions across all sessions: 100 MB at up to 2 kB each, including the share partition.
 */
export const sessionPartitionsMax = 50_000

export const openingEpoch = 0
export const closingEpoch = -1

export interface ShareLeaderOptions extends DeadLetterServices {
  readonly shareState: ShareState
  readonly emit: EmitEvent
}

export interface SessionRequest {
  readonly groupId: string
  readonly memberId: string
  readonly shareSessionEpoch: number
}

interface Group {
  readonly groupId: string
  readonly sessions: Map<string, ShareSession>
  readonly partitions: TopicPartitionMap<SharePartition>
  /** By member id, the partitions of closed wide sessions that the member has yet to leave. */
  readonly leaving: Map<string, Set<SharePartition>>
}

/** The sessions of share consumers on this broker, and the share partitions that they use. */
export class ShareLeader {
  readonly #context: ShareContext
  readonly #sessionsMax: number
  readonly #options: ShareLeaderOptions
  readonly #groups = new Map<string, Group>()
  readonly #waits = new Set<() => void>()
  #deadLetters: DeadLetterQueues | null = null
  #sessionCount = 0
  #sessionPartitionCount = 0
  #isStopped = false

  constructor(options: ShareLeaderOptions) {
    const { nodeId, config, clock, image, replicas, logEvent, emit } = options
    const timers = new TimerQueue(clock)
    const metrics = new ShareMetrics(
      options.metrics.registry,
      () => this.statusInSteps(),
      () => this.#deadLetters?.pendingCount ?? 0,
    )
    this.#options = options
    this.#sessionsMax = config.shareSessionsMax
    this.#context = {
      clock,
      timers,
      replicas,
      state: options.shareState.persister,
      settingsOf: groupId =>
        resolveGroupSettings(image(), config.properties, groupId, nodeId).share,
      hasDeadLetterQueue: groupId => hasDeadLetterQueue(image(), groupId),
      deadLetters: () => this.#loadDeadLetters(),
      logEvent,
      emit,
      metrics,
      poisonEvents: new PoisonEvents({ clock, timers, emit, records: metrics.poisonRecords }),
    }
  }

  settingsOf(groupId: string): ShareGroupSettings {
    return this.#context.settingsOf(groupId)
  }

  /** Returns undefined if no session uses the share partition. */
  partition(groupId: string, { topicId, partition }: PartitionName): SharePartition | undefined {
    return this.#groups.get(groupId)?.partitions.get(topicId, partition)
  }

  /**
   * Returns the session that the request opens or continues, or an error code. A session that
   * replaces another keeps the member's locks, because the member may still be processing those
   * records.
   */
  openOrContinueSession(request: SessionRequest, connection: Requester): ShareSession | number {
    const { groupId, memberId, shareSessionEpoch: epoch } = request
    let session = this.#groups.get(groupId)?.sessions.get(memberId)
    if (epoch === openingEpoch) {
      if (this.#isStopped || connection.closed) return errorCodes.SHARE_SESSION_NOT_FOUND
      if (session === undefined && this.#sessionCount >= this.#sessionsMax)
        return errorCodes.SHARE_SESSION_LIMIT_REACHED
      session ??= this.#open(request)
      this.update(session, [], session.partitions)
      this.#bind(session, connection)
    } else if (session === undefined) return errorCodes.SHARE_SESSION_NOT_FOUND
    else if (epoch !== closingEpoch && epoch !== session.nextEpoch)
      return errorCodes.INVALID_SHARE_SESSION_EPOCH
    session.advance(epoch)
    return session
  }

  /** Returns false, and closes the session, if its partitions exceed the broker's limit. */
  update(
    session: ShareSession,
    added: readonly PartitionName[],
    forgotten: readonly PartitionName[],
  ): boolean {
    const before = session.size
    for (const name of added) session.add(name)
    for (const name of forgotten) session.forget(name)
    this.#sessionPartitionCount += session.size - before
    if (this.#sessionPartitionCount <= sessionPartitionsMax) return true
    this.close(session)
    return false
  }

  close(session: ShareSession): void {
    const group = this.#groups.get(session.groupId)
    if (group?.sessions.get(session.memberId) !== session) return
    group.sessions.delete(session.memberId)
    this.#sessionCount--
    this.#sessionPartitionCount -= session.size
    this.#leave(group, session.memberId, session.close())
    this.#dropIfEmpty(group)
  }

  #leave({ leaving }: Group, memberId: string, partitions: Set<SharePartition>): void {
    const { clock } = this.#context
    const pending = leaving.get(memberId)
    if (pending !== undefined) for (const partition of partitions) pending.add(partition)
    else if (isWide(clock, partitions.size)) {
      leaving.set(memberId, partitions)
      schedulerOf(clock).start({ name: 'share session close' }, leaveInSteps(leaving, memberId))
    } else for (const partition of partitions) partition.leave(memberId)
  }

  /** Resolves at the deadline, or when the connection closes or the broker stops. */
  wait(deadlineMs: number, connection: Requester): Promise<void> {
    if (this.#isStopped || connection.closed) return Promise.resolve()
    const { timers } = this.#context
    return new Promise(resolve => {
      const end = (): void => {
        timers.cancel(timer)
        unsubscribe()
        this.#waits.delete(end)
        resolve()
      }
      const timer = timers.scheduleAt(deadlineMs, end)
      const unsubscribe = connection.onClose(end)
      this.#waits.add(end)
    })
  }

  onMetadata(): void {
    if (!this.#isStopped && areDeadLettersEnabled(this.#options.image())) this.#loadDeadLetters()
  }

  /** Serves the leader of a share partition whose dead-letter partition this broker leads. */
  appendDeadLetters(request: AppendDeadLettersRequest): Promise<AppendDeadLettersResponse> {
    if (this.#isStopped) return Promise.resolve({ errorCode: errorCodes.NOT_LEADER_OR_FOLLOWER })
    return this.#loadDeadLetters().append(request)
  }

  /** Serves a share coordinator that stores archiving records for these share partitions. */
  resumeDeadLetters({ partitions }: ResumeDeadLettersRequest): void {
    if (this.#isStopped) return
    for (const key of partitions)
      this.#getOrCreatePartition(this.#getOrCreateGroup(key.groupId), key).resume()
  }

  deadLetterStalls(): DeadLetterStall[] {
    return this.#deadLetters?.stalls() ?? []
  }

  *statusInSteps(): Steps<ShareStatus> {
    let delayedFetches = 0
    let lockedRecords = 0
    for (const { sessions, partitions } of this.#groups.values()) {
      for (const { hasDelayedFetch } of sessions.values()) if (hasDelayedFetch) delayedFetches++
      for (const { window } of partitions.values()) lockedRecords += window?.lockCount ?? 0
      yield
    }
    const sessionPartitions = this.#sessionPartitionCount
    return {
      sessions: this.#sessionCount,
      sessionPartitions,
      delayedFetches,
      lockedRecords,
    }
  }

  /**
   * Completes all waiting requests. Locks are not released, so that a shutdown does not count as a
   * delivery attempt.
   */
  stop(): void {
    this.#isStopped = true
    for (const { sessions, partitions } of this.#groups.values()) {
      for (const partition of partitions.values()) partition.close()
      for (const session of sessions.values()) this.close(session)
    }
    for (const end of this.#waits) end()
    this.#context.poisonEvents.flush()
    this.#context.timers.stop()
  }

  #loadDeadLetters(): DeadLetterQueues {
    return (this.#deadLetters ??= new DeadLetterQueues({
      ...this.#options,
      timers: this.#context.timers,
      counters: this.#context.metrics.deadLetters,
      resumeLocally: request => this.resumeDeadLetters(request),
    }))
  }

  #getOrCreateGroup(groupId: string): Group {
    const group = this.#groups.get(groupId) ?? {
      groupId,
      sessions: new Map(),
      partitions: new TopicPartitionMap(),
      leaving: new Map(),
    }
    this.#groups.set(groupId, group)
    return group
  }

  #open({ groupId, memberId }: SessionRequest): ShareSession {
    const group = this.#getOrCreateGroup(groupId)
    const key = { groupId: group.groupId, memberId }
    const session = new ShareSession(this.#context, key, name => {
      // Leaving it later would release the locks of this session.
      const existing = group.partitions.get(name.topicId, name.partition)
      if (existing && group.leaving.get(memberId)?.delete(existing) === true)
        existing.leave(memberId)
      return this.#getOrCreatePartition(group, name)
    })
    group.sessions.set(memberId, session)
    this.#sessionCount++
    return session
  }

  /** The session is evicted when the connection that most recently opened it closes. */
  #bind(session: ShareSession, connection: Requester): void {
    session.unbind()
    session.unbind = connection.onClose(() => {
      const { groupId, memberId } = session
      this.#context.metrics.evictions.add()
      this.#context.logEvent('debug', 'share session evicted', { groupId, memberId })
      this.close(session)
    })
  }

  #getOrCreatePartition(group: Group, { topicId, partition }: PartitionName): SharePartition {
    const existing = group.partitions.get(topicId, partition)
    if (existing !== undefined) return existing
    const key = { groupId: group.groupId, topicId, partition }
    const created: SharePartition = new SharePartition(this.#context, key, () => {
      if (group.partitions.get(topicId, partition) !== created) return
      group.partitions.delete(topicId, partition)
      this.#dropIfEmpty(group)
    })
    group.partitions.set(topicId, partition, created)
    return created
  }

  #dropIfEmpty({ groupId, sessions, partitions }: Group): void {
    if (sessions.size === 0 && partitions.size === 0) this.#groups.delete(groupId)
  }
}

function* leaveInSteps(leaving: Group['leaving'], memberId: string): Steps {
  const partitions = must(leaving.get(memberId), 'the member has no partitions to leave')
  for (const partition of partitions) {
    partitions.delete(partition)
    partition.leave(memberId)
    yield
  }
  leaving.delete(memberId)
}
