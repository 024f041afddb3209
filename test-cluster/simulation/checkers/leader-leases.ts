import type { NodeId } from '@trimaran/common'

/** A response can be in transit for this long, across a network partition or a process pause. */
const transitMaxMs = 5_000

/** Tracks when nodes serve without a lease, which is when their reads may be stale. */
export class LeaderLeases {
  readonly #isFastDetectionEnabled: boolean
  readonly #nowMs: () => number
  /** Until when each node has served without a lease; Infinity while it does. */
  readonly #waivedUntilMs = new Map<NodeId, number>()

  constructor(properties: ReadonlyMap<string, string>, nowMs: () => number) {
    this.#nowMs = nowMs
    this.#isFastDetectionEnabled = !properties.has('broker.session.timeout.ms')
  }

  logged(nodeId: NodeId, phrase: string): void {
    if (phrase === 'serving without a leader lease') this.#waivedUntilMs.set(nodeId, Infinity)
    if (phrase === 'leader lease is required again') this.endWaiver(nodeId)
  }

  /** The node has reached a controller again, or has stopped. */
  endWaiver(nodeId: NodeId): void {
    if (this.#waivedUntilMs.get(nodeId) === Infinity) this.#waivedUntilMs.set(nodeId, this.#nowMs())
  }

  /** As in Kafka, a replaced leader may serve stale reads once a whole session has timed out. */
  mayServeStale(nodeId: NodeId): boolean {
    const waivedUntilMs = this.#waivedUntilMs.get(nodeId) ?? -Infinity
    return !this.#isFastDetectionEnabled || this.#nowMs() <= waivedUntilMs + transitMaxMs
  }
}
