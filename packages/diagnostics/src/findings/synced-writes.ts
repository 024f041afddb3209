import type { NodeId } from '@trimaran/common'
import type { EventHistory, HistoryEvent } from '../history/event-history.ts'
import { affectedNodeOf } from '../history/node-outages.ts'

/**
 * True if the node has restarted since `sinceMs`, and had synced every acks=all write that it
 * committed before. If that holds for a partition's last leaders, then every in-sync replica had
 * those records on disk, and a power loss cannot have taken them.
 */
export function hadSyncedWrites(history: EventHistory, node: NodeId, sinceMs: number): boolean {
  const events = history.events.filter(each => affectedNodeOf(each) === node)
  const registrations = events.filter(each => each.kind === 'broker.registered')
  const starts = events.filter(each => each.kind === 'node.started')
  const isProven = ({ time }: HistoryEvent): boolean => {
    // A later power loss can take a start from the journal, and an earlier one must not stand in.
    const previousMs = registrations.findLast(each => each.time < time)?.time ?? -Infinity
    const facts = starts.findLast(start => start.time > previousMs && start.time <= time)?.facts
    if (facts?.hadSyncedWrites !== true) return false
    // A release without the marker leaves it in place after a rollback.
    return (facts.previousVersion ?? facts.version) === facts.version
  }
  const failures = registrations.filter(
    ({ time, facts }) => time > sinceMs && facts.previous !== 'none' && facts.previous !== 'clean',
  )
  return failures.length > 0 && failures.every(isProven)
}
