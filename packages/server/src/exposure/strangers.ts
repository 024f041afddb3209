/** Decides which unauthenticated connections from other machines the inter-node port rejects. */
import { usesSasl } from '@trimaran/common'
import { isLoopbackHost } from '@trimaran/config/listeners'
import type { ServerConfig } from '@trimaran/config/server-config'
import { emptyImage, type Image, Settings } from '@trimaran/metadata'
import type { ClusterNode } from '../node.ts'

/** A dedicated controller's own file often shows no security, but the brokers' registrations do. */
export interface KnownBrokers extends Pick<Image, 'brokers'> {
  /** False while the node has stored metadata that it has not applied yet. */
  readonly isComplete: boolean
}

export const noBrokers: KnownBrokers = { brokers: emptyImage.brokers, isComplete: true }

/**
 * A node without a metadata log has nothing to protect, and must hear from the members of an
 * existing cluster before it bootstraps a new one.
 */
export const knownBrokersOf = (node: Pick<ClusterNode, 'image' | 'raft'> | null): KnownBrokers => ({
  brokers: (node?.image ?? emptyImage).brokers,
  isComplete: node !== null && (node.raft.status.hasCaughtUp || node.raft.history === null),
})

const protocolsOf = ({ brokers }: KnownBrokers) =>
  [...brokers.values()].flatMap(({ endpoints }) => endpoints.map(each => each.securityProtocol))

/**
 * A secured broker on loopback links to peers without credentials, and cannot see that such a peer
 * binds every interface. If all members are on this machine, that peer loses none of them by
 * rejecting other machines. A registration does not show whether TLS verifies clients, so any TLS
 * counts.
 */
function isSecuredLocalCluster(config: ServerConfig, known: KnownBrokers): boolean {
  const { nodeAdvertised, links, roles } = config
  const brokerHosts = [...known.brokers.values()].map(({ nodeHost }) => nodeHost)
  if (![nodeAdvertised.host, ...links.controllerHosts, ...brokerHosts].every(isLoopbackHost))
    return false
  // A connection that is accepted before the registrations are known would stay open afterwards.
  if (!known.isComplete && !roles.broker) return true
  return protocolsOf(known).some(protocol => protocol !== 'PLAINTEXT')
}

/**
 * Whether the controller listener serves anonymous Kafka clients only on this machine. Nodes send
 * no Kafka requests there. ACLs are not enough, because Kafka needs `User:ANONYMOUS` as a super
 * user on a PLAINTEXT controller listener, and many configurations have kept that.
 */
export function rejectsRemoteAnonymous(
  config: ServerConfig,
  known: KnownBrokers,
  listenerName: string,
): boolean {
  const { links, roles, properties } = config
  if (listenerName !== config.interNodePortListenerName) return false
  if (new Settings(properties).boolean('controller.listener.allow.anonymous')) return false
  if (links.restrictsClients) return true
  return (
    !roles.broker &&
    (links.isEnabled || protocolsOf(known).some(usesSasl) || isSecuredLocalCluster(config, known))
  )
}

/** Whether open links are accepted only from this machine. */
export const rejectsRemoteLinks = (config: ServerConfig, known: KnownBrokers): boolean =>
  config.links.mode === 'auto' && isSecuredLocalCluster(config, known)
