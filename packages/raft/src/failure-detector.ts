/**
 * An adaptive failure detector for peers that stop responding while their connection stays open. It
 * reacts sooner than the fixed timeouts. A suspicion only triggers what a timeout would trigger
 * later, so a false positive costs a failover but no committed records. The broker's `LeaderLease`
 * protects records with acks=1.
 */
import type { NodeId } from '@trimaran/common'
import { fetchWaitMaxMs } from './limits.ts'

/**
 * A peer is probed after this long without a message. An idle leader responds to each fetch within
 * `fetchWaitMaxMs`, so a healthy connection is never probed.
 */
const probeAfterMs = 1.5 * fetchWaitMaxMs
/**
 * The lowest value of `silence.detection.min.timeout.ms`. It gives a probe another
 * `probeAfterMs` to get a response.
 */
export const suspicionTimeoutMinMs = 2 * probeAfterMs
/**
 * Kafka's broker session timeout. A longer gap between messages was an outage, so it is ignored as
 * not representative of a working connection.
 */
const outageMs = 9_000
/**
 * Check interval while a probe is outstanding. It is short so that the detector notices pauses of
 * its own process.
 */
const checkIntervalMs = 125
/** A peer's timeout is this multiple of its typical longest gap between messages. */
const timeoutFactor = 2
const halfLifeMs = 120_000
const gapsMax = 8

export interface Suspicion {
  /** When the last message from the peer arrived, in monotonic time. */
  readonly lastContactMs: number
  /** The timeout that the peer exceeded. */
  readonly timeoutMs: number
}

/** The longest recent gaps between messages. Each decays exponentially with age. */
class RecentGaps {
  #gaps: { readonly lengthMs: number; readonly endMs: number }[] = []

  add(lengthMs: number, nowMs: number): void {
    if (lengthMs < probeAfterMs || lengthMs >= outageMs) return
    this.#gaps = [...this.#gaps, { lengthMs, endMs: nowMs }]
      .sort((a, b) => decayedLengthMs(b, nowMs) - decayedLengthMs(a, nowMs))
      .slice(0, gapsMax)
  }

  /**
   * Returns the longest recent gap. If that reaches the minimum suspicion timeout, it is treated as
   * an outlier and the second longest is used, so that one pause does not slow the next failover.
   */
  typicalMs(nowMs: number): number {
    const index = (this.#gaps[0]?.lengthMs ?? 0) >= suspicionTimeoutMinMs ? 1 : 0
    const gap = this.#gaps[index]
    return gap === undefined ? 0 : decayedLengthMs(gap, nowMs)
  }
}

const decayedLengthMs = (gap: { lengthMs: number; endMs: number }, nowMs: number): number =>
  gap.lengthMs * 2 ** ((gap.endMs - nowMs) / halfLifeMs)

interface Peer {
  lastContactMs: number
  /** When the current gap started, in running time. */
  gapStartMs: number
  /** `disconnected` means that the connection broke, so there is nothing left to detect. */
  state: 'alive' | 'probed' | 'suspected' | 'disconnected'
  /** The link broke during the current gap, so the gap says nothing about a working link. */
  hasLostLink: boolean
  readonly recentGaps: RecentGaps
}

export interface DetectorEffects {
  /** Peers to send a probe request to. */
  readonly probe: readonly NodeId[]
  readonly suspected: readonly NodeId[]
}

/**
 * A pure core: call `check` at `deadlineMs`. Gaps are measured in running time, which stops while a
 * check is overdue, because a paused process has not read what its peers sent.
 */
export class FailureDetector {
  readonly #peers = new Map<NodeId, Peer>()
  readonly #suspects = new Map<NodeId, Suspicion>()
  /** Pauses of this process. An overloaded machine is likely to pause other nodes too. */
  readonly #pauses = new RecentGaps()
  #pausedMs = 0
  #deadlineMs = Infinity
  #isolatedMs = -Infinity
  readonly #timeoutMinMs: (nodeId: NodeId) => number

  constructor(timeoutMinMs: (nodeId: NodeId) => number) {
    this.#timeoutMinMs = timeoutMinMs
  }

  /** Infinity while no peer is watched. */
  get deadlineMs(): number {
    return this.#deadlineMs
  }

  /** A suspicion ends when a message arrives from the peer, or the peer is no longer watched. */
  get suspects(): ReadonlyMap<NodeId, Suspicion> {
    return this.#suspects
  }

  /** Records a message from a peer. Returns true if that clears a suspicion. */
  recordContact(nodeId: NodeId, nowMs: number): boolean {
    const peer = this.#peers.get(nodeId)
    if (peer === undefined) return false
    const runningMs = this.#runningMs(nowMs)
    if (!peer.hasLostLink) peer.recentGaps.add(runningMs - peer.gapStartMs, nowMs)
    peer.hasLostLink = false
    peer.lastContactMs = nowMs
    peer.gapStartMs = runningMs
    peer.state = 'alive'
    return this.#suspects.delete(nodeId)
  }

  /** Records a broken link. Unless that `isReported` as a failure, the timeout keeps running. */
  markDisconnected(nodeId: NodeId, isReported = true): void {
    const peer = this.#peers.get(nodeId)
    if (peer === undefined) return
    peer.hasLostLink = true
    if (isReported) peer.state = 'disconnected'
  }

  /** `watched` are the peers from which this node expects messages. */
  check(watched: ReadonlySet<NodeId>, nowMs: number): DetectorEffects {
    const lateMs = Math.max(0, nowMs - this.#deadlineMs)
    this.#pausedMs += lateMs
    this.#pauses.add(lateMs, nowMs)
    const runningMs = nowMs - this.#pausedMs
    this.#watch(watched, nowMs, runningMs)
    const probe: NodeId[] = []
    for (const [nodeId, peer] of this.#peers) {
      if (peer.state !== 'alive' || runningMs - peer.gapStartMs < probeAfterMs) continue
      peer.state = 'probed'
      probe.push(nodeId)
    }
    // If most peers are unresponsive, this node is probably the one that is partitioned. Allow time
    // for its connections to recover one by one.
    if (this.#isMajorityUnresponsive()) this.#isolatedMs = runningMs
    const suspected = this.#findSuspects(nowMs, runningMs)
    this.#deadlineMs = nowMs + this.#nextCheckInMs(runningMs)
    return { probe, suspected }
  }

  #runningMs(nowMs: number): number {
    return Math.min(nowMs, this.#deadlineMs) - this.#pausedMs
  }

  #watch(watched: ReadonlySet<NodeId>, nowMs: number, runningMs: number): void {
    for (const nodeId of this.#peers.keys()) {
      if (watched.has(nodeId)) continue
      this.#suspects.delete(nodeId)
      this.#peers.delete(nodeId)
    }
    for (const nodeId of watched) {
      if (this.#peers.has(nodeId)) continue
      const recentGaps = new RecentGaps()
      this.#peers.set(nodeId, {
        lastContactMs: nowMs,
        gapStartMs: runningMs,
        state: 'alive',
        hasLostLink: false,
        recentGaps,
      })
    }
  }

  #isMajorityUnresponsive(): boolean {
    const missed = [...this.#peers.values()].filter(({ state }) => state !== 'alive')
    return missed.length > (this.#peers.size + 1) / 2
  }

  #findSuspects(nowMs: number, runningMs: number): NodeId[] {
    const suspected: NodeId[] = []
    for (const [nodeId, peer] of this.#peers) {
      if (peer.state !== 'probed') continue
      const minMs = this.#timeoutMinMs(nodeId)
      // A leader that has lost most of its peers is probably isolated itself.
      if (runningMs - this.#isolatedMs < minMs) continue
      const typicalMs = Math.max(peer.recentGaps.typicalMs(nowMs), this.#pauses.typicalMs(nowMs))
      const timeoutMs = Math.round(Math.max(minMs, timeoutFactor * typicalMs))
      if (runningMs - peer.gapStartMs < timeoutMs) continue
      peer.state = 'suspected'
      this.#suspects.set(nodeId, { lastContactMs: peer.lastContactMs, timeoutMs })
      suspected.push(nodeId)
    }
    return suspected
  }

  #nextCheckInMs(runningMs: number): number {
    let inMs = this.#peers.size === 0 ? Infinity : probeAfterMs
    for (const { state, gapStartMs } of this.#peers.values()) {
      if (state === 'probed') inMs = Math.min(inMs, checkIntervalMs)
      else if (state === 'alive')
        inMs = Math.min(inMs, Math.ceil(gapStartMs + probeAfterMs - runningMs))
    }
    // Rounding can leave a peer due but unprobed, and a zero delay would then loop forever.
    return Math.max(1, inMs)
  }
}
