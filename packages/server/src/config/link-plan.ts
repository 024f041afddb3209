import {
  type HostPort,
  type Principal,
  type SecurityProtocol,
  usesSasl,
  usesTls,
} from '@trimaran/common'
import { filled, type Setting, settingsOf } from '@trimaran/security/settings'
import { mappedProtocol } from './listener-protocols.ts'
import { itemsOf } from './listeners.ts'
import type { NodeAddresses } from './node-addresses.ts'
import { badConfig } from './notices.ts'
import { controllerNames } from './quorum-config.ts'
import { hasSecret } from './secrets.ts'
import type { MeetingConfig } from './zookeeper.ts'

const modes = ['auto', 'none', 'accept', 'require'] as const

/** One of the two listeners over which Kafka's nodes talk to each other. */
export interface NodeListener {
  readonly name: string
  readonly protocol: SecurityProtocol
  /** The key that names the SASL mechanism with which Kafka's nodes log in there. */
  readonly mechanismKey: string
}

/** What the settings ask of the links between nodes. link-security/ reads the keys and passwords for it. */
export interface LinkPlan {
  readonly mode: (typeof modes)[number]
  readonly interBroker: NodeListener
  readonly controller: NodeListener
  /** The links are to be secured, by `mode` or by what `auto` follows. */
  readonly isAsked: boolean
  /** The links or a listener are secured, or there is an authorizer. */
  readonly isAnythingSecured: boolean
  /** `none`: the settings name neither a quorum nor a ZooKeeper. `unknown`: this node needs no other, but some may come. */
  readonly peers: 'none' | 'unknown' | 'some'
  /** The hosts that Kafka dials at the controller listener. */
  readonly controllerHosts: readonly string[]
  /** The value of `node.link.principals`; null if it is not set. */
  readonly principals: readonly Principal[] | null
  /** This is null without an authorizer. */
  readonly authorizer: {
    readonly superUsers: readonly Principal[]
    readonly allowsEveryone: boolean
  } | null
}

interface Place extends NodeAddresses {
  readonly isSoleVoter: boolean
  readonly controllers: readonly HostPort[]
  readonly meeting: MeetingConfig | null
}

export function linkPlanOf(given: ReadonlyMap<string, string>, place: Place): LinkPlan {
  const text = (key: string): string => given.get(key)?.trim() ?? ''
  const modeText = text('node.link.security') || 'auto'
  const mode = modes.find(known => known === modeText.toLowerCase())
  if (mode === undefined)
    throw badConfig(`node.link.security: '${modeText}' is none of ${modes.join(', ')}`)
  const listenerOf = (name: string, mechanismKey: string): NodeListener => {
    const protocol = place.securityProtocols.get(name) ?? mappedProtocol(given, name) ?? 'PLAINTEXT'
    const listener = { name, protocol, mechanismKey }
    // Anybody can write an unsigned token, so such a login asks for no protection.
    const isUnsigned =
      usesSasl(protocol) && jaasOf(given, listener)?.value.includes('unsecuredLogin') === true
    return isUnsigned
      ? { ...listener, protocol: usesTls(protocol) ? 'SSL' : 'PLAINTEXT' }
      : listener
  }
  const names = place.listeners.map(({ name }) => name)
  const usualName = names.includes('PLAINTEXT') ? 'PLAINTEXT' : (names[0] ?? 'PLAINTEXT')
  const name =
    text('inter.broker.listener.name') || text('security.inter.broker.protocol') || usualName
  const interBroker = listenerOf(name.toUpperCase(), 'sasl.mechanism.inter.broker.protocol')
  const controller = listenerOf(
    controllerNames(given)[0] ?? '',
    'sasl.mechanism.controller.protocol',
  )
  const isImplied =
    [interBroker, controller].some(({ protocol }) => protocol !== 'PLAINTEXT') ||
    hasSecret(given, 'node.link.secret')
  const isAsked = mode === 'auto' ? isImplied : mode !== 'none'
  const authorizer = {
    superUsers: itemsOf(text('super.users'), ';'),
    allowsEveryone: text('allow.everyone.if.no.acl.found').toLowerCase() === 'true',
  }
  const hasAuthorizer = text('authorizer.class.name') !== ''
  return {
    mode,
    interBroker,
    controller,
    isAsked,
    isAnythingSecured: isAsked || isImplied || place.isSecured || hasAuthorizer,
    peers: peersOf(place),
    controllerHosts: place.controllers.map(({ host }) => host),
    principals: principalsOf(text('node.link.principals')),
    authorizer: hasAuthorizer ? authorizer : null,
  }
}

/** Returns the JAAS text with which Kafka's nodes log in at the listener. */
export function jaasOf(
  properties: ReadonlyMap<string, string>,
  { name, mechanismKey }: NodeListener,
): Setting | undefined {
  const settings = settingsOf(properties, name)
  const named = filled(settings(mechanismKey)) ?? settings('sasl.enabled.mechanisms')
  const [mechanism = ''] = itemsOf(named?.value.toLowerCase() ?? '')
  return filled(settings(`${mechanism}.sasl.jaas.config`))
}

function peersOf({ isSoleVoter, meeting }: Place): LinkPlan['peers'] {
  if (meeting === null) return isSoleVoter ? 'unknown' : 'some'
  if (meeting.ensemble === null) return 'none'
  return meeting.signOfOthers === null ? 'unknown' : 'some'
}

function principalsOf(text: string): readonly Principal[] | null {
  if (text === '') return null
  const principals = itemsOf(text, ';')
  const invalid = principals.find(each => !each.startsWith('User:') || each === 'User:*')
  if (invalid === undefined) return principals
  throw badConfig(
    `node.link.principals: '${invalid}' is not the principal of a node; write User:NAME;User:NAME, as in super.users`,
  )
}
