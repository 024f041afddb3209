import { describeEvents } from '@trimaran/admin/events'
import { describeEvent } from '@trimaran/diagnostics/describe-event'
import type { RequestContext } from '../route.ts'

const dayMs = 86_400_000
const preferredReasons: ReadonlySet<string> = new Set(['rebalance', 'preferredElection'])

/**
 * Finds the latest preferred leader election of the last day, automatic or manual, that changed a
 * leader.
 */
export async function lastElection({ client }: RequestContext) {
  const { events } = await describeEvents(client, {
    sinceMs: Date.now() - dayMs,
    streams: ['metadata'],
    limit: 1000,
  })
  const last = events.findLast(
    each => each.kind === 'partition.leader' && preferredReasons.has(each.facts.reason),
  )
  return {
    election:
      last === undefined
        ? null
        : { event: last.id, atMs: last.time, sentence: describeEvent(last).sentence },
  }
}
