/**
 * Schedules the pipeline: one fetch per source leader and one append per target leader at a time,
 * so an unavailable broker delays only its own partitions.
 */
import { partitionKey, sleepFor, TokenBucket } from '@trimaran/common'
import { formatDuration } from '@trimaran/common/duration'
import { CliError } from '@trimaran/common/tool'
import type { Difference } from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from '../context.ts'
import { followLeaderEpochs } from '../leader-epochs.ts'
import { syncTopics } from '../plan/prepare.ts'
import { listNames } from '../rejection.ts'
import { failureMessage } from '../requests.ts'
import { describeMirrors, type Mirror } from '../target-state.ts'
import type { MissedPartition } from './missed-offsets.ts'
import { PartitionCopy, type Session } from './partition-copy.ts'
import { progressReporter } from './progress.ts'
import { leaderPair, readRoutes, type Route } from './routes.ts'
import { appendStage, fetchStage, openSessions } from './stages.ts'
import type { StoppedPartition } from './stops.ts'

interface CopierOptions {
  readonly topics: readonly string[]
  readonly bytesPerSecond?: number | undefined
  readonly acceptsGap?: (route: Route) => boolean
  readonly padOffsetOf?: (route: Route) => number
}

/** Large enough to amortize a checkpoint and a replicated append. */
const fetchBytesMax = 8 * 1024 * 1024
/** Per target leader: one append in flight, and the next one ready. */
const queuedBytesMax = 1.5 * fetchBytesMax
const fetchShareMin = 1 / 32
const queuedChunksMax = 2
/** With a throttle, a fetch is worth this much time, so that the traffic is smooth. */
const throttleSliceSeconds = 0.25
const tickMs = 50
const refreshIntervalMs = 5000
const topicSyncIntervalMs = 30_000
const refreshAfterFailureMs = 500
/** Longer than the restart of a broker. */
const faultAfterMs = 60_000

export class Copier {
  /** The partitions of the topics that are mirroring. */
  partitions: readonly PartitionCopy[] = []
  /** The selected topics that still exist, or null until they are known. */
  mirrors: readonly Mirror[] | null = null
  /** Why the metadata could not be refreshed. */
  problem: string | null = null
  /** Why the target's configs or partition counts do not follow the source's. */
  syncProblems: readonly string[] = []
  copiedBytes = 0
  readonly #context: MirrorContext
  readonly #options: CopierOptions
  readonly #finished = new AbortController()
  readonly #runningTasks = new Set<string>()
  readonly #throttle: TokenBucket | null
  readonly #fetchBytes: number
  /** The fraction of `#fetchBytes` that each source leader's quota allows. */
  readonly #fetchShares = new Map<number, number>()
  #progress = { offsets: -1, atMs: 0 }
  #unsynced: readonly Difference[] = []
  #syncedAtMs: number
  #refreshedAtMs = -Infinity
  #failure: { readonly error: unknown } | null = null

  constructor(context: MirrorContext, options: CopierOptions) {
    const signal = AbortSignal.any([context.signal, this.#finished.signal])
    this.#context = {
      ...context,
      signal,
      onEvent: event => (signal.aborted ? undefined : context.onEvent(event)),
    }
    this.#options = options
    this.#syncedAtMs = context.clock.monotonicMs()
    const { bytesPerSecond = Infinity } = options
    const sliceBytes = Math.ceil(bytesPerSecond * throttleSliceSeconds)
    this.#fetchBytes = Math.min(fetchBytesMax, sliceBytes)
    this.#throttle =
      bytesPerSecond === Infinity
        ? null
        : new TokenBucket(bytesPerSecond, sliceBytes, context.clock.monotonicMs())
  }

  get stopped(): StoppedPartition[] {
    return this.partitions.flatMap(({ route: { topic, partition }, stop }) =>
      stop === null ? [] : { topic, partition, ...stop },
    )
  }

  /** The topics that do not follow the source. One that it has deleted lacks nothing. */
  get faults(): Difference[] {
    const nowMs = this.#context.clock.monotonicMs()
    const partitions = this.partitions.flatMap(({ route, stop, problem }) => {
      if (stop !== null)
        return stop.kind === 'deleted' ? [] : { name: route.topic, reason: stop.message }
      if (problem === null || nowMs - problem.sinceMs < faultAfterMs) return []
      return { name: route.topic, reason: `Cannot copy ${route.name}. ${problem.message}` }
    })
    return [...this.#unsynced, ...partitions]
  }

  get missed(): MissedPartition[] {
    return this.partitions.flatMap(({ route: { topic, partition }, missedOffsets }) =>
      missedOffsets === 0 ? [] : { topic, partition, missedOffsets },
    )
  }

  /**
   * Copies until `poll` returns a result, or returns null if the context is aborted. Requests in
   * flight are abandoned, which is as safe as a crash.
   */
  async run<T>(poll: () => T | null): Promise<T | null> {
    const report = progressReporter(this.#context, this)
    try {
      while (!this.#context.signal.aborted) {
        if (this.#failure !== null) throw this.#failure.error
        const result = poll()
        if (result !== null) return result
        report()
        this.#schedule()
        await sleepFor(this.#context.clock, tickMs)
      }
      return null
    } finally {
      this.#finished.abort()
    }
  }

  /**
   * Returns true once the partitions that have not stopped are at these ends, and fails if none
   * advances in time. A timeout also covers permanent causes that have a retriable error code.
   * With `needsError`, the timeout runs only while a request is failing.
   */
  hasReached(
    endOf: (copy: PartitionCopy) => number,
    timeoutMs: number,
    needsError = false,
  ): boolean {
    const active = this.partitions.filter(each => each.stop === null)
    const pending = active.filter(each => each.completedOffset < endOf(each))
    const cause = pending.find(each => each.problem)?.problem?.message ?? this.problem
    const atMs = this.#context.clock.monotonicMs()
    let offsets = 0
    for (const each of active) offsets += Math.min(each.position?.offset ?? 0, endOf(each))
    // A throttle or an open transaction can hold up a healthy copy for any length of time.
    if (offsets !== this.#progress.offsets || (needsError && cause === null))
      this.#progress = { offsets, atMs }
    if (atMs - this.#progress.atMs < timeoutMs) return this.mirrors !== null && pending.length === 0
    const names = listNames(pending.map(each => each.route.name)) || 'the topics'
    throw new CliError(
      `The copy of ${names} has made no progress for ${formatDuration(timeoutMs)}. ${cause ?? 'Run "trimaran mirror status".'}`,
    )
  }

  /** Starts a task unless one with this key is running. If it throws, so does `run`. */
  #startTask(key: string, task: (context: MirrorContext) => Promise<void>): void {
    if (this.#runningTasks.has(key)) return
    this.#runningTasks.add(key)
    task(this.#context)
      .then(() => {
        this.#runningTasks.delete(key)
        this.#schedule()
      })
      .catch((error: unknown) => (this.#failure ??= { error }))
  }

  #schedule(): void {
    if (this.#context.signal.aborted) return
    const { padOffsetOf = () => -1 } = this.#options
    const nowMs = this.#context.clock.monotonicMs()
    const isFailing =
      this.problem !== null ||
      this.partitions.some(each => each.problem !== null && each.stop === null)
    if (nowMs - this.#refreshedAtMs >= (isFailing ? refreshAfterFailureMs : refreshIntervalMs))
      this.#startTask('refresh', () => this.#refresh())
    const closed = this.partitions.filter(
      each => each.session === null && each.isRoutable && each.retryAtMs <= nowMs,
    )
    for (const [leaders, copies] of Map.groupBy(closed, each => leaderPair(each.route)))
      this.#startTask(`open ${leaders}`, context => openSessions(context, copies))
    const sessions = this.partitions.map(each => each.session).filter(each => each !== null)
    const queued = sessions.filter(each => each.queue.length > 0)
    const fullLeaders = new Set<number>()
    for (const [leaderId, led] of Map.groupBy(queued, each => each.route.targetLeaderId)) {
      const bytes = led
        .flatMap(each => each.queue)
        .reduce((sum, each) => sum + each.fetchedBytes, 0)
      if (bytes >= queuedBytesMax) fullLeaders.add(leaderId)
      this.#startTask(`append ${leaderId}`, async context => {
        const appendedBytes = await appendStage(context, leaderId, led, padOffsetOf)
        this.copiedBytes += appendedBytes
      })
    }
    if ((this.#throttle?.waitMs(nowMs) ?? 0) > 0) return
    const due = sessions.filter(
      ({ isClosing, fetchAtMs, queue, route }) =>
        !isClosing &&
        fetchAtMs <= nowMs &&
        queue.length < queuedChunksMax &&
        !fullLeaders.has(route.targetLeaderId),
    )
    for (const [leaderId, led] of Map.groupBy(due, each => each.route.sourceLeaderId))
      this.#startTask(`fetch ${leaderId}`, () => this.#fetch(leaderId, led))
  }

  async #fetch(leaderId: number, sessions: readonly Session[]): Promise<void> {
    const share = this.#fetchShares.get(leaderId) ?? 1
    const bytes = await fetchStage(
      this.#context,
      leaderId,
      sessions,
      Math.ceil(this.#fetchBytes * share),
    )
    // Kafka discards a response that exceeds the quota, so large fetches leave much of it unused.
    this.#fetchShares.set(
      leaderId,
      bytes === null ? Math.max(fetchShareMin, share / 4) : Math.min(1, share * 1.1),
    )
    this.#throttle?.take(bytes ?? 0, this.#context.clock.monotonicMs())
  }

  async #syncTopics(): Promise<void> {
    try {
      this.#unsynced = await syncTopics(this.#context, this.#options.topics)
      this.syncProblems = this.#unsynced.map(each => each.reason)
      // Its warnings are printed when the command starts.
      await followLeaderEpochs(this.#context, this.#options.topics)
    } catch (error) {
      this.syncProblems = [`Cannot update the topics, retrying: ${failureMessage(error)}`]
    }
    this.#syncedAtMs = this.#context.clock.monotonicMs()
  }

  async #refresh(): Promise<void> {
    const { target, clock, signal } = this.#context
    const keyOf = ({ mirror, partition }: Route): string => partitionKey(mirror.topicId, partition)
    try {
      const mirrors = await describeMirrors(target, this.#options.topics)
      const routes = await readRoutes(
        this.#context,
        mirrors.filter(each => each.state === 'mirroring'),
      )
      const known = new Map(this.partitions.map(each => [keyOf(each.route), each]))
      this.partitions = routes.map(route => {
        const copy =
          known.get(keyOf(route)) ??
          new PartitionCopy(clock, route, this.#options.acceptsGap?.(route) ?? false)
        copy.reroute(route)
        return copy
      })
      this.mirrors = mirrors
      this.problem = null
      const hasGrown = routes.some(
        each => !each.stop && each.partition >= each.mirror.partitionCount,
      )
      const isDue = hasGrown || clock.monotonicMs() - this.#syncedAtMs >= topicSyncIntervalMs
      if (isDue && !signal.aborted) this.#startTask('topics', () => this.#syncTopics())
    } catch (error) {
      this.problem = `Cannot refresh the metadata: ${failureMessage(error)}`
    }
    this.#refreshedAtMs = clock.monotonicMs()
  }
}
