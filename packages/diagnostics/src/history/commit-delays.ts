/**
 * A replicated event has the time at which the controller appended it. If that controller had lost
 * its majority, the change took effect only when the quorum had a leader again.
 */
import type { ClusterEvent, EventId } from '@trimaran/common'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import type { HistoryEvent } from './node-outages.ts'

/** Returns the delay of each change that a resigning controller had left uncommitted. */
export function findCommitDelays(events: readonly ClusterEvent[]): Map<EventId, number> {
  const delaysMs = new Map<EventId, number>()
  let epoch = 0
  let sinceElection: ClusterEvent[] = []
  let uncommitted: ClusterEvent[] = []
  for (const event of events) {
    if (event.kind === 'quorum.leader') {
      for (const { id, time } of uncommitted) delaysMs.set(id, Math.max(0, event.time - time))
      epoch = event.facts.epoch
      sinceElection = []
      uncommitted = []
    } else if (event.kind === 'controller.resigned' && event.facts.reason === 'noMajority') {
      // Clock skew can sort a resignation after the election that followed it.
      if (event.facts.epoch < epoch) continue
      const { committedOffset = Infinity } = event.facts
      uncommitted = uncommitted.concat(
        sinceElection.filter(
          ({ id, node }) => node === event.node && (metadataOffsetOf(id) ?? -1) >= committedOffset,
        ),
      )
    } else if (metadataOffsetOf(event.id) !== null && event.kind !== 'node.lost') {
      // A lost node is an observation, not a change, so its time is right.
      sinceElection.push(event)
    }
  }
  return delaysMs
}

/** The partitions of a failover stay without a leader until it is committed. */
export function withCommitDelay(event: HistoryEvent, commitDelayMs?: number): HistoryEvent {
  if (commitDelayMs === undefined) return event
  const { pauseMs } = event.cost
  return event.kind === 'partition.leader' && pauseMs !== undefined
    ? { ...event, commitDelayMs, cost: { ...event.cost, pauseMs: pauseMs + commitDelayMs } }
    : { ...event, commitDelayMs }
}
