/** The APIs that have their own HTTP listener, and authenticate clients like a Kafka listener. */
import type { HostPort } from '@trimaran/common'
import { badConfig, type ConfigNotice } from '../notices.ts'
import { parseHostPort } from './listeners.ts'

type Properties = ReadonlyMap<string, string>

export interface HttpService {
  /** The short name, as in `security check`. */
  readonly name: 'registry' | 'proxy'
  /** The name in log lines. */
  readonly title: string
  /** The realm in WWW-Authenticate. */
  readonly realm: string
  /** PREFIX.listener enables it. */
  readonly keyPrefix: string
  readonly authListenerKey: string
  readonly allowPlaintextKey: string
  /** Its own TLS settings are `listener.name.NAME.ssl.*`. */
  readonly listenerName: string
}

export const registryService: HttpService = {
  name: 'registry',
  title: 'schema registry',
  realm: 'Schema Registry',
  keyPrefix: 'schema.registry',
  authListenerKey: 'schema.registry.auth.listener.name',
  allowPlaintextKey: 'schema.registry.allow.plaintext',
  listenerName: 'REGISTRY',
}

export const proxyService: HttpService = {
  name: 'proxy',
  title: 'REST proxy',
  realm: 'REST Proxy',
  keyPrefix: 'rest.proxy',
  authListenerKey: 'rest.proxy.auth.listener.name',
  allowPlaintextKey: 'rest.proxy.allow.plaintext',
  listenerName: 'REST',
}

export interface ServiceListener extends HostPort {
  readonly hasTls: boolean
  /** The addresses after the first, if the setting is a list. */
  readonly additional?: readonly HostPort[]
}

export const serviceAddresses = (listener: ServiceListener | null): readonly HostPort[] =>
  listener === null ? [] : [listener, ...(listener.additional ?? [])]

const hasTlsUrl = (properties: Properties, { keyPrefix }: HttpService): boolean =>
  /^\s*https:/i.test(properties.get(`${keyPrefix}.listener`) ?? '')

/** The listener names of the services that use https://. */
export const tlsServiceNames = (properties: Properties): string[] =>
  [registryService, proxyService]
    .filter(service => hasTlsUrl(properties, service))
    .map(({ listenerName }) => listenerName)

/**
 * Returns null if the service is disabled, and then reports its keys other than `usedKeys`. A
 * controller does not know how clients authenticate, so it serves none. It still starts, because it
 * may share its configuration with the brokers.
 */
export function parseServiceListener(
  service: HttpService,
  { properties, roles }: { properties: Properties; roles: { readonly broker: boolean } },
  notices: ConfigNotice[],
  usedKeys: readonly string[] = [],
): ServiceListener | null {
  const key = `${service.keyPrefix}.listener`
  const text = properties.get(key)?.trim() ?? ''
  if (text === '' || !roles.broker) {
    const keys = [...properties.keys()].filter(
      each =>
        each.startsWith(`${service.keyPrefix}.`) &&
        !usedKeys.includes(each) &&
        properties.get(each) !== '',
    )
    const message = `configuration keys without effect: the ${service.name} needs ${key} and the broker role`
    if (keys.length > 0) notices.push({ level: 'warn', message, fields: { keys } })
    return null
  }
  const hasTls = hasTlsUrl(properties, service)
  const [first = '', ...others] = text.split(',')
  const additional = others.map(url => parseUrl(key, url, hasTls))
  return { ...parseUrl(key, first, hasTls), hasTls, ...(additional.length > 0 && { additional }) }
}

function parseUrl(key: string, url: string, hasTls: boolean): HostPort {
  const [, secure, address] = /^http(s?):\/\/([^/@]*)\/?$/i.exec(url.trim()) ?? []
  if (address === undefined) throw badConfig(`${key} must be http://host:port or https://host:port`)
  if ((secure !== '') !== hasTls) throw badConfig(`${key} cannot mix http:// and https://`)
  return parseHostPort(key, address)
}
