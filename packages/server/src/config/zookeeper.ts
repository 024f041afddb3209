import { hostname } from 'node:os'
import { isIP } from 'node:net'
import type { NodeId } from '@trimaran/common'
import type { NamedAddress } from './listeners.ts'
import { badConfig, type ConfigNotice } from './notices.ts'

interface Place {
  readonly nodeId: NodeId
  /** No quorum is configured: the node begins one of its own. */
  readonly isAlone: boolean
  readonly advertised: readonly NamedAddress[]
  /** The settings come from the environment of a container. */
  readonly isContainer: boolean
}

/** Keys that are above 1 only where there are several brokers. */
const countKeys = [
  'default.replication.factor',
  'min.insync.replicas',
  'offsets.topic.replication.factor',
  'transaction.state.log.min.isr',
  'transaction.state.log.replication.factor',
]
/** Kafka itself assigns ids above this one, so such an id says nothing about other brokers. */
const chosenIdMax = 1000
/** This port is proposed for nodes because published files give clients 9092 to 9094, also after a 1, 2 or 3. */
const proposedPort = 9193
const fewestNodes = 3

/**
 * Returns notices for a configuration that was written for ZooKeeper. Brokers found each other through ZooKeeper. Here
 * each node is given the voters, because it cannot know the names of the others. Several brokers without voters would
 * each be a cluster of their own, and clients would not find in one what they wrote to another. So a container does not
 * start if its settings suggest that there are several brokers.
 */
export function zookeeperNotices(
  given: ReadonlyMap<string, string>,
  place: Place,
): readonly ConfigNotice[] {
  const isGiven = (key: string): boolean => (given.get(key) ?? '') !== ''
  const ignored = [...given.keys()].filter(key => key.startsWith('zookeeper.') && isGiven(key))
  if (ignored.length === 0) return []
  const phrase = 'no zookeeper is used: metadata lives in the quorum'
  if (!place.isAlone || !isGiven('zookeeper.connect')) {
    return [{ level: 'info', phrase, fields: { ignored, hint: 'these keys can be removed' } }]
  }
  const line = votersLine(given, place)
  const sign = signOfNeighbours(given, place.nodeId)
  if (sign !== null && place.isContainer) {
    throw badConfig(
      `brokers do not find each other through ZooKeeper here, and ${sign} says that there are several; ` +
        `give each of them the same ${line} (a broker that is alone names only itself)`,
    )
  }
  const hint = `this node is a cluster of its own; if there are more brokers, give each the same ${line}`
  return [{ level: 'warn', phrase, fields: { ignored, hint } }]
}

function signOfNeighbours(given: ReadonlyMap<string, string>, nodeId: NodeId): string | null {
  const key = countKeys.find(each => Number(given.get(each)) > 1)
  if (key !== undefined) return `${key}=${given.get(key)}`
  return nodeId > 1 && nodeId <= chosenIdMax ? `the id ${nodeId}` : null
}

function votersLine(given: ReadonlyMap<string, string>, place: Place): string {
  const { nodeId, isContainer } = place
  const count = Math.max(fewestNodes, ...countKeys.map(key => Number(given.get(key) ?? 0)))
  const first = nodeId === 0 ? 0 : 1
  const others = Array.from({ length: count }, (_, at) => first + at).filter(id => id !== nodeId)
  const own = ownName(place)
  const isNumbered = new RegExp(`^\\D*${nodeId}\\D*$`).test(own)
  const voters = [nodeId, ...others.slice(0, count - 1)]
    .toSorted((a, b) => a - b)
    .map(id => {
      if (id === nodeId) return `${id}@${own}:${proposedPort}`
      return `${id}@${isNumbered ? own.replace(/\d+/, String(id)) : 'HOST'}:${proposedPort}`
    })
  const key = isContainer ? 'KAFKA_CONTROLLER_QUORUM_VOTERS' : 'controller.quorum.voters'
  return `${key}=${voters.join(',')}`
}

/** Returns the name under which other brokers reach this one. A container's generated hostname is of no use. */
function ownName({ advertised }: Place): string {
  const machine = hostname()
  if (!/^[0-9a-f]{12}$/.test(machine)) return machine
  const named = advertised.find(
    ({ host }) => host !== 'localhost' && host !== machine && isIP(host) === 0,
  )
  return named?.host ?? 'HOST'
}
