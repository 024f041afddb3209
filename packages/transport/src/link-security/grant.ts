/**
 * A link carries the traffic of both of Kafka's inter-node listeners. A scope is permission for one
 * of the two. The names are sent in the handshake, so they must not change.
 */
export const allScopes = ['inter-broker', 'controller'] as const
export type LinkScope = (typeof allScopes)[number]

/** The permissions that this node grants the peer on one connection. */
export interface LinkGrant {
  readonly isAuthenticated: boolean
  /** In the order of `allScopes`. */
  readonly scopes: readonly LinkScope[]
  /** Whether a new handshake, started by this node, could grant the missing scope. */
  canGainByReauthenticating(scope: LinkScope): boolean
}

/** The permissions of an unauthenticated peer. */
export const plaintextGrant = (scopes: readonly LinkScope[] = allScopes): LinkGrant => ({
  isAuthenticated: false,
  scopes,
  canGainByReauthenticating: () => false,
})

/** The two connections of a link must have grants with the same key. */
export const grantKey = ({ isAuthenticated, scopes }: LinkGrant): string =>
  `${isAuthenticated} ${scopes.join()}`

export const unionOfScopes = (
  credentials: readonly { readonly scopes: readonly LinkScope[] }[],
): readonly LinkScope[] =>
  allScopes.filter(scope => credentials.some(({ scopes }) => scopes.includes(scope)))
