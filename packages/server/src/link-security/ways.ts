import { pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'
import {
  anonymous,
  ClusterError,
  type Principal,
  userPrincipal,
  usesSasl,
  usesTls,
} from '@trimaran/common'
import { filled, type Settings, settingsOf } from '@trimaran/security/settings'
import type { LinkPlan, NodeListener } from '../config/link-plan.ts'
import { badConfig } from '../config/notices.ts'
import { readSecrets } from '../config/secrets.ts'
import type { ServerConfig } from '../config/server-config.ts'
import { type Login, type Logins, loginsOf } from './logins.ts'
import type { LinkTls } from './link-tls.ts'

export type LinkConfig = Pick<
  ServerConfig,
  'links' | 'properties' | 'roles' | 'listeners' | 'meeting'
>

export interface Key {
  /** This is empty for `node.link.secret`. */
  readonly user: string
  readonly bytes: Buffer
}

/** One way to secure a link. Two nodes need one of the same name. */
export interface Way {
  /** Says from which listeners it follows and what it has, as in `inter-broker TLS+password`. */
  readonly name: string
  readonly tls: LinkTls | null
  /** Whether the dialling node trusts the other's certificate before it proves a password, which might be guessed. */
  readonly needsTrust: boolean
  /** Whether Kafka would compare this host with the certificate. */
  verifiesHost(host: string): boolean
  /** Says whose certificates are those of nodes. It is null if certificates prove nothing. */
  readonly isNode: ((principal: Principal) => boolean) | null
  /** The keys that this node proves, and those that it accepts. Both are empty if certificates are the only proof. */
  readonly ownKeys: readonly Key[]
  readonly keys: readonly Key[]
  /** The lines of `node.link.secret` from which the keys come. */
  readonly secrets: readonly string[]
  /** The peers that count as nodes although they may be clients; null if there are none. */
  readonly openTo: string | null
}

/** As many as SCRAM has by default, so that an eavesdropper guesses a password no faster than with Kafka. */
const iterations = 4_096

const keyOf = async ({ user, password }: Login): Promise<Key> => ({
  user,
  bytes: await promisify(pbkdf2)(password, `trimaran link ${user}`, iterations, 32, 'sha256'),
})

/**
 * Returns the node's ways, the strongest first: one with the protection of both listeners, and one for nodes that are only
 * controllers and may know nothing of the inter-broker listener. It is empty only for such a node. Throws BAD_CONFIG.
 */
export async function loadWays(config: LinkConfig): Promise<readonly Way[]> {
  const { links: plan, properties, roles } = config
  const { interBroker, controller } = plan
  const secrets = await readSecrets(properties, 'node.link.secret')
  const isControllerSecured = controller.protocol !== 'PLAINTEXT'
  const forControllers =
    isControllerSecured || secrets.length > 0
      ? await wayOf('controller', [controller], config, secrets)
      : null
  const others = forControllers === null ? [] : [forControllers]
  if (isControllerSecured && (!roles.broker || interBroker.protocol === 'PLAINTEXT')) return others
  try {
    return [
      await wayOf('inter-broker', [interBroker, controller], config, secrets, forControllers),
      ...others,
    ]
  } catch (error) {
    // Kafka's controllers read no key of the inter-broker listener, so theirs may be incomplete.
    const isSpare = !roles.broker && (plan.mode === 'auto' || others.length > 0)
    if (isSpare && error instanceof ClusterError) return others
    throw error
  }
}

async function wayOf(
  scope: 'inter-broker' | 'controller',
  listeners: readonly NodeListener[],
  config: LinkConfig,
  secrets: readonly string[],
  forControllers: Way | null = null,
): Promise<Way> {
  const { links: plan, properties, meeting } = config
  const ofTls = listeners.find(({ protocol }) => usesTls(protocol))
  const ofSasl = listeners.filter(({ protocol }) => usesSasl(protocol))
  // With a secret, or where no listener says anything, a key store is used if there is one.
  const mayUseAny = scope === 'inter-broker' && (secrets.length > 0 || ofSasl.length === 0)
  const tls = ofTls !== undefined || mayUseAny ? await tlsOf(ofTls, config) : null
  const logins = secrets.length > 0 ? [] : ofSasl.map(each => loginsOf(properties, each))
  const own = secrets.length > 0 ? secrets.slice(0, 1).map(asLogin) : ownLoginsOf(logins, config)
  if (tls === null && own.length === 0) throw lackOf(ofSasl[0], plan)
  const isCertified =
    secrets.length === 0 &&
    (own.length === 0 || listeners.some(({ protocol }) => protocol === 'SSL'))
  // A certificate stands in for a login only by its name, and public authorities certify anybody.
  const mayBeOpen =
    ofTls === undefined
      ? tls?.material.options.ca !== undefined
      : own.length > 0 || ofSasl.length === 0
  const certificates =
    isCertified && tls !== null ? nodeRule(plan, [tls.ownPrincipal], mayBeOpen) : null
  const users = nodeRule(
    plan,
    own.map(({ user }) => userPrincipal(user)),
    true,
  )
  const others = logins
    .flatMap(each => each.users)
    .filter(({ user }) => users.isNode(userPrincipal(user)))
  const strangers = users.isOpen
    ? others.filter(({ user }) => !own.some(each => each.user === user))
    : []
  const ofControllers = scope === 'controller' ? tls : (forControllers?.tls ?? null)
  const verifiesControllers =
    ofControllers?.material.verifiesHostNames === true &&
    ofControllers.material.options.cert === tls?.material.options.cert
  const verifiesAll =
    ofTls !== undefined && meeting?.ensemble != null && meeting.sharedListener?.name === ofTls.name
  const parts = [
    tls && 'TLS',
    certificates && 'certificate',
    own.length > 0 && (secrets.length > 0 ? 'secret' : 'password'),
  ]
  return {
    name: `${scope} ${parts.filter(Boolean).join('+')}`,
    tls,
    needsTrust: tls !== null && secrets.length === 0,
    verifiesHost: host =>
      verifiesAll
        ? tls?.material.verifiesHostNames === true
        : verifiesControllers && plan.controllerHosts.includes(host),
    isNode: certificates?.isNode ?? null,
    ownKeys: await Promise.all(own.map(keyOf)),
    keys: await Promise.all(
      (secrets.length > 0 ? secrets.map(asLogin) : [...own, ...others]).map(keyOf),
    ),
    secrets,
    openTo: openToOf(certificates?.isOpen ?? null, own.length > 0, strangers.length > 0),
  }
}

/** Kafka's only controller dials nobody, so its JAAS text may list users and have no login of its own. */
function ownLoginsOf(logins: readonly Logins[], { links, roles }: LinkConfig): readonly Login[] {
  const own = logins.flatMap(each => each.own ?? [])
  if (own.length > 0 || roles.broker) return own
  const { isNode } = nodeRule(links, [], true)
  return logins
    .flatMap(each => each.users)
    .filter(({ user }) => isNode(userPrincipal(user)))
    .slice(0, 1)
}

const asLogin = (password: string): Login => ({ user: '', password })

/** `areCertificatesOpen` is null if the way asks for none. A peer needs every proof that the way has. */
function openToOf(
  areCertificatesOpen: boolean | null,
  hasPassword: boolean,
  areUsersOpen: boolean,
): string | null {
  if (areCertificatesOpen === false) return null
  if (hasPassword)
    return areUsersOpen ? 'every user in the JAAS text of the listeners between nodes' : null
  return areCertificatesOpen === true
    ? 'every certificate for servers that the trust store accepts'
    : null
}

/** docs/configuration.md has this rule as a table. */
function nodeRule(
  { principals, authorizer }: LinkPlan,
  own: readonly Principal[],
  mayBeOpen: boolean,
): { readonly isOpen: boolean; readonly isNode: (principal: Principal) => boolean } {
  const superUsers = authorizer?.superUsers ?? []
  const isListed = own.some(principal => superUsers.includes(principal))
  // Kafka lets anybody act as a broker then, and its files name the brokers nowhere.
  const isOpenInKafka =
    authorizer === null ||
    (!isListed && (authorizer.allowsEveryone || superUsers.includes(anonymous)))
  const isOpen = mayBeOpen && principals === null && isOpenInKafka
  const known = new Set([...own, ...(principals ?? superUsers)])
  return { isOpen, isNode: principal => isOpen || known.has(principal) }
}

const hasKeyStore = (settings: Settings): boolean =>
  ['ssl.keystore.location', 'ssl.keystore.key'].some(key => filled(settings(key)) !== undefined)

/** A broker that only dials the controller listener may have no key store for it. Then that of another listener serves. */
async function tlsOf(
  asking: NodeListener | undefined,
  config: LinkConfig,
): Promise<LinkTls | null> {
  const { links, listeners, properties } = config
  const names = [
    asking ?? links.interBroker,
    links.interBroker,
    links.controller,
    ...listeners,
  ].map(({ name }) => name)
  const settings = names
    .map(name => settingsOf(properties, ...names.slice(0, 1), name))
    .find(hasKeyStore)
  if (settings !== undefined) return (await import('./link-tls.ts')).LinkTls.load(settings)
  if (asking === undefined) return null
  throw badConfig(
    `listener ${asking.name} asks for TLS between nodes, and each node needs a certificate for that; set ssl.keystore.location`,
  )
}

function lackOf(ofSasl: NodeListener | undefined, { mode }: LinkPlan): ClusterError {
  const secret = "give all nodes the same node.link.secret ('openssl rand -base64 32' makes one)"
  return badConfig(
    ofSasl === undefined
      ? `node.link.security=${mode} needs something by which nodes know each other; ${secret}, or set ssl.keystore.location`
      : `listener ${ofSasl.name} asks for SASL between nodes, and its JAAS text for ${ofSasl.mechanismKey} has no username and password; add them, or ${secret}`,
  )
}
