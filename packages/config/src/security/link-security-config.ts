/**
 * Derives the security settings of inter-node links. A link is the connection between two nodes,
 * and carries the traffic of both of Kafka's inter-broker and controller listeners.
 */
import {
  type HostPort,
  isWildcardHost,
  type Principal,
  type SecurityProtocol,
  usesSasl,
  usesTls,
} from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import { parseJaasConfig } from '@trimaran/security/jaas'
import { nonBlank, type Setting, createSettingsLookup } from '@trimaran/security/settings'
import {
  type AdminPassword,
  authenticatesClients,
  type ClientSecurity,
  findAdminPasswords,
} from './client-security.ts'
import { mappedProtocol } from '../network/listener-protocols.ts'
import { isLoopbackHost, splitList } from '../network/listeners.ts'
import type { NodeAddresses } from '../network/node-addresses.ts'
import { badConfig } from '../notices.ts'
import { controllerListenerNames } from '../quorum/quorum-config.ts'
import { requestsUnsignedTokens } from '../oauth/sasl-oauth.ts'
import { hasSecret } from './secrets.ts'
import type { DiscoveryConfig } from '../quorum/zookeeper.ts'

const modes = ['auto', 'none', 'accept', 'require'] as const

/** The inter-broker listener or the controller listener. */
export interface NodeListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  /**
   * The key that selects the SASL mechanism with which Kafka nodes authenticate on this listener.
   */
  readonly mechanismKey: string
  /**
   * The listener verifies its clients' tokens, but an `unsecuredLogin…` option leaves nodes without
   * one, so `protocol` has no SASL.
   */
  readonly hasUnusedSasl: boolean
}

/**
 * The security that the configuration requires of inter-node links. The transport package loads the
 * keys and passwords.
 */
export interface LinkSecurityConfig {
  /**
   * The value of `node.link.security`. `accept` allows both plaintext and authenticated peers, for
   * a rolling change.
   */
  readonly mode: (typeof modes)[number]
  readonly interBroker: NodeListener
  readonly controller: NodeListener
  /**
   * Whether link security is enabled, either by `mode` or, with `auto`, by the listeners, a
   * secret or `adminPasswords`.
   */
  readonly isEnabled: boolean
  /** The links or a listener are secured, or there is an authorizer. */
  readonly isAnythingSecured: boolean
  /** A listener authenticates or there is an authorizer, so strangers must not become nodes. */
  readonly restrictsClients: boolean
  /** The ports that accept links are on loopback, and so are the controllers. */
  readonly isLoopbackOnly: boolean
  /**
   * The passwords with which nodes authenticate if both inter-node listeners are PLAINTEXT. Empty
   * if they have other credentials or need none.
   */
  readonly adminPasswords: readonly AdminPassword[]
  /**
   * Whether the node has peers. `some`: the configuration implies other nodes. `unknown`: this node
   * can run alone, but others may join. `none`: neither a quorum nor ZooKeeper is configured.
   */
  readonly peers: 'none' | 'unknown' | 'some'
  /** The controller hosts that Kafka would connect to. */
  readonly controllerHosts: readonly string[]
  /** The listeners' credentials are offered and accepted in addition to `node.link.secret`. */
  readonly hasSecretFallback: boolean
  /** The value of `node.link.principals`; null if it is not set. */
  readonly principals: readonly Principal[] | null
  /** Null without an authorizer. */
  readonly authorizer: {
    readonly superUsers: readonly Principal[]
    readonly allowsEveryoneIfNoAclFound: boolean
  } | null
}

interface NodeTopology extends NodeAddresses {
  readonly sasl: ClientSecurity['sasl']
  readonly isSoleVoter: boolean
  readonly controllers: readonly HostPort[]
  readonly discovery: DiscoveryConfig | null
}

export function buildLinkSecurityConfig(
  properties: ReadonlyMap<string, string>,
  topology: NodeTopology,
): LinkSecurityConfig {
  const text = (key: string): string => properties.get(key)?.trim() ?? ''
  const modeText = text('node.link.security') || 'auto'
  const mode = modes.find(known => known === modeText.toLowerCase())
  if (mode === undefined)
    throw badConfig(`node.link.security: '${modeText}' is not one of ${modes.join(', ')}`)
  const clients = { properties, sasl: topology.sasl }
  const interBroker = resolveNodeListener(
    {
      name: topology.interBrokerListenerName,
      mechanismKey: 'sasl.mechanism.inter.broker.protocol',
    },
    clients,
    topology,
  )
  const controller = resolveNodeListener(
    {
      name: controllerListenerNames(properties)[0] ?? '',
      mechanismKey: 'sasl.mechanism.controller.protocol',
    },
    clients,
    topology,
  )
  const isListenerSecured = [interBroker, controller].some(
    ({ protocol }) => protocol !== 'PLAINTEXT',
  )
  const authorizer =
    text('authorizer.class.name') === ''
      ? null
      : {
          superUsers: splitList(text('super.users'), ';'),
          allowsEveryoneIfNoAclFound:
            text('allow.everyone.if.no.acl.found').toLowerCase() === 'true',
        }
  const protocols = new Map(topology.securityProtocols)
  for (const { name, protocol } of [interBroker, controller])
    if (!topology.sasl.has(name)) protocols.set(name, protocol)
  const restrictsClients =
    authorizer !== null ||
    [...protocols].some(([name, protocol]) => authenticatesClients(clients, name, protocol))
  const peers = classifyPeers(topology)
  const isLoopbackOnly = findLinkHosts(topology).every(isLoopbackHost)
  const principals = parsePrincipals(text('node.link.principals'))
  const adminPasswords =
    mode === 'auto' && !isListenerSecured && !isLoopbackOnly && peers !== 'none'
      ? findAdminPasswords(clients, principals ?? authorizer?.superUsers ?? null)
      : []
  const hasOwnCredentials = isListenerSecured || adminPasswords.length > 0
  const isImpliedByConfig = hasOwnCredentials || hasSecret(properties, 'node.link.secret')
  const isEnabled = mode === 'auto' ? isImpliedByConfig : mode !== 'none'
  return {
    mode,
    interBroker,
    controller,
    isEnabled,
    isAnythingSecured: isEnabled || isImpliedByConfig || topology.isSecured || restrictsClients,
    restrictsClients,
    isLoopbackOnly,
    adminPasswords,
    peers,
    controllerHosts: topology.controllers.map(({ host }) => host),
    hasSecretFallback: parseSecretFallback(properties, hasOwnCredentials || mode !== 'auto'),
    principals,
    authorizer,
  }
}

function resolveNodeListener(
  { name, mechanismKey }: Pick<NodeListener, 'name' | 'mechanismKey'>,
  clients: ClientSecurity,
  { securityProtocols }: NodeTopology,
): NodeListener {
  const { properties, sasl } = clients
  const protocol = securityProtocols.get(name) ?? mappedProtocol(properties, name) ?? 'PLAINTEXT'
  const listener = { name, protocol, mechanismKey, hasUnusedSasl: false }
  if (!usesSasl(protocol) || !usesUnsignedTokens(properties, listener)) return listener
  // Anyone can create an unsigned token, so it is no credential for a link.
  return {
    ...listener,
    protocol: usesTls(protocol) ? 'SSL' : 'PLAINTEXT',
    hasUnusedSasl: sasl.has(name) && authenticatesClients(clients, name, 'SASL_PLAINTEXT'),
  }
}

/** Returns the hosts on which the node accepts links, and those to which it first opens them. */
function findLinkHosts(topology: NodeTopology): string[] {
  const { nodeListener, discovery, isSoleVoter, controllers } = topology
  // Brokers that meet through ZooKeeper also accept links on a client listener.
  const bound = [nodeListener.extraHost ?? [], discovery?.sharedListener?.host ?? []].flat()
  // A stranger who joins an open controller receives links from this node, wherever it listens.
  const dialed = isSoleVoter ? [] : controllers.map(({ host }) => host)
  // A connection to a wildcard address stays on this machine.
  return [nodeListener.host, ...bound, ...dialed.filter(host => !isWildcardHost(host))]
}

function parseSecretFallback(
  properties: ReadonlyMap<string, string>,
  isSecuredWithoutSecret: boolean,
): boolean {
  if (!new Settings(properties).boolean('node.link.secret.fallback')) return false
  if (!hasSecret(properties, 'node.link.secret'))
    throw badConfig(
      'node.link.secret.fallback needs node.link.secret; set the same secret on all nodes',
    )
  if (isSecuredWithoutSecret) return true
  throw badConfig(
    'node.link.secret.fallback: the inter-broker and controller listeners have no credentials to fall back to; remove the key, so that the links require node.link.secret',
  )
}

/**
 * Returns the SASL mechanism, in upper case, with which Kafka nodes would authenticate to each
 * other on this listener.
 */
export function resolveLinkMechanism(
  properties: ReadonlyMap<string, string>,
  { name, mechanismKey }: NodeListener,
): string {
  const settings = createSettingsLookup(properties, name)
  const mechanismSetting = nonBlank(settings(mechanismKey)) ?? settings('sasl.enabled.mechanisms')
  return splitList(mechanismSetting?.value.toUpperCase() ?? '')[0] ?? ''
}

/** Returns the JAAS configuration of the listener's inter-node SASL mechanism. */
export function findLinkJaasConfig(
  properties: ReadonlyMap<string, string>,
  listener: NodeListener,
): Setting | undefined {
  const mechanism = resolveLinkMechanism(properties, listener).toLowerCase()
  return nonBlank(createSettingsLookup(properties, listener.name)(`${mechanism}.sasl.jaas.config`))
}

/** Whether Kafka's nodes would authenticate to each other with unsigned tokens. */
function usesUnsignedTokens(
  properties: ReadonlyMap<string, string>,
  listener: NodeListener,
): boolean {
  const jaas = findLinkJaasConfig(properties, listener)
  if (jaas === undefined || resolveLinkMechanism(properties, listener) !== 'OAUTHBEARER')
    return false
  const { options } = parseJaasConfig(jaas.key, jaas.value)
  const settings = createSettingsLookup(properties, `${listener.name}.OAUTHBEARER`, listener.name)
  return (
    [...options.keys()].some(name => name.startsWith('unsecuredLogin')) &&
    requestsUnsignedTokens({ options, setting: key => nonBlank(settings(key)) })
  )
}

function classifyPeers({ isSoleVoter, discovery }: NodeTopology): LinkSecurityConfig['peers'] {
  if (discovery === null) return isSoleVoter ? 'unknown' : 'some'
  if (discovery.ensemble === null) return 'none'
  return discovery.multiBrokerHint === null ? 'unknown' : 'some'
}

function parsePrincipals(text: string): readonly Principal[] | null {
  if (text === '') return null
  const principals = splitList(text, ';')
  const invalid = principals.find(each => !/^(User:|DNS:.)/.test(each) || each === 'User:*')
  if (invalid === undefined) return principals
  throw badConfig(
    `node.link.principals: '${invalid}' is not a valid node principal; write User:NAME;User:NAME, as in super.users, or DNS:NAME for a certificate without a subject`,
  )
}
