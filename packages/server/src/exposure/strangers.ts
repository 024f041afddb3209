/** Decides which unauthenticated connections from other machines the inter-node port rejects. */
import { usesSasl } from '@trimaran/common'
import { isLoopbackHost } from '@trimaran/config/listeners'
import type { ServerConfig } from '@trimaran/config/server-config'
import { type Image, Settings } from '@trimaran/metadata'

/** A dedicated controller's own file often shows no security, but the brokers' registrations do. */
const hasSaslBroker = ({ brokers }: Image): boolean =>
  [...brokers.values()].some(({ endpoints }) =>
    endpoints.some(each => usesSasl(each.securityProtocol)),
  )

/**
 * Whether the controller listener serves anonymous Kafka clients only on this machine. Nodes send
 * no Kafka requests there. ACLs are not enough, because Kafka needs `User:ANONYMOUS` as a super
 * user on a PLAINTEXT controller listener, and many configurations have kept that.
 */
export function rejectsRemoteAnonymous(
  config: ServerConfig,
  image: Image,
  listenerName: string,
): boolean {
  const { links, roles, properties } = config
  if (listenerName !== config.interNodePortListenerName) return false
  if (new Settings(properties).boolean('controller.listener.allow.anonymous')) return false
  return links.restrictsClients || (!roles.broker && (links.isEnabled || hasSaslBroker(image)))
}

/**
 * Whether open links are accepted only from this machine. A secured broker on loopback links to
 * peers without credentials, and cannot see that such a peer binds every interface. If all members
 * are on this machine, that peer loses none of them by rejecting other machines.
 */
export function rejectsRemoteLinks(config: ServerConfig, image: Image): boolean {
  if (config.links.mode !== 'auto' || !hasSaslBroker(image)) return false
  const brokerHosts = [...image.brokers.values()].map(({ nodeHost }) => nodeHost)
  return [config.nodeAdvertised.host, ...config.links.controllerHosts, ...brokerHosts].every(
    isLoopbackHost,
  )
}
