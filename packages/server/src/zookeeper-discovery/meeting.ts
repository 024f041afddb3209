import { setTimeout as sleep } from 'node:timers/promises'
import { type LogEvent, type Random, randomUuid } from '@trimaran/common'
import { type MeetingRole, refuseKafkasData } from '@trimaran/config/data-directory'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { MeetingConfig, StoredMeeting } from '@trimaran/config/zookeeper'
import { openLinkGuard } from '@trimaran/transport/link-security/open-guard'
import type { NodeHost } from '../node-host.ts'
import { Ensemble } from './ensemble.ts'
import { findCluster } from './first-start.ts'
import { KnownPeers } from './known-peers.ts'
import { memberStep, type Presence } from './roll.ts'

const visitEveryMs = 1_000
/** A joiner has the quorum's log within moments. */
const historyWithinMs = 20_000
/** Kafka's default for the replicas of internal topics. */
const internalReplicas = 3

export interface MeetingPorts {
  readonly random: Random
  readonly logEvent: LogEvent
  /** Returns null until the node's sockets and storage are open. */
  readonly host: () => NodeHost | null
}

export interface Met {
  readonly config: ServerConfig
  /** This is stored with the node's identity. */
  readonly role: MeetingRole | null
  /** Begins the visits to ZooKeeper that the broker makes for the sake of the others. */
  attend(): void
}

/** Completes the configuration of a broker that finds its cluster by `zookeeper.connect`. Only a new disk waits. */
export async function meet(
  config: ServerConfig,
  meeting: MeetingConfig,
  stored: StoredMeeting,
  ports: MeetingPorts,
): Promise<Met> {
  refuseKafkasData(config.dataDirectory)
  const { random, logEvent } = ports
  const ensemble = meeting.ensemble === null ? null : new Ensemble(meeting.ensemble)
  const { sharedListener, nodeAdvertised } = meeting
  const ticket = randomUuid(random)
  const knownId = meeting.isIdGiven ? config.nodeId : stored.nodeId
  const knownClusterId = config.isClusterIdGiven ? config.clusterId : stored.clusterId
  const clusterId = knownClusterId ?? randomUuid(random)
  const found =
    stored.isNew && ensemble !== null
      ? await findCluster({
          meeting,
          ensemble,
          self: { ticket, nodeId: knownId, ...nodeAdvertised },
          listen: sharedListener ?? config.nodeListener,
          guard: await openLinkGuard(config, logEvent),
          loneId: knownId ?? config.nodeId,
          clusterId,
          isClusterIdGiven: knownClusterId !== null,
          logEvent,
        })
      : { role: stored.role, nodeId: knownId ?? config.nodeId, clusterId, brokerCount: 1 }
  const { nodeId, brokerCount } = found
  const role = stored.isNew && brokerCount === 1 && found.role === 'founder' ? 'alone' : found.role
  const self = { nodeId, ...nodeAdvertised }
  // The port of nodes may be the next broker's port for clients. A directory without a role has always had it.
  const needsNodePort = sharedListener === null || role === null
  const properties = new Map(meeting.properties)
    .set('node.id', String(nodeId))
    .set('internal.topics.replicas.min', String(Math.min(brokerCount, internalReplicas)))
  return {
    role,
    attend: () => {
      const known = new KnownPeers(config.dataDirectory, found.clusterId)
      void attend({ ensemble, known, self: { ...self, ticket }, clusterId: found.clusterId }, ports)
    },
    config: {
      ...config,
      nodeId,
      clusterId: found.clusterId,
      isClusterIdGiven: true,
      voters: role === 'joiner' ? [] : [self],
      nodeListener: needsNodePort ? config.nodeListener : { host: '127.0.0.1', port: 0 },
      nodeAdvertised,
      advertised: role === null || role === 'alone' ? config.advertised : meeting.advertised,
      sharedListenerName: sharedListener?.name ?? null,
      properties,
    },
  }
}

interface Attendant extends Pick<Presence, 'self' | 'clusterId'> {
  /** This is null if the settings no longer name a ZooKeeper. */
  readonly ensemble: Ensemble | null
  readonly known: KnownPeers
}

/** Keeps this broker on the roll, admits newcomers, and learns where the others are after all of them have moved. */
async function attend(
  { ensemble, known, self, clusterId }: Attendant,
  { host, logEvent }: MeetingPorts,
): Promise<never> {
  const formerPeers = await known.read()
  let lonelyAtMs = performance.now() + historyWithinMs
  let reported = 'listed'
  for (;;) {
    const node = host()?.node ?? null
    const hasHistory = node !== null && node.raft.history !== null && !node.raft.standsAside
    const brokers = [...(node?.image.brokers.values() ?? [])].map(broker => ({
      nodeId: broker.id,
      host: broker.nodeHost,
      port: broker.nodePort,
      isLive: !broker.fenced,
    }))
    const presence = { self, clusterId, hasHistory, brokers }
    const visit = (await ensemble?.visit(roll => memberStep(roll, presence))) ?? null
    const step = visit !== null && 'step' in visit ? visit.step : null
    const state = step?.kind ?? 'absent'
    if (state !== reported && visit !== null && 'absence' in visit) {
      const { reason } = visit.absence
      logEvent('info', 'zookeeper does not answer, only new brokers need it', { reason })
    } else if (state !== reported && step?.kind === 'otherCluster') {
      const reason = otherClusterText(step.clusterId, clusterId, ensemble?.path ?? '')
      logEvent('error', 'zookeeper knows another cluster', { reason })
    }
    reported = state
    const isCurrent = node?.raft.status.hasCaughtUp === true
    if (step?.kind === 'listed') host()?.suggestPeers(step.members)
    else if (!isCurrent) host()?.suggestPeers(formerPeers)
    if (isCurrent) await known.keep(brokers)
    if (node?.raft.history === null && performance.now() > lonelyAtMs) {
      lonelyAtMs = Infinity
      logEvent('warn', 'no quorum', { reason: lonelyText })
    }
    await sleep(visitEveryMs)
  }
}

const otherClusterText = (theirs: string, own: string, path: string): string =>
  `New brokers join cluster ${theirs}, and this node has the data of cluster ${own}, which it goes on serving. ` +
  `To join the other, start this node with an empty data directory. If the other is gone, run "delete ${path}" in zkCli.sh. ` +
  'If both are to stay, give each its own path in zookeeper.connect.'

const lonelyText =
  'This broker has joined a cluster, and has reached no node that has its metadata. Brokers reach each other at the ' +
  'advertised address of inter.broker.listener.name. If those that had the metadata have lost their disks, start all with empty data directories.'
