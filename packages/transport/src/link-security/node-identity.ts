/** Decides which authenticated users and certificates are nodes, and which are only clients. */
import { anonymousPrincipal, type Principal, userPrincipal } from '@trimaran/common'
import type { LinkSecurityConfig } from '@trimaran/config/link-security-config'

export interface CertificateIdentity {
  /** Null if the subject is empty, or the mapping rules reduce it to an empty name. */
  readonly principal: Principal | null
  /** The subject alternative names, sorted, as in `DNS:broker-1`. */
  readonly alternativeNames: readonly string[]
  readonly fingerprint: string
}

export interface NodeRule<Identity> {
  /** Every authenticated peer counts as a node. */
  readonly acceptsAnyPrincipal: boolean
  readonly isNode: (identity: Identity) => boolean
}

export const emptyPrincipal = userPrincipal('')

/**
 * Returns the rule for which principals are nodes: this node's own, and those in
 * `node.link.principals` or, if that is not set, in `super.users`. If `mayAcceptAnyPrincipal` is
 * true and Kafka would let any principal act as a broker, every principal is a node.
 * docs/security/inter-node-authentication.md has this rule as a table.
 */
export function principalRule(
  { principals, authorizer }: LinkSecurityConfig,
  localPrincipals: readonly Principal[],
  mayAcceptAnyPrincipal: boolean,
): NodeRule<Principal> {
  const superUsers = authorizer?.superUsers ?? []
  const isListed = localPrincipals.some(principal => superUsers.includes(principal))
  // With these settings Kafka lets any principal act as a broker, so its configurations do not list
  // the brokers.
  const kafkaAcceptsAnyPrincipal =
    authorizer === null ||
    (!isListed &&
      (authorizer.allowsEveryoneIfNoAclFound || superUsers.includes(anonymousPrincipal)))
  const acceptsAnyPrincipal =
    mayAcceptAnyPrincipal && principals === null && kafkaAcceptsAnyPrincipal
  const nodePrincipals = new Set([...localPrincipals, ...(principals ?? superUsers)])
  nodePrincipals.delete(emptyPrincipal)
  return {
    acceptsAnyPrincipal,
    isNode: principal => acceptsAnyPrincipal || nodePrincipals.has(principal),
  }
}

/** A certificate without a subject is identified by its alternative names (RFC 5280, 4.1.2.6). */
export function certificateRule(
  securityConfig: LinkSecurityConfig,
  localIdentity: CertificateIdentity,
  mayAcceptAnyPrincipal: boolean,
): NodeRule<CertificateIdentity> {
  const { acceptsAnyPrincipal, isNode } = principalRule(
    securityConfig,
    [localIdentity.principal ?? emptyPrincipal],
    mayAcceptAnyPrincipal,
  )
  const localNames = localIdentity.principal === null ? localIdentity.alternativeNames.join() : ''
  const isListed = (name: string): boolean =>
    name.startsWith('DNS:') && securityConfig.principals?.includes(name) === true
  return {
    acceptsAnyPrincipal,
    isNode: ({ principal, alternativeNames, fingerprint }) =>
      principal !== null
        ? isNode(principal)
        : acceptsAnyPrincipal ||
          fingerprint === localIdentity.fingerprint ||
          (localNames !== '' && alternativeNames.join() === localNames) ||
          alternativeNames.some(isListed),
  }
}
