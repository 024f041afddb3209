import { ClusterError, usesSasl, usesTls } from '@trimaran/common'
import { parseClientAuth, listenerTlsSettings } from '@trimaran/security/client-auth'
import { nonBlank, type Settings, createSettingsLookup } from '@trimaran/security/settings'
import type { LinkSecurityConfig, NodeListener } from '@trimaran/config/link-security-config'
import { badConfig } from '@trimaran/config/notices'
import { readSecrets } from '@trimaran/config/secrets'
import type { ServerConfig } from '@trimaran/config/server-config'
import { allScopes, type LinkScope } from './grant.ts'
import type { LinkTls } from './link-tls.ts'
import { type CertificateIdentity, certificateRule, type NodeRule } from './node-identity.ts'
import { adminPasswords, jaasPasswords, type Passwords, secretPasswords } from './passwords.ts'

export type LinkConfig = Pick<
  ServerConfig,
  'links' | 'properties' | 'roles' | 'listeners' | 'discovery' | 'jvmTrustStore'
>

/**
 * One way for two nodes to authenticate each other. The initiator is the node that connects. A
 * scope is the permission to send the traffic of Kafka's inter-broker or controller listener.
 */
export interface LinkAuthMethod extends Passwords {
  /** As in `inter-broker TLS+password`. Nodes negotiate by this string, so it must not change. */
  readonly name: string
  /** The maximum scopes that this method can grant to a peer. */
  readonly scopes: readonly LinkScope[]
  readonly tls: LinkTls | null
  /**
   * Whether the initiator verifies the peer's certificate before it sends a password proof, which
   * an untrusted peer could use for a dictionary attack.
   */
  readonly requiresTrustedPeer: boolean
  /** Whether the initiator needs a trusted certificate, of any name, besides its password. */
  readonly requiresClientCertificate: boolean
  /** Whether Kafka would compare this host with the certificate. */
  verifiesHost(host: string): boolean
  /** Null if certificates are not a credential in this method. */
  readonly certificates: NodeRule<CertificateIdentity> | null
  /** The lines of `node.link.secret` from which the keys are derived. */
  readonly secrets: readonly string[]
}

/**
 * Returns the node's authentication methods, strongest first. The list is empty only for a
 * dedicated controller without credentials. Throws BAD_CONFIG.
 */
export async function loadAuthMethods(config: LinkConfig): Promise<readonly LinkAuthMethod[]> {
  const secrets = await readSecrets(config.properties, 'node.link.secret')
  const pairs = [await loadMethodPair(config, secrets)]
  if (config.links.hasSecretFallback) pairs.push(await loadMethodPair(config, []))
  return allScopes.flatMap(listener => pairs.flatMap(pair => pair[listener] ?? []))
}

/**
 * The inter-broker method combines the security of both listeners. The controller method exists for
 * dedicated controllers, which may have no configuration for the inter-broker listener.
 */
async function loadMethodPair(
  config: LinkConfig,
  secrets: readonly string[],
): Promise<Partial<Record<LinkScope, LinkAuthMethod | null>>> {
  const { links: securityConfig, roles } = config
  if (secrets.length === 0 && securityConfig.adminPasswords.length > 0)
    return { 'inter-broker': await loadAdminMethod(securityConfig) }
  const isControllerSecured = securityConfig.controller.protocol !== 'PLAINTEXT'
  const controller =
    isControllerSecured || secrets.length > 0
      ? await loadMethod('controller', config, secrets)
      : null
  if (isControllerSecured && (!roles.broker || securityConfig.interBroker.protocol === 'PLAINTEXT'))
    return { controller }
  try {
    return {
      controller,
      'inter-broker': await loadMethod('inter-broker', config, secrets, controller),
    }
  } catch (error) {
    // Kafka's controllers ignore the inter-broker listener's settings, so on a controller they may
    // be incomplete.
    const isOptional = !roles.broker && (securityConfig.mode === 'auto' || controller !== null)
    if (isOptional && error instanceof ClusterError) return { controller }
    throw error
  }
}

/** Both inter-node listeners are PLAINTEXT, so this method adds only authentication. */
async function loadAdminMethod(securityConfig: LinkSecurityConfig): Promise<LinkAuthMethod> {
  return {
    ...(await adminPasswords(securityConfig.adminPasswords)),
    name: 'admin password',
    scopes: allScopes,
    tls: null,
    requiresTrustedPeer: false,
    requiresClientCertificate: false,
    verifiesHost: () => false,
    certificates: null,
    secrets: [],
  }
}

/**
 * Returns the scopes that the controller listener's credentials grant. They include the
 * inter-broker scope only if that listener requires no stronger security.
 */
function scopesOfControllerMethod(
  { links: { interBroker, controller }, roles }: LinkConfig,
  hasSecret: boolean,
): readonly LinkScope[] {
  const coversInterBroker = hasSecret
    ? !usesTls(interBroker.protocol) || usesTls(controller.protocol)
    : interBroker.protocol === 'PLAINTEXT'
  // A dedicated controller stores no records, and cannot verify inter-broker credentials.
  return coversInterBroker || !roles.broker ? allScopes : ['controller']
}

async function loadMethod(
  listener: LinkScope,
  config: LinkConfig,
  secrets: readonly string[],
  controllerMethod: LinkAuthMethod | null = null,
): Promise<LinkAuthMethod> {
  const { links: securityConfig, discovery } = config
  const hasSecret = secrets.length > 0
  const isInterBroker = listener === 'inter-broker'
  const listeners = isInterBroker
    ? [securityConfig.interBroker, securityConfig.controller]
    : [securityConfig.controller]
  const scopes = isInterBroker ? allScopes : scopesOfControllerMethod(config, hasSecret)
  const tlsListener = listeners.find(({ protocol }) => usesTls(protocol))
  const saslListeners = listeners.filter(({ protocol }) => usesSasl(protocol))
  // With a secret, or if neither listener uses SASL, TLS is used whenever a key store is
  // configured.
  const mayUseAnyKeyStore = isInterBroker && (hasSecret || saslListeners.length === 0)
  const tls =
    tlsListener !== undefined || mayUseAnyKeyStore ? await loadLinkTls(tlsListener, config) : null
  const passwords = hasSecret
    ? await secretPasswords(secrets, scopes)
    : await jaasPasswords(saslListeners, scopes, config)
  const hasKeys = passwords.localKeys.length > 0
  if (tls === null && !hasKeys) throw missingCredentials(saslListeners[0], securityConfig)
  const usesCertificateIdentity =
    !hasSecret && (!hasKeys || listeners.some(({ protocol }) => protocol === 'SSL'))
  // `mayAcceptAnyPrincipal` lets any trusted certificate identify a node, whatever its name. With a
  // TLS listener, that is allowed unless the certificate replaces a SASL password. Without one, it
  // requires an explicit trust store, because public CAs issue certificates to anyone.
  const mayAcceptAnyPrincipal =
    tlsListener === undefined
      ? tls?.hasExplicitTrustStore === true
      : hasKeys || saslListeners.length === 0
  const certificates =
    usesCertificateIdentity && tls !== null
      ? certificateRule(securityConfig, tls.localIdentity, mayAcceptAnyPrincipal)
      : null
  const controllerTls = isInterBroker ? (controllerMethod?.tls ?? null) : tls
  const verifiesControllers =
    controllerTls?.material.verifiesHostNames === true &&
    controllerTls.material.options.cert === tls?.material.options.cert
  const verifiesAll =
    tlsListener !== undefined &&
    discovery?.ensemble != null &&
    discovery.sharedListener?.name === tlsListener.name
  // These words form the negotiated method name, so they must not change.
  const parts = [
    tls && 'TLS',
    certificates && 'certificate',
    hasKeys && (hasSecret ? 'secret' : 'password'),
  ]
  const clientsAcceptedAsNodes = hasKeys
    ? passwords.clientsAcceptedAsNodes
    : 'every server certificate that the trust store accepts'
  return {
    ...passwords,
    name: `${listener} ${parts.filter(Boolean).join('+')}`,
    scopes,
    tls,
    requiresTrustedPeer: tls !== null && !hasSecret,
    requiresClientCertificate:
      !hasSecret && saslListeners.some(each => requiresMutualTls(each, config)),
    verifiesHost: host =>
      verifiesAll
        ? tls?.material.verifiesHostNames === true
        : verifiesControllers && securityConfig.controllerHosts.includes(host),
    certificates,
    secrets,
    // A peer needs every credential of the method, so if only nodes' certificates are accepted, no
    // client can authenticate as a node.
    clientsAcceptedAsNodes:
      certificates?.acceptsAnyPrincipal === false ? null : clientsAcceptedAsNodes,
  }
}

const requiresMutualTls = ({ name, protocol }: NodeListener, { properties }: LinkConfig): boolean =>
  usesTls(protocol) &&
  parseClientAuth(listenerTlsSettings(properties, name, protocol)) === 'required'

const hasKeyStore = (settings: Settings): boolean =>
  ['ssl.keystore.location', 'ssl.keystore.key'].some(key => nonBlank(settings(key)) !== undefined)

/**
 * A broker that only connects to the controller listener may have no key store for it. In that
 * case, another listener's key store is used.
 */
async function loadLinkTls(
  requiringListener: NodeListener | undefined,
  config: LinkConfig,
): Promise<LinkTls | null> {
  const { links, listeners, properties } = config
  const names = [
    requiringListener ?? links.interBroker,
    links.interBroker,
    links.controller,
    ...listeners,
  ].map(({ name }) => name)
  const settings = names
    .map(name => createSettingsLookup(properties, ...names.slice(0, 1), name))
    .find(hasKeyStore)
  if (settings !== undefined)
    return (await import('./link-tls.ts')).LinkTls.load(settings, config.jvmTrustStore)
  if (requiringListener === undefined) return null
  throw badConfig(
    `listener ${requiringListener.name} requires TLS between nodes, so each node needs a certificate; set ssl.keystore.location`,
  )
}

function missingCredentials(
  saslListeners: NodeListener | undefined,
  { mode }: LinkSecurityConfig,
): ClusterError {
  const secret =
    "set the same node.link.secret on all nodes (generate one with 'openssl rand -base64 32')"
  return badConfig(
    saslListeners === undefined
      ? `node.link.security=${mode} needs credentials for inter-node authentication; ${secret}, or set ssl.keystore.location`
      : `listener ${saslListeners.name} requires SASL between nodes, but its JAAS config for ${saslListeners.mechanismKey} has no username and password; add them, or ${secret}`,
  )
}
