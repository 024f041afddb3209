import type { Clock, LogEvent, NodeId } from '@trimaran/common'
import { refusalPrefix, restoredCopyText } from './rpc/objections.ts'
import type { UnreachablePeer } from './rpc/peer-links.ts'

/** A restart, or nodes that start one after the other, take less than this and are worth no warning. */
const patienceMs = 5_000
/** Frames that are dropped for the same reason are logged once in this time, with their number. */
const dropsIntervalMs = 10_000
/** A rejected copy dials again every second, so after this it has been stopped or reconfigured. */
const copyWarningMs = 5_000

interface Outage {
  readonly nodeId: NodeId | null
  readonly sinceMs: number
  address: string
  reason: string
  isLogged: boolean
}

/** Keeps what operators must hear of the links: which peers stay out of reach and why, and which frames are dropped. */
export class LinkTroubles {
  readonly #clock: Clock
  readonly #logEvent: LogEvent
  /** The key is the id of a node, or the address of a bootstrap server. */
  readonly #outages = new Map<NodeId | string, Outage>()
  readonly #unsentCounts = new Map<NodeId, number>()
  readonly #drops = new Map<string, { count: number; loggedMs: number }>()
  #rejectedCopy: { readonly reason: string; readonly untilMs: number } | null = null

  constructor(ports: { readonly clock: Clock; readonly logEvent: LogEvent }) {
    this.#clock = ports.clock
    this.#logEvent = ports.logEvent
  }

  unreachable(): readonly UnreachablePeer[] {
    const nowMs = this.#clock.monotonicMs()
    return [...this.#outages.values()]
      .filter(({ isLogged }) => isLogged)
      .map(({ nodeId, address, reason, sinceMs }) => ({
        nodeId,
        address,
        reason,
        forMs: Math.round(nowMs - sinceMs),
      }))
  }

  warnings(): readonly string[] {
    const copy = this.#rejectedCopy
    if (copy === null || this.#clock.monotonicMs() > copy.untilMs) return []
    return [`A restored copy is rejected: ${copy.reason.replace(refusalPrefix, '')}.`]
  }

  /** Either side has refused a link for this reason. */
  refused(reason: string): void {
    if (reason.includes(restoredCopyText))
      this.#rejectedCopy = { reason, untilMs: this.#clock.monotonicMs() + copyWarningMs }
  }

  /** `nodeId` is null for a bootstrap server. */
  dialFailed(nodeId: NodeId | null, address: string, reason: string): void {
    const nowMs = this.#clock.monotonicMs()
    const key = nodeId ?? address
    const outage = this.#outages.get(key) ?? {
      nodeId,
      sinceMs: nowMs,
      address,
      reason,
      isLogged: false,
    }
    this.#outages.set(key, outage)
    outage.address = address
    outage.reason = reason
    if (outage.isLogged || nowMs - outage.sinceMs < patienceMs) return
    outage.isLogged = true
    if (nodeId === null)
      this.#logEvent('warn', 'bootstrap server is unreachable', { address, reason })
    else this.#logEvent('warn', 'peer is unreachable', { peer: nodeId, address, reason })
  }

  /** A node is linked, so no bootstrap server is needed any more either. */
  linked(nodeId: NodeId): void {
    const outage = this.#outages.get(nodeId)
    const droppedFrames = this.#unsentCounts.get(nodeId) ?? 0
    const ended = [...this.#outages].filter(([key]) => key === nodeId || typeof key === 'string')
    for (const [key] of ended) this.#outages.delete(key)
    this.#unsentCounts.delete(nodeId)
    if (ended.some(([, { isLogged }]) => isLogged)) {
      const afterMs = outage && Math.round(this.#clock.monotonicMs() - outage.sinceMs)
      this.#logEvent('info', 'peer is reachable again', { peer: nodeId, afterMs, droppedFrames })
    } else if (outage !== undefined && droppedFrames > 0)
      this.#logEvent('info', 'peer is linked', { peer: nodeId, droppedFrames })
  }

  /** The node is neither needed nor a member any more. */
  forget(nodeId: NodeId): void {
    this.#outages.delete(nodeId)
  }

  /** These frames are logged as a number when the link is up. Their senders repeat them then. */
  droppedWithoutLink(nodeId: NodeId): void {
    this.#unsentCounts.set(nodeId, (this.#unsentCounts.get(nodeId) ?? 0) + 1)
  }

  dropped(nodeId: NodeId, sizeBytes: number, reason: string): void {
    const key = `${nodeId} ${reason}`
    const drops = this.#drops.get(key) ?? { count: 0, loggedMs: -Infinity }
    this.#drops.set(key, drops)
    drops.count++
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - drops.loggedMs < dropsIntervalMs) return
    drops.loggedMs = nowMs
    this.#logEvent('warn', 'frame dropped', {
      peer: nodeId,
      sizeBytes,
      reason,
      countSoFar: drops.count,
    })
  }
}
