/** Parses the listener settings of the built-in schema registry. */
import type { HostPort } from '@trimaran/common'
import { parseHostPort } from './listeners.ts'
import { badConfig, type ConfigNotice } from '../notices.ts'

/** The schema registry's own TLS settings are `listener.name.registry.ssl.*`. */
export const registryListenerName = 'REGISTRY'
const key = 'schema.registry.listener'
const topicKey = 'schema.registry.topic'

export interface RegistryListener extends HostPort {
  readonly hasTls: boolean
  /** The addresses after the first, if the setting is a list. */
  readonly additional?: readonly HostPort[]
}

export const registryAddresses = (listener: RegistryListener): readonly HostPort[] => [
  listener,
  ...(listener.additional ?? []),
]

export const schemasTopicOf = (properties: ReadonlyMap<string, string>): string =>
  properties.get(topicKey)?.trim() || '_schemas'

export const hasRegistryTls = (properties: ReadonlyMap<string, string>): boolean =>
  /^\s*https:/i.test(properties.get(key) ?? '')

/**
 * Returns null if the registry is disabled. A controller does not know how clients authenticate, so
 * it serves no registry. It still starts, because it may share its configuration with the brokers.
 */
export function parseRegistryListener(
  properties: ReadonlyMap<string, string>,
  isBroker: boolean,
  notices: ConfigNotice[],
): RegistryListener | null {
  const text = properties.get(key)?.trim() ?? ''
  if (text === '' || !isBroker) {
    // The topic's ACLs also decide who can browse an external registry in the console.
    const usedKeys = properties.get('console.schema.registry.url') ? [topicKey] : []
    // Every broker lists topics, also those of another broker's registry.
    if (isBroker) usedKeys.push(`${topicKey}.listed`)
    const keys = [...properties.keys()].filter(
      each =>
        each.startsWith('schema.registry.') &&
        !usedKeys.includes(each) &&
        properties.get(each) !== '',
    )
    const message = `configuration keys without effect: the registry needs ${key} and the broker role`
    if (keys.length > 0) notices.push({ level: 'warn', message, fields: { keys } })
    return null
  }
  const hasTls = hasRegistryTls(properties)
  const [first = '', ...others] = text.split(',')
  const additional = others.map(url => parseUrl(url, hasTls))
  return { ...parseUrl(first, hasTls), hasTls, ...(additional.length > 0 && { additional }) }
}

function parseUrl(url: string, hasTls: boolean): HostPort {
  const [, secure, address] = /^http(s?):\/\/([^/@]*)\/?$/i.exec(url.trim()) ?? []
  if (address === undefined) throw badConfig(`${key} must be http://host:port or https://host:port`)
  if ((secure !== '') !== hasTls) throw badConfig(`${key} cannot mix http:// and https://`)
  return parseHostPort(key, address)
}
