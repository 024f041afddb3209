import { ClusterError, type HostPort, type LogEvent } from '@trimaran/common'
import { hasSecret } from '@trimaran/config/secrets'
import type { LinkAuthMethod, LinkConfig } from './auth-methods.ts'
import type { LinkAuthenticator } from './link-authenticator.ts'

/**
 * The outcome of loading the inter-node credentials:
 *
 * - `open`: links are in plaintext, without authentication.
 * - `closed`: the node has no usable credentials, and rejects all links for this `reason`.
 * - `secured`: peers must authenticate with one of the `methods`.
 */
export type LinkSecurity =
  | { readonly kind: 'open' }
  | { readonly kind: 'closed'; readonly reason: string }
  | { readonly kind: 'secured'; readonly methods: readonly LinkAuthMethod[] }

/** Throws BAD_CONFIG if the node has peers and lacks the credentials that its settings require. */
export async function loadLinkSecurity(config: LinkConfig): Promise<LinkSecurity> {
  const { mode, isEnabled, peers } = config.links
  try {
    const methods = isEnabled
      ? await (await import('./auth-methods.ts')).loadAuthMethods(config)
      : []
    if (methods.length > 0) return { kind: 'secured', methods }
  } catch (error) {
    // Kafka starts a single node even if no second node could authenticate with its configuration.
    const isOptional =
      mode === 'auto' && peers !== 'some' && !hasSecret(config.properties, 'node.link.secret')
    if (isOptional && config.roles.broker && error instanceof ClusterError)
      return { kind: 'closed', reason: error.message }
    throw error
  }
  return { kind: 'open' }
}

/**
 * Kafka configurations often give dedicated controllers `CONTROLLER:PLAINTEXT` and no credentials.
 * Such a controller cannot know that clients are restricted, and gives any stranger the metadata.
 * So the brokers decide: they connect to it only if that exposes nothing, or while
 * `node.link.secret.fallback` shows that the secret is being rolled out.
 */
export const dialsPlainControllers = ({ links, roles, properties }: LinkConfig): boolean =>
  links.mode === 'auto' &&
  links.controller.protocol === 'PLAINTEXT' &&
  !roles.controller &&
  (links.hasSecretFallback ||
    (!hasSecret(properties, 'node.link.secret') &&
      (!links.restrictsClients || links.isLoopbackOnly)))

/** Returns the nodes that respond that their links are not secured. It sends no credential. */
export async function findOpenPeers(
  peers: readonly HostPort[],
  methods: readonly LinkAuthMethod[],
): Promise<HostPort[]> {
  const { hasOpenLinks } = await import('./probe.ts')
  const results = await Promise.all(peers.map(peer => hasOpenLinks(peer, methods)))
  return peers.filter((_, index) => results[index])
}

/** Returns null if the links are in plaintext. Loads the credentials unless they are given. */
export async function openLinkAuthenticator(
  config: LinkConfig,
  logEvent: LogEvent,
  loaded?: LinkSecurity,
): Promise<LinkAuthenticator | null> {
  const security = loaded ?? (await loadLinkSecurity(config))
  if (security.kind === 'open') return null
  const methodsOrReason = security.kind === 'closed' ? security.reason : security.methods
  return new (await import('./link-authenticator.ts')).LinkAuthenticator(
    config,
    methodsOrReason,
    logEvent,
  )
}
