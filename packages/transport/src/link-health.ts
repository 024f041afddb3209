import type { Clock, LogEvent, NodeId } from '@trimaran/common'
import { olderReleaseText, rejectionPrefix, restoredCopyText } from './rpc/rejections.ts'
import type { UnreachablePeer } from './rpc/peer-links.ts'

/** Shorter outages, such as a restart or a staggered startup, do not produce a warning. */
export const outageWarningMs = 5_000
/** Frames dropped for the same reason are logged once per interval, with a count. */
const dropsIntervalMs = 10_000
/**
 * How long the warning about a rejected node lasts. Such a node redials every second, so after this
 * long without a dial it has been stopped or reconfigured.
 */
const rejectionWarningMs = 5_000
/** The rejections that cause a health warning, by a text in their reason. */
const rejectionHeadlines = new Map([
  [restoredCopyText, 'A restored copy is rejected'],
  [olderReleaseText, 'The nodes run incompatible releases'],
])

interface Outage {
  readonly nodeId: NodeId | null
  readonly sinceMs: number
  address: string
  reason: string
  isLogged: boolean
}

/**
 * Tracks problems of the inter-node links for operators: which peers are unreachable and why, and
 * which frames were dropped.
 */
export class LinkHealth {
  readonly #clock: Clock
  readonly #logEvent: LogEvent
  /** The key is the id of a node, or the address of a bootstrap server. */
  readonly #outages = new Map<NodeId | string, Outage>()
  readonly #unsentCounts = new Map<NodeId, number>()
  readonly #drops = new Map<string, { count: number; loggedMs: number }>()
  /** The latest rejection for each headline. */
  readonly #rejections = new Map<string, { readonly reason: string; readonly untilMs: number }>()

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
    const nowMs = this.#clock.monotonicMs()
    return [...this.#rejections]
      .filter(([, { untilMs }]) => nowMs <= untilMs)
      .map(([headline, { reason }]) => `${headline}: ${reason.replace(rejectionPrefix, '')}.`)
  }

  /** Records that either side rejected a link. */
  onRejected(reason: string): void {
    const untilMs = this.#clock.monotonicMs() + rejectionWarningMs
    for (const [text, headline] of rejectionHeadlines)
      if (reason.includes(text)) this.#rejections.set(headline, { reason, untilMs })
  }

  /** `nodeId` is null for a bootstrap server. */
  onDialFailed(nodeId: NodeId | null, address: string, reason: string): void {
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
    if (outage.isLogged || nowMs - outage.sinceMs < outageWarningMs) return
    outage.isLogged = true
    if (nodeId === null)
      this.#logEvent('warn', 'bootstrap server is unreachable', { address, reason })
    else this.#logEvent('warn', 'peer is unreachable', { peer: nodeId, address, reason })
  }

  /**
   * Records an established link. It also ends all bootstrap server outages, because those servers
   * are no longer needed.
   */
  onLinked(nodeId: NodeId): void {
    const outage = this.#outages.get(nodeId)
    const droppedFrames = this.#unsentCounts.get(nodeId) ?? 0
    const ended = [...this.#outages].filter(([key]) => key === nodeId || typeof key === 'string')
    for (const [key] of ended) this.#outages.delete(key)
    this.#unsentCounts.delete(nodeId)
    if (ended.some(([, { isLogged }]) => isLogged)) {
      const afterMs = outage && Math.round(this.#clock.monotonicMs() - outage.sinceMs)
      this.#logEvent('info', 'peer is reachable again', { peer: nodeId, afterMs, droppedFrames })
    } else if (outage !== undefined && droppedFrames > 0)
      this.#logEvent('info', 'connected to peer', { peer: nodeId, droppedFrames })
  }

  /** Stops tracking a node that is no longer needed and is not a cluster member. */
  remove(nodeId: NodeId): void {
    this.#outages.delete(nodeId)
  }

  /**
   * Counts a frame that was dropped because there is no link. The count is logged when the link
   * comes up, at which point the senders retry.
   */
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
