import { type SecurityProtocol, securityProtocols } from '@trimaran/common'
import { splitList, type NamedAddress } from './listeners.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'
import { controllerListenerNames } from '../quorum/quorum-config.ts'

const mapKey = 'listener.security.protocol.map'

export interface ListenerProtocols {
  /** By listener name. Includes the controller listeners, to which a broker only connects. */
  readonly securityProtocols: ReadonlyMap<string, SecurityProtocol>
  /** At least one listener is not PLAINTEXT. */
  readonly isSecured: boolean
  /**
   * The controller listener that serves Kafka clients on the inter-node port; null if that port
   * serves no clients.
   */
  readonly interNodePortListenerName: string | null
  readonly interBrokerListenerName: string
}

const parseProtocol = (name: string): SecurityProtocol | undefined =>
  securityProtocols.find(protocol => protocol === name)

/**
 * Determines the security protocol of each listener. `allListeners` has every entry of `listeners`,
 * and `clientListeners` those on which a broker serves clients.
 */
export function resolveProtocols(
  properties: ReadonlyMap<string, string>,
  allListeners: readonly NamedAddress[],
  clientListeners: readonly NamedAddress[],
  notices: ConfigNotice[],
): ListenerProtocols {
  const map = parseMap(properties.get(mapKey) ?? '')
  const controllers = controllerListenerNames(properties).filter(name => name !== '')
  const localListenerNames = allListeners.map(({ name }) => name)
  const protocols = new Map<string, SecurityProtocol>()
  const unmapped: string[] = []
  for (const name of new Set([...localListenerNames, ...controllers])) {
    const text = map.get(name) ?? parseProtocol(name)
    const protocol = parseProtocol(text ?? 'PLAINTEXT')
    if (protocol === undefined) {
      throw badConfig(`${mapKey}: ${text} is not one of ${securityProtocols.join(', ')}`)
    }
    protocols.set(name, protocol)
    const isConfigured =
      localListenerNames.includes(name) || properties.has('controller.listener.names')
    if (text === undefined && isConfigured) unmapped.push(name)
  }
  const isSecured = [...protocols.values()].some(protocol => protocol !== 'PLAINTEXT')
  const defaulted = unmapped.filter(name => isSecured || !controllers.includes(name))
  const name = defaulted.find(each => isSecured || mayBeMeantAsSecure(each, properties))
  if (name !== undefined) {
    throw badConfig(
      `${mapKey} has no entry for listener ${name}; add ${name}:PROTOCOL with one of ${securityProtocols.join(', ')}`,
    )
  }
  if (defaulted.length > 0) {
    const message = `listeners without an entry in ${mapKey} are PLAINTEXT`
    notices.push({ level: 'warn', message, fields: { listeners: defaulted } })
  }
  if (isSecured) checkInterBrokerListener(properties, clientListeners)
  // A secured node accepts clients only on listeners that are explicitly configured.
  const interNodePortListenerName =
    localListenerNames.find(name => controllers.includes(name)) ??
    (isSecured ? null : (controllers[0] ?? ''))
  const interBrokerListenerName = resolveInterBrokerName(properties, clientListeners)
  return {
    securityProtocols: protocols,
    isSecured,
    interNodePortListenerName,
    interBrokerListenerName,
  }
}

/** A key with another prefix, such as `zookeeper.ssl.`, is for a different kind of connection. */
const listenerSecurityKey = /^(?:listener\..+\.)?(?:ssl|sasl)\.|^initial\.scram\./

/**
 * Returns whether anything suggests that a listener without an entry in the map should have TLS or
 * SASL. It must not default to PLAINTEXT then, because a typo would open it to everyone.
 */
function mayBeMeantAsSecure(listener: string, properties: ReadonlyMap<string, string>): boolean {
  if (/SSL|SASL|TLS/.test(listener)) return true
  return [...properties].some(([key, text]) => {
    if (listenerSecurityKey.test(key)) return !/^(?:none|)$/i.test(text.trim())
    // The map itself, or the listener's name in it, may be misspelled.
    return [...parseMap(text)].some(
      ([name, protocol]) =>
        (key === mapKey ? name !== protocol : name === listener) && /SSL|SASL/.test(protocol),
    )
  })
}

function resolveInterBrokerName(
  properties: ReadonlyMap<string, string>,
  clientListeners: readonly NamedAddress[],
): string {
  const text = (key: string): string => properties.get(key)?.trim().toUpperCase() ?? ''
  const names = clientListeners.map(({ name }) => name)
  const defaultName = names.includes('PLAINTEXT') ? 'PLAINTEXT' : (names[0] ?? 'PLAINTEXT')
  return text('inter.broker.listener.name') || text('security.inter.broker.protocol') || defaultName
}

/** Returns the protocol of a listener, even one that this node does not have. */
export const mappedProtocol = (
  properties: ReadonlyMap<string, string>,
  name: string,
): SecurityProtocol | undefined =>
  parseProtocol(parseMap(properties.get(mapKey) ?? '').get(name) ?? name)

const parseMap = (text: string): ReadonlyMap<string, string> =>
  new Map(
    splitList(text.toUpperCase()).map(item => {
      const colonIndex = item.indexOf(':')
      return [item.slice(0, colonIndex).trim(), item.slice(colonIndex + 1).trim()]
    }),
  )

/**
 * Rejects a misspelled `inter.broker.listener.name`, because that listener determines the security
 * of inter-node links.
 */
function checkInterBrokerListener(
  properties: ReadonlyMap<string, string>,
  clientListeners: readonly NamedAddress[],
): void {
  const [nameKey, protocolKey] = ['inter.broker.listener.name', 'security.inter.broker.protocol']
  const name = properties.get(nameKey)?.toUpperCase() ?? ''
  if (name === '') return
  if (properties.has(protocolKey))
    throw badConfig(`${nameKey} and ${protocolKey} are both set; keep one of them`)
  const names = clientListeners.map(listener => listener.name)
  if (names.length === 0 || names.includes(name)) return
  throw badConfig(`${nameKey}: ${name} is not a client listener; use one of ${names.join(', ')}`)
}
