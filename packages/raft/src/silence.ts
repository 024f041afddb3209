/**
 * Notices peers that have fallen silent without a broken link, sooner than fixed time-outs do. A suspicion only starts
 * what a time-out would start later, so a wrong one costs a failover and no committed record.
 * The broker's `LeaderLease` protects records with acks=1.
 */
import type { NodeId } from '@trimaran/common'
import { parkedFetchMaxMs } from './limits.ts'

/** A leader and its followers hear each other once per parked fetch, so an idle link that is well is never probed. */
const probeAfterMs = 1.5 * parkedFetchMaxMs
/** A probe has as long again for its answer, which covers a long garbage collection and three lost packets. */
export const patienceMinMs = 2 * probeAfterMs
/** Kafka's session time-out. A longer silence was an outage, and says nothing about a link that works. */
const outageMs = 9_000
/** While a probe is under way the detector looks this often, so that it sees its own process stand still. */
const lookEveryMs = 125
/** A peer may be silent for this many times as long as it has been before. */
const margin = 2
const halfLifeMs = 120_000
const silencesMax = 8

export interface Suspicion {
  /** When the peer was last heard, in monotonic time. */
  readonly sinceMs: number
  /** The silence that the peer was allowed. */
  readonly patienceMs: number
}

/** The longest of the recent silences that have ended. Each fades with its age. */
class PastSilences {
  #silences: { readonly lengthMs: number; readonly endMs: number }[] = []

  add(lengthMs: number, nowMs: number): void {
    if (lengthMs < probeAfterMs || lengthMs >= outageMs) return
    this.#silences = [...this.#silences, { lengthMs, endMs: nowMs }]
      .sort((a, b) => faded(b, nowMs) - faded(a, nowMs))
      .slice(0, silencesMax)
  }

  /** One long silence is an accident, which must not slow the next fail-over. It counts when there is a second. */
  usualMs(nowMs: number): number {
    const at = (this.#silences[0]?.lengthMs ?? 0) >= patienceMinMs ? 1 : 0
    const silence = this.#silences[at]
    return silence === undefined ? 0 : faded(silence, nowMs)
  }
}

const faded = (silence: { lengthMs: number; endMs: number }, nowMs: number): number =>
  silence.lengthMs * 2 ** ((silence.endMs - nowMs) / halfLifeMs)

interface Peer {
  heardMs: number
  /** The start of the present silence, in running time. */
  quietFromMs: number
  /** `gone` is a peer whose link broke, which needs no suspicion. */
  state: 'heard' | 'probed' | 'suspected' | 'gone'
  readonly past: PastSilences
}

export interface SilenceEffects {
  /** These peers are to be asked something, so that they answer if they can. */
  readonly probe: readonly NodeId[]
  readonly suspected: readonly NodeId[]
}

/**
 * A pure core, whose `look` is due at `deadlineMs`. It measures silences in running time, which stops while a look is
 * overdue: a process that stood still has not read what its peers have sent.
 */
export class SilenceDetector {
  readonly #peers = new Map<NodeId, Peer>()
  readonly #suspects = new Map<NodeId, Suspicion>()
  /** A machine on which this process stands still is likely to hold up others too. */
  readonly #standstills = new PastSilences()
  #stoodMs = 0
  #deadlineMs = Infinity
  #judgesFromMs = -Infinity

  /** Infinity while no peer is watched. */
  get deadlineMs(): number {
    return this.#deadlineMs
  }

  /** A suspicion ends when the peer is heard, or is not watched any more. */
  get suspects(): ReadonlyMap<NodeId, Suspicion> {
    return this.#suspects
  }

  /** Anything that comes from a peer is a sign of life. Returns true if it ends a suspicion. */
  heard(nodeId: NodeId, nowMs: number): boolean {
    const peer = this.#peers.get(nodeId)
    if (peer === undefined) return false
    const runningMs = this.#runningMs(nowMs)
    if (peer.state !== 'gone') peer.past.add(runningMs - peer.quietFromMs, nowMs)
    peer.heardMs = nowMs
    peer.quietFromMs = runningMs
    peer.state = 'heard'
    return this.#suspects.delete(nodeId)
  }

  gone(nodeId: NodeId): void {
    const peer = this.#peers.get(nodeId)
    if (peer !== undefined) peer.state = 'gone'
  }

  /** `watched` are the peers from which this node expects to hear. */
  look(watched: ReadonlySet<NodeId>, nowMs: number): SilenceEffects {
    const lateMs = Math.max(0, nowMs - this.#deadlineMs)
    this.#stoodMs += lateMs
    this.#standstills.add(lateMs, nowMs)
    const runningMs = nowMs - this.#stoodMs
    this.#watch(watched, nowMs, runningMs)
    const probe: NodeId[] = []
    for (const [nodeId, peer] of this.#peers) {
      if (peer.state !== 'heard' || runningMs - peer.quietFromMs < probeAfterMs) continue
      peer.state = 'probed'
      probe.push(nodeId)
    }
    // A node that misses most of the cluster is probably cut off itself. When that ends, its links return one by one.
    if (this.#missesMost()) this.#judgesFromMs = runningMs + patienceMinMs
    const suspected = runningMs >= this.#judgesFromMs ? this.#judge(nowMs, runningMs) : []
    this.#deadlineMs = nowMs + this.#nextLookInMs(runningMs)
    return { probe, suspected }
  }

  #runningMs(nowMs: number): number {
    return Math.min(nowMs, this.#deadlineMs) - this.#stoodMs
  }

  #watch(watched: ReadonlySet<NodeId>, nowMs: number, runningMs: number): void {
    for (const nodeId of this.#peers.keys()) {
      if (watched.has(nodeId)) continue
      this.#suspects.delete(nodeId)
      this.#peers.delete(nodeId)
    }
    for (const nodeId of watched) {
      if (this.#peers.has(nodeId)) continue
      const past = new PastSilences()
      this.#peers.set(nodeId, { heardMs: nowMs, quietFromMs: runningMs, state: 'heard', past })
    }
  }

  #missesMost(): boolean {
    const missed = [...this.#peers.values()].filter(({ state }) => state !== 'heard')
    return missed.length > (this.#peers.size + 1) / 2
  }

  #judge(nowMs: number, runningMs: number): NodeId[] {
    const suspected: NodeId[] = []
    for (const [nodeId, peer] of this.#peers) {
      if (peer.state !== 'probed') continue
      const usualMs = Math.max(peer.past.usualMs(nowMs), this.#standstills.usualMs(nowMs))
      const patienceMs = Math.round(Math.max(patienceMinMs, margin * usualMs))
      if (runningMs - peer.quietFromMs < patienceMs) continue
      peer.state = 'suspected'
      this.#suspects.set(nodeId, { sinceMs: peer.heardMs, patienceMs })
      suspected.push(nodeId)
    }
    return suspected
  }

  #nextLookInMs(runningMs: number): number {
    let inMs = this.#peers.size === 0 ? Infinity : probeAfterMs
    for (const { state, quietFromMs } of this.#peers.values()) {
      if (state === 'probed') inMs = Math.min(inMs, lookEveryMs)
      else if (state === 'heard')
        inMs = Math.min(inMs, Math.ceil(quietFromMs + probeAfterMs - runningMs))
    }
    // Rounding can leave a peer unprobed that is due now, and a look that is due at once would repeat for ever.
    return Math.max(1, inMs)
  }
}
