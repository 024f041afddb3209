import { backoffMs, type Clock } from '@trimaran/common'
import type { Checkpoint } from './checkpoints.ts'
import type { Chunk } from './chunks.ts'
import type { Position } from './positions.ts'
import { leaderPair, type Route } from './routes.ts'
import { isGap, isRejected, isUnreadable, type Stop } from './stops.ts'

/**
 * A copy from a verified position, under one source epoch and one target leader. Any failure ends
 * it, and the next session starts from what the target has stored.
 */
export interface Session {
  readonly copy: PartitionCopy
  /** The route at the time of the verification. */
  readonly route: Route
  /** What the target has acknowledged. */
  position: Position
  /** Fetched chunks that the target has not acknowledged. */
  readonly queue: Chunk[]
  fetchOffset: number
  /** When the next fetch is due. Partitions are served in this order, which makes it fair. */
  fetchAtMs: number
  hasBacklog: boolean
  /** Fetching has ended. The queue is still appended, as the source may no longer have it. */
  isClosing: boolean
}

const backoffFirstMs = 50
const backoffMaxMs = 2000
/** Another command may accept a gap, or the source may elect an intact replica. */
const stopRecheckMs = 5000
/** How long metadata must name another source, to rule out a lagging broker. */
const identityGraceMs = 3000

/** The state of one partition in a copier. */
export class PartitionCopy {
  route: Route
  session: Session | null = null
  retryAtMs = 0
  /** The last known position, which outlives a session. */
  position: Position | null = null
  /** The source's high watermark when this copier first saw the partition. */
  initialEndOffset: number | null = null
  /** The end of the last chunk that this copier has completed, with its log start and padding. */
  completedOffset = -1
  /** The count in the latest checkpoint, which includes the gaps that other commands skipped. */
  missedOffsets = 0
  problem: { readonly message: string; readonly sinceMs: number } | null = null
  readonly #clock: Clock
  readonly #acceptsGap: boolean
  #stop: Stop | null = null
  #identityStop: Stop | null = null
  #mismatchSinceMs: number | null = null
  #failures = 0

  constructor(clock: Clock, route: Route, acceptsGap: boolean) {
    this.#clock = clock
    this.#acceptsGap = acceptsGap
    this.route = route
  }

  get stop(): Stop | null {
    return this.#identityStop ?? this.#stop
  }

  get isRoutable(): boolean {
    return this.route.stop === null && this.route.problem === null
  }

  /** The user's consent covers only a gap that existed when the command started. */
  get hasConsent(): boolean {
    return this.#acceptsGap && this.completedOffset < 0
  }

  accepts(stop: Stop): boolean {
    return this.hasConsent && isGap(stop)
  }

  /** Each command repeats a rejected append once, because one of the sides may be newer now. */
  retries(stop: Stop): boolean {
    return isUnreadable(stop) || (isRejected(stop) && !isRejected(this.#stop))
  }

  reroute(route: Route): void {
    const nowMs = this.#clock.monotonicMs()
    // An unavailable route may lack the config, which the queued chunks still need.
    const { deleteRetentionMs } = route.problem === null ? route : this.route
    if (leaderPair(route) !== leaderPair(this.route)) this.retryAtMs = 0
    this.route = { ...route, deleteRetentionMs }
    this.#mismatchSinceMs = route.stop === null ? null : (this.#mismatchSinceMs ?? nowMs)
    this.#identityStop =
      nowMs - (this.#mismatchSinceMs ?? nowMs) >= identityGraceMs ? route.stop : null
    if (!this.isRoutable) this.#setProblem(route.problem ?? 'The source has another ID.')
    if (this.session === null) return
    const { sourceEpoch, sourceLeaderId, targetLeaderId } = this.session.route
    const hasMoved = route.sourceEpoch !== sourceEpoch || route.sourceLeaderId !== sourceLeaderId
    if (route.targetLeaderId !== targetLeaderId) this.session = null
    else if (hasMoved || !this.isRoutable) this.#close(this.session)
  }

  observe(position: Position): void {
    // Another copier is making progress, so this one's conflicts are no cause for alarm.
    if (position.target.highWatermark > (this.position?.target.highWatermark ?? Infinity))
      this.problem = null
    this.position = position
    this.initialEndOffset ??= position.source.end
    this.missedOffsets = position.checkpoint.missedOffsets
  }

  /** The fetch that found the gap failed, but frequent deletions are no reason to back off. */
  skip({ missedOffsets }: Checkpoint): void {
    this.missedOffsets = missedOffsets
    this.problem = null
    this.#failures = 0
  }

  open(route: Route, position: Position): void {
    this.session = {
      copy: this,
      route,
      position,
      queue: [],
      fetchOffset: position.offset,
      fetchAtMs: this.#clock.monotonicMs(),
      hasBacklog: position.offset < position.source.stable,
      isClosing: false,
    }
  }

  /** Completes the oldest chunk of the session. */
  advance(session: Session, position: Position): void {
    session.queue.shift()
    session.position = position
    this.position = position
    this.completedOffset = position.offset
    this.problem = null
    this.#stop = null
    this.#failures = 0
    if (session.isClosing) this.#close(session)
  }

  fail(message: string, { keepsQueue = false } = {}): void {
    this.#setProblem(message)
    this.retryAtMs =
      this.#clock.monotonicMs() + backoffMs(backoffFirstMs, this.#failures++, backoffMaxMs)
    if (keepsQueue && this.session !== null) this.#close(this.session)
    else this.session = null
  }

  halt({ kind, message }: Stop): void {
    this.problem = null
    this.session = null
    if (this.accepts({ kind, message })) return
    this.#stop = { kind, message }
    this.retryAtMs = this.#clock.monotonicMs() + stopRecheckMs
  }

  #close(session: Session): void {
    session.isClosing = true
    if (session.queue.length === 0) this.session = null
  }

  #setProblem(message: string): void {
    this.problem = { message, sinceMs: this.problem?.sinceMs ?? this.#clock.monotonicMs() }
  }
}

export const isCurrent = (session: Session): boolean => session.copy.session === session
