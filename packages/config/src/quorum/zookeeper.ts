/**
 * Parses the settings of ZooKeeper discovery. Brokers that have `zookeeper.connect` and no
 * controller quorum use ZooKeeper only to find each other, and then form a KRaft-style quorum.
 */
import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { HostPort, NodeId } from '@trimaran/common'
import {
  type DiscoveryRole,
  storedIdentity,
  storedDiscoveryRole,
} from '../directories/data-directory.ts'
import type { NamedAddress } from '../network/listeners.ts'
import type { NodeAddresses } from '../network/node-addresses.ts'
import type { ConfigNotice } from '../notices.ts'
import { controllerListener } from './quorum-config.ts'
import { type EnsembleAddress, parseEnsemble } from './zookeeper-ensemble.ts'

export { type EnsembleAddress, isLoopbackEnsemble } from './zookeeper-ensemble.ts'

/** Matches the host name that Docker generates for a container by default. */
export const isDockerGeneratedHost = (host: string): boolean => /^[0-9a-f]{12}$/.test(host)

/**
 * Settings for a broker without a configured quorum, which may discover other brokers through
 * ZooKeeper.
 */
export interface DiscoveryConfig {
  /** The value of `zookeeper.connect`. */
  readonly connect: string
  readonly ensemble: EnsembleAddress | null
  /** How long a new broker waits for an existing cluster that may be missing from ZooKeeper. */
  readonly timeoutMs: number
  readonly isIdGiven: boolean
  /** The setting that implies a multi-broker cluster; null if there is none. */
  readonly multiBrokerHint: string | null
  /**
   * True if only this node's id (above 1) suggests other brokers. The broker with id 1 and the same
   * configuration sees no sign of other brokers, and may have started as a single-node cluster.
   */
  readonly mayHaveStandalonePeer: boolean
  /** A suggested `controller.quorum.voters` setting that would replace ZooKeeper. */
  readonly suggestedVotersSetting: string
  /**
   * The client listener that also accepts inter-node connections; null if a separate inter-node
   * port is configured.
   */
  readonly sharedListener: NamedAddress | null
  readonly nodeAdvertised: HostPort
  /** The addresses advertised to clients in a multi-broker cluster. */
  readonly advertised: readonly NamedAddress[]
}

interface NodeContext extends NodeAddresses {
  readonly nodeId: NodeId
  readonly isIdGiven: boolean
  /** The settings come from the environment of a container. */
  readonly isContainer: boolean
}

/** A value above 1 in any of these keys implies several brokers. */
const replicationKeys = [
  'default.replication.factor',
  'min.insync.replicas',
  'offsets.topic.replication.factor',
  'transaction.state.log.min.isr',
  'transaction.state.log.replication.factor',
]
/** Kafka generates broker ids above this value, so such an id does not imply other brokers. */
const reservedBrokerIdMax = 1000
/**
 * The inter-node port in the suggested `controller.quorum.voters`. It avoids the client ports of
 * published compose files: 9092 to 9094, and those ports plus 10000, 20000 or 30000.
 */
const proposedPort = 9193
const voterCountMin = 3
/** Kafka's default for the ZooKeeper connection and session timeouts. */
const defaultTimeoutMs = 18_000
const timeoutKeys = ['zookeeper.connection.timeout.ms', 'zookeeper.session.timeout.ms']

export function resolveDiscovery(
  properties: ReadonlyMap<string, string>,
  context: NodeContext,
): DiscoveryConfig {
  const { nodeId, isIdGiven } = context
  const connect = properties.get('zookeeper.connect') ?? ''
  const replicationKey = replicationKeys.find(each => Number(properties.get(each)) > 1)
  const idHint = nodeId > 1 && nodeId <= reservedBrokerIdMax ? `the id ${nodeId}` : null
  return {
    connect,
    ensemble: readEnsembleAddress(properties),
    timeoutMs:
      timeoutKeys.map(key => Number(properties.get(key))).find(ms => ms > 0) ?? defaultTimeoutMs,
    isIdGiven,
    multiBrokerHint:
      replicationKey === undefined ? idHint : `${replicationKey}=${properties.get(replicationKey)}`,
    mayHaveStandalonePeer: replicationKey === undefined && idHint !== null,
    suggestedVotersSetting: suggestedVotersSetting(properties, context),
    ...interBrokerAddresses(properties, context),
  }
}

export function readEnsembleAddress(
  properties: ReadonlyMap<string, string>,
): EnsembleAddress | null {
  const ensemble = parseEnsemble(properties.get('zookeeper.connect') ?? '')
  // The second key is Bitnami's KAFKA_ZOOKEEPER_PROTOCOL.
  const usesTls =
    properties.get('zookeeper.ssl.client.enable')?.toLowerCase() === 'true' ||
    /SSL$/i.test(properties.get('zookeeper.protocol') ?? '')
  return ensemble && { ...ensemble, usesTls }
}

/**
 * Kafka brokers connect to each other at the advertised address of the inter-broker listener, and
 * their compose files publish no other port. Nodes therefore share that listener unless a separate
 * inter-node port is configured.
 */
function interBrokerAddresses(
  properties: ReadonlyMap<string, string>,
  { listeners, advertised: standaloneAdvertised, nodeAdvertised }: NodeAddresses,
): Pick<DiscoveryConfig, 'sharedListener' | 'nodeAdvertised' | 'advertised'> {
  const isGiven = (key: string): boolean => (properties.get(key) ?? '') !== ''
  const keys = ['inter.broker.listener.name', 'security.inter.broker.protocol'].filter(isGiven)
  const interBrokerName = (properties.get(keys[0] ?? '') ?? 'PLAINTEXT').toUpperCase()
  // Without any of these keys a single broker advertises localhost, which other machines cannot
  // reach.
  const hasConfiguredHost = [
    'listeners',
    'advertised.listeners',
    'advertised.host.name',
    'host.name',
  ].some(isGiven)
  const advertised = hasConfiguredHost
    ? standaloneAdvertised
    : standaloneAdvertised.map(each => ({ ...each, host: hostname() }))
  const served = advertised.filter(({ name }) => listeners.some(each => each.name === name))
  const interBroker = served.find(({ name }) => name === interBrokerName) ?? served[0]
  const sharedListener = listeners.find(({ name }) => name === interBroker?.name)
  const hasExplicitNodePort =
    ['node.listener', 'node.advertised.listener'].some(isGiven) ||
    controllerListener(properties, 'listeners') !== null
  if (
    hasExplicitNodePort ||
    interBroker === undefined ||
    sharedListener === undefined ||
    interBroker.port === 0
  )
    return { sharedListener: null, nodeAdvertised, advertised }
  return {
    sharedListener,
    nodeAdvertised: { host: interBroker.host, port: interBroker.port },
    advertised,
  }
}

/** The discovery state that is stored in the broker's data directory. */
export interface StoredDiscoveryState {
  /** The directory has never been in a cluster. It may have been formatted. */
  readonly isNew: boolean
  /**
   * Null for a new directory, and for one that was initialized without ZooKeeper-based discovery.
   */
  readonly role: DiscoveryRole | null
  readonly nodeId: NodeId | null
  readonly clusterId: string | null
}

export function storedDiscoveryState(context: {
  readonly dataDirectory: string
  readonly metadataDirectory: string
}): StoredDiscoveryState {
  const role = storedDiscoveryRole(context.dataDirectory)
  const { nodeId = null, clusterId = null } = storedIdentity(context.dataDirectory) ?? {}
  // Every LevelDB database has this file.
  const hasStore = existsSync(join(context.metadataDirectory, 'CURRENT'))
  return { isNew: role === null && (!hasStore || nodeId === null), role, nodeId, clusterId }
}

/** Returns a notice about ZooKeeper keys that have no effect. */
export function zookeeperNotices(
  properties: ReadonlyMap<string, string>,
  discovery: DiscoveryConfig | null,
): readonly ConfigNotice[] {
  const used = discovery?.ensemble == null ? [] : ['zookeeper.connect', ...timeoutKeys]
  const ignored = [...properties]
    .filter(([key, text]) => key.startsWith('zookeeper.') && text !== '' && !used.includes(key))
    .map(([key]) => key)
  if (ignored.length === 0) return []
  const removable = { ignored, hint: 'these keys can be removed' }
  if (used.length > 0)
    return [
      { level: 'info', message: 'ZooKeeper is used only for broker discovery', fields: removable },
    ]
  const message = 'ZooKeeper is not used: metadata is stored in the controller quorum'
  if (discovery === null || discovery.connect === '')
    return [{ level: 'info', message, fields: removable }]
  const hint = `'${discovery.connect}' is not host:port,…/path, so this node cannot discover other brokers`
  return [{ level: 'warn', message, fields: { ignored, hint } }]
}

function suggestedVotersSetting(
  properties: ReadonlyMap<string, string>,
  context: NodeContext,
): string {
  const { nodeId, isContainer } = context
  const count = Math.max(
    voterCountMin,
    ...replicationKeys.map(key => Number(properties.get(key) ?? 0)),
  )
  const first = nodeId === 0 ? 0 : 1
  const others = Array.from({ length: count }, (_, index) => first + index).filter(
    id => id !== nodeId,
  )
  const reachableHost = reachableHostName(context)
  const isNumbered = new RegExp(`^\\D*${nodeId}\\D*$`).test(reachableHost)
  const voters = [nodeId, ...others.slice(0, count - 1)]
    .toSorted((a, b) => a - b)
    .map(id => {
      if (id === nodeId) return `${id}@${reachableHost}:${proposedPort}`
      return `${id}@${isNumbered ? reachableHost.replace(/\d+/, String(id)) : 'HOST'}:${proposedPort}`
    })
  const key = isContainer ? 'KAFKA_CONTROLLER_QUORUM_VOTERS' : 'controller.quorum.voters'
  return `${key}=${voters.join(',')}`
}

/**
 * Returns the host name at which other brokers can reach this one, avoiding a container's generated
 * name.
 */
function reachableHostName({ advertised }: NodeContext): string {
  const machine = hostname()
  if (!isDockerGeneratedHost(machine)) return machine
  const named = advertised.find(
    ({ host }) => host !== 'localhost' && host !== machine && isIP(host) === 0,
  )
  return named?.host ?? 'HOST'
}
