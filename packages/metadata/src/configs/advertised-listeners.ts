import { type HostPort, isWildcardHost } from '@trimaran/common'
import type { BrokerImage, Image } from '../image/image-types.ts'
import { configKey } from '../image/image.ts'

/**
 * A broker's `advertised.listeners` can be changed dynamically, as in Kafka with ZooKeeper, because
 * Testcontainers knows the mapped port only after startup. The dynamic value overrides the
 * registered endpoints.
 */
export const advertisedListenersKey = 'advertised.listeners'

const listener = /^([\w.-]+):\/\/(?:\[([^\]]+)\]|([^:/]+)):(\d{1,5})$/
/** The limit of DNS. A far longer name would not even fit in a Metadata response before v9. */
const hostLengthMax = 255

/** Detects unexpanded shell, Compose or template variables, and Kafka's sample host name. */
export const isPlaceholder = (host: string): boolean =>
  /[{}$<>\s]|^%.*%$|^your\.host\.name$/.test(host)

/** Returns the addresses by listener name, or an error message. */
function parseAdvertised(text: string): ReadonlyMap<string, HostPort> | string {
  const addresses = new Map<string, HostPort>()
  for (const item of text.split(',').map(each => each.trim())) {
    const [, name, v6, plain, digits] = listener.exec(item) ?? []
    const [host, port] = [v6 ?? plain ?? '', Number(digits)]
    if (name === undefined || port < 1 || port > 65_535)
      return `'${item}' is not a listener; write NAME://host:port`
    if (host.length > hostLengthMax)
      return `the host name of listener ${name} exceeds ${hostLengthMax} characters`
    if (isWildcardHost(host) || isPlaceholder(host)) return `clients cannot connect to '${host}'`
    if (addresses.has(name.toUpperCase())) return `listener ${name} is given twice`
    addresses.set(name.toUpperCase(), { host, port })
  }
  return addresses
}

/** Returns an error message if the value is invalid for this broker; otherwise null. */
export function checkAdvertised(text: string, broker: BrokerImage | undefined): string | null {
  const addresses = parseAdvertised(text)
  if (typeof addresses === 'string') return addresses
  const names = broker?.endpoints.map(endpoint => endpoint.listener) ?? []
  if (names.length === 0) return 'this node has no client listeners'
  const isSame = names.length === addresses.size && names.every(name => addresses.has(name))
  return isSame ? null : `list exactly the broker's client listeners: ${names.join(', ')}`
}

/**
 * Returns the broker's advertised address for a listener, or undefined if it has no such listener.
 */
export function advertisedAddress(
  image: Image,
  broker: BrokerImage,
  listenerName: string,
): HostPort | undefined {
  const registered = broker.endpoints.find(endpoint => endpoint.listener === listenerName)
  const text = image.configs
    .get(configKey('broker', String(broker.id)))
    ?.get(advertisedListenersKey)
  if (registered === undefined || text === undefined) return registered
  const addresses = parseAdvertised(text)
  return (typeof addresses === 'string' ? undefined : addresses.get(listenerName)) ?? registered
}
