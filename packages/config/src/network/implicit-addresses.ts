/**
 * Derives the bind addresses that the configuration does not set: those of the client listeners,
 * the inter-node port and the HTTP port.
 */
import { type HostPort, isWildcardHost } from '@trimaran/common'
import { isLoopbackHost, type NamedAddress, optionalAddress } from './listeners.ts'
import type { MergedSources } from '../sources/merge-sources.ts'
import type { BindAddress } from '@trimaran/runtime/addresses'

interface Listeners {
  readonly listeners: readonly NamedAddress[]
  readonly advertised: readonly NamedAddress[]
  readonly interBrokerListenerName: string
}

interface ResolvedAddresses extends Listeners {
  readonly nodeListener: BindAddress
  readonly nodeAdvertised: HostPort
}

/**
 * A node that advertises only loopback addresses is meant for this machine, so without `listeners`
 * it binds no other interface. The container image is exempt, because a published port arrives on
 * the container's own interface. The advertised addresses stay as they are, since nodes store them.
 */
export function bindLoopbackByDefault<Addresses extends ResolvedAddresses>(
  addresses: Addresses,
  { resolved, fromEnvironment }: MergedSources,
): Addresses {
  const isSet = (key: string): boolean => (resolved.get(key)?.trim() ?? '') !== ''
  const { listeners, advertised, nodeListener, nodeAdvertised } = addresses
  // Brokers that meet through ZooKeeper advertise their host name unless another one is configured.
  const mayAdvertiseHostName =
    isSet('zookeeper.connect') && !['advertised.listeners', 'advertised.host.name'].some(isSet)
  if (
    fromEnvironment.variables['TRIMARAN_CONTAINER'] === 'true' ||
    ['listeners', 'host.name'].some(isSet) ||
    mayAdvertiseHostName ||
    !advertised.every(({ host }) => isLoopbackHost(host))
  )
    return addresses
  const hostOf = (name: string): string =>
    advertised.find(each => each.name === name)?.host ?? 'localhost'
  const isNodePortLocal = !isSet('node.listener') && isLoopbackHost(nodeAdvertised.host)
  return {
    ...addresses,
    listeners: listeners.map(listener => ({ ...listener, host: hostOf(listener.name) })),
    nodeListener: isNodePortLocal ? { ...nodeListener, host: nodeAdvertised.host } : nodeListener,
  }
}

const resolveInterBrokerListener = ({ listeners, interBrokerListenerName }: Listeners) =>
  listeners.find(({ name }) => name === interBrokerListenerName) ?? listeners[0]

/**
 * The inter-node port carries replication, so it binds to the host of the inter-broker listener.
 * `configured` is the address that the configuration advertises to peers, if any.
 */
export function implicitNodeHosts(
  topology: Listeners & { readonly isStandalone: boolean },
  configured: HostPort | null,
): { readonly bind: Omit<BindAddress, 'port'>; readonly advertisedHost: string | null } {
  const { name, host } = resolveInterBrokerListener(topology) ?? { host: '' }
  if (isWildcardHost(host)) return { bind: { host: '' }, advertisedHost: null }
  // A single node advertises its bind host, which existing nodes have stored in their metadata.
  // With a different address, the node would treat its data as moved or restored from a copy.
  if (topology.isStandalone && topology.listeners.every(each => each.host === host))
    return { bind: { host }, advertisedHost: host }
  const advertisedHost = topology.advertised.find(each => each.name === name)?.host ?? host
  if (configured === null || [host, advertisedHost].includes(configured.host))
    return { bind: { host }, advertisedHost }
  // A voter's address may be on another interface, or be translated to the listener's by NAT.
  const extraHost = isWildcardHost(configured.host) ? 'localhost' : configured.host
  return { bind: { host, extraHost }, advertisedHost }
}

/**
 * Returns the bind address of the HTTP port. If `http.listener` is only the container image's
 * default (all interfaces), the port binds no more widely than the node's other listeners, plus
 * loopback for health checks and tools. That default is optional, so the node also starts if the
 * port is in use.
 */
export function resolveHttpAddress(
  properties: ReadonlyMap<string, string>,
  isExplicit: boolean,
  topology: Listeners & { readonly nodeListener: HostPort },
): BindAddress | null {
  const configuredAddress = optionalAddress(properties, 'http.listener')
  if (configuredAddress === null || isExplicit) return configuredAddress
  const hosts = [
    resolveInterBrokerListener(topology) ?? [],
    topology.listeners,
    topology.nodeListener,
  ]
    .flat()
    .map(({ host }) => host)
  const address = { ...configuredAddress, isDefaultPort: true }
  if (!isWildcardHost(configuredAddress.host) || hosts.some(isWildcardHost)) return address
  const host = hosts.find(each => !isLoopbackHost(each))
  const loopback = '127.0.0.1'
  return {
    ...address,
    ...(host === undefined ? { host: loopback } : { host, extraHost: loopback }),
  }
}
