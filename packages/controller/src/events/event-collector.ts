import type { ClientOrigin, Clock, EventId, NodeId, Offset } from '@trimaran/common'
import { type ChangeOrigin, replicatedEventId, type AuditEvent } from '@trimaran/metadata'
import type { RecentEvents } from './recent-events.ts'

/**
 * Collects the events in the audit header of one metadata log entry, from which all nodes build the
 * cluster's event journal. Their IDs are derived from the offset that the entry will have.
 */
export class EventCollector {
  readonly events: AuditEvent[] = []
  readonly recent: RecentEvents
  /** The wall time of the decision. */
  readonly time: number
  readonly nowMs: number
  readonly #offset: Offset
  readonly #requester: ChangeOrigin | null

  constructor(clock: Clock, recent: RecentEvents, offset: Offset, requester: ChangeOrigin | null) {
    this.recent = recent
    this.time = Math.round(clock.wallMs())
    this.nowMs = clock.monotonicMs()
    this.#offset = offset
    this.#requester = requester
  }

  /** Converts a monotonic time to wall time. */
  toWallTime(monotonicMs: number): number {
    return this.time - Math.round(this.nowMs - monotonicMs)
  }

  /** The event fields that identify the requesting client. */
  get requesterFields(): { readonly by: string | null; readonly facts: ClientOrigin } {
    if (this.#requester === null) return { by: null, facts: {} }
    const { principal, clientId, host } = this.#requester
    return { by: principal, facts: { client: { id: clientId, host } } }
  }

  emit(event: AuditEvent): EventId {
    const id = replicatedEventId(this.#offset, this.events.length)
    this.events.push(event)
    this.recent.add({ ...event, id, time: event.time ?? this.time })
    return id
  }
}

export const aboutNode = (node: NodeId): { readonly nodes: readonly NodeId[] } => ({
  nodes: [node],
})

/** A `node.lost` event that this controller has emitted. */
export interface NodeLostEvent {
  readonly id: EventId
  readonly time: number
}

export function emitNodeLost(
  collector: EventCollector,
  node: NodeId,
  reason: 'linkBroken' | 'silent',
  atMs: number,
): NodeLostEvent {
  const time = collector.toWallTime(atMs)
  const id = collector.emit({ kind: 'node.lost', about: aboutNode(node), facts: { reason }, time })
  return { id, time }
}
