/** Connects the peer monitor and its lease to a node's settings and links. */
import type { PeerReachability } from '@trimaran/broker'
import type { Clock, LogEvent, NodeId } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { PeerMonitor, type RaftDriver } from '@trimaran/raft'
import { dialTimeoutMs, LinkTiming } from '@trimaran/transport/link-state/link-timing'
import { lanes } from '@trimaran/transport/rpc/peer-links'
import type { PeerRpc } from '@trimaran/transport/rpc/peer-rpc'
import type { ClusterNode } from '../node.ts'
import type { ClusterNodeOptions } from './node-options.ts'
import { describeQuorum } from './status/node-status.ts'

/**
 * The timeout of a liveness probe. An unresponsive link is closed sooner than this, so a response
 * never arrives after its probe has timed out.
 */
const probeTimeoutMs = 30_000

/** The failure detector replaces a Kafka timeout, unless that timeout is configured explicitly. */
const detectorReplacesTimeout = (timeoutKey: string, settings: Settings): boolean =>
  settings.boolean('silence.detection.enable') && !settings.isSet(timeoutKey)

/** Whether the controller fences brokers that the failure detector suspects (fast fencing). */
export const fencesUnresponsive = (settings: Settings): boolean =>
  detectorReplacesTimeout('broker.session.timeout.ms', settings)

/** Whether the failure detector's suspicion of the quorum leader starts an election. */
export const replacesUnresponsiveLeader = (settings: Settings): boolean =>
  detectorReplacesTimeout('controller.quorum.fetch.timeout.ms', settings)

/**
 * Whether the controller fences a broker whose link broke, before its session expires. An explicit
 * session timeout must cover outages, so only a refused connection shortens it.
 */
function fencesDisconnected(settings: Settings, isRefused: boolean): boolean {
  if (settings.isSet('disconnect.detection.enable'))
    return settings.boolean('disconnect.detection.enable')
  return isRefused ? settings.boolean('silence.detection.enable') : fencesUnresponsive(settings)
}

/** This node's response to a lease request. A voter that has lost its leader reports none. */
export function localQuorumView(
  { status }: RaftDriver,
  nodeId: NodeId,
  clock: Clock,
): ReturnType<typeof describeQuorum> {
  const leaderId = status.role === 'leader' || status.role === 'follower' ? status.leaderId : null
  const replicas = status.replicas.filter(replica => replica.nodeId === nodeId)
  return describeQuorum({ ...status, leaderId, replicas, voters: [] }, clock, () => null)
}

export function createPeerMonitor(
  options: ClusterNodeOptions,
  { clock, logEvent }: { readonly clock: Clock; readonly logEvent: LogEvent },
  node: ClusterNode,
  rpc: PeerRpc,
): PeerMonitor {
  const { links, config } = options
  const settings = new Settings(config.properties)
  const timing = new LinkTiming(settings)
  return new PeerMonitor({
    clock,
    logEvent,
    node,
    nodeId: config.nodeId,
    detection: {
      isFast: settings.boolean('silence.detection.enable'),
      sessionTimeoutMs: settings.number('broker.session.timeout.ms'),
    },
    detectionOf: peer => {
      const valueOf = (name: string): string | undefined =>
        links.qualityOf?.(peer)?.controllerSettings?.find(({ key }) => key === name)?.value
      return {
        isFast: valueOf('silence.detection.enable')?.toLowerCase() === 'true',
        sessionTimeoutMs: Number(valueOf('broker.session.timeout.ms')) || 0,
      }
    },
    triggersElections: replacesUnresponsiveLeader(settings),
    fencesBrokers: fencesUnresponsive(settings),
    fencesDisconnected: isRefused => fencesDisconnected(settings, isRefused),
    isClusterStopping: () => options.isClusterStopping?.() === true,
    localView: () => localQuorumView(node.raft, config.nodeId, clock),
    requestView: voter => rpc.request(voter, 'describeQuorum', { isLocal: true }, probeTimeoutMs),
    links: {
      statuses: () => links.statuses?.(),
      suspicionTimeoutMs: roundTripMs => timing.suspicionTimeoutMs(roundTripMs),
      dialTimeoutMs,
      isReceiving: (peer, sinceMs) =>
        lanes.some(lane => {
          const transfer = links.transfer?.(peer, lane, 'incoming')
          return transfer?.isUnfinished === true && transfer.movedMs > sinceMs
        }),
      probe: peer => rpc.request(peer, 'describeQuorum', { isLocal: false }, probeTimeoutMs),
      failRequests: peer => rpc.onPeerDown(peer),
    },
  })
}

/**
 * Lets partition leaders remove unreachable followers early. Returns undefined if the operator has
 * set a lag time or a session timeout, since either states how long an outage must be tolerated.
 */
export function createReachability(
  { links }: Pick<ClusterNodeOptions, 'links'>,
  settings: Settings,
  raft: RaftDriver,
  monitor: PeerMonitor,
): PeerReachability | undefined {
  if (!fencesUnresponsive(settings) || settings.isSet('replica.lag.time.max.ms')) return undefined
  return {
    unreachablePeers: () => monitor.unreachablePeers(),
    reachesQuorum: () => {
      const { role, leaderId, voters } = raft.status
      if (leaderId === null || (role !== 'leader' && role !== 'follower')) return false
      // Links change their state before the suspicion timeout, so isolation is noticed first.
      const lost = (links.statuses?.() ?? []).filter(
        ({ nodeId, state }) => state !== 'connected' && voters.some(each => each.nodeId === nodeId),
      )
      return lost.length < voters.length / 2
    },
  }
}
