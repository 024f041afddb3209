/**
 * Recognizes the truncations that only planned leader changes can have caused. Those wait until the
 * successor has every acknowledged record (P29), whereas a failover can lose some.
 */
import type { EventId, NodeId, PartitionReason } from '@trimaran/common'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import { sharesPartition } from './causes.ts'
import type { HistoryEvent } from './node-outages.ts'
import { lastEventsCovering } from './partition-cover.ts'

const plannedReasons: ReadonlySet<PartitionReason> = new Set([
  'controlledShutdown',
  'preferredElection',
  'rebalance',
  'reassignment',
])

/**
 * A follower can stay in the ISR for replica.lag.time.max.ms without having compared its log with
 * that of a new leader. This is twice the default.
 */
const unreconciledMsMax = 60_000
/** Bounds the work per truncation. */
const lookBackMax = 500

const isPlanned = ({ kind, facts }: HistoryEvent): boolean =>
  kind === 'partition.leader' && facts.rule === 'isr' && plannedReasons.has(facts.reason)

const isLeaderChange = ({ kind }: HistoryEvent): boolean =>
  kind === 'partition.leader' || kind === 'partition.offline'

const offsetOf = ({ id }: HistoryEvent): number => metadataOffsetOf(id) ?? Infinity

/**
 * Returns the time from which leader changes can have made the node's log diverge, if this is the
 * last event about the node before `election`. Null if the event is not about the node.
 */
function divergesAfterMs(event: HistoryEvent, node: NodeId, election: HistoryEvent): number | null {
  const inSyncMs = Math.max(event.time, election.time - unreconciledMsMax)
  switch (event.kind) {
    case 'partition.leader':
      return event.facts.from.join() === `${node}` ? event.time : null
    case 'isr.shrunk':
      return event.facts.removed.includes(node) ? event.time - unreconciledMsMax : null
    case 'isr.expanded':
      return event.facts.added.includes(node) ? inSyncMs : null
    case 'topic.created':
    case 'topic.grown':
      return inSyncMs
    default:
      return null
  }
}

export class PlannedTruncations {
  readonly #changes: readonly HistoryEvent[]
  readonly #plannedById: ReadonlyMap<EventId | null, HistoryEvent>

  constructor(events: readonly HistoryEvent[]) {
    this.#changes = events.filter(({ kind }) => /^(partition|isr|topic)\./.test(kind))
    this.#plannedById = new Map(this.#changes.filter(isPlanned).map(each => [each.id, each]))
  }

  /**
   * The recorded cause is only the last election, which may have followed a failover that the node
   * missed. The events are selected by offset, because the clocks of nodes differ.
   */
  includes({ kind, cause, node, about }: HistoryEvent): boolean {
    const election = kind === 'log.truncated' ? this.#plannedById.get(cause) : undefined
    if (election === undefined) return false
    const end = this.#changes.findLastIndex(each => offsetOf(each) <= offsetOf(election)) + 1
    const changes = this.#changes.slice(Math.max(0, end - lookBackMax), end)
    const startOf = (event: HistoryEvent) => divergesAfterMs(event, node, election)
    const lastEvents = lastEventsCovering(changes, about, each => startOf(each) !== null)
    if (lastEvents === null) return false
    const sinceMs = Math.min(...lastEvents.map(each => startOf(each) ?? Infinity))
    if (end > lookBackMax && (changes[0]?.time ?? 0) >= sinceMs) return false
    return changes
      .filter(each => each.time >= sinceMs && isLeaderChange(each))
      .every(each => isPlanned(each) || !sharesPartition(about, each.about))
  }
}
