/**
 * Journal events for the entries that Raft itself writes: elections and voter changes. The stored
 * reason `founded` means the quorum's bootstrap, `silent` an unresponsive node, and `asked` an
 * operator's request.
 */
import type {
  EventId,
  NodeId,
  QuorumChange,
  QuorumLeaderReason,
  WonElection,
} from '@trimaran/common'
import {
  aboutNode,
  type NodeLostEvent,
  type EventCollector,
  emitNodeLost,
} from './event-collector.ts'

type LeaderChange = Extract<QuorumChange, { kind: 'leader' }>

/**
 * Emits an event for each election and voter change. If the previous leader was lost, its
 * `node.lost` event is stored in `lostNodes`, so that its fencing can name the same event as cause.
 */
export function emitQuorumChanges(
  collector: EventCollector,
  changes: readonly QuorumChange[],
  term: {
    readonly activeAtMs: number
    /** True if the current request may have caused the last change. */
    readonly isRequested: boolean
    readonly voters: readonly NodeId[]
    readonly lostNodes: Map<NodeId, NodeLostEvent>
  },
): void {
  // Changes that earlier leaders did not report happened before the current election.
  const wonAtMs = changes.findLast(change => change.kind === 'leader')?.election?.wonAtMs
  let time = wonAtMs === undefined ? collector.time : collector.toWallTime(wonAtMs)
  for (const change of changes) {
    if (change.kind === 'voters') {
      const { voters, added, removed, reason } = change
      const isRequested = term.isRequested && reason === 'asked' && change === changes.at(-1)
      const { by, facts } = isRequested ? collector.requesterFields : { by: null, facts: {} }
      collector.emit({
        kind: 'quorum.voters',
        about: { nodes: [...added, ...removed] },
        facts: { voters, added, removed, reason, ...facts },
        by,
        time,
      })
    } else if (change.election === null) {
      const { leader, epoch, isFirst } = change
      const reason = isFirst ? 'founded' : 'unknown'
      const facts = { leader, epoch, former: null, reason, votes: [] } as const
      collector.emit({ kind: 'quorum.leader', about: aboutNode(leader), facts, time })
    } else {
      collector.emit({
        kind: 'controller.active',
        about: aboutNode(change.leader),
        facts: { epoch: change.epoch },
        cause: emitElection(collector, change, change.election, term),
        time: collector.toWallTime(term.activeAtMs),
      })
      time = collector.time
    }
  }
}

function emitElection(
  collector: EventCollector,
  { leader, epoch, isFirst }: LeaderChange,
  { former, votes, lostAtMs, wonAtMs, ...election }: WonElection,
  {
    voters,
    lostNodes,
  }: { readonly voters: readonly NodeId[]; readonly lostNodes: Map<NodeId, NodeLostEvent> },
): EventId {
  let reason: QuorumLeaderReason = isFirst ? 'founded' : election.reason
  let cause: EventId | null = null
  if (former !== null && lostAtMs !== null) {
    const stopping = collector.recent.lastInEffect('broker.stopping', former, ['broker.registered'])
    if (reason === 'linkBroken' || reason === 'silent') {
      const loss = emitNodeLost(collector, former, reason, lostAtMs)
      lostNodes.set(former, loss)
      cause = loss.id
    } else if (!voters.includes(former)) reason = 'removed'
    else if (stopping !== undefined && former !== leader) {
      reason = 'handedOver'
      cause = stopping.id
    }
  }
  return collector.emit({
    kind: 'quorum.leader',
    about: { nodes: former === null || former === leader ? [leader] : [leader, former] },
    facts: { leader, epoch, former, reason, votes },
    cause,
    time: collector.toWallTime(wonAtMs),
    cost: lostAtMs === null ? {} : { pauseMs: Math.round(wonAtMs - lostAtMs) },
  })
}
