/**
 * ZooKeeper discovery for a broker with an empty data directory. The broker adds itself as a
 * newcomer to the roster, the list of the cluster's brokers in ZooKeeper. It then either joins a
 * running cluster (`joiner`) or bootstraps a new one (`founder`).
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterError, HostPort, LogEvent, NodeId } from '@trimaran/common'
import { badConfig } from '@trimaran/config/notices'
import { type DiscoveryConfig, isLoopbackEnsemble } from '@trimaran/config/zookeeper'
import { GrpcTransport } from '@trimaran/transport/grpc-transport'
import type { LinkAuthenticator } from '@trimaran/transport/link-security/link-authenticator'
import { type Hello, tryDecodeHello } from '@trimaran/transport/rpc/envelope'
import type { Unavailability, Ensemble } from './ensemble.ts'
import {
  type JoinResult,
  fingerprint,
  isClusterId,
  type Member,
  type Newcomer,
  newcomerStep,
} from './roster.ts'

const pollIntervalMs = 200
/**
 * How long a new broker waits for a running member of the cluster to accept it. Members poll
 * ZooKeeper every second, so this allows two polls, plus one second to connect.
 */
const memberResponseMs = 3_000
/**
 * How long a new broker waits for members of an existing cluster to connect to it. They reconnect
 * to a missing broker every second, so this allows two attempts.
 */
const peerDialTimeoutMs = 2_000
const reportAfterMs = 5_000
const reportEveryMs = 30_000

export interface FirstStart {
  readonly discovery: DiscoveryConfig
  readonly ensemble: Ensemble
  readonly self: Newcomer
  /** The address on which this broker will accept inter-node connections. */
  readonly listen: HostPort
  /** Authenticates nodes that connect during discovery. */
  readonly authenticator?: LinkAuthenticator | null
  /** The broker's ID if it starts alone. */
  readonly standaloneId: NodeId
  /**
   * The cluster ID if this broker bootstraps the cluster. With `isClusterIdGiven`, it joins no
   * other cluster.
   */
  readonly clusterId: string
  readonly isClusterIdGiven: boolean
  /**
   * ZooKeeper is configured on loopback, and no other running broker on this machine has the same
   * `zookeeper.connect`.
   */
  readonly isOnlyLocalBroker: boolean
  readonly logEvent: LogEvent
  readonly reportWait: (reason: string | null) => void
}

/** The state of a broker that cannot reach ZooKeeper. */
export interface ZookeeperWait extends Pick<FirstStart, 'isOnlyLocalBroker'> {
  readonly waitedMs: number
  /** Some attempt has found a sign of a ZooKeeper, even one that is still starting. */
  readonly hasSeenZookeeper: boolean
}

/**
 * Decides whether a new broker bootstraps its own cluster without ZooKeeper. No timeout proves that
 * it is alone, because other brokers may be waiting for the same ZooKeeper.
 */
export const shouldStartStandalone = (
  { multiBrokerHint }: DiscoveryConfig,
  { waitedMs, hasSeenZookeeper, isOnlyLocalBroker }: ZookeeperWait,
): boolean =>
  isOnlyLocalBroker &&
  !hasSeenZookeeper &&
  multiBrokerHint === null &&
  waitedMs >= peerDialTimeoutMs

/** Finds the cluster of a broker with an empty data directory. It writes nothing to disk. */
export async function findCluster(start: FirstStart): Promise<JoinResult> {
  const { discovery, ensemble, self, clusterId, isOnlyLocalBroker, logEvent } = start
  const peerListener = await listenForPeers(start)
  const startMs = performance.now()
  let reportAtMs = startMs + reportAfterMs
  let lastChange = { fingerprint: '', sinceMs: startMs }
  let [hasSeenZookeeper, wasZookeeperLate] = [false, false]
  try {
    for (;;) {
      const result = await ensemble.updateRoster(roster => {
        const [nowMs, currentFingerprint] = [performance.now(), fingerprint(roster)]
        if (currentFingerprint !== lastChange.fingerprint)
          lastChange = { fingerprint: currentFingerprint, sinceMs: nowMs }
        return newcomerStep(roster, {
          self,
          clusterId,
          unchangedMs: nowMs - lastChange.sinceMs,
          memberResponseMs,
          extendedWaitMs: Math.max(memberResponseMs, discovery.timeoutMs),
          suspectsStandaloneBroker: wasZookeeperLate && discovery.mayHaveStandalonePeer,
        })
      })
      const step = 'step' in result ? result.step : null
      if (step?.kind === 'start') return await completeJoin(step.joinResult, start)
      if (step?.kind === 'rejected') throw idInUse(start)
      if (peerListener.joinResult !== null) return peerListener.joinResult
      const waitedMs = performance.now() - startMs
      hasSeenZookeeper ||= 'step' in result || result.unavailable.zookeeper !== 'absent'
      if ('unavailable' in result) {
        lastChange = { ...lastChange, fingerprint: '' }
        wasZookeeperLate ||= waitedMs > peerDialTimeoutMs
        if (shouldStartStandalone(discovery, { waitedMs, hasSeenZookeeper, isOnlyLocalBroker }))
          return startStandalone(result.unavailable, start)
      }
      const isStalled = performance.now() - lastChange.sinceMs > reportAfterMs
      const missing = step?.kind === 'wait' && isStalled ? step.missing : []
      const reason =
        'unavailable' in result
          ? unavailableText(result.unavailable, start)
          : missingMembersText(missing, start)
      start.reportWait(reason)
      if (performance.now() >= reportAtMs && reason !== null) {
        reportAtMs = performance.now() + reportEveryMs
        logEvent('warn', 'new broker is waiting to join a cluster', { reason })
      }
      await sleep(pollIntervalMs)
    }
  } finally {
    start.reportWait(null)
    peerListener.close()
  }
}

/**
 * Listens for nodes that connect to this broker as a member of their cluster. This lets a broker
 * that has lost its disk find its cluster even if ZooKeeper is gone or has also lost its data.
 */
async function listenForPeers(
  start: FirstStart,
): Promise<{ joinResult: JoinResult | null; close(): void }> {
  const { self, listen, logEvent } = start
  const transport = await GrpcTransport.load(start.authenticator)
  const peerListener = { joinResult: null as JoinResult | null, close: () => transport.close() }
  const onHello = ({ clusterId, nodeId: caller, toNodeId: nodeId }: Hello): void => {
    const isForThisBroker = self.nodeId === null ? nodeId >= 0 : nodeId === self.nodeId
    if (
      !isForThisBroker ||
      !isClusterId(clusterId) ||
      (start.isClusterIdGiven && clusterId !== start.clusterId)
    )
      return
    if (peerListener.joinResult === null)
      logEvent('info', 'cluster joined', { clusterId, brokerId: nodeId, dialledBy: caller })
    peerListener.joinResult ??= { role: 'joiner', nodeId, clusterId, brokerCount: 2 }
  }
  await transport.listen(listen, {
    logEvent,
    clients: socket => socket.destroy(),
    rejectionReason: () => null,
    accept: stream =>
      stream.onMessage(message => {
        const hello = tryDecodeHello(message)
        if (hello !== null) onHello(hello)
        stream.destroy()
      }),
  })
  return peerListener
}

async function completeJoin(joinResult: JoinResult, start: FirstStart): Promise<JoinResult> {
  const { role, clusterId, nodeId: brokerId } = joinResult
  const { discovery, ensemble, logEvent } = start
  if (start.isClusterIdGiven && clusterId !== start.clusterId) {
    throw badConfig(
      `the brokers at ${discovery.connect} belong to cluster ${clusterId}, but this broker is configured for ${start.clusterId}; set cluster.id to their ID, or remove it`,
    )
  }
  const phrase = role === 'founder' ? 'cluster bootstrapped' : 'cluster joined'
  logEvent('info', phrase, { clusterId, brokerId, zookeeper: discovery.connect })
  const count = await ensemble.countKafkaBrokers()
  if (count > 0) {
    const reason = `Apache Kafka brokers are registered at ${discovery.connect}. They form a separate cluster, and their znodes are not modified.`
    logEvent('warn', 'zookeeper is shared with Kafka', { count, reason })
  }
  return joinResult
}

function startStandalone({ reason }: Unavailability, start: FirstStart): JoinResult {
  const { discovery, standaloneId: nodeId, clusterId, logEvent } = start
  logEvent('warn', 'zookeeper is unreachable, starting as a single-node cluster', {
    reason,
    hint: `new brokers can join once ${discovery.connect} is reachable; a single broker does not need zookeeper.connect`,
  })
  return { role: 'founder', nodeId, clusterId, brokerCount: 1 }
}

const idInUse = ({ self, discovery }: FirstStart): ClusterError =>
  badConfig(
    self.nodeId === null
      ? `a running broker at ${discovery.connect} already has the address ${self.host}:${self.port}; give each broker its own advertised.listeners`
      : `a running broker at ${discovery.connect} already has the ID ${self.nodeId}; give each broker its own broker.id, or each cluster its own path in zookeeper.connect`,
  )

/** Returns a clause that says why the broker may not be alone, or '' if nothing suggests that. */
function otherBrokersClause({ discovery, isOnlyLocalBroker }: FirstStart): string {
  const { multiBrokerHint, ensemble } = discovery
  if (multiBrokerHint !== null) return `, and ${multiBrokerHint} indicates that there are several`
  return !isOnlyLocalBroker && ensemble !== null && isLoopbackEnsemble(ensemble)
    ? ', which another broker on this machine seems to use'
    : ''
}

function unavailableText({ reason, zookeeper }: Unavailability, start: FirstStart): string {
  const { connect, suggestedVotersSetting } = start.discovery
  if (zookeeper === 'denied') {
    return (
      `ZooKeeper at ${connect} denies access (${reason}), and Trimaran connects to it without authentication or TLS. ` +
      `For a single broker, remove zookeeper.connect. For several, give every broker an empty data directory and the same ${suggestedVotersSetting}.`
    )
  }
  return (
    `New brokers discover each other through ZooKeeper at ${connect}${otherBrokersClause(start)}. ZooKeeper is unavailable (${reason}). Start it. ` +
    `A single broker does not need it: remove zookeeper.connect. To run several without it, give every broker an empty data directory and the same ${suggestedVotersSetting}.`
  )
}

function missingMembersText(
  missing: readonly Member[],
  { discovery, ensemble }: FirstStart,
): string | null {
  if (missing.length === 0) return null
  const names = missing.map(({ nodeId, host, port }) => `${nodeId} (${host}:${port})`).join(', ')
  return (
    `ZooKeeper at ${discovery.connect} lists a cluster with the brokers ${names}, but none of them responds. This broker has an empty data directory, ` +
    'and will not bootstrap a second cluster while they may still have their data. Start them: if all have empty data directories, they form a new cluster. ' +
    `If they are permanently gone, run "delete ${ensemble.path}" in zkCli.sh, or append a new path such as /new to zookeeper.connect.`
  )
}
