/**
 * Recognizes the harmless truncation that follows a clean restart of all nodes under writes: a
 * leader hands over during its shutdown, and truncates its uncommitted tail when it returns.
 */
import type { About, NodeId } from '@trimaran/common'
import { sharesPartition } from '../causes.ts'
import type { HistoryEvent } from '../event-history.ts'
import { affectedNodeOf } from '../node-outages.ts'

const isHandover = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && facts.reason === 'controlledShutdown' && facts.rule === 'isr'

/** True if the new leader was not known to have every committed record. */
const isUnsafeElection = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && facts.rule !== 'isr' && facts.rule !== 'elr'

const isUncleanRestart = ({ kind, facts }: HistoryEvent): boolean =>
  (kind === 'node.started' && facts.previous !== 'stopped') ||
  (kind === 'broker.registered' && facts.previous !== 'clean')

/** A start shows that the shutdown flushed the logs, and a registration that no file is missing. */
const restartKinds: readonly HistoryEvent['kind'][] = ['node.started', 'broker.registered']

/** The events that `keptRecordsSinceHandover` needs. */
export const isHandoverEvidence = (event: HistoryEvent): boolean =>
  isHandover(event) || isUnsafeElection(event) || restartKinds.includes(event.kind)

const includesAllPartitions = (outer: About, inner: About): boolean =>
  inner.topics?.every(({ name, partitions }) => {
    const ranges = outer.topics?.find(each => each.name === name)?.partitions ?? []
    return partitions?.every(([first, last]) =>
      ranges.some(([from, to]) => from <= first && last <= to),
    )
  }) === true

/**
 * True if the events prove that `leader` has every committed record of the node that truncated.
 * That node handed over to an in-sync replica, and no log can have lost records since. The restarts
 * of all nodes count, because any of them may have led in between. Missing events prove nothing, so
 * the leader's own restart must be recorded.
 */
export function keptRecordsSinceHandover(
  leader: NodeId,
  truncation: HistoryEvent,
  election: HistoryEvent,
  evidence: readonly HistoryEvent[],
): boolean {
  const handover = evidence.findLast(
    each =>
      each.kind === 'partition.leader' &&
      isHandover(each) &&
      each.time < election.time &&
      each.facts.from.length === 1 &&
      each.facts.from[0] === affectedNodeOf(truncation) &&
      includesAllPartitions(each.about, truncation.about),
  )
  if (handover === undefined) return false
  const untilMs = Math.max(election.time, truncation.lastTime ?? truncation.time)
  const since = evidence.filter(({ time }) => time >= handover.time && time <= untilMs)
  return (
    !since.some(isUncleanRestart) &&
    !since.some(each => isUnsafeElection(each) && sharesPartition(each.about, truncation.about)) &&
    restartKinds.every(kind =>
      since.some(each => each.kind === kind && affectedNodeOf(each) === leader),
    )
  )
}
