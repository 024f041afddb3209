import { hostname, networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import { isFirst, runningNodes, type RunningNode } from '../running-nodes.ts'

/**
 * Settings files from the time of ZooKeeper name a broker's cluster by zookeeper.connect alone. If that ZooKeeper runs,
 * the brokers meet there. But `zookeeper-server-start` starts none, so without one the brokers on this machine that name
 * the same one become one cluster here: the first begins a quorum, and each later one joins those that run.
 */

/** Keeps ports for nodes clear of those for clients, which are 9092, 9093, … or 19092, 29092, … in tutorials. */
const nodePortDistance = 3300
/** From here on Linux uses ports for outgoing connections, and any of them may be taken. */
const firstPassingPort = 32_768
const firstNodeWithinMs = 30_000
const tryEveryMs = 100
const defaultPort = 9092

const quorumKeys = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers']

/** Says whether the node meets the others at a real ZooKeeper. A cluster keeps the way in which it has begun. */
export async function meetsAtZookeeper(given: ReadonlyMap<string, string>): Promise<boolean> {
  const zookeeper = given.get('zookeeper.connect') ?? ''
  if (zookeeper === '' || quorumKeys.some(key => (given.get(key) ?? '') !== '')) return false
  const { directoriesOf } = await import('@trimaran/config/server-config')
  const { ensembleOf, storedMeeting } = await import('@trimaran/config/zookeeper')
  const { isNew, role } = storedMeeting(directoriesOf(given))
  if (!isNew) return role !== null
  const [peer] = nodesOf(zookeeper)
  if (peer !== undefined) return peer.hasMet === true
  const address = ensembleOf(given)
  if (address === null) return false
  const { Ensemble } = await import('@trimaran/server/zookeeper-discovery/ensemble')
  return new Ensemble(address).isThere()
}

const nodesOf = (zookeeper: string): readonly RunningNode[] =>
  runningNodes().filter(
    node => node.zookeeper !== null && isSameEnsemble(node.zookeeper, zookeeper),
  )

/** Returns the settings that such a file leaves out, taken from the nodes beside this one. Other files get none. */
export async function settingsBeside(
  given: ReadonlyMap<string, string>,
): Promise<Readonly<Record<string, string>>> {
  const zookeeper = given.get('zookeeper.connect') ?? ''
  if (zookeeper === '' || quorumKeys.some(key => (given.get(key) ?? '') !== '')) return {}
  const nodeListener = { 'node.listener': `127.0.0.1:${nodePortOf(given)}` }
  const peers = await peersOf(zookeeper, given.get('broker.id') ?? given.get('node.id') ?? '1')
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
 * Returns a notice about other machines that zookeeper.connect names; null if there are none. It is for a node that
 * meets nobody there, so that each machine has a cluster of its own.
 */
export function noticeOfOtherMachines(given: ReadonlyMap<string, string>): string | null {
  if (quorumKeys.some(key => (given.get(key) ?? '') !== '')) return null
  const addresses = Object.values(networkInterfaces()).flatMap(each => each ?? [])
  const own = new Set(['localhost', hostname(), ...addresses.map(({ address }) => address)])
  const [hosts = ''] = (given.get('zookeeper.connect') ?? '').split('/')
  const others = hosts
    .split(',')
    .map(each => each.trim().replace(/:\d+$/, ''))
    .filter(host => host !== '' && !own.has(host))
  if (others.length === 0) return null
  return (
    `notice: this node does not use the ZooKeeper on ${others.join(', ')}, which had not answered when its cluster began. Brokers on this ` +
    'machine find each other. If there are others, start all with empty data directories, and with ZooKeeper running ' +
    'or the same controller.quorum.voters=ID@HOST:9193,ID@HOST:9193,ID@HOST:9193.'
  )
}

/** Returns the cluster's other nodes, or none to the node that begins it. Nodes that start with it wait for it. */
async function peersOf(zookeeper: string, ownId: string): Promise<readonly RunningNode[]> {
  const deadlineMs = performance.now() + firstNodeWithinMs
  for (;;) {
    const peers = nodesOf(zookeeper).filter(({ nodeId }) => String(nodeId) !== ownId)
    if (peers.length > 0 || isFirst(zookeeper)) return peers
    if (performance.now() > deadlineMs)
      throw new CliError(
        `Another node of the cluster that zookeeper.connect=${zookeeper} names is still starting; start this one when it serves.`,
      )
    await sleep(tryEveryMs)
  }
}

/** Returns the port where a broker listens for other nodes, if its file does not name one. */
export function nodePortOf(given: ReadonlyMap<string, string>): number {
  const [, inListeners] = /:(\d+)\s*(?:,|$)/.exec(given.get('listeners') ?? '') ?? []
  const port = Number(inListeners ?? given.get('port') ?? defaultPort)
  const above = port + nodePortDistance
  return above < firstPassingPort ? above : port - nodePortDistance
}

/** Returns true if two values such as `a:2181,b:2181/kafka` have the same path and a host in common. */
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
