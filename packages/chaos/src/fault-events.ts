import type { ClusterEvent, EventId } from '@trimaran/common'
import { isFault, revertActionOf, type Action, type Fault } from './faults.ts'

/** Bounds memory in a long-running lab. The oldest events are dropped first. */
const eventsMax = 10_000

/**
 * Records the faults that `trimaran chaos` or `trimaran lab` injects as cluster events. The nodes
 * are unaware of the injection, so these events supply the root cause for what the nodes report.
 */
export class FaultEvents {
  readonly #tool: 'chaos' | 'lab'
  readonly #events: ClusterEvent[] = []
  readonly #activeFaults = new Map<EventId, { readonly fault: Fault; readonly node: number }>()
  #count = 0

  constructor(tool: 'chaos' | 'lab') {
    this.#tool = tool
  }

  get all(): readonly ClusterEvent[] {
    return this.#events
  }

  readonly add = (action: Action, node: number): void => {
    const id = `${this.#tool}.${++this.#count}`
    const ended = [...this.#activeFaults].filter(
      ([, each]) => each.node === node && revertActionOf(each.fault) === action,
    )
    for (const [faultId] of ended) this.#activeFaults.delete(faultId)
    if (isFault(action)) this.#activeFaults.set(id, { fault: action, node })
    this.#events.push({
      v: 1,
      id,
      time: Date.now(),
      node,
      kind: isFault(action) ? 'fault.injected' : 'fault.ended',
      about: { nodes: [node] },
      cause: ended[0]?.[0] ?? null,
      // The cause is recorded rather than inferred, and no principal (`by`) requested the action.
      certainty: 'known',
      by: null,
      facts: { tool: this.#tool, action },
      cost: {},
    })
    if (this.#events.length > eventsMax) this.#events.shift()
  }
}
