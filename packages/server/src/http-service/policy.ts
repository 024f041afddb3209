/**
 * The registry and the REST proxy authenticate their clients as one of the node's Kafka listeners
 * does, so enabling them gives no access to a client that this listener would reject.
 */
import { must, usesSasl, usesTls } from '@trimaran/common'
import type { HttpService, ServiceListener } from '@trimaran/config/http-services'
import { badConfig } from '@trimaran/config/notices'
import type { MechanismConfig } from '@trimaran/config/sasl'
import type { ServerConfig } from '@trimaran/config/server-config'
import { Settings } from '@trimaran/metadata'
import { listenerTlsSettings, parseClientAuth } from '@trimaran/security/client-auth'

type Properties = ReadonlyMap<string, string>

export interface ServicePolicy {
  readonly service: HttpService
  readonly listener: ServiceListener
  readonly authListenerName: string
  /** Null without SASL. The principal is then that of the client certificate, or anonymous. */
  readonly mechanisms: readonly MechanismConfig[] | null
  /** The node's properties, with the inherited TLS settings under the service's prefix. */
  readonly tlsProperties: Properties
}

const tlsPrefix = (listenerName: string): string =>
  `listener.name.${listenerName.toLowerCase()}.ssl.`

function describeListener({ securityProtocols, properties, links }: ServerConfig, name: string) {
  const protocol = securityProtocols.get(name) ?? 'PLAINTEXT'
  const clientAuth = usesTls(protocol)
    ? parseClientAuth(listenerTlsSettings(properties, name, protocol))
    : 'none'
  const isInterBroker = name === links.interBroker.name
  return { name, clientAuth, hasSasl: usesSasl(protocol), isInterBroker }
}

function chooseAuthListener(config: ServerConfig, { authListenerKey }: HttpService) {
  // A SASL listener without a supported mechanism rejects every client.
  const isClosed = (name: string): boolean => config.sasl.get(name)?.mechanisms.length === 0
  const listeners = config.listeners
    .map(({ name }) => describeListener(config, name))
    .toSorted((a, b) => Number(a.isInterBroker) - Number(b.isInterBroker))
    .toSorted((a, b) => Number(isClosed(a.name)) - Number(isClosed(b.name)))
  const configured = new Settings(config.properties).text(authListenerKey)?.toUpperCase() ?? ''
  const chosen =
    configured === ''
      ? (listeners.find(each => each.hasSasl || each.clientAuth === 'required') ?? listeners[0])
      : listeners.find(({ name }) => name === configured)
  if (chosen !== undefined) return chosen
  const names = listeners.map(({ name }) => name).join(', ')
  throw badConfig(
    `${authListenerKey}: ${configured} is not one of this node's client listeners (${names})`,
  )
}

/**
 * Returns a Kafka listener's TLS settings in `source` under the service's prefix, except those
 * that `configured` overrides. A store is overridden as a whole, with its type and passwords, but
 * only by another store: without a trust store, the service would trust every public CA.
 */
export function inheritedTlsSettings(
  source: Properties,
  listenerName: string,
  configured: Properties,
  service: HttpService,
): Map<string, string> {
  const [from, to] = [tlsPrefix(listenerName), tlsPrefix(service.listenerName)]
  const groupOf = (key: string): string => key.replace(/(\.ssl\.(?:key|trust))(?:store)?\..*/, '$1')
  const namesStore = (key: string): boolean => /store\.(?:location|key|certificates)$/.test(key)
  const overridden = new Set(
    [...configured].flatMap(([key, value]) => (value && namesStore(key) ? groupOf(key) : [])),
  )
  return new Map(
    [...source]
      .filter(([key]) => key.startsWith(from))
      .map(([key, value]) => [to + key.slice(from.length), value] as const)
      .filter(([key]) => !configured.get(key) && !overridden.has(groupOf(key))),
  )
}

/** Throws BAD_CONFIG. */
export function servicePolicy(config: ServerConfig, service: HttpService): ServicePolicy {
  const { properties } = config
  const { listenerName, keyPrefix } = service
  const listener = must(config[`${service.name}Listener`], `the ${service.title} is disabled`)
  if (listener.hasTls && config.securityProtocols.has(listenerName)) {
    throw badConfig(
      `${keyPrefix}.listener: the ${service.name} would share ${tlsPrefix(listenerName)}* ` +
        `with listener ${listenerName}; rename the Kafka listener`,
    )
  }
  const { name, hasSasl, clientAuth } = chooseAuthListener(config, service)
  if (clientAuth === 'required' && !listener.hasTls) {
    throw badConfig(
      `${keyPrefix}.listener: listener ${name} requires client certificates, so the ` +
        `${service.name} does too; use https://`,
    )
  }
  const tlsProperties = new Map([
    ...properties,
    ...inheritedTlsSettings(properties, name, properties, service),
  ])
  const clientAuthKey = `${tlsPrefix(listenerName)}client.auth`
  tlsProperties.set(clientAuthKey, properties.get(clientAuthKey)?.trim() || clientAuth)
  return {
    service,
    listener,
    authListenerName: name,
    mechanisms: hasSasl ? (config.sasl.get(name)?.mechanisms ?? []) : null,
    tlsProperties,
  }
}
