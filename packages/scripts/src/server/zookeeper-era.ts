import { hostname, networkInterfaces } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import type { StartedNode } from '@trimaran/server/run-node'
import { CliError } from '@trimaran/common/tool'
import { isFirst, runningNodes, type RunningNode } from '../running-nodes.ts'
import { withClient } from '@trimaran/terminal/with-client'
import { describedQuorum, addVoter } from '@trimaran/admin/quorum'

/**
 * Settings files from the time of ZooKeeper name a broker's cluster by zookeeper.connect alone. Brokers on one machine
 * that name the same one become one cluster here: the first begins a quorum, and each later one joins those that run.
 */

/** Keeps ports for nodes clear of those for clients, which are 9092, 9093, … or 19092, 29092, … in tutorials. */
const nodePortDistance = 3300
/** From here on Linux uses ports for outgoing connections, and any of them may be taken. */
const firstPassingPort = 32_768
const firstNodeWithinMs = 30_000
const defaultPort = 9092

const quorumKeys = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers']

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
 * Returns a notice about other machines that zookeeper.connect names; null if there are none. ZooKeeper joined their
 * brokers, and without it each machine has a cluster of its own.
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
    `notice: ${others.join(', ')} will not be asked, as there is no ZooKeeper. Brokers on this machine find each other; if there are ` +
    'others, give all of them the same controller.quorum.voters=ID@HOST:9193,ID@HOST:9193,ID@HOST:9193.'
  )
}

/** Returns the cluster's other nodes, or none to the node that begins it. Nodes that start with it wait for it. */
async function peersOf(zookeeper: string, ownId: string): Promise<readonly RunningNode[]> {
  const deadlineMs = performance.now() + firstNodeWithinMs
  for (;;) {
    const peers = runningNodes().filter(
      node =>
        node.zookeeper !== null &&
        isSameEnsemble(node.zookeeper, zookeeper) &&
        String(node.nodeId) !== ownId,
    )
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

/** Two voters are worse than one, since both are needed. From three on the cluster survives the loss of any one. */
const votersWanted = 3
const triesMax = 100
const tryEveryMs = 100
const requestTimeoutMs = 10_000

/**
 * Gives the quorum three voters as soon as there are three nodes. Each node that has joined calls it. A failure is only
 * logged: the node serves without being a voter, and `trimaran quorum add` makes it one.
 */
export async function growQuorum({
  config,
  logEvent,
}: Pick<StartedNode, 'config' | 'logEvent'>): Promise<void> {
  await addMissingVoters(config.nodeId).catch((err: unknown) =>
    logEvent('warn', 'quorum not grown', { err }),
  )
}

async function addMissingVoters(ownId: number): Promise<void> {
  const bootstrapServer = runningNodes()
    .map(node => node.bootstrapServer)
    .join(',')
  await withClient({ bootstrapServer }, async client => {
    for (let tries = 0; tries < triesMax; tries++) {
      const quorum = await describedQuorum(client)
      const missing = votersWanted - quorum.voters.length
      const ready = quorum.observers.filter(each => each.logEndOffset >= quorum.highWatermark)
      const members = [...quorum.voters, ...quorum.observers]
      const isSeen = members.some(({ id }) => id === ownId)
      if (missing <= 0 || (isSeen && members.length < votersWanted)) return
      const [next] = ready
      const address = next?.address ?? null
      if (next !== undefined && address !== null) {
        // Another node may have added the voter at the same moment. The next round sees that.
        await addVoter(client, { ...next, address }, requestTimeoutMs).catch(() => {})
      }
      await sleep(tryEveryMs)
    }
  })
}
