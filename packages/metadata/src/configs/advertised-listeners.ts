import { type HostPort, isEveryInterface } from '@trimaran/common'
import type { BrokerImage, Image } from '../image-types.ts'
import { configKey } from '../image.ts'

/**
 * `advertised.listeners` of one broker may be set while it runs, as in Kafka with ZooKeeper: Testcontainers learns the
 * mapped port only after the start. The value is a setting like any other, and wins over what the broker has registered.
 */
export const advertisedListenersKey = 'advertised.listeners'

const listener = /^([\w.-]+):\/\/(?:\[([^\]]+)\]|([^:/]+)):(\d{1,5})$/

/** What a shell, compose, a template or the reader of a tutorial should have replaced. */
export const isPlaceholder = (host: string): boolean =>
  /[{}$<>\s]|^%.*%$|^your\.host\.name$/.test(host)

/** Returns the addresses by the names of their listeners, or what is wrong with the text. */
export function parseAdvertised(text: string): ReadonlyMap<string, HostPort> | string {
  const addresses = new Map<string, HostPort>()
  for (const item of text.split(',').map(each => each.trim())) {
    const [, name, v6, plain, digits] = listener.exec(item) ?? []
    const [host, port] = [v6 ?? plain ?? '', Number(digits)]
    if (name === undefined || port < 1 || port > 65_535)
      return `'${item}' is not a listener; write NAME://host:port`
    if (isEveryInterface(host) || isPlaceholder(host)) return `clients cannot connect to '${host}'`
    if (addresses.has(name.toUpperCase())) return `listener ${name} is given twice`
    addresses.set(name.toUpperCase(), { host, port })
  }
  return addresses
}

/** Returns what is wrong with this value for that broker, or null. */
export function checkAdvertised(text: string, broker: BrokerImage | undefined): string | null {
  const addresses = parseAdvertised(text)
  if (typeof addresses === 'string') return addresses
  const names = broker?.endpoints.map(endpoint => endpoint.listener) ?? []
  if (names.length === 0) return 'this node serves no clients'
  const isSame = names.length === addresses.size && names.every(name => addresses.has(name))
  return isSame ? null : `name each of its listeners for clients, and no other: ${names.join(', ')}`
}

/** Returns where a client that came in on that listener reaches the broker; undefined if it has no such listener. */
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
