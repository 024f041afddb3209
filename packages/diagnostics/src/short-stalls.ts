/**
 * Selects the event loop stalls of under a second. They are listed apart from the incidents, which
 * they would otherwise crowd out.
 */
import type { EventOf } from '@trimaran/common'
import { isShortStall, noticeableStallMs, stallEventWindowMs } from '@trimaran/journal/stalls'
import type { EventHistory } from './history/event-history.ts'
import { type IncidentFilter, isAbout } from './incidents.ts'

const listedMax = { overview: 3, filtered: 10 }

/** Returns the longest first. Without a filter, only recent and noticeable ones are included. */
export function longestShortStalls(
  history: EventHistory,
  nowMs: number,
  { about, sinceMs }: IncidentFilter,
): EventOf<'node.stalled'>[] {
  const isOverview = about === undefined && sinceMs === undefined
  return history.events
    .filter(event => event.kind === 'node.stalled')
    .filter(event => isShortStall(event) && event.time >= (sinceMs ?? nowMs - stallEventWindowMs))
    .filter(event => about === undefined || isAbout(event, about))
    .filter(event => !isOverview || event.facts.durationMs >= noticeableStallMs)
    .sort((a, b) => b.facts.durationMs - a.facts.durationMs)
    .slice(0, listedMax[isOverview ? 'overview' : 'filtered'])
}
