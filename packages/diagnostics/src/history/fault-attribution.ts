/**
 * A node that loses a peer cannot tell whether the peer is down, or it is isolated itself. This
 * module decides that from all journals. The fault belongs to the node that was known to be down at
 * the time. Otherwise, if the other side was running, it belongs to the more disconnected node,
 * unless that node was running too and kept its controller.
 */
import type { ClusterEvent, NodeId } from '@trimaran/common'
import { metadataOffsetOf } from '@trimaran/journal/file-format'
import { groupByDisconnection } from './link-faults.ts'
import {
  affectedNodeOf,
  confirmedWithinMs,
  failureModeOf,
  isQuorumLossEvent,
  type OutageDraft,
  outagesAt,
  peerReportDelayMs,
  slackMs,
} from './outage-drafts.ts'
import { findFrom, PeriodIndex, prefixLength } from './time-index.ts'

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
  /** True if the peer was reported as running or unfenced, outside any confirmed outage. */
  readonly isSuspectedLinkFault: boolean
}

/**
 * `confirmed` are the outages that the quorum or the affected node reported. `running` are the
 * nodes whose processes have just returned their journals.
 */
export function attributeFaults(
  events: readonly ClusterEvent[],
  confirmed: readonly OutageDraft[],
  suspectedLinkFaults: ReadonlySet<ClusterEvent>,
  running: readonly NodeId[] = [],
): AttributedEvents {
  const disconnections = groupByDisconnection(events).flatMap(group =>
    [...Map.groupBy(group, each => suspectedLinkFaults.has(each))].flatMap(([isSuspected, part]) =>
      toDisconnection(part, isSuspected),
    ),
  )
  const locator = new FaultLocator(events, confirmed, disconnections, running)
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

function toDisconnection(
  group: readonly ClusterEvent[],
  isSuspectedLinkFault: boolean,
): Disconnection[] {
  const losses = group.filter(({ kind }) => kind !== 'peer.back')
  const [first] = losses
  if (first === undefined) return []
  const back = group.find(({ kind }) => kind === 'peer.back')
  const { node: reporter, time: startMs } = first
  return [{ reporter, peer: affectedNodeOf(first), startMs, losses, back, isSuspectedLinkFault }]
}

const isRestartEvent = (event: ClusterEvent): boolean =>
  event.kind === 'node.started' ||
  event.kind === 'broker.registered' ||
  (event.kind === 'peer.back' && event.facts.isSameProcess === false)

const isLocalEvent = ({ id }: ClusterEvent): boolean => metadataOffsetOf(id) === null

/** A process that fails during startup has no `node.started`, but numbers its events from 1. */
const showsNewProcess = (event: ClusterEvent): boolean =>
  isRestartEvent(event) || (isLocalEvent(event) && event.id.endsWith('.1'))

/** The quorum can notice an outage late. A shutdown, an exit or a pause is dated exactly. */
const mayBeDatedLate = ({ evidence: [first] }: OutageDraft): boolean =>
  first !== undefined &&
  first.kind !== 'node.died' &&
  first.kind !== 'node.paused' &&
  failureModeOf(first) !== 'shutDown'

class FaultLocator {
  readonly #outages: PeriodIndex<OutageDraft>
  /** For each node, by time: the events that it reported, and those that show its restarts. */
  readonly #processEvents: ReadonlyMap<NodeId, readonly ClusterEvent[]>
  readonly #quorumLosses: ReadonlyMap<NodeId, readonly ClusterEvent[]>
  readonly #nodesWithJournal: ReadonlySet<NodeId>
  readonly #running: ReadonlySet<NodeId>
  /** For each node, by time: the disconnections that it reported or is the peer of. */
  readonly #disconnections = new Map<NodeId, Disconnection[]>()
  /** The latest disconnection of each reporter and peer, if the reporter was isolated in it. */
  readonly #isolations = new Map<string, Disconnection>()
  /** Both are cached, because each disconnection is compared with all those around it. */
  readonly #confirmedLocations = new Map<Disconnection, FaultLocation | null>()
  readonly #withRunningPeer: ReadonlySet<Disconnection>

  constructor(
    events: readonly ClusterEvent[],
    confirmed: readonly OutageDraft[],
    disconnections: readonly Disconnection[],
    running: readonly NodeId[],
  ) {
    this.#outages = new PeriodIndex(confirmed)
    this.#running = new Set(running)
    // A fault injector's events do not come from the node's process.
    const reported = events
      .filter(({ kind }) => !kind.startsWith('fault.'))
      .sort((a, b) => a.time - b.time)
    this.#processEvents = Map.groupBy(reported, each =>
      isRestartEvent(each) ? affectedNodeOf(each) : each.node,
    )
    this.#quorumLosses = Map.groupBy(reported.filter(isQuorumLossEvent), ({ node }) => node)
    this.#nodesWithJournal = new Set(reported.filter(isLocalEvent).map(({ node }) => node))
    for (const each of disconnections.toSorted((a, b) => a.startMs - b.startMs)) {
      this.#confirmedLocations.set(each, this.confirmedAt(each, each.startMs))
      for (const node of [each.reporter, each.peer]) {
        const list = this.#disconnections.get(node) ?? []
        list.push(each)
        this.#disconnections.set(node, list)
      }
    }
    this.#withRunningPeer = new Set(disconnections.filter(each => this.#isPeerRunning(each)))
  }

  /** Must be called for the disconnections in order. */
  locate(disconnection: Disconnection): FaultLocation {
    const key = `${disconnection.reporter} ${disconnection.peer}`
    const location = disconnection.isSuspectedLinkFault
      ? this.#locateSuspectedLinkFault(disconnection)
      : (this.#confirmedLocations.get(disconnection) ??
        (this.#continues(disconnection, this.#isolations.get(key))
          ? 'reporter'
          : this.#compareNodes(disconnection)))
    if (location === 'reporter') this.#isolations.set(key, disconnection)
    else this.#isolations.delete(key)
    return location
  }

  /** Returns the end of the link that was in a confirmed outage at that time, if any. */
  confirmedAt({ reporter, peer }: Disconnection, timeMs: number): FaultLocation | null {
    if (outagesAt(this.#outages, peer, timeMs, slackMs).length > 0) return 'peer'
    return outagesAt(this.#outages, reporter, timeMs).length > 0 ? 'reporter' : null
  }

  /** A restart does not end an isolation if the new process cannot reach the peer either. */
  #continues({ reporter, startMs }: Disconnection, isolation: Disconnection | undefined): boolean {
    if (isolation === undefined || isolation.back !== undefined) return false
    if (!outagesAt(this.#outages, reporter, isolation.startMs).every(mayBeDatedLate)) return false
    const restart = findFrom(
      this.#processEvents.get(reporter) ?? [],
      isolation.startMs,
      ({ kind }) => kind === 'node.started',
    )
    return restart !== undefined && startMs - restart.time <= confirmedWithinMs
  }

  /**
   * A node that keeps its controller is not isolated, however many links it loses. The absence of
   * a fencing does not show that, because only a broker can be fenced.
   */
  #locateSuspectedLinkFault(disconnection: Disconnection): FaultLocation {
    const { reporter, peer, startMs, losses, back } = disconnection
    if (!this.#withRunningPeer.has(disconnection)) return 'link'
    const untilMs = Math.min(back?.time ?? Infinity, startMs + confirmedWithinMs)
    const hasLostQuorum = (node: NodeId): boolean =>
      this.#hasLostQuorum(node, startMs - peerReportDelayMs, untilMs)
    // Clients cannot read the journal of a dedicated controller, so its peers' reports must do.
    const mayPeerBeIsolated =
      hasLostQuorum(peer) ||
      losses.some(each => each.kind === 'peer.unreachable' && each.facts.isUnfenced === false)
    const mayBeIsolated = {
      peer: mayPeerBeIsolated,
      reporter: hasLostQuorum(reporter),
      link: false,
    }
    if (!mayBeIsolated.peer && !mayBeIsolated.reporter) return 'link'
    const location = this.#moreDisconnectedEnd(disconnection)
    return mayBeIsolated[location] ? location : 'link'
  }

  #compareNodes(disconnection: Disconnection): FaultLocation {
    const { reporter, startMs } = disconnection
    if (this.#withRunningPeer.has(disconnection)) return this.#moreDisconnectedEnd(disconnection)
    // The only survivor of a cluster also loses all of its peers, but none of them is running.
    const mayBeIsolated = this.#disconnectionsAround(reporter, startMs).some(each => {
      if (each.reporter !== reporter) return false
      const confirmed = this.#confirmedLocations.get(each)
      return confirmed === null ? this.#withRunningPeer.has(each) : confirmed === 'reporter'
    })
    if (!mayBeIsolated || this.#hasOtherWitness(disconnection)) return 'peer'
    return this.#moreDisconnectedEnd(disconnection) === 'reporter' ? 'reporter' : 'peer'
  }

  /** True if another node, which had no outage itself, lost the peer too. */
  #hasOtherWitness({ reporter, peer, startMs }: Disconnection): boolean {
    return this.#disconnectionsAround(peer, startMs).some(
      each =>
        each.peer === peer &&
        each.reporter !== reporter &&
        this.#confirmedLocations.get(each) === null &&
        !this.#isConfirmedLater(each.reporter, each.startMs),
    )
  }

  #moreDisconnectedEnd({ reporter, peer, startMs }: Disconnection): FaultLocation {
    const ofPeer = this.#symptomsOf(peer, startMs)
    for (const [at, ofReporter] of this.#symptomsOf(reporter, startMs).entries())
      if (ofReporter !== ofPeer[at]) return ofReporter > (ofPeer[at] ?? 0) ? 'reporter' : 'peer'
    return 'link'
  }

  /**
   * Measures how disconnected a node was, with the most significant measure first: whether the
   * quorum lost it soon afterwards, how many links it lost, and whether it lost the quorum.
   */
  #symptomsOf(node: NodeId, timeMs: number): number[] {
    const lostPeers = this.#disconnectionsAround(node, timeMs)
      .filter(each => this.#confirmedLocations.get(each) === null)
      .map(({ reporter, peer }) => (reporter === node ? peer : reporter))
    return [
      Number(this.#isConfirmedLater(node, timeMs)),
      new Set(lostPeers).size,
      Number(this.#hasLostQuorum(node, timeMs - confirmedWithinMs, timeMs + confirmedWithinMs)),
    ]
  }

  #isConfirmedLater(node: NodeId, timeMs: number): boolean {
    return outagesAt(this.#outages, node, timeMs, confirmedWithinMs).some(mayBeDatedLate)
  }

  #hasLostQuorum(node: NodeId, fromMs: number, untilMs: number): boolean {
    return (findFrom(this.#quorumLosses.get(node) ?? [], fromMs)?.time ?? Infinity) < untilMs
  }

  /** True if the process that was lost reported anything later, or lost the reporter too. */
  #isPeerRunning({ reporter, peer, startMs, back }: Disconnection): boolean {
    if (back?.kind === 'peer.back' && back.facts.isSameProcess === true) return true
    const isMutual = this.#disconnectionsAround(peer, startMs).some(
      each => each.peer === reporter && Math.abs(each.startMs - startMs) < peerReportDelayMs,
    )
    // With clock skew, the last events of a killed process can appear to follow its loss.
    const next = findFrom(
      this.#processEvents.get(peer) ?? [],
      startMs,
      each => showsNewProcess(each) || each.time > startMs + slackMs,
    )
    if (next === undefined) return isMutual || this.#running.has(peer)
    // Only its own journal shows whether a controller restarted before it was elected.
    if (next.kind === 'quorum.leader' && !this.#nodesWithJournal.has(peer)) return false
    return !showsNewProcess(next) || (isMutual && next.time > startMs + peerReportDelayMs)
  }

  /** Returns the disconnections that are close enough to be symptoms of the same fault. */
  #disconnectionsAround(node: NodeId, timeMs: number): Disconnection[] {
    const all = this.#disconnections.get(node) ?? []
    return all
      .slice(
        prefixLength(all, ({ startMs }) => startMs < timeMs - confirmedWithinMs),
        prefixLength(all, ({ startMs }) => startMs < timeMs + confirmedWithinMs),
      )
      .filter(({ back }) => back === undefined || back.time >= timeMs)
  }
}
