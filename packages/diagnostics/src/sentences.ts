/** Turns the structured facts of an event into a human-readable description. */
import type { StoryEvent } from './absences.ts'
import { changeTellers } from './descriptions/changes.ts'
import { clientTellers } from './descriptions/clients.ts'
import { faultTellers } from './descriptions/faults.ts'
import { nodeTellers } from './descriptions/nodes.ts'
import { partitionTellers } from './descriptions/partitions.ts'
import type { Tellers, Telling, Told } from './descriptions/teller.ts'
import { named } from './words.ts'

export type { Severity, Telling } from './descriptions/teller.ts'

/** A new event kind does not compile until it has a description. */
const tellers: Tellers<StoryEvent['kind']> = {
  ...nodeTellers,
  ...partitionTellers,
  ...clientTellers,
  ...changeTellers,
  ...faultTellers,
}

/** Returns true for the event kinds that nodes emit. */
export const isKind = (kind: unknown): boolean =>
  typeof kind === 'string' && Object.hasOwn(tellers, kind) && !/^fault\.|^node\.away$/.test(kind)

export function tellingOf(event: StoryEvent): Telling {
  const { sentence, detail, severity = 'plain', rule, loss, cost, next } = toldOf(event)
  const times = (event.count ?? 1) > 1 && !isSummed(event) ? [`${event.count} times`] : []
  return {
    sentence,
    detail: [detail ?? [], times].flat().join(', ') || null,
    severity,
    rule: rule ?? null,
    loss: loss ?? null,
    cost: cost ?? null,
    next: next ?? null,
  }
}

const isSummed = ({ kind }: StoryEvent): boolean =>
  kind === 'writes.refused' || kind === 'segments.deleted' || kind === 'share.archived'

/**
 * Newer releases add kinds and reasons, and a file may have been edited. Such an event is described
 * by its kind alone.
 */
function toldOf(event: StoryEvent): Told {
  const plain = { sentence: `Node ${event.node} reported ${named(event.kind)}` }
  if (!Object.hasOwn(tellers, event.kind)) return plain
  try {
    return (tellers[event.kind] as (event: StoryEvent) => Told)(event)
  } catch (error) {
    if (error instanceof TypeError) return plain
    throw error
  }
}
