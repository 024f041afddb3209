/**
 * Recognizes the harmless truncation that follows a clean restart of all nodes under writes: a
 * leader hands over during its shutdown. When it returns, it truncates its uncommitted tail, and so
 * does a follower that had replicated that tail.
 */
import type { NodeId } from '@trimaran/common'
import { sharesPartition } from '../history/causes.ts'
import type { HistoryEvent } from '../history/event-history.ts'
import { affectedNodeOf } from '../history/node-outages.ts'
import { lastEventsCovering } from '../history/partition-cover.ts'

const isHandover = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && facts.reason === 'controlledShutdown' && facts.rule === 'isr'

/** True if the new leader was not known to have every committed record. */
const isUnsafeElection = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && facts.rule !== 'isr' && facts.rule !== 'elr'

const isUncleanRestart = ({ kind, facts }: HistoryEvent): boolean =>
  (kind === 'node.started' && facts.previous !== 'stopped') ||
  (kind === 'broker.registered' && facts.previous !== 'clean')

/** The replicas left the ISR because their node stopped, so they were in sync until then. */
const isRemovalByStop = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'isr.shrunk' && ['controlledShutdown', 'fenced', 'restarted'].includes(facts.reason)

function wasInSyncUntil(event: HistoryEvent, node: NodeId): boolean {
  if (event.kind === 'isr.shrunk')
    return isRemovalByStop(event) && event.facts.removed.includes(node)
  return (
    event.kind === 'partition.leader' && isHandover(event) && event.facts.from.join() === `${node}`
  )
}

/** A start shows that the shutdown flushed the logs, and a registration that no file is missing. */
const restartKinds: readonly HistoryEvent['kind'][] = ['node.started', 'broker.registered']

/** The events that `keptRecordsSinceHandover` needs. */
export const isHandoverEvidence = (event: HistoryEvent): boolean =>
  isHandover(event) ||
  isRemovalByStop(event) ||
  isUnsafeElection(event) ||
  restartKinds.includes(event.kind)

/**
 * True if the events prove that `leader` has every committed record of the node that truncated.
 * The former leader handed over to an in-sync replica, and no log can have lost records since then,
 * or since the truncating node was last in sync. The restarts of all nodes count, because any of
 * them may have led in between. Missing events prove nothing, so the leader's own restart must be
 * recorded.
 */
export function keptRecordsSinceHandover(
  leader: NodeId,
  truncation: HistoryEvent,
  election: HistoryEvent,
  evidence: readonly HistoryEvent[],
): boolean {
  const earlier = evidence.filter(({ time }) => time < election.time)
  const handovers = lastEventsCovering(earlier, truncation.about, isHandover)
  const lastInSync = lastEventsCovering(earlier, truncation.about, each =>
    wasInSyncUntil(each, affectedNodeOf(truncation)),
  )
  if (handovers === null || lastInSync === null) return false
  const sinceMs = Math.min(...[...handovers, ...lastInSync].map(({ time }) => time))
  const untilMs = Math.max(election.time, truncation.lastTime ?? truncation.time)
  const since = evidence.filter(({ time }) => time >= sinceMs && time <= untilMs)
  return (
    !since.some(isUncleanRestart) &&
    !since.some(each => isUnsafeElection(each) && sharesPartition(each.about, truncation.about)) &&
    restartKinds.every(kind =>
      since.some(each => each.kind === kind && affectedNodeOf(each) === leader),
    )
  )
}
