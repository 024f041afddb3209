/** Derives the keys of an authentication method from `node.link.secret` or the JAAS passwords. */
import { pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'
import { userPrincipal } from '@trimaran/common'
import { resolveLinkMechanism, type NodeListener } from '@trimaran/config/link-security-config'
import type { LinkConfig } from './auth-methods.ts'
import { allScopes, type LinkScope } from './grant.ts'
import { LinkScram } from './link-scram.ts'
import {
  type UserCredential,
  type JaasCredentials,
  parseJaasCredentials,
} from './jaas-credentials.ts'
import { principalRule } from './node-identity.ts'

export interface SharedKey {
  /** Empty for `node.link.secret`. */
  readonly user: string
  readonly bytes: Buffer
  /** The listeners (inter-broker, controller) whose traffic a peer with this key may send. */
  readonly scopes: readonly LinkScope[]
}

/** The lists are empty if certificates are the only credential. */
export interface Passwords {
  /** The keys with which this node authenticates to its peers. */
  readonly localKeys: readonly SharedKey[]
  /** The keys with which peers may authenticate to this node. */
  readonly keys: readonly SharedKey[]
  readonly scram: readonly LinkScram[]
  /**
   * Describes the principals that are accepted as nodes although they may be clients; null if there
   * are none.
   */
  readonly clientsAcceptedAsNodes: string | null
}

/**
 * PBKDF2 iterations. This is SCRAM's default, so that an offline dictionary attack is no cheaper
 * than against Kafka.
 */
const iterations = 4_096

const deriveKey = async (
  { user, password }: UserCredential,
  scopes: readonly LinkScope[],
): Promise<SharedKey> => ({
  user,
  // The salt is part of the protocol, and must not change.
  bytes: await promisify(pbkdf2)(password, `trimaran link ${user}`, iterations, 32, 'sha256'),
  scopes,
})

export async function secretPasswords(
  secrets: readonly string[],
  scopes: readonly LinkScope[],
): Promise<Passwords> {
  const keys = await Promise.all(secrets.map(password => deriveKey({ user: '', password }, scopes)))
  return { localKeys: keys.slice(0, 1), keys, scram: [], clientsAcceptedAsNodes: null }
}

/**
 * A node proves two passwords, the most that a handshake carries, so either can change while the
 * other keeps the node linked.
 */
export async function adminPasswords(users: readonly UserCredential[]): Promise<Passwords> {
  const keys = await Promise.all(users.map(each => deriveKey(each, allScopes)))
  return { localKeys: keys.slice(0, 2), keys, scram: [], clientsAcceptedAsNodes: null }
}

/**
 * A password grants only its listener's scope, unless the node has no credentials for the other
 * listener.
 */
export async function jaasPasswords(
  saslListeners: readonly NodeListener[],
  methodScopes: readonly LinkScope[],
  config: LinkConfig,
): Promise<Passwords> {
  const { links: securityConfig, properties } = config
  const configured = saslListeners
    .map(listener => ({
      listener,
      ...withNodeCredential(parseJaasCredentials(properties, listener), config),
    }))
    .filter(({ nodeCredential, users }) => nodeCredential !== null || users.length > 0)
  const localPrincipals = configured.flatMap(({ nodeCredential }) =>
    nodeCredential ? [userPrincipal(nodeCredential.user)] : [],
  )
  if (localPrincipals.length === 0)
    return { localKeys: [], keys: [], scram: [], clientsAcceptedAsNodes: null }
  const jaasUserRule = principalRule(securityConfig, localPrincipals, true)
  // SCRAM users are not tied to a listener, so with an authorizer only the listed ones are nodes.
  const scramUserRule = principalRule(
    securityConfig,
    localPrincipals,
    securityConfig.authorizer === null,
  )
  const localKeys: SharedKey[] = []
  const otherKeys: SharedKey[] = []
  const scram: LinkScram[] = []
  for (const { listener, nodeCredential, users } of configured) {
    const scope: LinkScope = listener === securityConfig.controller ? 'controller' : 'inter-broker'
    const isOnlyCredential = nodeCredential !== null && localPrincipals.length === 1
    const scopes = isOnlyCredential ? methodScopes : [scope]
    const nodes = users.filter(({ user }) => jaasUserRule.isNode(userPrincipal(user)))
    otherKeys.push(...(await Promise.all(nodes.map(credential => deriveKey(credential, scopes)))))
    if (nodeCredential === null) continue
    localKeys.push(await deriveKey(nodeCredential, scopes))
    const mechanism = resolveLinkMechanism(properties, listener)
    if (mechanism === 'SCRAM-SHA-256' || mechanism === 'SCRAM-SHA-512')
      scram.push(
        new LinkScram({
          listener: scope,
          mechanism,
          credential: nodeCredential,
          scopes,
          isNode: scramUserRule.isNode,
        }),
      )
  }
  const hasOtherUsers = otherKeys.some(({ user }) => !localPrincipals.includes(userPrincipal(user)))
  const clientsAcceptedAsNodes = [
    jaasUserRule.acceptsAnyPrincipal &&
      hasOtherUsers &&
      'every user in the JAAS config of the inter-node listeners',
    scramUserRule.acceptsAnyPrincipal && scram.length > 0 && 'every SCRAM user',
  ]
  const keys = [...localKeys, ...otherKeys]
  return {
    localKeys,
    keys,
    scram,
    clientsAcceptedAsNodes: clientsAcceptedAsNodes.filter(Boolean).join(', and ') || null,
  }
}

/**
 * A sole Kafka controller makes no outgoing connections, so it may list users without having
 * credentials of its own.
 */
function withNodeCredential(
  { nodeCredential, users }: JaasCredentials,
  { links, roles }: LinkConfig,
): JaasCredentials {
  if (nodeCredential !== null || roles.broker) return { nodeCredential, users }
  const { isNode } = principalRule(links, [], true)
  return { nodeCredential: users.find(({ user }) => isNode(userPrincipal(user))) ?? null, users }
}
