/**
 * A node that loses a peer cannot tell whether the peer is down, or it is isolated itself. This
 * module decides that from all journals. The fault belongs to the node that was known to be down at
 * the time. Otherwise, if the other side was running, it belongs to the more disconnected node.
 */
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { groupByDisconnection } from './link-faults.ts'
import {
  affectedNodeOf,
  confirmedWithinMs,
  covers,
  failureModeOf,
  isQuorumLossEvent,
  type OutageDraft,
  peerReportDelayMs,
  slackMs,
} from './outage-drafts.ts'

type FaultLocation = 'peer' | 'reporter' | 'link'

/** The `peer.*` events that are no evidence against the peer, by the location of their fault. */
export type AttributedEvents = Record<Exclude<FaultLocation, 'peer'>, Set<ClusterEvent>>

/** One process's reports about a peer, from the loss of the link to its return. */
interface Disconnection {
  readonly reporter: NodeId
  readonly peer: NodeId
  readonly startMs: number
  readonly losses: readonly ClusterEvent[]
  readonly back: ClusterEvent | undefined
}

/** `confirmed` are the outages that the quorum or the affected node reported. */
export function attributeFaults(
  events: readonly ClusterEvent[],
  confirmed: readonly OutageDraft[],
  knownLinkFaults: ReadonlySet<ClusterEvent>,
): AttributedEvents {
  const disconnections = groupByDisconnection(events).flatMap(group =>
    toDisconnection(group.filter(each => !knownLinkFaults.has(each))),
  )
  const locator = new FaultLocator(events, confirmed, disconnections)
  const attributed: AttributedEvents = { reporter: new Set(), link: new Set() }
  for (const disconnection of disconnections) {
    const { losses, back } = disconnection
    const location = locator.locate(disconnection)
    for (const loss of losses) {
      // The peer can go down during a long disconnection, or return into the reporter's isolation.
      const current =
        location === 'link' ? location : (locator.confirmedAt(disconnection, loss.time) ?? location)
      if (current === 'peer') continue
      attributed[current].add(loss)
      if (back !== undefined) attributed[current].add(back)
    }
  }
  return attributed
}

function toDisconnection(group: readonly ClusterEvent[]): Disconnection[] {
  const losses = group.filter(({ kind }) => kind !== 'peer.back')
  const [first] = losses
  if (first === undefined) return []
  const back = group.find(({ kind }) => kind === 'peer.back')
  return [{ reporter: first.node, peer: affectedNodeOf(first), startMs: first.time, losses, back }]
}

const showsNewProcess = (event: ClusterEvent): boolean =>
  event.kind === 'node.started' ||
  event.kind === 'broker.registered' ||
  (event.kind === 'peer.back' && event.facts.isSameProcess === false)

/** The quorum can notice an outage late. A shutdown, an exit or a pause is dated exactly. */
const mayBeDatedLate = ({ evidence: [first] }: OutageDraft): boolean =>
  first !== undefined &&
  first.kind !== 'node.died' &&
  first.kind !== 'node.paused' &&
  failureModeOf(first) !== 'shutDown'

/** Returns the index of the first item at `timeMs` or later. The items are sorted by time. */
function indexAt<Item>(
  items: readonly Item[],
  timeOf: (item: Item) => number,
  timeMs: number,
): number {
  let [low, high] = [0, items.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if (timeOf(items[middle] as Item) < timeMs) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the items that are close enough to the time to be symptoms of the same fault. */
const around = <Item>(
  items: readonly Item[],
  timeOf: (item: Item) => number,
  timeMs: number,
): Item[] =>
  items.slice(
    indexAt(items, timeOf, timeMs - confirmedWithinMs),
    indexAt(items, timeOf, timeMs + confirmedWithinMs),
  )

class FaultLocator {
  readonly #outages: ReadonlyMap<NodeId, readonly OutageDraft[]>
  /** For each node, by time: the events that it reported, and those that show its restarts. */
  readonly #processEvents: ReadonlyMap<NodeId, readonly ClusterEvent[]>
  /** For each node, by time: the disconnections that it reported or is the peer of. */
  readonly #disconnections = new Map<NodeId, Disconnection[]>()
  /** The latest disconnection of each reporter and peer, if the reporter was isolated in it. */
  readonly #isolations = new Map<string, Disconnection>()

  constructor(
    events: readonly ClusterEvent[],
    confirmed: readonly OutageDraft[],
    disconnections: readonly Disconnection[],
  ) {
    this.#outages = Map.groupBy(confirmed, ({ node }) => node)
    // A fault injector's events do not come from the node's process.
    const reported = events.filter(({ kind }) => !kind.startsWith('fault.'))
    this.#processEvents = Map.groupBy(
      reported.sort((a, b) => a.time - b.time),
      each => (showsNewProcess(each) ? affectedNodeOf(each) : each.node),
    )
    for (const each of disconnections.toSorted((a, b) => a.startMs - b.startMs))
      for (const node of [each.reporter, each.peer]) {
        const list = this.#disconnections.get(node) ?? []
        list.push(each)
        this.#disconnections.set(node, list)
      }
  }

  /** Must be called for the disconnections in order. */
  locate(disconnection: Disconnection): FaultLocation {
    const key = `${disconnection.reporter} ${disconnection.peer}`
    const location =
      this.confirmedAt(disconnection, disconnection.startMs) ??
      (this.#continues(disconnection, this.#isolations.get(key))
        ? 'reporter'
        : this.#compareNodes(disconnection))
    if (location === 'reporter') this.#isolations.set(key, disconnection)
    else this.#isolations.delete(key)
    return location
  }

  /** Returns the end of the link that was in a confirmed outage at that time, if any. */
  confirmedAt({ reporter, peer }: Disconnection, timeMs: number): FaultLocation | null {
    if (this.#outages.get(peer)?.some(each => covers(each, timeMs, slackMs))) return 'peer'
    return this.#outages.get(reporter)?.some(each => covers(each, timeMs)) ? 'reporter' : null
  }

  /** A restart does not end an isolation if the new process cannot reach the peer either. */
  #continues({ reporter, startMs }: Disconnection, isolation: Disconnection | undefined): boolean {
    if (isolation === undefined || isolation.back !== undefined) return false
    const wasNotRunning = this.#outages
      .get(reporter)
      ?.some(each => covers(each, isolation.startMs) && !mayBeDatedLate(each))
    if (wasNotRunning === true) return false
    const restart = this.#nextEvent(
      reporter,
      isolation.startMs,
      ({ kind }) => kind === 'node.started',
    )
    return restart !== undefined && startMs - restart.time <= confirmedWithinMs
  }

  #compareNodes(disconnection: Disconnection): FaultLocation {
    const { reporter, peer, startMs } = disconnection
    // The only survivor of a cluster also loses all of its peers, but none of them is running.
    const mayBeIsolated = this.#disconnectionsAround(reporter, startMs).some(each => {
      if (each.reporter !== reporter) return false
      const confirmed = this.confirmedAt(each, each.startMs)
      return confirmed === null ? this.#isPeerRunning(each) : confirmed === 'reporter'
    })
    if (!mayBeIsolated) return 'peer'
    const ofPeer = this.#symptomsOf(peer, startMs)
    for (const [at, ofReporter] of this.#symptomsOf(reporter, startMs).entries())
      if (ofReporter !== ofPeer[at]) return ofReporter > (ofPeer[at] ?? 0) ? 'reporter' : 'peer'
    return this.#isPeerRunning(disconnection) ? 'link' : 'peer'
  }

  /**
   * Measures how disconnected a node was, with the most significant measure first: whether the
   * quorum lost it soon afterwards, how many links it lost, and whether it lost the quorum.
   */
  #symptomsOf(node: NodeId, timeMs: number): number[] {
    const isConfirmedLater = (this.#outages.get(node) ?? []).some(
      each => mayBeDatedLate(each) && covers(each, timeMs, confirmedWithinMs),
    )
    const lostPeers = this.#disconnectionsAround(node, timeMs)
      .filter(each => this.confirmedAt(each, each.startMs) === null)
      .map(({ reporter, peer }) => (reporter === node ? peer : reporter))
    const hasLostQuorum = this.#eventsAround(node, timeMs).some(isQuorumLossEvent)
    return [Number(isConfirmedLater), new Set(lostPeers).size, Number(hasLostQuorum)]
  }

  /** True if the process that was lost reported anything later, or lost the reporter too. */
  #isPeerRunning({ reporter, peer, startMs, back }: Disconnection): boolean {
    if (back?.kind === 'peer.back' && back.facts.isSameProcess === true) return true
    const isMutual = this.#disconnectionsAround(peer, startMs).some(
      each => each.peer === reporter && Math.abs(each.startMs - startMs) < peerReportDelayMs,
    )
    // With clock skew, the last events of a killed process can appear to follow its loss.
    const next = this.#nextEvent(
      peer,
      startMs,
      each => showsNewProcess(each) || each.time > startMs + slackMs,
    )
    if (next === undefined) return isMutual
    return !showsNewProcess(next) || (isMutual && next.time > startMs + peerReportDelayMs)
  }

  #nextEvent(
    node: NodeId,
    fromMs: number,
    matches: (event: ClusterEvent) => boolean,
  ): ClusterEvent | undefined {
    const events = this.#processEvents.get(node) ?? []
    for (let at = indexAt(events, ({ time }) => time, fromMs); at < events.length; at++)
      if (matches(events[at] as ClusterEvent)) return events[at]
    return undefined
  }

  #eventsAround(node: NodeId, timeMs: number): ClusterEvent[] {
    return around(this.#processEvents.get(node) ?? [], ({ time }) => time, timeMs)
  }

  #disconnectionsAround(node: NodeId, timeMs: number): Disconnection[] {
    return around(this.#disconnections.get(node) ?? [], ({ startMs }) => startMs, timeMs).filter(
      ({ back }) => back === undefined || back.time >= timeMs,
    )
  }
}
