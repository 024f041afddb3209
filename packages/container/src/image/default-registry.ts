/**
 * Redpanda serves a schema registry even if no option asks for one. Such a default must neither
 * prevent startup nor be more exposed than the Kafka listeners.
 */
import { isWildcardHost } from '@trimaran/common'
import { serviceAddresses } from '@trimaran/config/http-services'
import type { ServerConfig } from '@trimaran/config/server-config'
import { probePort } from '@trimaran/local-cluster/processes/processes'

const key = 'schema.registry.listener'

export async function withDefaultRegistry(
  config: ServerConfig,
  port: number,
  loadWithDefaults: (defaults: Readonly<Record<string, string>>) => ServerConfig,
): Promise<ServerConfig> {
  const listener = config.listeners.find(({ host }) => isWildcardHost(host)) ?? config.listeners[0]
  if (listener === undefined || config.properties.has(key)) return config
  const host = listener.host || '0.0.0.0'
  const reason = await reasonToDisable(config, host, port)
  if (reason === null)
    return loadWithDefaults({ [key]: `http://${host.includes(':') ? `[${host}]` : host}:${port}` })
  const notice = {
    level: 'warn',
    message: 'the default schema registry is disabled',
    fields: { reason, hint: 'to enable it, set KAFKA_SCHEMA_REGISTRY_LISTENER' },
  } as const
  return { ...config, notices: [...config.notices, notice] }
}

async function reasonToDisable(
  config: ServerConfig,
  host: string,
  port: number,
): Promise<string | null> {
  const { listeners, securityProtocols } = config
  if (listeners.some(({ name }) => (securityProtocols.get(name) ?? 'PLAINTEXT') !== 'PLAINTEXT'))
    return 'a Kafka listener uses TLS or SASL'
  return reasonNotToBind(config, host, port)
}

/** Returns null if the node can also listen on this address. */
export async function reasonNotToBind(
  { listeners, nodeListener, httpListener, registryListener, proxyListener }: ServerConfig,
  host: string,
  port: number,
): Promise<string | null> {
  const services = [registryListener, proxyListener].flatMap(serviceAddresses)
  if ([...listeners, nodeListener, httpListener, ...services].some(each => each?.port === port))
    return `port ${port} is assigned to another listener`
  // The node binds a wildcard on both IPv4 and IPv6, as Node.js does for an empty host.
  const bindError = await probePort(port, isWildcardHost(host) ? '' : host)
  return bindError === null ? null : `port ${port} cannot be used (${bindError})`
}
