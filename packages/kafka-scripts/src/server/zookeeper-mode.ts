/**
 * Starts nodes from the ZooKeeper-mode configs of older Kafka releases, which identify a cluster
 * only by zookeeper.connect. If that ZooKeeper is running or on another machine, the brokers
 * discover each other through it. Otherwise (`zookeeper-server-start` starts none), the brokers on
 * this machine with the same zookeeper.connect form one cluster: the first bootstraps the quorum,
 * and later ones join it.
 */
import { hostname, networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import { tryBootstrapLock, runningNodes, type RunningNode } from '../running-nodes.ts'

/**
 * The distance of a node's default inter-node port from its client port. It avoids the client ports
 * that tutorials use: 9092, 9093, … or 19092, 29092, ….
 */
const nodePortOffset = 3300
/** The start of Linux's ephemeral port range, where any port may be in use. */
const firstEphemeralPort = 32_768
const firstNodeTimeoutMs = 30_000
const pollIntervalMs = 100
const defaultPort = 9092

const quorumKeys = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers']

/**
 * Returns true if the node discovers its peers through a real ZooKeeper. A cluster keeps the
 * discovery method that it was bootstrapped with.
 */
export async function usesZookeeperDiscovery(
  properties: ReadonlyMap<string, string>,
): Promise<boolean> {
  const zookeeper = properties.get('zookeeper.connect') ?? ''
  if (zookeeper === '' || quorumKeys.some(key => (properties.get(key) ?? '') !== '')) return false
  const { resolveDirectories } = await import('@trimaran/config/server-config')
  const { isLoopbackEnsemble, readEnsembleAddress, storedDiscoveryState } =
    await import('@trimaran/config/zookeeper')
  const { isNew, role } = storedDiscoveryState(resolveDirectories(properties))
  if (!isNew) return role !== null
  const [peer] = await findEnsembleNodes(zookeeper)
  // `hasMet` is true if that node discovered its peers through ZooKeeper.
  if (peer !== undefined) return peer.hasMet === true
  const address = readEnsembleAddress(properties)
  if (address === null) return false
  // Brokers on other machines may be waiting for the same ZooKeeper.
  if (!isLoopbackEnsemble(address)) return true
  const { Ensemble } = await import('@trimaran/zookeeper-discovery/ensemble')
  return new Ensemble(address).isReachable()
}

const findEnsembleNodes = async (zookeeper: string): Promise<readonly RunningNode[]> =>
  (await runningNodes()).filter(
    node => node.zookeeper !== null && isSameEnsemble(node.zookeeper, zookeeper),
  )

/**
 * Derives the quorum settings that a ZooKeeper-mode config lacks from the other nodes on this
 * machine. Returns none for other configs.
 */
export async function localPeerSettings(
  properties: ReadonlyMap<string, string>,
): Promise<Readonly<Record<string, string>>> {
  const zookeeper = properties.get('zookeeper.connect') ?? ''
  if (zookeeper === '' || quorumKeys.some(key => (properties.get(key) ?? '') !== '')) return {}
  const nodeListener = { 'node.listener': `127.0.0.1:${defaultInterNodePort(properties)}` }
  const peers = await findPeers(
    zookeeper,
    properties.get('broker.id') ?? properties.get('node.id') ?? '1',
  )
  const [first] = peers
  if (first === undefined) return nodeListener
  return {
    ...nodeListener,
    'cluster.id': first.clusterId,
    'process.roles': 'broker,controller',
    'controller.quorum.bootstrap.servers': peers.map(({ nodeAddress }) => nodeAddress).join(','),
  }
}

/**
 * Returns a warning if zookeeper.connect lists other machines, or null. Without ZooKeeper
 * discovery, each machine forms a separate cluster.
 */
export function unusedRemoteZookeeperWarning(
  properties: ReadonlyMap<string, string>,
): string | null {
  if (quorumKeys.some(key => (properties.get(key) ?? '') !== '')) return null
  const addresses = Object.values(networkInterfaces()).flatMap(each => each ?? [])
  const localHosts = new Set(['localhost', hostname(), ...addresses.map(({ address }) => address)])
  const [hosts = ''] = (properties.get('zookeeper.connect') ?? '').split('/')
  const others = hosts
    .split(',')
    .map(each => each.trim().replace(/:\d+$/, ''))
    .filter(host => host !== '' && !localHosts.has(host))
  if (others.length === 0) return null
  return (
    `notice: this node does not use the ZooKeeper on ${others.join(', ')}, which was unreachable when its cluster was created. Only brokers on this ` +
    'machine can join. For a multi-machine cluster, start all nodes with empty data directories, and with ZooKeeper running ' +
    'or the same controller.quorum.voters=ID@HOST:9193,ID@HOST:9193,ID@HOST:9193.'
  )
}

/**
 * Returns the cluster's other nodes, or none for the node that bootstraps it. Nodes that start
 * concurrently wait for that node.
 */
async function findPeers(zookeeper: string, localNodeId: string): Promise<readonly RunningNode[]> {
  const deadlineMs = performance.now() + firstNodeTimeoutMs
  for (;;) {
    const peers = (await findEnsembleNodes(zookeeper)).filter(
      ({ nodeId }) => String(nodeId) !== localNodeId,
    )
    if (peers.length > 0 || (await tryBootstrapLock(zookeeper))) return peers
    if (performance.now() > deadlineMs)
      throw new CliError(
        `Another node with zookeeper.connect=${zookeeper} is still starting. Start this node once that one is ready.`,
      )
    await sleep(pollIntervalMs)
  }
}

/** Returns the default inter-node port, derived from the client port. */
export function defaultInterNodePort(properties: ReadonlyMap<string, string>): number {
  const [, inListeners] = /:(\d+)\s*(?:,|$)/.exec(properties.get('listeners') ?? '') ?? []
  const port = Number(inListeners ?? properties.get('port') ?? defaultPort)
  const higherPort = port + nodePortOffset
  return higherPort < firstEphemeralPort ? higherPort : port - nodePortOffset
}

/**
 * Returns true if two values such as `a:2181,b:2181/kafka` have the same path and a host in common.
 */
function isSameEnsemble(one: string, other: string): boolean {
  const [a, b] = [one, other].map(text => {
    const slash = text.indexOf('/')
    const hosts = slash < 0 ? text : text.slice(0, slash)
    const path = slash < 0 ? '' : text.slice(slash).replace(/\/$/, '')
    return { hosts: new Set(hosts.split(',').map(host => host.trim())), path }
  })
  return (
    a !== undefined &&
    b !== undefined &&
    a.path === b.path &&
    [...a.hosts].some(host => b.hosts.has(host))
  )
}
