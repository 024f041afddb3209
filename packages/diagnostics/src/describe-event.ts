/** Turns the structured facts of an event into a human-readable description. */
import type { HistoryEvent } from './history/node-outages.ts'
import { changeDescribers } from './descriptions/changes.ts'
import { clientDescribers } from './descriptions/clients.ts'
import { faultDescribers } from './descriptions/faults.ts'
import { nodeDescribers } from './descriptions/nodes.ts'
import { partitionDescribers } from './descriptions/partitions.ts'
import { tierDescribers } from './descriptions/tier.ts'
import type { Describers, EventDescription, DescriptionDraft } from './descriptions/description.ts'
import { displayName } from './format.ts'

export type { Severity, EventDescription } from './descriptions/description.ts'

/** The type requires a describer for every event kind, so a missing one is a compile error. */
const describers: Describers<HistoryEvent['kind']> = {
  ...nodeDescribers,
  ...partitionDescribers,
  ...clientDescribers,
  ...changeDescribers,
  ...faultDescribers,
  ...tierDescribers,
}

/** Returns true for the event kinds that nodes emit. */
export const isEmittedKind = (kind: unknown): boolean =>
  typeof kind === 'string' && Object.hasOwn(describers, kind) && !/^fault\.|^node\.away$/.test(kind)

export function describeEvent(event: HistoryEvent): EventDescription {
  const { sentence, detail, severity = 'plain', rule, loss, cost, next } = draftDescription(event)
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

/** True if merged repeats add up their figures, which makes "N times" redundant. */
const isSummed = ({ kind }: HistoryEvent): boolean =>
  kind === 'writes.refused' ||
  kind.startsWith('replica.move') ||
  kind === 'segments.deleted' ||
  kind === 'share.archived'

/**
 * Newer releases add kinds and reasons, and a file may have been edited. Such an event is described
 * by its kind alone.
 */
function draftDescription(event: HistoryEvent): DescriptionDraft {
  const fallback = { sentence: `Node ${event.node} reported ${displayName(event.kind)}` }
  if (!Object.hasOwn(describers, event.kind)) return fallback
  try {
    return (describers[event.kind] as (event: HistoryEvent) => DescriptionDraft)(event)
  } catch (error) {
    if (error instanceof TypeError) return fallback
    throw error
  }
}
