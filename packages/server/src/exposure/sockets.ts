/**
 * The sockets that a node binds. To add a listener, add its `Service` and its socket here. The
 * compiler then requires a case for it in exposure.ts.
 */
import { parseConsoleConfig } from '@trimaran/config/console-config'
import { proxyService, registryService, serviceAddresses } from '@trimaran/config/http-services'
import { httpListenerName } from '@trimaran/config/http-tls'
import type { BindAddress } from '@trimaran/runtime/addresses'
import type { ServerConfig } from '@trimaran/config/server-config'

/** One socket can serve several protocols, each with its own protection. */
export type Service = 'kafka' | 'inter-node' | 'http' | 'metrics' | 'console' | 'registry' | 'proxy'

export interface NodeSocket extends BindAddress {
  readonly role: 'broker' | 'inter-node' | 'http' | 'metrics' | 'registry' | 'proxy'
  /** The listener name, which selects the settings of the `kafka` service. */
  readonly name: string
  readonly services: readonly Service[]
  /**
   * Explains when the actual socket may differ from this one, for reasons outside the
   * configuration.
   */
  readonly note?: string
}

export function collectSockets(config: ServerConfig): readonly NodeSocket[] {
  const sockets = [...brokerSockets(config), interNodeSocket(config), ...httpSockets(config)]
  for (const { name: role, listenerName: name } of [registryService, proxyService])
    for (const { host, port } of serviceAddresses(config[`${role}Listener`]))
      sockets.push({ host, port, role, name, services: [role] })
  for (const { host, port } of config.exporterListeners ?? []) {
    const note = 'not opened if the port is in use'
    sockets.push({ host, port, role: 'metrics', name: 'JMX exporter', services: ['metrics'], note })
  }
  const sharesPortWithIpv6 = ({ host, port }: NodeSocket): boolean =>
    host === '0.0.0.0' &&
    port !== 0 &&
    sockets.some(other => other.port === port && other.host.includes(':'))
  return sockets.map(each => (sharesPortWithIpv6(each) ? { ...each, isIpv4Only: true } : each))
}

/**
 * Returns the client listener that will also accept inter-node connections once ZooKeeper discovery
 * has run. Null if discovery has run already or is not used.
 */
const pendingSharedListener = ({ discovery, sharedListenerName }: ServerConfig): string | null =>
  sharedListenerName === null && discovery?.ensemble != null
    ? (discovery.sharedListener?.name ?? null)
    : null

function brokerSockets(config: ServerConfig): NodeSocket[] {
  const shared = config.sharedListenerName ?? pendingSharedListener(config)
  return config.listeners.map(listener => ({
    ...listener,
    role: 'broker',
    services: listener.name === shared ? ['kafka', 'inter-node'] : ['kafka'],
    ...(listener.isDefaultPort === true && { note: 'not opened if the port is in use' }),
  }))
}

function interNodeSocket(config: ServerConfig): NodeSocket {
  const name = config.interNodePortListenerName
  return {
    ...config.nodeListener,
    role: 'inter-node',
    name: name ?? 'node.listener',
    services: name === null ? ['inter-node'] : ['kafka', 'inter-node'],
    ...(pendingSharedListener(config) !== null && {
      note: 'a broker that found its cluster through ZooKeeper uses a free loopback port instead',
    }),
  }
}

function httpSockets(config: ServerConfig): NodeSocket[] {
  const { httpListener } = config
  if (httpListener === null) return []
  return [
    {
      ...httpListener,
      role: 'http',
      name: httpListenerName,
      services: parseConsoleConfig(config) === null ? ['http'] : ['http', 'console'],
      ...(httpListener.isDefaultPort === true && {
        note: 'uses a free port if this one is in use',
      }),
    },
  ]
}
