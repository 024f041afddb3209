import { setTimeout as sleep } from 'node:timers/promises'
import { type LogEvent, randomUuid } from '@trimaran/common'
import { type DiscoveryRole, rejectKafkaDataDirectory } from '@trimaran/config/data-directory'
import type { ServerConfig } from '@trimaran/config/server-config'
import {
  type DiscoveryConfig,
  type EnsembleAddress,
  isLoopbackEnsemble,
  type StoredDiscoveryState,
} from '@trimaran/config/zookeeper'
import { tryMachineLock } from '@trimaran/runtime/platform/process-lock'
import { openLinkAuthenticator } from '@trimaran/transport/link-security/open-authenticator'
import { Ensemble } from './ensemble.ts'
import { findCluster } from './first-start.ts'
import { KnownPeers } from './known-peers.ts'
import type { DiscoveryPorts } from './ports.ts'
import { memberStep, type MemberContext } from './roster.ts'

const pollIntervalMs = 1_000
/** A joining broker normally receives the metadata log well within this time. */
const joinTimeoutMs = 20_000

export interface Discovery {
  readonly config: ServerConfig
  /** Stored with the node's identity. */
  readonly role: DiscoveryRole | null
  /** Starts polling ZooKeeper, so that this broker can add new brokers to the cluster. */
  startPolling(): void
}

/**
 * Completes the configuration of a broker that finds its cluster through `zookeeper.connect`. Only
 * a broker with an empty data directory waits for ZooKeeper. Its role is `founder` if it bootstraps
 * the cluster, `alone` if it does so as the only broker, and otherwise `joiner`.
 */
export async function discoverCluster(
  config: ServerConfig,
  discovery: DiscoveryConfig,
  stored: StoredDiscoveryState,
  ports: DiscoveryPorts,
): Promise<Discovery> {
  rejectKafkaDataDirectory(config.dataDirectory)
  const { random, logEvent, requireClosedDoors } = ports
  const ensemble = discovery.ensemble === null ? null : new Ensemble(discovery.ensemble)
  const { sharedListener, nodeAdvertised } = discovery
  // Identifies this process in the broker list in ZooKeeper, even if it has no broker ID yet.
  const ticket = randomUuid(random)
  const knownId = discovery.isIdGiven ? config.nodeId : stored.nodeId
  const knownClusterId = config.isClusterIdGiven ? config.clusterId : stored.clusterId
  const clusterId = knownClusterId ?? randomUuid(random)
  const isOnlyLocalBroker = await lockLoopbackEnsemble(discovery.ensemble, logEvent)
  const found =
    stored.isNew && ensemble !== null
      ? await findCluster({
          discovery,
          ensemble,
          self: { ticket, nodeId: knownId, ...nodeAdvertised },
          listen: sharedListener ?? config.nodeListener,
          authenticator: await openLinkAuthenticator(
            config,
            logEvent,
            (await requireClosedDoors(config)).links,
          ),
          standaloneId: knownId ?? config.nodeId,
          clusterId,
          isClusterIdGiven: knownClusterId !== null,
          isOnlyLocalBroker,
          logEvent,
          reportWait: ports.reportWait,
        })
      : { role: stored.role, nodeId: knownId ?? config.nodeId, clusterId, brokerCount: 1 }
  const { nodeId, brokerCount } = found
  const role = stored.isNew && brokerCount === 1 && found.role === 'founder' ? 'alone' : found.role
  // A broker that gave up its links could never join, and would wait forever.
  if (stored.isNew && role === 'joiner')
    await requireClosedDoors({ ...config, links: { ...config.links, peers: 'some' } })
  const self = { nodeId, ...nodeAdvertised }
  // If inter-node traffic shares a client listener, the inter-node port is not needed, and its
  // default may be another broker's client port. A data directory from before ZooKeeper discovery
  // (no stored role) has always used that port, and keeps it.
  const needsNodePort = sharedListener === null || role === null
  const properties = new Map(config.properties).set('node.id', String(nodeId))
  return {
    role,
    startPolling: () => {
      const knownPeers = new KnownPeers(config.dataDirectory, found.clusterId)
      void maintainRoster(
        { ensemble, knownPeers, self: { ...self, ticket }, clusterId: found.clusterId },
        ports,
      )
    },
    config: {
      ...config,
      nodeId,
      clusterId: found.clusterId,
      isClusterIdGiven: true,
      voters: role === 'joiner' ? [] : [self],
      nodeListener: needsNodePort ? config.nodeListener : { host: '127.0.0.1', port: 0 },
      nodeAdvertised,
      advertised: role === null || role === 'alone' ? config.advertised : discovery.advertised,
      sharedListenerName: sharedListener?.name ?? null,
      properties,
    },
  }
}

/**
 * Returns true if the ensemble is on loopback, and this is the first running broker to use it.
 * Brokers that already have a cluster take the lock too, so that a new one does not start alone.
 */
async function lockLoopbackEnsemble(
  address: EnsembleAddress | null,
  logEvent: LogEvent,
): Promise<boolean> {
  if (address === null || !isLoopbackEnsemble(address)) return false
  const names = new Set(address.servers.map(({ port }) => `zookeeper:${port}${address.chroot}`))
  try {
    return !(await Promise.all([...names].map(tryMachineLock))).includes(false)
  } catch (error) {
    // Without a lock there is no proof. That must not stop a broker that needs none.
    logEvent('warn', 'cannot check whether other local brokers use the same zookeeper', {
      error: (error as Error).message,
    })
    return false
  }
}

interface Membership extends Pick<MemberContext, 'self' | 'clusterId'> {
  /** Null if `zookeeper.connect` is no longer configured. */
  readonly ensemble: Ensemble | null
  readonly knownPeers: KnownPeers
}

/**
 * Polls the roster, the list of the cluster's brokers in ZooKeeper. It keeps this broker listed,
 * accepts new brokers as members, and finds the peers again after all their addresses have changed.
 */
async function maintainRoster(
  { ensemble, knownPeers, self, clusterId }: Membership,
  { host, logEvent }: DiscoveryPorts,
): Promise<never> {
  const storedPeers = await knownPeers.read()
  let warnAtMs = performance.now() + joinTimeoutMs
  let loggedState = 'listed'
  for (;;) {
    const node = host()?.node ?? null
    const hasMetadataLog = node !== null && node.raft.history !== null && !node.raft.isWithdrawn
    const brokers = [...(node?.image.brokers.values() ?? [])].map(broker => ({
      nodeId: broker.id,
      host: broker.nodeHost,
      port: broker.nodePort,
      isLive: !broker.fenced,
    }))
    const memberContext = { self, clusterId, hasMetadataLog, brokers }
    const result =
      (await ensemble?.updateRoster(roster => memberStep(roster, memberContext))) ?? null
    const step = result !== null && 'step' in result ? result.step : null
    const state = step?.kind ?? 'absent'
    if (state !== loggedState && result !== null && 'unavailable' in result) {
      const { reason } = result.unavailable
      logEvent('info', 'zookeeper is unavailable, but only new brokers need it', { reason })
    } else if (state !== loggedState && step?.kind === 'otherCluster') {
      const reason = otherClusterText(step.clusterId, clusterId, ensemble?.path ?? '')
      logEvent('error', 'zookeeper lists a different cluster', { reason })
    }
    loggedState = state
    const isCurrent = node?.raft.status.hasCaughtUp === true
    if (step?.kind === 'listed') host()?.suggestPeers(step.members)
    else if (!isCurrent) host()?.suggestPeers(storedPeers)
    if (isCurrent) await knownPeers.save(brokers)
    if (node?.raft.history === null && performance.now() > warnAtMs) {
      warnAtMs = Infinity
      logEvent('warn', 'no quorum', { reason: isolatedBrokerMessage })
    }
    await sleep(pollIntervalMs)
  }
}

const otherClusterText = (listedClusterId: string, localClusterId: string, path: string): string =>
  `New brokers join cluster ${listedClusterId}, but this node has the data of cluster ${localClusterId} and continues to serve it. ` +
  `To join the other cluster, restart this node with an empty data directory. If the other cluster is gone, run "delete ${path}" in zkCli.sh. ` +
  'To keep both, give each its own path in zookeeper.connect.'

const isolatedBrokerMessage =
  'This broker has joined a cluster but cannot reach any node that has its metadata. Brokers connect to each other at the ' +
  'advertised address of inter.broker.listener.name. If the nodes that had the metadata have lost their disks, restart all brokers with empty data directories.'
