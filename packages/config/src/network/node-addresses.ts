/**
 * Resolves a node's bind addresses and advertised addresses. The inter-node port carries all
 * traffic between nodes, and also serves as Kafka's controller listener.
 */
import { hostname } from 'node:os'
import { type HostPort, isWildcardHost, type NodeId } from '@trimaran/common'
import { implicitNodeHosts } from './implicit-addresses.ts'
import {
  isLoopbackHost,
  type NamedAddress,
  optionalAddress,
  parseListeners,
  type VoterAddress,
} from './listeners.ts'
import type { BindAddress } from '@trimaran/runtime/addresses'
import { type ListenerProtocols, resolveProtocols } from './listener-protocols.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'
import {
  controllerListener,
  controllerListenerNames,
  defaultInterNodePort,
} from '../quorum/quorum-config.ts'
import { checkTlsKeys } from '../security/tls-keys.ts'

const defaultBrokerPort = 9092

export interface NodeAddresses extends ListenerProtocols {
  /** The client listeners; empty without the broker role. */
  readonly listeners: readonly NamedAddress[]
  /** The addresses advertised to clients. Port 0 means the port that was actually bound. */
  readonly advertised: readonly NamedAddress[]
  /** The bind address of the inter-node (gRPC) port. `nodeAdvertised` is its advertised address. */
  readonly nodeListener: BindAddress
  readonly nodeAdvertised: HostPort
  /** The host that releases up to 0.5.0 advertise with this configuration, if it differs. */
  readonly formerNodeHost?: string
}

interface NodeTopology {
  readonly nodeId: NodeId
  readonly roles: { readonly broker: boolean }
  readonly voters: readonly VoterAddress[] | null
  readonly joinAddresses: readonly HostPort[]
  /** The node is configured as a single-node cluster. */
  readonly isStandalone: boolean
}

export function resolveAddresses(
  properties: ReadonlyMap<string, string>,
  topology: NodeTopology,
  notices: ConfigNotice[],
): NodeAddresses {
  const hasNoListenerConfig =
    !properties.has('listeners') && !properties.has('advertised.listeners')
  const allListeners = parseListeners(
    'listeners',
    properties.get('listeners') ?? legacyListener(properties),
  )
  const names = controllerListenerNames(properties)
  const isClientListener = ({ name }: NamedAddress): boolean => !names.includes(name)
  const listeners = topology.roles.broker ? allListeners.filter(isClientListener) : []
  if (topology.roles.broker && listeners.length === 0) {
    throw badConfig(
      'listeners: no client listener is configured; add one in addition to the controller listener, such as PLAINTEXT://:9092',
    )
  }
  const defaultHost = hasNoListenerConfig ? 'localhost' : hostname()
  const advertised = resolveAdvertisedListeners(properties, listeners, {
    defaultHost,
    isForClients: isClientListener,
  })
  const voter = topology.voters?.find(({ nodeId }) => nodeId === topology.nodeId)
  const protocols = resolveProtocols(properties, allListeners, listeners, notices)
  const explicitBindAddress =
    optionalAddress(properties, 'node.listener') ?? controllerListener(properties, 'listeners')
  const configuredAdvertised =
    optionalAddress(properties, 'node.advertised.listener') ??
    voter ??
    withHost(controllerListener(properties, 'advertised.listeners'), defaultHost)
  const { bind, advertisedHost } =
    explicitBindAddress === null
      ? implicitNodeHosts(
          { ...topology, ...protocols, listeners: allListeners, advertised },
          configuredAdvertised,
        )
      : { bind: explicitBindAddress, advertisedHost: routableHost(explicitBindAddress.host) }
  const nodeListener = {
    ...bind,
    port: explicitBindAddress?.port ?? voter?.port ?? freeInterNodePort(allListeners),
  }
  requireDistinctPort(properties, nodeListener, listeners)
  const bindNotices = explicitBindAddress === null ? loopbackNotices(nodeListener, topology) : []
  // Brokers that meet through ZooKeeper use this address only if they have an inter-node port.
  const hasPeers =
    !topology.isStandalone || (properties.has('zookeeper.connect') && explicitBindAddress !== null)
  // A single node has stored the host of its first listener, and would treat its data as moved
  // with another one. It can still dial any node that joins it.
  const listener = hasPeers ? listenerForPeers(advertised, protocols, topology) : advertised[0]
  const { host, port } = configuredAdvertised ?? {
    host: advertisedHost ?? listener?.host ?? defaultHost,
    port: nodeListener.port,
  }
  notices.push(...bindNotices)
  if (configuredAdvertised === null && bindNotices.length === 0)
    notices.push(...advertisedLoopbackNotices(host, topology))
  notices.push(...checkTlsKeys(properties, protocols))
  const formerNodeHost = configuredAdvertised?.host ?? advertisedHost ?? advertised[0]?.host ?? host
  const addresses = { listeners, advertised, nodeListener, nodeAdvertised: { host, port } }
  return { ...protocols, ...addresses, ...(formerNodeHost !== host && { formerNodeHost }) }
}

/**
 * As in Kafka, peers use the host of the inter-broker listener. Configurations that do not name one
 * often have a local `PLAINTEXT` listener, so any other host is preferred to loopback.
 */
function listenerForPeers(
  advertised: readonly NamedAddress[],
  { interBrokerListenerName }: ListenerProtocols,
  topology: NodeTopology,
): NamedAddress | undefined {
  const interBroker = advertised.filter(({ name }) => name === interBrokerListenerName)
  const candidates = [...interBroker, ...advertised]
  const isLocalCluster = !topology.isStandalone && findRemotePeer(topology) === undefined
  return candidates.find(({ host }) => isLocalCluster || !isLoopbackHost(host)) ?? candidates[0]
}

function findRemotePeer({ nodeId, voters, joinAddresses }: NodeTopology): HostPort | undefined {
  const otherVoters = (voters ?? []).filter(voter => voter.nodeId !== nodeId)
  return [...otherVoters, ...joinAddresses].find(peer => !isLoopbackHost(peer.host))
}

function advertisedLoopbackNotices(host: string, topology: NodeTopology): ConfigNotice[] {
  const remote = findRemotePeer(topology)
  if (remote === undefined || !isLoopbackHost(host)) return []
  const message = 'the advertised inter-node address is a loopback address'
  const hint = 'if nodes on other hosts must connect, set node.advertised.listener'
  return [{ level: 'warn', message, fields: { host, controller: remote.host, hint } }]
}

function loopbackNotices(
  { host, extraHost = host }: BindAddress,
  topology: NodeTopology,
): ConfigNotice[] {
  const remote = findRemotePeer(topology)
  if (remote === undefined || ![host, extraHost].every(isLoopbackHost)) return []
  const message = 'the inter-node port is bound to loopback, like the inter-broker listener'
  const hint =
    'if nodes on other hosts must connect, set inter.broker.listener.name or node.listener'
  return [{ level: 'warn', message, fields: { controller: remote.host, hint } }]
}

/**
 * Throws if a client listener has the inter-node port. Otherwise the node would bind the port
 * twice, and exit with a confusing "address already in use".
 */
function requireDistinctPort(
  properties: ReadonlyMap<string, string>,
  { host, port }: HostPort,
  listeners: readonly NamedAddress[],
): void {
  const isOnHost = (other: string): boolean =>
    other === host || isWildcardHost(other) || isWildcardHost(host)
  const conflicting = listeners.find(
    each => port !== 0 && each.port === port && isOnHost(each.host),
  )
  if (conflicting === undefined) return
  const conflict = `listener ${conflicting.name} is a client listener, but its port ${port} is also the inter-node port`
  if (optionalAddress(properties, 'node.listener') !== null)
    throw badConfig(`${conflict}; give node.listener another port`)
  const state =
    properties.get('controller.listener.names') === '' ? 'is empty' : 'does not include it'
  throw badConfig(
    `${conflict}, and controller.listener.names ${state}; set controller.listener.names=${conflicting.name}, or give the listener another port`,
  )
}

function legacyPort(text: string): number {
  const port = Number(text)
  if (Number.isInteger(port) && port >= 0 && port <= 65_535) return port
  throw badConfig(`advertised.port: '${text}' is not a port; use a number up to 65535`)
}

/**
 * Returns the default inter-node port, or a higher one if a listener uses it, as is common for
 * ZooKeeper-mode brokers.
 */
function freeInterNodePort(listeners: readonly NamedAddress[]): number {
  let port = defaultInterNodePort
  while (listeners.some(listener => listener.port === port)) port += 1000
  return port
}

/** `host.name` and `port` predate Kafka 0.9, but still appear in config files. */
const legacyListener = (properties: ReadonlyMap<string, string>): string =>
  `PLAINTEXT://${properties.get('host.name') ?? ''}:${properties.get('port') ?? defaultBrokerPort}`

function resolveAdvertisedListeners(
  properties: ReadonlyMap<string, string>,
  listeners: readonly NamedAddress[],
  {
    defaultHost,
    isForClients,
  }: { readonly defaultHost: string; readonly isForClients: (address: NamedAddress) => boolean },
): readonly NamedAddress[] {
  const text = properties.get('advertised.listeners') ?? ''
  if (text === '') {
    const host = properties.get('advertised.host.name')
    const port = properties.get('advertised.port')
    return listeners.map(listener => ({
      name: listener.name,
      host: host ?? routableHost(listener.host) ?? defaultHost,
      port: port === undefined ? listener.port : legacyPort(port),
    }))
  }
  const advertised = parseListeners('advertised.listeners', text).filter(isForClients)
  for (const { name, host } of advertised) {
    if (host !== '' && routableHost(host) === null) {
      throw badConfig(
        `advertised.listeners: clients cannot connect to '${host}' (${name}); use a host name or address that they can reach`,
      )
    }
  }
  // A listener that is not advertised can still serve a probe, or a tool on this machine.
  const [first] = listeners
  const isAnyAdvertised = listeners.some(({ name }) => advertised.some(each => each.name === name))
  if (first !== undefined && !isAnyAdvertised) {
    throw badConfig(
      `advertised.listeners does not include any client listener; add ${first.name}://host:port`,
    )
  }
  return advertised.map(address => withHost(address, defaultHost))
}

/** As in Kafka, an empty host means the machine's host name. */
function withHost<T extends HostPort | null>(address: T, defaultHost: string): T {
  return address === null || address.host !== '' ? address : { ...address, host: defaultHost }
}

const routableHost = (host: string): string | null => (isWildcardHost(host) ? null : host)

/**
 * The first build of 0.1.0 listened on 9092 regardless of KAFKA_ADVERTISED_LISTENERS, and existing
 * compose files map a port to it. The node therefore also listens on 9092 if that port is free.
 */
export function withLegacyDefaultPort(listeners: readonly NamedAddress[]): readonly NamedAddress[] {
  const hasPort = listeners.some(({ port }) => port === defaultBrokerPort)
  const plain = listeners.find(({ name }) => name === 'PLAINTEXT')
  if (hasPort || plain === undefined) return listeners
  return [...listeners, { ...plain, port: defaultBrokerPort, isDefaultPort: true }]
}
