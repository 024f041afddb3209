import type { BrokerId, Clock, EmitEvent, EventId, Offset } from '@trimaran/common'
import type { Partition } from '../partition.ts'
import type { LeaderState } from './leader-state.ts'

/** A follower is stalled if a record has not reached it after this long. */
export const stallMs = 200
/**
 * A follower is late if it confirms a record this long after the leader and the fastest other
 * follower. That exceeds a hard disk's fsync. A delay that all followers share does not count,
 * because it may come from the load on the leader.
 */
const lateMs = 40
/**
 * A directory is slow once its delays add up to this. Each counts as at most `stallMs`, so a single
 * pause is never enough.
 */
const slowDelayMs = 2 * stallMs
/** With these, three timely records in a row end the slow state, and an occasional one does not. */
const delayMaxMs = slowDelayMs + stallMs
const timelyCreditMs = stallMs / 2
/** A busy follower is often slow for a moment, which is not worth a journal event. */
const reportAfterMs = 10_000
/**
 * Distance is not slowness, so the limits above exclude two round trips, up to this much. The
 * second allows for a retransmission, or for slow start after a pause.
 */
const networkDelayMaxMs = 600
const networkDelayRefreshMs = 1_000

/** One log directory of one follower. */
interface Directory {
  /** The probe that stalled last, unless the directory has confirmed a record since. */
  stalled: Probe | null
  delayMs: number
  network: { readonly delayMs: number; readonly untilMs: number }
  sampledUntilMs: number
  slowSinceMs: number | null
  report: { readonly eventId: EventId; readonly sinceMs: number } | null
}

/** Times the replication of one record to one follower. */
interface Probe {
  readonly partition: Partition
  readonly leader: LeaderState
  readonly directory: Directory
  readonly endOffset: Offset
  readonly startMs: number
  /** When the leader and the fastest other follower both had the record. */
  overtakenMs: number | null
  isStalled: boolean
}

interface TrackedPartition {
  /** The end of the last batch with acks=1. */
  endOffset: Offset
  readonly probes: Map<BrokerId, Probe>
}

/**
 * Finds the in-sync followers that are too slow for acks=1 to wait for. Each partition times one
 * record at a time, even while the follower is skipped. The result applies to every replica in the
 * follower's log directory, so that the other partitions need not discover the same disk again.
 */
export class FollowerLags {
  readonly #clock: Clock
  readonly #emit: EmitEvent
  readonly #roundTripMs: (id: BrokerId) => number
  readonly #partitions = new WeakMap<LeaderState, TrackedPartition>()
  readonly #directories = new Map<BrokerId, Map<number, Directory>>()

  constructor(clock: Clock, emit: EmitEvent, roundTripMs: (id: BrokerId) => number) {
    this.#roundTripMs = roundTripMs
    this.#clock = clock
    this.#emit = emit
  }

  track(partition: Partition, leader: LeaderState, endOffset: Offset): void {
    const tracked = this.#partitions.get(leader)
    if (tracked) tracked.endOffset = Math.max(tracked.endOffset, endOffset)
    else this.#partitions.set(leader, { endOffset, probes: new Map() })
    this.onProgress(partition, leader)
  }

  /** Must be called when a replica's end offset or the ISR has changed. */
  onProgress(partition: Partition, leader: LeaderState): void {
    const tracked = this.#partitions.get(leader)
    if (!tracked) return
    const { probes, endOffset } = tracked
    for (const { brokerId, logEndOffset } of leader.followerProgress) {
      const isInSync = leader.isInMaximalIsr(brokerId)
      let probe = probes.get(brokerId)
      if (probe && (!isInSync || logEndOffset >= probe.endOffset)) {
        if (isInSync) this.#confirm(probe, brokerId)
        else if (probe.directory.stalled === probe) probe.directory.stalled = null
        probes.delete(brokerId)
        probe = undefined
      }
      if (!isInSync || logEndOffset >= endOffset) continue
      probe ??= this.#startProbe(partition, leader, brokerId, endOffset)
      probes.set(brokerId, probe)
      if (probe.overtakenMs === null && isOvertaken(probe, brokerId))
        probe.overtakenMs = this.#clock.monotonicMs()
    }
  }

  detectStalls(leader: LeaderState): void {
    const nowMs = this.#clock.monotonicMs()
    for (const probe of this.#partitions.get(leader)?.probes.values() ?? []) {
      const dueMs = probe.startMs + probe.directory.network.delayMs + stallMs
      if (probe.isStalled || nowMs < dueMs) continue
      probe.isStalled = true
      probe.directory.stalled = probe
    }
  }

  /** True if the follower lacks a record, and should not be waited for. */
  isLagging(leader: LeaderState, brokerId: BrokerId): boolean {
    const probe = this.#partitions.get(leader)?.probes.get(brokerId)
    if (!probe) return false
    const { stalled, slowSinceMs } = probe.directory
    // The stall of a leadership that has ended may have been this broker's own fault.
    const isCurrent = stalled !== null && stalled.partition.leading === stalled.leader
    return slowSinceMs !== null || probe.isStalled || isCurrent
  }

  /** True if the follower would lag behind the partition's next record. */
  isSlow(partition: Partition, brokerId: BrokerId): boolean {
    const directory = this.#directories.get(brokerId)?.get(logDirIndexOf(partition, brokerId))
    return directory !== undefined && directory.slowSinceMs !== null
  }

  #confirm(probe: Probe, followerId: BrokerId): void {
    const nowMs = this.#clock.monotonicMs()
    recordConfirmation(probe, nowMs)
    const { directory } = probe
    const { slowSinceMs: sinceMs, report } = directory
    if (sinceMs === null && report !== null) {
      directory.report = null
      const facts = { slowMs: Math.round(nowMs - report.sinceMs) }
      const about = { nodes: [followerId] }
      this.#emit({ kind: 'replica.recovered', about, cause: report.eventId, facts })
    } else if (sinceMs !== null && report === null && directory.delayMs === delayMaxMs) {
      if (nowMs - sinceMs < reportAfterMs) return
      const facts = { waitMs: Math.round(nowMs - probe.startMs) }
      const eventId = this.#emit({ kind: 'replica.slow', about: { nodes: [followerId] }, facts })
      directory.report = { eventId, sinceMs }
    }
  }

  #startProbe(partition: Partition, leader: LeaderState, id: BrokerId, endOffset: Offset): Probe {
    const index = logDirIndexOf(partition, id)
    const startMs = this.#clock.monotonicMs()
    const directories = this.#directories.get(id) ?? new Map<number, Directory>()
    let directory = directories.get(index)
    if (!directory) {
      directory = {
        stalled: null,
        delayMs: 0,
        network: { delayMs: 0, untilMs: startMs },
        sampledUntilMs: startMs,
        slowSinceMs: null,
        report: null,
      }
      this.#directories.set(id, directories.set(index, directory))
    }
    if (startMs >= directory.network.untilMs) {
      const delayMs = Math.min(2 * this.#roundTripMs(id), networkDelayMaxMs)
      // A short round trip is within the limits, and would only postpone the check for stalls.
      directory.network = {
        delayMs: delayMs < lateMs / 2 ? 0 : delayMs,
        untilMs: startMs + networkDelayRefreshMs,
      }
    }
    return {
      partition,
      leader,
      directory,
      endOffset,
      startMs,
      overtakenMs: null,
      isStalled: false,
    }
  }
}

/** Replicas that have not fetched yet are tracked apart, since creating a log can take a while. */
const logDirIndexOf = ({ followerPositions }: Partition, id: BrokerId): number =>
  followerPositions.findLast(each => each.session.replicaId === id)?.logDirIndex ?? -1

function isOvertaken({ partition, leader, endOffset }: Probe, followerId: BrokerId): boolean {
  if (partition.durableEndOffset < endOffset) return false
  let isOnlyFollower = true
  for (const { brokerId, logEndOffset } of leader.followerProgress) {
    if (brokerId === followerId || !leader.isInMaximalIsr(brokerId)) continue
    if (logEndOffset >= endOffset) return true
    isOnlyFollower = false
  }
  return isOnlyFollower
}

function recordConfirmation({ directory, startMs, overtakenMs }: Probe, nowMs: number): void {
  directory.stalled = null
  // Overlapping probes of several partitions have measured the same delay.
  if (startMs < directory.sampledUntilMs) return
  directory.sampledUntilMs = nowMs
  const endMs = nowMs - directory.network.delayMs
  const delayMs = endMs - startMs >= stallMs ? stallMs : endMs - (overtakenMs ?? endMs)
  directory.delayMs =
    delayMs >= lateMs
      ? Math.min(directory.delayMs + delayMs, delayMaxMs)
      : Math.max(directory.delayMs - timelyCreditMs, 0)
  directory.slowSinceMs = directory.delayMs < slowDelayMs ? null : (directory.slowSinceMs ?? nowMs)
}
